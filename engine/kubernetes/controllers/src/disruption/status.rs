//! Computes the status of a PodDisruptionBudget. Counterparts: `getExpectedPodCount`, `buildDisruptedPodMap` and
//! `updatePdbStatus`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::policy::v1::{PodDisruptionBudget, PodDisruptionBudgetStatus};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, LabelSelector, Time};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_api::int_or_string::scaled_value;

use crate::objects::{is_being_deleted, name};
use crate::owners;
use crate::pods::is_ready;

/// Time that the deletion of an evicted pod may take. Counterpart: `DeletionTimeout`.
const DELETION_TIMEOUT: Duration = Duration::from_secs(120);

const DISRUPTION_ALLOWED: &str = "DisruptionAllowed";

/// Whether the budget covers the pod. An empty selector matches all pods.
pub(super) fn selects(budget: &PodDisruptionBudget, pod: &Pod) -> bool {
    let selector = budget.spec.as_ref().and_then(|spec| spec.selector.as_ref());
    selector.is_some_and(|selector| owners::matches(&owners::selector(selector), &pod.metadata))
}

/// Whether the budget is relative to the number of replicas that the pods' controllers want.
pub(super) fn depends_on_scale(budget: &PodDisruptionBudget) -> bool {
    let spec = budget.spec.as_ref();
    spec.is_some_and(|spec| {
        spec.max_unavailable.is_some() || matches!(spec.min_available, Some(IntOrString::String(_)))
    })
}

/// The pods that a budget expects, and how many of them must be healthy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Needs {
    pub expected: i64,
    pub desired: i64,
}

impl Needs {
    /// `expected` is the number of wanted replicas if the budget depends on the scale, else the number of pods.
    pub fn new(budget: &PodDisruptionBudget, expected: i64) -> Result<Needs, String> {
        let Some(spec) = &budget.spec else { return Ok(Needs { expected: 0, desired: 0 }) };
        let scaled = |value: &IntOrString| {
            let value = serde_json::to_value(value).expect("k8s-openapi's types are JSON");
            scaled_value(&value, expected, true)
        };
        match (&spec.max_unavailable, &spec.min_available) {
            (Some(most), _) => Ok(Needs { expected, desired: (expected - scaled(most)?).max(0) }),
            (None, Some(least)) => Ok(Needs { expected, desired: scaled(least)? }),
            (None, None) => Ok(Needs { expected: 0, desired: 0 }),
        }
    }
}

/// The evicted pods that the budget still waits for.
#[derive(Debug, Default)]
pub(super) struct DisruptedPods {
    /// Pods that will be deleted soon, with the time of their eviction.
    pub expected: BTreeMap<String, Time>,
    /// Pods whose deletion did not happen in time.
    pub not_deleted: Vec<Arc<Pod>>,
    pub recheck_after: Option<Duration>,
}

pub(super) fn disrupted_pods(
    budget: &PodDisruptionBudget,
    pods: &[Arc<Pod>],
    now: Timestamp,
) -> DisruptedPods {
    let mut disrupted = DisruptedPods::default();
    let known = budget.status.as_ref().and_then(|status| status.disrupted_pods.as_ref());
    for pod in pods.iter().filter(|pod| !is_being_deleted(&***pod)) {
        let Some(since) = known.and_then(|known| known.get(name(&**pod))) else { continue };
        match Duration::try_from((since.0 + DELETION_TIMEOUT).duration_since(now)) {
            Ok(left) => {
                disrupted.expected.insert(name(&**pod).to_owned(), since.clone());
                // Wait one more second, so that the timeout has expired at the next check.
                let wait = left + Duration::from_secs(1);
                disrupted.recheck_after = Some(disrupted.recheck_after.map_or(wait, |least| least.min(wait)));
            }
            Err(_) => disrupted.not_deleted.push(pod.clone()),
        }
    }
    disrupted
}

pub(super) fn next(
    budget: &PodDisruptionBudget,
    pods: &[Arc<Pod>],
    needs: Needs,
    disrupted: BTreeMap<String, Time>,
    now: Timestamp,
) -> PodDisruptionBudgetStatus {
    let is_healthy = |pod: &&Arc<Pod>| {
        !is_being_deleted(&***pod) && is_ready(pod) && !disrupted.contains_key(name(&***pod))
    };
    let healthy = pods.iter().filter(is_healthy).count() as i64;
    // A budget without pods allows nothing, so that it protects its first pods before the next reconcile.
    let allowed = if needs.expected > 0 { (healthy - needs.desired).max(0) } else { 0 };
    let reason = if allowed > 0 { "SufficientPods" } else { "InsufficientPods" };
    let generation = budget.metadata.generation;
    PodDisruptionBudgetStatus {
        current_healthy: count(healthy),
        desired_healthy: count(needs.desired),
        expected_pods: count(needs.expected),
        disruptions_allowed: count(allowed),
        disrupted_pods: (!disrupted.is_empty()).then_some(disrupted),
        observed_generation: generation,
        conditions: Some(conditions(budget, allowed > 0, reason, "", generation, now)),
    }
}

/// Returns the status after an error: no disruption is allowed.
pub(super) fn failed(budget: &PodDisruptionBudget, why: &str, now: Timestamp) -> PodDisruptionBudgetStatus {
    let present = budget.status.clone().unwrap_or_default();
    let conditions = conditions(budget, false, "SyncFailed", why, present.observed_generation, now);
    PodDisruptionBudgetStatus { disruptions_allowed: Some(0), conditions: Some(conditions), ..present }
}

