//! References to Services and Secrets. One to another namespace needs a ReferenceGrant there.

use labkit_api::json::Json;
use labkit_api::{Object, ObjectKey};
use serde_json::Value;

use super::conditions::Problem;
use super::{GRANT, GROUP};
use crate::watched::{Kind, Watched, part};

/// Whether a reference names an object of this kind of the core group.
pub(super) fn refers_to(reference: &Value, kind: Kind) -> bool {
    reference["group"].text().is_empty() && reference["kind"].as_str().is_none_or(|name| name == kind.name)
}

/// Returns the object that a reference in `owner` names.
pub(super) fn target(reference: &Value, owner: &Object) -> ObjectKey {
    let namespace = reference["namespace"].as_str().unwrap_or(&owner.metadata.namespace);
    ObjectKey::new(namespace, reference["name"].text())
}

pub(super) fn check(
    (from_kind, from): (Kind, &Object),
    (to_kind, to): (Kind, &ObjectKey),
    watched: &Watched,
) -> Result<(), Problem> {
    let namespace = &from.metadata.namespace;
    let is_source = |entry: &Value| {
        entry["group"] == GROUP && entry["kind"] == from_kind.name && entry["namespace"] == **namespace
    };
    let is_target = |entry: &Value| {
        refers_to(entry, to_kind) && entry["name"].as_str().is_none_or(|name| name == to.name)
    };
    let permits = |grant: &Object| {
        let spec = part(grant, "spec");
        grant.metadata.namespace == to.namespace
            && spec["from"].items().iter().any(is_source)
            && spec["to"].items().iter().any(is_target)
    };
    if to.namespace == *namespace || watched.list(GRANT).iter().any(|grant| permits(grant)) {
        return Ok(());
    }
    let message = format!(
        "No ReferenceGrant in the namespace {} lets {}s in {namespace} use the {} {}",
        to.namespace, from_kind.name, to_kind.name, to.name
    );
    Err(Problem::new("RefNotPermitted", message))
}
