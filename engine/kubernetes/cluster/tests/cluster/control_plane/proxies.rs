//! Requests through the proxies of Ingresses and Gateways, and the shelf that their manifests come from.

use labkit_cluster::spec::{ControlPlaneSpec, GatewayControllerSpec, IngressControllerSpec, NetworkSpec};
use labkit_cluster::{Cluster, ClusterSpec};
use serde_json::{Value, json};

use super::on_node;
use crate::{RBAC, wait, with_cluster, with_flags};

const DEFINITIONS: &str =
    "https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.2.0/standard-install.yaml";
const CONTROLLER: &str =
    "https://raw.githubusercontent.com/nginx/nginx-gateway-fabric/v2.0.0/deploy/default/deploy.yaml";
const CONDITIONS: &str = "{range ..conditions[*]}{.type}={.status}/{.reason} {end}";

fn spec() -> ClusterSpec {
    let spec = ClusterSpec {
        control_plane: Some(ControlPlaneSpec::default()),
        network: Some(NetworkSpec::default()),
        ..ClusterSpec::whole(1, 1)
    };
    with_flags(spec, &[RBAC])
}

/// The shell of the control-plane node.
struct Shell(Cluster);

/// Runs a test with the Services `blue` and `green`, whose pods describe each request.
fn run<F: Future<Output = ()>>(spec: ClusterSpec, test: impl FnOnce(Shell) -> F) {
    with_cluster(1, spec, |cluster| async move {
        let shell = Shell(cluster);
        for name in ["blue", "green"] {
            shell
                .change(&format!(
                    "kubectl run {name} --image=registry.k8s.io/echoserver:1.10 --port=8080 --expose"
                ))
                .await;
        }
        test(shell).await;
    });
}

fn with_gateways() -> ClusterSpec {
    ClusterSpec { gateway_controller: Some(GatewayControllerSpec {}), ..spec() }
}

impl Shell {
    async fn prints(&self, command: &str) -> String {
        on_node(&self.0, "master", command).await
    }

    /// Runs a command, and lets the cluster react.
    async fn change(&self, command: &str) -> String {
        let printed = self.prints(command).await;
        wait(20).await;
        printed
    }

    /// `name` can be `NAMESPACE/NAME`.
    async fn apply(&self, kind: &str, name: &str, spec: Value) -> String {
        let (namespace, name) = name.split_once('/').unwrap_or(("default", name));
        let object = json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": kind,
            "metadata": {"name": name, "namespace": namespace}, "spec": spec,
        });
        self.change(&format!("echo '{object}' | kubectl apply -f -")).await
    }

    /// Applies the Gateway `door`, and returns its address.
    async fn gateway(&self, listeners: Value) -> String {
        self.apply("Gateway", "door", json!({"gatewayClassName": "nginx", "listeners": listeners})).await;
        self.prints("kubectl get gateway door -o jsonpath='{.status.addresses[0].value}'").await
    }

    async fn conditions(&self, object: &str) -> String {
        self.prints(&format!("kubectl get {object} -o jsonpath='{CONDITIONS}'")).await
    }

    /// Creates `NAME.crt`, and a Secret with that name.
    async fn certificate(&self, name: &str, host: &str) {
        let files = format!("-keyout {name}.key -out {name}.crt");
        self.prints(&format!("openssl req -x509 -nodes -newkey rsa:2048 {files} -subj /CN={host}")).await;
        self.change(&format!("kubectl create secret tls {name} --cert={name}.crt --key={name}.key")).await;
    }

    /// Returns the pod and the path that a request reaches, or else the status, the location or curl's error.
    async fn curl(&self, arguments: &str) -> String {
        let printed = self.prints(&format!("curl -sSi {arguments}")).await;
        let field = |name: &str| printed.lines().find_map(|line| line.trim().strip_prefix(name));
        match (field("Hostname: "), field("real path="), field("HTTP/1.1 "), field("location: ")) {
            (Some(pod), Some(path), ..) => format!("{pod} {path}"),
            (.., Some(status), Some(location)) => format!("{} {location}", &status[..3]),
            (.., Some(status), None) => status[..3].to_owned(),
            _ => printed,
        }
    }
}

fn to(name: &str) -> Value {
    json!([{"name": name, "port": 8080}])
}

