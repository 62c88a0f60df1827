//! Validates when pods, indexes and jobs fail or succeed: `podFailurePolicy`, `successPolicy` and the limits per index.
//! Counterpart: `pkg/apis/batch/validation`.

use std::collections::BTreeSet;

use labkit_api::StatusCause;
use serde_json::Value;

use super::field;
use crate::json::{list, text};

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

const ACTIONS: &[&str] = &["Count", "FailIndex", "FailJob", "Ignore"];
const OPERATORS: &[&str] = &["In", "NotIn"];
const CONDITION_STATUSES: &[&str] = &["False", "True", "Unknown"];
const REPLACEMENT_POLICIES: &[&str] = &["Failed", "TerminatingOrFailed"];

fn number(value: &Value, name: &str) -> Option<i64> {
    value.get(name).and_then(Value::as_i64)
}

/// Validates `backoffLimitPerIndex`, `maxFailedIndexes`, and the parallelism of indexed jobs.
pub(crate) fn validate_limits(spec: &Value, path: &str) -> Vec<StatusCause> {
    let path = |name: &str| format!("{path}.{name}");
    let per_index = number(spec, "backoffLimitPerIndex");
    let (failed, completions) = (number(spec, "maxFailedIndexes"), number(spec, "completions"));
    let parallelism = number(spec, "parallelism").unwrap_or_default();
    let mut errors = Vec::new();
    errors.extend(field::validate_nonnegative_field(&path("backoffLimitPerIndex"), per_index));
    errors.extend(field::validate_nonnegative_field(&path("maxFailedIndexes"), failed));
    if failed.is_some() && per_index.is_none() {
        errors.push(field::required(path("backoffLimitPerIndex"), "when maxFailedIndexes is specified"));
    }
    if text(spec, "completionMode") != "Indexed" {
        let limits = [("backoffLimitPerIndex", per_index), ("maxFailedIndexes", failed)];
        let set = limits.into_iter().filter_map(|(name, value)| Some((name, value?)));
        errors.extend(
            set.map(|(name, value)| field::invalid(path(name), value, "requires indexed completion mode")),
        );
        return errors;
    }
    if parallelism > PARALLELISM_MAX {
        let detail =
            format!("must be less than or equal to {PARALLELISM_MAX} when completion mode is Indexed");
        errors.push(field::invalid(path("parallelism"), parallelism, &detail));
    }
    if let (Some(failed), Some(completions)) = (failed, completions)
        && failed > completions
    {
        let detail = "must be less than or equal to completions";
        errors.push(field::invalid(path("maxFailedIndexes"), failed, detail));
    }
    if let Some(failed) = failed.filter(|failed| *failed > FAILED_INDEXES_MAX) {
        let detail = format!("must be less than or equal to {FAILED_INDEXES_MAX}");
        errors.push(field::invalid(path("maxFailedIndexes"), failed, &detail));
    }
    if per_index.is_some() && completions.is_some_and(|completions| completions > LARGE_JOB_COMPLETIONS) {
        if failed.is_none() {
            let detail = format!("must be specified when completions is above {LARGE_JOB_COMPLETIONS}");
            errors.push(field::required(path("maxFailedIndexes"), &detail));
        }
        let limits = [
            ("parallelism", parallelism, PARALLELISM_MAX_OF_LARGE_JOBS),
            ("maxFailedIndexes", failed.unwrap_or_default(), FAILED_INDEXES_MAX_OF_LARGE_JOBS),
        ];
        for (name, value, max) in limits.into_iter().filter(|(_, value, max)| value > max) {
            let detail = format!(
                "must be less than or equal to {max} when completions are above {LARGE_JOB_COMPLETIONS} and used with \
                 backoff limit per index"
            );
            errors.push(field::invalid(path(name), value, &detail));
        }
    }
    errors
}

