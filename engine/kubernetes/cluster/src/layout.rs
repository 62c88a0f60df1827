//! The layout of a cluster, computed from its specification: the nodes, their addresses, and the components on each.

use std::net::Ipv4Addr;

use k8s_openapi::api::core::v1::Taint;
use labkit_api::quantity::Quantity;
use labkit_apiserver::{AuthorizationMode, Flags};
use labkit_node::NodeConfig;

use crate::node_plugins;
use crate::spec::{ClusterSpec, NodesSpec};
use crate::target::Target;

/// Number of the first subnet of `10.244.0.0/16` that belongs to a control-plane node.
const FIRST_MASTER_SUBNET: u8 = 200;

/// The address of this computer, as nodes and pods see it.
pub(crate) const OUTSIDE_ADDRESS: Ipv4Addr = Ipv4Addr::new(192, 168, 0, 100);

pub(crate) const API_SERVER_PORT: u16 = 6443;

const ROLE: &str = "node-role.kubernetes.io/control-plane";

/// The programs of a control-plane node, in the order of their start.
pub(crate) const PROGRAMS: [SystemComponent; 4] = [
    SystemComponent::Etcd,
    SystemComponent::ApiServer,
    SystemComponent::ControllerManager,
    SystemComponent::Scheduler,
];

impl ClusterSpec {
    /// Returns the names of the nodes that have the control plane's certificates.
    pub fn control_plane_nodes(&self) -> Vec<String> {
        control_plane_nodes(self)
    }

    /// Returns the names of all nodes: those of the control plane, then the workers.
    pub fn node_names(&self) -> Vec<String> {
        let workers =
            self.nodes.iter().flat_map(|nodes| (1..=nodes.count).map(|number| nodes.name_of(number)));
        control_plane_nodes(self).into_iter().chain(workers).collect()
    }
}

/// A component of Kubernetes that a container runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SystemComponent {
    Etcd,
    ApiServer,
    ControllerManager,
    Scheduler,
    KubeProxy,
}

impl SystemComponent {
    /// Returns the name of the program and its container.
    pub fn name(self) -> &'static str {
        match self {
            SystemComponent::Etcd => "etcd",
            SystemComponent::ApiServer => "kube-apiserver",
            SystemComponent::ControllerManager => "kube-controller-manager",
            SystemComponent::Scheduler => "kube-scheduler",
            SystemComponent::KubeProxy => "kube-proxy",
        }
    }
}

/// Returns the names of the control-plane nodes: `master`, or `master1`, `master2` and so on. The component with the
/// most replicas determines their number.
pub(crate) fn control_plane_nodes(spec: &ClusterSpec) -> Vec<String> {
    let Some(control_plane) = &spec.control_plane else { return Vec::new() };
    let name = control_plane.name.as_deref().unwrap_or("master");
    let members = spec.etcd.as_ref().filter(|etcd| etcd.external.is_none()).map(|etcd| etcd.members);
    let servers = spec.api_server.as_ref().map(|spec| spec.replicas);
    let managers = spec.controller_manager.as_ref().map(|spec| spec.replicas);
    let schedulers = spec.scheduler.as_ref().map(|spec| spec.replicas);
    match [members, servers, managers, schedulers].into_iter().flatten().max() {
        None | Some(0 | 1) => vec![name.to_owned()],
        Some(count) => (1..=count).map(|number| format!("{name}{number}")).collect(),
    }
}

/// Returns the configuration of a node of the control plane. Its address is that of its API server.
fn master_config(name: &str, index: u8) -> NodeConfig {
    let labels = [ROLE, "node.kubernetes.io/exclude-from-external-load-balancers"];
    NodeConfig {
        name: name.to_owned(),
        internal_ip: address(index),
        pod_cidr: format!("10.244.{}.0/24", FIRST_MASTER_SUBNET + index),
        labels: labels.map(|label| (label.to_owned(), String::new())).into(),
        taints: vec![Taint { key: ROLE.to_owned(), effect: "NoSchedule".to_owned(), ..Taint::default() }],
        ..NodeConfig::default()
    }
}

/// Returns the range of the nodes' addresses.
pub(crate) fn node_range(spec: &ClusterSpec) -> &'static str {
    if spec.is_large() { "10.0.0.0/19" } else { "10.0.0.0/24" }
}

/// Returns the cluster's pod CIDR. Each node gets a subnet of it.
pub(crate) fn pod_range(spec: &ClusterSpec) -> &'static str {
    if spec.is_large() { "10.224.0.0/11" } else { "10.244.0.0/16" }
}

/// Returns the address of a control-plane node.
pub(crate) fn address(index: u8) -> Ipv4Addr {
    Ipv4Addr::new(10, 0, 0, 1 + index)
}

