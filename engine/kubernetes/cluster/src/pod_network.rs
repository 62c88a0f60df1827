//! Connections to and from pods, over simulated links: API servers that proxy requests to pods, and programs in
//! containers that call API servers and kubelets.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_apiserver::Backends;
use labkit_client::{Request, Response};
use labkit_network::{ConnectError, Message, Reply, Sender};
use labkit_node::{ClusterAccess, ComponentLocation, ContainerInfo, Machine, Plugin};
use labkit_shell::Program;
use labkit_sim::ComponentState;
use tokio::sync::oneshot;

use crate::cluster::{Cluster, Inner};
use crate::container_programs::{self, Placement};
use crate::control_plane;
use crate::control_plane::processes::{self, CONTROLLER_MANAGER_PORT, SCHEDULER_PORT};
use crate::process;
use crate::target::Target;

/// Timeout of a connection attempt, like that of the API server's Go transport.
const DIAL_MAX: Duration = Duration::from_secs(30);

/// The pod network of a cluster.
#[derive(Debug)]
pub(crate) struct PodNetwork {
    /// A weak reference, because the cluster owns the components that own this value.
    pub cluster: Weak<Inner>,
}

impl PodNetwork {
    /// Starts a service of a machine.
    fn start(&self, target: Target) -> BoxFuture<'static, ()> {
        let cluster = self.cluster.upgrade();
        Box::pin(async move {
            if let Some(inner) = cluster {
                process::start(&Cluster { inner }, &target)
                    .await
                    .expect("a service starts without conditions");
            }
        })
    }

    fn stop(&self, target: Target) -> BoxFuture<'static, ()> {
        let cluster = self.cluster.upgrade();
        Box::pin(async move {
            if let Some(inner) = cluster {
                process::end(&Cluster { inner }, &target).await;
            }
        })
    }

    /// Runs `respond` on the machine of the pod with this address, and returns the result over the simulated link.
    /// `respond` returns `None` for a closed port. Errors have Go's text.
    fn ask<T, F>(
        &self,
        address: IpAddr,
        port: u16,
        respond: impl FnOnce(Machine, Ipv4Addr) -> F + Send + 'static,
    ) -> BoxFuture<'static, Result<T, String>>
    where
        T: Send + 'static,
        F: Future<Output = Option<T>> + Send,
    {
        let cluster = self.cluster.upgrade();
        Box::pin(async move {
            let failed = |why: &str| format!("dial tcp {address}:{port}: {why}");
            let unreachable = || failed("connect: no route to host");
            let IpAddr::V4(own) = address else { return Err(unreachable()) };
            let inner = cluster.ok_or_else(unreachable)?;
            let server = labkit_sim::current_component().ok_or_else(unreachable)?;
            let mut machines = inner.machines.values();
            let machine = machines.find(|machine| machine.has_pod_at(own)).ok_or_else(unreachable)?.clone();
            let node = inner.world.find(&Target::Node(machine.config().name.clone()).component());
            let node = node.filter(|node| node.state() != ComponentState::Killed).ok_or_else(unreachable)?;
            let (mut answer, answered) = oneshot::channel();
            let (world, there) = (inner.world.clone(), node.clone());
            node.spawn(async move {
                let network = world.network();
                if network.pass(server.name(), there.name()).await.is_err() {
                    return;
                }
                let found = tokio::select! {
                    biased;
                    found = respond(machine, own) => found,
                    () = answer.closed() => return,
                };
                if network.pass(there.name(), server.name()).await.is_ok() {
                    let _ = answer.send(found);
                }
            });
            match tokio::time::timeout(DIAL_MAX, answered).await {
                Ok(Ok(Some(response))) => Ok(response),
                Ok(Ok(None)) => Err(failed("connect: connection refused")),
                Ok(Err(_)) => Err(unreachable()),
                Err(_) => Err(failed("i/o timeout")),
            }
        })
    }
}

