//! Mutating and validating admission webhooks.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;

use super::webhook_server::{client_config, run_with_webhooks};
use super::*;

const CONFIGURATIONS: &str = "/apis/admissionregistration.k8s.io/v1";
const MUTATING: &str = "mutatingwebhookconfigurations";
const VALIDATING: &str = "validatingwebhookconfigurations";

/// Answers by path: `/deny` refuses, `/add` adds a field, `/count` appends to a field, `/misplace` has a wrong patch.
fn answer(path: &str, request: &Value) -> Value {
    let patch = |operation: &str, path: &str, value: Value| {
        let patch = json!([{"op": operation, "path": path, "value": value}]).to_string();
        json!({"allowed": true, "patchType": "JSONPatch", "patch": BASE64_STANDARD.encode(patch)})
    };
    match path {
        "/deny" => json!({"allowed": false, "status": {"message": "not today"}, "warnings": ["look out"]}),
        "/add" => patch("add", "/data/added", json!(request["operation"])),
        "/misplace" => patch("add", "/spec/none", json!(1)),
        "/count" | "/count/more" => {
            let count = request["object"]["data"]["count"].as_str().unwrap_or_default();
            patch("add", "/data/count", json!(format!("{count}I")))
        }
        "/patch" => {
            json!({"allowed": true, "patchType": "JSONPatch", "patch": request["object"]["data"]["key"]})
        }
        "/name" => json!({"allowed": false, "status": {"message": request["resource"]["version"]}}),
        _ => json!({"allowed": true, "warnings": ["look out"]}),
    }
}

/// Creates a configuration with one webhook for config maps. `more` overrides its fields.
async fn register(cluster: &TestCluster, kind: &str, ca_bundle: &str, path: &str, more: Value) {
    let rule =
        json!({"operations": ["*"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]});
    let mut webhook = json!({
        "name": "hook.example.com", "clientConfig": client_config(ca_bundle, path), "rules": [rule],
        "sideEffects": "None", "admissionReviewVersions": ["v1"],
    });
    for (name, value) in more.as_object().into_iter().flatten() {
        webhook[name] = value.clone();
    }
    let name = format!("hook{}", path.replace('/', "-"));
    let configuration = json!({"metadata": {"name": name}, "webhooks": [webhook]});
    cluster.post(&format!("{CONFIGURATIONS}/{kind}"), configuration).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
}

/// Runs a test with one webhook, and checks the response to a new config map: its code, and its message or data.
#[track_caller]
fn check(kind: &'static str, path: &'static str, more: Value, code: u16, expected: Value) {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        register(&cluster, kind, &ca_bundle, path, more).await;
        let (found, response) = cluster.json("POST", CONFIG_MAPS, config_map("a")).await;
        let shown = if found == 201 { &response["data"] } else { &response["message"] };
        assert_eq!((found, shown), (code, &expected), "{response}");
    });
}

fn failed(why: &str) -> Value {
    json!(format!("Internal error occurred: failed calling webhook \"hook.example.com\": {why}"))
}

#[test]
fn a_webhook_refuses_an_object() {
    check(
        VALIDATING,
        "/deny",
        json!({}),
        400,
        json!("admission webhook \"hook.example.com\" denied the request: not today"),
    );
    check(VALIDATING, "/allow", json!({}), 201, json!({"key": "value"}));
}

#[test]
fn an_invalid_webhook_is_not_stored_and_a_stored_one_follows_its_failure_policy() {
    let selector = json!({"matchExpressions": [{"key": "team", "operator": "Is"}]});
    let mistakes = [("objectSelector", selector), ("timeoutSeconds", json!(-1))];
    for (kind, (field, value)) in [MUTATING, VALIDATING].into_iter().zip(mistakes) {
        run_with_webhooks(answer, |cluster, ca_bundle| async move {
            register(&cluster, kind, &ca_bundle, "/allow", json!({})).await;
            let target = format!("{CONFIGURATIONS}/{kind}/hook-allow");
            let mut invalid = cluster.get(&target).await;
            invalid["webhooks"][0][field] = value.clone();
            assert_eq!(cluster.json("PUT", &target, invalid).await.0, 422);

            let key = format!("/registry/{kind}/hook-allow");
            cluster.change_stored(&key, |stored| stored["webhooks"][0][field] = value).await;
            let (code, status) = cluster.json("POST", CONFIG_MAPS, config_map("a")).await;
            let why = "Internal error occurred: invalid webhook \"hook.example.com\"";
            assert!(code == 500 && status["message"].as_str().unwrap().starts_with(why), "{status}");
            cluster.post(PODS, pod("not-selected")).await;

            cluster
                .change_stored(&key, |stored| stored["webhooks"][0]["failurePolicy"] = json!("Ignore"))
                .await;
            cluster.post(CONFIG_MAPS, config_map("a")).await;
        });
    }
}

