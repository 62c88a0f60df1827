//! Starts and stops the processes of single components.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use labkit_api::UserInfo;
use labkit_apiserver::{AuditConfig, AuthorizationMode, EtcdClient, Flags, Server, ServerConfig};
use labkit_client::Client;
use labkit_controllers::ControllerManagerConfig;
use labkit_gaps::{Gap, Gaps};
use labkit_network::ProxyMode;
use labkit_node::Machine;
use labkit_scheduler::SchedulerConfig;
use labkit_sim::{Component, World, effects, log_warning};
use labkit_text::text;
use rand::RngCore;

use crate::cluster::{BootError, Cluster, Inner};
use crate::control_plane::{self, EtcdHandshake, Launch};
use crate::kubelet_ports::KubeletPorts;
use crate::layout::{self, API_SERVER_PORT, has_authorization_mode};
use crate::node_plugins;
use crate::pod_network::PodNetwork;
use crate::policy_agent;
use crate::spec::{self, ClusterSpec};
use crate::target::Target;

/// Starts a component's process. For a machine, restores the power and starts its kubelet.
pub(crate) async fn start(cluster: &Cluster, target: &Target) -> Result<(), BootError> {
    cluster.wake().await;
    // The process outlives the session that starts it.
    let started = Gaps::silent().collect(effects::unobserved(start_process(cluster, target))).await;
    cluster.log_state(target);
    started
}

async fn start_process(cluster: &Cluster, target: &Target) -> Result<(), BootError> {
    // A kubelet reads its files when systemd starts it.
    if cluster.inner.spec.control_plane.is_some() && !matches!(target, Target::Kubelet(_)) {
        let read = cluster.inner.control_plane.certificates.read(&cluster.inner, target);
        read.map_err(BootError::Certificates)?;
    }
    match target {
        Target::Etcd(member) => {
            cluster.check_data_directory(member).map_err(BootError::Refused)?;
            cluster.etcd().start(member).await.expect("targets are members");
            #[cfg(feature = "edge")]
            cluster.open_added_member(member).await?;
            Ok(())
        }
        Target::ApiServer(index) => start_api_server(cluster, *index).await,
        Target::ControllerManager(index) => {
            let spec = cluster.inner.spec.controller_manager.as_ref().expect("targets are in the spec");
            let flags = cluster.inner.control_plane.flags(target).unwrap_or_else(|| spec.flags.clone());
            let mut config = ControllerManagerConfig::from_flags(&flags).expect("the flags were checked");
            let component = new_component(&cluster.inner.world, target);
            config.identity = identity(&cluster.inner.spec, &component, *index);
            config.has_rbac = has_authorization_mode(&cluster.inner.spec, AuthorizationMode::Rbac);
            config.root_ca_pem = cluster.inner.authority.cert_pem().to_owned();
            // kubeadm sets these flags for the pod network.
            config.allocate_node_cidrs |= !flags.contains_key("allocate-node-cidrs");
            config.cluster_cidr = config.cluster_cidr.or(layout::pod_range(&cluster.inner.spec).parse().ok());
            // kubeadm sets this flag. It makes a difference only with RBAC.
            let is_set = flags.contains_key("use-service-account-credentials");
            config.use_service_account_credentials |= config.has_rbac && !is_set;
            let user = UserInfo::new("system:kube-controller-manager", &[]);
            let client = cluster.client_of(target, user).with_address(layout::address(*index).into());
            let client = cluster.inner.control_plane.with_metrics(target, client);
            component.spawn(labkit_controllers::run(client, config));
            Ok(())
        }
        Target::Scheduler(index) => {
            let spec = cluster.inner.spec.scheduler.as_ref().expect("targets are in the spec");
            let flags = cluster.inner.control_plane.flags(target).unwrap_or_else(|| spec.flags.clone());
            let mut config = SchedulerConfig::from_flags(&flags).expect("the flags were checked");
            let component = new_component(&cluster.inner.world, target);
            config.identity = identity(&cluster.inner.spec, &component, *index);
            let user = UserInfo::new("system:kube-scheduler", &[]);
            let client = cluster.client_of(target, user).with_address(layout::address(*index).into());
            let client = cluster.inner.control_plane.with_metrics(target, client);
            component.spawn(labkit_scheduler::run(
                client,
                config,
                cluster.inner.decisions.clone(),
                Some(Arc::new(cluster.programs().clone())),
            ));
            Ok(())
        }
        Target::CloudControllerManager => {
            cluster.start_cloud_controllers(&new_component(&cluster.inner.world, target));
            Ok(())
        }
        Target::Cloud => {
            new_component(&cluster.inner.world, target);
            Ok(())
        }
        Target::Kubelet(node) => {
            let component = new_component(&cluster.inner.world, target);
            let (inner, name) = (Arc::downgrade(&cluster.inner), node.clone());
            component.spawn(control_plane::kubeadm::run_kubelet(
                cluster,
                node,
                Box::new(move |flags| {
                    connect_kubelet(
                        &Cluster { inner: inner.upgrade().ok_or("the cluster has ended")? },
                        &name,
                        flags,
                    )
                }),
            ));
            Ok(())
        }
        Target::KubeProxy(node) => {
            let component = new_component(&cluster.inner.world, target);
            let user = UserInfo::new("system:kube-proxy", &[]);
            let client = cluster.client_as(component.name(), user).with_user_agent("kube-proxy");
            let machine = machine(cluster, node);
            let client = client.with_address(machine.config().internal_ip.into());
            let kernel = machine.kernel().clone();
            let spec = cluster.inner.spec.network.as_ref().expect("targets are in the spec");
            let flags = cluster.inner.control_plane.flags(target);
            let mode = match &flags {
                Some(flags) => ProxyMode::from_flags(flags).expect("the flags were checked"),
                None => ProxyMode::parse(&spec.proxy_mode).expect("the spec was checked"),
            };
            let name = cluster.inner.control_plane.connecting_flag(target, "hostname-override");
            let name = name.unwrap_or_else(|| node.clone());
            component.spawn(labkit_network::run_kube_proxy(client, name, kernel, mode));
            Ok(())
        }
        Target::Plugin(..) => {
            new_component(&cluster.inner.world, target);
            Ok(())
        }
        Target::Program { name, .. } => {
            cluster.run_replica(name, target, new_component(&cluster.inner.world, target));
            Ok(())
        }
        Target::Client(_) => Ok(()),
        Target::Node(node) => {
            cluster.set_instance_running(node, true)?;
            machine(cluster, node).power_on();
            for plugin in node_plugins::targets(&cluster.inner.spec, node) {
                Box::pin(start(cluster, &plugin)).await?;
            }
            if machine(cluster, node).is_kubelet_enabled() {
                Box::pin(start(cluster, &Target::Kubelet(node.clone()))).await?;
            }
            let Some(network) = &cluster.inner.spec.network else { return Ok(()) };
            if network.policies {
                policy_agent::start(cluster, node);
            }
            Box::pin(start(cluster, &Target::KubeProxy(node.clone()))).await
        }
    }
}

