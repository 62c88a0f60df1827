//! Looks into the store without a request, for checks: its keys, its writes, and an image from which another cluster can
//! start.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_sim::RecordId;
use parking_lot::Mutex;

use super::Etcd;
use crate::admin::{Admin, AlarmKind};
use crate::api::{EventKind, KeyValue};
use crate::lease::Lessor;
use crate::member::Member;
use crate::mvcc::Store;
use crate::mvcc::history::Revision;
use crate::mvcc::store::{Change, Dump};

/// A committed change of one key.
#[derive(Debug, Clone)]
pub struct KeyWrite {
    pub before: Option<KeyValue>,
    /// `None` for a deletion.
    pub after: Option<KeyValue>,
    /// The trace record of the request, or of its way to the leader.
    pub cause: Option<RecordId>,
}

type Observer = Box<dyn FnMut(KeyWrite) + Send>;

/// Passes each write to the observers once, when the first member applies it.
#[derive(Default)]
pub(crate) struct Writes(Mutex<(i64, BTreeMap<&'static str, Observer>)>);

/// The current keys of a store, without its history.
#[derive(Debug, Clone)]
pub struct StoreImage {
    pub keys: Vec<KeyValue>,
    revision: i64,
    leases: Lessor,
    admin: Admin,
}

impl Etcd {
    /// Returns the keys with a prefix, as the most advanced member has them. Returns `None` if no member runs.
    pub fn peek(&self, prefix: &str) -> Option<Vec<KeyValue>> {
        Some(self.most_advanced()?.locked().store.with_prefix(prefix))
    }

    /// Returns `None` if no member runs.
    pub fn image(&self) -> Option<StoreImage> {
        let member = self.most_advanced()?;
        let store = &member.locked().store;
        let (leases, admin) = (store.leases.clone(), store.admin.clone());
        Some(StoreImage { keys: store.with_prefix(""), revision: store.revision(), leases, admin })
    }

    /// Returns the first active alarm.
    pub fn alarm(&self) -> Option<AlarmKind> {
        self.most_advanced()?.locked().store.admin.alarms.first().map(|alarm| alarm.kind)
    }

    /// Adds or replaces the observer of writes with this name. It is called while a member is locked, so it must not use
    /// this cluster.
    pub fn observe_writes(&self, name: &'static str, observer: impl FnMut(KeyWrite) + Send + 'static) {
        self.cluster.writes.0.lock().1.insert(name, Box::new(observer));
    }

    /// Removes the observer of writes with this name, if there is one.
    pub fn stop_observing_writes(&self, name: &str) {
        self.cluster.writes.0.lock().1.remove(name);
    }

    fn most_advanced(&self) -> Option<Arc<Member>> {
        self.cluster.all_running().into_iter().max_by_key(|member| member.locked().store.revision())
    }
}

impl Writes {
    /// Reports the newest revision of a member's store.
    pub fn applied(&self, store: &Store) {
        let (revision, (seen, observers)) = (store.revision(), &mut *self.0.lock());
        let is_new = revision > *seen;
        *seen = revision.max(*seen);
        if !is_new || observers.is_empty() {
            return;
        }
        for Change { kind, kv, cause, .. } in store.changes_since(revision) {
            let after = (*kind == EventKind::Put).then(|| KeyValue::clone(kv));
            let write =
                KeyWrite { before: store.key_at(&kv.key, revision - 1).cloned(), after, cause: *cause };
            observers.values_mut().for_each(|observer| observer(write.clone()));
        }
    }

    /// Notes that a restored store repeats revisions.
    pub fn restored(&self, revision: i64) {
        self.0.lock().0 = revision;
    }
}

impl std::fmt::Debug for Writes {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Writes").finish_non_exhaustive()
    }
}

impl StoreImage {
    pub(super) fn dump(&self) -> Dump {
        let change = |(sub, kv): (i64, &KeyValue)| Change {
            revision: Revision { main: kv.mod_revision, sub },
            kind: EventKind::Put,
            kv: Arc::new(kv.clone()),
            cause: None,
        };
        let changes = (0..).zip(&self.keys).map(change).collect();
        Dump::from_copy(self.revision, self.revision, changes, self.leases.clone(), self.admin.clone())
    }
}
