//! The requests on a job's pods, with their events.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::join_all;
use k8s_openapi::api::batch::v1::Job;
use k8s_openapi::api::core::v1::Pod;
use labkit_api::ObjectKey;
use labkit_client::{EventType, reference};
use parking_lot::Mutex;
use serde_json::json;

use super::state::{JobState, has_finalizer};
use super::{FINALIZER, Jobs, conditions, is_managed_elsewhere, selector, template};
use crate::objects::{key, uid};
use crate::owners::{self, claim_all_with_finalizer, controller_of, present_controller};
use crate::pod_control::{create_pod, delete_pod};
use crate::slow_start;
use crate::worker::{ReconcileError, ignore_not_found};

impl Jobs {
    /// Returns the pods of the job. Adopts matching orphans.
    pub(super) async fn claim_pods(&self, job: &Job) -> Result<Vec<Arc<Pod>>, ReconcileError> {
        let Some(selector) = selector(job).map(owners::selector) else { return Ok(Vec::new()) };
        let all = owners::own_and_orphans(job, &self.pods);
        let mut pods =
            claim_all_with_finalizer(&self.context.client, job, &selector, all, Some(FINALIZER)).await?;
        for pod in &mut pods {
            let is_adopted = controller_of(&pod.metadata).is_none();
            if is_adopted && !has_finalizer(pod) {
                let finalizers = Arc::make_mut(pod).metadata.finalizers.get_or_insert_default();
                finalizers.push(FINALIZER.to_owned());
            }
        }
        Ok(pods)
    }

    /// Creates one pod for each element of `indexes`. Returns the number of created pods.
    pub(super) async fn create_pods(
        &self,
        state: &JobState<'_>,
        indexes: Vec<Option<i32>>,
    ) -> (usize, Result<(), ReconcileError>) {
        let (owner, count) = (key(state.job), indexes.len());
        self.context.wait_to_create(uid(state.job), count).await;
        self.expectations.expect(&owner, count, BTreeSet::new());
        let left = Mutex::new(indexes.into_iter());
        let create = || {
            let index = left.lock().next().flatten();
            self.create_pod(state, index)
        };
        let (created, outcome) = slow_start::create(count, create).await;
        for _ in created..count {
            self.expectations.creation_observed(&owner);
        }
        (created, outcome)
    }

    async fn create_pod(&self, state: &JobState<'_>, index: Option<i32>) -> Result<(), ReconcileError> {
        let replaced = state.indexes.as_ref().and_then(|indexes| indexes.replaceable.get(&index?));
        let pod = template::pod(state.job, index, replaced.map(|pod| &**pod));
        create_pod(&self.context, state.job, &pod).await
    }

    /// Deletes surplus pods. Their finalizer is removed first, so that they do not count as failed. Returns the deleted
    /// pods.
    pub(super) async fn delete_surplus_pods(
        &self,
        job: &Job,
        pods: Vec<Arc<Pod>>,
    ) -> (Vec<Arc<Pod>>, Result<(), ReconcileError>) {
        let owner = &key(job);
        self.expectations.expect(owner, 0, pods.iter().map(|pod| key(&**pod)).collect());
        let deletions = pods.iter().map(|pod| async move {
            let outcome = match self.release_pod(pod).await {
                Ok(()) => self.delete_pod(job, pod).await,
                failed => failed,
            };
            if outcome.is_err() {
                self.expectations.deletion_observed(owner, &key(&**pod));
            }
            outcome
        });
        successful(&pods, join_all(deletions).await)
    }

    /// Deletes the active pods of a job that is finishing, and returns the deleted pods. They are added to the job's
    /// counters later, when their finalizer is removed.
    pub(super) async fn delete_active_pods(
        &self,
        job: &Job,
        pods: &[Arc<Pod>],
    ) -> (Vec<Arc<Pod>>, Result<(), ReconcileError>) {
        successful(pods, join_all(pods.iter().map(|pod| self.delete_pod(job, pod))).await)
    }

    async fn delete_pod(&self, job: &Job, pod: &Pod) -> Result<(), ReconcileError> {
        delete_pod(&self.context, &self.expectations, job, pod).await
    }

    /// Removes the tracking finalizer of counted pods. Returns the released pods.
    pub(super) async fn release_pods(
        &self,
        job: &Job,
        pods: &[Arc<Pod>],
    ) -> (Vec<Arc<Pod>>, Result<(), ReconcileError>) {
        self.memory.expect_releases(uid(job), pods.iter().map(|pod| uid(&**pod).to_owned()));
        let releases = pods.iter().map(|pod| async move {
            let outcome = self.release_pod(pod).await;
            if outcome.is_err() {
                self.memory.release_observed(uid(job), uid(&**pod));
            }
            outcome
        });
        successful(pods, join_all(releases).await)
    }

    /// Removes the tracking finalizer of a pod whose job is finished or gone.
    pub(super) async fn release_orphan(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(pod) = self.pods.get(&key) else { return Ok(()) };
        if let Some(owner) = controller_of(&pod.metadata) {
            let job = present_controller(&self.jobs, &pod.metadata).and_then(|job| self.jobs.get(&job));
            let is_job = owner.kind == "Job" && owner.api_version == "batch/v1";
            let is_tracked =
                |job: &Arc<Job>| is_managed_elsewhere(job) || conditions::finished(job).is_none();
            if !is_job || job.as_ref().is_some_and(is_tracked) {
                return Ok(());
            }
        }
        self.release_pod(&pod).await
    }

    async fn release_pod(&self, pod: &Pod) -> Result<(), ReconcileError> {
        if !has_finalizer(pod) {
            return Ok(());
        }
        let key = key(pod);
        let patch =
            json!({"metadata": {"uid": uid(pod), "$deleteFromPrimitiveList/finalizers": [FINALIZER]}});
        ignore_not_found(self.context.client.api::<Pod>().patch(&key.namespace, &key.name, None, patch).await)
    }

    pub(super) fn event(&self, job: &Job, event_type: EventType, reason: &'static str, message: String) {
        self.context.event(reference(job), event_type, reason, message);
    }
}

/// Returns the pods whose request succeeded, and the first error.
fn successful(
    pods: &[Arc<Pod>],
    outcomes: Vec<Result<(), ReconcileError>>,
) -> (Vec<Arc<Pod>>, Result<(), ReconcileError>) {
    let done = pods.iter().zip(&outcomes).filter(|(_, outcome)| outcome.is_ok());
    (done.map(|(pod, _)| pod.clone()).collect(), outcomes.into_iter().collect())
}
