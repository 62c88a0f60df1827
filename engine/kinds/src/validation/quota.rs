//! Resources and scopes that a quota supports. Counterpart: `ValidateResourceQuotaSpec`, `pkg/apis/core/helper`.

use labkit_api::quota::OBJECT_COUNT_RESOURCES;
use labkit_api::validation::is_qualified_name;
use labkit_api::{Quantity, StatusCause};
use serde_json::Value;

use super::field::{self, FormattedValue, quoted};
use crate::json::{list, text, texts};

const SCOPES: &[&str] = &[
    "BestEffort",
    "CrossNamespacePodAffinity",
    "NotBestEffort",
    "NotTerminating",
    "PriorityClass",
    "Terminating",
];
const CONFLICTS: [[&str; 2]; 2] = [["BestEffort", "NotBestEffort"], ["Terminating", "NotTerminating"]];

/// Compute resources of containers.
const COMPUTE_RESOURCES: &[&str] =
    &["cpu", "memory", "limits.cpu", "limits.memory", "requests.cpu", "requests.memory"];
const STORAGE_RESOURCES: &[&str] =
    &["ephemeral-storage", "limits.ephemeral-storage", "requests.ephemeral-storage", "requests.storage"];

fn is_standard(resource: &str) -> bool {
    COMPUTE_RESOURCES
        .iter()
        .chain(OBJECT_COUNT_RESOURCES)
        .chain(STORAGE_RESOURCES)
        .any(|known| *known == resource)
        || resource.starts_with("hugepages-")
        || resource.starts_with("requests.hugepages-")
}

/// Validates an entry of `spec.hard`.
pub(crate) fn validate_hard(resource: &str, quantity: &Value) -> Vec<StatusCause> {
    let path = format!("spec.hard[{resource}]");
    let mut errors = field::invalid_all(&path, resource, is_qualified_name(resource));
    if errors.is_empty() && !resource.contains('/') && !is_standard(resource) {
        // Claims and containers support the resource `storage`; quotas do not.
        if resource != "storage" {
            let detail = "must be a standard resource type or fully qualified";
            errors.push(field::invalid(path.as_str(), resource, detail));
        }
        errors.push(field::invalid(path.as_str(), resource, "must be a standard resource for quota"));
    }
    match Quantity::from_value(quantity) {
        Ok(amount) if amount.milli() < 0 => {
            errors.push(field::invalid(path, quantity, "must be greater than or equal to 0"));
        }
        Ok(amount) if OBJECT_COUNT_RESOURCES.contains(&resource) && amount.milli() % 1_000 != 0 => {
            errors.push(field::invalid(path, quantity, "must be an integer"));
        }
        Ok(_) => {}
        Err(error) => errors.push(field::invalid(path, quantity, &error)),
    }
    errors
}

/// Validates `spec.scopes` and `spec.scopeSelector`.
pub(crate) fn validate(spec: &Value) -> Vec<StatusCause> {
    let limited: Vec<&str> =
        spec["hard"].as_object().into_iter().flatten().map(|(name, _)| name.as_str()).collect();
    let fits = |scope: &str| {
        let of_scope = |resource: &&&str| match scope {
            "BestEffort" => **resource == "pods",
            _ => **resource == "pods" || COMPUTE_RESOURCES.contains(*resource),
        };
        !SCOPES.contains(&scope)
            || limited.iter().filter(|name| is_standard(name)).all(|name| of_scope(&name))
    };
    let scopes: Vec<&str> = texts(spec, "scopes").collect();
    let shown = || {
        let names: Vec<String> = scopes.iter().map(|scope| quoted(scope)).collect();
        FormattedValue::literal(format!("[]core.ResourceQuotaScope{{{}}}", names.join(", ")))
    };
    let mut errors = Vec::new();
    for scope in &scopes {
        if !SCOPES.contains(scope) {
            errors.push(field::invalid("spec.scopes", shown(), "unsupported scope"));
        }
        if !fits(scope) {
            errors.push(field::invalid("spec.scopes", shown(), "unsupported scope applied to resource"));
        }
    }
    let conflict =
        |given: &[&str]| CONFLICTS.iter().any(|pair| pair.iter().all(|scope| given.contains(scope)));
    if conflict(&scopes) {
        errors.push(field::invalid("spec.scopes", shown(), "conflicting scopes"));
    }
    let Some(selector) = spec.get("scopeSelector") else { return errors };
    let path = "spec.scopeSelector.matchExpressions";
    let expressions = list(selector, "matchExpressions");
    for one in expressions {
        let (scope, operator) = (text(one, "scopeName"), text(one, "operator"));
        if !SCOPES.contains(&scope) {
            errors.push(field::invalid(format!("{path}.scopeName"), scope, "unsupported scope"));
        }
        if !fits(scope) {
            let detail = "unsupported scope applied to resource";
            errors.push(field::invalid(
                path,
                FormattedValue::literal(format_go_selector(expressions)),
                detail,
            ));
        }
        errors.extend(validate_operator(one, scope, operator, path));
    }
    let selected: Vec<&str> = expressions.iter().map(|one| text(one, "scopeName")).collect();
    if conflict(&selected) {
        errors.push(field::invalid(path, shown(), "conflicting scopes"));
    }
    errors
}

