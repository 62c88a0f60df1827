//! Selects stored objects, and finds the fields in which two versions of an object differ.

use std::collections::{BTreeMap, BTreeSet};

use labkit_notation::object_name::{ALL_KINDS, ObjectName, or_name};
use labkit_notation::objects::ObjectRef;
use labkit_notation::string_or_mapping;
use labkit_run::Validator;
use labkit_run::state::workloads::selects;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

const DEFAULT_NAMESPACE: &str = "default";

/// Objects as kubectl names them, and optionally their fields: `deployment/web .spec.replicas`. The kind `all` stands for
/// every kind. In a mapping, fields that are left out match everything.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", deny_unknown_fields, rename_all = "camelCase")]
#[schemars(rename = "Selection", transform = or_name("objectFields"))]
pub struct Selection {
    /// The kind, such as Pod. It may be a custom kind.
    #[schemars(length(min = 1))]
    pub kind: String,
    /// The API version. It is required only for a custom kind that the lab does not define itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_version: Option<String>,
    /// The object's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The namespace. By default, all namespaces are included.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// A label selector, such as app=web.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label_selector: Option<String>,
    /// A field selector, such as spec.nodeName=worker1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field_selector: Option<String>,
    /// Only these fields and those below them, such as spec.replicas. A path has no list indexes:
    /// spec.containers.image.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fields: Vec<String>,
}

string_or_mapping!(Selection);

impl Selection {
    fn parse(name: &str) -> Result<Selection, Text> {
        let ObjectName { objects, fields, .. } = ObjectName::of_fields(name)?;
        let ObjectRef { kind, api_version, name, namespace, label_selector, field_selector, .. } = objects;
        let namespace = namespace.or_else(|| (!objects.all_namespaces).then(|| DEFAULT_NAMESPACE.to_owned()));
        Ok(Selection { kind, api_version, name, namespace, label_selector, field_selector, fields })
    }

    pub(crate) fn matches(&self, object: &Value) -> bool {
        let is_in = |namespace: &str| match object["metadata"]["namespace"].as_str() {
            Some(actual) => actual == namespace,
            // As for kubectl, `node/worker1` is not limited by the default namespace.
            None => namespace == DEFAULT_NAMESPACE && self.kind != ALL_KINDS,
        };
        (object["kind"] == *self.kind || self.kind == ALL_KINDS)
            && self.namespace.as_deref().is_none_or(is_in)
            && selects(&self.reference(), object)
    }

    /// Whether the selection includes the field at `path`.
    pub(super) fn has_field(&self, path: &str) -> bool {
        self.fields.is_empty() || self.fields.iter().any(|field| covers(field, path))
    }

    pub fn reference(&self) -> ObjectRef {
        let Selection { kind, api_version, name, namespace, label_selector, field_selector, .. } =
            self.clone();
        ObjectRef {
            kind,
            api_version,
            name,
            namespace,
            label_selector,
            field_selector,
            ..ObjectRef::default()
        }
    }

    /// Like [`Selection::reference`], but without a namespace it includes all of them.
    pub(super) fn selector(&self) -> ObjectRef {
        ObjectRef { all_namespaces: self.namespace.is_none(), ..self.reference() }
    }

    pub fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if self.kind != ALL_KINDS {
            validator.object(at, &self.reference());
        }
    }
}

pub(super) fn labels(object: &Value) -> BTreeMap<String, String> {
    BTreeMap::deserialize(&object["metadata"]["labels"]).unwrap_or_default()
}

/// Whether `path` is this field or lies below it.
pub(super) fn covers(field: &str, path: &str) -> bool {
    path.strip_prefix(field).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Returns the paths of the values that differ. A path such as `containers.image` maps to one that names the item:
/// `containers[name=web].image`.
pub(super) fn differences(before: &Value, after: &Value) -> BTreeMap<String, String> {
    let mut found = BTreeMap::new();
    collect_differences("", "", before, after, &mut found);
    found
}

/// Returns the value at a path that names its items. A key can contain dots.
pub(super) fn value_at<'a>(value: &'a Value, path: &str) -> Option<&'a Value> {
    if path.is_empty() {
        return Some(value);
    }
    if let Some(inner) = path.strip_prefix('[') {
        let (id, rest) = inner.split_once(']')?;
        let item = match id.strip_prefix("name=") {
            Some(name) => value.as_array()?.iter().find(|item| item["name"] == name),
            None => value.get(id.parse::<usize>().ok()?),
        };
        return value_at(item?, rest.trim_start_matches('.'));
    }
    value.as_object()?.iter().find_map(|(key, field)| {
        let rest = path.strip_prefix(key).filter(|rest| rest.is_empty() || rest.starts_with(['.', '[']))?;
        value_at(field, rest.trim_start_matches('.'))
    })
}

/// Adds the differences below one path to `found`. `path` leaves out the items of lists, and `item_path` names them.
fn collect_differences(
    path: &str,
    item_path: &str,
    before: &Value,
    after: &Value,
    found: &mut BTreeMap<String, String>,
) {
    let is_map = |value: &Value| value.is_object() || value.is_null();
    match (before, after) {
        _ if before == after => {}
        _ if is_map(before) && is_map(after) => {
            let names = [before, after].into_iter().filter_map(Value::as_object).flat_map(Map::keys);
            for name in names.collect::<BTreeSet<_>>() {
                let below =
                    |path: &str| if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                collect_differences(&below(path), &below(item_path), &before[name], &after[name], found);
            }
        }
        (Value::Array(before), Value::Array(after)) if before.len() == after.len() => {
            for (index, (before, after)) in before.iter().zip(after).enumerate() {
                let item = before["name"].as_str().map_or(index.to_string(), |name| format!("name={name}"));
                collect_differences(path, &format!("{item_path}[{item}]"), before, after, found);
            }
        }
        _ => {
            found.insert(path.to_owned(), item_path.to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(before: Value, after: Value, expected: &str) {
        assert_eq!(Vec::from_iter(differences(&before, &after).into_keys()).join(" "), expected);
    }

    #[test]
    fn each_difference_leads_to_its_value() {
        let object =
            |value: i32| json!({"a": [{"name": "x", "b": [value]}], "labels": {"app.io/name": value}});
        let after = object(2);
        let paths = differences(&object(1), &after);
        assert_eq!(Vec::from_iter(paths.values().map(|path| value_at(&after, path))), [Some(&json!(2)); 2]);
    }

    #[test]
    fn differences_have_no_list_indexes() {
        check(json!({"a": [{"b": 1, "c": 1}]}), json!({"a": [{"b": 2, "c": 1}]}), "a.b");
        check(json!({"a": [1]}), json!({"a": [1, 2]}), "a");
        check(json!({}), json!({"labels": {"app": "web"}}), "labels.app");
        check(json!({"labels": {}}), json!({}), "");
        assert!(covers("spec", "spec.replicas") && !covers("spec.node", "spec.nodeName"));
    }
}