fn route(rules: Value) -> Value {
    json!({"parentRefs": [{"name": "door", "namespace": "default"}], "rules": rules})
}

#[test]
fn the_most_specific_rule_of_a_route_gets_the_request() {
    run(with_gateways(), |shell| async move {
        let address = shell
            .gateway(json!([{"name": "web", "port": 80, "protocol": "HTTP", "hostname": "*.test"}]))
            .await;
        let prefix = |path: &str| json!([{"path": {"value": path}}]);
        let new_prefix = json!({"type": "ReplacePrefixMatch", "replacePrefixMatch": "/v2"});
        let header = json!({"set": [{"name": "x-door", "value": "front"}]});
        let rules = json!([
            {"backendRefs": to("blue"), "filters": [{"type": "RequestHeaderModifier", "requestHeaderModifier": header}]},
            {"matches": [{"headers": [{"name": "Track", "value": "new"}]}], "backendRefs": to("green")},
            {"matches": prefix("/api"), "backendRefs": to("green"), "filters": [{"type": "URLRewrite", "urlRewrite": {"path": new_prefix}}]},
            {"matches": prefix("/old"), "filters": [{"type": "RequestRedirect", "requestRedirect": {"scheme": "https"}}]},
            {"matches": prefix("/slow"), "backendRefs": to("blue"), "timeouts": {"request": "1s"}},
        ]);
        shell.apply("HTTPRoute", "shop", route(rules)).await;
        let shop = format!("-H 'Host: my.shop.test' {address}");
        assert_eq!(shell.curl(&format!("{shop}/apis")).await, "blue /apis");
        assert_eq!(shell.curl(&format!("{shop}/api/a")).await, "green /v2/a");
        assert_eq!(shell.curl(&format!("{shop} -H 'track: new'")).await, "green /");
        assert_eq!(shell.curl(&format!("{shop}/old?a=b")).await, "302 https://my.shop.test/old?a=b");
        assert_eq!(shell.curl(&address).await, "404");
        assert!(shell.prints(&format!("curl -s {shop}")).await.contains("x-door=front"));
        let gaps = Vec::from_iter(shell.0.gaps().iter().map(|gap| gap.text().en));
        assert!(
            gaps.contains(
                &"HTTPRoute shop: spec.rules[4].timeouts has no effect in this simulation".to_owned()
            ),
            "{gaps:?}"
        );

        let backend = |name: &str, weight: u32| json!({"name": name, "port": 8080, "weight": weight});
        let shares =
            json!([{"backendRefs": [backend("blue", 80), backend("green", 20), backend("none", 0)]}]);
        shell.apply("HTTPRoute", "shop", route(shares)).await;
        let counted = shell
            .prints(&format!("for i in $(seq 10); do curl -s {shop}; done | grep Hostname | sort | uniq -c"))
            .await;
        assert_eq!(
            Vec::from_iter(counted.split_whitespace()).join(" "),
            "8 Hostname: blue 2 Hostname: green"
        );

        shell.change("kubectl delete gateway door").await;
        assert_eq!(
            shell.prints("kubectl get deployments,services,configmaps,roles -o name | grep door").await,
            ""
        );
        assert_eq!(shell.conditions("httproute shop").await, "");
    });
}

