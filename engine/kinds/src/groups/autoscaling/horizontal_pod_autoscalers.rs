//! HorizontalPodAutoscalers of autoscaling/v2, the storage version.
//! Counterpart: `pkg/registry/autoscaling/horizontalpodautoscaler`.

use jiff::Timestamp;
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{list, spec_of, status_of, text};
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::field;

pub(crate) static KIND: Kind = Kind {
    short_names: &["hpa"],
    categories: &["all"],
    columns: COLUMNS,
    subresources: &[Subresource::Status],
    ..Kind::defaults_for::<HorizontalPodAutoscaler>(&HorizontalPodAutoscalers)
};

pub(crate) const COLUMNS: &[Column] = &[
    Column::text("Reference", "The object that is scaled."),
    Column::text("Targets", "The current and the target value of each metric."),
    Column::text("MinPods", "The minimum number of pods."),
    Column::text("MaxPods", "The maximum number of pods."),
    Column::number("Replicas", "The current number of pods."),
    AGE,
];

const STABILIZATION_SECONDS_MAX: i64 = 3600;
const PERIOD_SECONDS_MAX: i64 = 1800;
const SELECT_POLICIES: &[&str] = &["Disabled", "Max", "Min"];
const POLICY_TYPES: &[&str] = &["Percent", "Pods"];
/// Number of metrics in a table cell.
const METRICS_SHOWN: usize = 2;

struct HorizontalPodAutoscalers;

impl Strategy for HorizontalPodAutoscalers {
    fn set_defaults(&self, object: &mut Object) {
        let cpu = json!({"type": "Resource", "resource": {
            "name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80},
        }});
        kind::set_missing_fields(object, &["spec"], json!({"minReplicas": 1, "metrics": [cpu]}));
        let all_pods = json!({"type": "Percent", "value": 100, "periodSeconds": 15});
        let four_pods = json!({"type": "Pods", "value": 4, "periodSeconds": 15});
        let up = json!({"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": [four_pods, all_pods]});
        let down = json!({"selectPolicy": "Max", "policies": [all_pods]});
        kind::set_missing_fields(object, &["spec", "behavior"], json!({"scaleUp": {}, "scaleDown": {}}));
        kind::set_missing_fields(object, &["spec", "behavior", "scaleUp"], up);
        kind::set_missing_fields(object, &["spec", "behavior", "scaleDown"], down);
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({"currentMetrics": null, "desiredReplicas": 0}))
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let number = |name: &str| object.i64_at(&["spec", name]);
        let (min, max) = (number("minReplicas").unwrap_or(1), number("maxReplicas").unwrap_or_default());
        let mut errors = Vec::new();
        if min < 1 {
            errors.push(field::invalid("spec.minReplicas", min, "must be greater than or equal to 1"));
        }
        if max < 1 {
            errors.push(field::invalid("spec.maxReplicas", max, "must be greater than 0"));
        }
        if max < min {
            let detail = "must be greater than or equal to `minReplicas`";
            errors.push(field::invalid("spec.maxReplicas", max, detail));
        }
        for name in ["kind", "name"] {
            if object.str_at(&["spec", "scaleTargetRef", name]).unwrap_or_default().is_empty() {
                errors.push(field::required(format!("spec.scaleTargetRef.{name}"), ""));
            }
        }
        for (index, metric) in list(spec_of(object), "metrics").iter().enumerate() {
            errors.extend(validate_metric(metric, &format!("spec.metrics[{index}]")));
        }
        for name in ["scaleUp", "scaleDown"] {
            if let Some(rules) = object.at(&["spec", "behavior", name]) {
                errors.extend(validate_scaling_rules(rules, &format!("spec.behavior.{name}")));
            }
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let reference = |name: &str| object.str_at(&["spec", "scaleTargetRef", name]).unwrap_or_default();
        vec![
            json!(format!("{}/{}", reference("kind"), reference("name"))),
            json!(targets(object)),
            json!(table::number_or(object.at(&["spec", "minReplicas"]), "<unset>")),
            json!(table::number_or(object.at(&["spec", "maxReplicas"]), "0")),
            json!(object.i64_at(&["status", "currentReplicas"]).unwrap_or_default()),
            table::age(object, now),
        ]
    }
}

/// Name of the field that describes a metric of this type.
fn source(metric: &Value) -> Option<&'static str> {
    Some(match text(metric, "type") {
        "Resource" => "resource",
        "ContainerResource" => "containerResource",
        "Pods" => "pods",
        "Object" => "object",
        "External" => "external",
        _ => return None,
    })
}

fn validate_metric(metric: &Value, path: &str) -> Vec<StatusCause> {
    const TYPES: &[&str] = &["ContainerResource", "External", "Object", "Pods", "Resource"];
    let kind = text(metric, "type");
    let Some(source) = source(metric) else {
        return vec![match kind {
            "" => field::required(format!("{path}.type"), "must specify a metric source type"),
            other => field::not_supported(format!("{path}.type"), other, TYPES),
        }];
    };
    let Some(body) = metric.get(source) else {
        return vec![field::required(
            format!("{path}.{source}"),
            "must populate information for the given metric source",
        )];
    };
    let target = body.get("target").unwrap_or(&Value::Null);
    let path = format!("{path}.{source}.target");
    let mut errors = Vec::new();
    match text(target, "type") {
        "Utilization" | "Value" | "AverageValue" => {}
        "" => errors.push(field::required(format!("{path}.type"), "must specify a metric target type")),
        other => {
            let detail = "must be either Utilization, Value, or AverageValue";
            errors.push(field::invalid(format!("{path}.type"), other, detail));
        }
    }
    if let Some(utilization) =
        target.get("averageUtilization").and_then(Value::as_i64).filter(|number| *number < 1)
    {
        errors.push(field::invalid(
            format!("{path}.averageUtilization"),
            utilization,
            "must be greater than 0",
        ));
    }
    errors
}

