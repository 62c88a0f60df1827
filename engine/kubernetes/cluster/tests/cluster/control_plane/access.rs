//! Files for access control and admission on a control-plane node, and what the cluster shows of secrets.

use labkit_cluster::StaticTokens;
use serde_json::{Value, json};

use super::*;

const AUTHORIZERS: &str = "\
apiVersion: apiserver.config.k8s.io/v1
kind: AuthorizationConfiguration
authorizers: [{type: Node, name: node}, {type: RBAC, name: rbac}]
";

const PLUGINS: &str = "\
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
  - name: PodNodeSelector
    configuration: {podNodeSelectorPluginConfig: {clusterDefaultNodeSelector: pool=first}}
";

fn run_with_flags<F: Future<Output = ()>>(flags: &[(&str, &str)], test: impl FnOnce(Cluster) -> F) {
    let mut spec = with_flags(spec(1), flags);
    spec.api_server.as_mut().unwrap().static_tokens =
        StaticTokens::parse("static-token-of-ana,ana,1").unwrap();
    with_cluster(1, spec, test);
}

/// Sends a request as administrator. Returns the object, or the error as a string.
async fn send(cluster: &Cluster, method: &str, path: &str, body: Value) -> Value {
    let (client, path) = (cluster.client("test").unwrap(), format!("/api/v1/namespaces/{path}"));
    let body = Some(body).filter(|body| !body.is_null());
    let (code, body) = client.raw(method.parse().unwrap(), &path, body).await.unwrap();
    let object: Value = serde_json::from_slice(&body).unwrap();
    if code < 400 { object } else { object["message"].clone() }
}

#[test]
fn configuration_files_are_files_of_the_node() {
    let flags = [
        ("authorization-config", AUTHORIZERS),
        ("admission-control-config-file", PLUGINS),
        ("enable-admission-plugins", "PodNodeSelector"),
    ];
    run_with_flags(&flags, |cluster| async move {
        let manifest = format!("{MANIFESTS}/kube-apiserver.yaml");
        let shown = on_node(&cluster, "master", &format!("grep -e --authorization {manifest}")).await;
        assert_eq!(shown.trim(), "- --authorization-config=/etc/kubernetes/authorization-config.yaml");
        let pool = async || {
            let pod = json!({"metadata": {"generateName": "a"}, "spec": {"containers": [{"name": "c", "image": "nginx"}]}});
            send(&cluster, "POST", "default/pods", pod).await["spec"]["nodeSelector"]["pool"].take()
        };
        assert_eq!(pool().await, "first");

        // A file may name another one that the container can read. The proxy's CA is there already.
        let script = format!(
            "echo 'podNodeSelectorPluginConfig: {{clusterDefaultNodeSelector: pool=second}}' > /etc/kubernetes/pki/pools.yaml \
             && sed -i 's/configuration:.*/path: pki\\/pools.yaml/' /etc/kubernetes/admission-config.yaml \
             && sed -i 's/--v=2/--requestheader-client-ca-file=\\/etc\\/kubernetes\\/pki\\/front-proxy-ca.crt/' {manifest}"
        );
        assert_eq!(on_node(&cluster, "master", &script).await, "");
        wait(40).await;
        assert_eq!(pool().await, "second", "{}", log(&cluster, "kube-apiserver"));
        let published =
            send(&cluster, "GET", "kube-system/configmaps/extension-apiserver-authentication", Value::Null)
                .await;
        for (key, file) in [("client-ca-file", "ca"), ("requestheader-client-ca-file", "front-proxy-ca")] {
            let pem = on_node(&cluster, "master", &format!("cat /etc/kubernetes/pki/{file}.crt")).await;
            assert_eq!(published["data"][key], pem);
        }
    });
}

fn encryption(providers: &[&str]) -> String {
    format!(
        "{{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, \
         resources: [{{resources: [secrets], providers: [{}]}}]}}",
        providers.join(", ")
    )
}

