//! certificatesigningrequest-signing-controller: issues certificates for approved requests to the built-in signers. The
//! cluster's CA signs for all of them. Counterpart: `pkg/controller/certificates/signer`.

use std::sync::OnceLock;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::ByteString;
use k8s_openapi::api::certificates::v1::{CertificateSigningRequest, CertificateSigningRequestCondition};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_api::ObjectKey;
use labkit_client::Store;
use labkit_pki::{Authority, Certificate};
use labkit_sim::World;

use crate::certificate_signers::{SIGNERS, has_condition, is_issued, validate};
use crate::context::Context;
use crate::worker::{ReconcileError, for_each_change, run_workers};

/// Common name of the cluster's CA, the one that kubeadm chooses.
const CA_NAME: &str = "kubernetes";
/// A certificate is valid from this long before it is issued, because clocks differ.
const BACKDATED: Duration = Duration::from_secs(5 * 60);
/// From this validity on, the time before a certificate is issued counts as a part of it.
const LONG_VALIDITY: Duration = Duration::from_secs(8 * 3600);

/// The disk with the newest certificate of each user. A certificate stays valid long after its request is deleted.
const ISSUED: &str = "issuedCertificates";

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
    match certificate(context, authority, &request) {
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

/// Whether the request is for a built-in signer, approved, and neither issued nor failed.
fn needs_signing(request: &CertificateSigningRequest) -> bool {
    let has = |kind: &str| has_condition(request, kind);
    SIGNERS.contains(&request.spec.signer_name.as_str())
        && has("Approved")
        && !has("Denied")
        && !has("Failed")
        && !is_issued(request)
}

fn certificate(
    context: &Context,
    authority: &Authority,
    request: &CertificateSigningRequest,
) -> Result<String, String> {
    let (spec, config) = (&request.spec, &context.config);
    let parsed = validate(spec)?;
    let authority = authority.repeatable(request.metadata.uid.as_deref().unwrap_or_default());
    let end = not_after(authority.issue_date(), spec.expiration_seconds, config.cluster_signing_duration);
    let end = Certificate::parse(&config.root_ca_pem).map_or(end, |root| end.min(root.not_after));
    let pem = authority.sign(&parsed, spec.usages.as_deref().unwrap_or_default(), end)?;
    // No fault fills this disk.
    let _ = context.client.world().disk(ISSUED).replace(&parsed.common_name, pem.clone().into_bytes());
    Ok(pem)
}

/// Returns the groups in the newest certificate that was issued to a user.
pub fn certified_groups(world: &World, user: &str) -> Vec<String> {
    let pem = world.disk(ISSUED).read(user);
    Certificate::parse(&String::from_utf8_lossy(&pem)).map(|issued| issued.organizations).unwrap_or_default()
}

fn not_after(now: Timestamp, requested_seconds: Option<i32>, validity_max: Duration) -> Timestamp {
    let requested = requested_seconds.map(|seconds| Duration::from_secs(seconds.unsigned_abs().into()));
    let validity = requested.unwrap_or(validity_max).min(validity_max);
    let left = if validity < LONG_VALIDITY { validity } else { validity - BACKDATED };
    now.checked_add(left).unwrap_or(Timestamp::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(requested_seconds: Option<i32>, expected: i64) {
        let end = not_after(Timestamp::UNIX_EPOCH, requested_seconds, Duration::from_secs(86_400));
        assert_eq!(end.as_second(), expected);
    }

    #[test]
    fn a_request_can_only_shorten_the_validity() {
        check(Some(600), 600);
        check(None, 86_100);
        check(Some(i32::MAX), 86_100);
    }
}
