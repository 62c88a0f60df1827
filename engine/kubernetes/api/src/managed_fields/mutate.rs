//! Merges fields into an object for a mutating admission policy, which does not become a manager. Counterpart:
//! `ApplyStructuredMergeDiff` in `k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch/smd.go`.

use serde_json::Value;

use super::custom::FieldSchema;
use super::merge::merge;
use super::schema::Shape;
use crate::resource::GroupVersionKind;

/// Merges a configuration into an object. A policy must not replace values that others wrote, so the paths of atomic
/// lists, maps and structs in the configuration are returned as an error.
pub fn merge_fields(
    gvk: &GroupVersionKind,
    schema: Option<FieldSchema>,
    object: &Value,
    config: &Value,
) -> Result<Value, Vec<String>> {
    let shape = schema.map_or_else(|| Shape::of(gvk), FieldSchema::shape);
    let mut atomic = Vec::new();
    find_atomic(shape, config, "", &mut atomic);
    if atomic.is_empty() { Ok(merge(shape, object, config)) } else { Err(atomic) }
}

fn find_atomic(shape: Shape, value: &Value, path: &str, found: &mut Vec<String>) {
    match value {
        Value::Object(_) => match shape.fields_of(value) {
            Some(fields) => fields.iter().for_each(|(name, field)| {
                find_atomic(shape.field(name), field, &format!("{path}.{name}"), found);
            }),
            None => found.push(path.to_owned()),
        },
        Value::Array(items) if matches!(shape, Shape::List(..) | Shape::Set) => {
            for (index, item) in items.iter().enumerate() {
                find_atomic(shape.item(), item, &format!("{path}[{index}]"), found);
            }
        }
        Value::Array(_) => found.push(path.to_owned()),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(config: Value, expected: Result<Value, &[&str]>) {
        let containers = json!([{"name": "a", "image": "i"}, {"name": "b"}]);
        let pod = json!({"metadata": {"labels": {"x": "1"}}, "spec": {"containers": containers}});
        let merged = merge_fields(&GroupVersionKind::new("", "v1", "Pod"), None, &pod, &config);
        let paths = expected.map_err(|paths| paths.iter().map(|path| (*path).to_owned()).collect::<Vec<_>>());
        assert_eq!(merged, paths);
    }

    #[test]
    fn elements_of_lists_are_merged_by_key() {
        check(
            json!({"metadata": {"labels": {"y": "2"}}, "spec": {"containers": [{"name": "a", "tty": true}]}}),
            Ok(json!({
                "metadata": {"labels": {"x": "1", "y": "2"}},
                "spec": {"containers": [{"name": "a", "image": "i", "tty": true}, {"name": "b"}]},
            })),
        );
    }

    #[test]
    fn atomic_values_are_refused() {
        check(
            json!({"spec": {"tolerations": [], "containers": [{"name": "a", "args": ["x"]}]}}),
            Err(&[".spec.tolerations", ".spec.containers[0].args"]),
        );
    }
}
