//! Proposes who may do what.

use labkit_api::Scope;
use labkit_api::json::Json;
use labkit_lint::demands::Demands;
use labkit_lint::effect::{Effect, is_same, written};
use labkit_notation::objects::built_in_kind;
use labkit_text::text;
use serde_json::{Value, json};

use super::{Goal, Role};
use crate::bench::Bench;

/// A namespace that does not exist has no bindings, so only one for the whole cluster grants a permission there.
const OTHER_NAMESPACE: &str = "anywhere";

/// Maximum number of permissions that are tried for one binding.
const PERMISSIONS_MAX: usize = 8;

/// The usual built-in roles have too many rules to list. Each is told by a permission that it has, and by one that only
/// the next stronger role has.
const BUILT_IN_ROLES: [(&str, [(&str, &str); 2]); 3] = [
    ("view", [("list", "pods"), ("get", "secrets")]),
    ("edit", [("create", "deployments"), ("create", "rolebindings")]),
    ("admin", [("create", "rolebindings"), ("create", "resourcequotas")]),
];

#[derive(Clone, Copy)]
struct Grant<'a> {
    binding: &'a Value,
    role: &'a Value,
}

pub(super) fn propose(bench: &Bench, effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let bindings = effect
        .after
        .iter()
        .filter(|object| object["kind"].text().ends_with("RoleBinding") && written(object).is_some());
    let grants = Vec::from_iter(bindings.filter_map(|binding| {
        let role = effect.find(
            binding["roleRef"]["kind"].text(),
            binding.namespace(),
            binding["roleRef"]["name"].text(),
        )?;
        Some(Grant { binding, role })
    }));
    let is_changed = |object: &Value| effect.changes.iter().any(|change| is_same(&change.after, object));
    let mut goals = Vec::new();
    for grant in grants.iter().filter(|grant| is_changed(grant.binding) || is_changed(grant.role)) {
        for subject in grant.binding["subjects"].items() {
            let (name, user) =
                (subject["name"].text().trim_start_matches("system:"), user(subject, grant.binding));
            goals.extend(grant.requests().into_iter().map(|request| can(bench, name, &user, request)));
            goals.extend(nothing_more(name, &user, &grants, demands));
        }
    }
    // An account that gets no permissions must not have any.
    for account in effect
        .changes
        .iter()
        .filter(|change| change.is_creation() && change.kind() == "ServiceAccount" && demands.restrict())
    {
        let subject = json!({"kind": "ServiceAccount", "name": account.after.name()});
        goals.extend(nothing_more(account.after.name(), &user(&subject, &account.after), &grants, demands));
    }
    goals
}

fn can(bench: &Bench, name: &str, user: &Value, request: Value) -> Goal {
    let is_denied = request["is"] == false;
    let verb = request["verb"].text().split(',').next().unwrap_or_default();
    let resource = request["resource"].text().split('.').next().unwrap_or_default();
    let id = format!(
        "{name}-{}-{verb}-{resource}-{}-{}",
        if is_denied { "cannot" } else { "can" },
        request["subresource"].text(),
        request["name"].text()
    );
    let role = if is_denied { Role::Guard } else { Role::Outcome };
    let mut check = json!({"can": joined(user.clone(), &request)});
    if request["namespace"] == OTHER_NAMESPACE {
        let verbs = request["verb"].text().replace(',', ", ");
        check["title"] = bench.title_of(&text!("{name} may {verbs} {resource} in every namespace"));
    }
    Goal { role, ..Goal::new(&id, check) }
}

