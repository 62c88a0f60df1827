//! Validation of pod specs and pod templates.

use labkit_api::StatusCause;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain, is_qualified_name};
use serde_json::Value;

use super::{claims, containers, sysctls, volumes};
use crate::json::{list, string_map, text};
use crate::validation::field::{self, invalid_all};
use crate::validation::metadata;

const RESTART_POLICIES: &[&str] = &["Always", "OnFailure", "Never"];
const DNS_POLICIES: &[&str] = &["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];
const TOLERATION_OPERATORS: &[&str] = &["Equal", "Exists"];
const TAINT_EFFECTS: &[&str] = &["NoSchedule", "PreferNoSchedule", "NoExecute"];

/// Validates the pod template of a workload that requires `restartPolicy: Always`, such as a Deployment. `kind` is the
/// workload's kind in error messages.
pub(crate) fn validate_template(template: &Value, path: &str, kind: &str) -> Vec<StatusCause> {
    let mut errors = validate_any_template(template, path);
    errors.extend(validate_always_restarts(template, path, kind));
    errors
}

/// Checks that `restartPolicy` is `Always` and `activeDeadlineSeconds` is not set.
pub(crate) fn validate_always_restarts(template: &Value, path: &str, kind: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let spec = template.get("spec").unwrap_or(&Value::Null);
    let policy = text(spec, "restartPolicy");
    if policy != "Always" {
        errors.push(field::not_supported(format!("{path}.spec.restartPolicy"), policy, &["Always"]));
    }
    if spec.get("activeDeadlineSeconds").is_some() {
        let path = format!("{path}.spec.activeDeadlineSeconds");
        errors.push(field::forbidden(path, &format!("activeDeadlineSeconds in {kind} is not Supported")));
    }
    errors
}

/// Validates the labels and annotations of a template.
pub(crate) fn validate_template_metadata(template: &Value, path: &str) -> Vec<StatusCause> {
    let map = |name| string_map(template.get("metadata").and_then(|metadata| metadata.get(name)));
    let mut errors = metadata::validate_labels(&map("labels"), &format!("{path}.labels"));
    errors.extend(metadata::validate_annotations(&map("annotations"), &format!("{path}.annotations")));
    errors
}

/// Validates the labels, annotations and spec of a template.
pub(crate) fn validate_any_template(template: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = validate_template_metadata(template, path);
    let spec = template.get("spec").unwrap_or(&Value::Null);
    errors.extend(validate_spec(spec, &format!("{path}.spec")));
    errors
}

/// Validates a pod spec.
pub(crate) fn validate_spec(spec: &Value, path: &str) -> Vec<StatusCause> {
    let (volume_names, mut errors) = volumes::validate(spec, path);
    errors.extend(claims::validate(spec, path));
    errors.extend(sysctls::validate(spec, path));
    errors.extend(containers::validate_all(spec, &volume_names, path));
    match text(spec, "restartPolicy") {
        "" => errors.push(field::required(format!("{path}.restartPolicy"), "")),
        policy if !RESTART_POLICIES.contains(&policy) => {
            errors.push(field::not_supported(format!("{path}.restartPolicy"), policy, RESTART_POLICIES));
        }
        _ => {}
    }
    let dns_policy = text(spec, "dnsPolicy");
    if !dns_policy.is_empty() && !DNS_POLICIES.contains(&dns_policy) {
        errors.push(field::not_supported(format!("{path}.dnsPolicy"), dns_policy, DNS_POLICIES));
    }
    let number = |field: &str| spec.get(field).and_then(Value::as_i64);
    if let Some(deadline) = number("activeDeadlineSeconds").filter(|seconds| *seconds < 1) {
        let detail = labkit_api::validation::inclusive_range_error(1, i64::from(i32::MAX));
        errors.push(field::invalid(format!("{path}.activeDeadlineSeconds"), deadline, &detail));
    }
    errors.extend(validate_names(spec, path));
    errors.extend(validate_tolerations(spec, path));
    errors.extend(metadata::validate_labels(
        &string_map(spec.get("nodeSelector")),
        &format!("{path}.nodeSelector"),
    ));
    errors
}

fn validate_names(spec: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    type Rule = fn(&str) -> Vec<String>;
    let rules: [(&str, Rule); 5] = [
        ("serviceAccountName", is_dns1123_subdomain),
        ("nodeName", is_dns1123_subdomain),
        ("hostname", is_dns1123_label),
        ("subdomain", is_dns1123_label),
        ("priorityClassName", is_dns1123_subdomain),
    ];
    for (name, rule) in rules {
        let value = text(spec, name);
        if !value.is_empty() {
            errors.extend(invalid_all(&format!("{path}.{name}"), value, rule(value)));
        }
    }
    errors
}

fn validate_tolerations(spec: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    for (index, toleration) in list(spec, "tolerations").iter().enumerate() {
        let at = format!("{path}.tolerations[{index}]");
        let (key, operator) = (text(toleration, "key"), text(toleration, "operator"));
        let (value, effect) = (text(toleration, "value"), text(toleration, "effect"));
        if !key.is_empty() {
            errors.extend(invalid_all(&format!("{at}.key"), key, is_qualified_name(key)));
        } else if operator != "Exists" {
            let detail =
                "operator must be Exists when `key` is empty, which means \"match all values and all keys\"";
            errors.push(field::invalid(format!("{at}.operator"), operator, detail));
        }
        if toleration.get("tolerationSeconds").is_some() && effect != "NoExecute" {
            let detail = "effect must be 'NoExecute' when `tolerationSeconds` is set";
            errors.push(field::invalid(format!("{at}.effect"), effect, detail));
        }
        match operator {
            "" | "Equal" => {}
            "Exists" if value.is_empty() => {}
            "Exists" => {
                let detail = "value must be empty when `operator` is 'Exists'";
                errors.push(field::invalid(format!("{at}.operator"), value, detail));
            }
            other => errors.push(field::not_supported(format!("{at}.operator"), other, TOLERATION_OPERATORS)),
        }
        if !effect.is_empty() && !TAINT_EFFECTS.contains(&effect) {
            errors.push(field::not_supported(format!("{at}.effect"), effect, TAINT_EFFECTS));
        }
    }
    errors
}
