//! The pods of a workload.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_api::json::Json;
pub use labkit_notation::written::pod_pointer;
use labkit_objects::kinds::{Pod, Service};
use labkit_objects::{Object, Objects, OrEmpty};
use serde_json::Value;

use super::kind_of;

pub fn pod_of(object: &Value) -> Option<&Value> {
    object.pointer(pod_pointer(object)?)
}

/// Whether the object has pods that are meant to keep running.
pub fn keeps_running(object: &Value) -> bool {
    pod_pointer(object).is_some() && !matches!(kind_of(object), "Job" | "CronJob")
}

/// Whether a workload keeps a pod running that `is_wanted` accepts, among these stored objects.
fn has_pod(workload: &Value, stored: &[Value], is_wanted: fn(&Pod) -> bool) -> bool {
    if !keeps_running(workload) {
        return false;
    }
    let objects = Objects::of(stored.iter().map(|object| Arc::new(Object::of_json(object.clone()))));
    let found = objects.find_of_kind(kind_of(workload), workload.namespace(), workload.name());
    found.is_some_and(|found| objects.pods_of(found).into_iter().chain(found.typed()).any(is_wanted))
}

/// Whether a container of a workload has restarted, among these stored objects.
pub(crate) fn has_crashed(workload: &Value, stored: &[Value]) -> bool {
    has_pod(workload, stored, |pod| {
        pod.status().container_statuses.or_empty().iter().any(|container| container.restart_count > 0)
    })
}

pub(crate) fn has_running_pod(workload: &Value, stored: &[Value]) -> bool {
    has_pod(workload, stored, |pod| pod.phase() == "Running")
}

/// Returns `None` for a Service without a selector, and for any other object.
pub(crate) fn selector_of(service: &Value) -> Option<BTreeMap<String, String>> {
    let selector = Object::of_json(service.clone()).typed::<Service>()?.selector().clone();
    (!selector.is_empty()).then_some(selector)
}

/// Whether a Service selects the pods of a workload. A ReplicationController does not count, because checks cannot name
/// its pods.
pub fn is_behind(workload: &Object, service: &Object) -> bool {
    let Some(service) = service.typed::<Service>() else { return false };
    pod_pointer(&workload.json).is_some()
        && workload.id.namespace == service.id.namespace
        && workload.pod_labels().is_some_and(|labels| service.selects(labels))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_service_leads_only_to_workloads_that_checks_can_name() {
        let service = json!({"apiVersion": "v1", "kind": "Service", "spec": {"selector": {"app": "web"}}});
        let service = Object::of_json(service);
        let workload = |api_version: &str, kind: &str| {
            let spec = json!({"template": {"metadata": {"labels": {"app": "web"}}}});
            Object::of_json(json!({"apiVersion": api_version, "kind": kind, "spec": spec}))
        };
        assert!(is_behind(&workload("apps/v1", "ReplicaSet"), &service));
        assert!(!is_behind(&workload("v1", "ReplicationController"), &service));
    }
}
