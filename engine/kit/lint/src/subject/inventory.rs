//! The objects of a cluster after a run. The difference between two runs shows what a task's steps achieve, whichever
//! commands they use.

use labkit_api::json::{Json, controller_of};
use labkit_steps::{Delete, Step};
use serde_json::Value;

use crate::actions::apply_step;
use crate::effect::{is_same, kind_of, title_of};

/// The kinds that students usually write, in an order in which they can be created.
const KINDS: [&str; 23] = [
    "Namespace",
    "ServiceAccount",
    "ConfigMap",
    "Secret",
    "ResourceQuota",
    "LimitRange",
    "PersistentVolumeClaim",
    "Role",
    "RoleBinding",
    "ClusterRole",
    "ClusterRoleBinding",
    "Service",
    "Pod",
    "Deployment",
    "StatefulSet",
    "DaemonSet",
    "ReplicaSet",
    "Ingress",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "HorizontalPodAutoscaler",
    "MutatingWebhookConfiguration",
    "ValidatingWebhookConfiguration",
];

/// The names of objects that controllers create in every namespace.
const IN_EVERY_NAMESPACE: [&str; 2] = ["default", "kube-root-ca.crt"];

/// Returns the stored objects of the usual kinds, in an order in which they can be created.
pub(crate) fn of(stored: &[Value]) -> Vec<Value> {
    KINDS
        .iter()
        .flat_map(|wanted| stored.iter().filter(|object| kind_of(object) == *wanted))
        .cloned()
        .collect()
}

/// The objects that differ between two inventories, as they are in the second. Those of controllers are left out.
pub(crate) struct Changes {
    pub created: Vec<Value>,
    pub modified: Vec<Value>,
}

impl Changes {
    pub fn between(before: &[Value], after: &[Value]) -> Changes {
        let mut changes = Changes { created: Vec::new(), modified: Vec::new() };
        // Only an API server that is down has no objects at all, and then the difference is unknown.
        if before.is_empty() {
            return changes;
        }
        for object in after.iter().filter(|object| !belongs_to_controller(object)) {
            match before.iter().find(|earlier| is_same(earlier, object)) {
                None => changes.created.push(object.clone()),
                Some(earlier) if content(earlier) != content(object) => changes.modified.push(object.clone()),
                Some(_) => {}
            }
        }
        changes
    }

    pub fn all(&self) -> impl Iterator<Item = &Value> {
        self.created.iter().chain(&self.modified)
    }
}

fn belongs_to_controller(object: &Value) -> bool {
    controller_of(object).is_some() || IN_EVERY_NAMESPACE.contains(&object.name())
}

/// An object without its status, its annotations and the metadata that the API server maintains.
fn content(object: &Value) -> Value {
    let mut object = object.clone();
    retain(&mut object, "", |field| field != "status");
    retain(&mut object, "/metadata", |field| {
        ["name", "namespace", "labels", "ownerReferences", "finalizers"].contains(&field)
    });
    object
}

/// Removes the fields that are not kept from the mapping at a JSON pointer.
fn retain(object: &mut Value, pointer: &str, is_kept: impl Fn(&str) -> bool) {
    if let Some(Value::Object(fields)) = object.pointer_mut(pointer) {
        fields.retain(|field, _| is_kept(field.as_str()));
    }
}

/// A step that creates an object, and leaves its node and its addresses to the cluster.
pub(crate) fn creation(object: &Value) -> Step {
    let mut manifest = content(object);
    if let Some(annotations) = object["metadata"].get("annotations") {
        manifest["metadata"]["annotations"] = annotations.clone();
    }
    retain(&mut manifest, "/spec", |field| !["nodeName", "clusterIP", "clusterIPs"].contains(&field));
    apply_step(manifest)
}

/// A step that deletes an object without a grace period.
pub(crate) fn deletion(object: &Value) -> Step {
    let delete = Delete {
        kind: kind_of(object).to_owned(),
        api_version: object["apiVersion"].as_str().map(str::to_owned),
        name: Some(object.name().to_owned()),
        namespace: object["metadata"]["namespace"].as_str().map(str::to_owned),
        grace_period_seconds: Some(0),
        ..Delete::default()
    };
    Step { delete: Some(delete), ..Step::default() }
}

/// Lists objects for a finding: `Deployment web, Service web`.
pub(crate) fn listed<'a>(objects: impl IntoIterator<Item = &'a Value>) -> String {
    let titles: Vec<String> = objects.into_iter().map(title_of).collect();
    titles.join(", ")
}
