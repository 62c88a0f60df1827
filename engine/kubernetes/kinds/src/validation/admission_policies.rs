//! Defaults, validation and columns that validating and mutating admission policies share.
//! Counterpart: `pkg/apis/admissionregistration/validation`.

use std::collections::BTreeSet;

use k8s_openapi::api::admissionregistration::v1;
use labkit_api::Object;
use labkit_api::json::{list, string_map, text, texts};
use labkit_api::validation::{is_dns1035_label, is_dns1123_subdomain, is_path_segment_name};
use serde_json::{Value, json};

use super::admission_expressions::Scope;
use super::cursor::{Field, Rule, at, fields};
use super::selectors::label_selector;
use super::webhooks::{self, set_scopes};
use crate::kind;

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

/// Validates the fields that both kinds of policies share, and returns the scope of their expressions.
pub(crate) fn validate_policy(spec: Field<v1::ValidatingAdmissionPolicySpec>) -> Scope {
    at!(spec.failure_policy).one_of(&["Fail", "Ignore"]);
    at!(spec.param_kind).if_set(validate_param_kind);
    let constraints = at!(spec.match_constraints).require();
    validate_match(constraints);
    constraints.if_set(|constraints| _ = at!(constraints.resource_rules).require());
    let mut scope = Scope::of(spec.value);
    webhooks::match_conditions(at!(spec.match_conditions), &scope);
    for variable in at!(spec.variables).items() {
        fields!(variable: v1::Variable { name; expression });
        match name.text().trim() {
            "" => name.required("name is not specified"),
            _ => name.invalid_if(!is_identifier(name.text()), "must be a valid CEL identifier"),
        }
    }
    spec.add(scope.add_variables(spec.value));
    scope
}

/// Validates the fields that both kinds of bindings share.
pub(crate) fn validate_binding(spec: Field<v1::MutatingAdmissionPolicyBindingSpec>) {
    fields!(spec: v1::MutatingAdmissionPolicyBindingSpec { policy_name, param_ref, match_resources });
    policy_name.require().check(is_dns1123_subdomain);
    param_ref.if_set(validate_param_reference);
    validate_match(match_resources);
}

fn validate_param_kind(param_kind: Field<v1::ParamKind>) {
    fields!(param_kind: v1::ParamKind { api_version, kind });
    let check = |part: &str, rule: Rule| match rule(part).join(",") {
        errors if !errors.is_empty() => api_version.invalid_as(part, &errors),
        _ => {}
    };
    match api_version.text().split('/').collect::<Vec<_>>()[..] {
        [""] => api_version.required(""),
        [_, ""] => api_version.invalid("version must be specified"),
        [version] | ["", version] => check(version, is_dns1035_label),
        [group, version] => {
            check(group, is_dns1123_subdomain);
            check(version, is_dns1035_label);
        }
        _ => api_version.invalid(&format!("unexpected GroupVersion string: {}", api_version.text())),
    }
    let errors = is_dns1035_label(&kind.text().to_lowercase()).join(",");
    let detail = format!("may have mixed case, but should otherwise match: {errors}");
    kind.invalid_if(kind.require().is_set() && !errors.is_empty(), &detail);
}

fn validate_param_reference(reference: Field<v1::ParamRef>) {
    const EXCLUSIVE: &str = "name and selector are mutually exclusive";
    fields!(reference: v1::ParamRef { name, selector, parameter_not_found_action; namespace });
    let has_both = name.is_set() && selector.is_set();
    name.check(is_path_segment_name).forbidden_if(has_both, EXCLUSIVE);
    label_selector(selector);
    selector.forbidden_if(has_both, EXCLUSIVE);
    reference.required_if(!name.is_set() && !selector.is_set(), "one of name or selector must be specified");
    parameter_not_found_action.require().one_of(&["Deny", "Allow"]);
}

fn validate_match(matches: Field<v1::MatchResources>) {
    fields!(matches: v1::MatchResources {
        match_policy, namespace_selector, object_selector, resource_rules, exclude_resource_rules
    });
    match_policy.one_of(&["Equivalent", "Exact"]);
    label_selector(namespace_selector);
    label_selector(object_selector.reported_at(&matches.below("labelSelector")));
    for rule in [resource_rules.items(), exclude_resource_rules.items()].concat() {
        fields!(rule: v1::NamedRuleWithOperations {
            resource_names;
            api_groups, api_versions, operations, resources, scope
        });
        let mut names = BTreeSet::new();
        resource_names.each(|name| name.check(is_path_segment_name).unique(&mut names));
        webhooks::rule(rule.cast());
    }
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
        (_, "", Some(selector)) => format_label_selector(selector),
        (_, "", None) => "<unset>".to_owned(),
        ("", name, _) => format!("*/{name}"),
        (namespace, name, _) => format!("{namespace}/{name}"),
    })
}

/// Formats a `metav1.LabelSelector` as Go does:
/// `&LabelSelector{MatchLabels:map[string]string{a: b,},MatchExpressions:[]LabelSelectorRequirement{},}`.
fn format_label_selector(selector: &Value) -> String {
    let labels: String = string_map(selector.get("matchLabels"))
        .iter()
        .map(|(key, value)| format!("{key}: {value},"))
        .collect();
    let requirement = |requirement: &Value| {
        let values: Vec<&str> = texts(requirement, "values").collect();
        let (key, operator) = (text(requirement, "key"), text(requirement, "operator"));
        format!("LabelSelectorRequirement{{Key:{key},Operator:{operator},Values:[{}],}},", values.join(" "))
    };
    let requirements: String = list(selector, "matchExpressions").iter().map(requirement).collect();
    format!(
        "&LabelSelector{{MatchLabels:map[string]string{{{labels}}},\
         MatchExpressions:[]LabelSelectorRequirement{{{requirements}}},}}"
    )
}
