//! Decides whether a job has failed or succeeded. Counterpart: the first half of `syncJob`.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::batch::v1::{JobCondition, JobSpec, JobStatus, SuccessPolicy};
use k8s_openapi::api::core::v1::Pod;
use labkit_client::pods::phase;

use super::conditions::{FAILED, FAILURE_TARGET, SUCCESS_CRITERIA_MET, condition, find};
use super::failure_policy::Failure;
use super::indexes::Indexes;
use super::state::{IndexState, JobState};
use super::{backoff_limit, is_suspended};

/// The reasons of failed jobs. Events use them as well.
pub(super) const REASONS: [&str; 5] = [
    POD_FAILURE_POLICY,
    BACKOFF_LIMIT_EXCEEDED,
    DEADLINE_EXCEEDED,
    MAX_FAILED_INDEXES_EXCEEDED,
    FAILED_INDEXES,
];
const POD_FAILURE_POLICY: &str = "PodFailurePolicy";
const BACKOFF_LIMIT_EXCEEDED: &str = "BackoffLimitExceeded";
const DEADLINE_EXCEEDED: &str = "DeadlineExceeded";
const MAX_FAILED_INDEXES_EXCEEDED: &str = "MaxFailedIndexesExceeded";
const FAILED_INDEXES: &str = "FailedIndexes";

/// Returns the condition that ends the job, or `None` if the job continues. An earlier decision is final.
pub(super) fn decide(state: &JobState, status: &JobStatus, now: Timestamp) -> Option<JobCondition> {
    if let Some(met) = find(status, SUCCESS_CRITERIA_MET) {
        return Some(met.clone());
    }
    if let Some(target) = find(status, FAILURE_TARGET) {
        return Some(JobCondition { type_: FAILED.to_owned(), ..target.clone() });
    }
    if let Some((reason, message)) = failure(state, status, now) {
        return Some(condition(FAILURE_TARGET, reason, &message, now));
    }
    let indexes = state.indexes.as_ref()?;
    let rule = matching_rule(state.spec.success_policy.as_ref()?, indexes)?;
    let message = format!("Matched rules at index {rule}");
    Some(condition(SUCCESS_CRITERIA_MET, "SuccessPolicy", &message, now))
}

fn failure(state: &JobState, status: &JobStatus, now: Timestamp) -> Option<(&'static str, String)> {
    let of_policy = state.pods.iter().filter(|pod| state.is_failed(pod)).find_map(|pod| {
        let Failure::FailJob(message) = state.failure(pod) else { return None };
        Some((POD_FAILURE_POLICY, message))
    });
    if of_policy.is_some() {
        return of_policy;
    }
    let (reason, message) = if state.failed > backoff_limit(state.spec) || has_too_many_restarts(state) {
        (BACKOFF_LIMIT_EXCEEDED, "Job has reached the specified backoff limit")
    } else if until_deadline(state.spec, status, now).is_some_and(|wait| wait.is_zero()) {
        (DEADLINE_EXCEEDED, "Job was active longer than specified deadline")
    } else {
        let indexes = state.indexes.as_ref()?;
        let failed = indexes.failed.as_ref()?.total();
        if state.spec.max_failed_indexes.is_some_and(|max| failed > max) {
            let message = "Job has exceeded the specified maximal number of failed indexes";
            (MAX_FAILED_INDEXES_EXCEEDED, message)
        } else if failed > 0 && failed + indexes.succeeded.total() >= indexes.completions {
            (FAILED_INDEXES, "Job has failed indexes")
        } else {
            return None;
        }
    };
    Some((reason, message.to_owned()))
}

/// Returns the time until the job's deadline. `None` if there is no deadline or if the job is suspended.
pub(super) fn until_deadline(spec: &JobSpec, status: &JobStatus, now: Timestamp) -> Option<Duration> {
    let seconds = u64::try_from(spec.active_deadline_seconds?).ok()?;
    let start = status.start_time.as_ref().filter(|_| !is_suspended(spec))?.0;
    let deadline = start.checked_add(Duration::from_secs(seconds)).ok()?;
    Some(Duration::try_from(deadline.duration_since(now)).unwrap_or_default())
}

/// Whether the containers of running pods restarted too often. Only restart policy OnFailure restarts them.
fn has_too_many_restarts(state: &JobState) -> bool {
    let pod_spec = state.spec.template.spec.as_ref();
    if pod_spec.and_then(|spec| spec.restart_policy.as_deref()) != Some("OnFailure") {
        return false;
    }
    let restarts: i32 = state.pods.iter().map(|pod| restarts(pod)).sum();
    restarts >= backoff_limit(state.spec).max(1)
}

fn restarts(pod: &Pod) -> i32 {
    let Some(status) = pod.status.as_ref().filter(|_| matches!(phase(pod), "Running" | "Pending")) else {
        return 0;
    };
    let statuses = [&status.init_container_statuses, &status.container_statuses];
    statuses.into_iter().flatten().flatten().map(|status| status.restart_count).sum()
}

/// Returns the position of the first success rule that the succeeded indexes meet.
fn matching_rule(policy: &SuccessPolicy, indexes: &IndexState) -> Option<usize> {
    let succeeded = &indexes.succeeded;
    if succeeded.total() == 0 {
        return None;
    }
    policy.rules.iter().position(|rule| {
        let Some(wanted) = &rule.succeeded_indexes else {
            return rule.succeeded_count.is_some_and(|count| succeeded.total() >= count);
        };
        let wanted = Indexes::parse(wanted, indexes.completions);
        let met = wanted.overlap(succeeded);
        wanted.total() > 0
            && (met == wanted.total() || rule.succeeded_count.is_some_and(|count| met >= count))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(rule: Value, succeeded: &str, expected: bool) {
        let policy = serde_json::from_value(json!({"rules": [rule]})).unwrap();
        let indexes = IndexState {
            completions: 10,
            succeeded: Indexes::parse(succeeded, 10),
            counted: Indexes::default(),
            failed: None,
            replaceable: Default::default(),
        };
        assert_eq!(matching_rule(&policy, &indexes), expected.then_some(0), "{succeeded}");
    }

    #[test]
    fn a_success_rule_needs_indexes_or_a_count_or_both() {
        check(json!({"succeededIndexes": "0,2-4"}), "0-4", true);
        check(json!({"succeededIndexes": "0,2-4"}), "0,2,3", false);
        check(json!({"succeededCount": 3}), "1,5,7", true);
        check(json!({"succeededCount": 3}), "1,5", false);
        check(json!({"succeededIndexes": "0,2-4", "succeededCount": 2}), "3,4,7", true);
        check(json!({"succeededIndexes": "0,2-4", "succeededCount": 2}), "4,7,8", false);
        check(json!({"succeededCount": 0}), "", false);
    }
}