#[test]
fn a_route_reports_why_it_does_not_work() {
    run(with_gateways(), |shell| async move {
        let mut listener = json!({"name": "web", "port": 80, "protocol": "HTTP", "hostname": "shop.test"});
        let shop = format!("-H 'Host: shop.test' {}", shell.gateway(json!([listener])).await);
        shell.change("kubectl create namespace team").await;
        let check = async |name: &str, changes: Value, accepted: &str, resolved: &str, answer: &str| {
            let mut spec =
                route(json!([{"backendRefs": [{"name": "blue", "namespace": "default", "port": 8080}]}]));
            labkit_api::patch::merge_patch(&mut spec, &changes);
            shell.prints("kubectl delete httproutes --all -A").await;
            shell.apply("HTTPRoute", name, spec).await;
            assert_eq!(
                shell.conditions("httproutes -A").await,
                format!("Accepted={accepted} ResolvedRefs={resolved} ")
            );
            assert_eq!(shell.curl(&shop).await, answer);
        };
        let resolved = "True/ResolvedRefs";
        check("a", json!({"hostnames": ["blog.test"]}), "False/NoMatchingListenerHostname", resolved, "404")
            .await;
        check(
            "a",
            json!({"parentRefs": [{"name": "door", "sectionName": "x"}]}),
            "False/NoMatchingParent",
            resolved,
            "404",
        )
        .await;
        check(
            "a",
            json!({"rules": [{"backendRefs": to("none")}]}),
            "True/Accepted",
            "False/BackendNotFound",
            "500",
        )
        .await;
        check("team/a", json!({}), "False/NotAllowedByListeners", "False/RefNotPermitted", "404").await;
        let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": "team"}});
        listener["allowedRoutes"] = json!({"namespaces": {"from": "Selector", "selector": selector}});
        shell.gateway(json!([listener])).await;
        check("team/a", json!({}), "True/Accepted", "False/RefNotPermitted", "500").await;
        let from = json!({"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": "team"});
        shell
            .apply(
                "ReferenceGrant",
                "team",
                json!({"from": [from], "to": [{"group": "", "kind": "Service"}]}),
            )
            .await;
        check("team/a", json!({}), "True/Accepted", resolved, "blue /").await;
        let refused =
            shell.apply("HTTPRoute", "b", route(json!([{"backendRefs": [{"name": "blue"}]}]))).await;
        assert!(refused.contains("a reference to a Service needs a port"), "{refused}");
    });
}

#[test]
fn a_filter_that_cannot_be_applied_is_never_skipped() {
    run(with_gateways(), |shell| async move {
        let door = shell.gateway(json!([{"name": "web", "port": 80, "protocol": "HTTP"}])).await;
        let check = async |rules: Value, conditions: &str| {
            shell.apply("HTTPRoute", "a", route(rules)).await;
            assert_eq!(shell.conditions("httproutes -A").await.trim_end(), conditions);
            assert_eq!(shell.curl(&format!("{door}/%61dmin")).await, "500");
        };
        let admin = json!([{"path": {"value": "/admin"}}]);
        let open = json!({"backendRefs": to("blue")});
        let login = json!([{"type": "ExtensionRef", "extensionRef": {"group": "a.test", "kind": "Login", "name": "a"}}]);
        let unresolved = "Accepted=True/Accepted ResolvedRefs=False/InvalidKind";
        check(json!([open, {"matches": admin, "filters": login, "backendRefs": to("blue")}]), unresolved)
            .await;
        assert_eq!(shell.curl(&door).await, "blue /");
        check(json!([{"backendRefs": [{"name": "blue", "port": 8080, "filters": login}]}]), unresolved).await;

        let cors =
            json!({"matches": admin, "filters": [{"type": "CORS", "cors": {}}], "backendRefs": to("blue")});
        check(json!([cors]), "Accepted=False/UnsupportedValue ResolvedRefs=True/ResolvedRefs").await;
        let partial =
            "Accepted=True/Accepted ResolvedRefs=True/ResolvedRefs PartiallyInvalid=True/UnsupportedValue";
        check(json!([open, cors]), partial).await;
    });
}

#[test]
fn a_gateway_presents_the_certificate_for_the_name() {
    run(with_gateways(), |shell| async move {
        let listener = |name: &str| {
            let tls = json!({"certificateRefs": [{"name": name}]});
            json!({"name": name, "port": 443, "protocol": "HTTPS", "hostname": format!("{name}.test"), "tls": tls})
        };
        let address = shell.gateway(json!([listener("shop"), listener("blog")])).await;
        shell.apply("HTTPRoute", "all", route(json!([{"backendRefs": to("blue")}]))).await;
        let conditions = shell.conditions("gateway door").await;
        assert!(
            conditions.contains("Programmed=False/Invalid") && conditions.contains("/InvalidCertificateRef"),
            "{conditions}"
        );
        shell.certificate("shop", "shop.test").await;
        shell.certificate("blog", "other.test").await;
        let curl = async |host: &str, options: &str| {
            shell.curl(&format!("{options} --resolve {host}:443:{address} https://{host}")).await
        };
        assert_eq!(curl("shop.test", "--cacert shop.crt").await, "blue /");
        assert_eq!(curl("blog.test", "-k").await, "blue /");
        assert_eq!(
            curl("blog.test", "--cacert shop.crt").await,
            "curl: (60) SSL certificate problem: self-signed certificate\n"
        );
        assert!(
            curl("blog.test", "--cacert blog.crt")
                .await
                .starts_with("curl: (60) SSL: no alternative certificate subject")
        );
        assert!(curl("news.test", "-k").await.ends_with("tlsv1 unrecognized name\n"));
        let plain = json!({"name": "plain", "port": 80, "protocol": "HTTP"});
        shell.gateway(json!([listener("shop"), plain])).await;
        assert_eq!(shell.curl(&address).await, "blue /");
        // A refused handshake sends no request.
        assert_eq!(shell.prints("kubectl logs deployment/door-nginx | grep -c GET").await, "3\n");
    });
}