/// Kills a component's process. For a machine, cuts the power.
pub(crate) async fn end(cluster: &Cluster, target: &Target) {
    cluster.wake().await;
    match target {
        Target::Etcd(member) => {
            cluster.etcd().kill(member).await.expect("targets are members");
            cluster.log_state(target);
        }
        Target::Node(node) => {
            end_component(cluster, &Target::Kubelet(node.clone())).await;
            end_component(cluster, &Target::KubeProxy(node.clone())).await;
            for plugin in node_plugins::targets(&cluster.inner.spec, node) {
                end_component(cluster, &plugin).await;
            }
            for target in layout::targets_on(&cluster.inner.spec, node) {
                Box::pin(end(cluster, &target)).await;
            }
            machine(cluster, node).power_off().await;
            // The instance may have been deleted.
            let _ = cluster.set_instance_running(node, false);
            cluster.log_state(target);
        }
        Target::ApiServer(index) => {
            cluster.inner.balancer.leave(*index);
            end_component(cluster, target).await;
        }
        Target::ControllerManager(_)
        | Target::Scheduler(_)
        | Target::CloudControllerManager
        | Target::Cloud
        | Target::Kubelet(_)
        | Target::KubeProxy(_)
        | Target::Plugin(..)
        | Target::Program { .. }
        | Target::Client(_) => {
            end_component(cluster, target).await;
        }
    }
}

/// Returns the client of a kubelet that starts with these paths of its kubeconfig and its client CA.
fn connect_kubelet(cluster: &Cluster, node: &str, flags: spec::Flags) -> Result<Client, String> {
    let (inner, machine, target) = (&cluster.inner, machine(cluster, node), Target::Kubelet(node.to_owned()));
    if inner.spec.control_plane.is_some() {
        inner.control_plane.set_launch(&target, Arc::new(Launch { flags, files: machine.system_files() }));
        inner.control_plane.certificates.read(inner, &target)?;
    } else {
        // These nodes have no certificates, not even the one that their configuration names.
        let mut paths = flags.values().filter(|path| *path != labkit_node::CLIENT_CA_FILE);
        paths.try_for_each(|path| machine.read_file(path).map(drop))?;
    }
    let user = UserInfo::new(&format!("system:node:{node}"), &["system:nodes"]);
    let client = cluster.client_of(&target, user).with_user_agent("kubelet");
    Ok(client.with_address(machine.config().internal_ip.into()))
}

