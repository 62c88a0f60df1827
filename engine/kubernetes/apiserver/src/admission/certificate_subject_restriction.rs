//! CertificateSubjectRestriction: refuses certificate signing requests for the group `system:masters`.

use labkit_api::{Object, Status};
use labkit_kinds::groups::certificates::certificate_signing_requests::{KIND, requests_masters_group};

use super::plugin::{Attributes, Plugin};

#[derive(Debug)]
pub(super) struct CertificateSubjectRestriction;

#[async_trait::async_trait]
impl Plugin for CertificateSubjectRestriction {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&KIND)
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        if !object.is_some_and(requests_masters_group) {
            return Ok(());
        }
        let why =
            "use of kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed";
        Err(attributes.forbidden(object, why))
    }
}
