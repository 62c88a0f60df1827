//! Defaults, validation and columns that validating and mutating admission policies share.
//! Counterpart: `pkg/apis/admissionregistration/validation`.

use std::collections::BTreeSet;

use labkit_api::validation::{is_dns1035_label, is_dns1123_subdomain, is_path_segment_name};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use super::field::{self, invalid_all};
use super::selectors::{self, as_json, validate_label_selector};
use super::webhooks::{set_scopes, supported, validate_match_conditions};
use crate::json::{list, text, texts};
use crate::kind::{self, Strategy};

const OPERATIONS: &[&str] = &["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
const SCOPES: &[&str] = &["*", "Cluster", "Namespaced"];

/// Sets the defaults of `matchConstraints` or `matchResources`.
pub(crate) fn set_match_defaults(object: &mut Object, field: &str) {
    let defaults = json!({"matchPolicy": "Equivalent", "namespaceSelector": {}, "objectSelector": {}});
    kind::set_missing_fields(object, &["spec", field], defaults);
    let matches =
        object.rest.get_mut("spec").and_then(|spec| spec.get_mut(field)).and_then(Value::as_object_mut);
    if let Some(matches) = matches {
        set_scopes(matches, "resourceRules");
        set_scopes(matches, "excludeResourceRules");
    }
}

/// Validates the fields that both kinds of policies share, apart from the expressions of variables.
pub(crate) fn validate_policy(spec: &Value) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let policy = text(spec, "failurePolicy");
    errors.extend(supported("spec.failurePolicy".to_owned(), policy, &["Fail", "Ignore"]));
    errors.extend(spec.get("paramKind").into_iter().flat_map(validate_param_kind));
    match spec.get("matchConstraints") {
        None => errors.push(field::required("spec.matchConstraints", "")),
        Some(constraints) => {
            errors.extend(validate_match(constraints, "spec.matchConstraints"));
            if list(constraints, "resourceRules").is_empty() {
                errors.push(field::required("spec.matchConstraints.resourceRules", ""));
            }
        }
    }
    validate_match_conditions(spec, "spec.matchConditions", &mut errors);
    for (index, variable) in list(spec, "variables").iter().enumerate() {
        let at = format!("spec.variables[{index}]");
        match text(variable, "name") {
            name if name.trim().is_empty() => {
                errors.push(field::required(format!("{at}.name"), "name is not specified"));
            }
            name if !is_identifier(name) => {
                errors.push(field::invalid(format!("{at}.name"), name, "must be a valid CEL identifier"));
            }
            _ => {}
        }
    }
    errors
}

/// Validates a policy only if its spec changed, so that one that an earlier release stored can still be labelled or lose
/// a finalizer.
pub(crate) fn validate_if_changed(
    strategy: &dyn Strategy,
    policy: &Object,
    old: &Object,
) -> Vec<StatusCause> {
    if policy.rest.get("spec") == old.rest.get("spec") { Vec::new() } else { strategy.validate(policy) }
}

/// Validates the fields that both kinds of bindings share.
pub(crate) fn validate_binding(spec: &Value) -> Vec<StatusCause> {
    let mut errors = match text(spec, "policyName") {
        "" => vec![field::required("spec.policyName", "")],
        name => invalid_all("spec.policyName", name, is_dns1123_subdomain(name)),
    };
    errors.extend(spec.get("paramRef").into_iter().flat_map(validate_param_reference));
    let matches = spec.get("matchResources").into_iter();
    errors.extend(matches.flat_map(|matches| validate_match(matches, "spec.matchResources")));
    errors
}

fn validate_param_kind(kind: &Value) -> Vec<StatusCause> {
    let at = "spec.paramKind.apiVersion";
    let api_version = text(kind, "apiVersion");
    let mut errors = match api_version.split('/').collect::<Vec<_>>().as_slice() {
        [""] => vec![field::required(at, "")],
        [version] | ["", version] | [_, version] if version.is_empty() => {
            vec![field::invalid(at, api_version, "version must be specified")]
        }
        [version] => joined(at, version, &is_dns1035_label(version)),
        [group, version] => {
            let mut errors =
                if group.is_empty() { Vec::new() } else { joined(at, group, &is_dns1123_subdomain(group)) };
            errors.extend(joined(at, version, &is_dns1035_label(version)));
            errors
        }
        _ => {
            let detail = format!("unexpected GroupVersion string: {api_version}");
            vec![field::invalid(at, api_version, &detail)]
        }
    };
    match text(kind, "kind") {
        "" => errors.push(field::required("spec.paramKind.kind", "")),
        name => {
            let complaints = is_dns1035_label(&name.to_lowercase());
            if !complaints.is_empty() {
                let detail =
                    "may have mixed case, but should otherwise match: ".to_owned() + &complaints.join(",");
                errors.push(field::invalid("spec.paramKind.kind", name, &detail));
            }
        }
    }
    errors
}

