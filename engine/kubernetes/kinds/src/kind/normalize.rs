//! Normalizes the JSON of built-in kinds as Go's decoder does. Counterpart: strict decoding in
//! `k8s.io/apimachinery/pkg/runtime/serializer/json`.

use labkit_api::GroupVersionKind;
use labkit_api::json::{Fields, drop_nulls};
use labkit_api::protobuf::TypeError;
use serde_json::Value;

/// Implements [`Strategy::normalize`] for kinds with a protobuf schema.
pub(crate) fn normalize_built_in(
    gvk: &GroupVersionKind,
    value: &mut Value,
) -> Result<Vec<String>, TypeError> {
    drop_nulls(value);
    let unknown = labkit_api::protobuf::prune_unknown(gvk, value)?;
    // `spec` is a struct in Go and therefore always present.
    if let Value::Object(fields) = value
        && fields.field("spec").is_none()
        && labkit_api::protobuf::has_spec(gvk)
    {
        fields.insert("spec".to_owned(), Value::Object(serde_json::Map::new()));
    }
    Ok(unknown)
}

/// Removes unknown fields from `metadata`, which is the same for all kinds.
pub(crate) fn normalize_metadata(value: &mut Value) -> Result<Vec<String>, TypeError> {
    let Some(metadata) = value.get_mut("metadata") else { return Ok(Vec::new()) };
    let mut alone = serde_json::json!({"metadata": metadata.take()});
    let unknown = normalize_built_in(&GroupVersionKind::new("", "v1", "ConfigMap"), &mut alone)?;
    *metadata = alone["metadata"].take();
    Ok(unknown)
}
