//! Privilege escalation check: users can grant only permissions that they hold themselves.
//! Counterpart: `pkg/registry/rbac/escalation_check.go`, `validation.ConfirmNoEscalation`.

use std::collections::BTreeMap;

use labkit_api::json::{list, string_list, texts};
use labkit_api::{Object, Status, UserInfo};
use labkit_kinds::groups::rbac::{cluster_role_bindings, cluster_roles, role_bindings, roles};
use labkit_kinds::kind::Kind;
use serde_json::{Value, json};

use super::rbac::{list_matches, resource_matches, rules_in_role, rules_of, rules_of_role};
use super::{Attributes, Decision, non_resource_url_matches};
use crate::auth::access_control::AccessControl;

/// Returns 403 for a role or binding that grants more permissions than the user has, unless the user has the verb
/// `escalate` or `bind`.
pub(crate) async fn check(
    access: &AccessControl,
    user: &UserInfo,
    kind: &'static Kind,
    object: &Object,
) -> Result<(), Status> {
    let is = |other: &'static Kind| std::ptr::eq(kind, other);
    let (is_role, is_binding) = (
        is(&roles::KIND) || is(&cluster_roles::KIND),
        is(&role_bindings::KIND) || is(&cluster_role_bindings::KIND),
    );
    if !(is_role || is_binding)
        || !access.has_rbac()
        || user.groups.iter().any(|group| group == "system:masters")
    {
        return Ok(());
    }
    let (verb, resource, name) = if is_role {
        ("escalate", kind.plural, object.metadata.name.as_str())
    } else {
        let of_role = object.str_at(&["roleRef", "kind"]) == Some("Role");
        (
            "bind",
            if of_role { "roles" } else { "clusterroles" },
            object.str_at(&["roleRef", "name"]).unwrap_or_default(),
        )
    };
    let namespace = object.metadata.namespace.as_str();
    let may = Attributes {
        user: user.clone(),
        verb: verb.to_owned(),
        group: kind.group.to_owned(),
        resource: resource.to_owned(),
        namespace: namespace.to_owned(),
        name: name.to_owned(),
        version: kind.version.to_owned(),
        ..Attributes::default()
    };
    if matches!(access.decide(&may).await, Decision::Allow(_)) {
        return Ok(());
    }
    let forbidden = |why: &str| Err(Status::forbidden(&kind.resource(), &object.metadata.name, why));
    let granted = if is_role {
        rules_in_role(object)
    } else {
        match rules_of_role(&access.registry, object) {
            Ok(rules) => rules,
            Err(error) => return forbidden(&error),
        }
    };
    let (held, _) = rules_of(&access.registry, user, namespace);
    let missing = uncovered_permissions(&granted, &held);
    if missing.is_empty() {
        // An aggregated role can collect the rules of any other role.
        let selectors = object.at(&["aggregationRule", "clusterRoleSelectors"]).and_then(Value::as_array);
        let everything = [
            json!({"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]}),
            json!({"verbs": ["*"], "nonResourceURLs": ["*"]}),
        ];
        if selectors.is_some_and(|all| !all.is_empty())
            && !uncovered_permissions(&everything, &held).is_empty()
        {
            return forbidden("must have cluster-admin privileges to use the aggregationRule");
        }
        return Ok(());
    }
    let groups: Vec<String> =
        user.groups.iter().map(|group| labkit_kinds::validation::field::quoted(group)).collect();
    forbidden(&format!(
        "user {:?} (groups=[{}]) is attempting to grant RBAC permissions not currently held:\n{}",
        user.name,
        groups.join(" "),
        missing.join("\n")
    ))
}

/// Returns the granted permissions that no held rule covers, formatted for the error message.
pub(crate) fn uncovered_permissions(granted: &[Value], held: &[Value]) -> Vec<String> {
    let mut verbs_of: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for part in granted.iter().flat_map(permissions_of) {
        if held.iter().any(|rule| covers(rule, &part)) {
            continue;
        }
        let shown = match &part.url {
            Some(url) => format!("NonResourceURLs:[{url:?}]"),
            None => {
                let names =
                    part.name.as_ref().map(|name| format!(", ResourceNames:[{name:?}]")).unwrap_or_default();
                format!("APIGroups:[{:?}], Resources:[{:?}]{names}", part.group, part.resource)
            }
        };
        verbs_of.entry(shown).or_default().push(format!("{:?}", part.verb));
    }
    verbs_of.into_iter().map(|(what, verbs)| format!("{{{what}, Verbs:[{}]}}", verbs.join(" "))).collect()
}

/// A single permission: one verb on one resource or URL.
struct Permission {
    verb: String,
    group: String,
    resource: String,
    name: Option<String>,
    url: Option<String>,
}

fn permissions_of(rule: &Value) -> Vec<Permission> {
    let names: Vec<Option<String>> = match string_list(rule, "resourceNames") {
        none if none.is_empty() => vec![None],
        names => names.into_iter().map(Some).collect(),
    };
    let mut parts = Vec::new();
    for verb in string_list(rule, "verbs") {
        for url in string_list(rule, "nonResourceURLs") {
            let (group, resource) = (String::new(), String::new());
            parts.push(Permission { verb: verb.clone(), group, resource, name: None, url: Some(url) });
        }
        for group in string_list(rule, "apiGroups") {
            for resource in string_list(rule, "resources") {
                for name in &names {
                    let (verb, group) = (verb.clone(), group.clone());
                    parts.push(Permission {
                        verb,
                        group,
                        resource: resource.clone(),
                        name: name.clone(),
                        url: None,
                    });
                }
            }
        }
    }
    parts
}

fn covers(rule: &Value, part: &Permission) -> bool {
    if !list_matches(rule, "verbs", &part.verb) {
        return false;
    }
    if let Some(url) = &part.url {
        return texts(rule, "nonResourceURLs").any(|held| non_resource_url_matches(held, url));
    }
    let (resource, subresource) = part.resource.split_once('/').unwrap_or((&part.resource, ""));
    let own_names = list(rule, "resourceNames");
    list_matches(rule, "apiGroups", &part.group)
        && resource_matches(rule, resource, subresource)
        && (own_names.is_empty() || part.name.as_ref().is_some_and(|name| own_names.contains(&json!(name))))
}
