//! Determines which objects a controller owns, and adopts or releases objects. Counterpart:
//! `controller.BaseControllerRefManager`.

use std::collections::BTreeSet;
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{self as meta, ObjectMeta, OwnerReference};
use labkit_api::{LabelSelector, ObjectKey};
pub(crate) use labkit_client::selectors::selector;
use labkit_client::{Change, Client, IndexBy, Kind, Store};
use serde_json::{Value, json};

use crate::objects::{is_being_deleted, key, name, uid};
use crate::worker::ReconcileError;

/// Returns the managing owner of an object, if it has one.
pub(crate) fn controller_of(metadata: &ObjectMeta) -> Option<&OwnerReference> {
    metadata.owner_references.iter().flatten().find(|owner| owner.controller == Some(true))
}

/// Returns a reference to `owner` as the managing owner.
pub(crate) fn controller_reference<K: Kind>(owner: &K) -> OwnerReference {
    OwnerReference {
        api_version: K::API_VERSION.to_owned(),
        kind: K::KIND.to_owned(),
        name: name(owner).to_owned(),
        uid: uid(owner).to_owned(),
        controller: Some(true),
        block_owner_deletion: Some(true),
    }
}

pub(crate) fn matches(selector: &LabelSelector, metadata: &ObjectMeta) -> bool {
    match &metadata.labels {
        Some(labels) => selector.matches(labels),
        None => selector.matches(&Default::default()),
    }
}

/// Returns the key of the object's managing owner, if it is one of `controllers` and still exists.
pub(crate) fn present_controller<C: Kind>(
    controllers: &Store<C>,
    metadata: &ObjectMeta,
) -> Option<ObjectKey> {
    let owner = controller_of(metadata).filter(|owner| owner.kind == C::KIND)?;
    let key = ObjectKey::new(metadata.namespace.as_deref().unwrap_or_default(), &owner.name);
    controllers.get(&key).filter(|present| uid(&**present) == owner.uid).map(|_| key)
}

/// Returns the objects that a controller can claim: its own, and the orphans in its namespace.
pub(crate) fn own_and_orphans<C: Kind, K: Kind>(controller: &C, objects: &Store<K>) -> Vec<Arc<K>> {
    let value = |object: &K| {
        let owner = controller_of(object.metadata()).map_or("", |owner| &owner.uid);
        format!("{}/{owner}", object.metadata().namespace.as_deref().unwrap_or_default())
    };
    let orphans = format!("{}/", key(controller).namespace);
    objects.list_by(
        &IndexBy { name: "controller", value },
        &[&format!("{orphans}{}", uid(controller)), &orphans],
    )
}

/// Returns the controllers to reconcile after a change of one object: its old and new managing owners, and for an
/// orphan with a new owner or new labels all controllers that may adopt it.
pub(crate) fn affected_controllers<C: Kind, K: Kind>(
    controllers: &Store<C>,
    change: &Change<K>,
    selector_of: impl Fn(&C) -> Option<&meta::LabelSelector>,
) -> BTreeSet<ObjectKey> {
    let (old, new) = (change.old.as_deref().map(K::metadata), change.new.as_deref().map(K::metadata));
    let owners = [old, new].into_iter().flatten().filter_map(|one| present_controller(controllers, one));
    let mut affected: BTreeSet<ObjectKey> = owners.collect();
    let Some(new) = new.filter(|new| controller_of(new).is_none()) else { return affected };
    if old.is_none_or(|old| old.labels != new.labels || controller_of(old).is_some()) {
        let candidates = controllers
            .list_in(&change.key.namespace)
            .into_iter()
            .filter(|candidate| selector_of(candidate).is_some_and(|wanted| matches(&selector(wanted), new)));
        affected.extend(candidates.map(|candidate| key(&*candidate)));
    }
    affected
}

#[derive(Debug, PartialEq, Eq)]
enum Claim {
    Keep,
    Adopt,
    Release,
    Ignore,
}

fn claim(controller: &ObjectMeta, object: &ObjectMeta, matches: bool) -> Claim {
    let deleting = controller.deletion_timestamp.is_some();
    match controller_of(object) {
        Some(owner) if Some(&owner.uid) != controller.uid.as_ref() => Claim::Ignore,
        Some(_) if matches => Claim::Keep,
        Some(_) if deleting => Claim::Ignore,
        Some(_) => Claim::Release,
        None if deleting || !matches || object.deletion_timestamp.is_some() => Claim::Ignore,
        None => Claim::Adopt,
    }
}

