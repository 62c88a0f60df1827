//! RuntimeClass: copies the overhead, the node selector and the tolerations of a pod's runtime class to the pod.
//! Counterpart: `plugin/pkg/admission/runtimeclass`.

use std::sync::Arc;

use labkit_api::json::{items_of, list, text};
use labkit_api::pod_amounts;
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::pods;
use labkit_kinds::groups::node::runtime_classes;
use serde_json::{Map, Value, json};

use super::plugin::{Attributes, Plugin};
use super::refusal::Refusal;

#[derive(Debug)]
pub(super) struct RuntimeClass;

#[async_trait::async_trait]
impl Plugin for RuntimeClass {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&pods::KIND)
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(pod) = object else { return Ok(()) };
        let Some(class) = class_of(attributes, pod).await? else { return Ok(()) };
        apply(&class, pod).map_err(|why| attributes.forbidden(Some(pod), &why))
    }

    /// Checks the overhead again, because webhooks can change it.
    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some(pod) = object else { return Ok(()) };
        let class = class_of(attributes, pod).await?;
        let overhead = class.as_ref().and_then(|class| class.at(&["overhead"]));
        let why = match (overhead, pod.at(&["spec", "overhead"])) {
            (Some(overhead), own)
                if pod_amounts::parse(overhead.get("podFixed")) != pod_amounts::parse(own) =>
            {
                MISMATCH
            }
            (None, Some(_)) => {
                "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead"
            }
            _ => return Ok(()),
        };
        Err(attributes.forbidden(Some(pod), why))
    }
}

const MISMATCH: &str = "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";

/// Returns the class that the pod names, or an error if it does not exist.
async fn class_of(attributes: &Attributes<'_>, pod: &Object) -> Result<Option<Arc<Object>>, Status> {
    let Some(name) = pod.str_at(&["spec", "runtimeClassName"]) else { return Ok(None) };
    match attributes.registry().get_latest(&runtime_classes::KIND, name).await? {
        Some(class) => Ok(Some(class.object())),
        None => Err(attributes.refuse(Some(pod), Refusal::MissingRuntimeClass { name: name.to_owned() })),
    }
}

fn apply(class: &Object, pod: &mut Object) -> Result<(), String> {
    let Some(spec) = pod.rest.get_mut("spec").and_then(Value::as_object_mut) else { return Ok(()) };
    if let Some(overhead) = class.at(&["overhead", "podFixed"]) {
        let own = pod_amounts::parse(spec.get("overhead"));
        if !own.is_empty() && own != pod_amounts::parse(Some(overhead)) {
            return Err(MISMATCH.to_owned());
        }
        spec.insert("overhead".to_owned(), overhead.clone());
    }
    let Some(scheduling) = class.at(&["scheduling"]) else { return Ok(()) };
    if let Some(selector) = scheduling.get("nodeSelector").and_then(Value::as_object) {
        add_node_selector(spec, selector)?;
    }
    let tolerations = items_of(spec.get("tolerations")).iter();
    let all: Vec<&Value> = tolerations.chain(list(scheduling, "tolerations")).collect();
    let merged: Vec<Value> = merge_tolerations(&all).into_iter().cloned().collect();
    if !merged.is_empty() {
        spec.insert("tolerations".to_owned(), Value::Array(merged));
    }
    Ok(())
}

fn add_node_selector(spec: &mut Map<String, Value>, selector: &Map<String, Value>) -> Result<(), String> {
    let own = spec.entry("nodeSelector").or_insert_with(|| json!({}));
    let Some(own) = own.as_object_mut() else { return Ok(()) };
    for (label, value) in selector {
        if let Some(other) = own.get(label).filter(|other| *other != value) {
            let shown = |value: &Value| value.as_str().unwrap_or_default().to_owned();
            return Err(format!(
                "conflict: runtimeClass.scheduling.nodeSelector[{label}] = {}; pod.spec.nodeSelector[{label}] = {}",
                shown(value),
                shown(other)
            ));
        }
        own.insert(label.clone(), value.clone());
    }
    Ok(())
}

/// Drops tolerations that another one includes. Of equal ones, the first stays.
fn merge_tolerations<'a>(all: &[&'a Value]) -> Vec<&'a Value> {
    let mut merged: Vec<&Value> = Vec::new();
    for (index, toleration) in all.iter().copied().enumerate() {
        let mut later = all[index + 1..].iter().copied().filter(|other| *other != toleration);
        let is_included = merged.iter().any(|other| includes(other, toleration))
            || later.any(|other| includes(other, toleration));
        if !is_included {
            merged.push(toleration);
        }
    }
    merged
}

/// Whether `wide` tolerates every taint that `narrow` tolerates.
fn includes(wide: &Value, narrow: &Value) -> bool {
    let [wide_operator, narrow_operator] = [wide, narrow].map(|toleration| text(toleration, "operator"));
    let has_key =
        text(wide, "key") == text(narrow, "key") || text(wide, "key").is_empty() && wide_operator == "Exists";
    let has_effect = text(wide, "effect").is_empty() || text(wide, "effect") == text(narrow, "effect");
    let seconds = |toleration: &Value| toleration.get("tolerationSeconds").and_then(Value::as_i64);
    let is_long_enough = text(wide, "effect") != "NoExecute"
        || seconds(wide).is_none_or(|wide| seconds(narrow).is_some_and(|narrow| narrow <= wide));
    let has_value = match wide_operator {
        "Exists" => true,
        "" | "Equal" => narrow_operator == "Equal" && text(wide, "value") == text(narrow, "value"),
        _ => false,
    };
    wide == narrow || has_key && has_effect && is_long_enough && has_value
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(spec: Value, expected: Result<Value, &str>) {
        let scheduling = json!({"nodeSelector": {"runtime": "gvisor"}, "tolerations": [{"key": "gvisor", "operator": "Exists"}]});
        let class = json!({"overhead": {"podFixed": {"cpu": "100m"}}, "scheduling": scheduling});
        let class = Object::from_value(class).unwrap();
        let mut pod = Object::from_value(json!({"spec": spec})).unwrap();
        let found = apply(&class, &mut pod).map(|()| pod.rest["spec"].clone());
        assert_eq!(found, expected.map_err(str::to_owned));
    }

    #[test]
    fn a_pod_gets_the_settings_of_its_class() {
        let tolerations = json!([{"key": "gvisor", "operator": "Exists"}]);
        check(
            json!({}),
            Ok(
                json!({"overhead": {"cpu": "100m"}, "nodeSelector": {"runtime": "gvisor"}, "tolerations": tolerations}),
            ),
        );
        let narrow = json!({"key": "gvisor", "operator": "Equal", "value": "a", "effect": "NoSchedule"});
        check(
            json!({"overhead": {"cpu": "0.1"}, "nodeSelector": {"disk": "ssd"}, "tolerations": [narrow]}),
            Ok(json!({
                "overhead": {"cpu": "100m"},
                "nodeSelector": {"disk": "ssd", "runtime": "gvisor"},
                "tolerations": tolerations,
            })),
        );
    }

    #[test]
    fn a_pod_must_not_contradict_its_class() {
        check(json!({"overhead": {"cpu": "1"}}), Err(MISMATCH));
        let why = "conflict: runtimeClass.scheduling.nodeSelector[runtime] = gvisor; pod.spec.nodeSelector[runtime] = runc";
        check(json!({"nodeSelector": {"runtime": "runc"}}), Err(why));
    }
}
