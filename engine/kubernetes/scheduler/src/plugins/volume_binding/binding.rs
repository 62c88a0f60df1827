//! Carries out the plan of the chosen node: reserves volumes, starts provisioners, and waits until all claims are bound.
//! Counterparts: `AssumePodVolumes`, `BindPodVolumes`.

use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::{PersistentVolume, PersistentVolumeClaim, Pod};
use labkit_api::ObjectKey;
use labkit_client::{Client, Store, reference};
use serde_json::json;

use super::claims::is_bound;
use super::{Plan, SELECTED_NODE};
use crate::objects::Objects;

/// Annotation of a volume that the controller or the scheduler chose. It is absent if the user chose the volume.
const BOUND_BY_CONTROLLER: &str = "pv.kubernetes.io/bound-by-controller";

/// Counterpart: `bindTimeoutSeconds`.
const TIMEOUT: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The informers' caches, which are newer than the state of the last decision.
#[derive(Debug, Clone)]
pub(crate) struct VolumeStores {
    pub pods: Store<Pod>,
    pub claims: Store<PersistentVolumeClaim>,
    pub volumes: Store<PersistentVolume>,
}

fn claim_key(claim: &PersistentVolumeClaim) -> ObjectKey {
    let part = |part: &Option<String>| part.clone().unwrap_or_default();
    ObjectKey::new(&part(&claim.metadata.namespace), &part(&claim.metadata.name))
}

fn volume_key(volume: &PersistentVolume) -> ObjectKey {
    ObjectKey::new("", volume.metadata.name.as_deref().unwrap_or_default())
}

impl Plan {
    /// Accounts for the plan in the next decisions, before it is written.
    pub fn assume(&self, node: &str, objects: &mut Objects) {
        for (volume, claim) in &self.bindings {
            objects.persistent_volumes.insert(volume_key(volume), Arc::new(reserved(volume, claim)));
        }
        for claim in &self.provisions {
            let mut waiting = PersistentVolumeClaim::clone(claim);
            let annotations = waiting.metadata.annotations.get_or_insert_default();
            annotations.insert(SELECTED_NODE.to_owned(), node.to_owned());
            objects.persistent_volume_claims.insert(claim_key(claim), Arc::new(waiting));
        }
    }

    /// Reverts [`Plan::assume`]: restores the plan's objects from the informers' caches.
    pub fn forget(&self, stores: &VolumeStores, objects: &mut Objects) {
        for key in self.bindings.iter().map(|(volume, _)| volume_key(volume)) {
            match stores.volumes.get(&key) {
                Some(volume) => objects.persistent_volumes.insert(key, volume),
                None => objects.persistent_volumes.remove(&key),
            };
        }
        for key in self.provisions.iter().map(|claim| claim_key(claim)) {
            match stores.claims.get(&key) {
                Some(claim) => objects.persistent_volume_claims.insert(key, claim),
                None => objects.persistent_volume_claims.remove(&key),
            };
        }
    }

    /// Returns when all claims are bound.
    pub async fn execute(
        &self,
        pod: &ObjectKey,
        node: &str,
        client: &Client,
        stores: &VolumeStores,
    ) -> Result<(), String> {
        for (volume, claim) in &self.bindings {
            client.api().replace(&reserved(volume, claim)).await.map_err(|error| error.to_string())?;
        }
        for claim in &self.provisions {
            let patch = json!({"metadata": {"annotations": {SELECTED_NODE: node},
                "resourceVersion": claim.metadata.resource_version}});
            let ObjectKey { namespace, name } = claim_key(claim);
            let claims = client.api::<PersistentVolumeClaim>();
            claims.patch(&namespace, &name, None, patch).await.map_err(|error| error.to_string())?;
        }
        let all_bound = async {
            loop {
                tokio::time::sleep(POLL_INTERVAL).await;
                if self.is_complete(pod, node, stores)? {
                    return Ok(());
                }
            }
        };
        let in_time = tokio::time::timeout(TIMEOUT, all_bound).await;
        in_time.unwrap_or_else(|_| Err("context deadline exceeded".to_owned()))
    }

    fn is_complete(&self, pod: &ObjectKey, node: &str, stores: &VolumeStores) -> Result<bool, String> {
        if stores.pods.get(pod).is_none() {
            return Err(format!("pod does not exist any more: pod {:?} not found", pod.name));
        }
        let claims = self.bindings.iter().map(|(_, claim)| (claim, false));
        let claims = claims.chain(self.provisions.iter().map(|claim| (claim, true)));
        let mut is_complete = true;
        for (claim, is_provisioned) in claims {
            let key = claim_key(claim);
            let current = stores
                .claims
                .get(&key)
                .ok_or_else(|| format!("persistentvolumeclaim {:?} not found", key.name))?;
            let annotations = current.metadata.annotations.as_ref();
            let selected = annotations.and_then(|all| all.get(SELECTED_NODE)).map(String::as_str);
            // The provisioner removes the annotation if it cannot create the volume for this node.
            if is_provisioned && selected != Some(node) && !is_bound(&current) {
                return Err(format!("provisioning failed for PVC {:?}", key.name));
            }
            is_complete &= is_bound(&current);
        }
        Ok(is_complete)
    }
}

/// Returns the volume with a reference to the claim. The controller completes the binding.
fn reserved(volume: &PersistentVolume, claim: &PersistentVolumeClaim) -> PersistentVolume {
    let mut reserved = volume.clone();
    let spec = reserved.spec.get_or_insert_default();
    if spec.claim_ref.is_none() {
        let annotations = reserved.metadata.annotations.get_or_insert_default();
        annotations.insert(BOUND_BY_CONTROLLER.to_owned(), "yes".to_owned());
    }
    spec.claim_ref = Some(reference(claim));
    reserved
}