fn validate_operator(one: &Value, scope: &str, operator: &str, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let at = |name: &str| format!("{path}.{name}");
    if SCOPES.contains(&scope) && scope != "PriorityClass" && operator != "Exists" {
        let detail = "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, \
                      ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or \
                      ResourceQuotaScopeCrossNamespacePodAffinity";
        errors.push(field::invalid(at("operator"), operator, detail));
    }
    let values = list(one, "values");
    match operator {
        "In" | "NotIn" if values.is_empty() => {
            let detail = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
            errors.push(field::required(at("values"), detail));
        }
        "In" | "NotIn" => {}
        "Exists" | "DoesNotExist" if !values.is_empty() => {
            let detail = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
            errors.push(field::invalid(
                at("values"),
                FormattedValue::literal(format_go_strings(values)),
                detail,
            ));
        }
        "Exists" | "DoesNotExist" => {}
        other => errors.push(field::invalid(at("operator"), other, "not a valid selector operator")),
    }
    errors
}

/// Formats a `[]string` like Go's `%#v`.
fn format_go_strings(texts: &[Value]) -> String {
    let texts: Vec<String> = texts.iter().filter_map(Value::as_str).map(quoted).collect();
    if texts.is_empty() { "[]string(nil)".to_owned() } else { format!("[]string{{{}}}", texts.join(", ")) }
}

fn format_go_selector(expressions: &[Value]) -> String {
    let one = |one: &Value| {
        format!(
            "core.ScopedResourceSelectorRequirement{{ScopeName:{}, Operator:{}, Values:{}}}",
            quoted(text(one, "scopeName")),
            quoted(text(one, "operator")),
            format_go_strings(list(one, "values"))
        )
    };
    let all: Vec<String> = expressions.iter().map(one).collect();
    let of = "core.ScopedResourceSelectorRequirement";
    format!("core.ScopeSelector{{MatchExpressions:[]{of}{{{}}}}}", all.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::field::check;
    use serde_json::json;

    #[test]
    fn a_quota_accepts_only_supported_resources() {
        for name in
            ["pods", "requests.cpu", "count/deployments.apps", "requests.nvidia.com/gpu", "hugepages-2Mi"]
        {
            check(validate_hard(name, &json!("1")), &[]);
        }
        check(
            validate_hard("chairs", &json!("1")),
            &[
                "spec.hard[chairs]: Invalid value: \"chairs\": must be a standard resource type or fully qualified",
                "spec.hard[chairs]: Invalid value: \"chairs\": must be a standard resource for quota",
            ],
        );
        check(
            validate_hard("pods", &json!("1500m")),
            &["spec.hard[pods]: Invalid value: \"1500m\": must be an integer"],
        );
    }

    #[test]
    fn scopes_must_match_each_other_and_the_limited_resources() {
        let of = |scopes: Value, hard: &str| validate(&json!({"scopes": scopes, "hard": {hard: "1"}}));
        check(of(json!(["BestEffort"]), "pods"), &[]);
        check(
            of(json!(["BestEffort"]), "cpu"),
            &[
                "spec.scopes: Invalid value: []core.ResourceQuotaScope{\"BestEffort\"}: unsupported scope applied to resource",
            ],
        );
        check(
            of(json!(["Terminating", "NotTerminating"]), "pods"),
            &[
                "spec.scopes: Invalid value: []core.ResourceQuotaScope{\"Terminating\", \"NotTerminating\"}: conflicting scopes",
            ],
        );
        let selector = |one: Value| validate(&json!({"scopeSelector": {"matchExpressions": [one]}}));
        check(selector(json!({"scopeName": "PriorityClass", "operator": "In", "values": ["high"]})), &[]);
        assert_eq!(selector(json!({"scopeName": "BestEffort", "operator": "DoesNotExist"})).len(), 1);
        assert_eq!(selector(json!({"scopeName": "PriorityClass", "operator": "In"})).len(), 1);
    }
}
