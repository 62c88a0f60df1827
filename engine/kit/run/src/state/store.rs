//! A view of etcd for checks, which sends no request: the stored objects, and the writes of the current task with their
//! authors. It works while the API server is down.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use labkit_cluster::etcd::{KeyValue, KeyWrite};
use labkit_cluster::image::is_routine_key;
use labkit_objects::{Id, Object};
use labkit_sim::RecordId;
use parking_lot::{Mutex, MutexGuard};
use serde_json::{Value, json};

use crate::cluster::{Author, LabCluster, Through};

/// The keys of Kubernetes begin with this.
pub const REGISTRY: &str = "/registry/";

const OBSERVER: &str = "checks";
const OBSERVER_OF_TRIAL: &str = "trial";
/// Maximum number of decoded values in the cache.
const DECODED_MAX: usize = 2000;

/// A write to one key.
#[derive(Debug)]
pub struct Write {
    pub at: Duration,
    /// The last record before its commit.
    pub record: RecordId,
    pub through: Through,
    /// The User-Agent of the request to the API server, if there was one.
    pub client: Option<Arc<str>>,
    pub before: Option<KeyValue>,
    pub after: Option<KeyValue>,
}

/// The result of all writes to one key since the start of the task.
#[derive(Debug)]
pub struct NetChange {
    pub before: Option<KeyValue>,
    pub after: Option<KeyValue>,
    /// The time of the student's first write, if there is one.
    pub students_write_at: Option<Duration>,
    /// The values before and after each of the student's writes.
    pub students_writes: Vec<(Option<KeyValue>, Option<KeyValue>)>,
}

/// The writes of the current task.
#[derive(Debug, Default)]
pub struct Writes {
    /// Oldest first.
    kept: Vec<Write>,
    /// The number of writes before them.
    forgotten: usize,
    /// Routine keys are left out.
    net: BTreeMap<Bytes, NetChange>,
    /// Whether a trial is running in the same cluster.
    is_paused: bool,
}

/// The store as checks see it.
#[derive(Default)]
pub struct Store {
    writes: Arc<Mutex<Writes>>,
    /// One callback for each check of the task, which makes it read the new writes.
    readers: Mutex<Vec<Box<dyn Fn() + Send>>>,
    /// A cache for [`Store::object`], by key and revision.
    decoded: Mutex<BTreeMap<(Bytes, i64), Arc<Object>>>,
    /// The revisions of the boot and of the setups.
    setup_revisions: Mutex<Vec<RangeInclusive<i64>>>,
    /// Whether it belongs to a trial that shares its cluster with the lab's own run.
    is_of_trial: bool,
}

impl Store {
    pub(super) fn for_trial(&self) -> Store {
        Store {
            setup_revisions: Mutex::new(self.setup_revisions.lock().clone()),
            is_of_trial: true,
            ..Store::default()
        }
    }

    /// Counts no write as the student's until [`Store::resume`].
    pub(super) fn pause(&self) {
        self.writes().is_paused = true;
    }

    pub(super) fn resume(&self) {
        self.writes().is_paused = false;
    }

