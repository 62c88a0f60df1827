//! persistentvolume-protection-controller: keeps a deleted volume until its claim is gone. Counterpart:
//! `pkg/controller/volume/pvprotection`.
//!
//! Upstream's admission plugin StorageObjectInUseProtection adds the finalizer. Here only the controller does.

use k8s_openapi::api::core::v1::PersistentVolume;
use labkit_api::ObjectKey;
use labkit_client::{Kind, Store};

use crate::context::Context;
use crate::objects::is_being_deleted;
use crate::worker::{ReconcileError, for_each_change, run_workers};

const FINALIZER: &str = "kubernetes.io/pv-protection";

pub(crate) async fn run(context: Context) {
    let volumes = context.informers.persistent_volumes().clone();
    let (queue, store) = (context.queue("pvprotection"), volumes.store());
    let changes = for_each_change(volumes.subscribe(), |change| queue.add(change.key, change.cause));
    let reconciles = async {
        volumes.synced().await;
        run_workers(&queue, 1, |key| reconcile(&context, &store, key)).await
    };
    futures::join!(changes, reconciles);
}

async fn reconcile(
    context: &Context,
    volumes: &Store<PersistentVolume>,
    key: ObjectKey,
) -> Result<(), ReconcileError> {
    let Some(volume) = volumes.get(&key) else { return Ok(()) };
    let is_used = volume.status.as_ref().is_some_and(|status| status.phase.as_deref() == Some("Bound"));
    if let Some(next) = next_finalizers(&*volume, FINALIZER, || is_used) {
        context.client.api::<PersistentVolume>().replace(&next).await?;
    }
    Ok(())
}

/// Returns the object with the finalizer, or without it if it is being deleted and nothing uses it. Returns `None` if
/// nothing changes.
pub(crate) fn next_finalizers<K: Kind>(
    object: &K,
    finalizer: &str,
    is_used: impl FnOnce() -> bool,
) -> Option<K> {
    let mut finalizers = object.metadata().finalizers.clone().unwrap_or_default();
    let has_finalizer = finalizers.iter().any(|own| own == finalizer);
    match (is_being_deleted(object), has_finalizer) {
        (false, false) => finalizers.push(finalizer.to_owned()),
        (true, true) if !is_used() => finalizers.retain(|own| own != finalizer),
        _ => return None,
    }
    let mut next = object.clone();
    next.metadata_mut().finalizers = Some(finalizers);
    Some(next)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(metadata: Value, is_used: bool, expected: Option<&[&str]>) {
        let volume: PersistentVolume = serde_json::from_value(json!({"metadata": metadata})).unwrap();
        let next = next_finalizers(&volume, FINALIZER, || is_used);
        let finalizers = next.map(|next| next.metadata.finalizers.unwrap());
        let expected = expected.map(|names| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>());
        assert_eq!(finalizers, expected);
    }

    #[test]
    fn an_object_has_the_finalizer_until_it_is_deleted_and_unused() {
        let deleted =
            json!({"deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": ["other", FINALIZER]});
        check(json!({"finalizers": ["other"]}), false, Some(&["other", FINALIZER]));
        check(json!({"finalizers": [FINALIZER]}), false, None);
        check(deleted.clone(), true, None);
        check(deleted, false, Some(&["other"]));
        check(json!({"deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": ["other"]}), false, None);
    }
}
