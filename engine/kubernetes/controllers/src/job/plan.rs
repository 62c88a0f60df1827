//! Decides which pods to create or to delete. Counterpart: `manageJob`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Pod;
use labkit_client::pods::phase;

use super::backoff::{Failures, finished_at};
use super::indexes::{Indexes, completion_index};
use super::state::{IndexState, JobState};
use super::template::{failure_count, ignored_failure_count};
use super::{is_suspended, parallelism};
use crate::pods::{is_ready, node_name, ready};

/// Maximum number of pods created or deleted in one reconcile. Counterpart: `MaxPodCreateDeletePerSync`.
const PODS_MAX: usize = 500;

/// The change of the number of pods in one reconcile.
#[derive(Debug, PartialEq)]
pub(super) enum Plan {
    /// Creates one pod for each element: its completion index, if the job is Indexed.
    Create(Vec<Option<i32>>),
    Delete(Vec<Arc<Pod>>),
    /// Creates pods after the back-off.
    Wait(Duration),
    Nothing,
}

pub(super) fn plan(state: &JobState, failures: Failures, now: Timestamp) -> Plan {
    let active = state.active.len();
    let wanted = if is_suspended(state.spec) { 0 } else { wanted_pods(state) };
    let mut surplus = surplus_pods(state, active.saturating_sub(wanted));
    if !surplus.is_empty() {
        if !is_suspended(state.spec) {
            surplus.truncate(PODS_MAX);
        }
        return Plan::Delete(surplus);
    }
    let blocked = if state.replaces_only_failed_pods() { state.terminating_pods().count() } else { 0 };
    let missing = wanted.saturating_sub(active + blocked).min(PODS_MAX);
    if missing == 0 {
        return Plan::Nothing;
    }
    let has_own_limits = state.spec.backoff_limit_per_index.is_some();
    let wait = if has_own_limits { Duration::ZERO } else { failures.wait(now) };
    if !wait.is_zero() {
        return Plan::Wait(wait);
    }
    match &state.indexes {
        None => Plan::Create(vec![None; missing]),
        Some(indexes) => plan_indexes(state, indexes, missing, now),
    }
}

/// Returns how many pods should be active: not more than there are completions left.
fn wanted_pods(state: &JobState) -> usize {
    let wanted = match state.spec.completions {
        Some(completions) => (completions - state.succeeded).min(parallelism(state.spec)),
        // After the first success the other pods finish their work, and no new ones are created.
        None if state.succeeded > 0 => return state.active.len(),
        None => parallelism(state.spec),
    };
    usize::try_from(wanted).unwrap_or_default()
}

/// Returns the pods to create for the first missing indexes. With `backoffLimitPerIndex` each index has its own back-off.
fn plan_indexes(state: &JobState, indexes: &IndexState, missing: usize, now: Timestamp) -> Plan {
    let mut pods: Vec<&Arc<Pod>> = state.active.iter().collect();
    if state.replaces_only_failed_pods() {
        pods.extend(state.terminating_pods());
    }
    let taken: Indexes = pods.into_iter().filter_map(|pod| completion_index(pod)).collect();
    let taken = taken.union(&indexes.succeeded).union(indexes.failed.as_ref().unwrap_or(&Indexes::default()));
    let waits: Vec<(Duration, i32)> = taken
        .first_missing(missing, indexes.completions)
        .into_iter()
        .map(|index| {
            (indexes.replaceable.get(&index).map_or(Duration::ZERO, |pod| wait_after(pod, now)), index)
        })
        .collect();
    let ready: Vec<Option<i32>> =
        waits.iter().filter(|(wait, _)| wait.is_zero()).map(|(_, index)| Some(*index)).collect();
    match waits.iter().min() {
        None => Plan::Nothing,
        Some((wait, _)) if ready.is_empty() => Plan::Wait(*wait),
        Some(_) => Plan::Create(ready),
    }
}

fn wait_after(failed: &Pod, now: Timestamp) -> Duration {
    let count = failure_count(failed) + ignored_failure_count(failed) + 1;
    let count = usize::try_from(count).unwrap_or_default();
    Failures { count, last: Some(finished_at(failed)) }.wait(now)
}

