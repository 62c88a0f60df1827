//! Starts the components and the add-ons of a cluster.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Node;
use labkit_api::duration::parse_duration;
use labkit_apiserver::RequestReports;
use labkit_client::{Client, Informer, ListParams};
use labkit_etcd::{Etcd, EtcdConfig};
use labkit_images::Registry;
use labkit_network::cloud::UNINITIALIZED;
use labkit_node::{Machine, NodeConfig};
use labkit_pki::Authority;
use labkit_scheduler::Decisions;
use labkit_sim::{Pace, SignedDuration, World};
use labkit_text::text;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::balancer::Balancer;
use crate::calls::Calls;
use crate::cluster::{BOOT_MAX, BootError, Cluster, EXTERNAL_ETCD_MAX, Inner, admin_kubeconfig};
use crate::control_plane::{self, Caller, ControlPlane, EtcdPeers, kubeadm};
use crate::image::ClusterImage;
use crate::layout::node_configs;
use crate::pod_network::PodNetwork;
use crate::pod_stores::PodStores;
use crate::spec::{ClusterSpec, Preset, SpecProblem};
use crate::target::Target;
use crate::{add_on, cloud, dns, gateway, ingress, metrics_server, node_plugins, policy_agent, process};

/// How long a copy waits for its pods.
const COPY_READY_MAX: Duration = Duration::from_secs(120);

/// The time in which endpoints and the rules of nodes follow a pod that has become ready.
const COPY_SETTLES: Duration = Duration::from_secs(2);

