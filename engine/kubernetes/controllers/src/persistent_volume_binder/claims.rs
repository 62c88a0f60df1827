//! The reconcile of a claim. Counterparts: `syncUnboundClaim` and `syncBoundClaim`.

use std::cmp::Reverse;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{PersistentVolume, PersistentVolumeClaim, Pod};
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_api::ObjectKey;
use labkit_client::pods::has_ended;
use labkit_client::volume_matching::{Candidates, claims};
use labkit_client::{EventType, reference};

use super::{BIND_COMPLETED, BOUND_BY_CONTROLLER, Binder, SELECTED_NODE};
use super::{annotation, claim_key, has_annotation, matching, volume_name};
use crate::objects::{key, name, uid};
use crate::pods::node_name;
use crate::worker::ReconcileError;

/// Annotations of the default class. The second one is deprecated.
const DEFAULT_CLASS: [&str; 2] =
    ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];

impl Binder {
    pub(super) async fn reconcile_claim(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(claim) = self.claims.get(&key) else { return Ok(()) };
        if has_annotation(&*claim, BIND_COMPLETED) {
            self.reconcile_bound(claim).await
        } else if volume_name(&claim).is_empty() {
            self.find_volume(claim).await
        } else {
            self.bind_to_named_volume(claim).await
        }
    }

    /// Checks that the claim still has its volume.
    async fn reconcile_bound(&self, claim: Arc<PersistentVolumeClaim>) -> Result<(), ReconcileError> {
        if volume_name(&claim).is_empty() {
            let message = "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!";
            return self.lose_claim(claim, "ClaimLost", message).await;
        }
        let Some(volume) = self.volumes.get(&ObjectKey::new("", volume_name(&claim))) else {
            let message = "Bound claim has lost its PersistentVolume. Data on the volume is lost!";
            return self.lose_claim(claim, "ClaimLost", message).await;
        };
        let bound = volume.spec.as_ref().and_then(|spec| spec.claim_ref.as_ref());
        if bound.is_none_or(|bound| bound.uid.as_deref() == Some(uid(&*claim))) {
            return self.bind(volume, claim).await;
        }
        let message = "Two claims are bound to the same volume, this one is bound incorrectly";
        self.lose_claim(claim, "ClaimMisbound", message).await
    }

    /// Binds a claim to any volume that fits, or starts the provisioning of one.
    async fn find_volume(&self, claim: Arc<PersistentVolumeClaim>) -> Result<(), ReconcileError> {
        let class = self.classes.get(&ObjectKey::new("", matching::class_of_claim(&claim)));
        let waits_for_consumer = matching::waits_for_consumer(class.as_deref());
        let candidates = if waits_for_consumer { Candidates::Reserved } else { Candidates::All };
        if let Some(volume) = matching::best_match(&claim, &self.volumes.list(), candidates) {
            return self.bind(volume, claim).await;
        }
        if !matching::has_class(&claim)
            && let Some(class) = default_class(&self.classes.list())
        {
            let mut classified = PersistentVolumeClaim::clone(&claim);
            classified.spec.get_or_insert_default().storage_class_name = Some(name(class).to_owned());
            self.write_claim(&classified).await?;
            return Ok(());
        }
        if waits_for_consumer && !has_annotation(&*claim, SELECTED_NODE) {
            let (reason, message) = self.consumer_event(&claim);
            self.context.event(reference(&*claim), EventType::Normal, reason, message);
        } else if !matching::class_of_claim(&claim).is_empty() {
            return self.provision(claim).await;
        } else {
            let message = "no persistent volumes available for this claim and no storage class is set";
            self.context.event(reference(&*claim), EventType::Normal, "FailedBinding", message.to_owned());
        }
        self.set_claim_phase(claim, "Pending", None).await?;
        Ok(())
    }

