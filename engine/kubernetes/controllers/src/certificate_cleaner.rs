//! certificatesigningrequest-cleaner-controller: deletes old requests. Counterpart: `pkg/controller/certificates/cleaner`.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::certificates::v1::CertificateSigningRequest;
use labkit_client::DeleteOptions;

use crate::context::Context;
use crate::objects::name;

const INTERVAL: Duration = Duration::from_secs(3600);
/// Time that a request is kept after its approval, denial or failure.
const DECIDED: Duration = Duration::from_secs(3600);
/// Time that a request waits for a decision.
const PENDING: Duration = Duration::from_secs(24 * 3600);

pub(crate) async fn run(context: Context) {
    let requests = context.informers.certificate_signing_requests().store();
    loop {
        tokio::time::sleep(INTERVAL).await;
        let now = context.now();
        for request in requests.list().into_iter().filter(|request| is_old(request, now)) {
            let api = context.client.api::<CertificateSigningRequest>();
            // If this fails, the next round tries again.
            let _ = api.delete("", name(&*request), &DeleteOptions::default()).await;
        }
    }
}

fn is_old(request: &CertificateSigningRequest, now: Timestamp) -> bool {
    let status = request.status.as_ref();
    let decisions = status.and_then(|status| status.conditions.as_deref()).unwrap_or_default();
    if decisions.is_empty() {
        let created = request.metadata.creation_timestamp.as_ref();
        return created.is_some_and(|created| created.0 + PENDING < now);
    }
    // An approved request without a certificate still waits for its signer.
    let is_issued = status.is_some_and(|status| status.certificate.is_some());
    decisions.iter().any(|decision| {
        let is_final = decision.type_ != "Approved" || is_issued;
        is_final && decision.last_update_time.as_ref().is_some_and(|updated| updated.0 + DECIDED < now)
    })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(status: Value, hours: i64, expected: bool) {
        let created = json!({"creationTimestamp": "1970-01-01T00:00:00Z"});
        let spec = json!({"request": "", "signerName": "example.com/signer"});
        let request = json!({"metadata": created, "spec": spec, "status": status});
        let request: CertificateSigningRequest = serde_json::from_value(request).unwrap();
        let now = Timestamp::from_second(hours * 3600 + 1).unwrap();
        assert_eq!(is_old(&request, now), expected, "{status} after {hours} h");
    }

    #[test]
    fn decided_requests_are_kept_for_an_hour_and_others_for_a_day() {
        let decided = |decision: &str| json!({"type": decision, "status": "True", "lastUpdateTime": "1970-01-01T00:00:00Z"});
        check(json!({}), 23, false);
        check(json!({}), 24, true);
        check(json!({"conditions": [decided("Denied")]}), 0, false);
        check(json!({"conditions": [decided("Denied")]}), 1, true);
        check(json!({"conditions": [decided("Approved")]}), 30, false);
        check(json!({"conditions": [decided("Approved")], "certificate": "YQ=="}), 1, true);
    }
}