/// Reports all errors about one value in one message.
fn joined(path: &str, value: &str, complaints: &[String]) -> Vec<StatusCause> {
    let all = (!complaints.is_empty()).then(|| field::invalid(path, value, &complaints.join(",")));
    all.into_iter().collect()
}

fn validate_param_reference(reference: &Value) -> Vec<StatusCause> {
    const EXCLUSIVE: &str = "name and selector are mutually exclusive";
    let at = |field: &str| format!("spec.paramRef.{field}");
    let (name, selector) = (text(reference, "name"), reference.get("selector"));
    let mut errors = Vec::new();
    if !name.is_empty() {
        errors.extend(invalid_all(&at("name"), name, is_path_segment_name(name)));
        errors.extend(selector.map(|_| field::forbidden(at("name"), EXCLUSIVE)));
    }
    match selector {
        Some(selector) => {
            errors.extend(validate_label_selector(selector, &at("selector")));
            if !name.is_empty() {
                errors.push(field::forbidden(at("selector"), EXCLUSIVE));
            }
        }
        None if name.is_empty() => {
            errors.push(field::required("spec.paramRef", "one of name or selector must be specified"));
        }
        None => {}
    }
    match text(reference, "parameterNotFoundAction") {
        "" => errors.push(field::required(at("parameterNotFoundAction"), "")),
        action => errors.extend(supported(at("parameterNotFoundAction"), action, &["Deny", "Allow"])),
    }
    errors
}

fn validate_match(matches: &Value, path: &str) -> Vec<StatusCause> {
    let at = |field: &str| format!("{path}.{field}");
    let policy = text(matches, "matchPolicy");
    let mut errors: Vec<StatusCause> =
        supported(at("matchPolicy"), policy, &["Equivalent", "Exact"]).into_iter().collect();
    for name in ["namespaceSelector", "objectSelector"] {
        let selector = matches.get(name).unwrap_or(&Value::Null);
        errors.extend(validate_label_selector(selector, &at(name)));
    }
    for name in ["resourceRules", "excludeResourceRules"] {
        for (index, rule) in list(matches, name).iter().enumerate() {
            errors.extend(validate_rule(rule, &format!("{path}.{name}[{index}]")));
        }
    }
    errors
}

fn validate_rule(rule: &Value, path: &str) -> Vec<StatusCause> {
    let at = |field: &str| format!("{path}.{field}");
    let mut errors = Vec::new();
    let mut names = BTreeSet::new();
    for (index, name) in texts(rule, "resourceNames").enumerate() {
        let at = format!("{path}.resourceNames[{index}]");
        errors.extend(invalid_all(&at, name, is_path_segment_name(name)));
        if !names.insert(name) {
            errors.push(field::duplicate(at, name));
        }
    }
    let lists = [
        ("operations", "operations"),
        ("apiGroups", "API groups"),
        ("apiVersions", "API versions"),
        ("resources", "resources"),
    ];
    for (name, noun) in lists {
        let items = list(rule, name);
        // For resources, `*` does not include subresources.
        let star = if name == "resources" { "*/*" } else { "*" };
        if items.is_empty() {
            errors.push(field::required(at(name), ""));
        } else if items.len() > 1 && items.iter().any(|item| item == star) {
            let detail = format!("if '{star}' is present, must not specify other {noun}");
            errors.push(field::invalid(at(name), as_json(&rule[name]), &detail));
        }
        for (index, item) in items.iter().filter_map(Value::as_str).enumerate() {
            let at = format!("{path}.{name}[{index}]");
            if name == "operations" && !OPERATIONS.contains(&item) {
                errors.push(field::not_supported(at, item, OPERATIONS));
            } else if item.is_empty() && matches!(name, "apiVersions" | "resources") {
                errors.push(field::required(at, ""));
            }
        }
    }
    let resources = list(rule, "resources");
    let is_whole =
        |resource: &Value| resource.as_str().is_some_and(|name| name != "*" && !name.contains('/'));
    if resources.iter().any(|resource| resource == "*") && resources.iter().any(is_whole) {
        let detail = "if '*' is present, must not specify other resources without subresources";
        errors.push(field::invalid(at("resources"), as_json(&rule["resources"]), detail));
    }
    errors.extend(supported(at("scope"), text(rule, "scope"), SCOPES));
    errors
}

