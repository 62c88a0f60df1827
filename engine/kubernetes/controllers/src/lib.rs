//! The controller manager: controllers that watch the API and reconcile the actual state with the desired state.
//! Counterpart: `kube-controller-manager`.
//!
//! - [`config`]: [`ControllerManagerConfig`], the settings and their defaults. `flags` sets them from flags.
//! - [`process`]: [`run`], the process: leader election, then all enabled controllers.
//! - `list`: the list of controllers. Each controller is a module, which separates decisions from writes.
//! - [`reasons`]: the decisions that `labkit why` asks about.
//! - `context`: the API client, events and shared informers of a controller.
//! - `run_workers`: the workers that reconcile queued keys. `expectations`, `nodes`, `objects`, `owners`, `pace`, `pods`,
//!   `pod_control`, `revisions`, `slow_start`, `taints`, `write_status`, `written` and `discovery`: functions that several
//!   controllers use.
//!
//! Invariants: controllers interact only through the API and never call each other. Each reconcile is level-based: it
//! acts on the current state, so that a missed event does no harm. Its cause in the trace is the watch event that
//! queued it.

mod bootstrap_tokens;
mod certificate_approving;
mod certificate_cleaner;
mod certificate_signers;
mod certificate_signing;
mod cluster_role_aggregation;
pub mod config;
mod context;
mod cron_job;
mod daemon_set;
mod date_shifts;
mod deployment;
mod discovery;
mod disruption;
mod endpoint_slice;
mod endpoints;
mod ephemeral_volume;
mod expectations;
mod flags;
mod garbage_collector;
mod horizontal_pod_autoscaler;
mod job;
mod list;
mod namespace;
mod node_ipam;
mod node_lifecycle;
mod nodes;
mod objects;
mod owners;
mod pace;
mod persistent_volume_attach_detach;
mod persistent_volume_binder;
mod persistent_volume_claim_protection;
mod persistent_volume_expander;
mod persistent_volume_protection;
mod pod_control;
mod pod_garbage_collector;
mod pods;
pub mod process;
pub mod reasons;
mod replica_set;
mod replication_controller;
mod resource_quota;
mod revisions;
mod root_certificate;
mod service_account;
mod service_account_token;
mod service_cidrs;
mod slow_start;
mod stateful_set;
mod taint_eviction;
mod taints;
mod ttl_after_finished;
mod worker;
mod write_status;
mod written;

pub use certificate_signing::certified_groups;
pub use config::ControllerManagerConfig;
pub use list::controller_names;
pub use process::run;
