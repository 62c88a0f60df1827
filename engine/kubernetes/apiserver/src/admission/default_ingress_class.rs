//! DefaultIngressClass: sets the class of a new ingress that names none, if a class is marked as the default.
//! Counterpart: `plugin/pkg/admission/network/defaultingressclass`.

use std::cmp::Reverse;
use std::sync::Arc;

use labkit_api::{Object, Status};
use labkit_kinds::groups::networking::{ingress_classes, ingresses};
use serde_json::json;

use super::plugin::{Attributes, Plugin};

const CLASS_NAME: &[&str] = &["spec", "ingressClassName"];

#[derive(Debug)]
pub(super) struct DefaultIngressClass;

#[async_trait::async_trait]
impl Plugin for DefaultIngressClass {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&ingresses::KIND)
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(ingress) = object.filter(|ingress| !has_class(ingress)) else { return Ok(()) };
        let cache = attributes.registry().synced_cache(&ingress_classes::KIND).await;
        let (classes, ..) = cache.snapshot("");
        let classes = classes.iter().map(|class| class.object());
        if let Some(class) = newest(classes.filter(|class| ingress_classes::is_default(class))) {
            ingress.set_at(CLASS_NAME, json!(class.metadata.name));
        }
        Ok(())
    }
}

/// Whether the ingress names a class, in its spec or in the annotation that was used before.
fn has_class(ingress: &Object) -> bool {
    ingress.at(CLASS_NAME).is_some_and(|name| !name.is_null())
        || ingress.metadata.annotations.contains_key(ingresses::CLASS_ANNOTATION)
}

/// Returns the newest of the default classes. Of classes with the same age, the first by name.
pub(super) fn newest(defaults: impl Iterator<Item = Arc<Object>>) -> Option<Arc<Object>> {
    defaults.min_by_key(|class| (Reverse(class.metadata.creation_timestamp), class.metadata.name.clone()))
}
