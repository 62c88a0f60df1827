//! Priority: sets a pod's `priority` to the value of its PriorityClass. Counterpart: `plugin/pkg/admission/priority`.

use std::sync::Arc;

use labkit_api::{Object, Status};
use labkit_kinds::groups::core::pods;
use labkit_kinds::groups::scheduling::priority_classes;
use serde_json::{Value, json};

use super::plugin::{Attributes, Operation, Plugin};
use super::refusal::Refusal;
use crate::registry::Registry;

#[derive(Debug)]
pub(super) struct Priority;

#[async_trait::async_trait]
impl Plugin for Priority {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.writes(&pods::KIND) && attributes.operation != Operation::Delete
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(pod) = object else { return Ok(()) };
        if let Some(old) = attributes.old {
            keep_priority(pod, old);
            return Ok(());
        }
        let class = class_of(attributes.registry(), pod).await?;
        let name = pod.str_at(&["spec", "priorityClassName"]).unwrap_or_default();
        if class.is_none() && !name.is_empty() && priority_classes::system_value(name).is_none() {
            return Err(attributes.refuse(Some(pod), Refusal::MissingPriorityClass { name: name.to_owned() }));
        }
        resolve(pod, class.as_deref()).map_err(|why| attributes.forbidden(Some(pod), &why))
    }
}

/// If an update omits these fields, they keep their values.
fn keep_priority(pod: &mut Object, old: &Object) {
    for name in ["priority", "preemptionPolicy"] {
        if let (None, Some(given)) = (pod.at(&["spec", name]), old.at(&["spec", name])) {
            pod.set_at(&["spec", name], given.clone());
        }
    }
}

/// Returns the class that the pod names, else the global default with the lowest value. The global default is used only
/// while the cache of PriorityClasses runs.
async fn class_of(registry: &Registry, pod: &Object) -> Result<Option<Arc<Object>>, Status> {
    let classes = &priority_classes::KIND;
    let name = pod.str_at(&["spec", "priorityClassName"]).unwrap_or_default();
    if !name.is_empty() {
        return Ok(registry.get_latest(classes, name).await?.map(|class| class.object()));
    }
    if !registry.cache(classes).is_running() {
        return Ok(None);
    }
    let (all, ..) = registry.synced_cache(classes).await.snapshot("");
    let all = all.into_iter().map(|class| class.object());
    let defaults = all.filter(|class| class.at(&["globalDefault"]) == Some(&json!(true)));
    Ok(defaults.min_by_key(|class| class.i64_at(&["value"])))
}

/// Sets the pod's priority. The two system classes are valid even if they are not stored.
fn resolve(pod: &mut Object, class: Option<&Object>) -> Result<(), String> {
    let Some(spec) = pod.rest.get_mut("spec").and_then(Value::as_object_mut) else { return Ok(()) };
    let asked = spec.get("priorityClassName").and_then(Value::as_str).unwrap_or_default();
    let priority: i64 = match class {
        Some(class) => class.i64_at(&["value"]).unwrap_or_default(),
        None => priority_classes::system_value(asked).unwrap_or_default(),
    };
    if let Some(class) = class {
        spec.insert("priorityClassName".to_owned(), json!(class.metadata.name));
    }
    if spec.get("priority").and_then(Value::as_i64).is_some_and(|given| given != priority) {
        let given = &spec["priority"];
        return Err(format!(
            "the integer value of priority ({given}) must not be provided in pod spec; priority admission controller \
             computed {priority} from the given PriorityClass name"
        ));
    }
    spec.insert("priority".to_owned(), json!(priority));
    let policy = class.and_then(|class| class.str_at(&["preemptionPolicy"]));
    spec.entry("preemptionPolicy").or_insert(json!(policy.unwrap_or("PreemptLowerPriority")));
    Ok(())
}
