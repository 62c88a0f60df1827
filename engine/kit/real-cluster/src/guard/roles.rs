//! The rights of the user as which a submission's steps run. RBAC lets nobody grant more than they have, so these rights
//! also limit the submission's pods.

use std::time::Duration;

use http::Method;
use k8s_openapi::api::authorization::v1::SubjectAccessReview;
use k8s_openapi::api::rbac::v1::{ClusterRole, PolicyRule, RoleRef};
use labkit_api::selector::LabelSelector;
use labkit_cluster::client::Request;
use labkit_course::PodSecurity;
use labkit_text::text;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::api::{ApiServer, JSON_PATCH, parse};
use crate::error::ClusterError;
use crate::kinds::{Kind, folder_of};
use crate::mirror::Mirror;
use crate::ownership::Ownership;
use crate::rules::{OPEN_CLUSTER_KINDS, STUDENT};
use crate::target::Target;

/// The ClusterRole that is bound in each open namespace.
const IN_NAMESPACE: &str = "labkit:student-in-namespace";

const GROUP: &str = "rbac.authorization.k8s.io";
const ROOT: &str = "/apis/rbac.authorization.k8s.io/v1";

const READ: [&str; 3] = ["get", "list", "watch"];
const ALL: [&str; 1] = ["*"];
/// Without `escalate` and `bind`.
const READ_AND_WRITE: [&str; 8] =
    ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"];

const AUTHORIZER_POLL_INTERVAL: Duration = Duration::from_millis(100);
const AUTHORIZER_POLLS_MAX: u32 = 100;

/// A RoleBinding or a ClusterRoleBinding.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Binding {
    role_ref: RoleRef,
}

/// Creates the student's two ClusterRoles, and binds the one for the whole cluster.
pub(super) async fn create(
    ownership: &Ownership,
    kinds: &[Kind],
    level: PodSecurity,
) -> Result<(), ClusterError> {
    // A privileged pod has its node, so fewer rights would protect nothing.
    let everywhere = match level {
        PodSecurity::Privileged => vec![rule("*", vec!["*".to_owned()], &ALL)],
        _ => rules_everywhere(kinds),
    };
    let mut in_namespace: Vec<PolicyRule> =
        kinds.iter().filter(|kind| kind.is_namespaced).map(rule_in_namespace).collect();
    // The built-in roles also name resources that no server has any longer, and a student may want to bind them.
    let admin: Option<ClusterRole> = ownership.api.find(&format!("{ROOT}/clusterroles/admin")).await?;
    in_namespace.extend(admin.and_then(|role| role.rules).unwrap_or_default());
    for (name, rules) in [(STUDENT, everywhere), (IN_NAMESPACE, in_namespace)] {
        let role = json!({"metadata": {"name": name}, "rules": rules});
        ownership.create(&format!("{ROOT}/clusterroles"), &with_kind("ClusterRole", role)).await?;
    }
    ownership
        .create(&format!("{ROOT}/clusterrolebindings"), &with_kind("ClusterRoleBinding", binding(STUDENT)))
        .await
}

fn rules_everywhere(kinds: &[Kind]) -> Vec<PolicyRule> {
    let readable = kinds.iter().filter(|kind| !kind.is("", "secrets"));
    let reads = readable.map(|kind| rule(&kind.gvk.group, vec![kind.plural.clone()], &READ));
    let writes =
        OPEN_CLUSTER_KINDS.map(|(group, plural)| rule(group, vec![plural.to_owned()], &READ_AND_WRITE));
    reads.chain(writes).collect()
}

/// Returns the rule for one namespaced kind. A single rule for `*` would also cover the namespace itself, with its
/// labels.
fn rule_in_namespace(kind: &Kind) -> PolicyRule {
    let subresources = kind.subresources.iter().map(|name| format!("{}/{name}", kind.plural));
    let verbs = if kind.gvk.group == GROUP { &READ_AND_WRITE[..] } else { &ALL[..] };
    rule(&kind.gvk.group, subresources.chain([kind.plural.clone()]).collect(), verbs)
}

