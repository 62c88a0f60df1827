//! PersistentVolumeClaimResize: a claim may grow only if it is bound and its storage class allows expansion.
//! Counterpart: `plugin/pkg/admission/storage/persistentvolume/resize`.

use labkit_api::{Object, Quantity, Status};
use labkit_kinds::groups::core::persistent_volume_claims;
use labkit_kinds::groups::core::persistent_volumes::CLASS_ANNOTATION;
use labkit_kinds::groups::storage::storage_classes;
use serde_json::Value;

use super::plugin::{Attributes, Plugin};
use crate::registry::Registry;

#[derive(Debug)]
pub(super) struct PersistentVolumeClaimResize;

#[async_trait::async_trait]
impl Plugin for PersistentVolumeClaimResize {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.updates(&persistent_volume_claims::KIND)
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some((claim, old)) = object.zip(attributes.old) else { return Ok(()) };
        if storage(claim) <= storage(old) {
            return Ok(());
        }
        if old.str_at(&["status", "phase"]) != Some("Bound") {
            let why = "Only bound persistent volume claims can be expanded";
            return Err(attributes.forbidden(Some(claim), why));
        }
        let is_same_class = class(claim) == class(old);
        if is_same_class && allows_expansion(attributes.registry(), class(claim)).await {
            return Ok(());
        }
        let why = "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must \
                   support resize";
        Err(attributes.forbidden(Some(claim), why))
    }
}

fn storage(claim: &Object) -> Quantity {
    let amount = claim.at(&["spec", "resources", "requests", "storage"]).map(Quantity::from_value);
    amount.and_then(Result::ok).unwrap_or_default()
}

fn class(claim: &Object) -> &str {
    let annotation = claim.metadata.annotations.get(CLASS_ANNOTATION).map(String::as_str);
    annotation.or_else(|| claim.str_at(&["spec", "storageClassName"])).unwrap_or_default()
}

async fn allows_expansion(registry: &Registry, class: &str) -> bool {
    let found = registry.synced_cache(&storage_classes::KIND).await.get(class);
    found.is_some_and(|class| class.object().at(&["allowVolumeExpansion"]) == Some(&Value::Bool(true)))
}
