//! Schedules the deletion of pods on nodes with NoExecute taints. Counterparts: `processPodOnNode`, `TimedWorkerQueue`.

use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Taint, Toleration};
use labkit_api::ObjectKey;
use labkit_client::taints::tolerates;
use labkit_sim::RecordId;
use tokio::time::Instant;

/// Time for which a pod tolerates the taints of its node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TolerationTime {
    Forever,
    For(Duration),
    NotTolerated,
}

pub(super) fn toleration_time(taints: &[Taint], tolerations: &[Toleration]) -> TolerationTime {
    let tolerating = |taint: &Taint| tolerations.iter().find(|toleration| tolerates(toleration, taint));
    let Some(used) = taints.iter().map(tolerating).collect::<Option<Vec<_>>>() else {
        return TolerationTime::NotTolerated;
    };
    let seconds = used.iter().filter_map(|toleration| toleration.toleration_seconds).min();
    match seconds {
        None => TolerationTime::Forever,
        Some(seconds) => TolerationTime::For(Duration::from_secs(u64::try_from(seconds).unwrap_or_default())),
    }
}

/// Scheduled deletions by pod.
#[derive(Debug, Default)]
pub(super) struct Schedule(BTreeMap<ObjectKey, Eviction>);

#[derive(Debug)]
struct Eviction {
    since: Instant,
    at: Instant,
    cause: Option<RecordId>,
    /// The pod has been queued for deletion. The entry stays, so that this happens only once.
    queued: bool,
}

impl Schedule {
    /// Schedules or cancels the deletion of a pod. Returns whether a scheduled deletion was cancelled.
    pub fn update(
        &mut self,
        pod: &ObjectKey,
        toleration_time: TolerationTime,
        now: Instant,
        cause: Option<RecordId>,
    ) -> bool {
        let delay = match toleration_time {
            TolerationTime::Forever => return self.cancel(pod),
            TolerationTime::NotTolerated => Duration::ZERO,
            TolerationTime::For(delay) => delay,
        };
        let mut cancelled = false;
        let mut since = now;
        if toleration_time == TolerationTime::NotTolerated {
            cancelled = self.cancel(pod);
        } else if let Some(scheduled) = self.0.get(pod).filter(|scheduled| !scheduled.queued) {
            // The delay counts from the first scheduling, and a new taint does not postpone the deletion.
            since = scheduled.since;
            if since + delay < now + delay {
                return false;
            }
            cancelled = self.cancel(pod);
        }
        let eviction = Eviction { since, at: now + delay, cause, queued: false };
        self.0.entry(pod.clone()).or_insert(eviction);
        cancelled
    }

    /// Removes a pod. Returns whether its deletion was still scheduled.
    pub fn cancel(&mut self, pod: &ObjectKey) -> bool {
        self.0.remove(pod).is_some_and(|scheduled| !scheduled.queued)
    }

    /// Returns the pods whose deletion is due. Each pod is returned once.
    pub fn take(&mut self, now: Instant) -> Vec<(ObjectKey, Option<RecordId>)> {
        let mut due: Vec<(Instant, ObjectKey, Option<RecordId>)> = Vec::new();
        for (pod, scheduled) in
            self.0.iter_mut().filter(|(_, scheduled)| !scheduled.queued && scheduled.at <= now)
        {
            scheduled.queued = true;
            due.push((scheduled.at, pod.clone(), scheduled.cause));
        }
        due.sort_by_key(|(at, _, _)| *at);
        due.into_iter().map(|(_, pod, cause)| (pod, cause)).collect()
    }

    pub fn next(&self) -> Option<Instant> {
        self.0.values().filter(|scheduled| !scheduled.queued).map(|scheduled| scheduled.at).min()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::taints::{NO_EXECUTE, NOT_READY, UNREACHABLE, taint};

    #[track_caller]
    fn check(taints: &[&str], tolerations: Value, expected: TolerationTime) {
        let taints: Vec<Taint> = taints.iter().map(|key| taint(key, NO_EXECUTE)).collect();
        let tolerations: Vec<Toleration> = serde_json::from_value(tolerations).unwrap();
        assert_eq!(toleration_time(&taints, &tolerations), expected);
    }

    #[test]
    fn the_shortest_toleration_decides() {
        let default = |seconds: i64| {
            json!([
                {"key": UNREACHABLE, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": seconds},
                {"key": NOT_READY, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300},
            ])
        };
        check(&[UNREACHABLE], default(300), TolerationTime::For(Duration::from_secs(300)));
        check(&[UNREACHABLE, NOT_READY], default(20), TolerationTime::For(Duration::from_secs(20)));
        check(&[UNREACHABLE], default(0), TolerationTime::For(Duration::ZERO));
        check(&[UNREACHABLE, "team"], default(300), TolerationTime::NotTolerated);
        check(&[UNREACHABLE], json!([{"operator": "Exists"}]), TolerationTime::Forever);
        check(&[UNREACHABLE], json!([]), TolerationTime::NotTolerated);
    }

    #[tokio::test(start_paused = true)]
    async fn a_deletion_is_due_once_and_is_not_postponed() {
        let pod = ObjectKey::new("default", "web");
        let five_minutes = TolerationTime::For(Duration::from_secs(300));
        let (mut schedule, start) = (Schedule::default(), Instant::now());
        let at = |second| start + Duration::from_secs(second);
        assert!(!schedule.update(&pod, five_minutes, start, Some(7)));
        assert!(!schedule.update(&pod, five_minutes, at(10), Some(8)));
        assert_eq!(schedule.next(), Some(at(300)));
        assert!(schedule.take(at(299)).is_empty());
        assert_eq!(schedule.take(at(300)), [(pod.clone(), Some(7))]);
        assert!(
            !schedule.update(&pod, TolerationTime::NotTolerated, at(301), None),
            "it is on its way already"
        );
        assert!(schedule.next().is_some() || schedule.take(at(400)).is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn a_deletion_is_cancelled_when_the_taint_is_removed() {
        let pod = ObjectKey::new("default", "web");
        let mut schedule = Schedule::default();
        schedule.update(&pod, TolerationTime::For(Duration::from_secs(300)), Instant::now(), None);
        assert!(schedule.update(&pod, TolerationTime::Forever, Instant::now(), None));
        assert_eq!(schedule.next(), None);
        assert!(!schedule.cancel(&pod));
    }
}
