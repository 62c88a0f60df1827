//! Ends pods early: at their `activeDeadlineSeconds`, or for an eviction. Counterparts: `active_deadline.go`,
//! `killPodNow`.

use std::time::Duration;

use futures::future::join_all;
use jiff::{SignedDuration, Timestamp};
use labkit_client::EventType::{Normal, Warning};
use tokio::time::Instant;

use super::eviction_policy::{EVICTED, Eviction};
use super::failure::Failure;
use super::pod_worker::PodWorker;

const DEADLINE_EXCEEDED: (&str, &str) =
    ("DeadlineExceeded", "Pod was active on the node longer than the specified deadline");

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
        self.kubelet.events.pod(&self.pod, Normal, reason, message.to_owned());
        self.end((reason, message.to_owned()), self.grace_end()).await;
    }

    /// Ends a pod that has to leave the node.
    pub(super) async fn evict(&mut self, Eviction { reason, message, grace_max }: Eviction) {
        if reason == EVICTED {
            self.kubelet.events.pod(&self.pod, Warning, reason, message.clone());
        }
        self.end((reason, message), self.grace_end().min(Instant::now() + grace_max)).await;
    }

    /// Stops the pod's containers and reports the pod as failed.
    async fn end(&mut self, failure: Failure, until: Instant) {
        self.stop_probing();
        self.wait_for_runtime().await;
        let running = self.running_containers(false);
        self.record_killing_events(&running);
        let stops: Vec<_> = running.iter().map(|id| self.stopping(id)).collect();
        join_all(stops.iter().map(|stop| stop.run(until))).await;
        self.waiting.clear();
        self.failure = Some(failure);
        self.finish().await;
    }
}
