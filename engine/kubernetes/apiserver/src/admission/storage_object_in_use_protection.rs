//! StorageObjectInUseProtection: adds a finalizer to new volumes and claims. Controllers remove it when nothing uses the
//! object any more. Counterpart: `plugin/pkg/admission/storage/storageobjectinuseprotection`.

use labkit_api::{Object, Status};
use labkit_kinds::groups::core::{persistent_volume_claims, persistent_volumes};

use super::plugin::{Attributes, Plugin};

#[derive(Debug)]
pub(super) struct StorageObjectInUseProtection;

/// Returns the finalizer for the object of a request.
fn finalizer(attributes: &Attributes<'_>) -> Option<&'static str> {
    if attributes.creates(&persistent_volumes::KIND) {
        Some("kubernetes.io/pv-protection")
    } else if attributes.creates(&persistent_volume_claims::KIND) {
        Some("kubernetes.io/pvc-protection")
    } else {
        None
    }
}

#[async_trait::async_trait]
impl Plugin for StorageObjectInUseProtection {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        finalizer(attributes).is_some()
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        if let Some((object, finalizer)) = object.zip(finalizer(attributes)) {
            let finalizers = &mut object.metadata.finalizers;
            if finalizers.iter().all(|own| own != finalizer) {
                finalizers.push(finalizer.to_owned());
            }
        }
        Ok(())
    }
}
