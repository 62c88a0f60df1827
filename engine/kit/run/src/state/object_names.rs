//! The names of the objects that questions ask about. A deleted object stays, because it may be the answer.

use std::collections::BTreeSet;
use std::sync::Arc;

use labkit_cluster::etcd::{KeyValue, KeyWrite};
use parking_lot::Mutex;

use crate::cluster::{Author, LabCluster};

const OBSERVER: &str = "questions";

/// The etcd keys of the objects.
#[derive(Debug, Default)]
pub struct ObjectNames(Arc<Mutex<BTreeSet<String>>>);

impl ObjectNames {
    /// Collects the keys with these prefixes from now on. This sends no request.
    pub fn follow(&self, cluster: &dyn LabCluster, prefixes: Vec<String>) {
        if prefixes.is_empty() {
            return;
        }
        for prefix in &prefixes {
            let stored = cluster.stored(prefix);
            self.0.lock().extend(stored.iter().flatten().map(key_of));
        }
        let keys = self.0.clone();
        let collect = move |write: &KeyWrite, _: &dyn Fn() -> Author| {
            if let Some(stored) = &write.after
                && prefixes.iter().any(|prefix| stored.key.starts_with(prefix.as_bytes()))
            {
                keys.lock().insert(key_of(stored));
            }
        };
        cluster.observe_writes(OBSERVER, Box::new(collect));
    }

    pub fn has_key(&self, is_wanted: impl Fn(&str) -> bool) -> bool {
        self.0.lock().iter().any(|key| is_wanted(key))
    }

    /// Sorted, and without namespaces.
    pub fn with_prefix(&self, prefix: &str) -> Vec<String> {
        let keys = self.0.lock();
        let names: BTreeSet<&str> =
            keys.iter().filter_map(|key| key.strip_prefix(prefix)?.rsplit('/').next()).collect();
        names.into_iter().map(str::to_owned).collect()
    }
}

fn key_of(stored: &KeyValue) -> String {
    String::from_utf8_lossy(&stored.key).into_owned()
}