/// Returns the objects that `controller` owns. Adopts matching orphans and releases owned objects that no longer match.
pub(crate) async fn claim_all<C: Kind, K: Kind>(
    client: &Client,
    controller: &C,
    selector: &LabelSelector,
    objects: Vec<Arc<K>>,
) -> Result<Vec<Arc<K>>, ReconcileError> {
    claim_all_with_finalizer(client, controller, selector, objects, None).await
}

/// Like [`claim_all`]. Adopted objects also get the finalizer, and released ones lose it.
pub(crate) async fn claim_all_with_finalizer<C: Kind, K: Kind>(
    client: &Client,
    controller: &C,
    selector: &LabelSelector,
    objects: Vec<Arc<K>>,
    finalizer: Option<&str>,
) -> Result<Vec<Arc<K>>, ReconcileError> {
    let mut claimed = Vec::new();
    let mut failed = None;
    let mut may_adopt = None;
    for object in objects {
        let claim = claim(controller.metadata(), object.metadata(), matches(selector, object.metadata()));
        let (owners, finalizers) = match claim {
            Claim::Ignore => continue,
            Claim::Keep => {
                claimed.push(object);
                continue;
            }
            Claim::Adopt => {
                if may_adopt.is_none() {
                    may_adopt = Some(check_exists(client, controller).await);
                }
                if let Some(Err(why)) = &may_adopt {
                    failed.get_or_insert_with(|| ReconcileError::Message(why.clone()));
                    continue;
                }
                (json!([controller_reference(controller)]), "finalizers")
            }
            Claim::Release => {
                let owner = json!([{"$patch": "delete", "uid": uid(controller)}]);
                (owner, "$deleteFromPrimitiveList/finalizers")
            }
        };
        let mut patch = json!({"ownerReferences": owners, "uid": uid(&*object)});
        if let Some(finalizer) = finalizer {
            patch[finalizers] = json!([finalizer]);
        }
        match patch_metadata(client, &*object, patch).await {
            Ok(()) if claim == Claim::Adopt => claimed.push(object),
            Ok(()) => {}
            Err(error) if error.is_not_found() => {}
            Err(error) => failed = failed.or(Some(error.into())),
        }
    }
    failed.map_or(Ok(claimed), Err)
}

async fn patch_metadata<K: Kind>(
    client: &Client,
    object: &K,
    metadata: Value,
) -> Result<(), labkit_client::Error> {
    let key = key(object);
    client.api::<K>().patch(&key.namespace, &key.name, None, json!({"metadata": metadata})).await.map(drop)
}

/// Checks with the API server that the controller still exists. The cache may still contain a deleted one, and an
/// orphan that it adopts would be garbage-collected.
async fn check_exists<C: Kind>(client: &Client, controller: &C) -> Result<(), String> {
    let key = key(controller);
    let fresh = client.api::<C>().get(&key.namespace, &key.name).await.map_err(|error| error.to_string())?;
    if uid(&fresh) != uid(controller) {
        let (got, wanted) = (uid(&fresh), uid(controller));
        return Err(format!("original {} {key} is gone: got uid {got}, wanted {wanted}", C::KIND));
    }
    if is_being_deleted(&fresh) {
        return Err(format!("{key} has just been deleted"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn metadata(value: Value) -> ObjectMeta {
        serde_json::from_value(value).unwrap()
    }

    #[test]
    fn the_owner_reference_takes_precedence_over_the_selector() {
        let controller = metadata(json!({"uid": "rs"}));
        let going = metadata(json!({"uid": "rs", "deletionTimestamp": "2026-01-01T00:00:00Z"}));
        let owned_by = |uid: &str| {
            let owner = json!({"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "a", "uid": uid, "controller": true});
            metadata(json!({"ownerReferences": [owner]}))
        };
        let orphan = metadata(json!({}));
        assert_eq!(claim(&controller, &owned_by("rs"), true), Claim::Keep);
        assert_eq!(claim(&controller, &owned_by("rs"), false), Claim::Release);
        assert_eq!(claim(&controller, &owned_by("other"), true), Claim::Ignore);
        assert_eq!(claim(&controller, &orphan, true), Claim::Adopt);
        assert_eq!(claim(&controller, &orphan, false), Claim::Ignore);
        assert_eq!(claim(&going, &orphan, true), Claim::Ignore);
        assert_eq!(claim(&going, &owned_by("rs"), false), Claim::Ignore);
    }
}
