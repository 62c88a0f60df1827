//! Finds the object that a name in a manifest refers to. By the conventions of Kubernetes' API, a reference has a `kind`
//! beside its `name`, or the kind is in the name of the field: `secretKeyRef.name`, `serviceAccountName`.

use serde_json::Value;

use crate::names::slug;
use crate::objects::Object;

/// `parent` is the mapping that has the field, and `path` has the names of the fields that lead to it.
pub(super) fn referred<'a>(
    owner: &Object,
    path: &[&str],
    parent: &Value,
    objects: &'a [Object],
) -> Option<&'a Object> {
    let (field, outer) = path.split_last()?;
    if *field != "name" && !field.ends_with("Name") {
        return None;
    }
    let name = parent[field].as_str()?;
    let namespace = parent["namespace"].as_str().unwrap_or(&owner.namespace);
    let is_candidate = |object: &&Object| object.name == name && object.is_visible_in(namespace);
    let mut candidates = objects.iter().filter(is_candidate).filter(|object| object.id != owner.id);
    if let Some(kind) = parent["kind"].as_str() {
        return candidates.find(|object| object.kind == kind);
    }
    let holder = if *field == "name" { outer.last()? } else { field }.to_lowercase();
    // `claimName` refers to a PersistentVolumeClaim, and `configMapRef` to a ConfigMap.
    let is_meant = |object: &&Object| {
        let words = slug(&object.kind);
        let last_word = words.rsplit('-').next().unwrap_or_default();
        holder.contains(last_word)
    };
    let meant = candidates.clone().filter(is_meant).max_by_key(|object| object.kind.len());
    // `backendRefs` has a default kind.
    let is_reference = holder.ends_with("ref") || holder.ends_with("refs");
    meant.or_else(|| candidates.find(|object| is_reference && object.pod_spec().is_none()))
}
