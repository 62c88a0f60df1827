//! The RBAC authorizer, which reads roles and bindings from the watch caches.
//! Counterpart: `plugin/pkg/auth/authorizer/rbac`, `pkg/registry/rbac/validation`.
//!
//! For a ClusterRole with an aggregation rule, the `rules` field counts; a controller fills it in.

use std::sync::Arc;

use labkit_api::json::{items_of, list, text, texts};
use labkit_api::{Object, UserInfo};
use labkit_kinds::groups::rbac::{cluster_role_bindings, cluster_roles, role_bindings, roles};
use serde_json::Value;

use super::{Attributes, Decision, non_resource_url_matches};
use crate::auth::authn::service_account::user_name;
use crate::registry::Registry;

/// Allows the request if a rule of the user's roles covers it.
pub(crate) fn authorize(registry: &Registry, attributes: &Attributes) -> Decision {
    let mut allowed = None;
    let errors = visit_rules(registry, &attributes.user, &attributes.namespace, |source, rule| {
        if rule_allows(rule, attributes) {
            allowed = Some(source());
        }
        allowed.is_none()
    });
    match allowed {
        Some(source) => Decision::Allow(format!("RBAC: allowed by {source}")),
        None if errors.is_empty() => Decision::NoOpinion(String::new()),
        None => Decision::NoOpinion(match errors.as_slice() {
            [one] => format!("RBAC: {one}"),
            many => format!("RBAC: [{}]", many.join(", ")),
        }),
    }
}

/// Returns the user's rules in a namespace, and errors for roles that do not exist. Rules can occur more than once.
pub(crate) fn rules_of(registry: &Registry, user: &UserInfo, namespace: &str) -> (Vec<Value>, Vec<String>) {
    let mut rules = Vec::new();
    let errors = visit_rules(registry, user, namespace, |_, rule| {
        rules.push(rule.clone());
        true
    });
    (rules, errors)
}

/// Calls `see` for each rule of the user until it returns false. Returns errors for roles that do not exist.
fn visit_rules(
    registry: &Registry,
    user: &UserInfo,
    namespace: &str,
    mut see: impl FnMut(&dyn Fn() -> String, &Value) -> bool,
) -> Vec<String> {
    let mut errors = Vec::new();
    for binding in bindings_in(registry, namespace) {
        let binding = &*binding;
        let Some(subject) = subject_of(binding, user) else { continue };
        let rules = match rules_of_role(registry, binding) {
            Ok(rules) => rules,
            Err(error) => {
                errors.push(error);
                continue;
            }
        };
        let source = || describe(binding, subject);
        if rules.iter().any(|rule| !see(&source, rule)) {
            break;
        }
    }
    errors
}

/// Returns the ClusterRoleBindings, and the RoleBindings of a namespace.
pub(crate) fn bindings_in(registry: &Registry, namespace: &str) -> Vec<Arc<Object>> {
    let (cluster_bindings, ..) = registry.cache(&cluster_role_bindings::KIND).snapshot("");
    let bindings = match namespace {
        "" => Vec::new(),
        namespace => registry.cache(&role_bindings::KIND).snapshot(&format!("{namespace}/")).0,
    };
    cluster_bindings.iter().chain(&bindings).map(|entry| entry.object()).collect()
}

/// Describes a binding in the reason of a decision, such as `ClusterRoleBinding "cluster-admin" of ClusterRole
/// "cluster-admin" to Group "admins"`.
fn describe(binding: &Object, subject: &Value) -> String {
    let meta = &binding.metadata;
    let name = match meta.namespace.as_str() {
        "" => meta.name.clone(),
        namespace => format!("{}/{namespace}", meta.name),
    };
    let who = match text(subject, "kind") {
        "ServiceAccount" => format!("{}/{}", text(subject, "name"), text(subject, "namespace")),
        _ => text(subject, "name").to_owned(),
    };
    let role = |field: &str| binding.str_at(&["roleRef", field]).unwrap_or_default();
    format!(
        "{} {name:?} of {} {:?} to {} {who:?}",
        binding.kind,
        role("kind"),
        role("name"),
        text(subject, "kind")
    )
}

/// Returns the subject of the binding that matches the user.
pub(crate) fn subject_of<'a>(binding: &'a Object, user: &UserInfo) -> Option<&'a Value> {
    let subjects = binding.rest.get("subjects").and_then(Value::as_array)?;
    subjects.iter().find(|subject| match text(subject, "kind") {
        "User" => text(subject, "name") == user.name,
        "Group" => user.groups.iter().any(|group| group == text(subject, "name")),
        "ServiceAccount" => {
            let namespace = match text(subject, "namespace") {
                "" => &binding.metadata.namespace,
                namespace => namespace,
            };
            user.name == user_name(namespace, text(subject, "name"))
        }
        _ => false,
    })
}

/// Returns the rules of the role that a binding refers to.
pub(crate) fn rules_of_role(registry: &Registry, binding: &Object) -> Result<Vec<Value>, String> {
    let name = binding.str_at(&["roleRef", "name"]).unwrap_or_default();
    if binding.str_at(&["roleRef", "kind"]) == Some("Role") {
        let key = format!("{}/{name}", binding.metadata.namespace);
        let role = registry.cache(&roles::KIND).get(&key);
        let role = role.ok_or_else(|| format!("role.rbac.authorization.k8s.io {name:?} not found"))?;
        return Ok(rules_in_role(&role.object()));
    }
    let role = registry.cache(&cluster_roles::KIND).get(name);
    let role = role.ok_or_else(|| format!("clusterrole.rbac.authorization.k8s.io {name:?} not found"))?;
    Ok(rules_in_role(&role.object()))
}

pub(crate) fn rules_in_role(role: &Object) -> Vec<Value> {
    items_of(role.rest.get("rules")).to_vec()
}

pub(crate) fn rule_allows(rule: &Value, attributes: &Attributes) -> bool {
    if !list_matches(rule, "verbs", &attributes.verb) {
        return false;
    }
    if let Some(path) = &attributes.path {
        return texts(rule, "nonResourceURLs").any(|url| non_resource_url_matches(url, path));
    }
    let resource_names = list(rule, "resourceNames");
    list_matches(rule, "apiGroups", &attributes.group)
        && resource_matches(rule, &attributes.resource, &attributes.subresource)
        && (resource_names.is_empty() || resource_names.iter().any(|name| *name == *attributes.name))
}

/// Whether the list contains the value or `*`.
pub(crate) fn list_matches(rule: &Value, field: &str, wanted: &str) -> bool {
    texts(rule, field).any(|name| name == "*" || name == wanted)
}

/// Whether the rule covers a resource. Its entries have the forms `*`, `pods`, `pods/log` and `*/log`.
pub(crate) fn resource_matches(rule: &Value, resource: &str, subresource: &str) -> bool {
    texts(rule, "resources").any(|named| match named.split_once('/') {
        _ if named == "*" => true,
        None => named == resource && subresource.is_empty(),
        Some((of, sub)) => sub == subresource && !subresource.is_empty() && (of == "*" || of == resource),
    })
}