/// Returns `None` if a built-in role applies to the whole cluster, because then nothing limits it.
fn nothing_more(name: &str, wanted: &Value, grants: &[Grant<'_>], demands: &Demands) -> Option<Goal> {
    let mut rules = Vec::new();
    for Grant { binding, role } in grants {
        if !binding["subjects"].items().iter().any(|subject| user(subject, binding) == *wanted) {
            continue;
        }
        match written(role) {
            Some(_) => rules.extend(permissions(binding, role).into_iter().map(as_rule)),
            None => rules.push(json!({"namespace": binding["metadata"].get("namespace")?})),
        }
    }
    let check = json!({"canOnly": joined(wanted.clone(), &json!({"rules": rules}))});
    Some(Goal {
        role: Role::Guard,
        is_unsaid: !demands.restrict(),
        ..Goal::new(&format!("{name}-nothing-more"), check)
    })
}

impl Grant<'_> {
    /// The requests that show what is granted.
    fn requests(self) -> Vec<Value> {
        let built_in = BUILT_IN_ROLES
            .iter()
            .find(|(name, _)| self.role["kind"] == "ClusterRole" && self.role.name() == *name);
        let Some((_, [allowed, denied])) = built_in else {
            return permissions(self.binding, self.role)
                .into_iter()
                .take(PERMISSIONS_MAX)
                .map(as_request)
                .collect();
        };
        let request = |(verb, resource): &(&str, &str)| {
            let namespace =
                self.binding["metadata"].get("namespace").map(|namespace| json!({"namespace": namespace}));
            joined(json!({"verb": verb, "resource": resource}), &namespace.unwrap_or_default())
        };
        vec![as_request(request(allowed)), joined(request(denied), &json!({"is": false}))]
    }
}

fn joined(mut first: Value, second: &Value) -> Value {
    second.as_object().into_iter().flatten().for_each(|(key, value)| first[key] = value.clone());
    first
}

fn user(subject: &Value, binding: &Value) -> Value {
    let name = subject["name"].text();
    match subject["kind"].text() {
        "ServiceAccount" => {
            json!({"as": format!("system:serviceaccount:{}:{name}", subject["namespace"].as_str().unwrap_or(binding.namespace()))})
        }
        "Group" if let Some(namespace) = name.strip_prefix("system:serviceaccounts:") => {
            json!({"as": format!("system:serviceaccount:{namespace}:default")})
        }
        "Group" => json!({"as": format!("member-of-{name}"), "groups": [name]}),
        _ => json!({"as": name}),
    }
}

/// One permission for each resource, and for each name if the rule has some.
fn permissions(binding: &Value, role: &Value) -> Vec<Value> {
    let mut permissions = Vec::new();
    for rule in role["rules"].items() {
        let verbs = Vec::from_iter(rule["verbs"].items().iter().map(Json::text)).join(",");
        let names = if rule["resourceNames"].items().is_empty() {
            &[Value::Null][..]
        } else {
            rule["resourceNames"].items()
        };
        for resource in rule["resources"].items().iter().map(Json::text) {
            let (plural, subresource) =
                resource.split_once('/').map_or((resource, None), |(plural, part)| (plural, Some(part)));
            let groups = Vec::from_iter(rule["apiGroups"].items().iter().map(Json::text));
            let built_in = built_in_kind(plural)
                .map(|kind| kind.group)
                .filter(|group| groups.contains(group) || groups == ["*"]);
            let resource = match built_in.or(groups.first().copied()) {
                None | Some("" | "*") => plural.to_owned(),
                Some(group) => format!("{plural}.{group}"),
            };
            for name in names {
                let namespace = binding["metadata"].get("namespace");
                let mut permission = json!({"verb": verbs, "resource": resource, "subresource": subresource, "namespace": namespace, "name": name});
                permission
                    .as_object_mut()
                    .into_iter()
                    .for_each(|fields| fields.retain(|_, field| !field.is_null()));
                permissions.push(permission);
            }
        }
    }
    permissions
}

fn as_request(mut permission: Value) -> Value {
    let is_namespaced =
        built_in_kind(permission["resource"].text()).is_some_and(|kind| kind.scope == Scope::Namespaced);
    match permission["namespace"].as_str() {
        Some("default") => drop(permission.remove("namespace")),
        None if is_namespaced => permission["namespace"] = OTHER_NAMESPACE.into(),
        _ => {}
    }
    permission
}

fn as_rule(mut permission: Value) -> Value {
    if let Some(subresource) = permission.remove("subresource") {
        permission["resource"] = format!("{}/{}", permission["resource"].text(), subresource.text()).into();
    }
    permission
}