fn validate_scaling_rules(rules: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let window = rules.get("stabilizationWindowSeconds").and_then(Value::as_i64).unwrap_or_default();
    let path_of = |name: &str| format!("{path}.{name}");
    if window < 0 {
        let detail = "must be greater than or equal to zero";
        errors.push(field::invalid(path_of("stabilizationWindowSeconds"), window, detail));
    }
    if window > STABILIZATION_SECONDS_MAX {
        let detail = format!("must be less than or equal to {STABILIZATION_SECONDS_MAX}");
        errors.push(field::invalid(path_of("stabilizationWindowSeconds"), window, &detail));
    }
    match text(rules, "selectPolicy") {
        "" => {}
        policy if SELECT_POLICIES.contains(&policy) => {}
        other => errors.push(field::not_supported(path_of("selectPolicy"), other, SELECT_POLICIES)),
    }
    let policies = list(rules, "policies");
    if policies.is_empty() {
        errors.push(field::required(path_of("policies"), "must specify at least one Policy"));
    }
    for (index, policy) in policies.iter().enumerate() {
        errors.extend(validate_scaling_policy(policy, &format!("{path}.policies[{index}]")));
    }
    errors
}

fn validate_scaling_policy(policy: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let kind = text(policy, "type");
    if !POLICY_TYPES.contains(&kind) {
        errors.push(field::not_supported(format!("{path}.type"), kind, POLICY_TYPES));
    }
    for name in ["value", "periodSeconds"] {
        let number = policy.get(name).and_then(Value::as_i64).unwrap_or_default();
        if number < 1 {
            errors.push(field::invalid(format!("{path}.{name}"), number, "must be greater than zero"));
        }
        if name == "periodSeconds" && number > PERIOD_SECONDS_MAX {
            let detail = format!("must be less than or equal to {PERIOD_SECONDS_MAX}");
            errors.push(field::invalid(format!("{path}.{name}"), number, &detail));
        }
    }
    errors
}

/// The cell TARGETS, such as `cpu: 20%/80%, memory: <unknown>/1Gi`.
fn targets(object: &Object) -> String {
    let metrics = list(spec_of(object), "metrics");
    if metrics.is_empty() {
        return "<none>".to_owned();
    }
    let current = list(status_of(object), "currentMetrics");
    let shown: Vec<String> = metrics
        .iter()
        .take(METRICS_SHOWN)
        .enumerate()
        .map(|(index, metric)| target(metric, current.get(index)))
        .collect();
    match metrics.len() {
        all if all > METRICS_SHOWN => format!("{} + {} more...", shown.join(", "), all - METRICS_SHOWN),
        _ => shown.join(", "),
    }
}

fn target(metric: &Value, current: Option<&Value>) -> String {
    let Some(source) = source(metric) else { return "<unknown type>".to_owned() };
    let wanted = &metric[source]["target"];
    let now = current.and_then(|current| current.get(source)?.get("current")).unwrap_or(&Value::Null);
    let (field, unit, mark) = match text(wanted, "type") {
        "Utilization" => ("averageUtilization", "%", ""),
        "AverageValue" if matches!(source, "object" | "external") => ("averageValue", "", " (avg)"),
        "AverageValue" => ("averageValue", "", ""),
        _ => ("value", "", ""),
    };
    let shown = |value: &Value| match value.get(field) {
        Some(Value::Null) | None => None,
        value => Some(format!("{}{unit}", table::number_or(value, ""))),
    };
    let now = shown(now).unwrap_or_else(|| "<unknown>".to_owned());
    let wanted = shown(wanted).unwrap_or_else(|| "<auto>".to_owned());
    let name = match source {
        "resource" | "containerResource" => format!("{}: ", text(&metric[source], "name")),
        _ => String::new(),
    };
    format!("{name}{now}/{wanted}{mark}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(rules: Value, expected: &[&str]) {
        field::check(validate_scaling_rules(&rules, "up"), expected);
    }

    #[test]
    fn scaling_rules_need_policies_within_limits() {
        let policy = json!({"type": "Pods", "value": 4, "periodSeconds": 60});
        check(json!({"policies": [policy], "selectPolicy": "Min"}), &[]);
        check(
            json!({"stabilizationWindowSeconds": 3601}),
            &[
                "up.stabilizationWindowSeconds: Invalid value: 3601: must be less than or equal to 3600",
                "up.policies: Required value: must specify at least one Policy",
            ],
        );
        check(
            json!({"policies": [{"type": "Pods", "value": 0, "periodSeconds": 1801}]}),
            &[
                "up.policies[0].value: Invalid value: 0: must be greater than zero",
                "up.policies[0].periodSeconds: Invalid value: 1801: must be less than or equal to 1800",
            ],
        );
    }
}
