//! The API group `apps`.

pub(crate) mod controller_revisions;
pub(crate) mod daemon_sets;
pub mod deployments;
pub(crate) mod replica_sets;
pub(crate) mod stateful_sets;
