//! Finds the objects of a graph by name, and groups the pods by the workload that a user manages.

use std::collections::BTreeMap;

use super::object::{Body, IngressSpec, Object, ServiceSpec, card_id, is_workload};
use crate::pod::Pod;

/// Every namespace has this ConfigMap, and every pod mounts it.
pub(super) const ROOT_CERTIFICATE: &str = "kube-root-ca.crt";

/// The most owners that are followed from an object. Owners can form a circle.
const OWNERS_MAX: usize = 4;

pub(super) struct Inventory<'a> {
    /// By id.
    objects: BTreeMap<String, &'a Object>,
    /// By the id of their workload.
    pods: BTreeMap<String, Vec<&'a Pod>>,
}

impl<'a> Inventory<'a> {
    pub fn new(objects: &'a [Object]) -> Inventory<'a> {
        let by_id = objects.iter().map(|object| (object.id(), object)).collect();
        let mut inventory = Inventory { objects: by_id, pods: BTreeMap::new() };
        let mut by_workload: BTreeMap<String, Vec<&Pod>> = BTreeMap::new();
        for (object, pod) in inventory.pods() {
            by_workload.entry(inventory.card_of(object)).or_default().push(pod);
        }
        inventory.pods = by_workload;
        inventory
    }

    pub fn find(&self, namespace: &str, kind: &str, name: &str) -> Option<&'a Object> {
        self.objects.get(&card_id(namespace, kind, name)).copied()
    }

    pub fn pods(&self) -> impl Iterator<Item = (&'a Object, &'a Pod)> {
        self.objects.values().filter_map(|&object| match &object.body {
            Body::Pod(pod) => Some((object, pod.as_ref())),
            _ => None,
        })
    }

    pub fn services(&self) -> impl Iterator<Item = (&'a Object, &'a ServiceSpec)> {
        self.objects.values().filter_map(|&object| match &object.body {
            Body::Service(spec) => Some((object, spec)),
            _ => None,
        })
    }

    pub fn ingresses(&self) -> impl Iterator<Item = (&'a Object, &'a IngressSpec)> {
        self.objects.values().filter_map(|&object| match &object.body {
            Body::Ingress(spec) => Some((object, spec)),
            _ => None,
        })
    }

    /// Returns the objects that have their own card.
    pub fn drawn(&self) -> Vec<&'a Object> {
        self.objects.values().copied().filter(|object| self.has_own_card(object)).collect()
    }

    pub fn workloads(&self) -> Vec<&'a Object> {
        self.drawn().into_iter().filter(|object| is_workload(&object.kind)).collect()
    }

    pub fn pods_of(&self, workload: &Object) -> &[&'a Pod] {
        self.pods.get(&workload.id()).map_or(&[], Vec::as_slice)
    }

    /// Returns the id of the card that shows an object. A pod is shown in the card of its workload.
    pub fn card_of(&self, object: &'a Object) -> String {
        if is_workload(&object.kind) { self.workload_of(object).id() } else { object.id() }
    }

    fn has_own_card(&self, object: &'a Object) -> bool {
        match object.kind.as_str() {
            "ConfigMap" => object.name() != ROOT_CERTIFICATE,
            "Service" => object.namespace() != "default" || object.name() != "kubernetes",
            kind => !is_workload(kind) || std::ptr::eq(self.workload_of(object), object),
        }
    }

    /// Returns the last workload in the chain of owners. That may be the object itself.
    fn workload_of(&self, object: &'a Object) -> &'a Object {
        let mut workload = object;
        for _ in 0..OWNERS_MAX {
            let Some(owner) = self.owner_of(workload) else { return workload };
            workload = owner;
        }
        object
    }

    fn owner_of(&self, object: &Object) -> Option<&'a Object> {
        let reference = object.metadata.controller()?;
        let owner = self.find(object.namespace(), &reference.kind, &reference.name)?;
        (is_workload(&owner.kind) && owner.metadata.uid == reference.uid).then_some(owner)
    }
}
