//! Removes what a run has made, and verifies that it is gone.

use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use k8s_openapi::api::core::v1::{Namespace, PersistentVolume};
use serde_json::json;
use tokio::time::Instant;

use crate::api::{ApiServer, MERGE_PATCH};
use crate::creators::POLICY;
use crate::error::ClusterError;
use crate::mirror::Mirrored;
use crate::ownership::Ownership;
use crate::rules::DEFAULT;

/// The time that controllers get to finish their finalizers, and provisioners to delete their volumes.
const PATIENCE: Duration = Duration::from_secs(15);
const TIME_MAX: Duration = Duration::from_secs(120);
const ROUND_INTERVAL: Duration = Duration::from_millis(500);
const GRACE_PERIOD_SECONDS: i64 = 1;
const REQUESTS_AT_ONCE: usize = 16;

/// Removes the objects of a run, and restores the labels of `default`.
pub(crate) async fn clean(ownership: &Ownership) -> Result<(), ClusterError> {
    let Ownership { api, mirror, reservation, .. } = ownership;
    let began = Instant::now();
    ownership.end_open_requests().await?;
    // The mirror can lag behind, so the run's objects only count as gone right after a refresh.
    let mut is_refreshed = false;
    loop {
        ownership.store().await?;
        let (events, objects): (Vec<_>, Vec<_>) =
            ownership.objects().into_iter().partition(|object| object.kind.is("", "events"));
        let (last, first): (Vec<_>, Vec<_>) = objects.into_iter().partition(|object| goes_last(object));
        if first.is_empty() && !is_refreshed {
            mirror.refresh().await?;
            is_refreshed = true;
            continue;
        }
        let objects = if first.is_empty() { last } else { first };
        if objects.is_empty() {
            // A kubelet can still report on a pod that is gone, so Events get only one round.
            remove_all(api, events, Finalizers::Wait).await?;
            break;
        }
        is_refreshed = false;
        if began.elapsed() > TIME_MAX {
            return Err(ClusterError::NotClean(objects.iter().map(ToString::to_string).collect()));
        }
        let finalizers = if began.elapsed() > PATIENCE { Finalizers::Remove } else { Finalizers::Wait };
        remove_all(api, objects, finalizers).await?;
        tokio::time::sleep(ROUND_INTERVAL).await;
    }
    let labels = reservation.read(|record| record.labels_of_default.clone());
    if !labels.is_empty() {
        let patch = json!({"metadata": {"labels": labels}});
        api.patch(&format!("/api/v1/namespaces/{DEFAULT}"), MERGE_PATCH, &patch).await?;
    }
    Ok(())
}

/// Whether an object stays until the run's pods are gone. labkit's policy and the roles show what those have created.
fn goes_last(object: &Mirrored) -> bool {
    object.name() == POLICY || object.kind.gvk.group == "rbac.authorization.k8s.io"
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Finalizers {
    Wait,
    Remove,
}

async fn remove_all(
    api: &ApiServer,
    mut objects: Vec<Arc<Mirrored>>,
    finalizers: Finalizers,
) -> Result<(), ClusterError> {
    // Owners go first, so that they replace no dependents.
    objects.sort_by_key(|object| object.metadata.owner_references.is_some());
    let removals: Vec<_> = objects.into_iter().map(|object| remove(api, object, finalizers)).collect();
    stream::iter(removals).buffer_unordered(REQUESTS_AT_ONCE).try_collect().await
}

/// Takes the next step to remove an object: deletes it, waits for it, or removes its finalizers.
async fn remove(api: &ApiServer, object: Arc<Mirrored>, finalizers: Finalizers) -> Result<(), ClusterError> {
    let metadata = &object.metadata;
    let is_leaving = metadata.deletion_timestamp.is_some()
        && metadata.deletion_grace_period_seconds <= Some(GRACE_PERIOD_SECONDS);
    let removed = match finalizers {
        Finalizers::Wait if is_leaving || is_left_to_provisioner(&object) => return Ok(()),
        Finalizers::Remove if is_leaving => {
            let patch = json!({"metadata": {"uid": metadata.uid, "finalizers": null}});
            match api.patch(&object.path(), MERGE_PATCH, &patch).await {
                Ok(_) if object.kind.is("", "namespaces") => keep_only_built_in_finalizer(api, &object).await,
                patched => patched.map(drop),
            }
        }
        _ => {
            // With a grace period of 0, a pod would disappear before its containers have ended.
            let options = json!({
                "gracePeriodSeconds": GRACE_PERIOD_SECONDS,
                "propagationPolicy": "Background",
                "preconditions": {"uid": metadata.uid},
            });
            api.delete(&object.path(), &options).await
        }
    };
    match removed {
        // The object has changed or gone in the meantime. If it stays, a later round names it.
        Err(ClusterError::Refused(_)) => Ok(()),
        removed => removed,
    }
}

/// A namespace also has finalizers in its spec, which only a subresource can change.
async fn keep_only_built_in_finalizer(api: &ApiServer, object: &Mirrored) -> Result<(), ClusterError> {
    let mut namespace: Namespace = api.get(&object.path()).await?;
    if namespace.metadata.uid != object.metadata.uid {
        return Ok(());
    }
    let Some(finalizers) = namespace.spec.as_mut().and_then(|spec| spec.finalizers.as_mut()) else {
        return Ok(());
    };
    finalizers.retain(|finalizer| finalizer == "kubernetes");
    api.replace(&format!("{}/finalize", object.path()), &namespace).await
}

/// Whether an object is a volume that its provisioner deletes. If labkit deleted it, its data would stay.
fn is_left_to_provisioner(object: &Mirrored) -> bool {
    let policy = volume_of(object).and_then(|volume| volume.spec?.persistent_volume_reclaim_policy);
    policy.as_deref() == Some("Delete")
}

fn volume_of(object: &Mirrored) -> Option<PersistentVolume> {
    if object.kind.is("", "persistentvolumes") { object.decode() } else { None }
}
