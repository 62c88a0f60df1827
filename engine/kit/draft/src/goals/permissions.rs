//! Proposes goals for RBAC: the permissions that a user has and lacks, whichever roles and bindings grant them.

use k8s_openapi::api::rbac::v1::{PolicyRule, Subject};
use labkit_api::Scope;
use labkit_notation::objects::built_in_kind;
use labkit_text::{Text, text};
use serde::Serialize;
use serde_json::{Value, json};

use super::{Goal, GoalKind, SolvedTask};
use crate::names::slug;
use crate::objects::{Object, Origin, find};

/// A namespace that does not exist has no bindings, so only one for the whole cluster grants a permission there.
const OTHER_NAMESPACE: &str = "anywhere";

/// The usual built-in roles have too many rules to list, so two permissions identify each.
const BUILT_IN_ROLES: [BuiltInRole; 3] = [
    BuiltInRole {
        name: "view",
        allows: Access { verb: "list", resource: "pods" },
        denies: Access { verb: "get", resource: "secrets" },
    },
    BuiltInRole {
        name: "edit",
        allows: Access { verb: "create", resource: "deployments" },
        denies: Access { verb: "create", resource: "rolebindings" },
    },
    BuiltInRole {
        name: "admin",
        allows: Access { verb: "create", resource: "rolebindings" },
        denies: Access { verb: "create", resource: "resourcequotas" },
    },
];

/// Each of these shows a user the content of an object, so a role with one of them may have all.
const READING_VERBS: [&str; 3] = ["get", "list", "watch"];

struct BuiltInRole {
    name: &'static str,
    allows: Access,
    /// A permission that only the next stronger role has.
    denies: Access,
}

#[derive(Clone, Copy)]
struct Access {
    verb: &'static str,
    resource: &'static str,
}

/// What one binding grants one user.
struct Grant<'a> {
    user: User,
    binding: &'a Object,
    role_name: String,
    /// `None` for a built-in role.
    role: Option<&'a Object>,
    /// `None` for the whole cluster.
    namespace: Option<String>,
}

/// The subject of a binding, as the checks `can` and `canOnly` name it.
#[derive(Debug, Clone, PartialEq, Serialize)]
struct User {
    #[serde(rename = "as")]
    name: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    groups: Vec<String>,
    #[serde(skip)]
    title: String,
    #[serde(skip)]
    id: String,
}

#[derive(Debug, Clone, Default, Serialize)]
struct Permission {
    verb: String,
    resource: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    subresource: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    namespace: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
}

/// The fields of the check `can`.
#[derive(Serialize)]
struct Request<'a> {
    #[serde(flatten)]
    user: &'a User,
    #[serde(flatten)]
    permission: Permission,
}

pub(super) fn propose(task: SolvedTask<'_>) -> Vec<Goal> {
    let grants = grants(task.objects);
    let is_written = |grant: &&Grant<'_>| {
        grant.binding.origin != Origin::Given || grant.role.is_some_and(|role| role.origin != Origin::Given)
    };
    let mut goals = Vec::new();
    for grant in grants.iter().filter(is_written) {
        goals.extend(grant.allowed().into_iter().map(|permission| grant.can(permission)));
        if task.is_lenient() {
            goals.extend(grant.allowed().iter().flat_map(|permission| grant.each_verb(permission)));
        }
        goals.extend(grant.denied());
        goals.extend(nothing_more(grant, &grants));
    }
    goals
}

/// Returns one grant for each subject of each binding.
fn grants(objects: &[Object]) -> Vec<Grant<'_>> {
    let mut grants = Vec::new();
    for binding in objects {
        let Some((role_ref, subjects)) = binding.stored.binding() else { continue };
        let role = find(objects, &role_ref.kind, &binding.namespace, &role_ref.name);
        for subject in subjects {
            let namespace = subject.namespace.as_deref().unwrap_or(&binding.namespace);
            let account = find(objects, &subject.kind, namespace, &subject.name);
            // A binding in the namespace of its account moves with it, if students may choose that namespace.
            let place = match account {
                Some(account) if account.namespace == binding.namespace => account.namespace_in_checks(),
                _ => binding.namespace.clone(),
            };
            grants.push(Grant {
                user: user(subject, namespace, account),
                binding,
                role_name: role_ref.name.clone(),
                role,
                namespace: (!place.is_empty()).then_some(place),
            });
        }
    }
    grants
}

fn user(subject: &Subject, namespace: &str, account: Option<&Object>) -> User {
    let name = &subject.name;
    let mut user = User {
        name: name.clone(),
        groups: Vec::new(),
        title: format!("{} {name}", subject.kind),
        id: slug(name),
    };
    if let Some(account) = account {
        user.name =
            format!("system:serviceaccount:{}:{}", account.namespace_in_checks(), account.name_in_checks());
        user.id.clone_from(&account.id);
        user.title = account.title();
    } else if subject.kind == "ServiceAccount" {
        user.name = format!("system:serviceaccount:{namespace}:{name}");
    } else if subject.kind == "Group" {
        user.name = format!("member-of-{}", user.id);
        user.groups.push(name.clone());
    }
    user
}

