//! Chooses the objects that get a card, and groups the pods by the workload that a user manages.

use std::collections::BTreeMap;

use labkit_objects::kinds::Pod;
use labkit_objects::{Object, Objects};

use super::Card;

/// Every namespace has this ConfigMap, and every pod mounts it.
pub(super) const ROOT_CERTIFICATE: &str = "kube-root-ca.crt";

/// The most owners that are followed from an object. Owners can form a circle.
const OWNERS_MAX: usize = 4;

pub(super) struct Inventory<'a> {
    pub objects: &'a Objects,
    /// The objects that have their own card.
    pub drawn: Vec<&'a Object>,
    /// By the id of their card.
    pods: BTreeMap<String, Vec<&'a Pod>>,
}

impl<'a> Inventory<'a> {
    pub fn new(objects: &'a Objects) -> Inventory<'a> {
        let mut inventory = Inventory { objects, drawn: Vec::new(), pods: BTreeMap::new() };
        inventory.drawn = objects.all().filter(|object| inventory.has_own_card(object)).collect();
        for pod in objects.list::<Pod>("") {
            inventory.pods.entry(inventory.card_of(pod)).or_default().push(pod);
        }
        inventory
    }

    pub fn workloads(&self) -> impl Iterator<Item = &'a Object> {
        self.drawn.iter().copied().filter(|object| is_workload(&object.id.kind))
    }

    pub fn pods_of(&self, workload: &Object) -> &[&'a Pod] {
        self.pods.get(&card_id(workload)).map_or(&[], Vec::as_slice)
    }

    /// Returns the id of the card that shows an object: that of the last workload in its chain of owners.
    pub fn card_of(&self, object: &Object) -> String {
        let mut workload = object;
        for _ in 0..OWNERS_MAX {
            let Some(owner) = self.containing(workload) else { return card_id(workload) };
            workload = owner;
        }
        card_id(object)
    }

    fn has_own_card(&self, object: &Object) -> bool {
        let id = &object.id;
        match id.kind.as_str() {
            "ConfigMap" => id.name != ROOT_CERTIFICATE,
            "Service" => id.namespace != "default" || id.name != "kubernetes",
            _ => self.card_of(object) == card_id(object),
        }
    }

    /// Returns the owner of an object if both are workloads. Any other owner is linked to the object's own card.
    fn containing(&self, object: &Object) -> Option<&'a Object> {
        let owner = self.objects.owner_of(object).filter(|owner| object.is_controlled_by(owner.uid()))?;
        (is_workload(&object.id.kind) && is_workload(&owner.id.kind)).then_some(owner)
    }
}

pub(super) fn card_id(object: &Object) -> String {
    Card::of(object).id
}

pub(super) fn is_workload(kind: &str) -> bool {
    ["CronJob", "DaemonSet", "Deployment", "Job", "Pod", "ReplicaSet", "ReplicationController", "StatefulSet"]
        .contains(&kind)
}
