//! Malformed requests. The server must refuse them without a panic or a 500.

use labkit_sim::{Rng, Seed};
use rand::Rng as _;

use super::*;

fn seeds() -> Vec<(&'static str, Value)> {
    vec![
        (PODS, pod("a")),
        (DEPLOYMENTS, deployment("a")),
        (CONFIG_MAPS, config_map("a")),
        (
            "/api/v1/namespaces/default/services",
            json!({"metadata": {"name": "a"}, "spec": {"type": "NodePort", "ports": [{"port": 80, "name": "http"}, {"port": 81, "name": "b"}],
                "selector": {"app": "a"}, "clusterIP": "10.96.0.9"}}),
        ),
        (
            "/api/v1/nodes",
            json!({"metadata": {"name": "a"}, "spec": {"taints": [{"key": "a", "effect": "NoSchedule"}]}, "status": {
                "conditions": [{"type": "Ready", "status": "True"}], "addresses": [{"type": "InternalIP", "address": "10.0.0.1"}]}}),
        ),
        (
            "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
            json!({"metadata": {"name": "a"}, "addressType": "IPv4", "endpoints": [{"addresses": ["10.0.0.1"]}], "ports": [{"port": 80}]}),
        ),
        (
            "/apis/coordination.k8s.io/v1/namespaces/default/leases",
            json!({"metadata": {"name": "a"}, "spec": {"holderIdentity": "x", "leaseDurationSeconds": 15}}),
        ),
        (
            "/apis/events.k8s.io/v1/namespaces/default/events",
            json!({"metadata": {"name": "a"}, "note": "x", "regarding": {"kind": "Pod", "name": "p", "namespace": "default"}}),
        ),
        ("/api/v1/namespaces/default/secrets", json!({"metadata": {"name": "a"}, "stringData": {"a": "b"}})),
        ("/api/v1/namespaces", json!({"metadata": {"name": "a"}, "spec": {"finalizers": ["kubernetes"]}})),
    ]
}

/// Replaces a random part of the value by something unexpected.
fn corrupt(value: &mut Value, rng: &mut Rng) {
    let odd = [
        json!(null),
        json!(true),
        json!(-1),
        json!(1.5),
        json!(i64::MAX),
        json!(""),
        json!("../x"),
        json!("ü\u{0}"),
        json!([]),
        json!([null]),
        json!({}),
        json!({"a": {"b": [1]}}),
        json!("x".repeat(300)),
        json!([[]]),
        json!(["a", "a"]),
    ];
    let descend = rng.gen_bool(0.8);
    match value {
        Value::Object(fields) if descend && !fields.is_empty() => {
            let index = rng.gen_range(0..fields.len());
            let (_, field) = fields.iter_mut().nth(index).unwrap();
            corrupt(field, rng);
        }
        Value::Array(items) if descend && !items.is_empty() => {
            let index = rng.gen_range(0..items.len());
            corrupt(&mut items[index], rng);
        }
        value => *value = odd[rng.gen_range(0..odd.len())].clone(),
    }
}

#[test]
fn corrupt_objects_never_cause_a_server_error() {
    run_test(|cluster| async move {
        let mut rng = Seed(7).stream("hostile");
        for round in 0..400 {
            let (collection, object) = &seeds()[round % seeds().len()];
            let mut body = object.clone();
            for _ in 0..rng.gen_range(1..3) {
                corrupt(&mut body, &mut rng);
            }
            let (code, status) = cluster.json("POST", collection, body.clone()).await;
            assert!(matches!(code, 201 | 400 | 403 | 404 | 409 | 422), "{code} {status}\n{body}");
            let path = format!("{collection}/a");
            for method in ["PATCH", "PUT"] {
                let (code, status) = cluster.json(method, &path, body.clone()).await;
                assert!(
                    matches!(code, 200 | 400 | 403 | 404 | 409 | 422),
                    "{method} {code} {status}\n{body}"
                );
            }
            let accept = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")];
            assert_eq!(cluster.send("GET", collection, &accept, "").await.status(), 200, "{body}");
            let options = json!({"gracePeriodSeconds": 0});
            let (code, status) = cluster.json("DELETE", &path, options).await;
            assert!(matches!(code, 200 | 404), "{code} {status}");
        }
    });
}

