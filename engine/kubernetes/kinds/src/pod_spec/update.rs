//! Validation of pod updates. An update can change images and `activeDeadlineSeconds`, add tolerations, and remove
//! scheduling gates. While a pod is gated, its node selector and affinity can change, too. Counterpart:
//! `ValidatePodUpdate`.

use labkit_api::StatusCause;
use labkit_api::json::{items_mut, list, string_map, text};
use serde_json::{Value, json};

use crate::validation::field::{self, FormattedValue};

const TERMS: &str =
    "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";

pub(crate) fn validate(new: &Value, old: &Value) -> Vec<StatusCause> {
    for field in ["containers", "initContainers"] {
        if list(new, field).len() != list(old, field).len() {
            let detail = "pod updates may not add or remove containers";
            return vec![field::forbidden(format!("spec.{field}"), detail)];
        }
    }
    let mut errors = Vec::new();
    match (deadline(new), deadline(old)) {
        (None, Some(_)) => {
            let detail = "must not update from a positive integer to nil value";
            errors.push(field::invalid(
                "spec.activeDeadlineSeconds",
                FormattedValue::literal("null"),
                detail,
            ));
        }
        (Some(after), Some(before)) if after > before => {
            let detail = "must be less than or equal to previous value";
            return vec![field::invalid("spec.activeDeadlineSeconds", after, detail)];
        }
        _ => {}
    }
    errors.extend(validate_tolerations(new, old));
    errors.extend(validate_gates(new, old));
    let is_gated = !list(old, "schedulingGates").is_empty();
    if is_gated {
        errors.extend(validate_node_selector(new, old));
        errors.extend(validate_node_affinity(new, old));
    }
    if new != old && without_mutable_fields(new, is_gated) != without_mutable_fields(old, is_gated) {
        let mutable = "pod updates may not change fields other than `spec.containers[*].image`,\
                       `spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions \
                       to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it \
                       was previously negative)";
        let changes = field::diff("core.v1.PodSpec", old, &with_mutable_fields_of(new, old));
        errors.push(field::forbidden("spec", &format!("{mutable}\n{changes}")));
    }
    errors
}

fn deadline(spec: &Value) -> Option<i64> {
    spec.get("activeDeadlineSeconds").and_then(Value::as_i64)
}

/// In existing tolerations, only `tolerationSeconds` can change.
fn validate_tolerations(new: &Value, old: &Value) -> Option<StatusCause> {
    let is_same = |new: &Value, old: &Value| {
        ["key", "operator", "value", "effect"].iter().all(|name| text(new, name) == text(old, name))
    };
    let tolerations = list(new, "tolerations");
    let are_kept = list(old, "tolerations").iter().all(|old| tolerations.iter().any(|new| is_same(new, old)));
    let detail = "existing toleration can not be modified except its tolerationSeconds";
    (!are_kept).then(|| field::forbidden("spec.tolerations", detail))
}

fn validate_gates(new: &Value, old: &Value) -> Vec<StatusCause> {
    let gates = list(new, "schedulingGates").iter().map(|gate| text(gate, "name")).enumerate();
    let is_new = |name: &str| list(old, "schedulingGates").iter().all(|gate| text(gate, "name") != name);
    let refusal = |(index, name): (usize, &str)| {
        let detail = format!("only deletion is allowed, but found new scheduling gate '{name}'");
        field::forbidden(format!("spec.schedulingGates[{index}].name"), &detail)
    };
    gates.filter(|(_, name)| is_new(name)).map(refusal).collect()
}

fn validate_node_selector(new: &Value, old: &Value) -> Option<StatusCause> {
    let [after, before] = [new, old].map(|spec| string_map(spec.get("nodeSelector")));
    let is_kept = before.iter().all(|(label, value)| after.get(label) == Some(value));
    let detail = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
    (!is_kept).then(|| field::invalid("spec.nodeSelector", &json!(after), detail))
}

/// Requirements can be added to the terms, but not changed or removed.
fn validate_node_affinity(new: &Value, old: &Value) -> Vec<StatusCause> {
    let [after, before] = [new, old].map(terms);
    if before.is_empty() {
        return Vec::new();
    }
    if after.len() != before.len() {
        let detail = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
        return vec![field::invalid(TERMS, &Value::from(after), detail)];
    }
    let grows = |new: &Value, old: &Value| {
        let demands = ["matchExpressions", "matchFields"];
        let had_none = demands.iter().all(|name| list(old, name).is_empty());
        let has_none = demands.iter().all(|name| list(new, name).is_empty());
        // A term without requirements matches nothing, so none can be added to it.
        (!had_none || has_none) && demands.iter().all(|name| list(new, name).starts_with(list(old, name)))
    };
    let detail = "only additions are allowed (no mutations or deletions)";
    let pairs = after.iter().zip(before).enumerate().filter(|(_, (new, old))| !grows(new, old));
    pairs.map(|(index, (new, _))| field::invalid(format!("{TERMS}[{index}]"), new, detail)).collect()
}

