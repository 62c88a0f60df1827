//! A server with any flags, an audit log, two certificate authorities, and programs behind the service `hook`.

use labkit_apiserver::{ClientAuthorities, ClientCertificate};
use labkit_apiserver::{Flags, StaticTokens};
use labkit_client::Request;
use labkit_pki::{Authority, LeafSpec};
use parking_lot::Mutex;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use super::audit::Log;
use super::external_access;
use super::webhook_server::run_with_webhooks_and_config;
use super::*;

/// In the values of flags, these words stand for the CA of the webhooks (in Base64) and that of front proxies.
const WEBHOOK_CA: &str = "WEBHOOK_CA";
const PROXY_CA: &str = "PROXY_CA";

pub(super) const FRONT_PROXY: [(&str, &str); 6] = [
    ("requestheader-client-ca-file", PROXY_CA),
    ("requestheader-allowed-names", "front-proxy-client"),
    ("requestheader-username-headers", "X-Login,X-Remote-User"),
    ("requestheader-uid-headers", "X-Remote-Uid"),
    ("requestheader-group-headers", "X-Remote-Group"),
    ("requestheader-extra-headers-prefix", "X-Remote-Extra-"),
];

pub(super) struct GateTest {
    pub cluster: Arc<TestCluster>,
    pub client_ca: Authority,
    pub proxy_ca: Authority,
    pub programs: Arc<Programs>,
    log: Arc<Log>,
}

/// What a client sends to identify itself.
#[derive(Debug, Clone, Default)]
pub(super) struct Credential {
    pub certificate: Option<String>,
    pub headers: Vec<(&'static str, String)>,
}

/// The webhooks of `external_access`, and more: `/down` fails, `/hang` never answers, `/sink` accepts everything, and
/// paths below `/apis` return the headers of the request.
#[derive(Debug)]
pub(super) struct Programs {
    webhooks: Arc<dyn Backends>,
    world: World,
    /// Time, path and body of each request.
    received: Mutex<Vec<(Duration, String, Value)>>,
}

impl Backends for Programs {
    fn request(
        &self,
        address: IpAddr,
        port: u16,
        request: Request,
    ) -> BoxFuture<'static, Result<Response, String>> {
        let (path, body) = (request.uri().path(), serde_json::from_slice(request.body()).unwrap_or_default());
        self.received.lock().push((self.world.clock().elapsed(), path.to_owned(), body));
        let (code, body) = match path {
            "/hang" => return std::future::pending().boxed(),
            "/down" => (503, String::new()),
            "/sink" => (200, String::new()),
            path if path.starts_with("/apis/") => {
                (200, json!({"headers": format!("{:?}", request.headers())}).to_string())
            }
            _ => return self.webhooks.request(address, port, request),
        };
        let response = http::Response::builder().status(code).body(Body::Full(body.into())).unwrap();
        async move { Ok(response) }.boxed()
    }

    fn certificates(&self, address: IpAddr, port: u16) -> BoxFuture<'static, Result<Vec<u8>, String>> {
        self.webhooks.certificates(address, port)
    }

    fn healthz(&self, component: &str) -> BoxFuture<'static, Result<(), String>> {
        self.webhooks.healthz(component)
    }
}

impl Programs {
    /// Returns time and body of the requests to a path.
    pub fn received(&self, path: &str) -> Vec<(Duration, Value)> {
        let received = self.received.lock();
        received
            .iter()
            .filter(|(_, own, _)| own == path)
            .map(|(time, _, body)| (*time, body.clone()))
            .collect()
    }
}

/// A kubeconfig for the program at a path.
pub(super) fn kubeconfig(path: &str) -> String {
    external_access::webhook(WEBHOOK_CA, path)
}

pub(super) fn token(token: &str) -> Credential {
    Credential::default().with("authorization", &format!("Bearer {token}"))
}

pub(super) fn certificate(authority: &Authority, name: &str, group: &str) -> Credential {
    let leaf = authority.issue(&LeafSpec { organizations: vec![group.to_owned()], ..LeafSpec::new(name) });
    Credential { certificate: Some(leaf.cert_pem), headers: Vec::new() }
}

impl Credential {
    pub fn with(mut self, header: &'static str, value: &str) -> Credential {
        self.headers.push((header, value.to_owned()));
        self
    }
}