#[test]
fn invalid_queries_are_refused() {
    run_test(|cluster| async move {
        for query in [
            "resourceVersion=x",
            "resourceVersion=-1",
            "limit=x",
            "limit=1&continue=%21",
            "labelSelector=a%3D%3D%3D",
            "fieldSelector=x",
            "watch=true&timeoutSeconds=x",
            "watch=true&resourceVersionMatch=Exact",
            "watch=true&sendInitialEvents=true",
            "fieldSelector=status.foo%3D1",
        ] {
            let (code, status) = cluster.json("GET", &format!("{PODS}?{query}"), Value::Null).await;
            assert!(matches!(code, 400 | 422), "{query}: {code} {status}");
        }
        for (method, query, code) in [
            ("POST", "dryRun=Some", 422),
            ("POST", "fieldValidation=x", 422),
            ("DELETE", "propagationPolicy=x", 422),
        ] {
            let target =
                if method == "POST" { format!("{PODS}?{query}") } else { format!("{PODS}/a?{query}") };
            let body = if method == "POST" { pod("a") } else { Value::Null };
            assert_eq!(cluster.json(method, &target, body).await.0, code, "{method} {query}");
        }
        for path in [
            "/api/v1/namespaces//pods",
            "/api/v1/namespaces/%2e%2e/pods/x",
            "/apis",
            "//",
            "/api/v1/namespaces/default/pods/a/b/c",
        ] {
            let code = cluster.send("GET", path, &[], "").await.status().as_u16();
            assert!(matches!(code, 200 | 404), "{path}: {code}");
        }
    });
}

const JSON: [(&str, &str); 1] = [("content-type", "application/json")];

/// Sends a request and returns the status code and the message.
async fn sent(
    cluster: &TestCluster,
    method: &str,
    target: &str,
    content_type: &str,
    body: impl Into<Bytes>,
) -> (u16, String) {
    let response = cluster.send(method, target, &[("content-type", content_type)], body).await;
    let code = response.status().as_u16();
    let status = body_json(response);
    (code, status["message"].as_str().unwrap_or_default().to_owned())
}

#[test]
fn ten_thousand_levels_are_refused_in_every_kind_of_body() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let object = format!("{{\"data\": {}1{}}}", "{\"a\":".repeat(10_000), "}".repeat(10_000));
        let list = format!("{}{}", "[".repeat(10_000), "]".repeat(10_000));
        let operations = format!("[{{\"op\": \"add\", \"path\": \"/data\", \"value\": {object}}}]");
        let target = format!("{CONFIG_MAPS}/a");
        for (method, target, content_type, body) in [
            ("POST", CONFIG_MAPS, "application/json", &object),
            ("POST", CONFIG_MAPS, "application/json", &list),
            ("POST", CONFIG_MAPS, "application/yaml", &object),
            ("POST", CONFIG_MAPS, "application/yaml", &list),
            ("PUT", &target, "application/json", &object),
            ("PATCH", &target, "application/merge-patch+json", &object),
            ("PATCH", &target, "application/strategic-merge-patch+json", &object),
            ("PATCH", &target, "application/json-patch+json", &operations),
            ("PATCH", &format!("{target}?fieldManager=x"), "application/apply-patch+yaml", &object),
            ("DELETE", &target, "application/json", &object),
        ] {
            let (code, message) = sent(&cluster, method, target, content_type, body.clone()).await;
            assert_eq!(code, 400, "{method} {content_type}: {message}");
        }
        assert_eq!(cluster.get(&target).await["data"]["key"], "value");
    });
}

#[test]
fn exponential_yaml_aliases_are_refused() {
    run_test(|cluster| async move {
        let mut yaml =
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\nx0: &x0 [lol, lol]\n".to_owned();
        for level in 1..40 {
            let inner = format!("*x{}", level - 1);
            yaml.push_str(&format!("x{level}: &x{level} [{}]\n", [inner.as_str(); 9].join(", ")));
        }
        let (code, message) = sent(&cluster, "POST", CONFIG_MAPS, "application/yaml", yaml.clone()).await;
        assert_eq!(code, 400, "{message}");
        let target = format!("{CONFIG_MAPS}/a?fieldManager=x");
        let (code, message) = sent(&cluster, "PATCH", &target, "application/apply-patch+yaml", yaml).await;
        assert_eq!(code, 400, "{message}");
    });
}

