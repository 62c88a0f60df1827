//! The back-off of failed pods: 10 s, doubling up to 10 min. Counterpart: `backoff_utils.go`.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{ContainerStatus, Pod};

use crate::pods::condition;

const BACKOFF_FIRST: Duration = Duration::from_secs(10);
const BACKOFF_MAX: Duration = Duration::from_secs(600);

/// The failures of a job's pods since the last success.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Failures {
    pub count: usize,
    pub last: Option<Timestamp>,
}

impl Failures {
    /// Returns the failures after these pods have finished as well.
    pub fn after(self, succeeded: &[Arc<Pod>], failed: &[Arc<Pod>]) -> Failures {
        let failed = failed.iter().map(|pod| finished_at(pod));
        match succeeded.iter().map(|pod| finished_at(pod)).max() {
            None => Failures { count: self.count + failed.len(), last: failed.max().or(self.last) },
            Some(success) => {
                let later: Vec<Timestamp> = failed.filter(|at| *at > success).collect();
                Failures { count: later.len(), last: later.into_iter().max() }
            }
        }
    }

    /// Returns the time until the next pod may be created.
    pub fn wait(self, now: Timestamp) -> Duration {
        let (Some(last), Some(doublings)) = (self.last, self.count.checked_sub(1)) else {
            return Duration::ZERO;
        };
        let backoff = BACKOFF_FIRST.saturating_mul(1 << doublings.min(16)).min(BACKOFF_MAX);
        Duration::try_from((last + backoff).duration_since(now)).unwrap_or_default()
    }
}

/// Returns when the pod finished: when its last container ended, when it became unready, or when its deletion was
/// requested.
pub(super) fn finished_at(pod: &Pod) -> Timestamp {
    let unready = condition(pod, "Ready").filter(|ready| ready.status == "False");
    let deletion = pod.metadata.deletion_timestamp.as_ref().map(|deletion| {
        let grace = pod.metadata.deletion_grace_period_seconds.unwrap_or_default();
        deletion.0 - Duration::from_secs(u64::try_from(grace).unwrap_or_default())
    });
    last_container_end(pod)
        .or_else(|| Some(unready?.last_transition_time.as_ref()?.0))
        .or(deletion)
        .or_else(|| Some(pod.metadata.creation_timestamp.as_ref()?.0))
        .unwrap_or_default()
}

/// Returns when the last container ended, or `None` if one still runs. Sidecars count, because they end last.
fn last_container_end(pod: &Pod) -> Option<Timestamp> {
    let (spec, status) = (pod.spec.as_ref()?, pod.status.as_ref()?);
    let is_sidecar = |status: &&ContainerStatus| {
        let mut containers = spec.init_containers.iter().flatten();
        containers.any(|container| {
            container.name == status.name && container.restart_policy.as_deref() == Some("Always")
        })
    };
    let sidecars = status.init_container_statuses.iter().flatten().filter(is_sidecar);
    let containers = status.container_statuses.iter().flatten().chain(sidecars);
    let ends: Option<Vec<Timestamp>> = containers
        .map(|status| Some(status.state.as_ref()?.terminated.as_ref()?.finished_at.as_ref()?.0))
        .collect();
    ends?.into_iter().max()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    fn finished(second: i64) -> Arc<Pod> {
        let state = json!({"terminated": {"exitCode": 1, "finishedAt": at(second).to_string()}});
        let container = json!({"name": "c", "image": "", "imageID": "", "ready": false, "restartCount": 0, "state": state});
        let pod = json!({"spec": {"containers": []}, "status": {"containerStatuses": [container]}});
        Arc::new(serde_json::from_value(pod).unwrap())
    }

    #[test]
    fn the_back_off_doubles_with_each_failure() {
        let wait = |count| Failures { count, last: Some(at(100)) }.wait(at(103)).as_secs();
        assert_eq!([0, 1, 2, 3, 6, 7, 8, 1000].map(wait), [0, 7, 17, 37, 317, 597, 597, 597]);
        assert_eq!(Failures { count: 1, last: Some(at(100)) }.wait(at(110)), Duration::ZERO);
    }

    #[test]
    fn a_success_resets_the_failures_before_it() {
        let failures = Failures::default().after(&[], &[finished(5), finished(3)]);
        assert_eq!(failures, Failures { count: 2, last: Some(at(5)) });
        assert_eq!(failures.after(&[], &[]), failures);
        let mixed = failures.after(&[finished(10)], &[finished(9), finished(11)]);
        assert_eq!(mixed, Failures { count: 1, last: Some(at(11)) });
        assert_eq!(mixed.after(&[finished(20)], &[]), Failures::default());
    }
}
