//! Work that the server does apart from requests. Counterpart: `pkg/controlplane/controller`.
//!
//! - `bootstrap`, `deferred_defaults`: the objects that every cluster has.
//! - `endpoint_lease`: the endpoints of `default/kubernetes`. `cluster_ips`: ServiceCIDRs and IPAddresses.
//! - `policy_status`: type checks of admission policies. `compaction`: periodic compaction of etcd.
//! - `on_demand`: starts some of them at the first request that needs them.

pub(crate) mod bootstrap;
pub(crate) mod cluster_ips;
pub(crate) mod compaction;
pub(crate) mod deferred_defaults;
pub(crate) mod endpoint_lease;
pub(crate) mod on_demand;
mod policy_status;
