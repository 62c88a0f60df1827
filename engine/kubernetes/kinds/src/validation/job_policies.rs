//! Validates when pods, indexes and jobs fail or succeed: `podFailurePolicy`, `successPolicy` and the limits per index.
//! Counterpart: `pkg/apis/batch/validation`.

use std::collections::BTreeSet;

use k8s_openapi::api::batch::v1;
use labkit_api::validation::is_qualified_name;

use super::cursor::{Field, at, fields};
use super::field;

/// Maximum parallelism of an indexed job, and of one with many completions.
const PARALLELISM_MAX: i64 = 100_000;
const PARALLELISM_MAX_OF_LARGE_JOBS: i64 = 10_000;
const FAILED_INDEXES_MAX: i64 = 100_000;
const FAILED_INDEXES_MAX_OF_LARGE_JOBS: i64 = 10_000;
/// Number of completions above which an indexed job is large.
const LARGE_JOB_COMPLETIONS: i64 = 100_000;

const RULES_MAX: usize = 20;
const CONDITIONS_MAX: usize = 20;
const EXIT_CODES_MAX: usize = 255;
const SUCCEEDED_INDEXES_BYTES_MAX: usize = 64 * 1024;

const NEEDS_INDEXES: &str = "requires indexed completion mode";

/// Validates `completionMode`, and the limits that depend on it.
pub(crate) fn completion_mode(spec: Field<v1::JobSpec>) {
    let (mode, completions, parallelism) =
        (at!(spec.completion_mode), at!(spec.completions), at!(spec.parallelism));
    let (per_index, failed) = (at!(spec.backoff_limit_per_index), at!(spec.max_failed_indexes));
    mode.one_of(&["NonIndexed", "Indexed"]);
    if !mode.is_set() || mode.is("NonIndexed") {
        per_index.invalid_if(per_index.is_set(), NEEDS_INDEXES);
        failed.invalid_if(failed.is_set(), NEEDS_INDEXES);
    }
    if !mode.is("Indexed") {
        return;
    }
    let at_most = |number: Field<i32>, max: i64, when: &str| {
        number.within(..=max, &format!("must be less than or equal to {max}{when}"));
    };
    completions.required_if(!completions.is_set(), "when completion mode is Indexed");
    at_most(parallelism, PARALLELISM_MAX, " when completion mode is Indexed");
    failed.within(..=completions.number().unwrap_or(i64::MAX), "must be less than or equal to completions");
    at_most(failed, FAILED_INDEXES_MAX, "");
    if per_index.is_set() && completions.number() > Some(LARGE_JOB_COMPLETIONS) {
        let detail = format!("must be specified when completions is above {LARGE_JOB_COMPLETIONS}");
        failed.required_if(!failed.is_set(), &detail);
        let when = format!(
            " when completions are above {LARGE_JOB_COMPLETIONS} and used with backoff limit per index"
        );
        at_most(parallelism, PARALLELISM_MAX_OF_LARGE_JOBS, &when);
        at_most(failed, FAILED_INDEXES_MAX_OF_LARGE_JOBS, &when);
    }
}

/// Validates a required field with one of the `supported` values. Go lists them without commas.
fn choice(value: Field<String>, supported: &[&str]) {
    let values: Vec<String> = supported.iter().map(|value| field::quoted(value)).collect();
    value.require_with(&format!("valid values: [{}]", values.join(" "))).one_of(supported);
}

pub(crate) fn failure_policy(policy: Field<v1::PodFailurePolicy>, spec: Field<v1::JobSpec>) {
    fields!(policy: v1::PodFailurePolicy { rules });
    for rule in rules.at_most(RULES_MAX).items() {
        fields!(rule: v1::PodFailurePolicyRule { action, on_exit_codes, on_pod_conditions });
        choice(action, &["Count", "FailIndex", "FailJob", "Ignore"]);
        let lacks_limit = action.is("FailIndex") && !at!(spec.backoff_limit_per_index).is_set();
        action.invalid_if(lacks_limit, "requires the backoffLimitPerIndex to be set");
        on_exit_codes.if_set(|requirement| exit_codes(requirement, spec));
        for pattern in on_pod_conditions.at_most(CONDITIONS_MAX).items() {
            fields!(pattern: v1::PodFailurePolicyOnPodConditionsPattern { type_, status });
            type_.or_zero().check(is_qualified_name);
            choice(status, &["False", "True", "Unknown"]);
        }
        let detail = match (on_exit_codes.is_set(), !on_pod_conditions.is_empty()) {
            (true, true) => "specifying both OnExitCodes and OnPodConditions is not supported",
            (false, false) => "specifying one of OnExitCodes and OnPodConditions is required",
            _ => continue,
        };
        rule.add([field::invalid_without_value(rule.path(), detail)]);
    }
}

