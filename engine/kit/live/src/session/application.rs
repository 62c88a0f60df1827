//! The graph of a live lab's applications. Its objects come from etcd's memory, so reading them takes no time, wakes no
//! cluster and adds nothing to the trace. This module withholds them whenever kubectl would not get them.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::Target;
use labkit_course::{Mode, PictureView};
use labkit_kinds::stored::StoredKind;
use labkit_objects::{Id, Object, Objects};
use labkit_reports::application::{ApplicationGraph, PodCall};
use labkit_sim::ComponentState;
use schemars::JsonSchema;
use serde::Serialize;

use super::Session;

/// The kinds of the graph.
const KINDS: [&str; 13] = [
    "ConfigMap",
    "CronJob",
    "DaemonSet",
    "Deployment",
    "Ingress",
    "Job",
    "PersistentVolumeClaim",
    "Pod",
    "ReplicaSet",
    "ReplicationController",
    "Secret",
    "Service",
    "StatefulSet",
];

/// Their objects belong to the cluster, and not to an application.
const SYSTEM_NAMESPACES: [&str; 5] =
    ["ingress-nginx", "kube-node-lease", "kube-public", "kube-system", "nginx-gateway"];

/// How long a call stays in the graph.
const CALL_LIFETIME: Duration = Duration::from_secs(120);

/// How long an answer of the API server counts while the cluster is awake.
const ANSWER_LIFETIME: Duration = Duration::from_secs(3);

#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(tag = "state", rename_all = "camelCase")]
pub enum ApplicationUpdate {
    Changed {
        graph: ApplicationGraph,
        version: u64,
    },
    Unchanged,
    /// The API server does not answer.
    Unavailable,
}

/// The last graph, and its inputs. It is computed only on request.
#[derive(Debug, Default)]
pub(super) struct LiveApplication {
    objects: Vec<Arc<Object>>,
    calls: Vec<PodCall>,
    graph: ApplicationGraph,
    /// Counts the changes of the graph.
    version: u64,
    /// The time of the last request that the API server has answered.
    answered_at: Option<Duration>,
}

impl Session {
    /// Returns the view that the picture shows first, or `None` if the cluster has no objects to draw.
    pub fn first_view(&self) -> Option<PictureView> {
        if !self.is_simulated() {
            return Some(PictureView::Application);
        }
        let view = self.lab().picture.unwrap_or(PictureView::ControlPlane);
        super::why::has_stored_objects(self.cluster()).then_some(view)
    }

    /// Returns the graph of the applications, unless the caller has its current version.
    pub fn application(&self, known: Option<u64>) -> BoxFuture<'_, ApplicationUpdate> {
        Box::pin(async move {
            let mut live = self.inner.application.lock().await;
            let is_available = if self.is_simulated() {
                self.probe_api_server(&mut live.answered_at).await
            } else {
                self.unless_cluster_fails(std::future::ready(())).await.is_ok()
            };
            // kubectl waits for the end of a setup, whose steps would show how the puzzle is made.
            if self.inner.setting_up.try_lock().is_err() {
                return ApplicationUpdate::Unchanged;
            }
            if !is_available {
                return ApplicationUpdate::Unavailable;
            }
            self.update_graph(&mut live);
            if known == Some(live.version) {
                return ApplicationUpdate::Unchanged;
            }
            ApplicationUpdate::Changed { graph: live.graph.clone(), version: live.version }
        })
    }

    fn update_graph(&self, live: &mut LiveApplication) {
        let objects = self.application_objects();
        let has_changed =
            !objects.iter().map(|object| &object.bytes).eq(live.objects.iter().map(|object| &object.bytes));
        let is_exam = self.mode() == Mode::Exam;
        let calls = if is_exam || !self.is_simulated() { Vec::new() } else { self.recent_calls(&objects) };
        if !has_changed && calls == live.calls {
            return;
        }
        let mut graph = ApplicationGraph::new(&Objects::of(objects.iter().cloned()), &calls);
        if is_exam {
            graph.remove_diagnosis();
        }
        live.objects = objects;
        live.calls = calls;
        if graph != live.graph {
            live.graph = graph;
            live.version += 1;
        }
    }

    /// Returns the objects of the graph's kinds in the namespaces of applications.
    fn application_objects(&self) -> Vec<Arc<Object>> {
        let run = &self.inner.run;
        let is_foreign = |namespace: &str| {
            SYSTEM_NAMESPACES.contains(&namespace)
                || self
                    .inner
                    .in_place
                    .as_ref()
                    .is_some_and(|in_place| in_place.foreign_namespaces.contains(namespace))
        };
        let mut objects = Vec::new();
        for kind in StoredKind::built_in().iter().filter(|kind| KINDS.contains(&kind.name.as_str())) {
            for stored in run.cluster.stored(&kind.folder).into_iter().flatten() {
                if Id::of_key(kind, &String::from_utf8_lossy(&stored.key))
                    .is_some_and(|id| !is_foreign(&id.namespace))
                {
                    objects.push(run.store.object(&stored));
                }
            }
        }
        objects
    }

    /// Returns the recent calls of the pods among `objects`, except those during hidden setups.
    fn recent_calls(&self, objects: &[Arc<Object>]) -> Vec<PodCall> {
        let clock = self.cluster().world().clock();
        let now = clock.elapsed();
        let hidden = self.hidden_setups();
        let mut calls = Vec::new();
        for pod in objects.iter().filter(|object| object.id.kind == "Pod") {
            for call in self.cluster().calls_of(pod.uid()) {
                let date = clock.date_at(call.at);
                let is_hidden = hidden.iter().any(|task| self.inner.run.was_setting_up(*task, date));
                if now < call.at + CALL_LIFETIME && !is_hidden {
                    calls.push(PodCall::new(pod, &call, date, now));
                }
            }
        }
        calls
    }

    /// Returns whether the API server answers, and updates `answered_at`. A server that runs can still be cut off
    /// from etcd, by a fault in the network or by a mistake in its manifest. Only where that is possible, this sends
    /// a request, as the dashboard does.
    async fn probe_api_server(&self, answered_at: &mut Option<Duration>) -> bool {
        let cluster = self.cluster();
        let world = cluster.world();
        let is_running = cluster.components().iter().any(|component| {
            matches!(component.target, Target::ApiServer(_)) && component.state == ComponentState::Running
        });
        if !is_running || !self.can_read_store() {
            *answered_at = None;
            return false;
        }
        if cluster.spec().control_plane.is_none() && !world.network().has_rules() {
            return true;
        }
        let now = world.clock().elapsed();
        let is_known = answered_at
            .is_some_and(|at| now < at + ANSWER_LIFETIME || world.sleep().is_undisturbed_since(at));
        // While the clock is paused, a request would not end.
        if !is_known && !world.clock().is_frozen() {
            let response = self.read_as_dashboard("/api/v1/namespaces/default", "application/json").await;
            *answered_at = matches!(response, Ok((200, _))).then_some(now);
        }
        answered_at.is_some()
    }
}