fn terms(spec: &Value) -> &[Value] {
    let required = spec.pointer("/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution");
    required.map_or(&[], |required| list(required, "nodeSelectorTerms"))
}

/// Returns `new` with the images, deadline, tolerations and gates of `old`.
fn with_mutable_fields_of(new: &Value, old: &Value) -> Value {
    let mut spec = new.clone();
    for field in ["containers", "initContainers"] {
        for (container, before) in items_mut(spec.get_mut(field)).zip(list(old, field)) {
            container["image"] = before["image"].clone();
        }
    }
    for name in ["activeDeadlineSeconds", "tolerations", "schedulingGates"] {
        spec[name] = old[name].clone();
    }
    spec
}

/// Returns the spec without its mutable fields.
fn without_mutable_fields(spec: &Value, is_gated: bool) -> Value {
    let mut spec = spec.clone();
    for field in ["containers", "initContainers"] {
        for container in items_mut(spec.get_mut(field)) {
            container["image"] = json!("");
        }
    }
    let Some(fields) = spec.as_object_mut() else { return spec };
    for name in ["activeDeadlineSeconds", "tolerations", "schedulingGates"] {
        fields.shift_remove(name);
    }
    let was_negative =
        fields.get("terminationGracePeriodSeconds").and_then(Value::as_i64).is_some_and(|s| s < 0);
    if was_negative {
        fields.insert("terminationGracePeriodSeconds".to_owned(), json!(1));
    }
    if is_gated {
        fields.shift_remove("nodeSelector");
        let affinity = fields.get_mut("affinity").and_then(Value::as_object_mut);
        let is_empty = affinity.is_some_and(|affinity| {
            affinity.shift_remove("nodeAffinity");
            affinity.is_empty()
        });
        if is_empty {
            fields.shift_remove("affinity");
        }
    }
    spec
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(old: Value, new: Value, expected: &[&str]) {
        field::check(validate(&new, &old), expected);
    }

    #[test]
    fn scheduling_gates_can_only_be_removed() {
        let gates = |names: &[&str]| json!({"schedulingGates": names.iter().map(|name| json!({"name": name})).collect::<Vec<_>>()});
        check(gates(&["a.b/x", "a.b/y"]), gates(&["a.b/y"]), &[]);
        check(gates(&["a.b/x"]), json!({}), &[]);
        let refusal = "spec.schedulingGates[1].name: Forbidden: only deletion is allowed, but found new scheduling gate 'a.b/z'";
        check(gates(&["a.b/x"]), gates(&["a.b/x", "a.b/z"]), &[refusal]);
    }

    #[test]
    fn a_gated_pod_can_restrict_its_node_affinity() {
        let spec = |more: Value| {
            let mut spec = json!({"schedulingGates": [{"name": "a.b/x"}], "nodeSelector": {"disk": "ssd"}});
            labkit_api::patch::merge_patch(&mut spec, &more);
            spec
        };
        check(spec(json!({})), spec(json!({"nodeSelector": {"zone": "a"}})), &[]);
        let refusal = "spec.nodeSelector: Invalid value: {}: only additions to spec.nodeSelector are allowed \
                       (no mutations or deletions)";
        check(spec(json!({})), spec(json!({"nodeSelector": {"disk": null}})), &[refusal]);
        let affinity = |expressions: Value| {
            let terms = json!({"nodeSelectorTerms": [{"matchExpressions": expressions}]});
            spec(
                json!({"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}}),
            )
        };
        let [one, other] =
            ["a", "b"].map(|value| json!({"key": "zone", "operator": "NotIn", "values": [value]}));
        check(spec(json!({})), affinity(json!([one])), &[]);
        check(affinity(json!([one])), affinity(json!([one, other])), &[]);
        assert_eq!(validate(&affinity(json!([other])), &affinity(json!([one]))).len(), 1);
    }

    #[test]
    fn an_ungated_pod_can_only_add_tolerations() {
        let seconds = |seconds: i64| json!({"tolerations": [{"key": "a", "effect": "NoExecute", "tolerationSeconds": seconds}]});
        check(seconds(300), seconds(60), &[]);
        let refusal = "spec.tolerations: Forbidden: existing toleration can not be modified except its tolerationSeconds";
        check(seconds(300), json!({}), &[refusal]);
        let errors = validate(&json!({"nodeSelector": {"disk": "ssd"}}), &json!({}));
        assert!(errors[0].message.contains("pod updates may not change fields other than"));
    }
}
