//! A worker node: a simulated machine with a container runtime, and the kubelet that runs on it. No real container
//! runs: the image catalogue declares what each image's containers do.
//!
//! - [`config`]: [`NodeConfig`], a node's size, addresses and periods.
//! - [`usage`]: resource usage of containers. [`metrics_server`]: the metrics server, which scrapes every kubelet.
//! - [`system_program`]: the components of Kubernetes that run as containers. `system_files`: the files that they use.
//! - [`pod_server`]: servers in ordinary pods that consist of such components.
//! - [`machine`]: [`Machine`], the containers, images and addresses. They survive a stop of the kubelet.
//! - `kubelet`: [`run_kubelet`] registers the node, renews its lease, runs the node's pods and reports their status.
//!   `kubelet_call`: calls to it.
//!
//! Invariants: the kubelet keeps no state that a restart must not lose. The machine does not use the Kubernetes API.
//! A pod worker sleeps until an event or until a time that it computed. It polls only for the attachment of a volume.
//!
//! Not implemented: image garbage collection. Volumes of other drivers are
//! empty directories.

pub mod config;
mod kubelet;
mod kubelet_call;
pub mod machine;
pub mod metrics_server;
pub mod pod_server;
mod system_files;
pub mod system_program;
pub mod usage;

pub use config::NodeConfig;
pub use kubelet::run_kubelet;
pub use kubelet_call::KUBELET_PORT;
pub use labkit_images::{Catalogue, Image};
pub use machine::{LogError, LogOptions, Machine, SessionError, SessionOptions};
pub use metrics_server::ClusterAccess;
pub use system_files::SystemFiles;
pub use system_program::{CommandOutput, EtcdctlCall, LogWriter, SystemProcess, SystemProgram};
pub use usage::ResourceMetrics;
