//! Reclaims a released volume: keeps or deletes it. Counterparts: `reclaimVolume` and `deleteVolumeOperation`.
//!
//! Volumes are not recycled. The policy Recycle is deprecated, and such a volume fails.

use std::sync::Arc;

use k8s_openapi::api::core::v1::PersistentVolume;
use labkit_client::DeleteOptions;

use super::local_path::LOCAL_PATH;
use super::provisioning::{DELETION_FINALIZER, HOST_PATH};
use super::volumes::reclaim_policy;
use super::{Binder, PROVISIONED_BY, annotation};
use crate::objects::{is_being_deleted, name};
use crate::worker::{ReconcileError, ignore_not_found};

/// Volumes with this annotation belong to a CSI driver.
const MIGRATED_TO: &str = "pv.kubernetes.io/migrated-to";

impl Binder {
    pub(super) async fn reclaim(&self, volume: Arc<PersistentVolume>) -> Result<(), ReconcileError> {
        match reclaim_policy(&volume) {
            "Retain" => Ok(()),
            "Delete" if self.has_local_path_of(&volume) => self.delete(&volume).await,
            "Delete" => match deletes(&volume) {
                Ok(true) => self.delete(&volume).await,
                Ok(false) => Ok(()),
                Err(why) => self.fail_volume(volume, "VolumeFailedDelete", why).await,
            },
            "Recycle" => {
                let message = "No recycler plugin found for the volume!".to_owned();
                self.fail_volume(volume, "VolumeFailedRecycle", message).await
            }
            _ => {
                let message = "Volume has unrecognized PersistentVolumeReclaimPolicy".to_owned();
                self.fail_volume(volume, "VolumeUnknownReclaimPolicy", message).await
            }
        }
    }

    fn has_local_path_of(&self, volume: &PersistentVolume) -> bool {
        self.context.config.enable_hostpath_provisioner
            && annotation(volume, PROVISIONED_BY) == Some(LOCAL_PATH)
    }

    async fn delete(&self, volume: &PersistentVolume) -> Result<(), ReconcileError> {
        let finalizers = volume.metadata.finalizers.clone().unwrap_or_default();
        if finalizers.iter().any(|finalizer| finalizer == DELETION_FINALIZER) {
            let mut next = volume.clone();
            let others = finalizers.into_iter().filter(|finalizer| finalizer != DELETION_FINALIZER);
            next.metadata.finalizers = Some(others.collect());
            self.write_volume(&next).await?;
        }
        if is_being_deleted(volume) {
            return Ok(());
        }
        let api = self.context.client.api::<PersistentVolume>();
        ignore_not_found(api.delete("", name(volume), &DeleteOptions::default()).await)
    }
}

/// Returns the volume with the right finalizers, or `None` if it has them. A provisioned volume with the policy Delete has
/// the finalizer of the controller. With another policy the finalizer would block the deletion forever. Counterpart:
/// `modifyDeletionFinalizers`.
pub(super) fn with_right_finalizers(volume: &PersistentVolume) -> Option<PersistentVolume> {
    if annotation(volume, PROVISIONED_BY) != Some(HOST_PATH) {
        return None;
    }
    let mut finalizers = volume.metadata.finalizers.clone().unwrap_or_default();
    let has_finalizer = finalizers.iter().any(|finalizer| finalizer == DELETION_FINALIZER);
    match reclaim_policy(volume) == "Delete" {
        true if !has_finalizer && !is_being_deleted(volume) => finalizers.push(DELETION_FINALIZER.to_owned()),
        false if has_finalizer => finalizers.retain(|finalizer| finalizer != DELETION_FINALIZER),
        _ => return None,
    }
    let mut next = volume.clone();
    next.metadata.finalizers = Some(finalizers);
    Some(next)
}

/// Whether the controller itself deletes the volume. Returns upstream's error if nobody can.
fn deletes(volume: &PersistentVolume) -> Result<bool, String> {
    let spec = volume.spec.as_ref();
    match annotation(volume, PROVISIONED_BY) {
        Some(HOST_PATH) => {}
        Some(name) if name.starts_with("kubernetes.io/") => {
            return Err(format!("no volume plugin matched name: {name}"));
        }
        Some(name) if !name.is_empty() => return Ok(false),
        _ if annotation(volume, MIGRATED_TO).is_some() || spec.is_some_and(|spec| spec.csi.is_some()) => {
            return Ok(false);
        }
        _ => {}
    }
    let Some(path) = spec.and_then(|spec| spec.host_path.as_ref()).map(|source| &source.path) else {
        let name = name(volume);
        return Err(format!(
            "error getting deleter volume plugin for volume {name:?}: no deletable volume plugin matched"
        ));
    };
    // Upstream refuses to delete other directories of the host.
    match path.split_once("/tmp/") {
        Some((_, rest)) if !rest.is_empty() => Ok(true),
        _ => Err(format!("host_path deleter only supports /tmp/.+ but received provided {path}")),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(provisioned_by: &str, source: Value, expected: Result<bool, &str>) {
        let metadata = json!({"name": "v", "annotations": {PROVISIONED_BY: provisioned_by}});
        let volume = serde_json::from_value(json!({"metadata": metadata, "spec": source})).unwrap();
        assert_eq!(deletes(&volume), expected.map_err(str::to_owned));
    }

    #[test]
    fn the_finalizer_follows_the_reclaim_policy() {
        let finalizers = |policy: &str, finalizers: &[&str]| {
            let metadata = json!({"annotations": {PROVISIONED_BY: HOST_PATH}, "finalizers": finalizers});
            let spec = json!({"persistentVolumeReclaimPolicy": policy});
            let volume = serde_json::from_value(json!({"metadata": metadata, "spec": spec})).unwrap();
            with_right_finalizers(&volume).and_then(|volume| volume.metadata.finalizers)
        };
        assert_eq!(finalizers("Delete", &[]), Some(vec![DELETION_FINALIZER.to_owned()]));
        assert_eq!(finalizers("Delete", &[DELETION_FINALIZER]), None);
        assert_eq!(finalizers("Retain", &["other", DELETION_FINALIZER]), Some(vec!["other".to_owned()]));
    }

    #[test]
    fn only_temporary_host_paths_are_deleted() {
        check("", json!({"hostPath": {"path": "/tmp/a"}}), Ok(true));
        check(HOST_PATH, json!({"hostPath": {"path": "/tmp/hostpath_pv/a"}}), Ok(true));
        let why = "host_path deleter only supports /tmp/.+ but received provided /srv/a";
        check("", json!({"hostPath": {"path": "/srv/a"}}), Err(why));
        check("rancher.io/local-path", json!({"hostPath": {"path": "/opt/a"}}), Ok(false));
        check("", json!({"csi": {"driver": "d", "volumeHandle": "h"}}), Ok(false));
        let why = "error getting deleter volume plugin for volume \"v\": no deletable volume plugin matched";
        check("", json!({"nfs": {"server": "s", "path": "/"}}), Err(why));
    }
}
