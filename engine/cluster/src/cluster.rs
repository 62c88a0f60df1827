//! A running cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Node;
use labkit_api::duration::parse_duration;
use labkit_api::{ObjectKey, UserInfo};
use labkit_apiserver::RequestReports;
use labkit_client::{Client, Informer, ListParams};
use labkit_etcd::{Etcd, EtcdConfig};
use labkit_images::Catalogue;
use labkit_node::{Machine, NodeConfig};
use labkit_pki::{Authority, kubeconfig};
use labkit_scheduler::{Decision, Decisions};
use labkit_sim::{ComponentState, Pace, World};

use crate::balancer::Balancer;
use crate::control_plane::{self, Caller, ControlPlane, EtcdPeers, SecuredServers};
use crate::kubelet_ports::SessionObserver;
use crate::layout::node_configs;
use crate::pod_network::PodNetwork;
use crate::process;
use crate::programs::{KubectlFiles, PodStores};
use crate::serve::{Serving, admin_certificate};
use crate::spec::{ClusterSpec, SpecProblem};
use crate::target::Target;
use crate::{add_on, dns, metrics_server, policy_agent};

/// Maximum duration of the start, in simulated time.
const BOOT_MAX: Duration = Duration::from_secs(60);

/// The reason why a cluster did not start.
#[derive(Debug, thiserror::Error)]
pub enum BootError {
    #[error("the cluster's spec: {}", .0.iter().map(|problem| format!("{}: {}", problem.pointer, problem.message)).collect::<Vec<_>>().join("; "))]
    Spec(Vec<SpecProblem>),
    #[error("the API server did not start: {0}")]
    ApiServer(#[from] labkit_apiserver::StartError),
    #[error("the API server was killed before it was ready")]
    Killed,
    /// A component cannot read its certificates. The text is its last message.
    #[error("{0}")]
    Certificates(String),
    #[error("not ready within {BOOT_MAX:?}: {0}")]
    NotReady(String),
    #[error("listen on port {port}: {error}")]
    Listen { port: u16, error: std::io::Error },
}

/// A component and its state, for `labkit status`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ComponentInfo {
    pub target: Target,
    pub state: ComponentState,
    /// `leader`, if only one replica of the component is active.
    pub role: Option<&'static str>,
}

/// A running cluster. Clones share it.
#[derive(Debug, Clone)]
pub struct Cluster {
    pub(crate) inner: Arc<Inner>,
}

#[derive(Debug)]
pub(crate) struct Inner {
    pub world: World,
    pub spec: ClusterSpec,
    /// `None` if the spec names an external etcd.
    pub etcd: Option<Etcd>,
    /// The CA of the API servers and their clients.
    pub authority: Authority,
    pub balancer: Balancer,
    pub machines: BTreeMap<String, Machine>,
    pub decisions: Decisions,
    /// What the API servers decided about requests.
    pub requests: RequestReports,
    pub control_plane: ControlPlane,
    pub pod_stores: PodStores,
    /// The kubeconfig of `kubectl` on this computer, if there are certificates to check.
    pub kubectl: Option<Caller>,
    pub kubectl_files: KubectlFiles,
    /// Components that were started with the cluster.
    pub booted: Vec<Target>,
    pub serving: Mutex<Option<Serving>>,
    /// The network rule that holds the messages between etcd members, if they are held.
    pub held: Mutex<Option<labkit_sim::RuleId>>,
    pub session_observer: OnceLock<Box<dyn SessionObserver>>,
}

