//! `can`: checks a permission, like `kubectl auth can-i`.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::BoxFuture;
use http::Method;
use labkit_cluster::client::Client;
use labkit_notation::identity::Identity;
use labkit_notation::objects::{ObjectRef, RbacTarget, discover_plural, namespace};
use labkit_notation::shell_words::shell_quoted;
use labkit_run::findings::{Fact, Finding, LabelKind, listed};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator, exclusive_fields};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input, Sort};

/// `can: {as: bob, verb: delete, resource: pods, namespace: shop, is: false}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct CanCheck {
    /// The user, such as bob or system:serviceaccount:shop:robot.
    #[serde(rename = "as")]
    #[schemars(length(min = 1))]
    pub user: String,
    /// The user's groups. By default, a service account has its standard groups, and a user has those in the newest
    /// certificate that the cluster has issued to that user.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// The verb: get, list, watch, create, update, patch, delete, deletecollection, or a special one such as bind,
    /// escalate, impersonate, approve, sign or use. * means all verbs. Separate several verbs with commas to check each of
    /// them.
    pub verb: String,
    /// The resource, such as pods or deployments.apps; or a path, such as /healthz.
    pub resource: String,
    /// The namespace. For namespaced resources, the default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The name of one object. If omitted, the check applies to all objects of the resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The names of objects to leave out. The check applies to every other object, also if a role lists it in
    /// resourceNames.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<String>,
    /// The subresource, such as log or scale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subresource: Option<String>,
    /// Whether the request must be allowed. The default is true.
    #[serde(default = "default_true", skip_serializing_if = "is_true")]
    pub is: bool,
}

fn default_true() -> bool {
    true
}

fn is_true(value: &bool) -> bool {
    *value
}

/// Verbs known to the authorizers. The other HTTP methods are valid for paths only.
const VERBS: &[&str] = &[
    "get",
    "list",
    "watch",
    "create",
    "update",
    "patch",
    "delete",
    "deletecollection",
    "bind",
    "escalate",
    "impersonate",
    "approve",
    "sign",
    "use",
    "attest",
    "post",
    "put",
    "head",
    "options",
    "*",
];

const REVIEWS_PATH: &str = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

/// In RBAC, this stands for all resources or all API groups.
const WILDCARD: &str = "*";

/// One request that the user may or may not be allowed to send.
#[derive(Clone, Copy)]
struct Action<'a> {
    verb: &'a str,
    /// Without a name, only the rules that have no `resourceNames` apply.
    name: Option<&'a str>,
}

/// The fields of a SubjectAccessReview that a check sends.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Review<'a> {
    api_version: &'static str,
    kind: &'static str,
    spec: ReviewSpec<'a>,
}

#[derive(Serialize)]
struct ReviewSpec<'a> {
    user: &'a str,
    groups: &'a [String],
    #[serde(flatten)]
    attributes: Attributes<'a>,
}

#[derive(Serialize)]
enum Attributes<'a> {
    #[serde(rename = "nonResourceAttributes")]
    Path { path: &'a str, verb: &'a str },
    #[serde(rename = "resourceAttributes")]
    Resource {
        verb: &'a str,
        group: String,
        resource: &'a str,
        subresource: Option<&'a str>,
        namespace: String,
        name: Option<&'a str>,
    },
}

/// The authorizer's decision in a SubjectAccessReview.
#[derive(Default, Deserialize)]
#[serde(default)]
struct ReviewStatus {
    allowed: bool,
    reason: Option<String>,
}

impl CheckVerb for CanCheck {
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
        let Some((namespace, name)) =
            self.user.strip_prefix("system:serviceaccount:").and_then(|account| account.split_once(':'))
        else {
            return Vec::new();
        };
        vec![ObjectRef {
            kind: "ServiceAccount".to_owned(),
            name: Some(name.to_owned()),
            namespace: Some(namespace.to_owned()),
            ..ObjectRef::default()
        }]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move { self.judge(run).await.unwrap_or_else(CheckResult::failed) })
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        place_in_grant(manifest)
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.authorization(at);
        for verb in self.verbs() {
            validator.one_of(&format!("{at}/verb"), &text!("verb"), verb, VERBS);
        }
        if self.name.is_some() && !self.except.is_empty() {
            validator.report(at, exclusive_fields("name", "except"));
        }
        let resource = format!("{at}/resource");
        match RbacTarget::of(&self.resource) {
            RbacTarget::Resource { subresource: Some(_), .. } => {
                validator.report(&resource, text!("put the subresource in the field `subresource`"))
            }
            _ => validator.resource(&resource, &self.resource),
        }
    }
}

