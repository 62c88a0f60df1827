//! Validation of the rules of a FlowSchema. Counterpart: `pkg/apis/flowcontrol/validation`.

use labkit_api::StatusCause;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};
use serde_json::Value;

use super::field;
use crate::json::{items_of, list};

const VERBS: [&str; 9] =
    ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

/// The kinds of subjects, with their fields.
const SUBJECTS: [(&str, &str); 3] =
    [("ServiceAccount", "serviceAccount"), ("User", "user"), ("Group", "group")];

pub(crate) fn validate(rule: &Value, path: &str, errors: &mut Vec<StatusCause>) {
    let each = |name: &'static str| {
        list(rule, name)
            .iter()
            .enumerate()
            .map(move |(index, item)| (item, format!("{path}.{name}[{index}]")))
    };
    if each("subjects").count() == 0 {
        errors.push(field::required(format!("{path}.subjects"), "subjects must contain at least one value"));
    }
    each("subjects").for_each(|(subject, path)| validate_subject(subject, &path, errors));
    if each("resourceRules").count() + each("nonResourceRules").count() == 0 {
        errors.push(field::required(
            path,
            "at least one of resourceRules and nonResourceRules has to be non-empty",
        ));
    }
    each("resourceRules").for_each(|(rule, path)| validate_resource_rule(rule, &path, errors));
    for (rule, path) in each("nonResourceRules") {
        validate_verbs(rule, &path, errors);
        let (path, missing) =
            (format!("{path}.nonResourceURLs"), "nonResourceURLs must contain at least one value");
        let urls = named_items(&rule["nonResourceURLs"], &path, missing, "non-resource URLs", errors);
        for (index, url) in urls.into_iter().enumerate() {
            errors.extend(url_error(url).map(|why| field::invalid(format!("{path}[{index}]"), url, why)));
        }
    }
}

fn validate_subject(subject: &Value, path: &str, errors: &mut Vec<StatusCause>) {
    let kind = subject["kind"].as_str().unwrap_or_default();
    let Some((_, own)) = SUBJECTS.into_iter().find(|(known, _)| *known == kind) else {
        errors.push(field::not_supported(format!("{path}.kind"), kind, &["Group", "ServiceAccount", "User"]));
        return;
    };
    let text = |name: &str| subject[own][name].as_str().unwrap_or_default();
    let (name, namespace) = (format!("{path}.{own}.name"), format!("{path}.{own}.namespace"));
    match text("name") {
        _ if subject[own].is_null() => {
            let why = format!("{own} is required when subject kind is '{kind}'");
            errors.push(field::required(format!("{path}.{own}"), &why));
        }
        "" => errors.push(field::required(name, "")),
        given if given != "*" && kind == "ServiceAccount" => {
            errors.extend(field::invalid_all(&name, given, is_dns1123_subdomain(given)));
        }
        _ => {}
    }
    match text("namespace") {
        _ if kind != "ServiceAccount" || subject[own].is_null() => {}
        "" => errors.push(field::required(namespace, "must specify namespace for service account")),
        given => errors.extend(field::invalid_all(&namespace, given, is_dns1123_label(given))),
    }
    for (kind, other) in SUBJECTS.into_iter().filter(|(_, other)| *other != own && !subject[*other].is_null())
    {
        let why = format!("{other} is forbidden when subject kind is not '{kind}'");
        errors.push(field::forbidden(format!("{path}.{other}"), &why));
    }
}

fn validate_resource_rule(rule: &Value, path: &str, errors: &mut Vec<StatusCause>) {
    validate_verbs(rule, path, errors);
    for (name, what) in [("apiGroups", "api group"), ("resources", "resource")] {
        let missing = format!("resource rules must supply at least one {what}");
        named_items(&rule[name], &format!("{path}.{name}"), &missing, &format!("{what}s"), errors);
    }
    if rule["clusterScope"] == true && list(rule, "namespaces").is_empty() {
        return;
    }
    let path = format!("{path}.namespaces");
    let missing = "resource rules that are not cluster scoped must supply at least one namespace";
    for (index, name) in
        named_items(&rule["namespaces"], &path, missing, "namespaces", errors).into_iter().enumerate()
    {
        let intro = "each member of this list must be '*' or a DNS-1123 label; ";
        let complaints = is_dns1123_label(name).into_iter().map(|why| format!("{intro}{why}")).collect();
        errors.extend(field::invalid_all(&format!("{path}[{index}]"), name, complaints));
    }
}

fn validate_verbs(rule: &Value, path: &str, errors: &mut Vec<StatusCause>) {
    let path = format!("{path}.verbs");
    let verbs = named_items(&rule["verbs"], &path, "verbs must contain at least one value", "verbs", errors);
    if verbs.iter().any(|verb| !VERBS.contains(verb)) {
        errors.push(field::not_supported(path, &rule["verbs"], &VERBS));
    }
}

/// Checks that a list is not empty, and that `*` stands alone. Returns its items unless it has `*`.
fn named_items<'a>(
    list: &'a Value,
    path: &str,
    missing: &str,
    what: &str,
    errors: &mut Vec<StatusCause>,
) -> Vec<&'a str> {
    let names: Vec<&str> = items_of(Some(list)).iter().filter_map(Value::as_str).collect();
    if names.is_empty() {
        errors.push(field::required(path, missing));
    }
    if !names.contains(&"*") {
        return names;
    }
    if names.len() > 1 {
        errors.push(field::invalid(path, list, &format!("if '*' is present, must not specify other {what}")));
    }
    Vec::new()
}

fn url_error(url: &str) -> Option<&'static str> {
    Some(match url {
        "" => "must not be empty",
        _ if !url.starts_with('/') => "must start with slash",
        _ if url.contains(' ') => "must not contain white-space",
        _ if url.contains("//") => "must not contain double slash",
        _ if url.strip_suffix("/*").unwrap_or(url).contains('*') => "wildcard can only do suffix matching",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(rule: Value, expected: &[&str]) {
        let mut errors = Vec::new();
        validate(&rule, "r", &mut errors);
        assert_eq!(errors.iter().map(|error| error.field.as_str()).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_rule_needs_subjects_and_requests() {
        check(json!({}), &["r.subjects", "r"]);
        let subjects = json!([
            {"kind": "Robot"}, {"kind": "User", "group": {"name": "a"}},
            {"kind": "ServiceAccount", "serviceAccount": {"name": "*"}},
        ]);
        check(
            json!({"subjects": subjects, "nonResourceRules": [{"verbs": ["get"], "nonResourceURLs": ["/a/*", "/a*"]}]}),
            &[
                "r.subjects[0].kind",
                "r.subjects[1].user",
                "r.subjects[1].group",
                "r.subjects[2].serviceAccount.namespace",
                "r.nonResourceRules[0].nonResourceURLs[1]",
            ],
        );
    }

    #[test]
    fn a_resource_rule_needs_a_scope_and_known_verbs() {
        let subjects = json!([{"kind": "User", "user": {"name": "ana"}}]);
        let rule = json!({"verbs": ["read"], "apiGroups": ["*", "apps"], "resources": ["*"]});
        check(
            json!({"subjects": subjects, "resourceRules": [rule]}),
            &["r.resourceRules[0].verbs", "r.resourceRules[0].apiGroups", "r.resourceRules[0].namespaces"],
        );
    }
}
