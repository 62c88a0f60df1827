//! The scheduler: chooses the best node for each unbound pod and binds the pod to it. Counterpart: kube-scheduler.
//!
//! - [`config`]: [`SchedulerConfig`], built from upstream's flags.
//! - `profile`: the plugins of a `schedulerName`, from upstream's configuration file.
//! - `scheduler`: the main loop. Applies watch events to the cache and the queue, then schedules the next pod.
//! - `queue`: pods that wait for a node, in the states active, backing off, unschedulable and gated.
//! - `cache`: nodes and their pods, including assumed pods, whose binding has not finished.
//! - `objects`: the other objects that plugins read, such as services and namespaces.
//! - `framework`: the plugin traits. `plugins`: the list of plugins, one file or folder each. `reason`: why a
//!   filter rejects a node.
//! - `extension`: [`Extension`], a plugin that a student has written.
//! - `algorithm`: one scheduling decision, without I/O: filter, score, normalize, weight, select. `filters`: its first part.
//! - `preemption`: makes room for a pod that fits no node. `nominations`: the pods that wait for such a node.
//! - `binding`: binds a pod to the chosen node, after its volumes.
//! - `diagnosis`: messages for pods that fit no node. `failure`: what the scheduler writes about them.
//! - [`decisions`]: the last decision per pod, with the results of each plugin. `metrics`: counts attempts and queues.
//!
//! Not implemented: limits of volumes per node, and extenders. The scheduler ignores fields of a pod that need them.

mod affinity_terms;
mod algorithm;
mod binding;
mod cache;
pub mod config;
pub mod decisions;
mod diagnosis;
mod extension;
mod failure;
mod filters;
mod framework;
mod metrics;
mod nominations;
mod objects;
mod plugins;
mod preemption;
mod profile;
mod queue;
#[cfg(test)]
mod random_clusters;
mod reason;
mod requests;
mod scheduler;
#[cfg(test)]
mod testing;

pub use config::SchedulerConfig;
pub use decisions::{Decision, Decisions, FilteredBy, NodeResult, PluginScore};
pub use extension::Extension;
pub use profile::Profile;
pub use reason::{Reason, Shortage};
pub use scheduler::run;