#[test]
fn an_ingress_has_tls_and_rewrites() {
    run(
        ClusterSpec { ingress_controller: Some(IngressControllerSpec::default()), ..spec() },
        |shell| async move {
            let annotation = "nginx.ingress.kubernetes.io";
            let rule = "--rule='shop.test/api(/|$)(.*)=blue:8080,tls=shop'";
            shell
                .change(&format!(
                    "kubectl create ingress shop {rule} --annotation='{annotation}/rewrite-target=/$2'"
                ))
                .await;
            let address = shell.prints("kubectl get ingress shop -o jsonpath='{..ip}'").await;
            let plain = format!("-H 'Host: shop.test' {address}");
            let secure = format!("--resolve shop.test:443:{address} https://shop.test");
            assert_eq!(shell.curl(&format!("{plain}/api/a")).await, "308 https://shop.test/api/a");
            assert!(shell.prints(&format!("curl -skv {secure}")).await.contains("Fake Certificate"));
            shell.certificate("shop", "*.test").await;
            assert_eq!(shell.curl(&format!("--cacert shop.crt {secure}/api/a")).await, "blue /a");
            assert_eq!(shell.curl(&format!("-k {secure}/apis")).await, "404");
            shell.change(&format!("kubectl annotate ingress shop {annotation}/ssl-redirect=false")).await;
            assert_eq!(shell.curl(&format!("{plain}/api")).await, "blue /");
        },
    );
}

#[test]
fn add_ons_come_from_the_shelf() {
    let files = [
        ("https://files.test/*/note.txt", "hello\n"),
        ("https://files.test/shop/Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0}"),
        ("https://files.test/shop/values.yaml", "size: 7\n"),
    ];
    let shelf = files.map(|(url, text)| (url.to_owned(), text.to_owned())).into();
    run(ClusterSpec { shelf, ..spec() }, |shell| async move {
        assert_eq!(shell.prints("wget -qO- files.test/v1/note.txt").await, "hello\n");
        assert!(shell.prints(&format!("curl -sL {DEFINITIONS}")).await.starts_with("# labkit's own edition"));
        let values = shell.prints("helm show values shop --repo https://files.test").await;
        assert!(values.contains("size: 7\n"), "{values}");
        let unknown = shell.prints("kubectl apply -f https://files.test/other.yaml").await;
        assert!(unknown.contains("this machine cannot download this file"), "{unknown}");
        let ingress = "https://raw.githubusercontent.com/kubernetes/ingress-nginx/main/deploy/static/provider/cloud/deploy.yaml";
        let metrics =
            "https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml";
        shell.change(&format!("kubectl apply -f {CONTROLLER}")).await;
        let log = shell.prints("kubectl logs -n nginx-gateway deployment/nginx-gateway").await;
        assert!(log.contains("Install the CRDs of the Gateway API first"), "{log}");
        for url in [DEFINITIONS, CONTROLLER, ingress, metrics] {
            let printed = shell.change(&format!("kubectl apply -f {url} && echo applied")).await;
            assert!(printed.contains("applied\n") && printed.contains("labkit's own edition"), "{printed}");
        }
        let address = shell.gateway(json!([{"name": "web", "port": 8000, "protocol": "HTTP"}])).await;
        shell.apply("HTTPRoute", "all", route(json!([{"backendRefs": to("green")}]))).await;
        assert_eq!(shell.curl(&format!("{address}:8000")).await, "green /");
        shell.change("kubectl create ingress all --rule='/*=blue:8080'").await;
        assert_eq!(shell.curl("10.0.0.11").await, "blue /");
        assert!(shell.prints("kubectl top nodes").await.contains("worker1"));
    });
}
