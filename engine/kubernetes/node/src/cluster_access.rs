//! What a machine needs from the rest of the cluster. The crate `cluster` implements it.

use std::fmt::Debug;
use std::net::Ipv4Addr;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::ObjectKey;
use labkit_network::{ConnectError, Message, Reply, Sender};
use labkit_shell::Program;

pub trait ClusterAccess: Send + Sync + Debug {
    /// Sends a message from a container to any address.
    fn send(
        &self,
        sender: Sender,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>>;

    /// Returns the file at a URL, if it is on the shelf that stands in for the internet.
    fn download(&self, _url: &str) -> Option<bytes::Bytes> {
        None
    }

    /// Creates a program that the cluster registers, such as `coredns` or `etcdctl`, for a container or for the node
    /// itself. Returns `None` if the cluster has no such program.
    fn program(&self, name: &str, node: &str, container: Option<ContainerInfo>) -> Option<Arc<dyn Program>>;

    /// Returns where the component with this name in the trace runs.
    fn locate(&self, component: &str) -> ComponentLocation;

    /// Returns the node with this name or address.
    fn machine(&self, host: &str) -> Option<crate::Machine>;

    fn start_kubelet(&self, node: &str) -> BoxFuture<'static, ()>;

    fn stop_kubelet(&self, node: &str) -> BoxFuture<'static, ()>;

    /// Starts the container runtime of a node on which it is a component.
    fn start_runtime(&self, node: &str) -> BoxFuture<'static, ()>;

    fn stop_runtime(&self, node: &str) -> BoxFuture<'static, ()>;
}

/// The container that a program of the cluster runs in.
#[derive(Debug)]
pub struct ContainerInfo {
    pub pod: ObjectKey,
    pub pod_uid: String,
    pub has_host_network: bool,
    pub service_account: String,
    pub name: String,
    pub image: String,
    /// The command of its first process.
    pub command: Vec<String>,
}

/// Where a component of the simulation runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ComponentLocation {
    pub address: Ipv4Addr,
    /// The name of its program on a node. Empty if it is no component of Kubernetes.
    pub program: &'static str,
}
