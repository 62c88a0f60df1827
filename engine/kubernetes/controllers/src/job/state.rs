//! What one reconcile knows about a job and its pods. Counterpart: `syncJobCtx`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::batch::v1::{Job, JobSpec};
use k8s_openapi::api::core::v1::Pod;
use labkit_client::pods::{has_ended, phase};

use super::backoff::finished_at;
use super::failure_policy::{Failure, failure};
use super::indexes::{Indexes, completion_index};
use super::template::{failure_count, ignored_failure_count};
use super::{FINALIZER, is_indexed};
use crate::objects::{is_being_deleted, uid};
use crate::pods::is_active;

/// A job with its pods and their counts. Nothing in it changes during a reconcile.
pub(super) struct JobState<'a> {
    pub job: &'a Job,
    pub spec: &'a JobSpec,
    pub pods: Vec<Arc<Pod>>,
    pub active: Vec<Arc<Pod>>,
    /// Pods that have the tracking finalizer, by uid. The status has not counted them yet.
    pub tracked: BTreeSet<String>,
    /// Pods that have finished since the last status.
    pub newly_succeeded: Vec<Arc<Pod>>,
    pub newly_failed: Vec<Arc<Pod>>,
    pub succeeded: i32,
    pub failed: i32,
    /// `None` if the job is not Indexed.
    pub indexes: Option<IndexState>,
}

/// The completion indexes of an Indexed job.
pub(super) struct IndexState {
    pub completions: i32,
    pub succeeded: Indexes,
    /// The succeeded indexes that the status contains already.
    pub counted: Indexes,
    /// `None` without `backoffLimitPerIndex`.
    pub failed: Option<Indexes>,
    /// For each index that waits for a new pod, the last failed pod. It keeps its finalizer until the new pod has taken
    /// over its failure count.
    pub replaceable: BTreeMap<i32, Arc<Pod>>,
}

