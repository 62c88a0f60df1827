//! Counts each finished pod exactly once. A pod keeps the tracking finalizer until the status lists its uid as uncounted;
//! when the finalizer is gone, the uid moves to the counter. Counterpart: `trackJobStatusAndRemoveFinalizers`.

use std::collections::BTreeSet;
use std::sync::Arc;

use k8s_openapi::api::batch::v1::{JobCondition, JobStatus};
use k8s_openapi::api::core::v1::Pod;
use labkit_client::pods::phase;

use super::conditions::SUCCESS_CRITERIA_MET;
use super::failure_policy::Failure;
use super::indexes::completion_index;
use super::state::JobState;
use crate::objects::{is_being_deleted, uid};

/// Maximum number of uncounted pods, which limits the size of the status. Counterpart: `MaxUncountedPods`.
const UNCOUNTED_MAX: usize = 500;

/// The result of [`count`].
pub(super) struct Counted {
    /// The pods whose finalizer can be removed after the status is written.
    pub pods: Vec<Arc<Pod>>,
    /// Whether more pods are left for the next reconcile.
    pub is_partial: bool,
}

/// Adds the finished pods to the status. `finish` is the condition that ends the job.
pub(super) fn count(state: &JobState, finish: Option<&JobCondition>, status: &mut JobStatus) -> Counted {
    settle(status, &state.tracked);
    let is_failing = finish.is_some_and(|finish| finish.type_ != SUCCESS_CRITERIA_MET);
    let uncounted = status.uncounted_terminated_pods.get_or_insert_default();
    let mut succeeded = uncounted.succeeded.take().unwrap_or_default();
    let mut failed = uncounted.failed.take().unwrap_or_default();
    let mut new_indexes = BTreeSet::new();
    let mut counted = Counted { pods: Vec::new(), is_partial: false };
    let mut pods: Vec<&Arc<Pod>> = state.tracked_pods().collect();
    pods.sort_by_key(|pod| completion_index(pod));
    for pod in pods {
        let uid = uid(&**pod).to_owned();
        if !is_removable(state, finish, pod) {
            continue;
        }
        counted.pods.push(pod.clone());
        if failed.contains(&uid) || succeeded.contains(&uid) {
            continue;
        }
        if phase(pod) == "Succeeded" {
            match &state.indexes {
                // An Indexed job records the index instead of the uid. That also prevents counting a pod twice.
                Some(indexes) => new_indexes.extend(
                    completion_index(pod)
                        .filter(|index| state.is_countable(pod) && !indexes.counted.contains(*index)),
                ),
                None => succeeded.push(uid),
            }
        } else if (is_failing || state.is_failed(pod))
            && state.is_countable(pod)
            && state.failure(pod) != Failure::Ignore
        {
            failed.push(uid);
        }
        if new_indexes.len() + succeeded.len() + failed.len() >= UNCOUNTED_MAX {
            counted.is_partial = true;
            break;
        }
    }
    uncounted.succeeded = (!succeeded.is_empty()).then_some(succeeded);
    uncounted.failed = (!failed.is_empty()).then_some(failed);
    if let Some(indexes) = &state.indexes {
        status.succeeded = Some(indexes.succeeded.total()).filter(|total| *total > 0);
        status.completed_indexes = Some(indexes.succeeded.to_string()).filter(|text| !text.is_empty());
        status.failed_indexes = indexes.failed.as_ref().map(ToString::to_string);
    }
    counted
}

fn is_removable(state: &JobState, finish: Option<&JobCondition>, pod: &Pod) -> bool {
    let awaits_replacement = || {
        let replaceable = state.indexes.as_ref().map(|indexes| &indexes.replaceable);
        replaceable.into_iter().flat_map(|pods| pods.values()).any(|other| uid(&**other) == uid(pod))
    };
    is_being_deleted(state.job)
        || finish.is_some()
        || phase(pod) == "Succeeded"
        || state.is_failed(pod) && !awaits_replacement()
}

/// Moves the uncounted pods that no longer have the finalizer to the counters. `tracked` are the uids of the pods that
/// have it.
pub(super) fn settle(status: &mut JobStatus, tracked: &BTreeSet<String>) {
    let uncounted = status.uncounted_terminated_pods.get_or_insert_default();
    let lists =
        [(&mut uncounted.succeeded, &mut status.succeeded), (&mut uncounted.failed, &mut status.failed)];
    for (uids, counter) in lists {
        let (left, released): (Vec<String>, Vec<String>) =
            uids.take().unwrap_or_default().into_iter().partition(|uid| tracked.contains(uid));
        if !released.is_empty() {
            *counter = Some(counter.unwrap_or_default() + released.len() as i32);
        }
        *uids = (!left.is_empty()).then_some(left);
    }
}

/// Whether the status contains uncounted pods.
pub(super) fn has_uncounted_pods(status: &JobStatus) -> bool {
    let uncounted = status.uncounted_terminated_pods.as_ref();
    uncounted.is_some_and(|uncounted| uncounted.succeeded.is_some() || uncounted.failed.is_some())
}

#[cfg(test)]
mod tests {
    use k8s_openapi::api::batch::v1::Job;
    use serde_json::json;

    use super::*;

    fn pod(uid: &str, phase: &str) -> Arc<Pod> {
        let metadata = json!({"name": uid, "uid": uid, "finalizers": ["batch.kubernetes.io/job-tracking"]});
        Arc::new(serde_json::from_value(json!({"metadata": metadata, "status": {"phase": phase}})).unwrap())
    }

    #[test]
    fn a_pod_is_counted_when_its_finalizer_is_gone() {
        let mut job: Job =
            serde_json::from_value(json!({"spec": {"completions": 9, "template": {}}})).unwrap();
        let pods = vec![pod("a", "Succeeded"), pod("b", "Failed"), pod("c", "Running")];
        let mut status = JobStatus::default();
        let spec = job.spec.clone().unwrap();
        let state = JobState::new(&job, &spec, pods.clone(), &BTreeSet::new());
        assert_eq!((state.succeeded, state.failed), (1, 1));
        let counted = count(&state, None, &mut status);
        assert_eq!(counted.pods, pods[..2]);
        assert_eq!((status.succeeded, status.failed), (None, None));
        job.status = Some(status.clone());
        // The status was written, but the finalizers could not be removed: nothing is counted twice.
        let state = JobState::new(&job, &spec, pods.clone(), &BTreeSet::new());
        assert_eq!((state.succeeded, state.failed, state.newly_failed.len()), (1, 1, 0));
        count(&state, None, &mut status);
        assert_eq!(job.status.as_ref(), Some(&status));
        settle(&mut status, &BTreeSet::from(["b".to_owned()]));
        assert_eq!((status.succeeded, status.failed, has_uncounted_pods(&status)), (Some(1), None, true));
        job.status = Some(status);
        // The cache does not show yet that pod `a` has no finalizer.
        let state = JobState::new(&job, &spec, pods, &BTreeSet::from(["a".to_owned()]));
        assert_eq!((state.succeeded, state.failed), (1, 1));
    }
}
