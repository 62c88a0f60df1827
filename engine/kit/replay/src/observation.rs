//! The objects that a graded run has stored. The author's tools compare them between runs.

use std::sync::Arc;

use bytes::Bytes;
use labkit_cluster::Cluster;
use labkit_notation::object_name::ALL_KINDS;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::store::REGISTRY;
use labkit_run::state::workloads::selects;
use parking_lot::Mutex;
use serde_json::Value;

/// Only the first version of a lease is kept, because renewals would be most of the versions.
const LEASES: [&str; 2] = ["/registry/leases/", "/registry/masterleases/"];

/// The objects of a run, as etcd has stored them.
#[derive(Debug, Clone, Default)]
pub struct Observation {
    at_end: Vec<Bytes>,
    /// Every version of every object since the boot.
    versions: Arc<Mutex<Vec<Bytes>>>,
}

impl Observation {
    pub fn begin(cluster: &Cluster) -> Observation {
        let versions = Arc::new(Mutex::new(stored(cluster)));
        let observed = versions.clone();
        cluster.etcd().observe_writes("observation", move |write| {
            let Some(stored) = write.after else { return };
            let is_below = |prefix: &str| stored.key.starts_with(prefix.as_bytes());
            if is_below(REGISTRY) && (write.before.is_none() || !LEASES.into_iter().any(is_below)) {
                observed.lock().push(stored.value);
            }
        });
        Observation { at_end: Vec::new(), versions }
    }

    pub fn end(self, cluster: &Cluster) -> Observation {
        Observation { at_end: stored(cluster), ..self }
    }

    /// The objects at the end of the last task. There are none if etcd is down.
    pub fn objects(&self) -> Vec<Value> {
        self.at_end.iter().filter_map(|bytes| serde_json::from_slice(bytes).ok()).collect()
    }

    /// All versions of all objects, as JSON.
    pub fn text(&self) -> String {
        self.versions.lock().iter().map(|bytes| String::from_utf8_lossy(bytes)).collect()
    }

    /// Removes the selectors that have matched an object at any time.
    pub fn remove_matched(&self, selectors: &mut Vec<ObjectRef>) {
        // Most selectors match at the end, so the search usually stops early.
        for bytes in self.at_end.iter().chain(self.versions.lock().iter()) {
            if selectors.is_empty() {
                return;
            }
            match serde_json::from_slice::<Value>(bytes) {
                Ok(object) => selectors.retain(|of| !matches(of, &object)),
                // An encrypted object can be any Secret.
                Err(_) => selectors.retain(|of| of.kind != "Secret"),
            }
        }
    }
}

fn stored(cluster: &Cluster) -> Vec<Bytes> {
    cluster.etcd().peek(REGISTRY).into_iter().flatten().map(|stored| stored.value).collect()
}

fn matches(of: &ObjectRef, object: &Value) -> bool {
    let is_in_namespace = match object["metadata"]["namespace"].as_str() {
        Some(namespace) => of.all_namespaces || of.namespace.as_deref().unwrap_or("default") == namespace,
        None => of.kind != ALL_KINDS,
    };
    (object["kind"] == *of.kind || of.kind == ALL_KINDS) && is_in_namespace && selects(of, object)
}
