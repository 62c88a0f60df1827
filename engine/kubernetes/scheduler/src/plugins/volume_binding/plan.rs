//! Finds volumes on a node for all claims of a pod. Counterpart: `FindPodVolumes`.

use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, PersistentVolume, PersistentVolumeClaim};
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_api::ObjectKey;
use labkit_client::volume_matching::{Candidates, best_match, class_of_claim, is_usable_on, requested};

use super::SELECTED_NODE;
use super::claims::{Claims, volume_name};
use crate::cache::NodeInfo;
use crate::objects::Objects;
use crate::reason::Reason;

/// What has to happen before the pod can start on a node.
#[derive(Debug, Clone, Default)]
pub(crate) struct Plan {
    /// Existing volumes for claims.
    pub(super) bindings: Vec<(Arc<PersistentVolume>, Arc<PersistentVolumeClaim>)>,
    /// Claims for which a provisioner creates a volume.
    pub(super) provisions: Vec<Arc<PersistentVolumeClaim>>,
}

impl Plan {
    /// Returns all reasons if the node cannot offer the volumes.
    pub(super) fn new(claims: &Claims<'_>, node: &NodeInfo, objects: &Objects) -> Result<Plan, Vec<Reason>> {
        let Some(node) = node.node.as_deref() else { return Err(vec![Reason::NoVolume]) };
        let mut reasons = Vec::new();
        let bound = claims.bound.iter().try_for_each(|claim| check_bound(claim, node, objects));
        reasons.extend(bound.err());
        let plan = find(&claims.unbound, node, objects);
        if plan.is_none() {
            reasons.push(Reason::NoVolume);
        }
        plan.filter(|_| reasons.is_empty()).ok_or(reasons)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.bindings.is_empty() && self.provisions.is_empty()
    }
}

fn check_bound(claim: &PersistentVolumeClaim, node: &Node, objects: &Objects) -> Result<(), Reason> {
    let name = volume_name(claim);
    match objects.persistent_volumes.get(&ObjectKey::new("", name)) {
        None => Err(Reason::MissingVolume { volume: name.to_owned() }),
        Some(volume) if !is_usable_on(volume, node) => {
            Err(Reason::VolumeAffinity { volume: name.to_owned() })
        }
        Some(_) => Ok(()),
    }
}

/// Gives small claims a volume first, so that they do not take the large volumes.
fn find(claims: &[&Arc<PersistentVolumeClaim>], node: &Node, objects: &Objects) -> Option<Plan> {
    let mut claims = claims.to_vec();
    claims.sort_by_key(|claim| requested(claim));
    let mut free: Vec<Arc<PersistentVolume>> = Vec::new();
    if !claims.is_empty() {
        free.extend(objects.persistent_volumes.values().cloned());
    }
    let mut plan = Plan::default();
    for claim in claims {
        let selected = claim.metadata.annotations.as_ref().and_then(|all| all.get(SELECTED_NODE));
        if selected.is_some() && selected != node.metadata.name.as_ref() {
            return None;
        }
        let volume = match selected {
            None => best_match(claim, &free, Candidates::OnNode(node)),
            // A provisioner is creating the volume already.
            Some(_) => None,
        };
        if let Some(volume) = volume {
            free.retain(|other| !Arc::ptr_eq(other, &volume));
            plan.bindings.push((volume, claim.clone()));
        } else if can_provision(claim, node, objects) {
            plan.provisions.push(claim.clone());
        } else {
            return None;
        }
    }
    Some(plan)
}

fn can_provision(claim: &PersistentVolumeClaim, node: &Node, objects: &Objects) -> bool {
    let class = objects.storage_classes.get(&ObjectKey::new("", class_of_claim(claim)));
    class.is_some_and(|class| class.provisioner != "kubernetes.io/no-provisioner" && allows(class, node))
}

/// Whether the class creates volumes for this node.
fn allows(class: &StorageClass, node: &Node) -> bool {
    let Some(terms) = class.allowed_topologies.as_ref().filter(|terms| !terms.is_empty()) else {
        return true;
    };
    let label = |name: &String| node.metadata.labels.as_ref().and_then(|labels| labels.get(name));
    terms.iter().any(|term| {
        let mut requirements = term.match_label_expressions.iter().flatten();
        requirements.all(|one| label(&one.key).is_some_and(|value| one.values.contains(value)))
    })
}
