//! The pods of a workload.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Pod, PodStatus, Service};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::json::Json;
pub use labkit_notation::written::pod_pointer;
use serde::Deserialize;
use serde_json::Value;

use super::{kind_of, typed};

pub fn pod_of(object: &Value) -> Option<&Value> {
    object.pointer(pod_pointer(object)?)
}

/// The containers and the init containers.
pub fn containers(workload: &Value) -> impl Iterator<Item = &Value> {
    let spec = pod_of(workload).map_or(&Value::Null, |pod| &pod["spec"]);
    spec["containers"].items().iter().chain(spec["initContainers"].items())
}

/// Whether the object has pods that are meant to keep running.
pub fn keeps_running(object: &Value) -> bool {
    pod_pointer(object).is_some() && !matches!(kind_of(object), "Job" | "CronJob")
}

/// A pod's name begins with that of its workload.
fn is_pod_of(pod: &Value, workload: &Value) -> bool {
    kind_of(pod) == "Pod"
        && pod.namespace() == workload.namespace()
        && pod.name().starts_with(workload.name())
}

/// The statuses of the pods that a workload keeps running, among these stored objects.
fn pod_statuses(workload: &Value, objects: &[Value]) -> impl Iterator<Item = PodStatus> {
    let pods = objects.iter().filter(|pod| keeps_running(workload) && is_pod_of(pod, workload));
    pods.filter_map(|pod| typed::<Pod>(pod)?.status)
}

/// Whether a container of a workload has restarted, among these stored objects.
pub(crate) fn has_crashed(workload: &Value, objects: &[Value]) -> bool {
    let mut containers =
        pod_statuses(workload, objects).filter_map(|status| status.container_statuses).flatten();
    containers.any(|container| container.restart_count > 0)
}

pub(crate) fn has_running_pod(workload: &Value, objects: &[Value]) -> bool {
    pod_statuses(workload, objects).any(|status| status.phase.as_deref() == Some("Running"))
}

pub(crate) fn pod_labels(workload: &Value) -> Option<BTreeMap<String, String>> {
    ObjectMeta::deserialize(pod_of(workload)?.get("metadata")?).ok()?.labels
}

/// Returns `None` for a Service without a selector, and for any other object.
pub(crate) fn selector_of(service: &Value) -> Option<BTreeMap<String, String>> {
    typed::<Service>(service)?.spec?.selector.filter(|selector| !selector.is_empty())
}

/// Whether a Service selects the pods of a workload.
pub fn is_behind(workload: &Value, service: &Value) -> bool {
    let Some(labels) = pod_labels(workload) else { return false };
    let Some(selector) = selector_of(service) else { return false };
    workload.namespace() == service.namespace()
        && selector.iter().all(|(key, value)| labels.get(key) == Some(value))
}
