//! `controlPlane: {}`: nodes whose kubelets run the control plane as static pods. Counterpart: `kubeadm init`.
//!
//! - `manifests`: the manifests of the static pods, with the flags of the running components.
//! - `files`: the files of the nodes: manifests, certificates, units. `certificates`: who checks which certificate.
//! - `kubeadm`: the program of this name. `data_directories`: the data that etcd's members start from.
//!   `member_start`: loads it.
//! - `processes`: runs components as the processes of containers. `logs`: their logs. `ports`: their health and metrics.
//! - `command`: the flags of a container. `launch`: the flags and files that a component starts from. `endpoints`: the
//!   addresses in them.
//! - `flag_files`: files that flags name. `audit`: the files of the audit log.
//! - `kube_proxy`: the DaemonSet of kube-proxy. `locations`: the addresses of components.
//!
//! The components start with the cluster, as in other clusters. Then their containers take them over.

mod audit;
mod certificates;
mod command;
pub(crate) mod data_directories;
mod endpoints;
mod files;
pub(crate) mod flag_files;
mod kube_proxy;
pub(crate) mod kubeadm;
mod launch;
mod locations;
mod logs;
mod manifests;
mod member_start;
mod ports;
pub(crate) mod processes;
mod scheduler_config;

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;
use labkit_client::{Client, Error, Informer, ListParams, Metrics};
use labkit_node::Version;
use labkit_sim::World;
use parking_lot::Mutex;

pub(crate) use self::audit::log_files;
#[cfg(feature = "edge")]
pub(crate) use self::certificates::server_tls;
pub(crate) use self::certificates::{
    AUTHORITIES_IN_USE, CLIENTS, Caller, Certificates, EtcdHandshake, EtcdPeers, SERVERS, SavedFile,
    SecuredServers, authenticate_at_kubelet, connect_to_etcd, expire, readers, restore, set_wrong_names,
    swap_authority, unauthorized, user_of, verify_api_server,
};
pub(crate) use self::files::write as write_files;
pub(crate) use self::kube_proxy::install as install_kube_proxy;
pub(crate) use self::launch::Launch;
pub(crate) use self::locations::locate;
use self::logs::ComponentLog;
use self::manifests::NAMESPACE;
use crate::cluster::Inner;
use crate::layout::{SystemComponent, control_plane_nodes, node_of, targets_on};
use crate::spec::{ClusterSpec, Flags};
use crate::target::Target;

const MIRROR: &str = "kubernetes.io/config.mirror";

/// State of the control plane's components: the settings and files from their containers, their logs, and their
/// certificates.
#[derive(Debug, Default)]
pub(crate) struct ControlPlane {
    settings: Mutex<BTreeMap<Target, Settings>>,
    /// What the components have last started from, unless that was at the cluster's start.
    launches: Mutex<BTreeMap<Target, Arc<Launch>>>,
    logs: BTreeMap<Target, ComponentLog>,
    /// The clients of the components that have a port for their metrics.
    clients: Mutex<BTreeMap<Target, Client>>,
    pub certificates: Certificates,
    data_directories: data_directories::DataDirectories,
}

/// The settings with which the containers of a copy take over its components without a restart.
#[derive(Debug, Clone)]
pub(crate) struct ControlPlaneImage {
    settings: BTreeMap<Target, Settings>,
    data_directories: data_directories::Image,
}

/// Settings from the command of a component's container.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Settings {
    flags: Flags,
    verbosity: u8,
    /// The release in the tag of the container's image.
    version: Version,
}

impl ControlPlane {
    /// Prepares the components' logs, before the components start.
    pub fn new(world: &World, spec: &ClusterSpec) -> ControlPlane {
        let targets = control_plane_nodes(spec).into_iter().flat_map(|node| targets_on(spec, &node));
        let has_proxy_pods = spec.control_plane.is_some() && spec.network.is_some();
        let proxies = spec.node_names().into_iter().filter(|_| has_proxy_pods).map(Target::KubeProxy);
        let logs: BTreeMap<Target, ComponentLog> =
            targets.chain(proxies).map(|target| (target, ComponentLog::default())).collect();
        for (target, log) in &logs {
            log.connect(world, target, manifests::VERBOSITY);
        }
        ControlPlane {
            settings: Mutex::default(),
            launches: Mutex::default(),
            logs,
            clients: Mutex::default(),
            certificates: Certificates::default(),
            data_directories: Default::default(),
        }
    }

