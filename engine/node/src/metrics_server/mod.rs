//! The metrics server, a program that images can declare. It scrapes the resource usage from every kubelet and serves
//! `metrics.k8s.io/v1beta1`. Counterpart: `sigs.k8s.io/metrics-server`.
//!
//! - `shared_load`: divides a declared load among replicas.
//! - `storage`: the last two scrapes of each kubelet, and the rates between them.
//! - `serve`: the HTTP API.
//!
//! Not implemented: access control of its own, and watches on pods and nodes (each request lists them).

mod serve;
mod shared_load;
mod storage;

use std::fmt::Debug;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::{BoxFuture, join_all};
use labkit_api::duration::parse_duration;
use labkit_api::{GroupVersionKind, Resource, Scope, UserInfo};
use labkit_client::{Client, ListParams};
use labkit_network::{ConnectError, Message, Reply, Sender};
use labkit_sim::World;

pub(crate) use self::serve::response;
use self::storage::Storage;
use crate::pod_server::{PodProcess, PodServer};
use crate::system_program::{CommandOutput, ComponentLocation, EtcdctlCall, SystemProcess, SystemProgram};
use crate::usage::ResourceMetrics;

/// Access of programs in containers to the cluster. The crate `cluster` implements it.
pub trait ClusterAccess: Send + Sync + Debug {
    /// Returns an API client for a pod's service account, or `None` if the cluster has shut down.
    fn client(&self, from: &str, user: UserInfo) -> Option<Client>;

    /// Sends a message from a container to any address.
    fn send(
        &self,
        sender: Sender,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>>;

    /// Returns the resource metrics of a node's kubelet. The error message is that of Go's HTTP client.
    fn resource_metrics(&self, node: &str) -> BoxFuture<'static, Result<ResourceMetrics, String>>;

    /// Runs a component of Kubernetes as the process of a container. Returns its exit code when it ends.
    fn run_system_program(&self, process: SystemProcess) -> BoxFuture<'static, i32>;

    /// Ends the component that a container of this node runs.
    fn stop_system_program(&self, node: &str, program: SystemProgram) -> BoxFuture<'static, ()>;

    /// Creates the server of a container. The error is what the program prints about its flags.
    fn pod_server(&self, process: PodProcess) -> Result<Arc<dyn PodServer>, String>;

    fn etcdctl(&self, call: EtcdctlCall) -> BoxFuture<'static, CommandOutput>;

    /// Returns the output of an `etcdctl` command that needs no connection.
    fn etcdctl_unconnected(&self, arguments: &[String]) -> Option<CommandOutput>;

    /// Returns where the component with this name in the trace runs.
    fn locate(&self, component: &str) -> ComponentLocation;

    /// Whether the nodes were installed with kubeadm.
    fn has_kubeadm(&self) -> bool;

    /// Runs `kubeadm` on a node.
    fn kubeadm(&self, node: &str, arguments: &[String]) -> BoxFuture<'static, CommandOutput>;

    fn start_kubelet(&self, node: &str) -> BoxFuture<'static, ()>;

    fn stop_kubelet(&self, node: &str) -> BoxFuture<'static, ()>;
}

/// Command-line options of the metrics server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Options {
    /// `--secure-port`.
    pub port: u16,
    /// `--metric-resolution`.
    pub resolution: Duration,
}

/// A running metrics server.
#[derive(Debug)]
pub(crate) struct MetricsServer {
    world: World,
    client: Client,
    cluster_access: Arc<dyn ClusterAccess>,
    pub options: Options,
    storage: Mutex<Storage>,
}

impl Options {
    /// Parses the supported flags and ignores all others.
    pub fn parse(words: &[String]) -> Options {
        let flag = |name: &str| words.iter().find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
        let port = flag("--secure-port").and_then(|port| port.parse().ok());
        let resolution = flag("--metric-resolution").and_then(|text| parse_duration(text).ok());
        let resolution = resolution.filter(|resolution| *resolution >= Duration::from_secs(10));
        Options { port: port.unwrap_or(10250), resolution: resolution.unwrap_or(Duration::from_secs(15)) }
    }
}

impl MetricsServer {
    pub fn new(
        world: &World,
        client: Client,
        cluster_access: Arc<dyn ClusterAccess>,
        options: Options,
    ) -> MetricsServer {
        let storage = Mutex::new(Storage::new(options.resolution));
        MetricsServer { world: world.clone(), client, cluster_access, options, storage }
    }

    /// Scrapes the kubelets at each interval. Never returns.
    pub async fn run(&self) -> std::convert::Infallible {
        let mut ticks = tokio::time::interval(self.options.resolution);
        loop {
            ticks.tick().await;
            let deadline = self.options.resolution.mul_f64(0.9);
            let _the_next_scrape_retries = tokio::time::timeout(deadline, self.scrape()).await;
        }
    }

    async fn scrape(&self) {
        let Ok(nodes) = self.client.list(&nodes(), &ListParams::default()).await else { return };
        let names: Vec<String> = nodes.items.into_iter().map(|node| node.metadata.name).collect();
        let selection = names.iter().map(|name| self.cluster_access.resource_metrics(name));
        let answers = join_all(selection).await;
        let answers = names.into_iter().zip(answers).filter_map(|(name, answer)| Some((name, answer.ok()?)));
        self.storage.lock().expect("no panic happens under this lock").store(answers.collect());
    }
}

fn nodes() -> Resource {
    let gvk = GroupVersionKind::new("", "v1", "Node");
    Resource { gvk, plural: "nodes".to_owned(), scope: Scope::Cluster }
}

fn pods() -> Resource {
    let gvk = GroupVersionKind::new("", "v1", "Pod");
    Resource { gvk, plural: "pods".to_owned(), scope: Scope::Namespaced }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_and_invalid_flags_are_ignored() {
        let parse =
            |words: &[&str]| Options::parse(&words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>());
        let default = Options { port: 10250, resolution: Duration::from_secs(15) };
        assert_eq!(parse(&["--cert-dir=/tmp", "--metric-resolution=1s"]), default);
        let other = Options { port: 4443, resolution: Duration::from_secs(30) };
        assert_eq!(parse(&["--secure-port=4443", "--metric-resolution=30s"]), other);
    }
}