#[test]
fn a_webhook_changes_an_object() {
    check(MUTATING, "/add", json!({}), 201, json!({"key": "value", "added": "CREATE"}));
}

#[test]
fn a_webhook_that_changes_its_own_trigger_is_called_once() {
    for policy in ["Never", "IfNeeded"] {
        let expected = json!({"key": "value", "count": "I"});
        check(MUTATING, "/count", json!({"reinvocationPolicy": policy}), 201, expected);
    }
}

#[test]
fn webhooks_that_change_the_same_object_are_called_twice() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        for path in ["/count", "/count/more"] {
            register(&cluster, MUTATING, &ca_bundle, path, json!({"reinvocationPolicy": "IfNeeded"})).await;
        }
        assert_eq!(cluster.post(CONFIG_MAPS, config_map("a")).await["data"]["count"], "IIII");
    });
}

#[test]
fn a_patch_that_does_not_apply_is_an_error() {
    let why = "add operation does not apply: doc is missing path: \"/spec/none\": missing value";
    let expected = json!(format!("Internal error occurred: {why}"));
    check(MUTATING, "/misplace", json!({"failurePolicy": "Ignore"}), 500, expected);
}

#[test]
fn broken_patches_are_errors_and_store_nothing() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        register(&cluster, MUTATING, &ca_bundle, "/patch", json!({})).await;
        let deep = "[".repeat(100_000);
        let patches = [
            "{",
            "{}",
            &deep,
            r#"[{"op": "explode", "path": "/data"}]"#,
            r#"[{"op": "add", "path": "data", "value": 1}]"#,
            r#"[{"op": "replace", "path": "", "value": 1}]"#,
            r#"[{"op": "replace", "path": "/metadata", "value": []}]"#,
            r#"[{"op": "move", "from": "/data", "path": "/data/inner"}]"#,
        ];
        for patch in patches.map(|patch| BASE64_STANDARD.encode(patch)).into_iter().chain(["%".to_owned()]) {
            let object = json!({"metadata": {"name": "a"}, "data": {"key": patch}});
            let (code, status) = cluster.json("POST", CONFIG_MAPS, object).await;
            assert_eq!((code, &status["kind"]), (500, &json!("Status")), "{patch:.80}: {status}");
        }
        assert_eq!(cluster.get(CONFIG_MAPS).await["items"], json!([]));
    });
}

#[test]
fn the_failure_policy_decides_about_an_outage() {
    let mut closed = client_config("", "/x");
    closed["service"]["port"] = json!(444);
    let url = "https://hook.default.svc:444/x?timeout=10s";
    let why = format!(
        "failed to call webhook: Post \"{url}\": dial tcp 10.96.0.50:444: connect: connection refused"
    );
    check(VALIDATING, "/x", json!({"clientConfig": closed}), 500, failed(&why));
    check(
        VALIDATING,
        "/x",
        json!({"clientConfig": closed, "failurePolicy": "Ignore"}),
        201,
        json!({"key": "value"}),
    );
    let local = json!({"url": "https://127.0.0.1:9443/x"});
    let why = "failed to call webhook: Post \"https://127.0.0.1:9443/x?timeout=10s\": dial tcp 127.0.0.1:9443: connect: connection refused";
    check(VALIDATING, "/x", json!({"clientConfig": local}), 500, failed(why));
}

#[test]
fn slow_large_and_invalid_responses_are_errors() {
    let post = |path: &str, timeout: u8, why: &str| {
        failed(&format!(
            "failed to call webhook: Post \"https://hook.default.svc:443{path}?timeout={timeout}s\": {why}"
        ))
    };
    check(
        VALIDATING,
        "/slow",
        json!({"timeoutSeconds": 1}),
        500,
        post("/slow", 1, "context deadline exceeded"),
    );
    check(VALIDATING, "/slow", json!({}), 201, json!({"key": "value"}));
    let why = "the response has more than 33554432 bytes";
    check(VALIDATING, "/large", json!({}), 500, post("/large", 10, why));
    let why = "failed to call webhook: an error on the server (\"out of order\") has prevented the request from succeeding";
    check(VALIDATING, "/broken", json!({}), 500, failed(why));
}

