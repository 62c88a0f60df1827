//! Creates, corrects and deletes the pods and claims of a StatefulSet. Counterpart: `StatefulPodControl`.

use std::sync::Arc;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use labkit_api::ObjectKey;
use labkit_client::{DeleteOptions, EventType, reference};

use super::identity::{self, is_rolling_update, ordinal, partition};
use super::sync::Revisions;
use super::{StatefulSets, claims};
use crate::objects::{is_being_deleted, key, name};
use crate::revisions;
use crate::worker::{ReconcileError, ignore_not_found};

impl StatefulSets {
    pub(super) async fn create_pod(
        &self,
        set: &StatefulSet,
        revisions: &Revisions,
        ordinal: i32,
    ) -> Result<(), ReconcileError> {
        let is_old = is_rolling_update(set) && ordinal < partition(set);
        let revision = if is_old { &revisions.current } else { &revisions.update };
        let pod = identity::new_pod(set, revisions::template(revision)?, name(revision), ordinal);
        if let Err(error) = self.create_claims(set, &pod).await {
            let failed = Err(error);
            self.pod_event(set, "create", name(&pod), &failed);
            return failed;
        }
        match self.context.client.api::<Pod>().create(&pod).await {
            // Either the cache does not contain the pod yet, or an old pod with this name is still terminating.
            Err(error) if error.is_already_exists() => Err(error.into()),
            created => {
                let created = created.map(drop).map_err(ReconcileError::from);
                self.pod_event(set, "create", name(&pod), &created);
                created
            }
        }
    }

    pub(super) async fn delete_pod(&self, set: &StatefulSet, pod: &Pod) -> Result<(), ReconcileError> {
        let key = key(pod);
        let api = self.context.client.api::<Pod>();
        let deleted =
            ignore_not_found(api.delete(&key.namespace, &key.name, &DeleteOptions::default()).await);
        self.pod_event(set, "delete", &key.name, &deleted);
        deleted
    }

    pub(super) async fn correct_pod(&self, set: &StatefulSet, pod: &Pod) -> Result<(), ReconcileError> {
        let corrected = self.try_to_correct_pod(set, pod).await;
        self.pod_event(set, "update", name(pod), &corrected);
        corrected
    }

    async fn try_to_correct_pod(&self, set: &StatefulSet, pod: &Pod) -> Result<(), ReconcileError> {
        self.create_claims(set, pod).await?;
        self.correct_owners(set, pod).await?;
        if let Some(corrected) = ordinal(set, pod).and_then(|ordinal| identity::corrected(set, pod, ordinal))
        {
            self.context.client.api::<Pod>().replace(&corrected).await?;
        }
        Ok(())
    }

    pub(super) fn claim(&self, set: &StatefulSet, name: &str) -> Option<Arc<PersistentVolumeClaim>> {
        self.claims.get(&ObjectKey::new(set.metadata.namespace.as_deref().unwrap_or_default(), name))
    }

    /// Creates the missing claims of a pending pod and corrects the owners of its claims.
    pub(super) async fn complete_claims(&self, set: &StatefulSet, pod: &Pod) -> Result<(), ReconcileError> {
        self.create_claims(set, pod).await?;
        let corrected = self.correct_owners(set, pod).await;
        if corrected.is_err() {
            self.pod_event(set, "update", name(pod), &corrected);
        }
        corrected
    }

    /// Creates the missing claims of a pod.
    async fn create_claims(&self, set: &StatefulSet, pod: &Pod) -> Result<(), ReconcileError> {
        let ordinal = ordinal(set, pod).expect("the set's pods have an ordinal");
        let mut errors = Vec::new();
        for claim in claims::new_claims(set, ordinal) {
            let claim_name = name(&claim);
            if let Some(present) = self.claim(set, claim_name) {
                if is_being_deleted(&*present) {
                    errors.push(format!("pvc {claim_name} is being deleted"));
                }
                continue;
            }
            let created = self.context.client.api::<PersistentVolumeClaim>().create(&claim).await;
            let (event_type, reason, message) = match &created {
                Ok(_) => {
                    let message = format!(
                        "create Claim {claim_name} Pod {} in StatefulSet {} success",
                        name(pod),
                        name(set)
                    );
                    (EventType::Normal, "SuccessfulCreate", message)
                }
                Err(error) => {
                    errors.push(format!("failed to create PVC {claim_name}: {error}"));
                    if error.is_already_exists() {
                        continue;
                    }
                    let message = format!(
                        "create Claim {claim_name} for Pod {} in StatefulSet {} failed error: {error}",
                        name(pod),
                        name(set)
                    );
                    (EventType::Warning, "FailedCreate", message)
                }
            };
            self.context.event(reference(set), event_type, reason, message);
        }
        if errors.is_empty() { Ok(()) } else { Err(ReconcileError::Message(errors.join(", "))) }
    }

    /// Corrects the owners of a pod's claims.
    pub(super) async fn correct_owners(&self, set: &StatefulSet, pod: &Pod) -> Result<(), ReconcileError> {
        let ordinal = ordinal(set, pod).expect("the set's pods have an ordinal");
        for claim in claims::names(set, ordinal).filter_map(|claim| self.claim(set, &claim)) {
            if claims::has_other_controller(set, &claim, pod) {
                let message = format!(
                    "PersistentVolumeClaim {} has a conflicting OwnerReference that acts as a manging controller, the \
                     retention policy is ignored for this claim",
                    name(&*claim)
                );
                self.context.event(reference(set), EventType::Warning, "ConflictingController", message);
            }
            let Some(owners) = claims::corrected_owners(set, &claim, pod, ordinal) else { continue };
            let mut updated = PersistentVolumeClaim::clone(&claim);
            updated.metadata.owner_references = Some(owners);
            self.context.client.api::<PersistentVolumeClaim>().replace(&updated).await?;
        }
        Ok(())
    }

    fn pod_event(
        &self,
        set: &StatefulSet,
        verb: &'static str,
        pod: &str,
        outcome: &Result<(), ReconcileError>,
    ) {
        let text = format!("{verb} Pod {pod} in StatefulSet {}", name(set));
        let (event_type, message) = match outcome {
            Ok(()) => (EventType::Normal, format!("{text} successful")),
            Err(error) => (EventType::Warning, format!("{text} failed error: {error}")),
        };
        let reason = match (verb, outcome.is_ok()) {
            ("create", true) => "SuccessfulCreate",
            ("create", false) => "FailedCreate",
            ("delete", true) => "SuccessfulDelete",
            ("delete", false) => "FailedDelete",
            (_, true) => "SuccessfulUpdate",
            (_, false) => "FailedUpdate",
        };
        self.context.event(reference(set), event_type, reason, message);
    }
}
