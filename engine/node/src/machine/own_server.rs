//! The servers of labkit that containers can run.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::{ObjectKey, UserInfo};
use labkit_network::dns::{Answer, DnsContainer, Question};
use labkit_network::{ConnectError, DnsServer, Message, Packet, Reply};
use labkit_pki::{Authority, LeafSpec};

use super::Machine;
use crate::metrics_server::{self, MetricsServer};
use crate::pod_server::{PodProcess, PodServer};
use crate::system_files::SystemFiles;
use labkit_images::catalogue::OwnProgram;
use labkit_images::entrypoint::Program;

/// A running server.
#[derive(Debug, Clone)]
pub(super) enum OwnServer {
    Metrics(Arc<MetricsServer>),
    Dns(Arc<CoreDns>),
    InPod(Arc<dyn PodServer>),
    /// A server that has refused its flags, and why.
    Refused(String),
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
    pub async fn run(&self, machine: &Machine, (uid, id): (&str, &str), program: &Program) -> i32 {
        let fail = |why: &str| {
            machine.print(uid, id, &format!("Error: {why}"));
            1
        };
        match self {
            OwnServer::InPod(server) => fail(&server.run().await),
            OwnServer::Refused(why) => fail(why),
            OwnServer::Metrics(server) => match server.run().await {},
            OwnServer::Dns(dns) => dns.server.run(&program.command, &ContainerOf(dns, machine)).await,
        }
    }

    pub fn has_tls(&self) -> bool {
        matches!(self, OwnServer::Metrics(_) | OwnServer::InPod(_))
    }

    pub fn ports(&self) -> BTreeSet<u16> {
        match self {
            OwnServer::Metrics(server) => [server.options.port].into(),
            OwnServer::Dns(dns) => dns.server.ports(),
            OwnServer::InPod(server) => server.port().into_iter().collect(),
            OwnServer::Refused(_) => BTreeSet::new(),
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
        let (ObjectKey { namespace, name: pod }, from) =
            (state.pods.get(uid)?.id.key.clone(), state.component.name().to_owned());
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
            OwnProgram::InPod(own) => {
                let process = PodProcess {
                    program: own,
                    pod: uid.to_owned(),
                    name: format!("pod/{namespace}/{pod}/{}", container.name),
                    command: program.command.clone(),
                    client: client.with_user_agent(own.name()),
                };
                cluster_access.pod_server(process).map_or_else(OwnServer::Refused, OwnServer::InPod)
            }
            OwnProgram::System(_) => return None,
        };
        container.own_server = Some(server.clone());
        Some(server)
    }

    /// Returns the certificates of the HTTPS server on this port, as PEM: those of `--tls-cert-file`, or else one for
    /// `localhost` from an authority of its own.
    pub(super) fn own_certificates(&self, address: Ipv4Addr, port: u16) -> Option<Result<Vec<u8>, String>> {
        let (uid, id, path) =
            self.locked().pods.iter().filter(|(_, pod)| pod.address() == Some(address)).find_map(
                |(uid, pod)| {
                    let listens = |server: &OwnServer| server.has_tls() && server.ports().contains(&port);
                    let (container, _) =
                        pod.running().find(|(own, _)| own.own_server.as_ref().is_some_and(listens))?;
                    Some((
                        uid.clone(),
                        container.id.clone(),
                        container.program.flag("tls-cert-file").map(str::to_owned),
                    ))
                },
            )?;
        let Some(path) = path else {
            let names = ["localhost", "127.0.0.1"].map(str::to_owned).to_vec();
            let leaf = Authority::new(self.world(), "localhost-ca")
                .issue(&LeafSpec { names, ..LeafSpec::new("localhost") });
            return Some(Ok(leaf.cert_pem.into_bytes()));
        };
        let file = SystemFiles::new(self.world(), self.files(&uid, &id)?).read(&path);
        Some(file.map(String::into_bytes).map_err(|_| "remote error: tls: internal error".to_owned()))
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
