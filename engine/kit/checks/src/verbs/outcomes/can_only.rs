//! `canOnly`: RBAC grants a user nothing beyond a list of permissions.

use std::sync::Arc;

use futures::future::BoxFuture;
use k8s_openapi::api::rbac::v1::{PolicyRule, RoleRef, Subject};
use labkit_notation::identity::Identity;
use labkit_notation::objects::{ObjectRef, RbacTarget};
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::check_verb::{CheckVerb, Input, Sort};
use crate::verbs::can::{access, groups_of, permission, place_in_grant};

/// `canOnly: {as: jane, rules: [{verb: "get,list", resource: pods, namespace: dev}]}`. What Kubernetes grants every
/// user, such as discovery, does not count.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct CanOnly {
    /// The user, such as bob or system:serviceaccount:shop:robot.
    #[serde(rename = "as")]
    #[schemars(length(min = 1))]
    pub user: String,
    /// The user's groups. By default, a service account has its standard groups, and a user has those in the newest
    /// certificate that the cluster has issued to that user.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// The permissions that the user may have. Use `can` for those that the user must have.
    #[serde(default)]
    pub rules: Vec<Permission>,
}

/// Separate several values with commas. A field that is left out stands for any value.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Permission {
    /// The verbs, such as get or list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verb: Option<String>,
    /// The resources, such as pods, pods/log or deployments.apps. Without an API group, any group is accepted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
    /// The namespaces.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The names of the objects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// The ClusterRoles that Kubernetes binds to all users or all service accounts.
const PUBLIC_ROLES: [&str; 5] = [
    "system:basic-user",
    "system:cluster-trust-bundle-discovery",
    "system:discovery",
    "system:public-info-viewer",
    "system:service-account-issuer-discovery",
];

impl CheckVerb for CanOnly {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move { CheckResult::of_outcome(self.problem(run).await) })
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        place_in_grant(manifest)
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.authorization(at);
        for (index, rule) in self.rules.iter().enumerate() {
            for resource in rule.resource.iter().flat_map(|resources| resources.split(',')) {
                validator.resource(&format!("{at}/rules/{index}/resource"), resource.trim());
            }
        }
    }
}

/// A RoleBinding or a ClusterRoleBinding.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Binding {
    metadata: BindingMetadata,
    role_ref: RoleRef,
    subjects: Option<Vec<Subject>>,
}

#[derive(Deserialize)]
struct BindingMetadata {
    namespace: Option<String>,
}

/// A Role or a ClusterRole.
#[derive(Deserialize)]
struct Role {
    rules: Option<Vec<PolicyRule>>,
}

impl CanOnly {
    /// Returns the finding about the first binding that grants the user too much.
    async fn problem(&self, run: &Run) -> Result<Option<Finding>, Text> {
        let groups = groups_of(run, &self.user, &self.groups);
        let groups = Identity::new(&self.user, groups).user_info().groups.clone();
        for kind in ["RoleBinding", "ClusterRoleBinding"] {
            let all = ObjectRef { kind: kind.into(), all_namespaces: true, ..ObjectRef::default() };
            for object in objects_of(&*run.read(&all).await?) {
                let binding = Binding::deserialize(object).map_err(|error| error.to_string())?;
                if self.is_bound(&binding, &groups)
                    && let Some(finding) =
                        self.excess_of_binding(&binding, ObjectRef::of(object), run).await?
                {
                    return Ok(Some(finding));
                }
            }
        }
        Ok(None)
    }

    /// Whether a binding applies to the user. Those of the [`PUBLIC_ROLES`] do not count.
    fn is_bound(&self, binding: &Binding, groups: &[String]) -> bool {
        let is_user = |Subject { kind, name, namespace, .. }: &Subject| match kind.as_str() {
            "Group" => groups.contains(name),
            "ServiceAccount" => {
                let namespace = namespace.as_ref().or(binding.metadata.namespace.as_ref());
                namespace
                    .is_some_and(|namespace| self.user == format!("system:serviceaccount:{namespace}:{name}"))
            }
            _ => self.user == *name,
        };
        let RoleRef { kind, name, .. } = &binding.role_ref;
        let is_public = kind == "ClusterRole" && PUBLIC_ROLES.contains(&name.as_str());
        !is_public && binding.subjects.iter().flatten().any(is_user)
    }

