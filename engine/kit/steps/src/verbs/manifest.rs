//! Kubernetes objects of a step, given inline or in a file.

use std::sync::Arc;

use labkit_api::json::drop_nulls;
use labkit_api::protobuf::prune_unknown;
use labkit_api::{GroupVersionKind, Object, Resource};
use labkit_cluster::client::Client;
use labkit_notation::document::parse_manifest;
use labkit_notation::manifests::Origin;
use labkit_notation::objects::{discover, is_built_in, namespace, resource};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Kubernetes objects, given inline or in a file in the same folder.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "step", "fields": ["file", "manifest"]}))]
pub struct Manifest {
    /// A YAML file in the same folder, with one or more documents. A lab can also name a folder of manifests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// An object, a list of objects, or a string with YAML.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "manifest_schema")]
    pub manifest: Option<Value>,
    /// The namespace for objects that do not specify one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// For `apply`: treats the objects as homework. Unknown fields are refused, and an object that cannot be changed is
    /// deleted and created again, as with `kubectl apply --force`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub force: bool,
    /// For `apply`: creates the namespace of an object if it does not exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub create_namespace: bool,
    /// The place of the only object, if it is from a folder of manifests.
    #[serde(skip)]
    pub origin: Option<Arc<Origin>>,
}

fn manifest_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
    schemars::json_schema!({"type": ["object", "array", "string"]})
}

/// An object of a manifest, and the namespace to use if the object has none.
pub struct Item {
    object: Object,
    namespace: Option<String>,
}

impl Item {
    /// Looks up the object's resource and fills in the namespace. Custom kinds are looked up at the API server.
    pub async fn resolve(mut self, client: &Client) -> Result<(Resource, Object), Text> {
        let resource = discover(client, &self.object.kind, Some(&self.object.api_version)).await?;
        let named = Some(self.object.metadata.namespace.as_str()).filter(|name| !name.is_empty());
        self.object.metadata.namespace = namespace(&resource, named.or(self.namespace.as_deref()));
        Ok((resource, self.object))
    }
}

/// Formats a name like kubectl: `pod/web` or `deployment.apps/web`.
pub(crate) fn kubectl_name(resource: &Resource, name: &str) -> String {
    let kind = resource.gvk.kind.to_lowercase();
    match resource.gvk.group.as_str() {
        "" => format!("{kind}/{name}"),
        group => format!("{kind}.{group}/{name}"),
    }
}

impl Manifest {
    /// Parses the objects, in order.
    pub fn items(&self) -> Result<Vec<Item>, Text> {
        let file = self.file.as_deref().unwrap_or_default();
        let value = self.manifest.as_ref().ok_or_else(|| text!("the file {file} was not loaded"))?;
        documents(value)?.into_iter().map(|value| self.item(value)).collect()
    }

    fn item(&self, value: Value) -> Result<Item, Text> {
        let object = parse_object(value)?;
        if object.kind.is_empty() || object.api_version.is_empty() {
            return Err(text!("an object needs apiVersion and kind"));
        }
        if object.metadata.name.is_empty() && object.metadata.generate_name.is_empty() {
            let kind = &object.kind;
            return Err(text!("this {kind} has no metadata.name"));
        }
        if is_built_in(&object.api_version) {
            resource(&object.kind, Some(&object.api_version))?;
        }
        Ok(Item { object, namespace: self.namespace.clone() })
    }

    /// Equivalent kubectl command.
    pub fn command(&self, verb: &str) -> String {
        match &self.file {
            Some(file) => format!("kubectl {verb} -f {file}"),
            None => format!("kubectl {verb} -f -"),
        }
    }
}

/// Reads the metadata as the API server does: a null is a missing field, and an error names its field.
fn parse_object(mut value: Value) -> Result<Object, Text> {
    if let Some(metadata) = value.get_mut("metadata") {
        drop_nulls(metadata);
    }
    let mut with_metadata = json!({"metadata": value["metadata"]});
    Object::from_value(value).map_err(|error| {
        // All kinds have the same metadata.
        let decoded = prune_unknown(&GroupVersionKind::new("", "v1", "ConfigMap"), &mut with_metadata);
        let error = decoded.err().map_or_else(|| error.to_string(), String::from);
        text!("not a Kubernetes object: {error}")
    })
}

/// Splits the value of a manifest into objects. It may be an object, a list of objects, a `List` or a string with YAML.
pub fn documents(value: &Value) -> Result<Vec<Value>, Text> {
    let flat = match value {
        Value::String(text) => parse_manifest(text).map_err(|problem| problem.within(text))?,
        Value::Array(items) => items.clone(),
        other => vec![other.clone()],
    };
    let mut objects = Vec::new();
    for value in flat {
        match value["items"].as_array() {
            Some(items) if value["kind"] == "List" => objects.extend(items.iter().cloned()),
            _ => objects.push(value),
        }
    }
    Ok(objects)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn syntax_errors_are_reported_with_their_line() {
        let within = documents(&Value::from("kind: Pod\nmetadata:\n\tname: web\n")).unwrap_err();
        assert!(within.en.starts_with("line 3 of the manifest: a tab"), "{}", within.en);
    }

    #[test]
    fn an_empty_annotation_is_accepted_and_a_wrong_type_names_its_field() {
        let annotated = |value: Value| parse_object(json!({"metadata": {"annotations": {"note": value}}}));
        assert!(annotated(Value::Null).is_ok());
        let error = annotated(json!(1)).unwrap_err().en;
        assert!(error.contains("metadata.annotations"), "{error}");
    }
}