impl CanCheck {
    /// Reviews each verb for each name, and stops at the first wrong decision.
    async fn judge(&self, run: &Arc<Run>) -> Result<CheckResult, Text> {
        let groups = groups_of(run, &self.user, &self.groups);
        let names_in_roles = self.names_in_roles(run).await?;
        let mut names = vec![self.name.as_deref()];
        names.extend(names_in_roles.iter().map(|name| Some(name.as_str())));

        let mut last_reason = None;
        for name in names {
            for verb in self.verbs() {
                let action = Action { verb, name };
                let status = self.review(run, action, &groups).await?;
                if status.allowed != self.is {
                    return Ok(self.result(action, &status, &groups));
                }
                last_reason = status.reason;
            }
        }
        let all_verbs = Action { verb: &self.verb, name: self.name.as_deref() };
        Ok(self.result(all_verbs, &ReviewStatus { allowed: self.is, reason: last_reason }, &groups))
    }

    fn verbs(&self) -> impl Iterator<Item = &str> {
        self.verb.split(',').map(str::trim)
    }

    /// For a check with `except`, returns the other names that roles list in `resourceNames` for this resource. Each
    /// needs a review of its own.
    async fn names_in_roles(&self, run: &Run) -> Result<BTreeSet<String>, Text> {
        let mut names = BTreeSet::new();
        let RbacTarget::Resource { plural, .. } = RbacTarget::of(&self.resource) else { return Ok(names) };
        if self.except.is_empty() {
            return Ok(names);
        }
        for kind in ["Role", "ClusterRole"] {
            let selector =
                ObjectRef { kind: kind.into(), namespace: self.namespace.clone(), ..Default::default() };
            let roles = run.read(&selector).await?;
            for rule in objects_of(&roles).iter().filter_map(|role| role["rules"].as_array()).flatten() {
                if applies_to(rule, plural, self.subresource.as_deref()) {
                    names.extend(strings_in(&rule["resourceNames"]).map(str::to_owned));
                }
            }
        }
        names.retain(|name| !self.except.contains(name));
        Ok(names)
    }

    /// Asks the API server whether the user may take an action.
    async fn review(&self, run: &Run, action: Action<'_>, groups: &[String]) -> Result<ReviewStatus, Text> {
        let client = run.grader()?;
        let attributes = self.attributes(&client, action).await?;
        // Authentication adds groups such as `system:authenticated`, but a review does not.
        let groups = Identity::new(&self.user, groups.to_vec()).user_info().groups.clone();
        send_review(&client, ReviewSpec { user: &self.user, groups: &groups, attributes }).await
    }

    /// Describes an action for the authorizer. The group and the scope of a resource come from discovery.
    async fn attributes<'a>(&'a self, client: &Client, action: Action<'a>) -> Result<Attributes<'a>, Text> {
        let Action { verb, name } = action;
        let (plural, written_group) = match RbacTarget::of(&self.resource) {
            RbacTarget::Path(path) => return Ok(Attributes::Path { path, verb }),
            RbacTarget::Resource { plural, group, .. } => (plural, group),
        };
        let (group, namespace) = if plural == WILDCARD {
            // `*` stands for the resources of all groups, and `*.GROUP` for those of one group. The loader refuses
            // `*.GROUP` for a built-in group.
            (written_group.unwrap_or(WILDCARD).to_owned(), self.namespace.clone().unwrap_or_default())
        } else {
            let found =
                discover_plural(client, plural, written_group).await.map_err(|error| error.to_string())?;
            let Some(resource) = found else {
                return Err(format!("the server doesn't have a resource type {:?}", self.resource).into());
            };
            (resource.gvk.group.as_str().to_owned(), namespace(&resource, self.namespace.as_deref()))
        };
        let subresource = self.subresource.as_deref();
        Ok(Attributes::Resource { verb, group, resource: plural, subresource, namespace, name })
    }

    fn result(&self, action: Action<'_>, status: &ReviewStatus, groups: &[String]) -> CheckResult {
        let finding = self.finding(action, status, groups);
        CheckResult::one(status.allowed == self.is, finding).with_evidence(json!({"reason": status.reason}))
    }