/// Whether CEL accepts the name of a variable.
fn is_identifier(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && name.bytes().next().is_some_and(|first| !first.is_ascii_digit())
        && !labkit_expr::RESERVED.contains(&name)
}

/// Returns the table cell for `paramKind`.
pub(crate) fn param_kind_cell(spec: &Value) -> Value {
    let shown = |kind: &Value| format!("{}/{}", text(kind, "apiVersion"), text(kind, "kind"));
    json!(spec.get("paramKind").map_or_else(|| "<unset>".to_owned(), shown))
}

/// Returns the table cell for `paramRef`.
pub(crate) fn param_reference_cell(spec: &Value) -> Value {
    let Some(reference) = spec.get("paramRef") else { return json!("<unset>") };
    json!(match (text(reference, "namespace"), text(reference, "name"), reference.get("selector")) {
        (_, "", Some(selector)) => selectors::format_label_selector(selector),
        (_, "", None) => "<unset>".to_owned(),
        ("", name, _) => format!("*/{name}"),
        (namespace, name, _) => format!("{namespace}/{name}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::field::check;

    #[test]
    fn policy_errors_match_upstream() {
        let rule = json!({
            "apiGroups": ["*", "apps"], "apiVersions": ["v1"], "operations": ["MAKE"], "resources": ["*", "pods"],
        });
        let policy = json!({
            "paramKind": {"apiVersion": "a/b/c", "kind": "ConfigMap"},
            "matchConstraints": {"resourceRules": [rule]},
            "matchConditions": [{"name": "a", "expression": "true"}, {"name": "a", "expression": " "}],
            "variables": [{"name": "in", "expression": "1"}],
        });
        check(
            validate_policy(&policy),
            &[
                "spec.paramKind.apiVersion: Invalid value: \"a/b/c\": unexpected GroupVersion string: a/b/c",
                "spec.matchConstraints.resourceRules[0].operations[0]: Unsupported value: \"MAKE\": supported values: \
                 \"*\", \"CONNECT\", \"CREATE\", \"DELETE\", \"UPDATE\"",
                "spec.matchConstraints.resourceRules[0].apiGroups: Invalid value: [\"*\",\"apps\"]: if '*' is present, \
                 must not specify other API groups",
                "spec.matchConstraints.resourceRules[0].resources: Invalid value: [\"*\",\"pods\"]: if '*' is present, \
                 must not specify other resources without subresources",
                "spec.matchConditions[1].expression: Required value",
                "spec.matchConditions[1].name: Duplicate value: \"a\"",
                "spec.variables[0].name: Invalid value: \"in\": must be a valid CEL identifier",
            ],
        );
    }

    #[test]
    fn a_binding_has_a_parameter_name_or_selector() {
        let binding = json!({"policyName": "p", "paramRef": {"name": "a", "selector": {}}});
        check(
            validate_binding(&binding),
            &[
                "spec.paramRef.name: Forbidden: name and selector are mutually exclusive",
                "spec.paramRef.selector: Forbidden: name and selector are mutually exclusive",
                "spec.paramRef.parameterNotFoundAction: Required value",
            ],
        );
        check(
            validate_binding(&json!({"paramRef": {"parameterNotFoundAction": "Warn"}})),
            &[
                "spec.policyName: Required value",
                "spec.paramRef: Required value: one of name or selector must be specified",
                "spec.paramRef.parameterNotFoundAction: Unsupported value: \"Warn\": supported values: \"Deny\", \
                 \"Allow\"",
            ],
        );
    }
}
