//! The claims of a pod, and whether they are bound.

use std::sync::Arc;

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use labkit_api::ObjectKey;
use labkit_client::volume_matching::{class_of_claim, waits_for_consumer};

use crate::cache::PodInfo;
use crate::objects::Objects;
use crate::reason::Reason;

const BIND_COMPLETED: &str = "pv.kubernetes.io/bind-completed";

#[derive(Debug, Default)]
pub(super) struct Claims<'a> {
    pub bound: Vec<&'a PersistentVolumeClaim>,
    /// Claims that get a volume together with the pod's node.
    pub unbound: Vec<&'a Arc<PersistentVolumeClaim>>,
}

impl<'a> Claims<'a> {
    /// Returns upstream's reason if the pod cannot run on any node yet.
    pub fn of(pod: &PodInfo, objects: &'a Objects) -> Result<Claims<'a>, Reason> {
        let mut claims = Claims::default();
        let mut has_unbound_immediate = false;
        for name in &pod.claims {
            let claim = objects.persistent_volume_claims.get(&ObjectKey::new(&pod.key.namespace, name));
            let claim = claim.ok_or_else(|| missing(pod, name))?;
            check(name, claim)?;
            let class = objects.storage_classes.get(&ObjectKey::new("", class_of_claim(claim)));
            if is_bound(claim) {
                claims.bound.push(claim);
            } else if volume_name(claim).is_empty() && waits_for_consumer(class.map(|class| &**class)) {
                claims.unbound.push(claim);
            } else {
                has_unbound_immediate = true;
            }
        }
        if has_unbound_immediate {
            return Err(Reason::UnboundClaim);
        }
        Ok(claims)
    }
}

fn missing(pod: &PodInfo, name: &str) -> Reason {
    let volumes = pod.pod.spec.iter().flat_map(|spec| spec.volumes.iter().flatten());
    let mut named = volumes.filter_map(|volume| volume.persistent_volume_claim.as_ref());
    if named.any(|source| source.claim_name == name) {
        return Reason::MissingClaim { claim: name.to_owned() };
    }
    Reason::MissingEphemeralClaim { claim: name.to_owned() }
}

fn check(name: &str, claim: &PersistentVolumeClaim) -> Result<(), Reason> {
    let phase = claim.status.as_ref().and_then(|status| status.phase.as_deref());
    if phase == Some("Lost") {
        return Err(Reason::LostClaim { claim: name.to_owned(), volume: volume_name(claim).to_owned() });
    }
    if claim.metadata.deletion_timestamp.is_some() {
        return Err(Reason::DeletedClaim { claim: name.to_owned() });
    }
    Ok(())
}

/// Returns the name of the claim's volume, or an empty string.
pub(super) fn volume_name(claim: &PersistentVolumeClaim) -> &str {
    claim.spec.as_ref().and_then(|spec| spec.volume_name.as_deref()).unwrap_or_default()
}

/// Whether the controller has completed the binding.
pub(super) fn is_bound(claim: &PersistentVolumeClaim) -> bool {
    let annotations = claim.metadata.annotations.as_ref();
    !volume_name(claim).is_empty() && annotations.is_some_and(|all| all.contains_key(BIND_COMPLETED))
}
