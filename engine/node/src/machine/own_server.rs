//! The servers of labkit that containers can run.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::UserInfo;
use labkit_network::dns::{Answer, DnsContainer, Question};
use labkit_network::{ConnectError, DnsServer, Message, Packet, Reply};

use super::Machine;
use crate::catalogue::OwnProgram;
use crate::metrics_server::{self, MetricsServer};
use crate::program::Program;
use crate::system_files::SystemFiles;

/// A running server.
#[derive(Debug, Clone)]
pub(super) enum OwnServer {
    Metrics(Arc<MetricsServer>),
    Dns(Arc<CoreDns>),
}

/// A DNS server, with the pod and the container that it runs in.
#[derive(Debug)]
pub(super) struct CoreDns {
    server: DnsServer,
    uid: String,
    id: String,
}

/// The container of a DNS server. The server does not keep the machine, because the machine keeps the server.
struct ContainerOf<'a>(&'a CoreDns, &'a Machine);

impl OwnServer {
    /// Runs the server. Returns its exit code if it fails.
    pub async fn run(&self, machine: &Machine, program: &Program) -> i32 {
        match self {
            OwnServer::Metrics(server) => match server.run().await {},
            OwnServer::Dns(dns) => dns.server.run(&program.command, &ContainerOf(dns, machine)).await,
        }
    }

    pub fn ports(&self) -> BTreeSet<u16> {
        match self {
            OwnServer::Metrics(server) => [server.options.port].into(),
            OwnServer::Dns(dns) => dns.server.ports(),
        }
    }
}

impl CoreDns {
    pub async fn answer(&self, machine: &Machine, question: &Question, packet: &Packet) -> Answer {
        self.server.answer(question, packet.source, packet.port, &ContainerOf(self, machine)).await
    }
}

impl DnsContainer for ContainerOf<'_> {
    fn read(&self, path: &str) -> Result<String, String> {
        let files = self.1.files(&self.0.uid, &self.0.id).ok_or("the container has ended")?;
        SystemFiles::new(self.1.world(), files).read(path)
    }

    fn print(&self, line: &str) {
        self.1.print(&self.0.uid, &self.0.id, line);
    }

    fn send(&self, to: SocketAddrV4, message: Message) -> BoxFuture<'static, Result<Reply, ConnectError>> {
        self.1.sockets(&self.0.uid).send(*to.ip(), to.port(), message)
    }
}

impl Machine {
    /// Starts the server that a container's image runs. From then on it answers on its port.
    pub(super) fn start_own_server(&self, uid: &str, id: &str, program: &Program) -> Option<OwnServer> {
        let runs = program.image.runs?;
        let cluster_access = self.inner.cluster_access.get()?.clone();
        let mut state = self.locked();
        let (namespace, from) =
            (state.pods.get(uid)?.id.key.namespace.clone(), state.component.name().to_owned());
        let container = state.container(uid, id)?;
        let account = &container.settings.service_account;
        let groups = format!("system:serviceaccounts:{namespace}");
        let user = format!("system:serviceaccount:{namespace}:{account}");
        let user = UserInfo::new(&user, &["system:serviceaccounts", &groups]);
        let client = cluster_access.client(&from, user)?;
        let server = match runs {
            OwnProgram::MetricsServer => {
                let (client, options) = (
                    client.with_user_agent("metrics-server"),
                    metrics_server::Options::parse(&program.command),
                );
                let server = MetricsServer::new(self.world(), client, cluster_access, options);
                OwnServer::Metrics(Arc::new(server))
            }
            OwnProgram::CoreDns => {
                let server = DnsServer::start(&client.with_user_agent("coredns"));
                OwnServer::Dns(Arc::new(CoreDns { server, uid: uid.to_owned(), id: id.to_owned() }))
            }
            OwnProgram::System(_) => return None,
        };
        container.own_server = Some(server.clone());
        Some(server)
    }

    /// Returns the server that listens on a port of a pod.
    pub(super) fn own_server_at(&self, address: Ipv4Addr, port: u16) -> Option<OwnServer> {
        let state = self.locked();
        let pods = state.pods.values().filter(|pod| pod.address() == Some(address));
        let mut servers =
            pods.flat_map(|pod| pod.running()).filter_map(|(container, _)| container.own_server.as_ref());
        servers.find(|server| server.ports().contains(&port)).cloned()
    }
}
