//! Finds out which pod has created an object. Pods reach the API server past the guard, and the server stores no creator.
//!
//! A MutatingAdmissionPolicy makes it store one, as an annotation. A server without such policies, which are on by default
//! since Kubernetes 1.36, can only tell whether a pod had the permission.

use std::time::Duration;

use http::{HeaderValue, Method};
use k8s_openapi::api::authorization::v1::SubjectAccessReview;
use k8s_openapi::api::core::v1::{ConfigMap, Pod};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde_json::{Value, json};

use crate::api::{ApiServer, IMPERSONATE_GROUP, IMPERSONATE_USER, JSON, parse, request_with};
use crate::error::ClusterError;
use crate::kinds::{Kind, folder_of};
use crate::mirror::Mirrored;
use crate::ownership::Ownership;
use crate::rules::DEFAULT;

/// The name of the policy and of its binding.
pub(crate) const POLICY: &str = "labkit-created-by";
const GROUP: &str = "admissionregistration.k8s.io";

/// Its value is the UID of the service account, and after a comma that of the pod to which the token is bound.
const ANNOTATION: &str = "labkit.dev/created-by";
const POD_UID: &str = "authentication.kubernetes.io/pod-uid";
const ACCOUNT_PREFIX: &str = "system:serviceaccount:";

const POLICY_POLL_INTERVAL: Duration = Duration::from_millis(100);
const POLICY_POLLS_MAX: u32 = 100;

/// The service account of a pod.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Account {
    namespace: String,
    name: String,
}

/// Returns the UIDs of the service account and of the pod that have created an object.
pub(crate) fn creators_of(metadata: &ObjectMeta) -> Vec<String> {
    let value = metadata.annotations.as_ref().and_then(|annotations| annotations.get(ANNOTATION));
    value.into_iter().flat_map(|uids| uids.split(',')).map(str::to_owned).collect()
}

/// Makes the server annotate what pods create, and waits until it does. Returns false if it cannot.
pub(crate) async fn annotate_creations(ownership: &Ownership, kinds: &[Kind]) -> Result<bool, ClusterError> {
    let find = |plural| kinds.iter().find(|kind| kind.is(GROUP, plural));
    let (Some(policies), Some(bindings)) =
        (find("mutatingadmissionpolicies"), find("mutatingadmissionpolicybindings"))
    else {
        return Ok(false);
    };
    let namespaces = ownership.mirror.with_prefix(&folder_of("", "namespaces"));
    let closed: Vec<&str> =
        namespaces.iter().map(|namespace| namespace.name()).filter(|name| *name != DEFAULT).collect();
    for (kind, spec) in [(policies, policy_spec(kinds, &closed)), (bindings, json!({"policyName": POLICY}))] {
        let object = json!({
            "apiVersion": kind.gvk.api_version(), "kind": kind.gvk.kind, "metadata": {"name": POLICY}, "spec": spec,
        });
        ownership.create(&kind.collection(), &object).await?;
    }
    for _ in 0..POLICY_POLLS_MAX {
        if is_policy_active(&ownership.api).await? {
            return Ok(true);
        }
        tokio::time::sleep(POLICY_POLL_INTERVAL).await;
    }
    Ok(false)
}

/// The policy skips the service accounts of the `closed` namespaces, in which the run has no pods.
fn policy_spec(kinds: &[Kind], closed: &[&str]) -> Value {
    // List the kinds instead of `*`, because a policy makes the server refuse a new custom kind for some seconds. The
    // objects of such a kind go with its definition.
    let stored = kinds.iter().filter(|kind| kind.is_stored);
    let rules: Vec<Value> = stored
        .map(|kind| {
            json!({"apiGroups": [kind.gvk.group], "apiVersions": ["*"], "resources": [kind.plural], "operations": ["CREATE"]})
        })
        .collect();
    let prefixes: Vec<String> =
        closed.iter().map(|namespace| format!("{ACCOUNT_PREFIX}{namespace}:")).collect();
    let is_open_account = format!(
        "request.userInfo.username.startsWith('{ACCOUNT_PREFIX}') \
         && !{}.exists(prefix, request.userInfo.username.startsWith(prefix))",
        json!(prefixes)
    );
    let creators = format!(
        "(has(request.userInfo.uid) ? request.userInfo.uid : '') + ',' \
         + (has(request.userInfo.extra) && '{POD_UID}' in request.userInfo.extra ? request.userInfo.extra['{POD_UID}'][0] : '')"
    );
    let patch = format!(
        "has(object.metadata.annotations) \
         ? [JSONPatch{{op: 'add', path: '/metadata/annotations/' + jsonpatch.escapeKey('{ANNOTATION}'), value: variables.creators}}] \
         : [JSONPatch{{op: 'add', path: '/metadata/annotations', value: {{'{ANNOTATION}': variables.creators}}}}]"
    );
    json!({
        "matchConstraints": {"resourceRules": rules},
        "matchConditions": [{"name": "open-account", "expression": is_open_account}],
        "variables": [{"name": "creators", "expression": creators}],
        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
        "failurePolicy": "Ignore",
        "reinvocationPolicy": "Never",
    })
}

/// Tries the policy in a dry run. The server applies a new policy only a moment after it is stored.
async fn is_policy_active(api: &ApiServer) -> Result<bool, ClusterError> {
    let object = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"generateName": POLICY}});
    let path = format!("/api/v1/namespaces/{DEFAULT}/configmaps?dryRun=All");
    let mut request = request_with(Method::POST, &path, JSON, &object);
    let headers = request.headers_mut();
    headers.insert(IMPERSONATE_USER, HeaderValue::from_static("system:serviceaccount:default:default"));
    headers.insert(IMPERSONATE_GROUP, HeaderValue::from_static("system:masters"));
    match api.call(request).await {
        Ok(answer) => Ok(!creators_of(&parse::<ConfigMap>(&answer)?.metadata).is_empty()),
        // Another policy of the cluster can forbid this ConfigMap, which is no reason not to grade.
        Err(ClusterError::Refused(_)) => Ok(false),
        Err(error) => Err(error),
    }
}

impl Account {
    /// Returns `None` for an object that is no pod.
    pub fn of_pod(object: &Mirrored) -> Option<Account> {
        if !object.kind.is("", "pods") {
            return None;
        }
        let name = object.decode::<Pod>()?.spec?.service_account_name?;
        Some(Account { namespace: object.namespace()?.to_owned(), name })
    }

    pub async fn may_create(&self, api: &ApiServer, object: &Mirrored) -> Result<bool, ClusterError> {
        let Account { namespace, name } = self;
        let review = json!({
            "apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview",
            "spec": {
                "user": format!("{ACCOUNT_PREFIX}{namespace}:{name}"),
                "groups": ["system:authenticated", "system:serviceaccounts", format!("system:serviceaccounts:{namespace}")],
                "resourceAttributes": {
                    "verb": "create", "group": object.kind.gvk.group, "resource": object.kind.plural,
                    "namespace": object.namespace(), "name": object.name(),
                },
            },
        });
        let answer = api.create("/apis/authorization.k8s.io/v1/subjectaccessreviews", &review).await?;
        Ok(parse::<SubjectAccessReview>(&answer)?.status.is_some_and(|status| status.allowed))
    }
}