    /// States the decision and the user's groups, with the command that lists the user's permissions.
    fn finding(&self, action: Action<'_>, status: &ReviewStatus, groups: &[String]) -> Finding {
        let namespace_flag =
            self.namespace.as_ref().map_or_else(String::new, |namespace| format!(" -n {namespace}"));
        let resource = match &self.subresource {
            Some(subresource) => format!("{}/{subresource}", self.resource),
            None => self.resource.clone(),
        };
        let label = permission(action.verb, &resource, action.name) + &namespace_flag;
        let decision = Fact::new(label, access(status.allowed)).evidently_wanting(access(self.is));
        let mut facts = vec![Fact { label_kind: LabelKind::Goal, ..decision }];
        if groups != self.groups {
            facts.push(Fact::new(text!("groups in the certificate"), listed(groups)));
        } else if !groups.is_empty() {
            facts.push(Fact::new(text!("groups"), listed(groups)));
        }
        let group_flags: String =
            groups.iter().map(|group| format!(" --as-group {}", shell_quoted(group))).collect();
        let command = format!(
            "kubectl auth can-i --list --as {}{group_flags}{namespace_flag}",
            shell_quoted(&self.user)
        );
        Finding::about(text!("user {user}", user = self.user), facts).with_command(command)
    }
}

/// Creates a SubjectAccessReview, and returns its status. The error is the client's or the API server's own message.
async fn send_review(client: &Client, spec: ReviewSpec<'_>) -> Result<ReviewStatus, Text> {
    let review = Review { api_version: "authorization.k8s.io/v1", kind: "SubjectAccessReview", spec };
    let response = client.raw(Method::POST, REVIEWS_PATH, Some(json!(review))).await;
    let (_code, body) = response.map_err(|error| error.to_string())?;
    // The body tells a refusal from a review: it is then a `Status`, whose `status` is a string.
    let body: Value = serde_json::from_slice(&body).map_err(|error| error.to_string())?;
    if body["status"].is_object() {
        return Ok(ReviewStatus::deserialize(&body["status"]).map_err(|error| error.to_string())?);
    }
    match body["message"].as_str() {
        Some(message) => Err(Text::plain(message)),
        None => Err(text!("the SubjectAccessReview returned no status")),
    }
}

/// Returns the groups that a check names, or else those in the user's newest certificate.
pub(super) fn groups_of(run: &Run, user: &str, named: &[String]) -> Vec<String> {
    if named.is_empty() { run.cluster.certified_groups(user) } else { named.to_vec() }
}

/// Formats a permission, such as `get secrets db`.
pub(super) fn permission(verb: &str, resource: &str, name: Option<&str>) -> String {
    [verb, resource].into_iter().chain(name).collect::<Vec<_>>().join(" ")
}

pub(super) fn access(is_allowed: bool) -> Text {
    if is_allowed { text!("allowed", context = "request") } else { text!("forbidden", context = "request") }
}

/// The part of a role or a binding that decides about a permission.
pub(super) fn place_in_grant(manifest: &Value) -> Option<String> {
    match manifest["kind"].as_str()? {
        "Role" | "ClusterRole" => Some("rules".to_owned()),
        "RoleBinding" | "ClusterRoleBinding" => Some("subjects".to_owned()),
        _ => None,
    }
}

/// Whether the `resources` of an RBAC rule include a resource or its subresource.
fn applies_to(rule: &Value, plural: &str, subresource: Option<&str>) -> bool {
    let suffix = subresource.map(|subresource| format!("/{subresource}")).unwrap_or_default();
    strings_in(&rule["resources"]).any(|entry| {
        entry == WILDCARD
            || entry.strip_suffix(&suffix).is_some_and(|parent| parent == plural || parent == WILDCARD)
    })
}

fn strings_in(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_rules_for_the_resource_supply_names() {
        let applying = |subresource| {
            let listed = ["*", "pods", "secrets", "pods/log", "*/log", "pods/exec"].into_iter();
            Vec::from_iter(listed.filter(|one| applies_to(&json!({"resources": [one]}), "pods", subresource)))
        };
        assert_eq!(applying(None), ["*", "pods"]);
        assert_eq!(applying(Some("log")), ["*", "pods/log", "*/log"]);
    }
}