    pub fn image(&self) -> ControlPlaneImage {
        ControlPlaneImage {
            settings: self.settings().clone(),
            data_directories: self.data_directories.image(),
        }
    }

    pub fn start_from(&self, image: &ControlPlaneImage) {
        self.settings().clone_from(&image.settings);
        self.data_directories.start_from(&image.data_directories);
    }

    /// Returns the flags that a component's container has set.
    pub fn flags(&self, target: &Target) -> Option<Flags> {
        self.settings().get(target).map(|settings| settings.flags.clone())
    }

    /// Returns the release that a component runs, or has run last.
    pub fn version(&self, spec: &ClusterSpec, target: &Target) -> Version {
        self.settings().get(target).map_or_else(|| spec.version(), |settings| settings.version)
    }

    /// Returns what a component of a node starts from. Without a container, these are the flags of the first manifest
    /// and the files of the node.
    pub fn launch(&self, inner: &Inner, target: &Target) -> Option<Arc<Launch>> {
        if let Some(launch) = self.launches.lock().get(target) {
            return Some(launch.clone());
        }
        let program = match target {
            Target::Etcd(_) => SystemComponent::Etcd,
            Target::ApiServer(_) => SystemComponent::ApiServer,
            Target::ControllerManager(_) => SystemComponent::ControllerManager,
            Target::Scheduler(_) => SystemComponent::Scheduler,
            Target::KubeProxy(_) if inner.spec.control_plane.is_some() => SystemComponent::KubeProxy,
            _ => return None,
        };
        let node = node_of(&inner.spec, target)?;
        let files = inner.machines.get(&node)?.system_files();
        Some(Arc::new(Launch {
            flags: manifests::flags(&inner.world, &inner.spec, &node, program).connecting,
            files,
        }))
    }

    pub fn set_launch(&self, target: &Target, launch: Arc<Launch>) {
        self.launches.lock().insert(target.clone(), launch);
    }

    /// Returns a connecting flag that a component's container has set.
    pub fn connecting_flag(&self, target: &Target, name: &str) -> Option<String> {
        self.launches.lock().get(target)?.flag(name).map(str::to_owned)
    }

    /// Gives the client of a new process its own metrics, if the process runs on a node and so has a port for them.
    pub fn with_metrics(&self, target: &Target, client: Client) -> Client {
        if !self.logs.contains_key(target) {
            return client;
        }
        let client = client.with_metrics(Metrics::enabled());
        self.clients().insert(target.clone(), client.clone());
        client
    }

    fn clients(&self) -> parking_lot::MutexGuard<'_, BTreeMap<Target, Client>> {
        self.clients.lock()
    }

    fn settings(&self) -> parking_lot::MutexGuard<'_, BTreeMap<Target, Settings>> {
        self.settings.lock()
    }
}

/// Waits until the static pods of the control plane are ready.
pub(crate) async fn wait_for_pods(client: &Client, spec: &ClusterSpec) -> Result<(), Error> {
    let count: usize = control_plane_nodes(spec).iter().map(|node| targets_on(spec, node).len()).sum();
    let pods = Informer::<Pod>::start(client, ListParams::default());
    let mut changes = pods.subscribe();
    while pods.store().list_in(NAMESPACE).iter().filter(|pod| is_ready_mirror(pod)).count() < count {
        changes.recv().await.expect("the informer lives as long as its handle");
    }
    Ok(())
}

fn is_ready_mirror(pod: &Pod) -> bool {
    let is_mirror = pod.metadata.annotations.as_ref().is_some_and(|all| all.contains_key(MIRROR));
    let mut conditions = pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
    is_mirror && conditions.any(|condition| condition.type_ == "Ready" && condition.status == "True")
}
