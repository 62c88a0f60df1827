//! Ends pods early: at their `activeDeadlineSeconds`, or to free memory. Counterparts: `active_deadline.go`,
//! `killPodNow`.

use std::time::Duration;

use futures::future::join_all;
use jiff::{SignedDuration, Timestamp};
use labkit_client::EventType::{self, Normal, Warning};
use tokio::time::Instant;

use super::pod_worker::PodWorker;

/// Reason and message of a pod that its kubelet ended.
pub(super) type Failure = (&'static str, String);

const DEADLINE_EXCEEDED: (&str, &str) =
    ("DeadlineExceeded", "Pod was active on the node longer than the specified deadline");

/// Reason of an evicted pod.
pub(super) const EVICTED: &str = "Evicted";
/// Grace period of an evicted pod. Counterpart: `immediateEvictionGracePeriodSeconds`.
const EVICTION_GRACE: Duration = Duration::from_secs(1);

impl PodWorker {
    fn deadline(&self) -> Option<Timestamp> {
        let seconds = self.pod.spec.as_ref()?.active_deadline_seconds?;
        self.start_time.checked_add(SignedDuration::from_secs(seconds)).ok()
    }

    pub(super) fn is_past_deadline(&self) -> bool {
        self.deadline().is_some_and(|deadline| deadline <= self.kubelet.now())
    }

    /// Returns when the worker must end the pod.
    pub(super) fn deadline_wake(&self) -> Option<Instant> {
        let left = self.deadline()?.duration_since(self.kubelet.now());
        Instant::now().checked_add(Duration::try_from(left).unwrap_or_default())
    }

    pub(super) async fn end_at_deadline(&mut self) {
        let (reason, message) = DEADLINE_EXCEEDED;
        self.end(Normal, (reason, message.to_owned()), self.grace_end()).await;
    }

    /// Ends a pod whose memory the node needs.
    pub(super) async fn evict(&mut self, message: String) {
        self.end(Warning, (EVICTED, message), Instant::now() + EVICTION_GRACE).await;
    }

    /// Stops the pod's containers and reports the pod as failed.
    async fn end(&mut self, event_type: EventType, failure: Failure, until: Instant) {
        self.kubelet.events.pod(&self.pod, event_type, failure.0, failure.1.clone());
        self.stop_probing();
        let running = self.running_containers(false);
        self.record_killing_events(&running);
        let stops: Vec<_> = running.iter().map(|id| self.stopping(id)).collect();
        join_all(stops.iter().map(|stop| stop.run(until))).await;
        self.waiting.clear();
        self.failure = Some(failure);
        self.finish().await;
    }
}
