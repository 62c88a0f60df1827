//! Network policies: which pods may connect to each other. Counterpart: a network plugin that enforces them, such as
//! `kubernetes-sigs/kube-network-policies`.
//!
//! - `policy`: [`Policy`], an object of the API with parsed selectors.
//! - `policy_set`: [`PolicySet`], which decides whether a packet is allowed. It has no side effects.
//! - `agent`: keeps a node's policy set up to date.

mod agent;
#[expect(clippy::module_inception, reason = "the file is named after its type")]
mod policy;
mod policy_set;

pub use agent::run_policy_agent;
pub use policy_set::{Direction, PodFacts, PolicySet, PolicyStep};
