//! Matches failed pods against the rules of `spec.podFailurePolicy`. Counterpart: `pod_failure_policy.go`.

use k8s_openapi::api::batch::v1::{
    PodFailurePolicy, PodFailurePolicyOnExitCodesRequirement, PodFailurePolicyRule,
};
use k8s_openapi::api::core::v1::{ContainerStatus, Pod};

use crate::objects::key;

/// The consequence of a pod's failure.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// It counts towards the back-off limits.
    Count,
    Ignore,
    /// The index fails without a retry.
    FailIndex,
    /// The job fails with this message.
    FailJob(String),
}

/// Returns the consequence that the first matching rule gives to the failure of `pod`.
pub(super) fn failure(policy: Option<&PodFailurePolicy>, pod: &Pod) -> Failure {
    let rules = policy.map(|policy| policy.rules.as_slice()).unwrap_or_default();
    let matches = rules.iter().enumerate().find_map(|(index, rule)| Some((index, rule, cause(rule, pod)?)));
    match matches.map(|(index, rule, cause)| (rule.action.as_str(), index, cause)) {
        Some(("Ignore", ..)) => Failure::Ignore,
        Some(("FailIndex", ..)) => Failure::FailIndex,
        Some((action @ "FailJob", index, cause)) => {
            Failure::FailJob(format!("{cause} matching {action} rule at index {index}"))
        }
        _ => Failure::Count,
    }
}

/// Describes why the rule matches, or returns `None` if it does not.
fn cause(rule: &PodFailurePolicyRule, pod: &Pod) -> Option<String> {
    let status = pod.status.as_ref()?;
    let pod = key(pod);
    if let Some(wanted) = &rule.on_exit_codes {
        let statuses = [&status.container_statuses, &status.init_container_statuses];
        let mut statuses = statuses.into_iter().flatten().flatten();
        let (name, code) =
            statuses.find_map(|status| Some((&status.name, matching_exit_code(wanted, status)?)))?;
        return Some(format!("Container {name} for pod {pod} failed with exit code {code}"));
    }
    let patterns = rule.on_pod_conditions.as_ref()?;
    let condition = status.conditions.iter().flatten().find(|condition| {
        patterns.iter().any(|pattern| {
            let status = pattern.status.as_deref().unwrap_or("True");
            pattern.type_ == condition.type_ && status == condition.status
        })
    })?;
    Some(format!("Pod {pod} has condition {}", condition.type_))
}

fn matching_exit_code(
    wanted: &PodFailurePolicyOnExitCodesRequirement,
    container: &ContainerStatus,
) -> Option<i32> {
    let code = container.state.as_ref()?.terminated.as_ref()?.exit_code;
    let is_named = wanted.container_name.as_ref().is_none_or(|name| *name == container.name);
    let is_listed = wanted.values.contains(&code);
    let matches = match wanted.operator.as_str() {
        "In" => is_listed,
        "NotIn" => !is_listed,
        _ => false,
    };
    (code != 0 && is_named && matches).then_some(code)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(rule: Value, expected: Failure) {
        let never = json!({"action": "FailJob", "onExitCodes": {"operator": "In", "values": [99]}});
        let policy: PodFailurePolicy = serde_json::from_value(json!({"rules": [never, rule]})).unwrap();
        let container = |name: &str, code: i32| {
            let state = json!({"terminated": {"exitCode": code}});
            json!({"name": name, "image": "", "imageID": "", "ready": false, "restartCount": 0, "state": state})
        };
        let pod = json!({
            "metadata": {"name": "a", "namespace": "default"},
            "status": {
                "conditions": [{"type": "DisruptionTarget", "status": "True"}],
                "containerStatuses": [container("sidecar", 0), container("main", 42)],
            },
        });
        assert_eq!(failure(Some(&policy), &serde_json::from_value(pod).unwrap()), expected);
    }

    #[test]
    fn the_first_matching_rule_decides() {
        let on_codes = |action: &str, operator: &str, name: Option<&str>| {
            let codes = json!({"operator": operator, "values": [1, 42], "containerName": name});
            json!({"action": action, "onExitCodes": codes})
        };
        check(on_codes("Ignore", "In", None), Failure::Ignore);
        check(on_codes("FailIndex", "In", Some("main")), Failure::FailIndex);
        check(on_codes("Ignore", "In", Some("sidecar")), Failure::Count);
        check(on_codes("Ignore", "NotIn", None), Failure::Count);
        let message =
            "Container main for pod default/a failed with exit code 42 matching FailJob rule at index 1";
        check(on_codes("FailJob", "In", None), Failure::FailJob(message.to_owned()));
        let on_condition = |status: &str| json!({"action": "FailJob", "onPodConditions": [{"type": "DisruptionTarget", "status": status}]});
        let message = "Pod default/a has condition DisruptionTarget matching FailJob rule at index 1";
        check(on_condition("True"), Failure::FailJob(message.to_owned()));
        check(on_condition("False"), Failure::Count);
    }
}