    /// Returns a finding if the role of a binding has permissions that the list lacks. `name` is that of the binding.
    async fn excess_of_binding(
        &self,
        binding: &Binding,
        name: ObjectRef,
        run: &Run,
    ) -> Result<Option<Finding>, Text> {
        let namespace = binding.metadata.namespace.as_deref();
        let RoleRef { kind, name: role_name, .. } = binding.role_ref.clone();
        let role_namespace = if kind == "Role" { namespace.map(str::to_owned) } else { None };
        let role =
            ObjectRef { kind, name: Some(role_name), namespace: role_namespace, ..ObjectRef::default() };
        // A role that does not exist grants nothing.
        let Ok(Role { rules }) = Role::deserialize(&*run.read(&role).await?) else { return Ok(None) };
        let mut facts: Vec<Fact> =
            rules.iter().flatten().filter_map(|rule| self.excess_of_rule(rule, namespace)).collect();
        if facts.is_empty() {
            return Ok(None);
        }
        facts.insert(0, Fact::new(text!("granted by"), Datum::plain(format!("{name} → {role}"))));
        Ok(Some(
            Finding::about(text!("user {user}", user = self.user), facts)
                .with_command(role.kubectl("describe")),
        ))
    }

    /// States the first permission of a role's rule that the list does not have.
    fn excess_of_rule(&self, rule: &PolicyRule, namespace: Option<&str>) -> Option<Fact> {
        let mut names: Vec<Option<&str>> =
            rule.resource_names.iter().flatten().map(|name| Some(&**name)).collect();
        if names.is_empty() {
            names.push(None);
        }
        let groups = rule.api_groups.as_deref().unwrap_or(&[]);
        let is_allowed = |verb: &str, resource: &str, name: Option<&str>| {
            self.rules.iter().any(|allowed| {
                list_includes(allowed.verb.as_deref(), Some(verb))
                    && allowed.has_resource(resource, groups)
                    && list_includes(allowed.namespace.as_deref(), namespace)
                    && list_includes(allowed.name.as_deref(), name)
            })
        };
        for verb in &rule.verbs {
            for resource in rule.resources.iter().chain(&rule.non_resource_urls).flatten() {
                if let Some(name) = names.iter().find(|name| !is_allowed(verb, resource, **name)) {
                    let scope =
                        namespace.map_or_else(|| " -A".to_owned(), |namespace| format!(" -n {namespace}"));
                    let label = permission(verb, resource, *name) + &scope;
                    return Some(Fact::new(label, access(true)).evidently_wanting(access(false)));
                }
            }
        }
        None
    }
}

impl Permission {
    /// Whether this permission covers a resource that a role's rule grants in its API `groups`.
    fn has_resource(&self, granted: &str, groups: &[String]) -> bool {
        let is_granted = |allowed: &str| match RbacTarget::of(allowed) {
            RbacTarget::Resource { plural, group: Some(group), subresource } => {
                RbacTarget::of(granted) == RbacTarget::Resource { plural, group: None, subresource }
                    && groups.iter().all(|granted| granted == group)
            }
            _ => allowed == "*" || allowed == granted,
        };
        self.resource.as_ref().is_none_or(|allowed| allowed.split(',').map(str::trim).any(is_granted))
    }
}

/// Whether a list with commas includes a granted value. On both sides, `None` stands for any value.
fn list_includes(allowed: Option<&str>, granted: Option<&str>) -> bool {
    allowed.is_none_or(|allowed| {
        allowed.split(',').any(|value| value.trim() == "*" || Some(value.trim()) == granted)
    })
}
