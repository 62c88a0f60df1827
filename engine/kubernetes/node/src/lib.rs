//! A worker node: a simulated machine with a container runtime, and the kubelet that runs on it. What the containers do
//! is in the crates `images` and `shell`.
//!
//! - `config`: [`NodeConfig`], a node's size, addresses and periods. `version`: [`Version`], its release.
//! - `machine`: [`Machine`], the containers, images and addresses. They survive a stop of the kubelet.
//!   [`Workstation`], the student's simulated computer.
//! - `kubelet`: [`run_kubelet`] registers the node, renews its lease, runs the node's pods and reports their status.
//!   `kubelet_call`: calls to it.
//! - `plugin`: [`Plugin`], the runtime and the network, volume and device plugins as components of their own.
//! - `cluster_access`: [`ClusterAccess`], what a machine needs from the rest of the cluster.
//! - `usage`: resource usage of containers. `system_files`: the files of Kubernetes' components.
//! - [`reasons`]: why a pod does not start, and why its containers fail.
//!
//! Invariants: the kubelet keeps no state that a restart must not lose. The machine does not use the Kubernetes API.
//! A pod worker sleeps until an event or until a time that it computed. It polls only while it waits for a
//! volume, a claim or a plugin.
//!
//! Not implemented: image garbage collection. Network storage is a directory of the node, and an event says so.

mod cluster_access;
mod config;
mod kubelet;
mod kubelet_call;
mod machine;
mod plugin;
pub mod reasons;
mod system_files;
mod usage;
mod version;

pub use cluster_access::{ClusterAccess, ComponentLocation, ContainerInfo};
pub use config::{CLIENT_CA_FILE, NodeConfig};
pub use kubelet::run_kubelet;
pub use kubelet_call::KUBELET_PORT;
pub use labkit_images::{
    Catalogue, Image, ImageName, PullFailure, Registry, StartError, UnknownImages, WriteRefusal,
};
pub use machine::host::layouts::NODE_LAYOUT;
pub use machine::host::session::relay;
pub use machine::host::workstation::{HOME, WORKSTATION, Workstation, WorkstationDisk};
pub use machine::{
    Intervention, InterventionTarget, LogError, LogOptions, Machine, MachineImage, PodContainer,
    PreviewSockets, SessionError, SessionOptions, streaming_reply,
};
pub use plugin::{CSI_DRIVER, Plugin};
pub use system_files::SystemFiles;
pub use usage::{ContainerUsage, ResourceMetrics, Usage};
pub use version::Version;
