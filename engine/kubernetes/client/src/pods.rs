//! The phase of a typed pod. [`labkit_api::pod_phase`] has the same for untyped ones.

use k8s_openapi::api::core::v1::Pod;
use labkit_api::pod_phase;

/// Returns `status.phase`, or an empty string.
pub fn phase(pod: &Pod) -> &str {
    pod.status.as_ref().and_then(|status| status.phase.as_deref()).unwrap_or_default()
}

/// Whether the pod has succeeded or failed.
pub fn has_ended(pod: &Pod) -> bool {
    pod_phase::is_terminal(phase(pod))
}