/// Validates `podFailurePolicy`, `successPolicy` and `podReplacementPolicy`.
pub(crate) fn validate_policies(spec: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let failure_policy = spec.get("podFailurePolicy").filter(|policy| !policy.is_null());
    if let Some(policy) = failure_policy {
        let path = format!("{path}.podFailurePolicy.rules");
        let rules = list(policy, "rules");
        if rules.len() > RULES_MAX {
            errors.push(field::too_many(&path, rules.len(), RULES_MAX as u64));
        }
        for (index, rule) in rules.iter().enumerate() {
            errors.extend(validate_failure_rule(spec, rule, &format!("{path}[{index}]")));
        }
    }
    if let Some(policy) = spec.get("successPolicy").filter(|policy| !policy.is_null()) {
        let path = format!("{path}.successPolicy");
        if text(spec, "completionMode") == "Indexed" {
            errors.extend(validate_success_policy(spec, policy, &path));
        } else {
            errors.push(field::invalid(path, policy, "requires indexed completion mode"));
        }
    }
    let supported = if failure_policy.is_some() { &REPLACEMENT_POLICIES[..1] } else { REPLACEMENT_POLICIES };
    let replacement = text(spec, "podReplacementPolicy");
    if !replacement.is_empty() && !supported.contains(&replacement) {
        errors.push(field::not_supported(format!("{path}.podReplacementPolicy"), replacement, supported));
    }
    errors
}

/// Validates a required field that must have one of the `supported` values. The message lists them without commas, as
/// Go does.
fn validate_choice(value: &str, path: String, supported: &[&str]) -> Option<StatusCause> {
    if value.is_empty() {
        let values: Vec<String> = supported.iter().map(|value| field::quoted(value)).collect();
        return Some(field::required(path, &format!("valid values: [{}]", values.join(" "))));
    }
    (!supported.contains(&value)).then(|| field::not_supported(path, value, supported))
}

fn validate_failure_rule(spec: &Value, rule: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let action = text(rule, "action");
    if action == "FailIndex" {
        if number(spec, "backoffLimitPerIndex").is_none() {
            let detail = "requires the backoffLimitPerIndex to be set";
            errors.push(field::invalid(format!("{path}.action"), action, detail));
        }
    } else {
        errors.extend(validate_choice(action, format!("{path}.action"), ACTIONS));
    }
    let exit_codes = rule.get("onExitCodes").filter(|codes| !codes.is_null());
    if let Some(exit_codes) = exit_codes {
        errors.extend(validate_exit_codes(spec, exit_codes, &format!("{path}.onExitCodes")));
    }
    let conditions = list(rule, "onPodConditions");
    let conditions_path = format!("{path}.onPodConditions");
    if conditions.len() > CONDITIONS_MAX {
        errors.push(field::too_many(&conditions_path, conditions.len(), CONDITIONS_MAX as u64));
    }
    for (index, pattern) in conditions.iter().enumerate() {
        let path = format!("{conditions_path}[{index}]");
        let name = text(pattern, "type");
        let complaints = labkit_api::validation::is_qualified_name(name);
        errors.extend(field::invalid_all(&format!("{path}.type"), name, complaints));
        let status = text(pattern, "status");
        errors.extend(validate_choice(status, format!("{path}.status"), CONDITION_STATUSES));
    }
    match (exit_codes.is_some(), !conditions.is_empty()) {
        (true, true) => {
            let detail = "specifying both OnExitCodes and OnPodConditions is not supported";
            errors.push(field::invalid_without_value(path, detail));
        }
        (false, false) => {
            let detail = "specifying one of OnExitCodes and OnPodConditions is required";
            errors.push(field::invalid_without_value(path, detail));
        }
        _ => {}
    }
    errors
}

