//! `canOnly`: RBAC grants a user nothing beyond a list of permissions.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_notation::identity::Identity;
use labkit_notation::objects::{ObjectRef, RbacTarget};
use labkit_run::state::{Run, objects_of};
use labkit_run::words::Words;
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::check_verb::{CheckVerb, Input};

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
    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        let user = words.written(self.user.rsplit(':').next()?);
        Some(text!("{user} has no permissions beyond those that the task names"))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move { CheckResult::of_outcome(self.problem(run, run.words(secrets)).await) })
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        crate::verbs::can::place_in_grant(manifest)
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

impl CanOnly {
    async fn problem(&self, run: &Run, words: Words<'_>) -> Result<Option<Text>, Text> {
        let groups = if self.groups.is_empty() {
            run.cluster.certified_groups(&self.user)
        } else {
            self.groups.clone()
        };
        let groups = Identity::new(&self.user, groups).user_info().groups.clone();
        for kind in ["RoleBinding", "ClusterRoleBinding"] {
            let bindings = run
                .read(&ObjectRef { kind: kind.into(), all_namespaces: true, ..ObjectRef::default() })
                .await?;
            for binding in objects_of(&bindings).iter().filter(|binding| self.is_bound(binding, &groups)) {
                let namespace = binding["metadata"]["namespace"].as_str();
                let role = ObjectRef {
                    kind: binding["roleRef"]["kind"].text().to_owned(),
                    name: Some(binding["roleRef"]["name"].text().to_owned()),
                    namespace: namespace.map(str::to_owned),
                    ..ObjectRef::default()
                };
                let role = run.read(&role).await?;
                if let Some(excess) =
                    role["rules"].items().iter().find_map(|rule| self.excess(rule, namespace, words))
                {
                    return Ok(Some(excess));
                }
            }
        }
        Ok(None)
    }

    fn is_bound(&self, binding: &Value, groups: &[String]) -> bool {
        let is_user = |subject: &Value| {
            let name = subject["name"].text();
            let namespace = subject["namespace"].as_str().unwrap_or(binding["metadata"]["namespace"].text());
            match subject["kind"].text() {
                "Group" => groups.iter().any(|group| group == name),
                "ServiceAccount" => self.user == format!("system:serviceaccount:{namespace}:{name}"),
                _ => self.user == name,
            }
        };
        let role = &binding["roleRef"];
        let is_public = role["kind"] == "ClusterRole" && PUBLIC_ROLES.contains(&role["name"].text());
        !is_public && binding["subjects"].items().iter().any(is_user)
    }

    /// States the first permission of a role's rule that the list does not have.
    fn excess(&self, rule: &Value, namespace: Option<&str>, words: Words<'_>) -> Option<Text> {
        let values = |field: &str| rule[field].items().iter().map(Json::text);
        let mut names: Vec<Option<&str>> = values("resourceNames").map(Some).collect();
        if names.is_empty() {
            names.push(None);
        }
        let resources = values("resources").chain(values("nonResourceURLs"));
        let targets =
            Vec::from_iter(resources.flat_map(|resource| names.iter().map(move |name| (resource, *name))));
        let mut grants = values("verbs")
            .flat_map(|verb| targets.iter().map(move |(resource, name)| (verb, *resource, *name)));
        let (verb, resource, name) = grants.find(|(verb, resource, name)| {
            !self.rules.iter().any(|allowed| {
                lists(&allowed.verb, Some(verb))
                    && allowed.has_resource(resource, rule["apiGroups"].items())
                    && lists(&allowed.namespace, namespace)
                    && lists(&allowed.name, *name)
            })
        })?;
        let objects = words.found(&name.map_or(resource.to_owned(), |name| format!("{resource} {name}")));
        let objects = match namespace {
            Some(name) => text!("{objects} in the namespace {namespace}", namespace = words.found(name)),
            None => text!("{objects} in the whole cluster"),
        };
        let user = words.written(&self.user);
        Some(if verb == "*" {
            text!("{user} may do everything with {objects}")
        } else {
            text!("{user} may {verb} {objects}")
        })
    }
}

impl Permission {
    /// `granted` and `groups` are as in a role's rule.
    fn has_resource(&self, granted: &str, groups: &[Value]) -> bool {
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

/// On both sides, `None` stands for any value.
fn lists(allowed: &Option<String>, granted: Option<&str>) -> bool {
    allowed.as_ref().is_none_or(|allowed| {
        allowed.split(',').any(|value| value.trim() == "*" || Some(value.trim()) == granted)
    })
}
