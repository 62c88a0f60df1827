//! Builds a running [`Cluster`] from a [`ClusterSpec`]. Only the components that the spec names are started.
//!
//! - [`spec`]: [`ClusterSpec`], the field `cluster` of a lab file.
//! - [`cluster`]: [`Cluster`], which gives access to the components. `boot`: starts them.
//! - [`image`]: [`ClusterImage`], from which a copy of a cluster boots in another world.
//! - [`target`]: [`Target`], a component by the name that faults and steps use.
//! - `layout`: the nodes, their addresses and the components on each, computed from the spec.
//! - [`process`]: starts and stops single components. `states`: the log of their states.
//! - `kubelet_ports`: connections from an API server to a kubelet, for logs, sessions and ports. `pod_network`:
//!   connections from and to pods. `connections`: messages between containers. `calls`: how they ended.
//! - `container_programs`: the list of the programs that need the cluster, such as CoreDNS and `kubectl`.
//!   `api_connection`: the connection from such a program to an API server. `pod_stores`: etcd in pods.
//! - `loaded_programs`: students' programs as components. `outside` and `commands`: the same for processes on this computer.
//! - `node_plugins`: the workers' runtimes and plugins as components.
//! - `policy_agent`: starts the processes that enforce network policies.
//! - `metrics_server`: creates the objects of the metrics server for `metricsServer: {}`.
//! - `dns`: creates the objects of CoreDNS for `network: {}`. `add_on`: creates the objects of a manifest.
//! - `cloud`: starts the cloud controller manager for `cloud: {}`.
//! - `ingress`, `gateway`: create the objects of the controllers for Ingresses and Gateways.
//! - `shelf`: serves the manifests of add-ons at their usual URLs.
//! - `control_plane`: nodes whose kubelets run the control plane as static pods.
//! - [`balancer`]: the load balancer in front of the API servers.
//! - [`faults`]: [`Fault`] and [`InjectedFault`], one file per fault. `link_faults`: selects the requests that faults hit.
//! - `gaps`: where its objects meet the limits of the simulation.
//! - [`health`]: when a workload works.
//! - `explain`: predicts the route of a packet.
//! - `preview`: runs commands and sends messages for checks, without any effect on the cluster.
//! - `sleep`: lets a settled cluster skip its heartbeats and Lease renewals.
//! - [`slow_motion`]: delivers Raft messages one at a time.
//! - [`serve`]: opens sockets for real clients, in wall pace (feature `edge`). `node_ports`: those of services.
//! - `workstation`: connects the student's simulated computer. `kubeconfig`: keeps the student's changes to that file.
//! - [`timeline`]: formats the trace as one line per message.
//!
//! Invariant: components interact only through the API. If a component needs a service of a higher layer, this crate
//! passes it in as a trait object.

mod add_on;
mod api_connection;
pub mod balancer;
mod boot;
mod calls;
mod cloud;
pub mod cluster;
mod commands;
mod connections;
mod container_programs;
mod control_plane;
mod dns;
mod explain;
pub mod faults;
mod gaps;
mod gateway;
pub mod health;
pub mod image;
mod ingress;
mod kubeconfig;
mod kubelet_ports;
mod layout;
mod link_faults;
mod loaded_programs;
mod metrics_server;
mod node_plugins;
#[cfg(feature = "edge")]
mod node_ports;
mod outside;
mod pod_network;
mod pod_stores;
mod policy_agent;
mod preview;
pub mod process;
#[cfg(feature = "edge")]
pub mod serve;
mod shelf;
mod sleep;
pub mod slow_motion;
pub mod spec;
mod states;
pub mod target;
pub mod timeline;
pub mod upstream_flags;
mod workstation;

#[cfg(test)]
use labkit_test_translations as _;

pub use calls::{Call, CallEnd};
pub use cluster::{BootError, Cluster, ComponentInfo, LocalNodePort};
pub use container_programs::etcdctl::RealSleep;
pub use container_programs::kubectl::steps::OutsideKubectl;
pub use control_plane::flag_files::{names_a_file, with_referenced_files};
pub use explain::{ExplainError, PacketOutcome, PacketReport};
pub use faults::{EtcdMembers, Fault, FaultError, InjectedFault};
pub use gaps::ObjectGap;
pub use gateway::DEFINITIONS as GATEWAY_DEFINITIONS;
pub use image::ClusterImage;
pub use kubeconfig::renew_kubeconfig;
pub use kubelet_ports::SessionObserver;
pub use link_faults::{WriteEffect, WriteFault, is_housekeeping};
pub use outside::{Access, Launched, Launcher, Process, ProcessState};
pub use preview::{CommandOutput, PreviewError, PreviewHost, Probe, Unreachable};
#[cfg(feature = "edge")]
pub use serve::{ServeError, ServeOptions, ServedEndpoints};
pub use slow_motion::{RaftMember, RaftMessage, RaftStep, RaftView, SlowMotionError};
pub use spec::{ClusterSpec, SpecProblem};
pub use states::StateChange;
pub use target::Target;
pub use timeline::TimelineEntry;

// Re-exported for crates that use the components through the cluster.
pub use labkit_api::{KUBERNETES_RELEASE, KUBERNETES_VERSION};
pub use labkit_apiserver::{
    AccessRequest, Authorization, Authorizer, CommittedWrite, PluginResult, Refusal, Refusals,
    RefusedCreation, RequestReport, RequestReports, SessionRequest, StaticTokens, resources,
};
pub use labkit_client as client;
pub use labkit_controllers::reasons as controllers;
pub use labkit_etcd as etcd;
pub use labkit_gaps::{Gap, Gaps, StandIn};
pub use labkit_network as network;
pub use labkit_node as node;
pub use labkit_programs as programs;
pub use labkit_scheduler as scheduler;
pub use labkit_shell as shell;