impl Cluster {
    /// Starts the components of `spec` and waits until etcd has a leader, the API servers serve and the nodes are
    /// Ready.
    pub fn boot<'a>(world: &'a World, spec: &'a ClusterSpec) -> BoxFuture<'a, Result<Cluster, BootError>> {
        Box::pin(async move {
            let mut problems = spec.problems();
            let external = spec.etcd.as_ref().and_then(|etcd| etcd.external.as_ref());
            if external.is_some() && world.clock().pace() == Pace::Virtual {
                problems.push(SpecProblem::new(
                    "/etcd/external",
                    "an etcd elsewhere keeps real time: it goes with a live cluster only",
                    "외부 etcd는 실제 시간으로 동작하므로 실행 중인 클러스터에서만 쓸 수 있습니다",
                ));
            }
            if !problems.is_empty() {
                return Err(BootError::Spec(problems));
            }
            let control_plane = ControlPlane::new(world, spec);
            let etcd = match external {
                Some(_) => None,
                None => Some(Etcd::boot(world, etcd_config(spec)).await),
            };
            let machines = machines(world, spec);
            let booted = targets(spec, etcd.as_ref());
            let authority = Authority::new(world, "kubernetes");
            let kubectl = spec.control_plane.as_ref().map(|_| kubectl(&authority, world));
            let inner = Inner {
                world: world.clone(),
                spec: spec.clone(),
                etcd,
                authority,
                kubectl,
                kubectl_files: KubectlFiles::default(),
                balancer: Balancer::default(),
                machines,
                decisions: Decisions::default(),
                requests: RequestReports::default(),
                control_plane,
                pod_stores: PodStores::default(),
                booted,
                serving: Mutex::default(),
                held: Mutex::default(),
                session_observer: OnceLock::new(),
            };
            let cluster = Cluster { inner: Arc::new(inner) };
            for machine in cluster.inner.machines.values() {
                if spec.control_plane.is_some() || world.clock().pace() == Pace::Wall {
                    machine.keep_journal();
                }
                machine.set_cluster_access(Arc::new(PodNetwork { cluster: Arc::downgrade(&cluster.inner) }));
            }
            control_plane::write_files(&cluster.inner);
            if let Some(etcd) = cluster.inner.etcd.as_ref().filter(|_| spec.control_plane.is_some()) {
                etcd.set_peer_handshake(Box::new(EtcdPeers::new(&cluster.inner)));
            }
            for target in &cluster.inner.booted {
                if spec.control_plane.is_some() && matches!(target, Target::Etcd(_)) {
                    let certificates = &cluster.inner.control_plane.certificates;
                    certificates.read(&cluster.inner, target).map_err(BootError::Certificates)?;
                }
                // The etcd members are already running. A machine is already powered on, and its kubelet is a separate
                // target.
                if !matches!(target, Target::Etcd(_) | Target::Node(_)) {
                    process::start(&cluster, target).await?;
                }
            }
            if spec.api_server.as_ref().is_some_and(|spec| spec.replicas > 1) {
                let checks = cluster.inner.balancer.clone().check_health();
                world.component("loadBalancerHealth").spawn(checks);
            }
            let ready = tokio::time::timeout(BOOT_MAX, cluster.nodes_ready()).await;
            ready.map_err(|_| BootError::NotReady("the nodes".to_owned()))?;
            cluster.wait_for_leaders().await;
            if spec.control_plane.is_some() {
                cluster
                    .install("the control plane's pods", async |client| {
                        control_plane::wait_for_pods(client, spec).await?;
                        control_plane::upload_config(client, spec).await?;
                        if let Some(network) = &spec.network {
                            control_plane::install_kube_proxy(client, network).await
                        } else {
                            Ok(())
                        }
                    })
                    .await?;
            }
            if spec.network.as_ref().is_some_and(|network| network.policies) {
                cluster
                    .install("network policies", async |client| policy_agent::install(client).await)
                    .await?;
                for node in cluster.inner.machines.keys() {
                    policy_agent::start(&cluster, node);
                }
            }
            if spec.network.as_ref().is_some_and(|network| network.dns) {
                cluster.install("the DNS server", async |client| dns::install(client).await).await?;
            }
            if spec.network.as_ref().is_some_and(|network| network.load_balancers) {
                cluster.start_load_balancers();
            }
            if spec.metrics_server.is_some() {
                cluster
                    .install("the metrics server", async |client| metrics_server::install(client).await)
                    .await?;
            }
            Ok(cluster)
        })
    }