#[test]
fn secrets_are_encrypted_at_rest_and_keys_are_rotated() {
    let provider = |name: &str| format!("{name}: {{keys: [{{name: k, secret: {}=}}]}}", "Q".repeat(43));
    let [cbc, gcm, secretbox] = ["aescbc", "aesgcm", "secretbox"].map(provider);
    run_with_flags(&[("encryption-provider-config", &encryption(&["identity: {}"]))], |cluster| async move {
        let configure = async |providers: &[&str]| {
            let script = format!(
                "echo '{}' > /etc/kubernetes/encryption-config.yaml; \
                 crictl stop $(crictl ps | grep apiserver | cut -d' ' -f1)",
                encryption(providers)
            );
            on_node(&cluster, "master", &script).await;
            wait(120).await;
        };
        let get = format!("{TLS} get --print-value-only /registry/secrets/default/a");
        let stored = async || etcdctl(&cluster, "master", &get).await.0;
        let read = async || send(&cluster, "GET", "default/secrets/a", Value::Null).await;
        let secret = json!({"metadata": {"name": "a"}, "data": {"password": "aHVudGVy"}});
        send(&cluster, "POST", "default/secrets", secret).await;

        let mut previous = "identity: {}";
        for (provider, name) in [(&cbc, "aescbc"), (&gcm, "aesgcm"), (&secretbox, "secretbox")] {
            let prefix = format!("k8s:enc:{name}:v1:k:");
            configure(&[provider, previous]).await;
            assert!(!stored().await.starts_with(&prefix));
            // An update without a change encrypts the value with the first provider.
            let replaced = send(&cluster, "PUT", "default/secrets/a", read().await).await;
            assert_eq!(replaced["data"]["password"], "aHVudGVy", "{replaced}");
            let value = stored().await;
            assert!(value.starts_with(&prefix) && !value.contains("password"), "{value}");
            previous = provider;
        }

        configure(&[&cbc, "identity: {}"]).await;
        let lost = "Internal error occurred: unable to transform key \"/registry/secrets/default/a\": \
                    no matching prefix found";
        assert_eq!(read().await, lost);
        assert_eq!(send(&cluster, "GET", "default/secrets", Value::Null).await, lost);
        configure(&["aescbc: {keys: [{name: k, secret: c2hvcnQ=}]}"]).await;
        let logged = log(&cluster, "kube-apiserver");
        assert!(logged.contains("secret is not of the expected length, got 5"), "{logged}");
        assert!(!logged.contains("c2hvcnQ="), "{logged}");
    });
}

#[test]
fn a_flag_without_effect_is_logged() {
    run(1, |cluster| async move {
        let edit = format!("sed -i s/--v=2/--profiling=false/ {MANIFESTS}/kube-scheduler.yaml");
        on_node(&cluster, "master", &edit).await;
        wait(60).await;
        let logged = log(&cluster, "kube-scheduler");
        assert!(
            logged.starts_with("labkit: the flag --profiling of kube-scheduler has no effect"),
            "{logged}"
        );
        assert!(logged.contains("successfully acquired lease"), "{logged}");
    });
}

#[test]
fn secrets_appear_in_no_log_report_or_trace() {
    let policy = "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}";
    let flags = [crate::RBAC, ("audit-policy-file", policy), ("audit-log-path", "-")];
    run_with_flags(&flags, |cluster| async move {
        on_node(&cluster, "master", &format!("sed -i s/--v=2/--v=9/ {MANIFESTS}/kube-*.yaml")).await;
        wait(60).await;
        // `hunter2hunter` is `aHVudGVyMmh1bnRlcg==` in Base64.
        let secret = |name: &str, kind: &str, key: &str| json!({"metadata": {"name": name}, "type": kind, "immutable": true, "stringData": {key: "hunter2hunter"}});
        assert_eq!(
            send(&cluster, "POST", "default/secrets", secret("a", "Opaque", "password")).await["kind"],
            "Secret"
        );
        for (method, path, body) in [
            ("PUT", "default/secrets/a", secret("a", "Opaque", "other")),
            ("POST", "default/secrets", secret("b", "Opaque", "no key")),
            (
                "POST",
                "default/secrets",
                json!({"metadata": {"name": "d"}, "data": {"password": "hunter2hunter"}}),
            ),
        ] {
            let answer = send(&cluster, method, path, body).await;
            assert!(answer.is_string(), "it is refused: {answer}");
        }
        let container = json!({"name": "c", "image": "nginx", "envFrom": [{"secretRef": {"name": "a"}}]});
        create(&cluster, "Pod", "a", json!({"spec": {"containers": [container]}})).await;
        let issued =
            send(&cluster, "POST", "default/serviceaccounts/default/token", json!({"spec": {}})).await;
        let token = issued["status"]["token"].as_str().unwrap();
        for (token, code) in [(token, "403"), ("static-token-of-ana", "403"), ("mistyped-token", "401")] {
            let curl =
                format!("curl -sk -H 'Authorization: Bearer {token}' https://127.0.0.1:6443/api/v1/pods");
            let answer = on_node(&cluster, "master", &curl).await;
            assert!(answer.contains(code), "{answer}");
        }
        wait(10).await;

        let components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        let records = cluster.world().trace().records();
        let places = [
            ("logs", components.map(|name| log(&cluster, name)).concat(), "/secrets/a"),
            ("journal", on_node(&cluster, "worker1", "journalctl -u kubelet").await, "kubelet"),
            ("events", send(&cluster, "GET", "default/events", Value::Null).await.to_string(), "Started"),
            ("reports", json!(cluster.request_reports().all()).to_string(), "/secrets/a"),
            (
                "trace",
                records.iter().map(|record| record.payload.fields().to_string()).collect(),
                "/secrets/a",
            ),
            (
                "timeline",
                json!(labkit_cluster::timeline::timeline(cluster.world())).to_string(),
                "/secrets/a",
            ),
        ];
        let signature = token.rsplit('.').next().unwrap();
        for (place, text, sign) in places {
            assert!(text.contains(sign), "the {place} cover the requests: {text}");
            for secret in
                ["hunter2", "aHVudGVyMmh1bnRlcg", signature, "static-token", "mistyped-token", "PRIVATE KEY"]
            {
                let line = text.lines().find(|line| line.contains(secret));
                assert_eq!(line, None, "{secret} is in the {place}");
            }
        }
    });
}
