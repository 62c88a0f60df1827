//! `can`: checks a permission, like `kubectl auth can-i`.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::BoxFuture;
use http::Method;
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

use crate::check_verb::{CheckVerb, Input};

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
    #[serde(default = "default_true", skip_serializing_if = "Clone::clone")]
    pub is: bool,
}

fn default_true() -> bool {
    true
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

const REVIEWS: &str = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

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

    fn is_state(&self) -> bool {
        true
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
        let groups = if self.groups.is_empty() {
            run.cluster.certified_groups(&self.user)
        } else {
            self.groups.clone()
        };
        let result = |verb: &str, name: Option<&str>, status: &ReviewStatus| {
            let finding = self.finding(verb, name, status.allowed, &groups);
            CheckResult::one(status.allowed == self.is, finding)
                .with_evidence(json!({"reason": status.reason}))
        };
        let mut status = ReviewStatus::default();
        for name in self.names(run).await? {
            for verb in self.verbs() {
                status = self.review(run, verb, name.as_deref(), groups.clone()).await?;
                if status.allowed != self.is {
                    return Ok(result(verb, name.as_deref(), &status));
                }
            }
        }
        Ok(result(&self.verb, self.name.as_deref(), &status))
    }

    fn verbs(&self) -> impl Iterator<Item = &str> {
        self.verb.split(',').map(str::trim)
    }

    /// Returns the object names to ask about. `None` stands for every name that no role lists for this resource.
    async fn names(&self, run: &Run) -> Result<BTreeSet<Option<String>>, Text> {
        let mut names = BTreeSet::from([self.name.clone()]);
        let RbacTarget::Resource { plural, .. } = RbacTarget::of(&self.resource) else { return Ok(names) };
        if self.except.is_empty() {
            return Ok(names);
        }
        for kind in ["Role", "ClusterRole"] {
            let wanted =
                ObjectRef { kind: kind.into(), namespace: self.namespace.clone(), ..Default::default() };
            let roles = run.read(&wanted).await?;
            let rules = objects_of(&roles).iter().filter_map(|role| role["rules"].as_array()).flatten();
            let rules = rules.filter(|rule| applies_to(rule, plural, self.subresource.as_deref()));
            let listed = rules.filter_map(|rule| rule["resourceNames"].as_array()).flatten();
            names.extend(listed.map(|name| name.as_str().map(str::to_owned)));
        }
        names.retain(|name| name.as_ref().is_none_or(|name| !self.except.contains(name)));
        Ok(names)
    }

    /// Asks the API server with a SubjectAccessReview and returns its status.
    async fn review(
        &self,
        run: &Arc<Run>,
        verb: &str,
        name: Option<&str>,
        groups: Vec<String>,
    ) -> Result<ReviewStatus, Text> {
        let client = &run.grader()?;
        let identity = Identity::new(&self.user, groups);
        let mut spec = json!({"user": self.user, "groups": identity.user_info().groups});
        match RbacTarget::of(&self.resource) {
            RbacTarget::Path(path) => spec["nonResourceAttributes"] = json!({"path": path, "verb": verb}),
            RbacTarget::Resource { plural, group, .. } => {
                let mut found = None;
                if plural != "*" {
                    let unknown = || format!("the server doesn't have a resource type {:?}", self.resource);
                    let served =
                        discover_plural(client, plural, group).await.map_err(|error| error.to_string())?;
                    found = Some(served.ok_or_else(unknown)?);
                }
                let (group, namespace) = match &found {
                    Some(found) => (found.gvk.group.as_str(), namespace(found, self.namespace.as_deref())),
                    None => ("*", self.namespace.clone().unwrap_or_default()),
                };
                spec["resourceAttributes"] = json!({
                    "verb": verb, "group": group, "resource": plural, "subresource": self.subresource,
                    "namespace": namespace, "name": name,
                });
            }
        }
        let review =
            json!({"apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview", "spec": spec});
        let answer = client.raw(Method::POST, REVIEWS, Some(review)).await;
        let (_, body) = answer.map_err(|error| error.to_string())?;
        let body: Value = serde_json::from_slice(&body).map_err(|error| error.to_string())?;
        if body["status"].is_object() {
            return Ok(ReviewStatus::deserialize(&body["status"]).map_err(|error| error.to_string())?);
        }
        match body["message"].as_str() {
            Some(message) => Err(Text::plain(message)),
            None => Err(text!("the SubjectAccessReview returned no status")),
        }
    }

    fn finding(&self, verb: &str, name: Option<&str>, is_allowed: bool, groups: &[String]) -> Finding {
        let namespace =
            self.namespace.as_ref().map_or_else(String::new, |namespace| format!(" -n {namespace}"));
        let resource = match &self.subresource {
            Some(subresource) => format!("{}/{subresource}", self.resource),
            None => self.resource.clone(),
        };
        let label = permission(verb, &resource, name) + &namespace;
        let permission = Fact::new(label, access(is_allowed)).evidently_wanting(access(self.is));
        let mut facts = vec![Fact { label_kind: LabelKind::Goal, ..permission }];
        if groups != self.groups {
            facts.push(Fact::new(text!("groups in the certificate"), listed(groups)));
        } else if !groups.is_empty() {
            facts.push(Fact::new(text!("groups"), listed(groups)));
        }
        let groups: String =
            groups.iter().map(|group| format!(" --as-group {}", shell_quoted(group))).collect();
        let command =
            format!("kubectl auth can-i --list --as {}{groups}{namespace}", shell_quoted(&self.user));
        Finding::about(text!("user {user}", user = self.user), facts).with_command(command)
    }
}

/// Such as `get secrets db`.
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
    let mut resources = rule["resources"].as_array().into_iter().flatten().filter_map(Value::as_str);
    resources.any(|listed| {
        listed == "*" || listed.strip_suffix(&suffix).is_some_and(|of| of == plural || of == "*")
    })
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