fn exit_codes(requirement: Field<v1::PodFailurePolicyOnExitCodesRequirement>, spec: Field<v1::JobSpec>) {
    fields!(requirement: v1::PodFailurePolicyOnExitCodesRequirement { operator, container_name, values });
    choice(operator, &["In", "NotIn"]);
    let pod = at!(spec.template.spec);
    let containers = [at!(pod.containers).items(), at!(pod.init_containers).items()].concat();
    let is_known = containers.into_iter().any(|container| at!(container.name).is(container_name.text()));
    let detail = "must be one of the container or initContainer names in the pod template";
    container_name.invalid_if(container_name.is_set() && !is_known, detail);
    values.invalid_if(values.is_empty(), "at least one value is required");
    let mut seen = BTreeSet::new();
    for code in values.at_most(EXIT_CODES_MAX).items() {
        code.invalid_if(operator.is("In") && code.is_empty(), "must not be 0 for the In operator");
        code.duplicate_if(!seen.insert(code.number()));
    }
    values.invalid_if(!values.items().is_sorted_by_key(|code| code.number()), "must be ordered");
}

pub(crate) fn success_policy(policy: Field<v1::SuccessPolicy>, spec: Field<v1::JobSpec>) {
    if !at!(spec.completion_mode).is("Indexed") {
        return policy.invalid(NEEDS_INDEXES);
    }
    fields!(policy: v1::SuccessPolicy { rules });
    rules.require_with("at least one rules must be specified when the successPolicy is specified");
    let completions = at!(spec.completions).number().unwrap_or_default();
    for rule in rules.at_most(RULES_MAX).items() {
        fields!(rule: v1::SuccessPolicyRule { succeeded_count, succeeded_indexes });
        rule.required_if(
            rule.is_empty(),
            "at least one of succeededCount or succeededIndexes must be specified",
        );
        let total =
            count_indexes(succeeded_indexes.at_most_bytes(SUCCEEDED_INDEXES_BYTES_MAX).text(), completions);
        let total = total.unwrap_or_else(|why| {
            succeeded_indexes.invalid(&format!("error parsing succeededIndexes: {why}"));
            0
        });
        succeeded_count.nonnegative();
        let at_most = |max: i64, meaning: &str| {
            succeeded_count
                .within(..=max, &format!("must be less than or equal to {max} (the number of {meaning})"));
        };
        at_most(completions, "specified completions");
        if succeeded_indexes.is_set() {
            at_most(total, "indexes in the specified succeededIndexes field");
        }
    }
}

/// Returns the number of indexes in a text such as `0,2-4`. Counterpart: `validateIndexesFormat`.
fn count_indexes(text: &str, completions: i64) -> Result<i64, String> {
    if text.is_empty() {
        return Ok(0);
    }
    let index = |text: &str| {
        let index: i64 =
            text.parse().map_err(|_| format!("cannot convert string to integer for index: {text:?}"))?;
        if index < completions { Ok(index) } else { Err(format!("too large index: {text:?}")) }
    };
    let disorder =
        |previous, current| Err(format!("non-increasing order, previous: {previous}, current: {current}"));
    let (mut total, mut last) = (0, None);
    for interval in text.split(',') {
        let limits: Vec<&str> = interval.split('-').collect();
        let (first, end) = match limits.as_slice() {
            [one] => (index(one)?, None),
            [first, end] => (index(first)?, Some(index(end)?)),
            _ => {
                return Err(format!(
                    "the fragment {interval:?} violates the requirement that an index interval can have at most two parts \
                     separated by '-'"
                ));
            }
        };
        if let Some(end) = end.filter(|end| first >= *end) {
            return disorder(first, end);
        }
        if let Some(last) = last.filter(|last| *last >= first) {
            return disorder(last, first);
        }
        let end = end.unwrap_or(first);
        total += end - first + 1;
        last = Some(end);
    }
    Ok(total)
}