impl Cluster {
    /// Starts the components of `spec` and waits until etcd has a leader, the API servers serve and the nodes are
    /// Ready.
    pub fn boot<'a>(world: &'a World, spec: &'a ClusterSpec) -> BoxFuture<'a, Result<Cluster, BootError>> {
        Box::pin(async move {
            let mut problems = spec.problems();
            let external = spec.etcd.as_ref().and_then(|etcd| etcd.external.as_ref());
            if external.is_some() && world.clock().pace() != Pace::Wall {
                problems.push(SpecProblem::new(
                    "/etcd/external",
                    text!("an etcd elsewhere keeps real time: it goes with a live cluster only"),
                ));
            }
            if !problems.is_empty() {
                return Err(BootError::Spec(problems));
            }
            let spec = &ClusterSpec { edition: Some(world.edition()), ..spec.with_bootstrap_flags() };
            let cluster = Cluster::create(world, spec, None).await;
            for target in &cluster.inner.booted {
                // Its pod starts it when the machine has joined.
                if matches!(target, Target::KubeProxy(node) if spec.unjoined().contains(node)) {
                    continue;
                }
                if spec.control_plane.is_some() && matches!(target, Target::Etcd(_)) {
                    let certificates = &cluster.inner.control_plane.certificates;
                    certificates.read(&cluster.inner, target).map_err(BootError::Certificates)?;
                }
                // The etcd members are already running. A machine is already powered on, and its kubelet is a separate
                // target.
                if matches!(target, Target::Etcd(_) | Target::Node(_)) {
                    cluster.log_state(target);
                } else if external.is_some() {
                    // Only this wait is etcd's fault. The leases of an earlier cluster can delay the later ones.
                    let started = tokio::time::timeout(EXTERNAL_ETCD_MAX, process::start(&cluster, target));
                    started.await.map_err(|_| BootError::ExternalEtcd)??;
                } else {
                    process::start(&cluster, target).await?;
                }
            }
            cluster.start_health_checks();
            let ready = tokio::time::timeout(BOOT_MAX, cluster.nodes_ready()).await;
            ready.map_err(|_| BootError::NotReady("the nodes".to_owned()))?;
            cluster.wait_for_leaders().await;
            if spec.control_plane.is_some() {
                cluster
                    .install("the control plane's pods", async |client| {
                        control_plane::wait_for_pods(client, spec).await?;
                        kubeadm::upload_config(client, &cluster.inner).await?;
                        if let Some(network) = &spec.network {
                            control_plane::install_kube_proxy(client, network, spec.version()).await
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
            if spec.cloud.is_none() && spec.network.as_ref().is_some_and(|network| network.load_balancers) {
                cluster.start_load_balancers();
            }
            if let Some(driver) = node_plugins::csi_driver(spec) {
                cluster
                    .install("the volume driver", async |client| add_on::create(client, vec![driver]).await)
                    .await?;
            }
            if spec.preset == Some(Preset::Local) {
                cluster.install_storage_class().await?;
            }
            if spec.ingress_controller.is_some() {
                cluster
                    .install("the ingress controller", async |client| ingress::install(client, spec).await)
                    .await?;
            }
            if spec.gateway_controller.is_some() {
                cluster
                    .install("the gateway controller", async |client| gateway::install(client, spec).await)
                    .await?;
            }
            if spec.metrics_server.is_some() {
                cluster
                    .install("the metrics server", async |client| metrics_server::install(client).await)
                    .await?;
            }
            Ok(cluster)
        })
    }

    /// Boots a copy of a cluster, and waits until as many pods are ready as were in the original. What is broken in the
    /// original is broken in the copy, so a component that does not start is no error.
    pub fn boot_copy<'a>(world: &'a World, image: &'a ClusterImage) -> BoxFuture<'a, Cluster> {
        Box::pin(async move {
            world
                .clock()
                .shift_date(image.date.duration_since(world.clock().now()) + SignedDuration::from_secs(1));
            let (cluster, spec) = (Cluster::create(world, &image.spec, Some(image)).await, &image.spec);
            for target in &cluster.inner.booted {
                if image.down.contains(target) {
                    process::end(&cluster, target).await;
                    world.network().set_down(&target.component(), true);
                    cluster.log_state(target);
                } else if !matches!(target, Target::Node(_)) {
                    let _ = tokio::time::timeout(BOOT_MAX, process::start(&cluster, target)).await;
                }
            }
            cluster.start_health_checks();
            if spec.network.as_ref().is_some_and(|network| network.policies) {
                let nodes = cluster.inner.machines.keys();
                nodes
                    .filter(|node| !image.down.contains(&Target::Node((*node).clone())))
                    .for_each(|node| policy_agent::start(&cluster, node));
            }
            if spec.cloud.is_none() && spec.network.as_ref().is_some_and(|network| network.load_balancers) {
                cluster.start_load_balancers();
            }
            for (name, program) in &image.programs {
                cluster.start_program(name, program.clone()).await;
            }
            for target in cluster.program_targets().iter().filter(|target| image.down.contains(target)) {
                process::end(&cluster, target).await;
            }
            let deadline = Instant::now() + COPY_READY_MAX;
            while cluster.ready_pods() < image.ready_pods && Instant::now() < deadline {
                tokio::time::sleep(COPY_SETTLES).await;
            }
            tokio::time::sleep(COPY_SETTLES).await;
            cluster
        })
    }

    /// Starts etcd, and creates the machines with their files.
    async fn create(world: &World, spec: &ClusterSpec, image: Option<&ClusterImage>) -> Cluster {
        let control_plane = ControlPlane::new(world, spec);
        let etcd = match spec.etcd.as_ref().and_then(|etcd| etcd.external.as_ref()) {
            Some(_) => None,
            None => Some(Etcd::boot_from(world, etcd_config(spec), image.map(|image| &image.store)).await),
        };
        let machines = machines(world, spec);
        let booted = targets(spec, etcd.as_ref());
        let authority = match image.map(|image| &image.authority) {
            Some((certificate, key)) => Authority::load(world, certificate, key).expect("a CA wrote them"),
            None => Authority::at_boot(world, "kubernetes"),
        };
        let kubectl = spec.control_plane.as_ref().map(|_| kubectl(&authority, world));
        let inner = Inner {
            world: world.clone(),
            spec: spec.clone(),
            etcd,
            authority,
            kubectl,
            kubeconfig: OnceLock::new(),
            files_of_steps: OnceLock::new(),
            balancer: Balancer::default(),
            machines,
            decisions: Decisions::default(),
            requests: RequestReports::default(),
            refusals: Default::default(),
            control_plane,
            pod_stores: PodStores::default(),
            workstation: Default::default(),
            programs: Default::default(),
            supervisor: OnceLock::new(),
            cloud: cloud::create(spec),
            booted,
            state_changes: Mutex::default(),
            calls: Calls::default(),
            #[cfg(feature = "edge")]
            serving: Mutex::default(),
            held: Mutex::default(),
            session_observer: OnceLock::new(),
        };
        let cluster = Cluster { inner: Arc::new(inner) };
        for machine in cluster.inner.machines.values() {
            if spec.control_plane.is_some() || world.clock().pace() != Pace::Virtual {
                machine.keep_journal();
            }
            machine.set_cluster_access(Arc::new(PodNetwork { cluster: Arc::downgrade(&cluster.inner) }));
        }
        match image {
            Some(image) => cluster.start_from(image),
            None => control_plane::write_files(&cluster.inner),
        }
        if let Some(etcd) = cluster.inner.etcd.as_ref().filter(|_| spec.control_plane.is_some()) {
            etcd.set_peer_handshake(Box::new(EtcdPeers::new(&cluster.inner)));
        }
        cluster
    }

    fn start_from(&self, image: &ClusterImage) {
        self.inner.machines.iter().for_each(|(name, machine)| machine.start_from(&image.machines[name]));
        self.inner.control_plane.start_from(&image.control_plane);
        if let (Some(cloud), Some(state)) = (&self.inner.cloud, &image.cloud) {
            cloud.state().clone_from(state);
        }
    }

    fn start_health_checks(&self) {
        if self.spec().api_server.as_ref().is_some_and(|spec| spec.replicas > 1) {
            let checks = self.inner.balancer.clone().check_health(self.world().clone());
            self.world().component("loadBalancerHealth").spawn(checks);
        }
    }

    /// Creates the storage classes. They need the controller manager's flag `enable-hostpath-provisioner`.
    pub fn install_storage_class(&self) -> BoxFuture<'_, Result<(), BootError>> {
        Box::pin(self.install("the storage class", async |client| {
            add_on::create(client, add_on::storage_classes(self.spec())).await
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
                while ready.len() < self.inner.machines.len() - self.spec().unjoined().len() {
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
        let is_initialized = self.inner.cloud.is_none()
            || (conditions.into_iter().flatten().any(|condition| condition.type_ == "NetworkUnavailable")
                && taints.into_iter().flatten().all(|taint| taint.key != UNINITIALIZED));
        ready && is_initialized && (!tainted || self.inner.spec.controller_manager.is_none())
    }
}

/// Returns the [`Caller`] for `kubectl` on this computer.
fn kubectl(authority: &Authority, world: &World) -> Caller {
    Caller::from_kubeconfig(&admin_kubeconfig(authority, world)).expect("the kubeconfig is complete")
}

fn etcd_config(spec: &ClusterSpec) -> EtcdConfig {
    let etcd = spec.etcd.as_ref().expect("a spec without problems names etcd");
    let duration =
        |text: &str| parse_duration(text).expect("a spec without problems has durations that parse");
    let defaults = EtcdConfig::default();
    EtcdConfig {
        members: etcd.members,
        limits_log: etcd.limits_log,
        heartbeat_interval: duration(&etcd.heartbeat_interval),
        election_timeout: duration(&etcd.election_timeout),
        // The largest quota that etcd recommends.
        quota_backend_bytes: if spec.is_large() { 8 << 30 } else { defaults.quota_backend_bytes },
        ..defaults
    }
}

fn machines(world: &World, spec: &ClusterSpec) -> BTreeMap<String, Machine> {
    let registry = LazyCell::new(|| {
        Arc::new(Registry::new(&spec.images).with_unknown_images(spec.unknown_images.unwrap_or_default()))
    });
    let machine = |config: NodeConfig| (config.name.clone(), Machine::new(world, config, registry.clone()));
    node_configs(spec).map(machine).collect()
}

fn targets(spec: &ClusterSpec, etcd: Option<&Etcd>) -> Vec<Target> {
    let members = etcd.map_or_else(Vec::new, Etcd::members);
    members.into_iter().map(|member| Target::Etcd(member.name)).chain(targets_besides_etcd(spec)).collect()
}

pub(crate) fn targets_besides_etcd(spec: &ClusterSpec) -> Vec<Target> {
    let servers = (0..spec.api_server.as_ref().map_or(0, |spec| spec.replicas)).map(Target::ApiServer);
    let managers =
        (0..spec.controller_manager.as_ref().map_or(0, |spec| spec.replicas)).map(Target::ControllerManager);
    let schedulers = (0..spec.scheduler.as_ref().map_or(0, |spec| spec.replicas)).map(Target::Scheduler);
    let cloud = spec.cloud.iter().flat_map(|_| [Target::Cloud, Target::CloudControllerManager]);
    let has_proxy = spec.network.is_some();
    let nodes = spec.node_names().into_iter().flat_map(|node| {
        let proxy = has_proxy.then(|| Target::KubeProxy(node.clone()));
        let plugins = node_plugins::targets(spec, &node);
        [Target::Node(node.clone())].into_iter().chain(plugins).chain([Target::Kubelet(node)]).chain(proxy)
    });
    servers.chain(managers).chain(schedulers).chain(cloud).chain(nodes).collect()
}
