//! Writes the binding of a claim and a volume. Four writes complete it: the volume, its phase, the claim and its phase. If
//! one fails, the next reconcile continues. Counterparts: `bind`, `unbindVolume` and the update functions.

use std::sync::Arc;

use k8s_openapi::api::core::v1::{
    PersistentVolume, PersistentVolumeClaim, PersistentVolumeClaimStatus, PersistentVolumeStatus,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_client::{EventType, reference};

use super::matching::is_bound_to;
use super::{
    BIND_COMPLETED, BOUND_BY_CONTROLLER, Binder, claim_phase, has_annotation, volume_name, volume_phase,
};
use crate::objects::{name, uid};
use crate::worker::ReconcileError;

impl Binder {
    pub(super) async fn bind(
        &self,
        volume: Arc<PersistentVolume>,
        claim: Arc<PersistentVolumeClaim>,
    ) -> Result<(), ReconcileError> {
        let volume = match bound_volume(&volume, &claim) {
            Some(bound) => self.write_volume(&bound).await?,
            None => volume,
        };
        let volume = self.set_volume_phase(volume, "Bound", "").await?;
        let claim = match bound_claim(&claim, &volume) {
            Some(bound) => self.write_claim(&bound).await?,
            None => claim,
        };
        self.set_claim_phase(claim, "Bound", Some(&volume)).await?;
        Ok(())
    }

    /// Releases a volume whose claim is bound to another volume.
    pub(super) async fn unbind(&self, volume: &PersistentVolume) -> Result<(), ReconcileError> {
        let mut free = volume.clone();
        let is_own = has_annotation(volume, BOUND_BY_CONTROLLER);
        if let Some(annotations) = &mut free.metadata.annotations {
            annotations.remove(BOUND_BY_CONTROLLER);
        }
        if let Some(spec) = &mut free.spec {
            match &mut spec.claim_ref {
                // The user's reference stays.
                Some(claim) if !is_own => claim.uid = None,
                claim => *claim = None,
            }
        }
        let free = self.write_volume(&free).await?;
        self.set_volume_phase(free, "Available", "").await?;
        Ok(())
    }

    pub(super) async fn write_volume(
        &self,
        volume: &PersistentVolume,
    ) -> Result<Arc<PersistentVolume>, ReconcileError> {
        Ok(self.volumes.record(self.context.client.api().replace(volume).await?))
    }

    pub(super) async fn write_claim(
        &self,
        claim: &PersistentVolumeClaim,
    ) -> Result<Arc<PersistentVolumeClaim>, ReconcileError> {
        Ok(self.claims.record(self.context.client.api().replace(claim).await?))
    }

    pub(super) async fn set_volume_phase(
        &self,
        volume: Arc<PersistentVolume>,
        phase: &str,
        message: &str,
    ) -> Result<Arc<PersistentVolume>, ReconcileError> {
        if volume_phase(&volume) == phase {
            return Ok(volume);
        }
        let status = PersistentVolumeStatus {
            phase: Some(phase.to_owned()),
            message: Some(message.to_owned()).filter(|message| !message.is_empty()),
            last_phase_transition_time: Some(Time(self.context.now())),
            ..volume.status.clone().unwrap_or_default()
        };
        let next = PersistentVolume { status: Some(status), ..PersistentVolume::clone(&volume) };
        Ok(self.volumes.record(self.context.client.api().replace_status(&next).await?))
    }

    /// Sets the phase Failed and records an event, unless the volume has failed before.
    pub(super) async fn fail_volume(
        &self,
        volume: Arc<PersistentVolume>,
        reason: &'static str,
        message: String,
    ) -> Result<(), ReconcileError> {
        if volume_phase(&volume) != "Failed" {
            let volume = self.set_volume_phase(volume, "Failed", &message).await?;
            self.context.event(reference(&*volume), EventType::Warning, reason, message);
        }
        Ok(())
    }

    /// Sets the claim's phase, and the properties of its volume.
    pub(super) async fn set_claim_phase(
        &self,
        claim: Arc<PersistentVolumeClaim>,
        phase: &str,
        volume: Option<&PersistentVolume>,
    ) -> Result<Arc<PersistentVolumeClaim>, ReconcileError> {
        let status = claim_status(&claim, phase, volume);
        if claim.status.as_ref() == Some(&status) {
            return Ok(claim);
        }
        let next = PersistentVolumeClaim { status: Some(status), ..PersistentVolumeClaim::clone(&claim) };
        Ok(self.claims.record(self.context.client.api().replace_status(&next).await?))
    }

    /// Sets the phase Lost and records an event, unless the claim was lost before.
    pub(super) async fn lose_claim(
        &self,
        claim: Arc<PersistentVolumeClaim>,
        reason: &'static str,
        message: &str,
    ) -> Result<(), ReconcileError> {
        if claim_phase(&claim) != "Lost" {
            let claim = self.set_claim_phase(claim, "Lost", None).await?;
            self.context.event(reference(&*claim), EventType::Warning, reason, message.to_owned());
        }
        Ok(())
    }
}

/// Returns the volume with a reference to the claim, or `None` if it already has that reference.
fn bound_volume(volume: &PersistentVolume, claim: &PersistentVolumeClaim) -> Option<PersistentVolume> {
    let bound_uid = volume.spec.as_ref().and_then(|spec| spec.claim_ref.as_ref()?.uid.as_deref());
    let is_reserved = is_bound_to(volume, claim);
    if is_reserved && bound_uid == Some(uid(claim)) {
        return None;
    }
    let mut bound = volume.clone();
    bound.spec.get_or_insert_default().claim_ref = Some(reference(claim));
    if !is_reserved {
        let annotations = bound.metadata.annotations.get_or_insert_default();
        annotations.insert(BOUND_BY_CONTROLLER.to_owned(), "yes".to_owned());
    }
    Some(bound)
}

/// Returns the claim bound to the volume, or `None` if it already is.
fn bound_claim(claim: &PersistentVolumeClaim, volume: &PersistentVolume) -> Option<PersistentVolumeClaim> {
    let is_named = volume_name(claim) == name(volume);
    if is_named && has_annotation(claim, BIND_COMPLETED) {
        return None;
    }
    let mut bound = claim.clone();
    let annotations = bound.metadata.annotations.get_or_insert_default();
    annotations.insert(BIND_COMPLETED.to_owned(), "yes".to_owned());
    if !is_named {
        annotations.insert(BOUND_BY_CONTROLLER.to_owned(), "yes".to_owned());
        bound.spec.get_or_insert_default().volume_name = Some(name(volume).to_owned());
    }
    Some(bound)
}

fn claim_status(
    claim: &PersistentVolumeClaim,
    phase: &str,
    volume: Option<&PersistentVolume>,
) -> PersistentVolumeClaimStatus {
    let mut status = claim.status.clone().unwrap_or_default();
    let spec = volume.and_then(|volume| volume.spec.as_ref());
    let is_new_phase = claim_phase(claim) != phase;
    status.phase = Some(phase.to_owned());
    status.access_modes = spec.and_then(|spec| spec.access_modes.clone());
    if spec.is_none() {
        status.capacity = None;
        status.current_volume_attributes_class_name = None;
    }
    // Later the capacity may differ, while the file system is being resized.
    if let Some(spec) = spec.filter(|_| is_new_phase) {
        status.capacity = spec.capacity.clone();
        status.current_volume_attributes_class_name = spec.volume_attributes_class_name.clone();
    }
    status
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_binding_records_who_chose_the_other_object() {
        let claim = |volume: &str| -> PersistentVolumeClaim {
            let metadata = json!({"name": "c", "namespace": "default", "uid": "u"});
            serde_json::from_value(json!({"metadata": metadata, "spec": {"volumeName": volume}})).unwrap()
        };
        let volume = |claim: serde_json::Value| -> PersistentVolume {
            serde_json::from_value(json!({"metadata": {"name": "v"}, "spec": {"claimRef": claim}})).unwrap()
        };
        let free = bound_volume(&volume(json!(null)), &claim("")).unwrap();
        assert!(has_annotation(&free, BOUND_BY_CONTROLLER));
        assert!(bound_volume(&free, &claim("")).is_none());
        let reserved = volume(json!({"name": "c", "namespace": "default"}));
        let reserved = bound_volume(&reserved, &claim("")).unwrap();
        assert!(!has_annotation(&reserved, BOUND_BY_CONTROLLER));
        assert_eq!(reserved.spec.unwrap().claim_ref.unwrap().uid.as_deref(), Some("u"));
        let chosen = bound_claim(&claim(""), &free).unwrap();
        assert!(has_annotation(&chosen, BOUND_BY_CONTROLLER) && has_annotation(&chosen, BIND_COMPLETED));
        let named = bound_claim(&claim("v"), &free).unwrap();
        assert!(!has_annotation(&named, BOUND_BY_CONTROLLER));
        assert!(bound_claim(&named, &free).is_none());
    }
}