/// Whether a request creates a ClusterRole that grants nothing yet. A student may mean to bind it in one namespace, but
/// the server would ask for its rights in all of them. It still checks each later binding.
pub(super) fn creates_unbound_role(target: &Target, request: &Request, mirror: &Mirror) -> bool {
    if !target.is(GROUP, "clusterroles") || request.method() != Method::POST {
        return false;
    }
    let Ok(role) = serde_json::from_slice::<ClusterRole>(request.body()) else { return false };
    let Some(name) = &role.metadata.name else { return false };
    let labels = role.metadata.labels.clone().unwrap_or_default();
    let all = |plural| mirror.with_prefix(&folder_of(GROUP, plural));
    let bindings = all("rolebindings").into_iter().chain(all("clusterrolebindings"));
    let is_bound = bindings
        .filter_map(|binding| binding.decode::<Binding>())
        .any(|binding| binding.role_ref.name == *name);
    let aggregations =
        all("clusterroles").into_iter().filter_map(|other| other.decode::<ClusterRole>()?.aggregation_rule);
    let mut selectors = aggregations.filter_map(|aggregation| aggregation.cluster_role_selectors).flatten();
    let is_aggregated = selectors.any(|selector| {
        LabelSelector::from_value(&json!(selector)).is_ok_and(|selector| selector.matches(&labels))
    });
    !is_bound && !is_aggregated && role.aggregation_rule.is_none()
}

pub(super) async fn grant_namespace(ownership: &Ownership, namespace: &str) -> Result<(), ClusterError> {
    let collection = format!("{ROOT}/namespaces/{namespace}/rolebindings");
    ownership.create(&collection, &with_kind("RoleBinding", binding(IN_NAMESPACE))).await?;
    await_permission(&ownership.api, json!({"namespace": namespace, "verb": "create", "resource": "pods"}))
        .await
}

/// Adds a custom kind that the run has defined.
pub(super) async fn grant_kind(api: &ApiServer, group: &str, plural: &str) -> Result<(), ClusterError> {
    let resources = ["", "/status", "/scale", "/finalizers"].map(|suffix| format!("{plural}{suffix}"));
    let patch = json!([{"op": "add", "path": "/rules/-", "value": rule(group, resources.into(), &ALL)}]);
    api.patch(&format!("{ROOT}/clusterroles/{STUDENT}"), JSON_PATCH, &patch).await?;
    await_permission(api, json!({"verb": "create", "group": group, "resource": plural})).await
}

/// Waits until the student has a permission. The authorizer learns of a new role only a moment after it is stored.
async fn await_permission(api: &ApiServer, attributes: Value) -> Result<(), ClusterError> {
    let review = json!({
        "apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview",
        "spec": {"user": STUDENT, "resourceAttributes": attributes},
    });
    for _ in 0..AUTHORIZER_POLLS_MAX {
        let answer = api.create("/apis/authorization.k8s.io/v1/subjectaccessreviews", &review).await?;
        if parse::<SubjectAccessReview>(&answer)?.status.is_some_and(|status| status.allowed) {
            return Ok(());
        }
        tokio::time::sleep(AUTHORIZER_POLL_INTERVAL).await;
    }
    Err(ClusterError::Unhealthy(text!("its API server does not apply the roles of RBAC")))
}

fn rule(group: &str, resources: Vec<String>, verbs: &[&str]) -> PolicyRule {
    PolicyRule {
        api_groups: Some(vec![group.to_owned()]),
        resources: Some(resources),
        verbs: verbs.iter().map(|verb| (*verb).to_owned()).collect(),
        ..PolicyRule::default()
    }
}

fn binding(role: &str) -> Value {
    json!({
        "metadata": {"name": STUDENT},
        "roleRef": {"apiGroup": GROUP, "kind": "ClusterRole", "name": role},
        "subjects": [{"apiGroup": GROUP, "kind": "User", "name": STUDENT}],
    })
}

fn with_kind(kind: &str, mut object: Value) -> Value {
    object["apiVersion"] = format!("{GROUP}/v1").into();
    object["kind"] = kind.into();
    object
}
