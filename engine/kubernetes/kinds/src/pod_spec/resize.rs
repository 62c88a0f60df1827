//! The subresource `resize`: new requests and limits for the containers of a running pod. Counterparts:
//! `dropNonResizeUpdates`, `ValidatePodResize`.

use labkit_api::StatusCause;
use labkit_api::json::{items_mut, list, text};
use labkit_api::pod_amounts::qos_class;
use serde_json::{Value, json};

use crate::validation::field;

/// The fields of a container that a resize can change.
const FIELDS: [&str; 2] = ["resources", "resizePolicy"];
/// The resources that can change.
const RESIZABLE: [&str; 2] = ["cpu", "memory"];

/// Returns the old spec with the resources and resize policies of the new one.
pub(crate) fn resized_spec(new: &Value, old: &Value) -> Value {
    let mut spec = old.clone();
    if let Some(own) = new.get("resources") {
        spec["resources"] = own.clone();
    }
    for containers in ["containers", "initContainers"] {
        for container in items_mut(spec.get_mut(containers)) {
            let name = text(container, "name").to_owned();
            let after = list(new, containers).iter().find(|after| text(after, "name") == name);
            let (Some(after), Some(fields)) = (after, container.as_object_mut()) else { continue };
            for field in FIELDS {
                match after.get(field) {
                    Some(value) => drop(fields.insert(field.to_owned(), value.clone())),
                    None => drop(fields.shift_remove(field)),
                }
            }
        }
    }
    spec
}

/// Validates the change from one spec to another. Both have the same containers.
pub(crate) fn validate(new: &Value, old: &Value) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    if qos_class(new) != qos_class(old) {
        let why = "Pod QOS Class may not change as a result of resizing";
        errors.push(field::invalid("spec", qos_class(old), why));
    }
    errors.extend(validate_removal(&new["resources"], &old["resources"], "spec.resources"));
    for containers in ["initContainers", "containers"] {
        for (index, (after, before)) in list(new, containers).iter().zip(list(old, containers)).enumerate() {
            let path = format!("spec.{containers}[{index}].resources");
            let is_resizable = containers == "containers" || text(before, "restartPolicy") == "Always";
            let (after, before) = (&after["resources"], &before["resources"]);
            if !is_resizable {
                let why = "resources for non-sidecar init containers are immutable";
                errors.extend((after != before).then(|| field::forbidden(path, why)));
                continue;
            }
            errors.extend(validate_removal(after, before, &path));
            if without_resizable(after) != without_resizable(before) {
                errors.push(field::forbidden("spec", "only cpu and memory resources are mutable"));
            }
        }
    }
    errors
}

/// A resize can change requests and limits, and add them, but not remove them.
fn validate_removal(new: &Value, old: &Value, path: &str) -> Vec<StatusCause> {
    let is_removed = |amounts: &str| {
        let before = old[amounts].as_object().into_iter().flatten().map(|(name, _)| name);
        before.into_iter().any(|name| new[amounts].get(name).is_none())
    };
    let removed = ["requests", "limits"].into_iter().filter(|amounts| is_removed(amounts));
    removed
        .map(|amounts| {
            field::forbidden(format!("{path}.{amounts}"), &format!("resource {amounts} cannot be removed"))
        })
        .collect()
}

/// Returns the resources that cannot change.
fn without_resizable(resources: &Value) -> Value {
    let fixed = |amounts: &str| -> Value {
        let all = resources[amounts].as_object().into_iter().flatten();
        all.filter(|(name, _)| !RESIZABLE.contains(&name.as_str()))
            .map(|(name, value)| (name.clone(), value.clone()))
            .collect()
    };
    json!([fixed("requests"), fixed("limits"), resources["claims"]])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(old: Value, new: Value, expected: &[&str]) {
        let spec = |resources: Value| json!({"containers": [{"name": "c", "image": "nginx", "resources": resources}]});
        field::check(validate(&spec(new), &spec(old)), expected);
    }

    #[test]
    fn only_cpu_and_memory_change() {
        let requests = |cpu: &str| json!({"requests": {"cpu": cpu}});
        check(requests("1"), requests("2"), &[]);
        check(requests("1"), json!({"requests": {"cpu": "1", "memory": "1Gi"}}), &[]);
        check(
            requests("1"),
            json!({"requests": {"cpu": "1", "ephemeral-storage": "1Gi"}}),
            &["spec: Forbidden: only cpu and memory resources are mutable"],
        );
        check(
            json!({"requests": {"cpu": "1", "memory": "1Gi"}}),
            requests("1"),
            &["spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed"],
        );
        check(
            requests("1"),
            json!({"requests": {"cpu": "1", "memory": "1Gi"}, "limits": {"cpu": "1", "memory": "1Gi"}}),
            &["spec: Invalid value: \"Burstable\": Pod QOS Class may not change as a result of resizing"],
        );
    }

    #[test]
    fn other_fields_keep_their_values() {
        let spec = |image: &str, cpu: &str| json!({"nodeName": image, "containers": [{"name": "c", "image": image, "resources": {"requests": {"cpu": cpu}}}]});
        assert_eq!(resized_spec(&spec("b", "2"), &spec("a", "1")), {
            let mut expected = spec("a", "1");
            expected["containers"][0]["resources"]["requests"]["cpu"] = json!("2");
            expected
        });
    }
}