impl Backends for PodNetwork {
    fn request(
        &self,
        address: IpAddr,
        port: u16,
        request: Request,
    ) -> BoxFuture<'static, Result<Response, String>> {
        self.ask(address, port, move |machine, own| async move { machine.http(own, port, request).await })
    }

    fn certificates(&self, address: IpAddr, port: u16) -> BoxFuture<'static, Result<Vec<u8>, String>> {
        let presented =
            self.ask(address, port, move |machine, own| async move { machine.certificates(own, port) });
        Box::pin(async move { presented.await? })
    }

    fn request_to_program(
        &self,
        host: &str,
        request: &Request,
    ) -> Option<BoxFuture<'static, Result<Response, String>>> {
        Cluster { inner: self.cluster.upgrade()? }.call_webhook(host, request)
    }

    fn healthz(&self, component: &str) -> BoxFuture<'static, Result<(), String>> {
        let is_scheduler = component == "scheduler";
        let port = if is_scheduler { SCHEDULER_PORT } else { CONTROLLER_MANAGER_PORT };
        let states: Vec<ComponentState> = self.cluster.upgrade().map_or_else(Vec::new, |inner| {
            let own = inner.booted.iter().filter(|target| match target {
                Target::Scheduler(_) => is_scheduler,
                Target::ControllerManager(_) => !is_scheduler,
                _ => false,
            });
            own.filter_map(|target| Some(inner.world.find(&target.component())?.state())).collect()
        });
        let failed = |why: &str| Err(format!("Get \"https://127.0.0.1:{port}/healthz\": {why}"));
        let health = if states.contains(&ComponentState::Running) {
            Ok(())
        } else if states.contains(&ComponentState::Paused) {
            failed("context deadline exceeded (Client.Timeout exceeded while awaiting headers)")
        } else {
            failed(&format!("dial tcp 127.0.0.1:{port}: connect: connection refused"))
        };
        Box::pin(async move { health })
    }
}

impl ClusterAccess for PodNetwork {
    fn send(
        &self,
        sender: Sender,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>> {
        let cluster = self.cluster.upgrade();
        Box::pin(async move {
            processes::send(cluster.ok_or(ConnectError::NoRoute)?, sender, address, port, message).await
        })
    }

    fn download(&self, url: &str) -> Option<bytes::Bytes> {
        crate::shelf::download(&self.cluster.upgrade()?.spec, url)
    }

    fn program(&self, name: &str, node: &str, container: Option<ContainerInfo>) -> Option<Arc<dyn Program>> {
        container_programs::create(
            name,
            Placement { inner: self.cluster.upgrade()?, node: node.to_owned(), container },
        )
    }

    fn locate(&self, component: &str) -> ComponentLocation {
        let address_of = |node: &str| Some(self.cluster.upgrade()?.machines.get(node)?.config().internal_ip);
        control_plane::locate(component, &address_of)
    }

    fn machine(&self, host: &str) -> Option<Machine> {
        let inner = self.cluster.upgrade()?;
        inner.machines.get(host).or_else(|| inner.machine_at(host.parse().ok()?)).cloned()
    }

    fn start_kubelet(&self, node: &str) -> BoxFuture<'static, ()> {
        if let Some(inner) = self.cluster.upgrade() {
            control_plane::kubeadm::report_newer_kubelet(&Cluster { inner }, node);
        }
        self.start(Target::Kubelet(node.to_owned()))
    }

    fn stop_kubelet(&self, node: &str) -> BoxFuture<'static, ()> {
        self.stop(Target::Kubelet(node.to_owned()))
    }

    fn start_runtime(&self, node: &str) -> BoxFuture<'static, ()> {
        self.start(Target::Plugin(Plugin::Cri, node.to_owned()))
    }

    fn stop_runtime(&self, node: &str) -> BoxFuture<'static, ()> {
        self.stop(Target::Plugin(Plugin::Cri, node.to_owned()))
    }
}
