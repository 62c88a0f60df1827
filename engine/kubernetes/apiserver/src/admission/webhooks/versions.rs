//! Converts the object of a request to the version that a webhook expects, and back.

use labkit_api::{Object, Status};
use labkit_kinds::kind::Kind;
use serde_json::Value;

use crate::admission::plugin::Attributes;

/// Whether the request contains an object of the kind itself, and not one such as a Scale.
fn is_whole(attributes: &Attributes<'_>, kind: &Kind) -> bool {
    attributes.subresource.is_none_or(|subresource| subresource.gvk(kind) == kind.gvk())
}

/// Returns the object, if there is one, as `kind`, a version of the requested one.
pub(in crate::admission) async fn to_version(
    attributes: &Attributes<'_>,
    kind: &'static Kind,
    object: Option<&Object>,
) -> Result<Option<Object>, Status> {
    let Some(object) = object.cloned() else { return Ok(None) };
    if !is_whole(attributes, kind) || !kind.needs_conversion() {
        return Ok(Some(object));
    }
    let object = attributes.registry().convert_object(kind, object).await?;
    Ok(Some(kind.strategy.to_served_version(object)))
}

/// Reads an object that a webhook or a policy changed in the version `kind`. Sets its defaults.
pub(in crate::admission) async fn from_changed(
    attributes: &Attributes<'_>,
    kind: &'static Kind,
    mut changed: Value,
) -> Result<Object, Status> {
    let gvk = attributes.subresource.map_or_else(|| kind.gvk(), |subresource| subresource.gvk(kind));
    kind.strategy.normalize(&gvk, &mut changed).map_err(|error| Status::internal(error.json))?;
    let object = Object::from_value(changed).map_err(Status::internal)?;
    let mut object = from_version(attributes, kind, object).await?;
    if is_whole(attributes, kind) {
        attributes.kind.strategy.set_defaults(&mut object);
        attributes.request.check_names(&mut object)?;
    }
    Ok(object)
}

/// Reverts [`to_version`].
async fn from_version(
    attributes: &Attributes<'_>,
    kind: &'static Kind,
    object: Object,
) -> Result<Object, Status> {
    if !is_whole(attributes, kind) {
        return Ok(object);
    }
    let object = kind.strategy.to_storage_version(object);
    attributes.registry().convert_object(attributes.request.info.kind, object).await
}