    /// Returns the event of a claim that waits for the scheduler.
    fn consumer_event(&self, claim: &PersistentVolumeClaim) -> (&'static str, String) {
        let pods = self.pods.list_in(&key(claim).namespace);
        let waits = |pod: &&Arc<Pod>| {
            !has_ended(pod) && node_name(pod).is_empty() && claims(pod).any(|own| own == name(claim))
        };
        let pods: Vec<&str> = pods.iter().filter(waits).map(|pod| name(&**pod)).collect();
        match pods.as_slice() {
            [] => {
                ("WaitForFirstConsumer", "waiting for first consumer to be created before binding".to_owned())
            }
            [pod] => ("WaitForPodScheduled", format!("waiting for pod {pod} to be scheduled")),
            pods => ("WaitForPodScheduled", format!("waiting for pods {} to be scheduled", pods.join(","))),
        }
    }

    async fn bind_to_named_volume(&self, claim: Arc<PersistentVolumeClaim>) -> Result<(), ReconcileError> {
        let volume = self.volumes.get(&ObjectKey::new("", volume_name(&claim)));
        match volume {
            Some(volume) if matching::is_bound_to(&volume, &claim) => return self.bind(volume, claim).await,
            Some(volume) if claim_key(&volume).is_none() => match matching::check(&volume, &claim) {
                Ok(()) => return self.bind(volume, claim).await,
                Err(why) => {
                    let message = format!("Cannot bind to requested volume {:?}: {why}", name(&*volume));
                    self.context.event(reference(&*claim), EventType::Warning, "VolumeMismatch", message);
                }
            },
            Some(volume) => self.report_taken_volume(&volume, &claim)?,
            // The user may create the volume later.
            None => {}
        }
        self.set_claim_phase(claim, "Pending", None).await?;
        Ok(())
    }

    fn report_taken_volume(
        &self,
        volume: &PersistentVolume,
        claim: &PersistentVolumeClaim,
    ) -> Result<(), ReconcileError> {
        let message = format!("volume {:?} already bound to a different claim.", name(volume));
        self.context.event(reference(claim), EventType::Warning, "FailedBinding", message);
        if !has_annotation(claim, BOUND_BY_CONTROLLER) {
            return Ok(());
        }
        let (claim, volume, other) = (key(claim), name(volume), claim_key(volume).unwrap_or_default());
        Err(ReconcileError::Message(format!(
            "invalid binding of claim \"{claim}\" to volume {volume:?}: volume already claimed by \"{other}\""
        )))
    }
}

/// Returns the newest default class. If several have the same age, the first name wins.
pub(super) fn default_class(classes: &[Arc<StorageClass>]) -> Option<&StorageClass> {
    let is_default =
        |class: &StorageClass| DEFAULT_CLASS.iter().any(|name| annotation(class, name) == Some("true"));
    let defaults = classes.iter().map(|class| &**class).filter(|class| is_default(class));
    defaults.min_by_key(|class| {
        let created = class.metadata.creation_timestamp.as_ref().map(|created| created.0);
        (Reverse(created), name(*class).to_owned())
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_newest_default_class_wins() {
        let class = |name: &str, created: &str, is_default: &str| -> Arc<StorageClass> {
            let annotations = json!({"storageclass.kubernetes.io/is-default-class": is_default});
            let metadata = json!({"name": name, "creationTimestamp": created, "annotations": annotations});
            Arc::new(serde_json::from_value(json!({"metadata": metadata, "provisioner": "p"})).unwrap())
        };
        let classes = [
            class("a-old", "2026-01-01T00:00:00Z", "true"),
            class("b-new", "2026-01-02T00:00:00Z", "true"),
            class("c-new", "2026-01-02T00:00:00Z", "true"),
            class("d-other", "2026-01-03T00:00:00Z", "false"),
        ];
        assert_eq!(default_class(&classes).map(name), Some("b-new"));
        assert!(default_class(&classes[3..]).is_none());
    }
}
