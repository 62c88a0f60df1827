//! Pods that work with the API server's access control: the sample API server behind an APIService, and a client that
//! verifies its token.

use http::Method;
use k8s_openapi::ByteString;
use labkit_api::UserInfo;
use labkit_client::Client;
use labkit_cluster::ClusterSpec;
use labkit_cluster::spec::NetworkSpec;
use labkit_pki::{Authority, LeafSpec};
use labkit_sim::World;
use serde_json::{Value, json};

use crate::{wait, with_cluster, with_flags};

const DEFAULT: &str = "/api/v1/namespaces/default";
const RBAC: &str = "/apis/rbac.authorization.k8s.io/v1";
const API_SERVICES: &str = "/apis/apiregistration.k8s.io/v1/apiservices";
const API_SERVICE: &str = "/apis/apiregistration.k8s.io/v1/apiservices/v1alpha1.wardle.example.com";
const WARDLE: &str = "/apis/wardle.example.com/v1alpha1";
const FLUNDERS: &str = "/apis/wardle.example.com/v1alpha1/namespaces/default/flunders";

fn run<F: Future<Output = ()>>(test: impl FnOnce(World, Client) -> F) {
    let spec = ClusterSpec { network: Some(NetworkSpec::default()), ..ClusterSpec::whole(1, 1) };
    with_cluster(1, with_flags(spec, &[crate::RBAC]), |cluster| {
        test(cluster.world().clone(), cluster.client("kubectl").unwrap())
    });
}

/// Sends a request, whose response must have this code and contain this text.
async fn check(client: &Client, method: Method, path: &str, body: Option<Value>, expected: (u16, &str)) {
    let kind = if method == Method::PATCH { "application/merge-patch+json" } else { "application/json" };
    let (code, body) = client.raw_with_content_type(method, path, body, kind).await.unwrap();
    let text = String::from_utf8_lossy(&body);
    assert!(
        code == expected.0 && text.contains(expected.1),
        "{path}: expected {expected:?}, got {code} {text}"
    );
}

async fn get(client: &Client, path: &str, expected: (u16, &str)) {
    check(client, Method::GET, path, None, expected).await;
}

async fn create(client: &Client, path: &str, name: &str, mut object: Value) {
    object["metadata"]["name"] = json!(name);
    check(client, Method::POST, path, Some(object), (201, name)).await;
}

async fn grant(client: &Client, role: &str, user: &str) {
    let binding = json!({"roleRef": {"kind": "ClusterRole", "name": role}, "subjects": [{"kind": "User", "name": user}]});
    create(client, &format!("{RBAC}/clusterrolebindings"), &format!("{role}-{user}"), binding).await;
}

fn encoded(pem: &str) -> Value {
    json!(ByteString(pem.as_bytes().to_vec()))
}

/// Starts the server with a certificate of this authority for this name, and registers it with that authority.
async fn install(client: &Client, authority: &Authority, name: &str) {
    let leaf = authority.issue(&LeafSpec { names: vec![name.to_owned()], ..LeafSpec::new("wardle") });
    create(client, &format!("{DEFAULT}/secrets"), "tls", json!({"data": {"crt": encoded(&leaf.cert_pem)}}))
        .await;
    let server = json!({
        "name": "server", "image": "registry.k8s.io/e2e-test-images/sample-apiserver:1.29.2",
        "args": ["--etcd-servers=http://localhost:2379", "--tls-cert-file=/tls/crt"],
        "volumeMounts": [{"name": "tls", "mountPath": "/tls"}],
        "readinessProbe": {"httpGet": {"scheme": "HTTPS", "port": 443, "path": "/readyz"}, "periodSeconds": 1},
    });
    let spec = json!({
        "containers": [server, {"name": "etcd", "image": "registry.k8s.io/etcd:3.6.8-0"}],
        "volumes": [{"name": "tls", "secret": {"secretName": "tls"}}],
    });
    let labels = json!({"app": "wardle"});
    create(
        client,
        &format!("{DEFAULT}/pods"),
        "wardle",
        json!({"metadata": {"labels": labels}, "spec": spec}),
    )
    .await;
    let service = json!({"spec": {"selector": labels, "ports": [{"port": 443}]}});
    create(client, &format!("{DEFAULT}/services"), "wardle", service).await;
    let spec = json!({
        "group": "wardle.example.com", "version": "v1alpha1", "groupPriorityMinimum": 1000, "versionPriority": 15,
        "service": {"namespace": "default", "name": "wardle"}, "caBundle": encoded(authority.cert_pem()),
    });
    create(client, API_SERVICES, "v1alpha1.wardle.example.com", json!({"spec": spec})).await;
    wait(10).await;
}

async fn change(client: &Client, spec: Value) {
    check(client, Method::PATCH, API_SERVICE, Some(json!({"spec": spec})), (200, "")).await;
    wait(10).await;
}

fn flunder(name: &str) -> Value {
    json!({"apiVersion": "wardle.example.com/v1alpha1", "kind": "Flunder", "metadata": {"name": name}})
}