#[test]
fn errors_for_large_and_unsupported_bodies_match_upstream() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let target = format!("{CONFIG_MAPS}/a");
        let large = vec![b' '; 3 * 1024 * 1024 + 1];
        let too_large = (413, "Request entity too large: limit is 3145728".to_owned());
        for (method, target, content_type) in [
            ("POST", CONFIG_MAPS, "application/json"),
            ("PUT", &target, "application/yaml"),
            ("PATCH", &target, "application/merge-patch+json"),
            ("PATCH", &target, "application/json-patch+json"),
        ] {
            assert_eq!(
                sent(&cluster, method, target, content_type, large.clone()).await,
                too_large,
                "{content_type}"
            );
        }
        let unknown = "the body of the request was in an unknown format - accepted media types include: \
                       application/json, application/yaml, application/vnd.kubernetes.protobuf";
        for content_type in ["text/plain", "application/cbor", "application/jsonx", "/"] {
            let found = sent(&cluster, "POST", CONFIG_MAPS, content_type, "{}").await;
            assert_eq!(found, (415, unknown.to_owned()), "{content_type}");
        }
        assert_eq!(sent(&cluster, "PATCH", &target, "text/plain", "{}").await.0, 415);
    });
}

#[test]
fn invalid_utf8_and_invalid_names_are_handled() {
    run_test(|cluster| async move {
        // Like Go, the server replaces invalid UTF-8.
        let body = b"{\"metadata\": {\"name\": \"bytes\"}, \"data\": {\"key\": \"a\xffb\"}}";
        assert_eq!(cluster.send("POST", CONFIG_MAPS, &JSON, &body[..]).await.status(), 201);
        assert_eq!(cluster.get(&format!("{CONFIG_MAPS}/bytes")).await["data"]["key"], "a\u{fffd}b");
        let (code, _) =
            sent(&cluster, "POST", CONFIG_MAPS, "application/yaml", &b"metadata: {name: \xff}"[..]).await;
        assert_eq!(code, 400);
        for name in ["a\u{0}b", "../a", "a/b", "..", "\u{ad6d}", "a\nb", ""] {
            let (code, status) = cluster.json("POST", CONFIG_MAPS, json!({"metadata": {"name": name}})).await;
            assert_eq!(code, 422, "{name:?}: {status}");
        }
        for (name, code) in [
            ("a%00b", 404),
            ("%ff", 404),
            ("..%2f..%2fsecrets", 404),
            ("%2e%2e", 400),
            ("%2e", 400),
            ("a%25", 400),
            ("%", 400),
        ] {
            for method in ["GET", "DELETE", "PUT", "PATCH"] {
                let target = format!("{CONFIG_MAPS}/{name}");
                let (found, status) = cluster.json(method, &target, json!({"metadata": {}})).await;
                assert!(found == code || found == 405 || found == 400, "{method} {name}: {found} {status}");
            }
        }
        let message = "Name parameter invalid: \"..\": may not be '..'";
        cluster.refused("GET", &format!("{CONFIG_MAPS}/%2e%2e"), Value::Null, 400, message).await;
    });
}

#[test]
fn a_hundred_thousand_warnings_are_truncated() {
    run_test(|cluster| async move {
        let twice = "\"key\": \"value\", ".repeat(50_000);
        let body = format!("{{\"metadata\": {{\"name\": \"a\"}}, \"data\": {{{twice}\"key\": \"last\"}}}}");
        let response = cluster.send("POST", CONFIG_MAPS, &JSON, body).await;
        assert_eq!(response.status(), 201);
        let warnings: Vec<_> = response.headers().get_all("warning").iter().collect();
        assert_eq!(warnings[0], "299 - \"duplicate field \\\"data.key\\\"\"");
        assert!(warnings.len() <= 200, "{}", warnings.len());
        assert_eq!(cluster.get(&format!("{CONFIG_MAPS}/a")).await["data"]["key"], "last");
        let unknown: String = (0..50_000).map(|number| format!("\"unknown{number}\": 1, ")).collect();
        let body = format!("{{{unknown}\"metadata\": {{\"name\": \"b\"}}}}");
        let response = cluster.send("POST", CONFIG_MAPS, &JSON, body).await;
        let length: usize = response.headers().get_all("warning").iter().map(|warning| warning.len()).sum();
        assert!(response.status() == 201 && length < 10_000, "{length}");
    });
}

