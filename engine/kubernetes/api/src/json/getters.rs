//! Reads fields of JSON objects. As in Go, a field that is missing or has another type reads as its zero value.
//!
//! `text(spec, "nodeName")` equals `spec["nodeName"].text()`, but uses the faster lookup of [`Fields`]. Prefer it on the
//! path of a request.

use std::collections::BTreeMap;

use serde_json::Value;

use super::fields::Fields;
use crate::Object;

/// Accessors for use after indexing: `pod["spec"]["containers"].items()`.
pub trait Json {
    /// Returns the string, or an empty one.
    fn text(&self) -> &str;
    /// Returns the integer, or 0.
    fn integer(&self) -> i64;
    /// Returns the items of a list, or none.
    fn items(&self) -> &[Value];
    /// Returns the fields of an object, sorted by name.
    fn entries(&self) -> Vec<(&str, &Value)>;
    /// Returns the fields of an object whose values are strings.
    fn string_map(&self) -> BTreeMap<String, String>;
    /// Returns the value at a JSON pointer such as `/spec/replicas`, or null.
    fn at_pointer(&self, pointer: &str) -> &Value;
    /// Returns `metadata.name`.
    fn name(&self) -> &str;
    /// Returns `metadata.namespace`.
    fn namespace(&self) -> &str;
    /// Removes a field of an object, and keeps the order of the others.
    fn remove(&mut self, field: &str) -> Option<Value>;
}

impl Json for Value {
    fn text(&self) -> &str {
        self.as_str().unwrap_or_default()
    }

    fn integer(&self) -> i64 {
        self.as_i64().unwrap_or_default()
    }

    fn items(&self) -> &[Value] {
        self.as_array().map_or(&[], Vec::as_slice)
    }

    fn entries(&self) -> Vec<(&str, &Value)> {
        let fields = self.as_object().into_iter().flatten();
        let mut entries: Vec<_> = fields.map(|(name, value)| (name.as_str(), value)).collect();
        entries.sort_by_key(|(name, _)| *name);
        entries
    }

    fn string_map(&self) -> BTreeMap<String, String> {
        string_map(Some(self))
    }

    fn at_pointer(&self, pointer: &str) -> &Value {
        self.pointer(pointer).unwrap_or(&Value::Null)
    }

    fn name(&self) -> &str {
        self["metadata"]["name"].text()
    }

    fn namespace(&self) -> &str {
        self["metadata"]["namespace"].text()
    }

    fn remove(&mut self, field: &str) -> Option<Value> {
        self.as_object_mut()?.shift_remove(field)
    }
}

/// Returns the owner reference of an object's controller.
pub fn controller_of(object: &Value) -> Option<&Value> {
    object["metadata"]["ownerReferences"].items().iter().find(|owner| owner["controller"] == true)
}

/// Whether an object is being deleted.
pub fn is_terminating(object: &Value) -> bool {
    !object["metadata"]["deletionTimestamp"].is_null()
}

/// Returns the spec of an object; null if it has none.
pub fn spec_of(object: &Object) -> &Value {
    object.rest.field("spec").unwrap_or(&Value::Null)
}

/// Returns the status of an object; null if it has none.
pub fn status_of(object: &Object) -> &Value {
    object.rest.field("status").unwrap_or(&Value::Null)
}

pub fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value.field(field).map_or("", Json::text)
}

pub fn flag(value: &Value, field: &str) -> bool {
    value.field(field) == Some(&Value::Bool(true))
}

pub fn list<'a>(value: &'a Value, field: &str) -> &'a [Value] {
    items_of(value.field(field))
}

/// Like [`list`], for the result of any lookup.
pub fn items_of(list: Option<&Value>) -> &[Value] {
    list.map_or(&[], Json::items)
}

pub fn items_mut(list: Option<&mut Value>) -> impl Iterator<Item = &mut Value> {
    list.and_then(Value::as_array_mut).into_iter().flatten()
}

/// Returns the strings in a list. Other items are skipped.
pub fn texts<'a>(value: &'a Value, field: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    list(value, field).iter().filter_map(Value::as_str)
}

pub fn string_list(value: &Value, field: &str) -> Vec<String> {
    texts(value, field).map(str::to_owned).collect()
}

/// Converts a JSON object to a map of strings. Other values are skipped.
pub fn string_map(value: Option<&Value>) -> BTreeMap<String, String> {
    let pairs = value.and_then(Value::as_object).into_iter().flatten();
    pairs.filter_map(|(key, value)| Some((key.clone(), value.as_str()?.to_owned()))).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_missing_or_mistyped_field_reads_as_zero() {
        let object = json!({"mistyped": 1.5});
        for field in ["missing", "mistyped"] {
            assert_eq!(text(&object, field), "");
            assert_eq!(object[field].integer(), 0);
            assert!(!flag(&object, field));
            assert!(list(&object, field).is_empty());
            assert!(object[field].string_map().is_empty());
        }
    }

    #[test]
    fn a_pointer_to_a_missing_field_reads_as_null() {
        let pod = json!({"spec": {"containers": [{"name": "web"}]}});
        assert_eq!(pod.at_pointer("/spec/containers/0/name"), "web");
        assert!(pod.at_pointer("/spec/containers/1/name").is_null());
    }
}
