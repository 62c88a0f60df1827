//! The reconcile of a volume: its phase follows its claim. Counterpart: `syncVolume`.

use std::sync::Arc;

use k8s_openapi::api::core::v1::{PersistentVolume, PersistentVolumeClaim};
use labkit_api::ObjectKey;
use labkit_client::{EventType, reference};

use super::{
    Binder, PROVISIONED_BY, claim_key, has_annotation, matching, reclaiming, volume_name, volume_phase,
};
use crate::objects::{key, name, uid};
use crate::worker::ReconcileError;

impl Binder {
    pub(super) async fn reconcile_volume(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(mut volume) = self.volumes.get(&key) else { return Ok(()) };
        if let Some(next) = reclaiming::with_right_finalizers(&volume) {
            volume = self.write_volume(&next).await?;
        }
        let claim_uid = volume.spec.as_ref().and_then(|spec| spec.claim_ref.as_ref()?.uid.clone());
        let Some(claim_uid) = claim_uid.filter(|uid| !uid.is_empty()) else {
            // Nobody uses the volume yet. A reference without a uid reserves it.
            self.set_volume_phase(volume, "Available", "").await?;
            return Ok(());
        };
        let Some(claim) = self.claim_of(&volume, &claim_uid).await? else {
            return self.release(volume).await;
        };
        if volume_name(&claim) == name(&*volume) {
            self.set_volume_phase(volume, "Bound", "").await?;
        } else if volume_name(&claim).is_empty() {
            self.continue_binding(&volume, &claim);
        } else if has_annotation(&*volume, PROVISIONED_BY) && reclaim_policy(&volume) == "Delete" {
            // The volume was provisioned for this claim, but the claim is now bound to another volume.
            return self.release(volume).await;
        } else {
            return self.unbind(&volume).await;
        }
        Ok(())
    }

    /// Returns the volume's claim if it still exists. The cache may not contain a new claim yet, and its volume must not be
    /// reclaimed by mistake, so the API server is asked.
    async fn claim_of(
        &self,
        volume: &PersistentVolume,
        claim_uid: &str,
    ) -> Result<Option<Arc<PersistentVolumeClaim>>, ReconcileError> {
        let Some(claim_key) = claim_key(volume) else { return Ok(None) };
        let cached = self.claims.get(&claim_key);
        if let Some(cached) = &cached
            && uid(&**cached) == claim_uid
        {
            return Ok(Some(cached.clone()));
        }
        if cached.is_none() && is_released(volume) {
            return Ok(None);
        }
        match self.context.client.api().get(&claim_key.namespace, &claim_key.name).await {
            Ok(live) => Ok(Some(Arc::new(live)).filter(|live| uid(&**live) == claim_uid)),
            Err(error) if error.is_not_found() => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Lets the reconcile of the claim complete the binding.
    fn continue_binding(&self, volume: &PersistentVolume, claim: &PersistentVolumeClaim) {
        if matching::has_same_volume_mode(volume, claim) {
            return self.claim_queue.add(key(claim), None);
        }
        let message = format!(
            "Cannot bind PersistentVolume to requested PersistentVolumeClaim {:?} due to incompatible volumeMode.",
            name(claim)
        );
        self.context.event(reference(volume), EventType::Warning, "VolumeMismatch", message);
        let message = format!(
            "Cannot bind PersistentVolume {:?} to requested PersistentVolumeClaim due to incompatible volumeMode.",
            name(volume)
        );
        self.context.event(reference(claim), EventType::Warning, "VolumeMismatch", message);
    }

    async fn release(&self, volume: Arc<PersistentVolume>) -> Result<(), ReconcileError> {
        // The phase Failed stays, so that the user sees the problem.
        let volume =
            if is_released(&volume) { volume } else { self.set_volume_phase(volume, "Released", "").await? };
        self.reclaim(volume).await
    }
}

fn is_released(volume: &PersistentVolume) -> bool {
    matches!(volume_phase(volume), "Released" | "Failed")
}

pub(super) fn reclaim_policy(volume: &PersistentVolume) -> &str {
    let policy = volume.spec.as_ref().and_then(|spec| spec.persistent_volume_reclaim_policy.as_deref());
    policy.unwrap_or("Retain")
}
