//! Selects stored objects, and finds the fields in which two versions of an object differ.

use std::collections::BTreeMap;

use labkit_notation::object_name::{ALL_KINDS, ObjectName, or_name};
use labkit_notation::objects::ObjectRef;
use labkit_notation::string_or_mapping;
use labkit_objects::{Pairing, Versions};
use labkit_run::Validator;
use labkit_run::state::workloads::selects;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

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

/// Whether `path` is this field or lies below it.
pub(super) fn covers(field: &str, path: &str) -> bool {
    path.strip_prefix(field).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Returns the values that differ, by their paths as lab files write them: `containers.image`, without the items.
pub(super) fn differences<'a>(before: &'a Value, after: &'a Value) -> BTreeMap<String, Versions<'a>> {
    let differences = Versions::new(before, after).differences(Pairing::ByPosition);
    differences.into_iter().map(|difference| (difference.path.keys().join("."), difference)).collect()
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
    fn differences_have_no_list_indexes() {
        check(json!({"a": [{"b": 1, "c": 1}]}), json!({"a": [{"b": 2, "c": 1}]}), "a.b");
        check(json!({"a": [1]}), json!({"a": [1, 2]}), "a");
        check(json!({}), json!({"labels": {"app": "web"}}), "labels.app");
        check(json!({"labels": {}}), json!({}), "");
        assert!(covers("spec", "spec.replicas") && !covers("spec.node", "spec.nodeName"));
    }
}
