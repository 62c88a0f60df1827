//! The condition DisruptionTarget of a pod that nothing deleted. Counterpart: `syncStalePodDisruption`.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Pod, PodCondition};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_client::pods::has_ended;

use crate::objects::is_being_deleted;
use crate::pods::condition;

const DISRUPTION_TARGET: &str = "DisruptionTarget";

/// Time after which the condition is reset. Counterpart: `stalePodDisruptionTimeout`.
const TIMEOUT: Duration = Duration::from_secs(120);

/// Returns the time until the pod's condition is stale, or `None` if it cannot become stale.
pub(super) fn until_stale(pod: &Pod, now: Timestamp) -> Option<Duration> {
    let target = condition(pod, DISRUPTION_TARGET).filter(|target| target.status == "True")?;
    // The kubelet sets its own condition long before it ends the pod.
    if is_being_deleted(pod) || has_ended(pod) || target.reason.as_deref() == Some("TerminationByKubelet") {
        return None;
    }
    let since = target.last_transition_time.as_ref().map_or(Timestamp::UNIX_EPOCH, |since| since.0);
    Some(Duration::try_from((since + TIMEOUT).duration_since(now)).unwrap_or_default())
}

/// Returns the pod with the condition's status False.
pub(super) fn reset(pod: &Pod, now: Timestamp) -> Pod {
    let mut pod = pod.clone();
    let conditions = pod.status.as_mut().and_then(|status| status.conditions.as_mut()).into_iter().flatten();
    for target in conditions.filter(|condition| condition.type_ == DISRUPTION_TARGET) {
        *target = PodCondition {
            type_: DISRUPTION_TARGET.to_owned(),
            status: "False".to_owned(),
            last_transition_time: Some(Time(now)),
            ..Default::default()
        };
    }
    pod
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_condition_is_stale_after_two_minutes() {
        let pod = |reason: &str| -> Pod {
            let condition = json!({"type": "DisruptionTarget", "status": "True", "reason": reason,
                "lastTransitionTime": "2026-01-01T00:00:00Z"});
            serde_json::from_value(json!({"status": {"phase": "Running", "conditions": [condition]}}))
                .unwrap()
        };
        let at = |time: &str| time.parse().unwrap();
        let evicted = pod("EvictionByEvictionAPI");
        assert_eq!(until_stale(&evicted, at("2026-01-01T00:01:30Z")), Some(Duration::from_secs(30)));
        assert_eq!(until_stale(&evicted, at("2026-01-01T00:05:00Z")), Some(Duration::ZERO));
        assert_eq!(until_stale(&pod("TerminationByKubelet"), at("2026-01-01T00:05:00Z")), None);
        assert_eq!(
            until_stale(&reset(&evicted, at("2026-01-01T00:05:00Z")), at("2026-01-01T00:09:00Z")),
            None
        );
    }
}