/// Returns the component that corresponds to a program on a node, or `None` if the cluster has no such component.
pub(crate) fn target_of(spec: &ClusterSpec, node: &str, program: SystemComponent) -> Option<Target> {
    if program == SystemComponent::KubeProxy {
        return spec.network.is_some().then(|| Target::KubeProxy(node.to_owned()));
    }
    let index = u8::try_from(control_plane_nodes(spec).iter().position(|name| name == node)?).ok()?;
    let (replicas, target) = match program {
        SystemComponent::Etcd => {
            let etcd = spec.etcd.as_ref().filter(|etcd| etcd.external.is_none())?;
            (etcd.members, Target::Etcd(format!("etcd{}", index + 1)))
        }
        SystemComponent::ApiServer => (spec.api_server.as_ref()?.replicas, Target::ApiServer(index)),
        SystemComponent::ControllerManager => {
            (spec.controller_manager.as_ref()?.replicas, Target::ControllerManager(index))
        }
        SystemComponent::Scheduler => (spec.scheduler.as_ref()?.replicas, Target::Scheduler(index)),
        SystemComponent::KubeProxy => return None,
    };
    (index < replicas).then_some(target)
}

/// Returns the components of the control plane that run on a node.
pub(crate) fn targets_on(spec: &ClusterSpec, node: &str) -> Vec<Target> {
    PROGRAMS.into_iter().filter_map(|program| target_of(spec, node, program)).collect()
}

/// Returns the address of the service `kubernetes`.
pub(crate) fn kubernetes_service_ip(spec: &ClusterSpec) -> String {
    api_server_flags(spec).kubernetes_service_ip().expect("the spec has no problems").to_string()
}

/// Returns the address range of services.
pub(crate) fn kubernetes_service_range(spec: &ClusterSpec) -> String {
    api_server_flags(spec).service_cluster_ip_range
}

fn api_server_flags(spec: &ClusterSpec) -> Flags {
    let flags = spec.api_server.as_ref().map(|spec| spec.flags.clone()).unwrap_or_default();
    Flags::parse(&flags).expect("the spec has no problems")
}

pub(crate) fn has_authorization_mode(spec: &ClusterSpec, mode: AuthorizationMode) -> bool {
    let flags = spec.api_server.as_ref().and_then(|spec| Flags::parse(&spec.flags).ok());
    flags.is_some_and(|flags| flags.access.authorization_modes.contains(&mode))
}

/// Returns the configurations of all nodes: those of the control plane, then the workers.
pub(crate) fn node_configs(spec: &ClusterSpec) -> impl Iterator<Item = NodeConfig> {
    let masters = (0..).zip(control_plane_nodes(spec)).map(|(index, name)| master_config(&name, index));
    let workers =
        spec.nodes.iter().flat_map(|nodes| (1..=nodes.count).map(|number| worker_config(nodes, number)));
    masters.chain(workers).map(|mut config| {
        config.version = spec.version();
        config.has_packages = spec.has_packages();
        if spec.runs_pods_on_control_plane() {
            config.taints.clear();
        }
        if spec.cloud.is_some() {
            let (key, value) = (labkit_network::cloud::UNINITIALIZED.to_owned(), Some("true".to_owned()));
            config.taints.push(Taint { key, value, effect: "NoSchedule".to_owned(), ..Taint::default() });
        }
        config
    })
}

fn worker_config(nodes: &NodesSpec, number: u16) -> NodeConfig {
    let [high, low] = match number.checked_sub(FIRST_MASTER_SUBNET.into()) {
        None => [244, number.to_be_bytes()[1]],
        Some(further) => (224 * 256 + further).to_be_bytes(),
    };
    // Each block of 256 addresses has 200 workers, from .11 on.
    let [block, host] = [(number - 1) / 200, (number - 1) % 200 + 11].map(|part| part.to_be_bytes()[1]);
    let canonical =
        |text: &str| Quantity::parse(text).expect("a spec without problems has quantities").to_string();
    NodeConfig {
        name: nodes.name_of(number),
        cpu: canonical(&nodes.cpu),
        memory: canonical(&nodes.memory),
        internal_ip: Ipv4Addr::new(10, 0, block, host),
        pod_cidr: format!("10.{high}.{low}.0/24"),
        plugins: node_plugins::plugins(nodes),
        ..NodeConfig::default()
    }
}

/// Returns the node on which a component runs.
pub(crate) fn node_of(spec: &ClusterSpec, target: &Target) -> Option<String> {
    let index = match target {
        Target::Etcd(member) => member.strip_prefix("etcd")?.parse::<usize>().ok()?.checked_sub(1)?,
        Target::ApiServer(index) | Target::ControllerManager(index) | Target::Scheduler(index) => {
            usize::from(*index)
        }
        Target::Kubelet(node) | Target::KubeProxy(node) | Target::Plugin(_, node) | Target::Node(node) => {
            return Some(node.clone());
        }
        Target::CloudControllerManager | Target::Cloud | Target::Program { .. } | Target::Client(_) => {
            return None;
        }
    };
    control_plane_nodes(spec).into_iter().nth(index)
}