/// Returns at least `at_least` pods to delete: first those with an invalid or duplicate completion index, then those
/// that have made the least progress.
fn surplus_pods(state: &JobState, at_least: usize) -> Vec<Arc<Pod>> {
    let mut ranked = state.active.clone();
    ranked.sort_by_cached_key(|pod| progress(pod));
    let index_of = |pod: &Pod| completion_index(pod).filter(|_| state.is_countable(pod));
    let indexes = ranked.iter().enumerate().filter_map(|(rank, pod)| Some((index_of(pod)?, rank)));
    // Of the pods with the same index, the one with the most progress stays.
    let best: BTreeMap<i32, usize> = indexes.collect();
    let (valid, mut surplus): (Vec<_>, Vec<_>) = ranked.into_iter().enumerate().partition(|(rank, pod)| {
        state.indexes.is_none() || index_of(pod).is_some_and(|index| best[&index] == *rank)
    });
    let more = at_least.saturating_sub(surplus.len());
    surplus.extend(valid.into_iter().take(more));
    surplus.into_iter().map(|(_, pod)| pod).collect()
}

/// Orders pods by their progress: unassigned, pending, not ready, ready for a short time. Counterpart: `ActivePods`.
fn progress(pod: &Pod) -> (bool, u8, bool, Reverse<Timestamp>, Reverse<i32>, Reverse<Timestamp>) {
    let phase = match phase(pod) {
        "Pending" => 0,
        "Unknown" => 1,
        _ => 2,
    };
    let since = ready(pod).and_then(|ready| Some(ready.last_transition_time.as_ref()?.0));
    let statuses = pod.status.iter().flat_map(|status| status.container_statuses.iter().flatten());
    let restarts = statuses.map(|status| status.restart_count).max().unwrap_or_default();
    let created = pod.metadata.creation_timestamp.as_ref().map(|created| created.0);
    let newest_first = |at: Option<Timestamp>| Reverse(at.unwrap_or(Timestamp::MAX));
    (
        !node_name(pod).is_empty(),
        phase,
        is_ready(pod),
        newest_first(since),
        Reverse(restarts),
        newest_first(created),
    )
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use k8s_openapi::api::batch::v1::Job;
    use serde_json::{Value, json};

    use super::*;
    use crate::objects::name;

    fn pod(name: &str, index: Option<i32>, node: &str) -> Arc<Pod> {
        let annotations =
            index.map(|index| json!({"batch.kubernetes.io/job-completion-index": index.to_string()}));
        let metadata = json!({"name": name, "uid": name, "annotations": annotations});
        let pod = json!({"metadata": metadata, "spec": {"containers": [], "nodeName": node}});
        Arc::new(serde_json::from_value(pod).unwrap())
    }

    #[track_caller]
    fn check(spec: Value, status: Value, pods: &[Arc<Pod>], expected: &str) {
        let mut job = json!({"spec": {"template": {}}, "status": status});
        job["spec"].as_object_mut().unwrap().extend(spec.as_object().unwrap().clone());
        let job: Job = serde_json::from_value(job).unwrap();
        let spec = job.spec.clone().unwrap();
        let state = JobState::new(&job, &spec, pods.to_vec(), &BTreeSet::new());
        let plan = plan(&state, Failures::default(), Timestamp::UNIX_EPOCH);
        let names = |pods: Vec<Arc<Pod>>| pods.iter().map(|pod| name(&**pod).to_owned()).collect::<Vec<_>>();
        let shown = match plan {
            Plan::Delete(pods) => format!("delete {}", names(pods).join(" ")),
            plan => format!("{plan:?}"),
        };
        assert_eq!(shown, expected);
    }

    #[test]
    fn not_more_pods_run_than_completions_are_left() {
        let spec = json!({"parallelism": 3, "completions": 5});
        let pods = [pod("a", None, "n"), pod("b", None, "")];
        check(spec.clone(), json!({}), &pods, "Create([None])");
        check(spec.clone(), json!({"succeeded": 3}), &pods, "Nothing");
        check(spec, json!({"succeeded": 4}), &pods, "delete b");
        check(json!({"parallelism": 3}), json!({"succeeded": 1}), &pods, "Nothing");
        check(json!({"parallelism": 2, "suspend": true}), json!({}), &pods, "delete b a");
    }

    #[test]
    fn an_indexed_job_has_one_pod_per_index() {
        let spec = json!({"parallelism": 3, "completions": 5, "completionMode": "Indexed"});
        let status = json!({"completedIndexes": "0"});
        let (a, b) = (pod("a", Some(1), "n"), pod("b", Some(1), ""));
        check(spec.clone(), status.clone(), std::slice::from_ref(&a), "Create([Some(2), Some(3)])");
        check(spec.clone(), status.clone(), &[a.clone(), b], "delete b");
        check(spec, status, &[a, pod("c", Some(7), "n"), pod("d", None, "n")], "delete c d");
    }
}