    fn observer(&self) -> &'static str {
        if self.is_of_trial { OBSERVER_OF_TRIAL } else { OBSERVER }
    }

    /// Drops the writes of the previous task, and collects no more.
    pub fn reset(&self, cluster: &dyn LabCluster) {
        cluster.stop_observing_writes(self.observer());
        *self.writes() = Writes::default();
        self.readers.lock().clear();
    }

    /// Collects the writes from now on. Of routine keys, it collects only the student's writes.
    pub fn follow(&self, cluster: &dyn LabCluster, read: impl Fn() + Send + 'static) {
        self.readers.lock().push(Box::new(read));
        let world = cluster.world();
        let writes = self.writes.clone();
        let trace = world.trace().clone();
        let clock = world.clock().clone();
        let collect = move |write: &KeyWrite, author: &dyn Fn() -> Author| {
            let KeyWrite { before, after, .. } = write.clone();
            let Author { through, client, .. } = author();
            let at = clock.elapsed();
            let record = trace.last_id();
            writes.lock().add(Write { at, record, through, client, before, after });
        };
        cluster.observe_writes(self.observer(), Box::new(collect));
    }

    /// Marks the keys that were created at these revisions as the lab's own.
    pub fn note_setup(&self, revisions: RangeInclusive<i64>) {
        self.setup_revisions.lock().push(revisions);
    }

    /// Whether the lab has created a key, as opposed to the student.
    pub fn is_given(&self, stored: &KeyValue) -> bool {
        self.setup_revisions.lock().iter().any(|revisions| revisions.contains(&stored.create_revision))
    }

    /// Locks the writes of the task. No write can be committed while the guard is held.
    pub fn writes(&self) -> MutexGuard<'_, Writes> {
        self.writes.lock()
    }

    /// Lets the checks of the task read its new writes, and frees them.
    pub fn release_writes(&self) {
        self.readers.lock().iter().for_each(|read| read());
        self.writes().forget();
        self.decoded.lock().clear();
    }

    /// Returns the object in a key. Any other value, such as an encrypted one, is returned as `{value: TEXT}`.
    pub fn decode(&self, kv: &KeyValue) -> Arc<Value> {
        self.object(kv).json.clone()
    }

    /// Like [`Store::decode`], with the typed fields.
    pub fn object(&self, kv: &KeyValue) -> Arc<Object> {
        let version = (kv.key.clone(), kv.mod_revision);
        let mut decoded = self.decoded.lock();
        // A restored store repeats revisions.
        if let Some(cached) = decoded.get(&version)
            && cached.bytes == kv.value
        {
            return cached.clone();
        }
        let key = String::from_utf8_lossy(&kv.key);
        let id = Id::of_built_in(&key);
        let object = Arc::new(Object::new(&key, id, decode_value(kv), kv.value.clone(), kv.mod_revision));
        if decoded.len() == DECODED_MAX {
            decoded.clear();
        }
        decoded.insert(version, object.clone());
        object
    }
}

fn decode_value(kv: &KeyValue) -> Value {
    if kv.key.starts_with(REGISTRY.as_bytes())
        && let Ok(object @ Value::Object(_)) = serde_json::from_slice(&kv.value)
    {
        return object;
    }
    json!({"value": String::from_utf8_lossy(&kv.value)})
}

impl std::fmt::Debug for Store {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Store").finish_non_exhaustive()
    }
}

impl Writes {
    /// The number of writes in the task, including those that have been freed.
    pub fn count(&self) -> usize {
        self.forgotten + self.kept.len()
    }

    /// Returns the writes that follow the first `count`.
    pub fn after(&self, count: usize) -> &[Write] {
        let start = count.checked_sub(self.forgotten).expect("a write is kept until every check has read it");
        &self.kept[start..]
    }

    /// Returns the overall change of each key, sorted by key.
    pub fn net_changes(&self) -> impl Iterator<Item = &NetChange> {
        self.net.values()
    }

    fn add(&mut self, write: Write) {
        let is_students = write.through != Through::Component && !self.is_paused;
        if is_routine_key(write.key()) {
            if is_students {
                self.kept.push(write);
            }
            return;
        }
        let written_at = is_students.then_some(write.at);
        let (before, students_write_at, mut students_writes) = match self.net.remove(write.key()) {
            Some(earlier) => {
                (earlier.before, earlier.students_write_at.or(written_at), earlier.students_writes)
            }
            None => (write.before.clone(), written_at, Vec::new()),
        };
        if is_students && write.key().starts_with(REGISTRY.as_bytes()) {
            students_writes.push((write.before.clone(), write.after.clone()));
        }
        // An object that components have created and deleted again leaves nothing behind.
        if students_write_at.is_some() || before.is_some() || write.after.is_some() {
            let change = NetChange { before, after: write.after.clone(), students_write_at, students_writes };
            self.net.insert(write.key().clone(), change);
        }
        self.kept.push(write);
    }

    fn forget(&mut self) {
        self.forgotten += std::mem::take(&mut self.kept).len();
    }
}

impl Write {
    pub fn key(&self) -> &Bytes {
        &self.after.as_ref().or(self.before.as_ref()).expect("a write has a value before or after it").key
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pod_that_has_come_and_gone_takes_no_memory_once_it_is_read() {
        let pod = Some(KeyValue { key: "/registry/pods/default/job".into(), ..KeyValue::default() });
        let mut writes = Writes::default();
        for (before, after) in [(None, pod.clone()), (pod.clone(), pod.clone()), (pod, None)] {
            writes.add(Write {
                at: Duration::ZERO,
                record: 0,
                through: Through::Component,
                client: None,
                before,
                after,
            });
        }
        assert_eq!((writes.count(), writes.after(2).len()), (3, 1));
        writes.forget();
        assert_eq!((writes.count(), writes.kept.len(), writes.net.len()), (3, 0, 0));
    }
}
