//! CertificateApproval and CertificateSigning: a user who decides about a certificate signing request needs the verb
//! `approve` or `sign` on its signer. Counterpart: `plugin/pkg/admission/certificates/{approval,signing}`.

use labkit_api::{Object, Status};
use labkit_kinds::groups::certificates::certificate_signing_requests::KIND;
use labkit_kinds::kind::Subresource;

use super::plugin::{Attributes, Operation, Plugin};
use crate::auth::authz;

#[derive(Debug)]
pub(super) struct SignerPermission {
    subresource: Subresource,
    verb: &'static str,
}

pub(super) const APPROVAL: SignerPermission =
    SignerPermission { subresource: Subresource::Approval, verb: "approve" };
pub(super) const SIGNING: SignerPermission =
    SignerPermission { subresource: Subresource::Status, verb: "sign" };

#[async_trait::async_trait]
impl Plugin for SignerPermission {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.operation == Operation::Update
            && attributes.is_of(&KIND)
            && attributes.subresource == Some(self.subresource)
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let (Some(new), Some(old)) = (object, attributes.old) else { return Ok(()) };
        let keeps = |field: &str| new.at(&["status", field]) == old.at(&["status", field]);
        if self.subresource == Subresource::Status && keeps("certificate") && keeps("conditions") {
            return Ok(());
        }
        let signer = old.str_at(&["spec", "signerName"]).unwrap_or_default();
        let all_of_domain = format!("{}/*", signer.split('/').next().unwrap_or_default());
        for name in [signer.to_owned(), all_of_domain] {
            let asked = || authz::Attributes {
                user: attributes.request.user.clone(),
                verb: self.verb.to_owned(),
                group: KIND.group.to_owned(),
                version: "*".to_owned(),
                resource: "signers".to_owned(),
                name,
                ..authz::Attributes::default()
            };
            if attributes.request.server.access_control.authorize(asked).await.is_ok() {
                return Ok(());
            }
        }
        let why = format!("user not permitted to {} requests with signerName {signer:?}", self.verb);
        Err(attributes.forbidden(object, &why))
    }
}