/// Runs a test with these flags and the static tokens `t-ana` and `t-root`. By default, each request has one audit event.
pub(super) fn run_gates<Fut: Future<Output = ()>>(
    flags: &[(&str, &str)],
    body: impl FnOnce(GateTest) -> Fut,
) {
    const POLICY: &str = "{apiVersion: audit.k8s.io/v1, kind: Policy, omitStages: [RequestReceived], rules: [{level: Metadata}]}";
    let configure = |world: &World, ca_bundle: &str, config: &mut ServerConfig| {
        let (client_ca, proxy_ca) =
            (Authority::new(world, "kubernetes"), Authority::new(world, "front-proxy-ca"));
        let fill = |(name, value): &(&str, &str)| {
            ((*name).to_owned(), value.replace(WEBHOOK_CA, ca_bundle).replace(PROXY_CA, proxy_ca.cert_pem()))
        };
        let webhook_ca =
            String::from_utf8(base64::Engine::decode(&base64::prelude::BASE64_STANDARD, ca_bundle).unwrap());
        let own = [("audit-policy-file", POLICY), ("audit-log-path", "/audit.log")];
        let mut flags: std::collections::BTreeMap<_, _> = own.iter().chain(flags).map(fill).collect();
        flags.entry("oidc-ca-file".to_owned()).and_modify(|value| *value = webhook_ca.unwrap());
        let flags = Flags::parse(&flags).unwrap();
        let log = Arc::<Log>::default();
        let (webhooks, world) = (config.backends.clone(), world.clone());
        let programs = Arc::new(Programs { webhooks, world, received: Mutex::default() });
        config.backends = programs.clone();
        config.access = flags.access;
        config.access.static_tokens =
            StaticTokens::parse("t-ana,ana,1,dev\nt-root,root,2,system:masters").unwrap();
        config.audit =
            AuditConfig { options: flags.audit, files: Some(log.clone()), ..AuditConfig::default() };
        (client_ca, proxy_ca, programs, log)
    };
    run_with_webhooks_and_config(
        external_access::answer,
        configure,
        |cluster, (client_ca, proxy_ca, programs, log)| {
            body(GateTest { cluster, client_ca, proxy_ca, programs, log })
        },
    );
}

impl GateTest {
    /// Gives a request the client certificate that it would have after a TLS handshake.
    fn present_certificate(&self, request: &mut Request, pem: &str) {
        let chain: Vec<_> = CertificateDer::pem_slice_iter(pem.as_bytes()).map(Result::unwrap).collect();
        let authorities = ClientAuthorities::parse(self.client_ca.cert_pem()).unwrap();
        let now = self.cluster.world.clock().now();
        ClientCertificate::new(&chain, &authorities, now).unwrap().attach(request, now);
    }

    /// Sends a request and returns the status code and JSON body.
    pub async fn send(&self, who: &Credential, method: &str, target: &str, body: Value) -> (u16, Value) {
        let content_type =
            if method == "PATCH" { "application/merge-patch+json" } else { "application/json" };
        let mut request =
            http::Request::builder().method(method).uri(target).header("content-type", content_type);
        for (name, value) in &who.headers {
            request = request.header(*name, value.as_bytes());
        }
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let mut request = request.body(Bytes::from(body)).unwrap();
        if let Some(certificate) = &who.certificate {
            self.present_certificate(&mut request, certificate);
        }
        let response = self.cluster.handle(request).await;
        (response.status().as_u16(), serde_json::from_slice(&body_bytes(response)).unwrap_or_default())
    }

    /// Returns the code of a response, and its message if it is an error: `403 pods is forbidden: ...`.
    pub async fn outcome(&self, who: &Credential, method: &str, target: &str, body: Value) -> String {
        let (code, body) = self.send(who, method, target, body).await;
        format!("{code} {}", body["message"].as_str().filter(|_| code >= 400).unwrap_or_default())
            .trim_end()
            .to_owned()
    }

    /// Returns the newest event of the audit log, and empties the log.
    pub fn last_event(&self) -> Value {
        let text = std::mem::take(&mut *self.log.0.lock());
        serde_json::from_str(text.lines().last().expect("the request has an event")).unwrap()
    }

    /// Binds a new cluster role with one rule to a group.
    pub async fn grant(&self, group: &str, rule: Value) {
        const RBAC: &str = "/apis/rbac.authorization.k8s.io/v1";
        let metadata = json!({"generateName": "test-"});
        let role = json!({"metadata": metadata, "rules": [rule]});
        let role = self.cluster.post(&format!("{RBAC}/clusterroles"), role).await;
        let binding = json!({
            "metadata": metadata, "subjects": [{"kind": "Group", "name": group}],
            "roleRef": {"kind": "ClusterRole", "name": role["metadata"]["name"]},
        });
        self.cluster.post(&format!("{RBAC}/clusterrolebindings"), binding).await;
        tokio::time::sleep(Duration::from_millis(100)).await;
    }

    /// Whether `/metrics` has this line.
    pub async fn has_metric(&self, line: &str) -> bool {
        let text = body_bytes(self.cluster.send("GET", "/metrics", &[], "").await);
        String::from_utf8_lossy(&text).lines().any(|own| own == line)
    }
}
