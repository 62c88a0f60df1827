//! Finds the pods that a name such as `deployment/web` stands for. It reads etcd, so it sends no request, and works
//! without an API server.

use std::sync::Arc;

use bytes::Bytes;
use labkit_api::Scope;
use labkit_api::json::Json;
use labkit_api::selector::{FieldSelector, LabelSelector};
use labkit_cluster::etcd::KeyValue;
use labkit_cluster::node::Machine;
use labkit_kinds::stored::StoredKind;
use labkit_notation::objects::{ObjectRef, built_in_kind};
use labkit_notation::template::plain_text;
use labkit_notation::written::written;
use labkit_objects::Object;
use labkit_objects::kinds::{Pod, Service};
use labkit_text::{Text, text};
use serde_json::Value;

use super::Run;

/// The kinds that stand for pods. A Service stands for those that it selects, and a node for those on it.
pub(crate) const KINDS_WITH_PODS: [&str; 9] =
    ["Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "CronJob", "Service", "Node"];

/// A named object with its pods, including those that are being deleted.
pub struct Workload {
    pub object: Arc<Object>,
    pub pods: Vec<Arc<Pod>>,
}

impl Run {
    /// Returns each named object that exists.
    pub fn workloads(&self, of: &ObjectRef) -> Result<Vec<Workload>, Text> {
        let mut objects = self.stored(&of.kind, of)?;
        objects.retain(|object| selects(of, &object.json));
        let pods: Vec<Arc<Pod>> = self.stored("Pod", of)?.iter().map(|pod| pod.to_pod()).collect();
        let intermediates = match intermediate_kind(&of.kind) {
            Some(kind) => self.stored(kind, of)?,
            None => Vec::new(),
        };
        let with_pods = |object: Arc<Object>| {
            let pods = if of.kind == "Pod" {
                vec![object.to_pod()]
            } else {
                pods.iter().filter(|pod| has_pod(&object, pod, &intermediates)).cloned().collect()
            };
            Workload { object, pods }
        };
        Ok(objects.into_iter().map(with_pods).collect())
    }

    /// Returns the pods of the named objects that are not being deleted.
    pub fn pods(&self, of: &ObjectRef) -> Result<Vec<Arc<Pod>>, Text> {
        let pods = self.workloads(of)?.into_iter().flat_map(|workload| workload.pods);
        Ok(pods.filter(|pod| !pod.is_terminating()).collect())
    }

    /// Returns all that [`Run::workloads`] reads, without decoding it.
    pub fn workload_state(&self, of: &ObjectRef) -> Option<Vec<Bytes>> {
        let mut state = Vec::new();
        for kind in [of.kind.as_str(), "Pod"].into_iter().chain(intermediate_kind(&of.kind)) {
            state.extend(self.cluster.stored(&prefix(kind, of)?)?.into_iter().map(|stored| stored.value));
        }
        Some(state)
    }

    /// Whether a pod's node runs one of its containers.
    pub fn is_running(&self, pod: &Pod) -> bool {
        self.cluster.runs_pod(&pod.json)
    }

    pub fn is_ready(&self, pod: &Pod) -> bool {
        pod.is_ready() && self.is_running(pod)
    }

    pub fn machine_of(&self, pod: &Pod) -> Option<&Machine> {
        self.simulation().machine(pod.node())
    }

    /// Returns the objects of a kind in all namespaces that the lab has not created. Only their keys are read.
    pub(crate) fn created_by_student(&self, kind: &str) -> Vec<ObjectRef> {
        let Some(folder) = self.folder_of(kind) else { return Vec::new() };
        let mut objects = Vec::new();
        for stored in self.cluster.stored(&folder).into_iter().flatten() {
            if !self.store.is_given(&stored) {
                objects.push(reference_of_key(kind, &String::from_utf8_lossy(&stored.key[folder.len()..])));
            }
        }
        objects
    }

    /// Returns the selected objects that the student has created, as opposed to the lab or a controller.
    pub fn own_objects(&self, of: &ObjectRef) -> Result<Vec<ObjectRef>, Text> {
        let Some(folder) = self.folder_of(&of.kind) else { return Ok(Vec::new()) };
        let namespace = of.namespace.as_deref().unwrap_or("default");
        let mut found = Vec::new();
        for stored in self.stored_keys(&folder)?.iter().filter(|stored| !self.store.is_given(stored)) {
            let object = self.store.decode(stored);
            let reference = ObjectRef::of(&object);
            let is_in_namespace =
                of.all_namespaces || reference.namespace.as_deref().is_none_or(|name| name == namespace);
            if is_in_namespace && selects(of, &object) && written(&object).is_some() {
                found.push(reference);
            }
        }
        Ok(found)
    }

    /// Returns the current keys with a prefix.
    pub fn stored_keys(&self, prefix: &str) -> Result<Vec<KeyValue>, Text> {
        self.cluster.stored(prefix).ok_or_else(|| text!("etcd is down"))
    }

    /// The beginning of the keys of a kind.
    fn folder_of(&self, kind: &str) -> Option<String> {
        if let Some(built_in) = built_in_kind(kind) {
            return Some(format!("/registry/{}/", built_in.prefix));
        }
        let definitions = self.cluster.stored(StoredKind::definitions_folder())?;
        let mut kinds = definitions.iter().filter_map(|stored| StoredKind::of_definition(&stored.value));
        Some(kinds.find(|custom| custom.name == kind)?.folder)
    }

    /// Returns the objects of a kind in the namespace of a name.
    fn stored(&self, kind: &str, of: &ObjectRef) -> Result<Vec<Arc<Object>>, Text> {
        let Some(prefix) = prefix(kind, of) else { return Ok(Vec::new()) };
        Ok(self.stored_keys(&prefix)?.iter().map(|stored| self.store.object(stored)).collect())
    }
}

/// Converts the end of an etcd key, which is `NAMESPACE/NAME` or `NAME`.
fn reference_of_key(kind: &str, key: &str) -> ObjectRef {
    let (namespace, name) = match key.split_once('/') {
        Some((namespace, name)) => (Some(namespace.to_owned()), name),
        None => (None, key),
    };
    ObjectRef { kind: kind.to_owned(), name: Some(name.to_owned()), namespace, ..ObjectRef::default() }
}

/// Whether an object has the name and matches the selectors.
pub fn selects(of: &ObjectRef, object: &Value) -> bool {
    let metadata = &object["metadata"];
    let has_labels = |selector: &str| {
        LabelSelector::parse(selector)
            .is_ok_and(|selector| selector.matches(&metadata["labels"].string_map()))
    };
    let field = |path: &str| {
        let pointer = format!("/{}", path.replace('.', "/"));
        // A field selector treats an absent field as empty.
        Some(object.pointer(&pointer).map(plain_text).unwrap_or_default())
    };
    let has_fields =
        |selector: &str| FieldSelector::parse(selector).is_ok_and(|selector| selector.matches(field));
    of.name.as_ref().is_none_or(|name| metadata["name"] == **name)
        && of.label_selector.as_deref().is_none_or(has_labels)
        && of.field_selector.as_deref().is_none_or(has_fields)
}

/// Returns the beginning of the etcd keys of a built-in kind, in the namespaces that a reference covers.
fn prefix(kind: &str, of: &ObjectRef) -> Option<String> {
    let kind = built_in_kind(kind)?;
    let is_whole_node = of.kind == "Node" && of.namespace.is_none();
    if kind.scope == Scope::Cluster || of.all_namespaces || is_whole_node {
        return Some(format!("/registry/{}/", kind.prefix));
    }
    Some(format!("/registry/{}/{}/", kind.prefix, of.namespace.as_deref().unwrap_or("default")))
}

/// The kind through which a workload owns its pods.
fn intermediate_kind(kind: &str) -> Option<&'static str> {
    match kind {
        "Deployment" => Some("ReplicaSet"),
        "CronJob" => Some("Job"),
        _ => None,
    }
}

/// Whether a pod belongs to a workload, a Service or a node.
fn has_pod(object: &Object, pod: &Pod, intermediates: &[Arc<Object>]) -> bool {
    if let Some(service) = object.typed::<Service>() {
        service.has_pod(pod)
    } else if object.id.kind == "Node" {
        pod.node() == object.id.name
    } else {
        let is_between = |child: &Arc<Object>| child.is_owned_by(object) && pod.is_owned_by(child);
        pod.is_owned_by(object) || intermediates.iter().any(is_between)
    }
}