fn validate_exit_codes(spec: &Value, requirement: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let operator = text(requirement, "operator");
    errors.extend(validate_choice(operator, format!("{path}.operator"), OPERATORS));
    let pod = spec.pointer("/template/spec").unwrap_or(&Value::Null);
    let mut containers = list(pod, "containers").iter().chain(list(pod, "initContainers"));
    if let Some(name) = requirement.get("containerName").and_then(Value::as_str)
        && !containers.any(|container| text(container, "name") == name)
    {
        let detail = "must be one of the container or initContainer names in the pod template";
        errors.push(field::invalid(format!("{path}.containerName"), name, detail));
    }
    let path = format!("{path}.values");
    let codes: Vec<i64> = list(requirement, "values").iter().filter_map(Value::as_i64).collect();
    let all = || field::FormattedValue::literal(serde_json::json!(codes).to_string());
    if codes.is_empty() {
        errors.push(field::invalid(&path, all(), "at least one value is required"));
    } else if codes.len() > EXIT_CODES_MAX {
        errors.push(field::too_many(&path, codes.len(), EXIT_CODES_MAX as u64));
    }
    let mut seen = BTreeSet::new();
    for (index, code) in codes.iter().enumerate() {
        let path = format!("{path}[{index}]");
        if operator == "In" && *code == 0 {
            errors.push(field::invalid(&path, *code, "must not be 0 for the In operator"));
        }
        if !seen.insert(code) {
            errors.push(field::duplicate(path, *code));
        }
    }
    if !codes.is_sorted() {
        errors.push(field::invalid(path, all(), "must be ordered"));
    }
    errors
}

fn validate_success_policy(spec: &Value, policy: &Value, path: &str) -> Vec<StatusCause> {
    let path = format!("{path}.rules");
    let rules = list(policy, "rules");
    let mut errors = Vec::new();
    if rules.is_empty() {
        let detail = "at least one rules must be specified when the successPolicy is specified";
        errors.push(field::required(&path, detail));
    }
    if rules.len() > RULES_MAX {
        errors.push(field::too_many(&path, rules.len(), RULES_MAX as u64));
    }
    let completions = number(spec, "completions").unwrap_or_default();
    for (index, rule) in rules.iter().enumerate() {
        errors.extend(validate_success_rule(rule, completions, &format!("{path}[{index}]")));
    }
    errors
}

