//! Finds the objects of a graph by name, and groups the pods by the workload that a user manages.

use std::collections::BTreeMap;

use labkit_api::json::{Json, controller_of};
use labkit_api::pod_phase::PodPhase;
use serde_json::Value;

use super::{card_id, id_of};

/// Every namespace has this ConfigMap, and every pod mounts it.
pub(super) const ROOT_CERTIFICATE: &str = "kube-root-ca.crt";

/// Owners can form a circle.
const OWNERS_MAX: usize = 4;

pub(super) struct Inventory<'a> {
    /// By id.
    objects: BTreeMap<String, &'a Value>,
    /// By the id of their workload.
    pods: BTreeMap<String, Vec<&'a Value>>,
}

impl<'a> Inventory<'a> {
    pub fn new(objects: &[&'a Value]) -> Inventory<'a> {
        let by_id = objects.iter().map(|object| (id_of(object), *object)).collect();
        let mut inventory = Inventory { objects: by_id, pods: BTreeMap::new() };
        for pod in inventory.list("Pod") {
            let workload = id_of(inventory.workload_of(pod));
            inventory.pods.entry(workload).or_default().push(pod);
        }
        inventory
    }

    pub fn find(&self, namespace: &str, kind: &str, name: &str) -> Option<&'a Value> {
        self.objects.get(&card_id(namespace, kind, name)).copied()
    }

    pub fn list(&self, kind: &str) -> Vec<&'a Value> {
        self.objects.values().copied().filter(|object| object["kind"] == kind).collect()
    }

    /// Returns the objects that have their own card.
    pub fn drawn(&self) -> Vec<&'a Value> {
        let is_drawn = |object: &&'a Value| match object["kind"].text() {
            "ConfigMap" => object.name() != ROOT_CERTIFICATE,
            "Service" => object.namespace() != "default" || object.name() != "kubernetes",
            kind => !is_workload(kind) || std::ptr::eq(self.workload_of(object), *object),
        };
        self.objects.values().copied().filter(is_drawn).collect()
    }

    pub fn workloads(&self) -> Vec<&'a Value> {
        self.drawn().into_iter().filter(|object| is_workload(object["kind"].text())).collect()
    }

    pub fn pods_of(&self, workload: &Value) -> &[&'a Value] {
        self.pods.get(&id_of(workload)).map_or(&[], Vec::as_slice)
    }

    /// Returns the last workload in the chain of owners. That may be the object itself.
    pub fn workload_of(&self, object: &'a Value) -> &'a Value {
        let mut workload = object;
        for _ in 0..OWNERS_MAX {
            let Some(owner) = self.owner_of(workload) else { return workload };
            workload = owner;
        }
        object
    }

    fn owner_of(&self, object: &Value) -> Option<&'a Value> {
        let reference = controller_of(object)?;
        let kind = reference["kind"].text();
        let owner = self.find(object.namespace(), kind, reference["name"].text())?;
        (is_workload(kind) && owner["metadata"]["uid"] == reference["uid"]).then_some(owner)
    }
}

pub(super) fn is_workload(kind: &str) -> bool {
    ["CronJob", "DaemonSet", "Deployment", "Job", "Pod", "ReplicaSet", "ReplicationController", "StatefulSet"]
        .contains(&kind)
}

/// Returns the metadata and the spec that a workload gives its pods.
pub(super) fn template_of(workload: &Value) -> &Value {
    match workload["kind"].text() {
        "Pod" => workload,
        "CronJob" => &workload["spec"]["jobTemplate"]["spec"]["template"],
        _ => &workload["spec"]["template"],
    }
}

/// Returns the containers and the init containers of a pod or a template.
pub(super) fn containers_of(pod: &Value) -> impl Iterator<Item = &Value> {
    pod["spec"]["containers"].items().iter().chain(pod["spec"]["initContainers"].items())
}

/// Whether a pod has neither ended nor begun to terminate.
pub(super) fn is_active(pod: &Value) -> bool {
    !pod.has_ended() && pod["metadata"]["deletionTimestamp"].is_null()
}
