//! VolumeBinding: finds a node for a pod together with the volumes of its claims. Counterpart: `plugins/volumebinding`.
//!
//! - `claims`: the claims of a pod, and whether they are bound.
//! - `plan`: the volumes that a node offers for the claims.
//! - `binding`: carries out the plan of the chosen node.

mod binding;
mod claims;
mod plan;
#[cfg(test)]
mod tests;

use labkit_api::ObjectKey;

pub(crate) use self::binding::VolumeStores;
use self::claims::Claims;
pub(crate) use self::plan::Plan;
use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, ClusterEvent, FilterPlugin, NodeFilter, Prepared, Rejection};
use crate::objects::Objects;

/// The scheduler chose this node for the first pod that uses the claim.
const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

pub(super) struct VolumeBinding;

impl FilterPlugin for VolumeBinding {
    fn name(&self) -> &'static str {
        "VolumeBinding"
    }

    fn prepare<'a>(&'a self, pod: &'a PodInfo, cluster: &'a Cluster<'a>) -> Prepared<'a> {
        if pod.claims.is_empty() {
            return Ok(None);
        }
        let claims = Claims::of(pod, cluster.objects).map_err(Rejection::unresolvable)?;
        Ok(Some(Box::new(Volumes { claims, objects: cluster.objects })))
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::NodeAdded(_) | ClusterEvent::NodeUpdated { .. } => true,
            ClusterEvent::ObjectChanged { kind, key } => concerns_volumes(pod, kind, key),
            _ => false,
        }
    }
}

/// Whether a changed object can give the pod a volume.
pub(super) fn concerns_volumes(pod: &PodInfo, kind: &str, key: &ObjectKey) -> bool {
    match kind {
        "PersistentVolumeClaim" => pod.uses_claim(key),
        "PersistentVolume" | "StorageClass" => true,
        _ => false,
    }
}

struct Volumes<'a> {
    claims: Claims<'a>,
    objects: &'a Objects,
}

impl NodeFilter for Volumes<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Rejection> {
        match Plan::new(&self.claims, node, self.objects) {
            Ok(_) => Ok(()),
            Err(reasons) => Err(Rejection { reasons, resolvable: false }),
        }
    }
}

/// Returns the plan for a node that has passed the filter. `None` if all claims are bound.
pub(crate) fn plan(pod: &PodInfo, node: &NodeInfo, objects: &Objects) -> Option<Plan> {
    let claims = Claims::of(pod, objects).ok()?;
    Plan::new(&claims, node, objects).ok().filter(|plan| !plan.is_empty())
}
