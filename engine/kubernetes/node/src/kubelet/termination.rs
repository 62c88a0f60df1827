//! Ends a pod: stops its containers within the grace period. Counterpart: `SyncTerminatingPod`, `SyncTerminatedPod`.

use std::time::Duration;

use futures::future::join_all;
use labkit_client::EventType;
use labkit_sim::current_cause;
use tokio::time::Instant;

use super::TEARDOWN;
use super::hooks::{GRACE_MIN, Stop};
use super::plugins::unmount_volumes;
use super::pod_status::is_sidecar_name;
use super::pod_worker::{Inbox, PodWorker};
use crate::machine::{ContainerState, ContainerView};

const GRACE_DEFAULT: i64 = 30;

impl PodWorker {
    /// Stops the sandbox of a pod whose containers will not run again. Their logs stay.
    pub(super) async fn finish(&mut self) {
        self.stop_probing();
        self.sources.release();
        self.wait_for_runtime().await;
        let sidecars = self.running_containers(true);
        self.record_killing_events(&sidecars);
        let stops: Vec<Stop> = sidecars.iter().map(|id| self.stopping(id)).collect();
        stop_sidecars(&stops, self.grace_end()).await;
        self.stop_sandbox().await;
        self.report(&self.kubelet.machine.pod(&self.id.uid), true);
        unmount_volumes(&self.kubelet.machine, &self.id).await;
    }

    pub(super) async fn stop(&mut self, containers: Vec<(String, String)>) {
        for (id, why) in containers {
            self.record_container_event(&id, EventType::Normal, "Killing", why);
            self.stopping(&id).run(self.grace_end()).await;
            self.unhealthy.remove(&id);
        }
    }

    pub(super) fn grace_seconds(&self) -> i64 {
        let spec = self.pod.spec.as_ref();
        let own = spec.and_then(|spec| spec.termination_grace_period_seconds).unwrap_or(GRACE_DEFAULT);
        self.pod.metadata.deletion_grace_period_seconds.unwrap_or(own).max(1)
    }

    /// Returns the end of a grace period that starts now.
    pub(super) fn grace_end(&self) -> Instant {
        Instant::now() + Duration::from_secs(self.grace_seconds().unsigned_abs())
    }

    /// Stops the containers, reports the final status, and waits until the API has removed the pod.
    pub(super) async fn terminate(mut self, mut inbox: Inbox) {
        self.stop_probing();
        self.unhealthy.clear();
        self.wait_for_runtime().await;
        let machine = self.kubelet.machine.clone();
        let (running, sidecars) = (self.running_containers(false), self.running_containers(true));
        self.record_killing_events(&running);
        self.record_killing_events(&sidecars);
        let stops = |ids: &[String]| ids.iter().map(|id| self.stopping(id)).collect::<Vec<Stop>>();
        let (running, sidecars) = (stops(&running), stops(&sidecars));
        let asked = Instant::now();
        loop {
            let until = asked + Duration::from_secs(self.grace_seconds().unsigned_abs());
            let all = async {
                join_all(running.iter().map(|stop| stop.run(until))).await;
                stop_sidecars(&sidecars, until).await;
            };
            tokio::select! {
                biased;
                () = all => break,
                // A second delete request may shorten the grace period.
                Some((event, cause)) = inbox.recv() => drop(self.apply_event(event, cause)),
            }
        }
        self.stop_sandbox().await;
        unmount_volumes(&machine, &self.id).await;
        self.waiting.clear();
        let teardown = machine.world().latency(TEARDOWN);
        if !teardown.is_zero() {
            // A forced deletion ends the wait.
            let _ = tokio::time::timeout(teardown, self.wait_until_gone(&mut inbox)).await;
        }
        if !self.is_gone {
            self.report(&machine.pod(&self.id.uid), true);
            self.kubelet.statuses.observe(&self.id.key, &self.pod, current_cause());
        }
        self.wait_until_gone(&mut inbox).await;
        if self.is_gone {
            self.kubelet.statuses.forget(&self.id.key, &self.id.uid);
            machine.remove_pod(&self.id.uid);
        }
    }

    /// Waits until the API has removed the pod, or the kubelet stops.
    async fn wait_until_gone(&mut self, inbox: &mut Inbox) {
        while !self.is_gone {
            let Some((event, cause)) = inbox.recv().await else { return };
            self.apply_event(event, cause);
        }
    }

    /// Returns the ids of the running sidecars, or of all other running containers.
    pub(super) fn running_containers(&self, sidecars: bool) -> Vec<String> {
        let spec = self.pod.spec.as_ref();
        let is_selected = |run: &&ContainerView| {
            matches!(run.state, ContainerState::Running { .. })
                && spec.is_some_and(|spec| is_sidecar_name(spec, &run.name)) == sidecars
        };
        let view = self.kubelet.machine.pod(&self.id.uid);
        view.containers.iter().filter(is_selected).map(|run| run.id.clone()).collect()
    }

    pub(super) fn record_killing_events(&self, containers: &[String]) {
        for id in containers {
            let name = self.container_name(id).unwrap_or_default();
            self.record_container_event(
                id,
                EventType::Normal,
                "Killing",
                format!("Stopping container {name}"),
            );
        }
    }
}

/// Stops the sidecars after all other containers, in reverse order. Each gets the rest of the grace period, at least
/// [`GRACE_MIN`].
async fn stop_sidecars(sidecars: &[Stop], until: Instant) {
    for stop in sidecars.iter().rev() {
        stop.run(until.max(Instant::now() + GRACE_MIN)).await;
    }
}
