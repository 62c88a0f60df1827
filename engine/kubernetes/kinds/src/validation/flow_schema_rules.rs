//! Validation of the rules of a FlowSchema. Counterpart: `pkg/apis/flowcontrol/validation`.

use k8s_openapi::api::flowcontrol::v1;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};

use super::cursor::{Field, Place, fields};

const VERBS: [&str; 9] =
    ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

pub(crate) fn validate(rule: Field<v1::PolicyRulesWithSubjects>) {
    fields!(rule: v1::PolicyRulesWithSubjects { subjects, resource_rules, non_resource_rules });
    subjects.require_with("subjects must contain at least one value").each(subject);
    rule.required_if(
        resource_rules.is_empty() && non_resource_rules.is_empty(),
        "at least one of resourceRules and nonResourceRules has to be non-empty",
    );
    resource_rules.each(resource_rule);
    for rule in non_resource_rules.items() {
        fields!(rule: v1::NonResourcePolicyRule { verbs, non_resource_urls });
        known_verbs(verbs);
        let missing = "nonResourceURLs must contain at least one value";
        named_items(non_resource_urls, missing, "non-resource URLs").each(|url| _ = url.check(is_url));
    }
}

fn subject(subject: Field<v1::Subject>) {
    fields!(subject: v1::Subject { kind, service_account, user, group });
    let members: [(&str, &str, Place<'_>); 3] = [
        ("ServiceAccount", "serviceAccount", *service_account),
        ("User", "user", *user),
        ("Group", "group", *group),
    ];
    let Some((_, own, member)) = members.iter().find(|member| kind.is(member.0)) else {
        return kind.unsupported(&["Group", "ServiceAccount", "User"]);
    };
    member
        .required_if(!member.is_set(), &format!("{own} is required when subject kind is '{}'", kind.text()));
    match kind.text() {
        _ if !member.is_set() => {}
        "User" => {
            fields!(user: v1::UserSubject { name });
            name.require();
        }
        "Group" => {
            fields!(group: v1::GroupSubject { name });
            name.require();
        }
        _ => {
            fields!(service_account: v1::ServiceAccountSubject { name, namespace });
            if !name.is("*") {
                name.require().check(is_dns1123_subdomain);
            }
            namespace.require_with("must specify namespace for service account").check(is_dns1123_label);
        }
    }
    for (kind, other, member) in members.iter().filter(|member| member.1 != *own) {
        member.forbidden_if_set(&format!("{other} is forbidden when subject kind is not '{kind}'"));
    }
}

fn resource_rule(rule: Field<v1::ResourcePolicyRule>) {
    fields!(rule: v1::ResourcePolicyRule { verbs, api_groups, resources, cluster_scope, namespaces });
    known_verbs(verbs);
    named_items(api_groups, "resource rules must supply at least one api group", "api groups");
    named_items(resources, "resource rules must supply at least one resource", "resources");
    if cluster_scope.is_true() && namespaces.is_empty() {
        return;
    }
    let missing = "resource rules that are not cluster scoped must supply at least one namespace";
    for name in named_items(namespaces, missing, "namespaces").items() {
        for why in is_dns1123_label(name.text()) {
            name.invalid(&format!("each member of this list must be '*' or a DNS-1123 label; {why}"));
        }
    }
}

fn known_verbs(verbs: Field<Vec<String>>) {
    let named = named_items(verbs, "verbs must contain at least one value", "verbs");
    if named.texts().iter().any(|verb| !VERBS.contains(verb)) {
        verbs.unsupported(&VERBS);
    }
}

/// Checks that a list is not empty, and that `*` stands alone. Checks that follow skip a list with `*`.
fn named_items<'a>(list: Field<'a, Vec<String>>, missing: &str, what: &str) -> Field<'a, Vec<String>> {
    if !list.require_with(missing).texts().contains(&"*") {
        return list;
    }
    list.invalid_if(list.len() > 1, &format!("if '*' is present, must not specify other {what}"));
    list.with_value(&serde_json::Value::Null)
}

fn is_url(url: &str) -> Vec<String> {
    let why = match url {
        "" => "must not be empty",
        _ if !url.starts_with('/') => "must start with slash",
        _ if url.contains(' ') => "must not contain white-space",
        _ if url.contains("//") => "must not contain double slash",
        _ if url.strip_suffix("/*").unwrap_or(url).contains('*') => "wildcard can only do suffix matching",
        _ => return Vec::new(),
    };
    vec![why.to_owned()]
}