fn validate_success_rule(rule: &Value, completions: i64, path: &str) -> Vec<StatusCause> {
    let (count, indexes) =
        (number(rule, "succeededCount"), rule.get("succeededIndexes").and_then(Value::as_str));
    let mut errors = Vec::new();
    if count.is_none() && indexes.is_none() {
        let detail = "at least one of succeededCount or succeededIndexes must be specified";
        errors.push(field::required(path, detail));
    }
    let mut total = 0;
    if let Some(indexes) = indexes {
        let path = format!("{path}.succeededIndexes");
        if indexes.len() > SUCCEEDED_INDEXES_BYTES_MAX {
            errors.push(field::too_long(&path, SUCCEEDED_INDEXES_BYTES_MAX));
        }
        match count_indexes(indexes, completions) {
            Ok(found) => total = found,
            Err(why) => {
                errors.push(field::invalid(path, indexes, &format!("error parsing succeededIndexes: {why}")));
            }
        }
    }
    let Some(count) = count else { return errors };
    let path = format!("{path}.succeededCount");
    errors.extend(field::validate_nonnegative_field(&path, Some(count)));
    if count > completions {
        let detail =
            format!("must be less than or equal to {completions} (the number of specified completions)");
        errors.push(field::invalid(&path, count, &detail));
    }
    if indexes.is_some() && count > total {
        let detail = format!(
            "must be less than or equal to {total} (the number of indexes in the specified succeededIndexes field)"
        );
        errors.push(field::invalid(path, count, &detail));
    }
    errors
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(spec: Value, expected: &[&str]) {
        let mut errors = validate_limits(&spec, "spec");
        errors.extend(validate_policies(&spec, "spec"));
        field::check(errors, expected);
    }

    fn indexed(mut more: Value) -> Value {
        more["completionMode"] = json!("Indexed");
        more["completions"] = json!(5);
        more
    }

    #[test]
    fn limits_per_index_need_an_indexed_job() {
        check(indexed(json!({"backoffLimitPerIndex": 1, "maxFailedIndexes": 5})), &[]);
        check(
            json!({"backoffLimitPerIndex": 1}),
            &["spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode"],
        );
        check(
            indexed(json!({"maxFailedIndexes": 6})),
            &[
                "spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified",
                "spec.maxFailedIndexes: Invalid value: 6: must be less than or equal to completions",
            ],
        );
    }

    #[track_caller]
    fn check_failure_rule(rule: Value, expected: &[&str]) {
        let template = json!({"spec": {"containers": [{"name": "main"}]}});
        let expected: Vec<String> =
            expected.iter().map(|error| format!("spec.podFailurePolicy.rules[0]{error}")).collect();
        let expected: Vec<&str> = expected.iter().map(String::as_str).collect();
        check(json!({"podFailurePolicy": {"rules": [rule]}, "template": template}), &expected);
    }

    #[test]
    fn a_failure_rule_has_an_action_and_one_kind_of_reason() {
        let codes = json!({"operator": "In", "values": [1, 42], "containerName": "main"});
        check_failure_rule(json!({"action": "Ignore", "onExitCodes": codes}), &[]);
        let both = json!({"onExitCodes": codes, "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]});
        check_failure_rule(
            both,
            &[
                ".action: Required value: valid values: [\"Count\" \"FailIndex\" \"FailJob\" \"Ignore\"]",
                ": Invalid value: specifying both OnExitCodes and OnPodConditions is not supported",
            ],
        );
        check_failure_rule(
            json!({"action": "FailIndex"}),
            &[
                ".action: Invalid value: \"FailIndex\": requires the backoffLimitPerIndex to be set",
                ": Invalid value: specifying one of OnExitCodes and OnPodConditions is required",
            ],
        );
        check_failure_rule(
            json!({"action": "Count", "onExitCodes": {"operator": "In", "values": [3, 0], "containerName": "x"}}),
            &[
                ".onExitCodes.containerName: Invalid value: \"x\": must be one of the container or initContainer names in \
                 the pod template",
                ".onExitCodes.values[1]: Invalid value: 0: must not be 0 for the In operator",
                ".onExitCodes.values: Invalid value: [3,0]: must be ordered",
            ],
        );
    }

    #[test]
    fn a_success_policy_needs_an_indexed_job() {
        let policy = |rule: Value| json!({"successPolicy": {"rules": [rule]}});
        check(indexed(policy(json!({"succeededIndexes": "0,2-4", "succeededCount": 3}))), &[]);
        check(
            policy(json!({"succeededCount": 1})),
            &[
                "spec.successPolicy: Invalid value: {\"rules\":[{\"succeededCount\":1}]}: requires indexed completion mode",
            ],
        );
        check(
            indexed(policy(json!({"succeededIndexes": "3,1"}))),
            &[
                "spec.successPolicy.rules[0].succeededIndexes: Invalid value: \"3,1\": error parsing succeededIndexes: \
               non-increasing order, previous: 3, current: 1",
            ],
        );
        check(
            indexed(policy(json!({"succeededCount": 6}))),
            &[
                "spec.successPolicy.rules[0].succeededCount: Invalid value: 6: must be less than or equal to 5 (the number of \
               specified completions)",
            ],
        );
    }

    #[test]
    fn failed_pods_are_replaced_when_they_are_counted() {
        let rule =
            json!({"action": "Count", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]});
        check(
            json!({"podFailurePolicy": {"rules": [rule]}, "podReplacementPolicy": "TerminatingOrFailed"}),
            &[
                "spec.podReplacementPolicy: Unsupported value: \"TerminatingOrFailed\": supported values: \"Failed\"",
            ],
        );
    }
}
