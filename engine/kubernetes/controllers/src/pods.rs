//! Properties of pods that several controllers need. Counterpart: `k8s.io/kubernetes/pkg/api/v1/pod`.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Pod, PodCondition};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_client::IndexBy;
use labkit_client::pods::has_ended;
use serde_json::{Value, json};

use crate::objects::{is_being_deleted, uid};

pub(crate) const BY_NODE: IndexBy<Pod> = IndexBy { name: "node", value: |pod| node_name(pod).to_owned() };

/// Returns the name of the pod's node, or an empty string before the pod is bound.
pub(crate) fn node_name(pod: &Pod) -> &str {
    pod.spec.as_ref().and_then(|spec| spec.node_name.as_deref()).unwrap_or_default()
}

/// Whether the pod counts as a replica: it has not terminated and is not being deleted.
pub(crate) fn is_active(pod: &Pod) -> bool {
    !has_ended(pod) && !is_being_deleted(pod)
}

pub(crate) fn condition<'a>(pod: &'a Pod, condition_type: &str) -> Option<&'a PodCondition> {
    let conditions = pod.status.as_ref()?.conditions.as_ref()?;
    conditions.iter().find(|condition| condition.type_ == condition_type)
}

/// Returns the Ready condition if its status is True.
pub(crate) fn ready(pod: &Pod) -> Option<&PodCondition> {
    condition(pod, "Ready").filter(|ready| ready.status == "True")
}

pub(crate) fn is_ready(pod: &Pod) -> bool {
    ready(pod).is_some()
}

/// Whether the pod has been ready for at least `min_ready_seconds`.
pub(crate) fn is_available(pod: &Pod, min_ready_seconds: i32, now: Timestamp) -> bool {
    let Some(ready) = ready(pod) else { return false };
    let Ok(seconds @ 1..) = u64::try_from(min_ready_seconds) else { return true };
    ready.last_transition_time.as_ref().is_some_and(|since| since.0 + Duration::from_secs(seconds) <= now)
}

/// Returns the time until a ready pod becomes available, or `None` if it is available already or not ready.
pub(crate) fn until_available(pod: &Pod, min_ready_seconds: i32, now: Timestamp) -> Option<Duration> {
    let seconds = u64::try_from(min_ready_seconds).ok()?;
    let since = ready(pod)?.last_transition_time.as_ref()?.0;
    let wait = Duration::try_from((since + Duration::from_secs(seconds)).duration_since(now)).ok()?;
    (!wait.is_zero()).then_some(wait)
}

/// Returns a strategic merge patch that sets one condition, or `None` if it is already set.
pub(crate) fn condition_patch(pod: &Pod, mut wanted: PodCondition, now: Timestamp) -> Option<Value> {
    let present = condition(pod, &wanted.type_);
    let same_status = present.filter(|present| present.status == wanted.status);
    wanted.last_transition_time =
        same_status.map_or(Some(Time(now)), |present| present.last_transition_time.clone());
    let same = same_status
        .is_some_and(|present| present.reason == wanted.reason && present.message == wanted.message);
    (!same).then(|| json!({"metadata": {"uid": uid(pod)}, "status": {"conditions": [wanted]}}))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod_ready_since(second: i64) -> Pod {
        let time = Time(Timestamp::from_second(second).unwrap());
        serde_json::from_value(json!({"status": {"conditions": [
            {"type": "Ready", "status": "True", "lastTransitionTime": time}
        ]}}))
        .unwrap()
    }

    #[test]
    fn a_pod_is_available_after_min_ready_seconds() {
        let at = |second| Timestamp::from_second(second).unwrap();
        assert!(is_available(&pod_ready_since(100), 0, at(100)));
        assert!(!is_available(&pod_ready_since(100), 10, at(109)));
        assert!(is_available(&pod_ready_since(100), 10, at(110)));
        assert!(!is_available(&Pod::default(), 0, at(110)));
    }

    #[test]
    fn an_unchanged_condition_is_not_patched() {
        let now = Timestamp::from_second(200).unwrap();
        let ready = |status: &str| PodCondition {
            type_: "Ready".into(),
            status: status.into(),
            ..Default::default()
        };
        assert_eq!(condition_patch(&pod_ready_since(100), ready("True"), now), None);
        let patch = condition_patch(&pod_ready_since(100), ready("False"), now).unwrap();
        assert_eq!(patch["status"]["conditions"][0]["lastTransitionTime"], "1970-01-01T00:03:20Z");
    }
}