#[test]
fn objects_with_thirty_thousand_fields_are_fast() {
    run_test(|cluster| async move {
        let fields = |value: Value| -> Value {
            (0..30_000)
                .map(|number| (format!("key{number}"), value.clone()))
                .collect::<serde_json::Map<_, _>>()
                .into()
        };
        let full = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": fields(json!("v"))});
        let empty = json!({"data": fields(Value::Null)}).to_string();
        let target = format!("{CONFIG_MAPS}/a");
        for content_type in ["application/merge-patch+json", "application/strategic-merge-patch+json"] {
            cluster.post(CONFIG_MAPS, full.clone()).await;
            let response =
                cluster.send("PATCH", &target, &[("content-type", content_type)], empty.clone()).await;
            assert_eq!(response.status(), 200, "{content_type}");
            assert_eq!(cluster.get(&target).await.get("data").unwrap_or(&json!({})), &json!({}));
            cluster.json("DELETE", &target, Value::Null).await;
        }
        let apply = [("content-type", "application/apply-patch+yaml")];
        let applied = format!("{target}?fieldManager=x");
        assert_eq!(cluster.send("PATCH", &applied, &apply, full.to_string()).await.status(), 201);
        let nothing = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}}).to_string();
        assert_eq!(cluster.send("PATCH", &applied, &apply, nothing).await.status(), 200);
        assert_eq!(cluster.get(&target).await.get("data").unwrap_or(&json!({})), &json!({}));
    });
}

#[test]
fn huge_selectors_are_fast() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        let many = |term: &str, count: usize| vec![term; count].join(",");
        for (selector, code) in [
            (many("app!=x", 5_000), 200),
            (many("!x", 10_000), 200),
            (format!("app in ({})", many("x", 20_000)), 200),
            ("(".repeat(30_000), 400),
            (format!("app in ({}", "(".repeat(10_000)), 400),
            (",".repeat(30_000), 400),
            ("=".repeat(30_000), 400),
            (format!("{}=b", "a".repeat(30_000)), 400),
            ("a b c".to_owned(), 400),
            ("\u{0}".to_owned(), 400),
        ] {
            let text = percent_encoding::utf8_percent_encode(&selector, percent_encoding::NON_ALPHANUMERIC);
            if text.to_string().len() > 60_000 {
                // HTTP limits the URL to 64 KiB, so longer selectors are tested with the parser alone.
                let parsed = labkit_api::LabelSelector::parse(&selector);
                assert_eq!(parsed.is_ok(), code == 200, "{}", &selector[..20]);
                continue;
            }
            let (found, status) =
                cluster.json("GET", &format!("{PODS}?labelSelector={text}"), Value::Null).await;
            assert_eq!(found, code, "{}: {}", &selector[..selector.len().min(20)], status["message"]);
        }
    });
}

#[test]
fn ten_thousand_watches_share_encoded_events() {
    run_test(|cluster| async move {
        let mut watches = Vec::new();
        for _ in 0..10_000 {
            watches.push(cluster.watch(&format!("{CONFIG_MAPS}?watch=true")).await);
        }
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let mut events = Vec::new();
        for watch in &mut watches {
            events.push(watch.chunk().await.unwrap().bytes);
        }
        assert!(events.iter().all(|bytes| bytes.as_ptr() == events[0].as_ptr()), "one event is kept once");
        // A client that does not read must not slow down the others.
        for change in 0..100 {
            cluster.patch(&format!("{CONFIG_MAPS}/a"), json!({"data": {"key": change.to_string()}})).await;
            assert_eq!(watches[0].line().await, "MODIFIED a");
        }
    });
}
