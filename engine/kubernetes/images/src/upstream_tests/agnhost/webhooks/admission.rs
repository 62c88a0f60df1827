//! The admission webhooks of agnhost.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use super::{Answer, Webhook};

const WEBHOOKS: [(&str, Webhook); 11] = [
    ("/always-allow-delay-5s", |_| Answer::After(Duration::from_secs(5), json!({"allowed": true}))),
    ("/always-deny", |_| denied("this webhook denies all requests")),
    ("/add-label", add_label),
    ("/configmaps", |request| check_data(request, "configmap")),
    ("/crd", check_definition),
    ("/custom-resource", |request| check_data(request, "custom resource")),
    ("/mutating-configmaps", mutate_data),
    ("/mutating-custom-resource", mutate_data),
    ("/mutating-pods", add_init_container),
    ("/pods", check_pod),
    ("/pods/attach", check_attachment),
];

/// The label, and the key in the data, that decide what a webhook does.
const MARK: &str = "webhook-e2e-test";

pub(crate) fn webhook_at(path: &str) -> Option<Webhook> {
    WEBHOOKS.iter().find(|(own, _)| *own == path).map(|(_, webhook)| *webhook)
}

fn allowed() -> Answer {
    Answer::After(Duration::ZERO, json!({"allowed": true}))
}

fn denied(message: &str) -> Answer {
    Answer::After(Duration::ZERO, json!({"allowed": false, "status": {"message": message}}))
}

/// Allows the request, and changes the object with one operation.
fn patched(operation: &str, path: &str, value: Value) -> Answer {
    let patch = json!([{"op": operation, "path": path, "value": value}]).to_string();
    let response = json!({"allowed": true, "patchType": "JSONPatch", "patch": BASE64_STANDARD.encode(patch)});
    Answer::After(Duration::ZERO, response)
}

fn add_label(request: &Value) -> Answer {
    let labels = &request["object"]["metadata"]["labels"];
    match (labels.as_object().is_none_or(serde_json::Map::is_empty), labels["added-label"].as_str()) {
        (true, _) => patched("add", "/metadata/labels", json!({"added-label": "yes"})),
        (_, Some("yes")) => allowed(),
        _ => patched("add", "/metadata/labels/added-label", json!("yes")),
    }
}

/// Refuses to write an object marked `webhook-disallow`, and to delete one marked `webhook-nondeletable`.
fn check_data(request: &Value, kind: &str) -> Answer {
    let is_deletion = request["operation"] == "DELETE";
    let object = if is_deletion { &request["oldObject"] } else { &request["object"] };
    let key_and_value = "unwanted key and value";
    match object["data"][MARK].as_str() {
        Some("webhook-disallow") if !is_deletion && kind == "configmap" => {
            denied(&format!("the {kind} contains {key_and_value}"))
        }
        Some("webhook-disallow") if !is_deletion => denied(&format!("the {kind} contains unwanted data")),
        Some("webhook-nondeletable") if is_deletion => {
            denied(&format!("the {kind} cannot be deleted because it contains {key_and_value}"))
        }
        _ => allowed(),
    }
}

/// Adds `mutation-stage-1`, or `mutation-stage-2` if the first one is there.
fn mutate_data(request: &Value) -> Answer {
    let data = &request["object"]["data"];
    if data["mutation-stage-1"] == "yes" {
        patched("add", "/data/mutation-stage-2", json!("yes"))
    } else if data["mutation-start"] == "yes" {
        patched("add", "/data/mutation-stage-1", json!("yes"))
    } else {
        allowed()
    }
}

fn check_definition(request: &Value) -> Answer {
    match request["object"]["metadata"]["labels"][MARK].as_str() {
        Some("webhook-disallow") => denied("the crd contains unwanted label"),
        _ => allowed(),
    }
}

fn check_pod(request: &Value) -> Answer {
    let pod = &request["object"];
    let mut reasons = Vec::new();
    match pod["metadata"]["labels"][MARK].as_str() {
        Some("wait-forever") => return Answer::Never,
        Some("webhook-disallow") => reasons.push("the pod contains unwanted label;"),
        _ => {}
    }
    let mut containers = pod["spec"]["containers"].as_array().into_iter().flatten();
    if containers.any(|own| own["name"].as_str().is_some_and(|name| name.contains("webhook-disallow"))) {
        reasons.push("the pod contains unwanted container name;");
    }
    if reasons.is_empty() { allowed() } else { denied(&reasons.join(" ")) }
}

fn check_attachment(request: &Value) -> Answer {
    let options = &request["object"];
    let is_refused = request["name"] == "to-be-attached-pod"
        && options["stdin"] == true
        && options["container"] == "container1";
    if is_refused { denied("attaching to pod 'to-be-attached-pod' is not allowed") } else { allowed() }
}

fn add_init_container(request: &Value) -> Answer {
    const NAME: &str = "webhook-added-init-container";
    let pod = &request["object"];
    let mut containers = pod["spec"]["initContainers"].as_array().into_iter().flatten();
    if pod["metadata"]["name"] != "webhook-to-be-mutated" || containers.any(|own| own["name"] == NAME) {
        return allowed();
    }
    let container = json!({"name": NAME, "image": "webhook-added-image", "resources": {}});
    patched("add", "/spec/initContainers", json!([container]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(path: &str, request: Value, expected: Answer) {
        assert_eq!(webhook_at(path).unwrap()(&request), expected);
    }

    #[test]
    fn webhooks_decide_by_marks() {
        let data = |value: &str| json!({"data": {MARK: value}});
        check("/configmaps", json!({"object": data("fine")}), allowed());
        let why = "the configmap contains unwanted key and value";
        check("/configmaps", json!({"object": data("webhook-disallow")}), denied(why));
        let why = "the custom resource cannot be deleted because it contains unwanted key and value";
        let deletion = json!({"operation": "DELETE", "oldObject": data("webhook-nondeletable")});
        check("/custom-resource", deletion, denied(why));
        let hanging = json!({"object": {"metadata": {"labels": {MARK: "wait-forever"}}}});
        check("/pods", hanging, Answer::Never);
    }

    #[test]
    fn data_is_mutated_in_two_stages() {
        let first = json!({"object": {"data": {"mutation-start": "yes"}}});
        check("/mutating-configmaps", first, patched("add", "/data/mutation-stage-1", json!("yes")));
        let second = json!({"object": {"data": {"mutation-start": "yes", "mutation-stage-1": "yes"}}});
        check("/mutating-configmaps", second, patched("add", "/data/mutation-stage-2", json!("yes")));
    }
}
