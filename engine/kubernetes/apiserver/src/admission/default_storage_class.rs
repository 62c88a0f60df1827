//! DefaultStorageClass: sets the class of a new claim that names none, if a class is marked as the default. Counterpart:
//! `plugin/pkg/admission/storage/storageclass/setdefault`.

use labkit_api::{Object, Status};
use labkit_kinds::groups::core::{persistent_volume_claims, persistent_volumes};
use labkit_kinds::groups::storage::storage_classes;
use serde_json::json;

use super::default_ingress_class::newest;
use super::plugin::{Attributes, Plugin};

const CLASS_NAME: &[&str] = &["spec", "storageClassName"];

#[derive(Debug)]
pub(super) struct DefaultStorageClass;

#[async_trait::async_trait]
impl Plugin for DefaultStorageClass {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&persistent_volume_claims::KIND)
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        // An empty class name counts as set: it requests a volume without a class.
        let has_class = |claim: &Object| {
            claim.at(CLASS_NAME).is_some()
                || claim.metadata.annotations.contains_key(persistent_volumes::CLASS_ANNOTATION)
        };
        let Some(claim) = object.filter(|claim| !has_class(claim)) else { return Ok(()) };
        let cache = attributes.registry().synced_cache(&storage_classes::KIND).await;
        let (classes, ..) = cache.snapshot("");
        let classes = classes.iter().map(|class| class.object());
        if let Some(class) = newest(classes.filter(|class| storage_classes::is_default(class))) {
            claim.set_at(CLASS_NAME, json!(class.metadata.name));
        }
        Ok(())
    }
}
