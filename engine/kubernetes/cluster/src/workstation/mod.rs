//! Connects the student's simulated computer to a cluster. Its clients are external, like the real ones: a lab records
//! their requests, not the commands that sent them.
//!
//! - `advice`: explains why an address cannot be reached. `etcd`: the student's own etcd. `servers`: what listens there.
//! - `localhost`: the ports of Services at localhost.

mod advice;
mod etcd;
mod localhost;
pub(crate) mod servers;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

use bytes::Bytes;
use futures::StreamExt;
use futures::future::BoxFuture;
use labkit_client::{Body, Response};
use labkit_kubectl::Endpoint;
use labkit_network::Sender;
use labkit_node::{HOME, WORKSTATION, Workstation, WorkstationDisk};
use labkit_pki::Certificate;
use labkit_shell::{
    BindError, ClientTls, ConnectError, HttpsError, Listening, Message, ProcessContext, Processes, Reply,
    Sink, Sockets, Unreached, parent,
};
use labkit_text::Language;

use crate::api_connection::{ApiConnection, Origin, SendError};
use crate::cluster::Cluster;
use crate::container_programs::etcdctl::{self, RealSleep};
use crate::container_programs::etcdutl;
use crate::kubeconfig::{renew_kubeconfig, with_kubeadm_names};
use crate::layout::{API_SERVER_PORT, OUTSIDE_ADDRESS};

const SERVICES: &str = "/registry/services/specs/";

impl Cluster {
    /// Starts a workstation with kubectl and etcdctl, and writes their configuration.
    pub fn workstation(&self, disk: WorkstationDisk, sleep: RealSleep) -> Workstation {
        let now = self.world().clock().now();
        let nodes =
            self.inner.machines.iter().map(|(name, node)| format!("{}\t{name}\n", node.config().internal_ip));
        let hosts = format!("127.0.0.1\tlocalhost {WORKSTATION}\n{}", nodes.collect::<String>());
        let path = kubeconfig_path();
        let earlier = disk.files(now).read(&path).unwrap_or_default();
        let kubeconfig =
            self.kubeconfig().map(|text| (path, renew_kubeconfig(&String::from_utf8_lossy(&earlier), &text)));
        for (path, text) in kubeconfig.into_iter().chain([("/etc/hosts".to_owned(), hosts)]) {
            let files = disk.files(now);
            // The student may have filled the disk before a reset.
            let _ = files
                .make_directories(parent(&path), now)
                .and_then(|()| files.write(&path, text.as_bytes(), false, now));
        }
        let members = self.inner.etcd.iter().flat_map(|etcd| etcd.members());
        let endpoints: Vec<String> = members.map(|member| format!("https://{}:2379", member.name)).collect();
        let (own, clock) = (&self.inner.workstation.members, self.world().clock().clone());
        Workstation {
            component: self.world().component(WORKSTATION),
            disk,
            environment: BTreeMap::from([("ETCDCTL_ENDPOINTS".to_owned(), endpoints.join(","))]),
            programs: vec![
                ("etcd", etcd::program(own.clone())),
                ("etcdctl", etcdctl::external(self.inner.etcd.clone(), own.clone(), clock, sleep)),
                ("etcdutl", etcdutl::program()),
                ("helm", self.helm_program()),
                ("kubectl", self.kubectl_program()),
            ],
            fallback: None,
            sockets: self.workstation_sockets(Language::default()),
            processes: Processes::default(),
        }
    }

    /// Returns the sockets of the workstation, whose advice is in this language.
    pub fn workstation_sockets(&self, language: Language) -> Arc<dyn Sockets> {
        Arc::new(WorkstationSockets(self.clone(), language))
    }

    /// Counts the ports that commands on the workstation have opened, as `kubectl port-forward` does.
    pub fn workstation_port_count(&self) -> usize {
        self.inner.workstation.ports.count()
    }

    /// Adds kubeadm's names for the cluster and the context to the kubeconfig of a workstation.
    pub fn add_kubeadm_names(&self, disk: &WorkstationDisk) {
        let (path, now) = (kubeconfig_path(), self.world().clock().now());
        let files = disk.files(now);
        if let Some(text) =
            with_kubeadm_names(&String::from_utf8_lossy(&files.read(&path).unwrap_or_default()))
        {
            // The student may have filled the disk before a reset.
            let _ = files.write(&path, text.as_bytes(), false, now);
        }
    }
}

fn kubeconfig_path() -> String {
    format!("{HOME}/.kube/config")
}

/// Reaches the API servers and the student's own servers at 127.0.0.1, and nodes and load balancers at their addresses.
struct WorkstationSockets(Cluster, Language);

