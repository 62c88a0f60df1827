//! Removes what a run has made, and verifies that it is gone.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use jiff::SignedDuration;
use k8s_openapi::api::core::v1::{Namespace, PersistentVolume};
use labkit_kinds::stored::StoredKind;
use serde_json::json;
use tokio::time::Instant;

use crate::api::{ApiServer, MERGE_PATCH};
use crate::error::ClusterError;
use crate::guard::{DEFAULT, is_open_cluster_kind};
use crate::kinds::{folder_of, key_in};
use crate::mirror::{Mirror, Mirrored};
use crate::reservation::Record;

/// The time that controllers get to finish their finalizers, and provisioners to delete their volumes.
const PATIENCE: Duration = Duration::from_secs(15);
const TIME_MAX: Duration = Duration::from_secs(120);
const ROUND_INTERVAL: Duration = Duration::from_millis(500);
const GRACE_PERIOD_SECONDS: i64 = 1;
const REQUESTS_AT_ONCE: usize = 16;

/// How long after the death of a run its controllers may still create objects. Later ones are somebody else's.
const AFTERMATH: SignedDuration = SignedDuration::from_secs(10);

/// The longest chain of owners that is followed. Owners can form a circle.
const OWNERS_MAX: usize = 8;

/// Removes the objects of a run, and restores the labels of `default`.
pub(crate) async fn clean(
    api: &ApiServer,
    mirror: &Arc<Mirror>,
    record: &Record,
) -> Result<(), ClusterError> {
    let began = Instant::now();
    // The mirror can lag behind, so the run's objects only count as gone right after a refresh.
    let mut is_refreshed = false;
    loop {
        let (events, objects): (Vec<_>, Vec<_>) =
            objects_of_run(mirror, record).into_iter().partition(|object| object.kind.is("", "events"));
        if objects.is_empty() {
            if is_refreshed {
                // A kubelet can still report on a pod that is gone, so Events get only one round.
                remove_all(api, events, Finalizers::Wait).await?;
                break;
            }
            mirror.refresh().await?;
            is_refreshed = true;
            continue;
        }
        is_refreshed = false;
        if began.elapsed() > TIME_MAX {
            return Err(ClusterError::NotClean(objects.iter().map(ToString::to_string).collect()));
        }
        let finalizers = if began.elapsed() > PATIENCE { Finalizers::Remove } else { Finalizers::Wait };
        remove_all(api, objects, finalizers).await?;
        tokio::time::sleep(ROUND_INTERVAL).await;
    }
    if !record.labels_of_default.is_empty() {
        let patch = json!({"metadata": {"labels": record.labels_of_default}});
        api.patch(&format!("/api/v1/namespaces/{DEFAULT}"), MERGE_PATCH, &patch).await?;
    }
    Ok(())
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

/// Returns the objects that belong to a run.
pub(crate) fn objects_of_run(mirror: &Mirror, record: &Record) -> Vec<Arc<Mirrored>> {
    let all = mirror.with_prefix("");
    let by_uid = all.iter().filter_map(|object| Some((object.metadata.uid.as_deref()?, &**object))).collect();
    let ownership = Ownership { record, by_uid };
    all.iter().filter(|object| ownership.is_of_run(object, OWNERS_MAX)).cloned().collect()
}

/// Decides which objects belong to a run.
struct Ownership<'a> {
    record: &'a Record,
    by_uid: BTreeMap<&'a str, &'a Mirrored>,
}

impl Ownership<'_> {
    fn is_of_run(&self, object: &Mirrored, owners_left: usize) -> bool {
        let record = self.record;
        if record.before.contains(&object.key) {
            return false;
        }
        if record.created.contains(&object.key) {
            return true;
        }
        match object.namespace() {
            Some(DEFAULT) => self.is_of_run_in_default(object, owners_left),
            Some(namespace) => self.has_created_namespace(namespace),
            None => self.is_of_run_without_namespace(object),
        }
    }

    /// What an earlier object owns, such as a new pod of its Deployment, is not the run's.
    fn is_of_run_in_default(&self, object: &Mirrored, owners_left: usize) -> bool {
        let references = object.metadata.owner_references.iter().flatten();
        let mut owners = references.filter_map(|reference| self.by_uid.get(reference.uid.as_str()));
        match owners.next() {
            Some(owner) if owners_left > 0 => self.is_of_run(owner, owners_left - 1),
            _ => self.may_be_of_workload(object),
        }
    }

    fn is_of_run_without_namespace(&self, object: &Mirrored) -> bool {
        let kind = &object.kind;
        if let Some(claim) = volume_of(object).and_then(|volume| volume.spec?.claim_ref) {
            let namespace = claim.namespace.unwrap_or_default();
            let key = key_in(
                &folder_of("", "persistentvolumeclaims"),
                Some(&namespace),
                &claim.name.unwrap_or_default(),
            );
            let is_in_default = namespace == DEFAULT && !self.record.before.contains(&key);
            return self.has_created_namespace(&namespace)
                || self.record.created.contains(&key)
                || (is_in_default && self.may_be_of_workload(object));
        }
        let definition = format!("{}{}.{}", StoredKind::definitions_folder(), kind.plural, kind.gvk.group);
        self.record.created.contains(&definition)
            || (is_open_cluster_kind(&kind.gvk.group, &kind.plural) && self.may_be_of_workload(object))
    }

    /// Whether a new object that no step has created can come from a controller or a pod of the run.
    fn may_be_of_workload(&self, object: &Mirrored) -> bool {
        let created_at = object.metadata.creation_timestamp.as_ref().map(|time| time.0);
        let is_later =
            self.record.died_at.zip(created_at).is_some_and(|(died, created)| created > died + AFTERMATH);
        self.record.owns_default && !is_later
    }

    fn has_created_namespace(&self, name: &str) -> bool {
        self.record.created.contains(&key_in(&folder_of("", "namespaces"), None, name))
    }
}