#[test]
fn a_webhook_needs_a_trusted_certificate() {
    let why = "tls: failed to verify certificate: x509: certificate signed by unknown authority";
    let url = "https://hook.default.svc:443/x?timeout=10s";
    let why = failed(&format!("failed to call webhook: Post \"{url}\": {why}"));
    check(VALIDATING, "/x", json!({"clientConfig": client_config("", "/x")}), 500, why);
}

#[test]
fn selectors_and_conditions_exclude_requests() {
    let passes = |more: Value| check(VALIDATING, "/deny", more, 201, json!({"key": "value"}));
    passes(json!({"namespaceSelector": {"matchLabels": {"a": "b"}}}));
    passes(json!({"objectSelector": {"matchLabels": {"a": "b"}}}));
    passes(json!({"matchConditions": [{"name": "other", "expression": "object.metadata.name != 'a'"}]}));
}

#[test]
fn invalid_match_conditions_are_refused() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        let webhook = json!({
            "name": "hook.example.com", "clientConfig": client_config(&ca_bundle, "/x"), "sideEffects": "None",
            "admissionReviewVersions": ["v1"], "matchConditions": [{"name": "a", "expression": "... [] bad"}],
        });
        let configuration = json!({"metadata": {"name": "a"}, "webhooks": [webhook]});
        let (code, status) =
            cluster.json("POST", &format!("{CONFIGURATIONS}/{VALIDATING}"), configuration).await;
        let message = status["message"].as_str().unwrap();
        assert!(code == 422 && message.contains("compilation failed: ERROR: <input>:1:"), "{status}");
    });
}

#[test]
fn clients_get_the_warnings_of_webhooks() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        register(&cluster, VALIDATING, &ca_bundle, "/allow", json!({})).await;
        register(
            &cluster,
            VALIDATING,
            &ca_bundle,
            "/deny",
            json!({"objectSelector": {"matchLabels": {"a": "b"}}}),
        )
        .await;
        let mut labelled = config_map("b");
        labelled["metadata"]["labels"] = json!({"a": "b"});
        for (object, code) in [(config_map("a"), 201), (labelled, 400)] {
            let response = cluster.send("POST", CONFIG_MAPS, &[], object.to_string()).await;
            let warning = response.headers()["warning"].to_str().unwrap();
            assert_eq!((response.status().as_u16(), warning), (code, "299 - \"look out\""));
        }
    });
}

#[test]
fn a_dry_run_needs_a_webhook_without_side_effects() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        register(&cluster, MUTATING, &ca_bundle, "/add", json!({})).await;
        let (code, object) =
            cluster.json("POST", &format!("{CONFIG_MAPS}?dryRun=All"), config_map("a")).await;
        assert_eq!((code, &object["data"]["added"]), (201, &json!("CREATE")));
    });
}

#[test]
fn deletions_are_reviewed_but_not_those_of_configurations() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let rule =
            json!({"operations": ["DELETE"], "apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"]});
        for kind in [MUTATING, VALIDATING] {
            register(&cluster, kind, &ca_bundle, "/deny", json!({"rules": [rule]})).await;
            let why = "admission webhook \"hook.example.com\" denied the request: not today";
            cluster.refused("DELETE", &format!("{CONFIG_MAPS}/a"), Value::Null, 400, why).await;
            let (code, _) =
                cluster.json("DELETE", &format!("{CONFIGURATIONS}/{kind}/hook-deny"), Value::Null).await;
            assert_eq!(code, 200);
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        let (code, _) = cluster.json("DELETE", &format!("{CONFIG_MAPS}/a"), Value::Null).await;
        assert_eq!(code, 200);
    });
}

#[test]
fn a_rule_also_selects_other_versions_of_a_resource() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        let rule = json!({"operations": ["CREATE"], "apiGroups": ["autoscaling"], "apiVersions": ["v1"], "resources": ["*"]});
        register(&cluster, VALIDATING, &ca_bundle, "/name", json!({"rules": [rule]})).await;
        let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
        let autoscaler =
            json!({"metadata": {"name": "web"}, "spec": {"maxReplicas": 3, "scaleTargetRef": target}});
        let path = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
        let why = "admission webhook \"hook.example.com\" denied the request: v1";
        cluster.refused("POST", path, autoscaler, 400, why).await;
    });
}
