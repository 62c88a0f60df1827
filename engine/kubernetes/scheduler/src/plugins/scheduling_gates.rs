//! SchedulingGates: a pod with scheduling gates is not scheduled until they are removed. Counterpart:
//! `plugins/schedulinggates`.

use k8s_openapi::api::core::v1::Pod;

/// Whether the pod still has scheduling gates.
pub(crate) fn is_gated(pod: &Pod) -> bool {
    let gates = pod.spec.as_ref().and_then(|spec| spec.scheduling_gates.as_deref());
    gates.is_some_and(|gates| !gates.is_empty())
}