impl Sockets for WorkstationSockets {
    fn listen(&self, address: Ipv4Addr, port: u16) -> Result<Listening, BindError> {
        self.0
            .inner
            .workstation
            .ports
            .listen(OUTSIDE_ADDRESS, (address, port), &|port| port == API_SERVER_PORT)
    }

    fn download(&self, url: &str) -> Option<Bytes> {
        crate::shelf::download(self.0.spec(), url)
    }

    fn advice(&self, unreached: Unreached<'_>) -> Option<String> {
        advice::advice(&self.0.inner, unreached).map(|advice| advice.in_language(self.1))
    }

    fn send(
        &self,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>> {
        let inner = self.0.inner.clone();
        Box::pin(async move {
            let is_own = address.is_loopback() || address.is_unspecified();
            if let Some(open) = inner.workstation.ports.find(OUTSIDE_ADDRESS, port, true).filter(|_| is_own) {
                return open.send(message).await;
            }
            let forwarded = if is_own { localhost::forwarded(&inner, port) } else { None };
            let (address, port) = forwarded.unwrap_or((address, port));
            let balanced = || inner.cloud.as_ref()?.backend(address, &*inner);
            match (
                inner.machine_at(address).map(|node| node.config().name.clone()).or_else(balanced),
                message,
            ) {
                (Some(node), message) => {
                    let sender =
                        Sender { node, address: OUTSIDE_ADDRESS, has_host_network: false, pod: None };
                    inner.carry(sender, address, port, message).await
                }
                _ if !address.is_loopback() => Err(ConnectError::NoRoute),
                (_, Message::Ping) => Ok(Reply::Pong { ttl: 64 }),
                _ if port != API_SERVER_PORT || inner.balancer.is_empty() => Err(ConnectError::Refused),
                (_, Message::Connect) => Ok(Reply::Connected),
                _ => Err(ConnectError::Reset),
            }
        })
    }

    fn send_https(
        &self,
        (address, port): (Ipv4Addr, u16),
        tls: ClientTls,
        request: http::Request<Bytes>,
        progress: Option<Sink>,
    ) -> BoxFuture<'static, Result<Reply, HttpsError>> {
        let cluster = self.0.clone();
        if port != API_SERVER_PORT
            || !(address.is_loopback() || cluster.inner.api_server_at(address).is_some())
        {
            return labkit_shell::send_over_tls(self, (address, port), tls, request);
        }
        Box::pin(async move {
            let connection = connect(&cluster, (address, port), tls)?;
            let response = connection.request(request).await.map_err(|error| match error {
                // curl has the reason without the prefixes of Go.
                SendError::ServerCertificate(why) => {
                    HttpsError::ServerCertificate(why.rsplit("x509: ").next().unwrap_or(&why).to_owned())
                }
                SendError::Dial { error, .. } => HttpsError::Connect(error),
                SendError::Other(_) => HttpsError::Connect(ConnectError::TimedOut),
            })?;
            Ok(read_body(response, progress).await)
        })
    }
}

/// Returns the connection of curl to an API server.
fn connect(
    cluster: &Cluster,
    (address, port): (Ipv4Addr, u16),
    tls: ClientTls,
) -> Result<ApiConnection, HttpsError> {
    if let Some(Err(why)) = tls.authorities.as_deref().map(Certificate::parse_all) {
        return Err(HttpsError::ServerCertificate(why));
    }
    let (certificate, key) = tls.identity.unwrap_or_default();
    let endpoint = Endpoint {
        is_tls: true,
        host: address.to_string(),
        port,
        server_name: Some(tls.server_name),
        skips_verification: tls.authorities.is_none(),
        authority_pem: tls.authorities.unwrap_or_default().into_bytes(),
        certificate_pem: certificate.into_bytes(),
        key_pem: key.into_bytes(),
    };
    let component = cluster.world().find(WORKSTATION).ok_or(HttpsError::Connect(ConnectError::NoRoute))?;
    let origin = Origin::External { name: "curl", user: None };
    ApiConnection::new(Arc::downgrade(&cluster.inner), origin, ProcessContext::new(&component), endpoint)
        .map_err(HttpsError::ClientCertificate)
}

async fn read_body(response: Response, progress: Option<Sink>) -> Reply {
    let (parts, body) = response.into_parts();
    let mut bytes = Vec::new();
    match body.into_full() {
        Body::Full(whole) => bytes.extend(whole),
        Body::Stream(mut chunks) => {
            while let Some(chunk) = chunks.next().await {
                match &progress {
                    None => bytes.extend(chunk.bytes),
                    Some(progress) if progress.write(&chunk.bytes).await.is_err() => break,
                    Some(_) => {}
                }
            }
        }
        Body::Pieces(_) | Body::Upgraded(_) => {}
    }
    Reply::Http(http::Response::from_parts(parts, bytes.into()))
}