    /// Creates the default storage class. It needs the controller manager's flag `enable-hostpath-provisioner`.
    pub fn install_storage_class(&self) -> BoxFuture<'_, Result<(), BootError>> {
        Box::pin(self.install("the storage class", async |client| {
            add_on::create(client, vec![add_on::storage_class()]).await
        }))
    }

    /// Creates the objects of an add-on.
    async fn install(
        &self,
        name: &str,
        create: impl AsyncFnOnce(&Client) -> Result<(), labkit_client::Error>,
    ) -> Result<(), BootError> {
        let client = self.client("cluster").expect("a spec without problems has an API server");
        let installer = self.inner.world.component(client.from());
        let installed = installer.run(async { tokio::time::timeout(BOOT_MAX, create(&client)).await }).await;
        installer.kill().await;
        let failed = |why: String| BootError::NotReady(format!("{name}: {why}"));
        installed
            .map_err(|_| failed("it is not ready".to_owned()))?
            .map_err(|error| failed(error.to_string()))
    }

    pub fn world(&self) -> &World {
        &self.inner.world
    }

    pub fn spec(&self) -> &ClusterSpec {
        &self.inner.spec
    }

    /// Returns the etcd cluster.
    ///
    /// # Panics
    /// Panics if the spec names an external etcd ([`crate::spec::ExternalEtcd`]), which lab files cannot do.
    pub fn etcd(&self) -> &Etcd {
        self.inner.etcd.as_ref().expect("the store is in this world")
    }

    /// Returns an etcd client. `from` is the client's name in the trace. Panics like [`Cluster::etcd`].
    pub fn etcd_client(&self, from: &str) -> labkit_etcd::Client {
        self.etcd().client(from)
    }

    /// Returns an API client with the rights of a cluster administrator, or `None` without an API server. `from` is the
    /// client's name in the trace.
    pub fn client(&self, from: &str) -> Option<Client> {
        self.inner.spec.api_server.as_ref()?;
        Some(self.client_as(from, administrator()))
    }

    /// Returns an administrator's client that checks the API server's certificate, as `kubectl` on this computer does.
    pub fn kubectl(&self, from: &str) -> Option<Client> {
        match &self.inner.kubectl {
            Some(caller) => Some(self.client_of_program(from, caller.clone())),
            None => self.client(from),
        }
    }

    /// Returns an administrator's client for a program with certificates.
    pub(crate) fn client_of_program(&self, from: &str, caller: Caller) -> Client {
        self.client_as(from, administrator()).with_servers(self.secured(caller))
    }

    /// Returns the API client of a component.
    pub(crate) fn client_of(&self, target: &Target, user: UserInfo) -> Client {
        let client = self.client_as(&target.component(), user);
        match self.inner.spec.control_plane {
            Some(_) => client.with_servers(self.secured(Caller::Component(target.clone()))),
            None => client,
        }
    }

    fn secured(&self, caller: Caller) -> Arc<SecuredServers> {
        Arc::new(SecuredServers { cluster: Arc::downgrade(&self.inner), caller })
    }

    /// Returns an API client for any user.
    pub(crate) fn client_as(&self, from: &str, user: UserInfo) -> Client {
        Client::new(&self.inner.world, from, user, from, Arc::new(self.inner.balancer.clone()))
    }

    /// Returns the scheduler's last decision about a pod, with the results of each plugin.
    pub fn scheduler_decision(&self, namespace: &str, pod: &str) -> Option<Decision> {
        self.inner.decisions.of(&ObjectKey::new(namespace, pod))
    }

    /// Returns what the API servers decided about the newest requests: those of students, and those that the audit policy
    /// selects.
    pub fn request_reports(&self) -> &RequestReports {
        &self.inner.requests
    }

    /// Returns the groups in the newest certificate that the controller manager has issued to a user.
    pub fn certified_groups(&self, user: &str) -> Vec<String> {
        labkit_controllers::certified_groups(&self.inner.world, user)
    }

    /// Passes all later `exec` and `attach` sessions to an observer. Panics if the cluster already has one.
    pub fn observe_sessions(&self, observer: Box<dyn SessionObserver>) {
        self.inner.session_observer.set(observer).expect("a cluster has one observer");
    }

    pub fn machine(&self, node: &str) -> Option<&Machine> {
        self.inner.machines.get(node)
    }

    /// Returns the names of all nodes.
    pub fn node_names(&self) -> Vec<&str> {
        self.inner.machines.keys().map(String::as_str).collect()
    }

    /// Returns all components: the current etcd members, then the others in the order of their start.
    pub fn targets(&self) -> Vec<Target> {
        let members = self.inner.etcd.as_ref().map_or_else(Vec::new, Etcd::members);
        let members = members.into_iter().map(|member| Target::Etcd(member.name));
        let others = self.inner.booted.iter().filter(|target| !matches!(target, Target::Etcd(_)));
        members.chain(others.cloned()).collect()
    }

    /// Returns all components with their current state.
    pub fn components(&self) -> Vec<ComponentInfo> {
        let members = self.inner.etcd.as_ref().map_or_else(Vec::new, Etcd::members);
        let info = |target: &Target| {
            let member = members.iter().find(|member| Target::Etcd(member.name.clone()) == *target);
            let found = self.inner.world.find(&target.component());
            ComponentInfo {
                target: target.clone(),
                state: member.map_or_else(
                    || found.map_or(ComponentState::Killed, |component| component.state()),
                    |member| member.state,
                ),
                role: member.filter(|member| member.is_leader).map(|_| "leader"),
            }
        };
        self.targets().iter().map(info).collect()
    }

    /// Waits until every node is Ready and, if a controller manager runs, no longer has the taint `not-ready`.
    async fn nodes_ready(&self) {
        if self.inner.machines.is_empty() {
            return;
        }
        let watcher = self.inner.world.component("cluster");
        let client = self.client(watcher.name()).expect("nodes have an API server");
        watcher
            .run(async {
                let nodes = Informer::<Node>::start(&client, ListParams::default());
                let mut changes = nodes.subscribe();
                let mut ready = BTreeSet::new();
                while ready.len() < self.inner.machines.len() {
                    let change = changes.recv().await.expect("the informer lives as long as its handle");
                    if change.new.is_some_and(|node| self.is_node_ready(&node)) {
                        ready.insert(change.key)
                    } else {
                        ready.remove(&change.key)
                    };
                }
            })
            .await;
        watcher.kill().await;
    }

    fn is_node_ready(&self, node: &Node) -> bool {
        let conditions = node.status.as_ref().and_then(|status| status.conditions.as_ref());
        let ready = conditions.is_some_and(|conditions| {
            conditions.iter().any(|condition| condition.type_ == "Ready" && condition.status == "True")
        });
        let taints = node.spec.as_ref().and_then(|spec| spec.taints.as_ref());
        let tainted = taints
            .is_some_and(|taints| taints.iter().any(|taint| taint.key == "node.kubernetes.io/not-ready"));
        ready && (!tainted || self.inner.spec.controller_manager.is_none())
    }
}