impl Grant<'_> {
    /// Proposes that the user has a permission.
    fn can(&self, permission: Permission) -> Goal {
        let title = text!("{user} has the required permissions", user = self.user.title);
        let mut goal = self.goal("can", title, json!({"can": self.request(permission)}));
        goal = goal.replacing(self.binding, "/subjects").replacing(self.binding, "/roleRef");
        match self.role {
            Some(role) => goal.replacing(role, "/rules"),
            None => goal,
        }
    }

    /// Returns a fact for each verb of a permission, because a task may ask for fewer than the solution grants.
    fn each_verb(&self, permission: &Permission) -> Vec<Goal> {
        let fact = |verb: &str| {
            let resource =
                [Some(&permission.resource), permission.subresource.as_ref(), permission.name.as_ref()];
            let action =
                format!("{verb} {}", Vec::from_iter(resource.into_iter().flatten().cloned()).join("/"));
            let title = text!("{user} may {action}", user = self.user.title);
            let request = self.request(Permission { verb: verb.to_owned(), ..permission.clone() });
            let goal =
                self.goal(&format!("may-{}", action.replace('*', "all")), title, json!({"can": request}));
            Goal { kind: GoalKind::Fields, ..goal.into_fact() }
        };
        permission.verb.split(',').map(fact).collect()
    }

    /// Proposes a condition that keeps the user from having too many permissions.
    fn limit(&self, condition: Value) -> Goal {
        self.goal("nothing-more", text!("{user} has no other permissions", user = self.user.title), condition)
            .into_guard()
    }

    fn goal(&self, aspect: &str, title: Text, condition: Value) -> Goal {
        let goal = Goal::without_subject(&format!("{}-{aspect}", self.user.id), title, condition);
        Goal { subject: self.binding.id.clone(), ..goal }
    }

    fn request(&self, mut permission: Permission) -> Value {
        let is_namespaced =
            built_in_kind(&permission.resource).is_some_and(|kind| kind.scope == Scope::Namespaced);
        if permission.namespace.is_none() && is_namespaced {
            permission.namespace = Some(OTHER_NAMESPACE.to_owned());
        }
        json!(Request { user: &self.user, permission })
    }

    /// Returns the permissions of the role. Of a built-in role, it returns only the one that identifies it.
    fn allowed(&self) -> Vec<Permission> {
        let Some(role) = self.role else {
            return self.built_in_role().map(|role| self.permission(role.allows)).into_iter().collect();
        };
        role.stored.policy_rules().iter().flat_map(|rule| self.of_rule(rule)).collect()
    }

    /// For a built-in role, proposes that the user lacks a permission of the next stronger one.
    fn denied(&self) -> Option<Goal> {
        let mut request = self.request(self.permission(self.built_in_role()?.denies));
        request["is"] = json!(false);
        Some(self.limit(json!({"can": request})))
    }

    fn built_in_role(&self) -> Option<&'static BuiltInRole> {
        if self.role.is_some() {
            return None;
        }
        BUILT_IN_ROLES.iter().find(|role| role.name == self.role_name)
    }

    fn permission(&self, Access { verb, resource }: Access) -> Permission {
        Permission {
            verb: verb.to_owned(),
            resource: resource.to_owned(),
            namespace: self.namespace.clone(),
            ..Permission::default()
        }
    }

    /// One permission for each resource, and for each name if the rule has some.
    fn of_rule(&self, rule: &PolicyRule) -> Vec<Permission> {
        let mut names: Vec<Option<String>> =
            rule.resource_names.iter().flatten().cloned().map(Some).collect();
        if names.is_empty() {
            names.push(None);
        }
        let mut permissions = Vec::new();
        for resource in rule.resources.iter().chain(&rule.non_resource_urls).flatten() {
            let (plural, subresource) = match resource.split_once('/') {
                Some((plural, subresource)) if !plural.is_empty() => (plural, Some(subresource.to_owned())),
                _ => (resource.as_str(), None),
            };
            permissions.extend(names.iter().map(|name| Permission {
                verb: rule.verbs.join(","),
                resource: with_group(plural, rule.api_groups.as_deref().unwrap_or_default()),
                subresource: subresource.clone(),
                namespace: self.namespace.clone(),
                name: name.clone(),
            }));
        }
        permissions
    }
}

/// Qualifies a resource with its API group among those of a rule: `deployments.apps`.
fn with_group(plural: &str, groups: &[String]) -> String {
    let is_listed = |group: &&str| groups.iter().any(|listed| listed == group || listed == "*");
    let built_in = built_in_kind(plural).map(|kind| kind.group).filter(is_listed);
    match built_in.or(groups.first().map(String::as_str)) {
        None | Some("" | "*") => plural.to_owned(),
        Some(group) => format!("{plural}.{group}"),
    }
}

/// Proposes that the user has only the permissions of all its grants.
///
/// Returns `None` if a built-in role applies to the whole cluster, because then nothing limits the user.
fn nothing_more(grant: &Grant<'_>, grants: &[Grant<'_>]) -> Option<Goal> {
    let mut rules = Vec::new();
    for other in grants.iter().filter(|other| other.user == grant.user) {
        if other.role.is_none() {
            rules.push(json!({"namespace": other.namespace.as_ref()?}));
            continue;
        }
        for mut permission in other.allowed() {
            if let Some(subresource) = permission.subresource.take() {
                permission.resource = format!("{}/{subresource}", permission.resource);
            }
            if permission.verb.split(',').any(|verb| READING_VERBS.contains(&verb)) {
                let writing = permission.verb.split(',').filter(|verb| !READING_VERBS.contains(verb));
                permission.verb = READING_VERBS.into_iter().chain(writing).collect::<Vec<_>>().join(",");
            }
            rules.push(json!(permission));
        }
    }
    let mut can_only = json!(grant.user);
    can_only["rules"] = rules.into();
    Some(grant.limit(json!({"canOnly": can_only})))
}
