//! certificatesigningrequest-signing-controller: issues certificates for approved requests with the signer
//! `kubernetes.io/kube-apiserver-client`. The cluster's CA signs them. Counterpart:
//! `pkg/controller/certificates/signer`.
//!
//! Not implemented: the signers for kubelet certificates, and the approving controller.

use std::sync::OnceLock;

use k8s_openapi::ByteString;
use k8s_openapi::api::certificates::v1::{CertificateSigningRequest, CertificateSigningRequestCondition};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_api::ObjectKey;
use labkit_client::Store;
use labkit_pki::{Authority, SigningRequest};

use crate::context::Context;
use crate::worker::{ReconcileError, for_each_change, run_workers};

const SIGNER: &str = "kubernetes.io/kube-apiserver-client";
/// Common name of the cluster's CA, the one that kubeadm chooses.
const CA_NAME: &str = "kubernetes";
/// Maximum validity of a certificate, one year. Counterpart: `--cluster-signing-duration`.
const VALIDITY_SECONDS_MAX: i64 = 365 * 24 * 3600;
const USAGES: [&str; 3] = ["client auth", "digital signature", "key encipherment"];

pub(crate) async fn run(context: Context) {
    let requests = context.informers.certificate_signing_requests().clone();
    let (queue, store, authority) = (context.queue("certificate"), requests.store(), OnceLock::new());
    let changes = for_each_change(requests.subscribe(), |change| {
        if change.new.is_some() {
            queue.add(change.key.name, change.cause);
        }
    });
    let reconciles = async {
        requests.synced().await;
        run_workers(&queue, 1, |name| reconcile(&context, &store, &authority, name)).await
    };
    futures::join!(changes, reconciles);
}

async fn reconcile(
    context: &Context,
    store: &Store<CertificateSigningRequest>,
    authority: &OnceLock<Authority>,
    name: String,
) -> Result<(), ReconcileError> {
    let Some(request) = store.get(&ObjectKey::new("", &name)) else { return Ok(()) };
    if !needs_signing(&request) {
        return Ok(());
    }
    let authority = authority.get_or_init(|| Authority::new(context.client.world(), CA_NAME));
    let mut signed = (*request).clone();
    let status = signed.status.get_or_insert_default();
    match certificate(authority, &request) {
        Ok(pem) => status.certificate = Some(ByteString(pem.into_bytes())),
        Err(why) => status.conditions.get_or_insert_default().push(CertificateSigningRequestCondition {
            type_: "Failed".to_owned(),
            status: "True".to_owned(),
            reason: Some("SignerValidationFailure".to_owned()),
            message: Some(why),
            last_update_time: Some(Time(context.now())),
            ..Default::default()
        }),
    }
    context.client.api().replace_status(&signed).await?;
    Ok(())
}

/// Whether the request is for this signer, approved, and neither issued nor failed.
fn needs_signing(request: &CertificateSigningRequest) -> bool {
    let status = request.status.clone().unwrap_or_default();
    let has = |kind: &str| status.conditions.iter().flatten().any(|condition| condition.type_ == kind);
    let is_issued = status.certificate.is_some_and(|certificate| !certificate.0.is_empty());
    request.spec.signer_name == SIGNER && has("Approved") && !has("Denied") && !has("Failed") && !is_issued
}

fn certificate(authority: &Authority, request: &CertificateSigningRequest) -> Result<String, String> {
    let usages = request.spec.usages.clone().unwrap_or_default();
    if !usages.iter().any(|usage| usage == "client auth")
        || usages.iter().any(|usage| !USAGES.contains(&usage.as_str()))
    {
        return Err(format!("invalid usages for client certificate: {usages:?}"));
    }
    let pem = String::from_utf8(request.spec.request.0.clone()).map_err(|error| error.to_string())?;
    let seconds =
        request.spec.expiration_seconds.map_or(VALIDITY_SECONDS_MAX, i64::from).min(VALIDITY_SECONDS_MAX);
    authority.sign(&SigningRequest::parse(&pem)?, seconds)
}