fn administrator() -> UserInfo {
    UserInfo::new("kubernetes-admin", &["kubeadm:cluster-admins", "system:masters"])
}

/// Returns the [`Caller`] for `kubectl` on this computer.
fn kubectl(authority: &Authority, world: &World) -> Caller {
    Caller::from_kubeconfig(&admin_kubeconfig(authority, world)).expect("the kubeconfig is complete")
}

/// Issues a kubeconfig for the administrator's clients in this process.
pub(crate) fn admin_kubeconfig(authority: &Authority, world: &World) -> String {
    let leaf = admin_certificate(authority, world);
    kubeconfig("labkit", "https://127.0.0.1:6443", authority.cert_pem(), "kubernetes-admin", &leaf)
}

fn etcd_config(spec: &ClusterSpec) -> EtcdConfig {
    let etcd = spec.etcd.as_ref().expect("a spec without problems names etcd");
    let duration =
        |text: &str| parse_duration(text).expect("a spec without problems has durations that parse");
    let defaults = EtcdConfig::default();
    EtcdConfig {
        members: etcd.members,
        heartbeat_interval: duration(&etcd.heartbeat_interval),
        election_timeout: duration(&etcd.election_timeout),
        // The largest quota that etcd recommends.
        quota_backend_bytes: if spec.is_large() { 8 << 30 } else { defaults.quota_backend_bytes },
        ..defaults
    }
}

fn machines(world: &World, spec: &ClusterSpec) -> BTreeMap<String, Machine> {
    let mut catalogue = Catalogue::builtin();
    catalogue.0.extend(spec.images.clone());
    let catalogue = Arc::new(catalogue);
    let machine = |config: NodeConfig| (config.name.clone(), Machine::new(world, config, catalogue.clone()));
    node_configs(spec).map(machine).collect()
}

fn targets(spec: &ClusterSpec, etcd: Option<&Etcd>) -> Vec<Target> {
    let members = etcd.map_or_else(Vec::new, Etcd::members);
    let members = members.into_iter().map(|member| Target::Etcd(member.name));
    let servers = (0..spec.api_server.as_ref().map_or(0, |spec| spec.replicas)).map(Target::ApiServer);
    let managers =
        (0..spec.controller_manager.as_ref().map_or(0, |spec| spec.replicas)).map(Target::ControllerManager);
    let schedulers = (0..spec.scheduler.as_ref().map_or(0, |spec| spec.replicas)).map(Target::Scheduler);
    let has_proxy = spec.network.is_some();
    let nodes = spec.node_names().into_iter().flat_map(|node| {
        let proxy = has_proxy.then(|| Target::KubeProxy(node.clone()));
        [Target::Node(node.clone()), Target::Kubelet(node)].into_iter().chain(proxy)
    });
    members.chain(servers).chain(managers).chain(schedulers).chain(nodes).collect()
}