#[test]
fn the_sample_server_keeps_objects_and_delegates_access_control() {
    run(|world, client| async move {
        let winners = world.winners();
        install(&client, &Authority::new(&world, "wardle"), "wardle.default.svc").await;
        assert_eq!(world.winners(), winners);
        get(&client, WARDLE, (200, "\"fischers\"")).await;
        get(&client, "/openapi/v3", (200, "apis/wardle.example.com/v1alpha1")).await;
        get(&client, &format!("/openapi/v3{WARDLE}"), (200, "disallowedFlunders")).await;
        let ana = client.with_user(UserInfo::new("ana", &[]));
        grant(&client, "cluster-admin", "ana").await;
        get(&ana, FLUNDERS, (500, "cannot create resource \\\"subjectaccessreviews\\\"")).await;
        for role in ["system:auth-delegator", "system:kube-controller-manager"] {
            grant(&client, role, "system:serviceaccount:default:default").await;
        }
        create(&ana, FLUNDERS, "one", flunder("one")).await;
        let (one, patch) = (format!("{FLUNDERS}/one"), json!({"spec": {"reference": "two"}}));
        check(&ana, Method::PATCH, &one, Some(patch), (200, "")).await;
        get(&ana, FLUNDERS, (200, "\"reference\":\"two\"")).await;
        let elsewhere = FLUNDERS.replace("default", "nowhere");
        check(
            &ana,
            Method::POST,
            &elsewhere,
            Some(flunder("one")),
            (404, "namespaces \\\"nowhere\\\" not found"),
        )
        .await;
        let fischer = json!({"apiVersion": "wardle.example.com/v1alpha1", "kind": "Fischer", "disallowedFlunders": ["two"]});
        create(&ana, &format!("{WARDLE}/fischers"), "ban", fischer).await;
        check(&ana, Method::POST, FLUNDERS, Some(flunder("two")), (403, "this name may not be used")).await;
        check(&ana, Method::DELETE, &one, None, (200, "")).await;
        get(&ana, &one, (404, "NotFound")).await;
        // This way does not pass the aggregator, so the server does not know the user.
        let direct = format!("{DEFAULT}/pods/https:wardle:443/proxy{FLUNDERS}");
        get(&ana, &direct, (403, "system:anonymous")).await;
        check(&client, Method::DELETE, &format!("{DEFAULT}/pods/wardle"), None, (200, "")).await;
        wait(10).await;
        get(&ana, FLUNDERS, (503, "service unavailable")).await;
        for container in ["server", "etcd"] {
            let component = world.find(&format!("pod/default/wardle/{container}")).unwrap();
            assert_eq!(component.state(), labkit_sim::ComponentState::Killed);
        }
    });
}

#[test]
fn the_certificate_of_an_aggregated_server_must_match() {
    run(|world, client| async move {
        let reports = async |message: &str| get(&client, API_SERVICE, (200, message)).await;
        let authority = Authority::new(&world, "wardle");
        install(&client, &authority, "wardle.default.svc").await;
        get(&client, FLUNDERS, (200, "FlunderList")).await;
        change(&client, json!({"caBundle": encoded(Authority::new(&world, "other").cert_pem())})).await;
        reports("tls: failed to verify certificate: x509: certificate signed by unknown authority").await;
        get(&client, FLUNDERS, (503, "service unavailable")).await;
        change(&client, json!({"caBundle": null, "insecureSkipTLSVerify": true})).await;
        get(&client, FLUNDERS, (200, "FlunderList")).await;
        let service = json!({"spec": {"selector": {"app": "wardle"}, "ports": [{"port": 443}]}});
        create(&client, &format!("{DEFAULT}/services"), "other", service).await;
        let (ca_bundle, service) = (encoded(authority.cert_pem()), json!({"name": "other"}));
        change(&client, json!({"caBundle": ca_bundle, "insecureSkipTLSVerify": null, "service": service}))
            .await;
        reports("certificate is valid for wardle.default.svc, not other.default.svc").await;
        change(&client, json!({"service": {"name": "kubernetes"}})).await;
        reports("bad status from https://10.96.0.1:443/apis/wardle.example.com/v1alpha1: 503").await;
        get(&client, FLUNDERS, (503, "v1alpha1.wardle.example.com refers to the API server itself")).await;
    });
}

#[test]
fn a_pod_verifies_its_token_with_the_keys_of_the_issuer() {
    run(|_, client| async move {
        wait(10).await;
        // The claims are valid, but nobody has signed them.
        let claims = "eyJpc3MiOiJodHRwczovL2t1YmVybmV0ZXMuZGVmYXVsdC5zdmMuY2x1c3Rlci5sb2NhbCIsImF1ZCI6InNob3AiLCJleHAiOjQwMDAwMDAwMDB9";
        let unsigned = json!({"data": {"unsigned": format!("e30.{claims}.AAAA")}});
        create(&client, &format!("{DEFAULT}/configmaps"), "unsigned", unsigned).await;
        for (name, file, audience, phase, expected) in [
            ("valid", "token", "shop", "Succeeded", "OK: Validated signature on JWT"),
            ("other", "token", "bank", "Failed", "oidc: expected audience \"bank\" got [\"shop\"]"),
            ("unsigned", "unsigned", "shop", "Failed", "failed to verify signature"),
        ] {
            let container = json!({
                "name": "c", "image": "registry.k8s.io/e2e-test-images/agnhost:2.56",
                "args": ["test-service-account-issuer-discovery", "--token-path", format!("/in/{file}"), "--audience", audience],
                "volumeMounts": [{"name": "in", "mountPath": "/in"}],
            });
            let sources = json!([{"serviceAccountToken": {"path": "token", "audience": "shop"}}, {"configMap": {"name": "unsigned"}}]);
            let volumes = json!([{"name": "in", "projected": {"sources": sources}}]);
            let spec = json!({"containers": [container], "restartPolicy": "Never", "volumes": volumes});
            create(&client, &format!("{DEFAULT}/pods"), name, json!({"spec": spec})).await;
            wait(10).await;
            get(&client, &format!("{DEFAULT}/pods/{name}/log"), (200, expected)).await;
            get(&client, &format!("{DEFAULT}/pods/{name}"), (200, &format!("\"phase\":\"{phase}\""))).await;
        }
    });
}
