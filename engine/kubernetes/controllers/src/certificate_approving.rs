//! certificatesigningrequest-approving-controller: approves requests for the client certificates of kubelets, if the
//! requesting user has the permission for that. Counterpart: `pkg/controller/certificates/approver`.

use k8s_openapi::api::certificates::v1::{
    CertificateSigningRequest, CertificateSigningRequestCondition, CertificateSigningRequestSpec,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_api::{GroupVersionKind, Object, ObjectKey, Resource, Scope};
use labkit_client::{Decode, Encode, Kind, Store};
use serde_json::json;

use crate::certificate_signers::{KUBELET_CLIENT, has_condition, is_issued, validate};
use crate::context::Context;
use crate::worker::{ReconcileError, for_each_change, run_workers};

/// The subresources that a user must be allowed to create, each with the certificate that it is for. The first one
/// lets a kubelet renew its own certificate.
const PERMISSIONS: [(&str, &str); 2] = [("selfnodeclient", "self kubelet"), ("nodeclient", "kubelet")];

pub(crate) async fn run(context: Context) {
    let requests = context.informers.certificate_signing_requests().clone();
    let (queue, store) = (context.queue("certificate"), requests.store());
    let changes = for_each_change(requests.subscribe(), |change| {
        if change.new.as_deref().is_some_and(is_pending) {
            queue.add(change.key, change.cause);
        }
    });
    futures::future::join(changes, run_workers(&queue, 1, |key| reconcile(&context, &store, key))).await;
}

/// Whether the request is for the client certificate of a kubelet, and nobody has decided about it.
fn is_pending(request: &CertificateSigningRequest) -> bool {
    let is_decided = has_condition(request, "Approved") || has_condition(request, "Denied");
    request.spec.signer_name == KUBELET_CLIENT && !is_decided && !is_issued(request)
}

async fn reconcile(
    context: &Context,
    store: &Store<CertificateSigningRequest>,
    key: ObjectKey,
) -> Result<(), ReconcileError> {
    let Some(request) = store.get(&key).filter(|request| is_pending(request)) else { return Ok(()) };
    let Ok(parsed) = validate(&request.spec) else { return Ok(()) };
    let is_own = request.spec.username.as_ref() == Some(&parsed.common_name);
    let permissions = if is_own { &PERMISSIONS[..] } else { &PERMISSIONS[1..] };
    for (subresource, certificate) in permissions {
        if is_allowed(context, &request.spec, subresource).await? {
            return approve(context, &request, certificate).await;
        }
    }
    // The user may get the permission later, so the request is retried.
    let tried: Vec<&str> = permissions.iter().map(|(subresource, _)| *subresource).collect();
    Err(ReconcileError::Message(format!(
        "recognized csr {:?} as [{}] but subject access review was not approved",
        key.name,
        tried.join(" ")
    )))
}

async fn is_allowed(
    context: &Context,
    spec: &CertificateSigningRequestSpec,
    subresource: &str,
) -> Result<bool, ReconcileError> {
    let reviews = Resource {
        gvk: GroupVersionKind::new("authorization.k8s.io", "v1", "SubjectAccessReview"),
        plural: "subjectaccessreviews".to_owned(),
        scope: Scope::Cluster,
    };
    let attributes = json!({"group": "certificates.k8s.io", "version": "*", "verb": "create",
        "resource": "certificatesigningrequests", "subresource": subresource});
    let review = json!({"apiVersion": reviews.gvk.api_version(), "kind": reviews.gvk.kind, "metadata": {},
        "spec": {"user": spec.username, "uid": spec.uid, "groups": spec.groups, "extra": spec.extra,
            "resourceAttributes": attributes}});
    let review = context.client.create(&reviews, &<Object as Decode>::from_value(&review)?).await?;
    Ok(review.at(&["status", "allowed"]) == Some(&json!(true)))
}

async fn approve(
    context: &Context,
    request: &CertificateSigningRequest,
    certificate: &str,
) -> Result<(), ReconcileError> {
    let mut approved = request.clone();
    let conditions = approved.status.get_or_insert_default().conditions.get_or_insert_default();
    conditions.push(CertificateSigningRequestCondition {
        type_: "Approved".to_owned(),
        status: "True".to_owned(),
        reason: Some("AutoApproved".to_owned()),
        message: Some(format!("Auto approving {certificate} client certificate after SubjectAccessReview.")),
        last_update_time: Some(Time(context.now())),
        last_transition_time: Some(Time(context.now())),
    });
    let (resource, approved) = (CertificateSigningRequest::resource(), Object::decode(&approved.encode())?);
    context.client.replace_subresource(&resource, "approval", &approved).await?;
    Ok(())
}
