//! Fake webhooks behind the service `hook` in the namespace `default`, and clusters that call them.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_pki::{Authority, LeafSpec};

use super::*;

const ADDRESS: &str = "10.244.1.5";
pub(crate) const CLUSTER_IP: &str = "10.96.0.50";

/// Returns the response to a review, given the path and the request in the review. For reviews of tokens and permissions,
/// that is the field `spec`, and the response is their status. For a GET, it is null.
pub(crate) type Webhook = fn(&str, &Value) -> Value;

/// A pod that answers reviews. The path `/slow` takes 5 s, `/large` returns 100 MB, and `/broken` fails.
#[derive(Debug)]
struct Webhooks {
    certificate: String,
    answer: Webhook,
}

impl Backends for Webhooks {
    fn request(
        &self,
        address: IpAddr,
        _: u16,
        request: Request,
    ) -> BoxFuture<'static, Result<Response, String>> {
        assert_eq!(address.to_string(), ADDRESS);
        let (answer, path) = (self.answer, request.uri().path().to_owned());
        let mut review: Value = serde_json::from_slice(request.body()).unwrap_or_default();
        async move {
            if review.is_null() {
                return Ok(http::Response::new(Body::Full(answer(&path, &review).to_string().into())));
            }
            if review.get("spec").is_some() {
                review["status"] = answer(&path, &review["spec"]);
                return Ok(http::Response::new(Body::Full(review.to_string().into())));
            }
            let mut response = answer(&path, &review["request"]);
            response["uid"] = review["request"]["uid"].take();
            let mut code = 200;
            let body = match path.as_str() {
                "/large" => " ".repeat(100 << 20),
                "/broken" => {
                    code = 500;
                    "out of order".to_owned()
                }
                _ => {
                    json!({"kind": review["kind"], "apiVersion": review["apiVersion"], "response": response})
                        .to_string()
                }
            };
            if path == "/slow" {
                tokio::time::sleep(Duration::from_secs(5)).await;
            }
            Ok(http::Response::builder().status(code).body(Body::Full(body.into())).unwrap())
        }
        .boxed()
    }

    fn certificates(&self, _: IpAddr, _: u16) -> BoxFuture<'static, Result<Vec<u8>, String>> {
        let certificate = self.certificate.clone().into_bytes();
        async move { Ok(certificate) }.boxed()
    }

    fn healthz(&self, _: &str) -> BoxFuture<'static, Result<(), String>> {
        async move { Ok(()) }.boxed()
    }
}

/// Runs a test with webhooks that answer like this. The test gets the `caBundle` for them.
pub(crate) fn run_with_webhooks<Fut: Future<Output = ()>>(
    answer: Webhook,
    body: impl FnOnce(Arc<TestCluster>, String) -> Fut,
) {
    run_with_webhooks_and_access(answer, |_| AccessOptions::default(), body);
}

/// The same with a server whose settings for access depend on the `caBundle`. The service exists before it starts.
pub(crate) fn run_with_webhooks_and_access<Fut: Future<Output = ()>>(
    answer: Webhook,
    access: impl FnOnce(&str) -> AccessOptions,
    body: impl FnOnce(Arc<TestCluster>, String) -> Fut,
) {
    let configure = |_: &World, ca_bundle: &str, config: &mut ServerConfig| {
        config.access = access(ca_bundle);
        ca_bundle.to_owned()
    };
    run_with_webhooks_and_config(answer, configure, body);
}

/// The same with any settings. The test gets what `configure` returns.
pub(crate) fn run_with_webhooks_and_config<T, Fut: Future<Output = ()>>(
    answer: Webhook,
    configure: impl FnOnce(&World, &str, &mut ServerConfig) -> T,
    body: impl FnOnce(Arc<TestCluster>, T) -> Fut,
) {
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let etcd = Etcd::boot(&world, EtcdConfig { members: 1, ..EtcdConfig::default() }).await;
        let authority = Authority::new(&world, "webhooks");
        let ca_bundle = BASE64_STANDARD.encode(authority.cert_pem());
        let names = vec!["hook.default.svc".to_owned(), CLUSTER_IP.to_owned()];
        let certificate = authority.issue(&LeafSpec { names, ..LeafSpec::default() }).cert_pem;
        create_service(&TestCluster::start(&world, &etcd, "apiserver", config(&etcd)).await).await;
        let backends = Arc::new(Webhooks { certificate, answer });
        let mut config = ServerConfig { backends, ..config(&etcd) };
        let configured = configure(&world, &ca_bundle, &mut config);
        let cluster = TestCluster::start(&world, &etcd, "apiserver-with-webhooks", config).await;
        body(Arc::new(cluster), configured).await;
        assert_eq!(world.bugs(), [""; 0]);
    });
}

async fn create_service(cluster: &TestCluster) {
    let spec = json!({"clusterIP": CLUSTER_IP, "ports": [{"port": 443, "name": "hook"}, {"port": 444, "name": "closed"}]});
    cluster
        .post("/api/v1/namespaces/default/services", json!({"metadata": {"name": "hook"}, "spec": spec}))
        .await;
    let slice = json!({
        "metadata": {"name": "hook-1", "labels": {"kubernetes.io/service-name": "hook"}}, "addressType": "IPv4",
        "ports": [{"name": "hook", "port": 8443}], "endpoints": [{"addresses": [ADDRESS]}],
    });
    cluster.post("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", slice).await;
}

/// `clientConfig` for a path of the webhooks.
pub(crate) fn client_config(ca_bundle: &str, path: &str) -> Value {
    json!({"caBundle": ca_bundle, "service": {"namespace": "default", "name": "hook", "path": path}})
}
