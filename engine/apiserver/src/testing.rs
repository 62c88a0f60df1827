//! An API server with etcd for the tests of other crates, the list of kinds, and entry points for fuzzing. Always
//! compiled: with a feature, the program and its tests would need two builds.

use std::future::Future;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::{Status, UserInfo};
use labkit_client::{ApiServers, Body, Client, PortRequest, Request, Response, Session, Transport};
use labkit_etcd::{Etcd, EtcdConfig};
use labkit_sim::{Component, Pace, World};
use tokio::sync::mpsc;

pub use labkit_kinds::groups::{KINDS, group_versions};
pub use labkit_kinds::kind::Kind;
pub use labkit_kinds::pod_spec::effects::EFFECTS;

use crate::admission::settings::PluginSettings;
use crate::auth::authn::client_certificate::{ClientAuthorities, ClientCertificate};
use crate::endpoints::query::Query;
use crate::endpoints::request_info::{self, RequestTarget};
use crate::extensions::served_kinds::ServedKinds;
use crate::{
    AccessOptions, AuditConfig, Backends, EtcdClient, KubeletError, Kubelets, LogRequest, Server,
    ServerConfig, SessionRequest,
};

/// An etcd member, an API server and an administrator's client. Clones share them.
#[derive(Debug, Clone)]
pub struct TestApiServer {
    pub world: World,
    pub client: Client,
    servers: Arc<SingleServer>,
}

#[derive(Debug)]
struct SingleServer(Component, Transport);

impl ApiServers for SingleServer {
    fn pick(&self) -> Result<(Component, Transport), String> {
        Ok((self.0.clone(), self.1.clone()))
    }
}

/// Whether the server watches the keys of a kind in etcd.
pub fn has_watch(server: &Server, kind: &'static Kind) -> bool {
    server.chain.server.registry.cache(kind).is_running()
}

/// Gives a request the client certificate that it would have after a TLS handshake. Both certificates are PEM.
pub fn present_certificate(world: &World, request: &mut Request, certificate: &str, client_ca: &str) {
    let (chain, now) =
        (crate::outbound::webhooks::certificates::parse(certificate.as_bytes()), world.clock().now());
    let authorities = ClientAuthorities::parse(client_ca).expect("the test has a valid authority");
    ClientCertificate::new(&chain, &authorities, now).expect("the text is PEM").attach(request, now);
}

/// Stands in for kubelets and pods where a test needs none. Every request to them fails.
#[derive(Debug)]
pub struct NoNodes;

impl Kubelets for NoNodes {
    fn container_logs(&self, node: &str, _: LogRequest) -> BoxFuture<'static, Result<Body, Status>> {
        let error = Status::internal(format!("no kubelet on {node}"));
        Box::pin(async move { Err(error) })
    }

    fn open_session(
        &self,
        node: &str,
        _: SessionRequest,
    ) -> BoxFuture<'static, Result<Session, KubeletError>> {
        let error = no_kubelet(node);
        Box::pin(async move { Err(error) })
    }

    fn pod_ports(
        &self,
        node: &str,
        _: &str,
        _: &str,
    ) -> BoxFuture<'static, Result<mpsc::Sender<PortRequest>, KubeletError>> {
        let error = no_kubelet(node);
        Box::pin(async move { Err(error) })
    }

    fn request(&self, node: &str, _: Request) -> BoxFuture<'static, Result<Response, KubeletError>> {
        let error = no_kubelet(node);
        Box::pin(async move { Err(error) })
    }
}

impl Backends for NoNodes {
    fn request(
        &self,
        address: IpAddr,
        port: u16,
        _: Request,
    ) -> BoxFuture<'static, Result<Response, String>> {
        Box::pin(async move { Err(format!("dial tcp {address}:{port}: connect: no route to host")) })
    }

    fn certificates(&self, address: IpAddr, port: u16) -> BoxFuture<'static, Result<Vec<u8>, String>> {
        Box::pin(async move { Err(format!("dial tcp {address}:{port}: connect: no route to host")) })
    }

    fn healthz(&self, component: &str) -> BoxFuture<'static, Result<(), String>> {
        let error = format!("no {component}");
        Box::pin(async move { Err(error) })
    }
}

fn no_kubelet(node: &str) -> KubeletError {
    KubeletError::Dial { address: format!("{node}:10250"), why: "connect: connection refused" }
}

/// Runs a test in virtual time, and fails it if a component panicked.
pub fn run<F: Future>(seed: u64, test: impl FnOnce(TestApiServer) -> F) -> F::Output {
    labkit_sim::run(Pace::Virtual, seed, |world| async move {
        let output = test(TestApiServer::boot(&world).await).await;
        assert_eq!(world.bugs(), [""; 0]);
        output
    })
}

/// Returns kubeadm's settings for a single server without nodes.
pub fn config(etcd: impl EtcdClient + 'static) -> ServerConfig {
    ServerConfig {
        etcd: Arc::new(etcd),
        kubelets: Arc::new(NoNodes),
        backends: Arc::new(NoNodes),
        service_cluster_ip_range: "10.96.0.0/12".to_owned(),
        event_ttl: Duration::from_secs(3600),
        etcd_compaction_interval: Duration::from_secs(300),
        public_address: None,
        access: AccessOptions::default(),
        audit: AuditConfig::default(),
        encryption: None,
    }
}

impl TestApiServer {
    async fn boot(world: &World) -> TestApiServer {
        let etcd = Etcd::boot(world, EtcdConfig { members: 1, ..EtcdConfig::default() }).await;
        let component = world.component("apiServer/0");
        // Most tests run no node lifecycle controller, so nothing would remove the taint of a new node.
        let plugins = PluginSettings::parse("", "TaintNodesByCondition", &[]).expect("the names are valid");
        let mut config = config(etcd.client("apiServer/0"));
        config.access.plugins = plugins;
        let server = component.run(Server::start(world, config)).await.expect("the store is up");
        let servers = Arc::new(SingleServer(component, server.transport()));
        let admin = UserInfo::new("kubernetes-admin", &["system:masters"]);
        let client = Client::new(world, "kubectl", admin, "kubectl", servers.clone());
        TestApiServer { world: world.clone(), client, servers }
    }

    /// Creates a client for a component.
    pub fn client_of(&self, component: &str, user: UserInfo, agent: &str) -> Client {
        Client::new(&self.world, component, user, agent, self.servers.clone())
    }
}

/// The resource that a request refers to.
#[derive(Debug)]
pub struct Route {
    pub verb: &'static str,
    pub resource: &'static str,
    pub namespace: String,
    pub name: String,
}

/// Parses method and URL. Returns `None` for invalid requests and non-resource paths.
pub fn route(method: &str, target: &str) -> Option<Route> {
    let method = http::Method::from_bytes(method.as_bytes()).ok()?;
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    match request_info::parse(&method, path, &Query::parse(Some(query)), &ServedKinds::default()).ok()? {
        RequestTarget::Path(_) => None,
        RequestTarget::Resource(info) => Some(Route {
            verb: info.verb.as_str(),
            resource: info.kind.plural,
            namespace: info.namespace,
            name: info.name,
        }),
    }
}
