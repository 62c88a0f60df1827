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

pub(crate) fn pod_labels(workload: &Value) -> Option<BTreeMap<String, String>> {
    Object::of_json(workload.clone()).pod_labels().cloned()
}

/// Returns `None` for a Service without a selector, and for any other object.
pub(crate) fn selector_of(service: &Value) -> Option<BTreeMap<String, String>> {
    let selector = Object::of_json(service.clone()).typed::<Service>()?.selector().clone();
    (!selector.is_empty()).then_some(selector)
}

/// Whether a Service selects the pods of a workload.
pub fn is_behind(workload: &Value, service: &Value) -> bool {
    let Some(labels) = pod_labels(workload) else { return false };
    workload.namespace() == service.namespace()
        && Object::of_json(service.clone()).typed::<Service>().is_some_and(|service| service.selects(&labels))
}
