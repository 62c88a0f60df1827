//! The kind and the owner of an object in its JSON form, and the location of its Pod spec.

use labkit_api::GroupVersionKind;
use labkit_api::json::{Json, controller_of};
use serde_json::Value;

/// Returns the group, version and kind of an object.
pub(crate) fn kind_of(object: &Value) -> GroupVersionKind {
    GroupVersionKind::parse(object["apiVersion"].text(), object["kind"].text())
}

/// Returns `Pod` or `Deployment.apps`.
pub(crate) fn group_kind(gvk: &GroupVersionKind) -> String {
    if gvk.group.is_empty() { gvk.kind.clone() } else { format!("{}.{}", gvk.kind, gvk.group) }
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
