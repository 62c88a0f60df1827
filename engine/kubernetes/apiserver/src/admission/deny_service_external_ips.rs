//! DenyServiceExternalIPs: refuses new external IPs of services, which could redirect the traffic of others. Counterpart:
//! `plugin/pkg/admission/network/denyserviceexternalips`.

use labkit_api::json::{list, spec_of};
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::services;

use super::plugin::{Attributes, Operation, Plugin};

#[derive(Debug)]
pub(super) struct DenyServiceExternalIPs;

#[async_trait::async_trait]
impl Plugin for DenyServiceExternalIPs {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.writes(&services::KIND)
            && matches!(attributes.operation, Operation::Create | Operation::Update)
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some(service) = object else { return Ok(()) };
        let ips = |service: &Object| list(spec_of(service), "externalIPs").to_vec();
        let known = attributes.old.map(ips).unwrap_or_default();
        if ips(service).iter().all(|ip| known.contains(ip)) {
            return Ok(());
        }
        Err(attributes.forbidden(object, "Use of external IPs is denied by admission control"))
    }
}
