//! Computes the patch between two versions of an object. The patch is `{}` if they are equal.

use labkit_api::json::Json;
use serde_json::{Map, Value};

use crate::json::kind_of;

/// Returns the strategic merge patch for a built-in kind. Counterpart: `CreateTwoWayMergePatch`.
pub(crate) fn strategic_diff(old: &Value, new: &Value) -> Value {
    labkit_api::patch::apply_patch(&kind_of(old), old, new, old)
}

/// Returns the JSON merge patch of RFC 7396.
pub(crate) fn merge_diff(old: &Value, new: &Value) -> Value {
    let mut patch = Map::new();
    for (name, value) in new.entries() {
        match old.get(name) {
            Some(before) if before == value => {}
            Some(before) if before.is_object() && value.is_object() => {
                patch.insert(name.to_owned(), merge_diff(before, value));
            }
            _ => _ = patch.insert(name.to_owned(), value.clone()),
        }
    }
    let removed = old.entries().into_iter().filter(|(name, _)| new.get(name).is_none());
    patch.extend(removed.map(|(name, _)| (name.to_owned(), Value::Null)));
    patch.sort_keys();
    Value::Object(patch)
}