impl<'a> JobState<'a> {
    /// `released` are the uids of pods whose finalizer has been removed, although the cache may still contain it.
    pub fn new(
        job: &'a Job,
        spec: &'a JobSpec,
        pods: Vec<Arc<Pod>>,
        released: &BTreeSet<String>,
    ) -> JobState<'a> {
        let tracked = pods.iter().filter(|pod| has_finalizer(pod)).map(|pod| uid(&**pod).to_owned());
        let active = pods.iter().filter(|pod| is_active(pod)).cloned().collect();
        let mut state = JobState {
            job,
            spec,
            active,
            tracked: tracked.filter(|uid| !released.contains(uid)).collect(),
            pods,
            newly_succeeded: Vec::new(),
            newly_failed: Vec::new(),
            succeeded: 0,
            failed: 0,
            indexes: None,
        };
        state.count_pods();
        if is_indexed(spec) {
            let indexes = state.index_state();
            state.succeeded = indexes.succeeded.total();
            state.indexes = Some(indexes);
        }
        state
    }

    fn count_pods(&mut self) {
        let status = self.job.status.clone().unwrap_or_default();
        let uncounted = status.uncounted_terminated_pods.unwrap_or_default();
        let (succeeded, failed) =
            (uncounted.succeeded.unwrap_or_default(), uncounted.failed.unwrap_or_default());
        let new = |known: &[String], has_ended: &dyn Fn(&Pod) -> bool| -> Vec<Arc<Pod>> {
            let pods = self.tracked_pods().filter(|pod| self.is_countable(pod) && has_ended(pod));
            pods.filter(|pod| !known.iter().any(|known| known == uid(&***pod))).cloned().collect()
        };
        let newly_succeeded = new(&succeeded, &|pod| phase(pod) == "Succeeded");
        let newly_failed = new(&failed, &|pod| self.is_failed(pod));
        let counting = newly_failed.iter().filter(|pod| self.failure(pod) != Failure::Ignore).count();
        self.succeeded =
            status.succeeded.unwrap_or_default() + (newly_succeeded.len() + succeeded.len()) as i32;
        self.failed = status.failed.unwrap_or_default() + (counting + failed.len()) as i32;
        (self.newly_succeeded, self.newly_failed) = (newly_succeeded, newly_failed);
    }

    fn index_state(&self) -> IndexState {
        let completions = self.spec.completions.unwrap_or_default();
        let status = self.job.status.as_ref();
        let parse = |text: Option<&String>| Indexes::parse(text.map_or("", String::as_str), completions);
        let with_pods = |counted: &Indexes, selects: &dyn Fn(&Pod) -> bool| {
            let pods = self.tracked_pods().filter(|pod| self.is_countable(pod) && selects(pod));
            counted.union(&pods.filter_map(|pod| completion_index(pod)).collect())
        };
        let counted = parse(status.and_then(|status| status.completed_indexes.as_ref()));
        let succeeded = with_pods(&counted, &|pod| phase(pod) == "Succeeded");
        let Some(limit) = self.spec.backoff_limit_per_index else {
            return IndexState {
                completions,
                succeeded,
                counted,
                failed: None,
                replaceable: BTreeMap::new(),
            };
        };
        let counted_failed = parse(status.and_then(|status| status.failed_indexes.as_ref()));
        let failed = with_pods(&counted_failed, &|pod| {
            self.is_failed(pod)
                && match self.failure(pod) {
                    Failure::FailIndex => true,
                    Failure::Ignore => false,
                    Failure::Count | Failure::FailJob(_) => failure_count(pod) >= limit,
                }
        });
        let active: Indexes = self.active.iter().filter_map(|pod| completion_index(pod)).collect();
        let replaceable = self.replaceable_pods(&succeeded.union(&failed).union(&active));
        IndexState { completions, succeeded, counted, failed: Some(failed), replaceable }
    }

    fn replaceable_pods(&self, done: &Indexes) -> BTreeMap<i32, Arc<Pod>> {
        let order = |pod: &Pod| (failure_count(pod) + ignored_failure_count(pod), finished_at(pod));
        let mut replaceable: BTreeMap<i32, Arc<Pod>> = BTreeMap::new();
        for pod in self.tracked_pods().filter(|pod| self.is_countable(pod) && self.is_failed(pod)) {
            let Some(index) = completion_index(pod).filter(|index| !done.contains(*index)) else { continue };
            if replaceable.get(&index).is_none_or(|last| order(last) <= order(pod)) {
                replaceable.insert(index, pod.clone());
            }
        }
        replaceable
    }

    pub fn tracked_pods(&self) -> impl Iterator<Item = &Arc<Pod>> {
        self.pods.iter().filter(|pod| self.tracked.contains(uid(&***pod)))
    }

    /// Whether the pod counts: a pod of an Indexed job needs a valid completion index.
    pub fn is_countable(&self, pod: &Pod) -> bool {
        let completions = self.spec.completions.unwrap_or_default();
        !is_indexed(self.spec) || completion_index(pod).is_some_and(|index| index < completions)
    }

    /// Whether the pod has failed. A terminating pod counts as failed, unless only failed pods are replaced.
    pub fn is_failed(&self, pod: &Pod) -> bool {
        let is_terminating = is_being_deleted(pod) && phase(pod) != "Succeeded";
        phase(pod) == "Failed" || is_terminating && !self.replaces_only_failed_pods()
    }

    pub fn failure(&self, pod: &Pod) -> Failure {
        failure(self.spec.pod_failure_policy.as_ref(), pod)
    }

    pub fn replaces_only_failed_pods(&self) -> bool {
        self.spec.pod_replacement_policy.as_deref() == Some("Failed")
    }

    pub fn terminating_pods(&self) -> impl Iterator<Item = &Arc<Pod>> {
        self.pods.iter().filter(|pod| is_being_deleted(&***pod) && !has_ended(pod))
    }
}

pub(super) fn has_finalizer(pod: &Pod) -> bool {
    pod.metadata.finalizers.iter().flatten().any(|finalizer| finalizer == FINALIZER)
}
