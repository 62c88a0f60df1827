//! Changes an object by the expression of a mutation. Counterpart: `plugin/policy/mutating/patch`.

use json_patch::{Patch, PatchErrorKind};
use labkit_api::{GroupVersionKind, managed_fields};
use labkit_kinds::groups::admissionregistration::mutating_admission_policies::PatchType;
use labkit_kinds::kind::{Kind, Subresource};
use serde_json::Value;

use super::policy::Mutation;
use crate::admission::webhooks::mutating::patch_error;
use crate::endpoints::verbs::apply::check_fields;
use crate::endpoints::verbs::json_patch as patches;

const OPERATIONS: &[&str] = &["add", "copy", "move", "remove", "replace", "test"];

/// Returns the object, changed by the value of the mutation's expression. `object` has the version of `kind`.
pub(super) fn apply(
    mutation: &Mutation,
    value: Value,
    kind: &Kind,
    subresource: Option<Subresource>,
    object: &Value,
) -> Result<Value, String> {
    let gvk = subresource.map_or_else(|| kind.gvk(), |subresource| subresource.gvk(kind));
    match mutation.patch_type {
        PatchType::ApplyConfiguration => merge(kind, &gvk, object, &value),
        PatchType::JsonPatch => {
            let patched = patch(object, value)?;
            match kind.strategy.normalize(&gvk, &mut patched.clone()) {
                Ok(unknown) if unknown.is_empty() => Ok(patched),
                Ok(unknown) => Err(format!("strict decoding error: {}", unknown.join(", "))),
                Err(error) => Err(error.json),
            }
        }
    }
}

fn merge(kind: &Kind, gvk: &GroupVersionKind, object: &Value, config: &Value) -> Result<Value, String> {
    if !config.is_object() {
        return Err(format!("unsupported return type from ApplyConfiguration expression: {config}"));
    }
    let schema = kind.strategy.field_schema();
    let failed = |why: String| format!("error applying patch: {why}");
    check_fields(kind.strategy, gvk, config)
        .map_err(|why| failed(format!("failed to convert patch object to typed object: {why}")))?;
    managed_fields::merge_fields(gvk, schema, object, config).map_err(|paths| {
        let why = "may not mutate atomic arrays, maps or structs";
        failed(format!("invalid ApplyConfiguration: {why}: {}", paths.join(", ")))
    })
}

fn patch(object: &Value, operations: Value) -> Result<Value, String> {
    let failed = |why: &dyn std::fmt::Display| format!("JSON Patch: {why}");
    for operation in operations.as_array().into_iter().flatten() {
        let name = operation["op"].as_str().unwrap_or_default();
        if !OPERATIONS.contains(&name) {
            return Err(failed(&format!("Unexpected kind: {name}")));
        }
    }
    let patch: Patch = serde_json::from_value(operations).map_err(|error| failed(&error))?;
    let mut changed = object.clone();
    match patches::apply(&mut changed, &patch) {
        Ok(()) => Ok(changed),
        // A failed test says that the patch is not meant for this object.
        Err(_) if fails_test(object, &patch) => Ok(object.clone()),
        Err(_) => Err(failed(&patch_error(object, &patch))),
    }
}

fn fails_test(object: &Value, patch: &Patch) -> bool {
    let patched = json_patch::patch(&mut object.clone(), patch);
    patched.is_err_and(|error| matches!(error.kind, PatchErrorKind::TestFailed))
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_kinds::groups::apps::deployments;
    use serde_json::json;

    #[track_caller]
    fn check_merge(config: Value, expected: Result<Value, &str>) {
        let object = json!({"metadata": {"name": "web"}, "spec": {"replicas": 1}});
        let merged = merge(&deployments::KIND, &deployments::KIND.gvk(), &object, &config);
        assert_eq!(merged, expected.map_err(str::to_owned));
    }

    #[track_caller]
    fn check_patch(operations: Value, expected: Result<Value, &str>) {
        let found = patch(&json!({"spec": {"replicas": 1}}), operations);
        assert_eq!(found, expected.map_err(str::to_owned));
    }

    #[test]
    fn apply_configurations_are_merged() {
        check_merge(
            json!({"metadata": {"labels": {"a": "b"}}, "spec": {"replicas": 3}}),
            Ok(json!({"metadata": {"name": "web", "labels": {"a": "b"}}, "spec": {"replicas": 3}})),
        );
        let undeclared = "error applying patch: failed to convert patch object to typed object: .spec.size: field not declared \
                          in schema";
        check_merge(json!({"spec": {"size": 3}}), Err(undeclared));
        let atomic = "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: \
                      .spec.selector";
        check_merge(json!({"spec": {"selector": {"matchLabels": {"a": "b"}}}}), Err(atomic));
    }

    #[test]
    fn a_failed_test_leaves_the_object_unchanged() {
        let replace = json!({"op": "replace", "path": "/spec/replicas", "value": 2});
        check_patch(json!([replace]), Ok(json!({"spec": {"replicas": 2}})));
        let test = json!({"op": "test", "path": "/spec/replicas", "value": 7});
        check_patch(json!([replace, test]), Ok(json!({"spec": {"replicas": 1}})));
        check_patch(json!([{"op": "jump", "path": "/spec"}]), Err("JSON Patch: Unexpected kind: jump"));
        let missing =
            "JSON Patch: remove operation does not apply: doc is missing path: \"/a\": missing value";
        check_patch(json!([{"op": "remove", "path": "/a"}]), Err(missing));
    }
}