fn count(number: i64) -> Option<i32> {
    Some(i32::try_from(number).unwrap_or(i32::MAX))
}

fn conditions(
    budget: &PodDisruptionBudget,
    is_true: bool,
    reason: &str,
    message: &str,
    observed_generation: Option<i64>,
    now: Timestamp,
) -> Vec<Condition> {
    let mut conditions = budget.status.clone().and_then(|status| status.conditions).unwrap_or_default();
    let status = if is_true { "True" } else { "False" };
    let present = conditions.iter().position(|condition| condition.type_ == DISRUPTION_ALLOWED);
    let unchanged = present.map(|index| &conditions[index]).filter(|present| present.status == status);
    let next = Condition {
        type_: DISRUPTION_ALLOWED.to_owned(),
        status: status.to_owned(),
        reason: reason.to_owned(),
        message: message.to_owned(),
        observed_generation,
        last_transition_time: unchanged.map_or(Time(now), |present| present.last_transition_time.clone()),
    };
    match present {
        Some(index) => conditions[index] = next,
        None => conditions.push(next),
    }
    conditions
}

/// Formats a selector as in upstream's events: `&LabelSelector{MatchLabels:map[string]string{app: web,},...}`.
pub(super) fn format_selector(selector: &LabelSelector) -> String {
    let labels: String =
        selector.match_labels.iter().flatten().map(|(key, value)| format!("{key}: {value},")).collect();
    let expressions = selector.match_expressions.iter().flatten().map(|expression| {
        let values = expression.values.clone().unwrap_or_default().join(" ");
        let (key, operator) = (&expression.key, &expression.operator);
        format!("LabelSelectorRequirement{{Key:{key},Operator:{operator},Values:[{values}],}},")
    });
    let expressions: String = expressions.collect();
    format!(
        "&LabelSelector{{MatchLabels:map[string]string{{{labels}}},MatchExpressions:[]LabelSelectorRequirement{{{expressions}}},}}"
    )
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn budget(spec: Value, status: Value) -> PodDisruptionBudget {
        let value = json!({"metadata": {"generation": 3}, "spec": spec, "status": status});
        serde_json::from_value(value).unwrap()
    }

    fn pod(name: &str) -> Arc<Pod> {
        let ready = json!([{"type": "Ready", "status": "True"}]);
        let value = json!({"metadata": {"name": name}, "status": {"conditions": ready}});
        Arc::new(serde_json::from_value(value).unwrap())
    }

    #[track_caller]
    fn check(spec: Value, expected: i64, desired: i64) {
        assert_eq!(Needs::new(&budget(spec, Value::Null), expected), Ok(Needs { expected, desired }));
    }

    #[test]
    fn budgets_are_absolute_or_relative() {
        check(json!({"minAvailable": 1}), 2, 1);
        check(json!({"minAvailable": "50%"}), 3, 2);
        check(json!({"maxUnavailable": 1}), 3, 2);
        check(json!({"maxUnavailable": "30%"}), 3, 2);
        check(json!({"maxUnavailable": 5}), 3, 0);
        assert!(!depends_on_scale(&budget(json!({"minAvailable": 1}), Value::Null)));
        assert!(depends_on_scale(&budget(json!({"minAvailable": "50%"}), Value::Null)));
    }

    #[test]
    fn an_evicted_pod_is_not_healthy_until_the_deletion_times_out() {
        let status = json!({"currentHealthy": 2, "desiredHealthy": 1, "disruptionsAllowed": 0, "expectedPods": 2,
            "disruptedPods": {"a": "2026-01-01T00:00:00Z"}});
        let (budget, pods) = (budget(json!({"minAvailable": 1}), status), [pod("a"), pod("b")]);
        let next_at = |time: &str| {
            let now = time.parse().unwrap();
            let disrupted = disrupted_pods(&budget, &pods, now);
            let needs = Needs::new(&budget, 2).unwrap();
            (disrupted.not_deleted.len(), next(&budget, &pods, needs, disrupted.expected, now))
        };
        let (late, soon) = next_at("2026-01-01T00:01:00Z");
        assert_eq!((late, soon.current_healthy, soon.disruptions_allowed), (0, Some(1), Some(0)));
        assert_eq!(soon.conditions.unwrap()[0].reason, "InsufficientPods");
        let (late, after) = next_at("2026-01-01T00:03:00Z");
        assert_eq!((late, after.current_healthy, after.disruptions_allowed), (1, Some(2), Some(1)));
        assert_eq!((after.disrupted_pods, after.observed_generation), (None, Some(3)));
    }

    #[test]
    fn a_failure_allows_no_disruption() {
        let status =
            json!({"currentHealthy": 2, "desiredHealthy": 1, "disruptionsAllowed": 1, "expectedPods": 2});
        let failed =
            failed(&budget(json!({}), status), "no controller", "2026-01-01T00:00:00Z".parse().unwrap());
        assert_eq!((failed.current_healthy, failed.disruptions_allowed), (Some(2), Some(0)));
        let condition = &failed.conditions.unwrap()[0];
        assert_eq!((condition.reason.as_str(), condition.message.as_str()), ("SyncFailed", "no controller"));
    }
}
