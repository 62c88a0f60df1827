//! Reads fields of objects as Go does: a missing field has the zero value of its type.

use labkit_api::GroupVersionKind;
use serde_json::Value;

/// Accessors for use after indexing: `pod["spec"]["containers"].items()`.
pub(crate) trait Json {
    /// Returns the string, or an empty one.
    fn text(&self) -> &str;
    /// Returns the integer, or 0.
    fn integer(&self) -> i64;
    /// Returns the items of a list, or none.
    fn items(&self) -> &[Value];
    /// Returns the fields of an object, sorted by name.
    fn entries(&self) -> Vec<(&str, &Value)>;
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

/// Returns the group, version and kind of an object.
pub(crate) fn kind_of(object: &Value) -> GroupVersionKind {
    GroupVersionKind::parse(object["apiVersion"].text(), object["kind"].text())
}

/// Returns `Pod` or `Deployment.apps`.
pub(crate) fn group_kind(gvk: &GroupVersionKind) -> String {
    if gvk.group.is_empty() { gvk.kind.clone() } else { format!("{}.{}", gvk.kind, gvk.group) }
}

/// Returns the owner reference of an object's controller.
pub(crate) fn controller_of(object: &Value) -> Option<&Value> {
    object["metadata"]["ownerReferences"].items().iter().find(|owner| owner["controller"] == true)
}

pub(crate) fn is_controlled_by(object: &Value, owner: &Value) -> bool {
    controller_of(object).is_some_and(|controller| controller["uid"] == owner["metadata"]["uid"])
}

/// Returns the Go type of a built-in object, as in upstream's messages: `*v1.Pod`.
pub(crate) fn go_type(object: &Value) -> String {
    let gvk = kind_of(object);
    format!("*{}.{}", gvk.version, gvk.kind)
}

/// Returns the JSON pointer to the spec of a Pod, or to that of a workload's Pod template.
pub(crate) fn pod_spec_pointer(object: &Value) -> Option<&'static str> {
    match object["kind"].text() {
        "Pod" => Some("/spec"),
        "CronJob" => Some("/spec/jobTemplate/spec/template/spec"),
        "DaemonSet" | "Deployment" | "Job" | "ReplicaSet" | "ReplicationController" | "StatefulSet" => {
            Some("/spec/template/spec")
        }
        _ => None,
    }
}