async fn start_api_server(cluster: &Cluster, index: u8) -> Result<(), BootError> {
    let inner = &cluster.inner;
    let component = new_component(&inner.world, &Target::ApiServer(index));
    let spec = inner.spec.api_server.as_ref().expect("targets are in the spec");
    let mut flags =
        inner.control_plane.flags(&Target::ApiServer(index)).unwrap_or_else(|| spec.flags.clone());
    if inner.spec.controller_manager.is_none() {
        keep_nodes_untainted(&mut flags);
    }
    let mut flags = Flags::parse(&flags).expect("the flags were checked");
    flags.access.static_tokens = spec.static_tokens.clone();
    inner.authority.cert_pem().clone_into(&mut flags.access.client_ca_pem);
    let config = ServerConfig {
        etcd: etcd_client(inner, &component, index),
        kubelets: Arc::new(KubeletPorts { cluster: Arc::downgrade(&cluster.inner) }),
        backends: Arc::new(PodNetwork { cluster: Arc::downgrade(&cluster.inner) }),
        service_cluster_ip_range: flags.service_cluster_ip_range,
        event_ttl: flags.event_ttl,
        etcd_compaction_interval: flags.etcd_compaction_interval,
        public_address: address(&inner.spec, index),
        access: flags.access,
        // Only in a manifest can the flag be removed while etcd has encrypted values.
        encryption: flags
            .encryption
            .or_else(|| inner.spec.control_plane.as_ref().map(|_| Default::default())),
        audit: AuditConfig {
            options: flags.audit,
            files: control_plane::log_files(inner, index),
            reports: inner.requests.clone(),
        },
        refusals: inner.refusals.clone(),
        version: inner.control_plane.version(&inner.spec, &Target::ApiServer(index)).to_string(),
    };
    // A server can be killed while it waits for etcd.
    let server = tokio::select! {
        biased;
        server = component.run(Server::start(&inner.world, config)) => server?,
        () = component.killed() => return Err(BootError::Killed),
    };
    let port = inner.control_plane.connecting_flag(&Target::ApiServer(index), "secure-port");
    if let Some(port) = port.filter(|port| port.parse::<u16>() != Ok(API_SERVER_PORT)) {
        let notice =
            Gap::Difference(text!("no client reaches port {port}, even if its kubeconfig names that port"))
                .message();
        component.run(async { log_warning(|| notice) }).await;
        return Ok(());
    }
    inner.balancer.join(index, component, server.transport());
    #[cfg(feature = "edge")]
    cluster.reopen_api_server(index).await?;
    Ok(())
}

/// Disables the admission plugin that taints new nodes, because only a controller manager removes the taint.
fn keep_nodes_untainted(flags: &mut spec::Flags) {
    const PLUGIN: &str = "TaintNodesByCondition";
    if flags.get("enable-admission-plugins").is_some_and(|enabled| enabled.contains(PLUGIN)) {
        return;
    }
    let disabled = flags.entry("disable-admission-plugins".to_owned()).or_default();
    *disabled = format!("{disabled},{PLUGIN}");
}

/// Returns the address of an API server within the cluster, if there are several.
fn address(spec: &ClusterSpec, index: u8) -> Option<(IpAddr, u16)> {
    let several = spec.api_server.as_ref().is_some_and(|spec| spec.replicas > 1);
    several.then(|| (Ipv4Addr::new(10, 0, 0, 1 + index).into(), 6443))
}

fn etcd_client(inner: &Arc<Inner>, component: &Component, index: u8) -> Arc<dyn EtcdClient> {
    #[cfg(feature = "edge")]
    if let Some(external) = inner.spec.etcd.as_ref().and_then(|etcd| etcd.external.as_ref()) {
        let client = labkit_etcd::grpc::Client::new(component, &external.endpoints());
        return Arc::new(client.expect("the spec has no problems"));
    }
    let client = inner.etcd.as_ref().expect("a store is here or elsewhere").client(component.name());
    match inner.spec.control_plane {
        Some(_) => {
            Arc::new(client.with_handshake(Arc::new(EtcdHandshake::new(inner, Target::ApiServer(index)))))
        }
        None => Arc::new(client),
    }
}

/// Creates the component of a new process and marks it as reachable.
fn new_component(world: &World, target: &Target) -> Component {
    let component = world.component(&target.component());
    world.network().set_down(component.name(), false);
    component
}

async fn end_component(cluster: &Cluster, target: &Target) {
    let world = cluster.world();
    if let Some(component) = world.find(&target.component()) {
        world.network().set_down(component.name(), true);
        component.kill().await;
        cluster.log_state(target);
    }
}

fn machine<'a>(cluster: &'a Cluster, node: &str) -> &'a Machine {
    cluster.inner.machines.get(node).expect("targets are in the spec")
}

/// Returns the identity for the leader election: host name and random suffix, like upstream.
fn identity(spec: &ClusterSpec, component: &Component, index: u8) -> String {
    let suffix = component.random(|rng| rng.next_u64());
    let host = layout::control_plane_nodes(spec).into_iter().nth(usize::from(index));
    format!("{}_{suffix:016x}", host.unwrap_or_else(|| format!("master{}", index + 1)))
}

/// Whether the holder of a lease has the form of an [`identity`].
pub(crate) fn is_identity(holder: &str) -> bool {
    holder
        .rsplit_once('_')
        .is_some_and(|(_, suffix)| suffix.len() == 16 && u64::from_str_radix(suffix, 16).is_ok())
}
