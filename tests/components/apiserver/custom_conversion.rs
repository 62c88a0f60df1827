//! Conversion webhooks of custom resources: `port` in version `v1` is a number, and a text in `v2`.

use super::custom::defined;
use super::webhook_server::{client_config, run_with_webhooks};
use super::*;

fn of(version: &str) -> String {
    format!("/apis/example.com/{version}/namespaces/default/gates")
}

fn answer(path: &str, request: &Value) -> Value {
    let to = &request["desiredAPIVersion"];
    let mut objects = request["objects"].clone();
    for object in objects.as_array_mut().unwrap() {
        assert_ne!(object["apiVersion"], *to);
        object["apiVersion"] = to.clone();
        object["port"] = match &object["port"] {
            Value::String(text) => json!(text.parse::<i64>().unwrap()),
            number => json!(number.to_string()),
        };
        if path == "/rename" {
            object["metadata"]["name"] = json!("other");
        }
    }
    json!({"convertedObjects": objects, "result": {"status": "Success"}})
}

fn definition(ca_bundle: &str, path: &str) -> Value {
    let version = |name: &str, of: &str| {
        let schema = json!({"type": "object", "properties": {"port": {"type": of}}});
        json!({"name": name, "served": true, "storage": name == "v1", "schema": {"openAPIV3Schema": schema}, "selectableFields": [{"jsonPath": ".port"}]})
    };
    let webhook = json!({"clientConfig": client_config(ca_bundle, path), "conversionReviewVersions": ["v1"]});
    json!({"metadata": {"name": "gates.example.com"}, "spec": {
        "group": "example.com", "scope": "Namespaced", "names": {"plural": "gates", "kind": "Gate"},
        "versions": [version("v1", "integer"), version("v2", "string")],
        "conversion": {"strategy": "Webhook", "webhook": webhook}}})
}

fn gate(name: &str, port: Value) -> Value {
    json!({"kind": "Gate", "metadata": {"name": name}, "port": port})
}

#[test]
fn objects_are_converted_when_they_are_read_and_written() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        defined(&cluster, definition(&ca_bundle, "/convert")).await;
        let mut events = cluster.watch(&format!("{}?watch=true&fieldSelector=port=80", of("v2"))).await;
        assert_eq!(cluster.post(&of("v2"), gate("a", json!("80"))).await["port"], "80");
        cluster.post(&of("v1"), gate("b", json!(81))).await;
        let stored = cluster.stored("/registry/example.com/gates/default/a").await;
        let stored: Value = serde_json::from_slice(&stored.value).unwrap();
        assert_eq!((&stored["apiVersion"], &stored["port"]), (&json!("example.com/v1"), &json!(80)));
        assert_eq!(cluster.get(&format!("{}/b", of("v2"))).await["port"], "81");
        let ports = |list: Value| {
            list["items"].as_array().unwrap().iter().map(|item| item["port"].clone()).collect::<Vec<Value>>()
        };
        assert_eq!(ports(cluster.get(&of("v1")).await), [80, 81]);
        assert_eq!(ports(cluster.get(&of("v2")).await), ["80", "81"]);
        assert_eq!(ports(cluster.get(&format!("{}?limit=1", of("v2"))).await), ["80"]);
        let event = events.next().await.unwrap();
        assert_eq!((&event["type"], &event["object"]["port"]), (&json!("ADDED"), &json!("80")), "{event}");
        let merge = [("content-type", "application/merge-patch+json")];
        let patched = cluster
            .send("PATCH", &format!("{}/a", of("v2")), &merge, json!({"port": "82"}).to_string())
            .await;
        assert_eq!(body_json(patched)["port"], "82");
        assert_eq!(events.line().await, "DELETED a");
        assert_eq!(cluster.get(&format!("{}/a", of("v1"))).await["port"], 82);
    });
}

#[test]
fn a_webhook_cannot_rename_objects() {
    run_with_webhooks(answer, |cluster, ca_bundle| async move {
        defined(&cluster, definition(&ca_bundle, "/rename")).await;
        let why = "conversion webhook for example.com/v2, Kind=Gate returned invalid converted object at index 0: must have the same name: a != other";
        cluster.refused("POST", &of("v2"), gate("a", json!("80")), 500, why).await;
    });
}

#[test]
fn a_conversion_webhook_needs_an_address() {
    run_with_webhooks(answer, |cluster, _| async move {
        let mut definition = definition("", "/convert");
        definition["spec"]["conversion"]["webhook"] = json!({});
        let (code, status) = cluster.json("POST", DEFINITIONS, definition).await;
        let message = status["message"].as_str().unwrap();
        assert!(code == 422 && message.contains("required when strategy is set to Webhook"), "{status}");
    });
}
