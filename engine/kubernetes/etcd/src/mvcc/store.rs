//! The store: keys with their histories, the log of changes, and the leases of the keys.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound;
use std::sync::Arc;

use bytes::Bytes;
use labkit_sim::RecordId;
use serde::{Deserialize, Serialize};

use super::history::{History, Revision, Version};
use super::range::{Keys, RangeResult, select};
use crate::admin::Admin;
use crate::api::{EventKind, KeyValue, RangeRequest};
use crate::encoding;
use crate::error::EtcdError;
use crate::lease::Lessor;

/// One change of one key.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Change {
    pub revision: Revision,
    pub kind: EventKind,
    /// For a deletion: only the key, and the revision of the deletion.
    pub kv: Arc<KeyValue>,
    /// Trace record that caused the change; not part of the state.
    #[serde(skip)]
    pub cause: Option<RecordId>,
}

/// The replicated state of a member.
#[derive(Debug)]
pub(crate) struct Store {
    keys: BTreeMap<Bytes, History>,
    /// Changes since the last compaction, for watches that start in the past.
    changes: VecDeque<Change>,
    revision: i64,
    compact_revision: i64,
    /// Total size of the keys and values of all versions.
    bytes: usize,
    /// Maximum of `bytes` since the last defragmentation, because a backend file does not shrink by itself.
    bytes_peak: usize,
    pub leases: Lessor,
    pub admin: Admin,
}

/// Content of a snapshot.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Dump {
    revision: i64,
    compact_revision: i64,
    /// Every version of every key, sorted by revision.
    changes: Vec<Change>,
    leases: Lessor,
    admin: Admin,
}

/// Page size of bbolt.
const PAGE_BYTES: usize = 4096;
/// File size of an empty etcd.
const EMPTY_BYTES: usize = 5 * PAGE_BYTES;
/// Size of a version without its key and value: revision, counters and lease.
const VERSION_BYTES: usize = 48;

impl Dump {
    /// Creates a dump from a backup, which contains no users and no alarms.
    pub fn from_backup(changes: Vec<Change>, compact_revision: i64, leases: Lessor) -> Dump {
        let revision = changes.last().map_or(1, |change| change.revision.main);
        Dump { revision, compact_revision, changes, leases, admin: Admin::default() }
    }

    /// Creates a dump of the store at `revision` from the versions that [`Store::copy_versions`] returned.
    pub fn from_copy(
        revision: i64,
        compact_revision: i64,
        mut changes: Vec<Change>,
        leases: Lessor,
        admin: Admin,
    ) -> Dump {
        changes.sort_unstable_by_key(|change| change.revision);
        Dump { revision, compact_revision, changes, leases, admin }
    }

    /// Encodes a chunk of the dump, starting at change number `from`. Returns the chunk and the number of the change
    /// after it. Only the last chunk may be smaller than `bytes`. Together, the chunks equal serde's encoding of the
    /// dump.
    pub fn chunk(&self, from: usize, bytes: usize) -> (Vec<u8>, Option<usize>) {
        let mut out = Vec::with_capacity(bytes + bytes / 8);
        if from == 0 {
            encoding::append(&mut out, &(self.revision, self.compact_revision, self.changes.len()));
        }
        for (number, change) in self.changes.iter().enumerate().skip(from) {
            if out.len() >= bytes {
                return (out, Some(number));
            }
            encoding::append(&mut out, change);
        }
        encoding::append(&mut out, &(&self.leases, &self.admin));
        (out, None)
    }

    /// Returns the values in the chunk that starts at change number `from` and ends before `next`.
    pub fn values(&self, from: usize, next: Option<usize>) -> impl Iterator<Item = &Bytes> {
        self.changes[from..next.unwrap_or(self.changes.len())].iter().map(|change| &change.kv.value)
    }

    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Number of key versions in the dump.
    #[cfg(any(test, feature = "fuzzing"))]
    pub fn len(&self) -> usize {
        self.changes.len()
    }

    /// Whether the revisions are consistent with each other.
    pub fn is_valid(&self) -> bool {
        let ascends = self.changes.is_sorted_by(|before, after| before.revision < after.revision);
        let last = self.changes.last().map_or(0, |change| change.revision.main);
        ascends && last <= self.revision && self.compact_revision <= self.revision
    }
}

impl Store {
    /// Creates an empty store at revision 1. `lease_ttl_min` is the minimum TTL of a lease, in seconds.
    pub fn new(lease_ttl_min: i64) -> Store {
        Store {
            keys: BTreeMap::new(),
            changes: VecDeque::new(),
            revision: 1,
            compact_revision: -1,
            bytes: 0,
            bytes_peak: 0,
            leases: Lessor::new(lease_ttl_min),
            admin: Admin::default(),
        }
    }

    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Returns the oldest readable revision; -1 before the first compaction.
    pub fn compact_revision(&self) -> i64 {
        self.compact_revision
    }

    /// Returns the size that the backend file would have.
    pub fn size_bytes(&self) -> i64 {
        file_bytes(self.bytes_peak)
    }

    /// Returns the size that the backend file would have without its free pages.
    pub fn size_in_use_bytes(&self) -> i64 {
        file_bytes(self.bytes)
    }

    /// Releases the space that compaction freed.
    pub fn defragment(&mut self) {
        self.bytes_peak = self.bytes;
    }

    pub fn keys_count(&self) -> usize {
        self.keys.len()
    }

    /// Returns every stored version, including tombstones, sorted by revision.
    pub fn versions(&self) -> Vec<Change> {
        let mut changes: Vec<Change> =
            self.keys.iter().flat_map(|(key, history)| dump_key(key, history)).collect();
        changes.sort_by_key(|change| change.revision);
        changes
    }

    /// Returns the key as of `revision`. Does not check whether that revision was compacted.
    pub fn key_at(&self, key: &[u8], revision: i64) -> Option<&KeyValue> {
        self.keys.get(key)?.at(revision)
    }

    /// Returns the current keys that begin with `prefix`.
    pub fn with_prefix(&self, prefix: &str) -> Vec<KeyValue> {
        let from = self.keys.range::<[u8], _>((Bound::Included(prefix.as_bytes()), Bound::Unbounded));
        let histories = from.take_while(|(key, _)| key.starts_with(prefix.as_bytes()));
        histories.filter_map(|(_, history)| history.at(self.revision)).cloned().collect()
    }

    /// Whether any key existed at `revision`. Does not check whether that revision was compacted.
    pub fn has_keys_at(&self, revision: i64) -> bool {
        self.keys.values().any(|history| history.at(revision).is_some())
    }

    /// Reads a range at the request's revision.
    pub fn range(&self, request: &RangeRequest) -> Result<RangeResult, EtcdError> {
        self.range_of(request, self.revision)
    }

    /// Reads a range when `current` is the newest revision. Within a write, this is one more than the store's revision.
    pub(super) fn range_of(&self, request: &RangeRequest, current: i64) -> Result<RangeResult, EtcdError> {
        let at = self.readable(request.revision, current)?;
        Ok(select(request, self.live(&Keys::new(&request.key, &request.range_end), at)))
    }

    pub(super) fn readable(&self, revision: i64, current: i64) -> Result<i64, EtcdError> {
        match revision {
            ..=0 => Ok(current),
            future if future > current => Err(EtcdError::FutureRevision),
            past if past < self.compact_revision => Err(EtcdError::Compacted),
            past => Ok(past),
        }
    }

    /// Returns those of `keys` that existed at revision `at`, in order.
    pub(super) fn live(&self, keys: &Keys, at: i64) -> impl Iterator<Item = &KeyValue> {
        let (one, bounds) = match keys {
            Keys::One(key) => (self.keys.get(key), None),
            range => (None, range.bounds()),
        };
        let many = bounds
            .into_iter()
            .flat_map(|bounds| self.keys.range::<[u8], _>(bounds))
            .map(|(_, history)| history);
        one.into_iter().chain(many).filter_map(move |history| history.at(at))
    }

    /// Returns the changes from revision `from` on, in order.
    pub fn changes_since(&self, from: i64) -> impl Iterator<Item = &Change> {
        let start = if from >= self.revision {
            // Each write asks for its own changes.
            self.changes.len()
                - self.changes.iter().rev().take_while(|change| change.revision.main >= from).count()
        } else {
            self.changes.partition_point(|change| change.revision.main < from)
        };
        self.changes.range(start..)
    }

    /// Advances the revision without a change.
    pub fn skip_revisions(&mut self, count: i64) {
        self.revision = self.revision.saturating_add(count.max(0));
    }

    /// Starts a write. All its puts and deletions get the same new revision.
    pub fn write(&mut self, cause: Option<RecordId>) -> Write<'_> {
        Write { main: self.revision + 1, sub: 0, cause, store: self }
    }

    /// Removes the versions that only reads before `revision` can see.
    pub fn compact(&mut self, revision: i64) -> Result<(), EtcdError> {
        if revision <= self.compact_revision {
            return Err(EtcdError::Compacted);
        }
        if revision > self.revision {
            return Err(EtcdError::FutureRevision);
        }
        self.compact_revision = revision;
        let gone = self.changes.partition_point(|change| change.revision.main <= revision);
        let mut kept = Vec::new();
        for change in self.changes.drain(..gone) {
            let Some(history) = self.keys.get_mut(&change.kv.key) else { continue };
            for version in history.compact(revision) {
                self.bytes -= size_of_version(&change.kv.key, version.kv.as_deref());
            }
            if history.is_empty() {
                self.keys.remove(&change.kv.key);
            }
            // A watch may start at the compacted revision itself, so the puts of that revision are kept.
            if change.revision.main == revision && change.kind == EventKind::Put {
                kept.push(change);
            }
        }
        kept.into_iter().rev().for_each(|change| self.changes.push_front(change));
        Ok(())
    }

    /// Copies the versions up to `revision` of the next `keys` keys after `after`. Returns the last of these keys, or
    /// `None` if there are no more.
    pub fn copy_versions(
        &self,
        after: Option<&Bytes>,
        revision: i64,
        keys: usize,
        copied: &mut Vec<Change>,
    ) -> Option<Bytes> {
        let begin = after.map_or(Bound::Unbounded, Bound::Excluded);
        let mut last = None;
        for (key, history) in self.keys.range::<Bytes, _>((begin, Bound::Unbounded)).take(keys) {
            copied.extend(dump_key(key, history).take_while(|change| change.revision.main <= revision));
            last = Some(key);
        }
        last.cloned()
    }

    pub fn dump(&self) -> Dump {
        Dump {
            revision: self.revision,
            compact_revision: self.compact_revision,
            changes: self.versions(),
            leases: self.leases.clone(),
            admin: self.admin.clone(),
        }
    }

    pub fn restore(dump: Dump) -> Store {
        let mut store = Store::new(0);
        store.leases = dump.leases;
        store.admin = dump.admin;
        for change in dump.changes {
            store.record(change);
        }
        store.revision = dump.revision;
        store.compact_revision = dump.compact_revision;
        let gone = store.changes.partition_point(|change| change.revision.main < dump.compact_revision);
        store.changes.drain(..gone);
        store
    }

    fn record(&mut self, change: Change) {
        let kv = (change.kind == EventKind::Put).then(|| change.kv.clone());
        self.bytes += size_of_version(&change.kv.key, kv.as_deref());
        self.bytes_peak = self.bytes_peak.max(self.bytes);
        let version = Version { revision: change.revision, kv };
        self.keys.entry(change.kv.key.clone()).or_default().push(version);
        self.changes.push_back(change);
    }
}

fn file_bytes(bytes: usize) -> i64 {
    i64::try_from(EMPTY_BYTES + bytes.div_ceil(PAGE_BYTES) * PAGE_BYTES).unwrap_or(i64::MAX)
}

fn size_of_version(key: &Bytes, kv: Option<&KeyValue>) -> usize {
    VERSION_BYTES + key.len() + kv.map_or(0, |kv| kv.value.len())
}

fn dump_key<'a>(key: &'a Bytes, history: &'a History) -> impl Iterator<Item = Change> + 'a {
    history.versions().iter().map(|version| Change {
        revision: version.revision,
        kind: if version.kv.is_some() { EventKind::Put } else { EventKind::Delete },
        kv: version.kv.clone().unwrap_or_else(|| tombstone(key.clone(), version.revision.main).into()),
        cause: None,
    })
}

fn tombstone(key: Bytes, mod_revision: i64) -> KeyValue {
    KeyValue { key, mod_revision, ..KeyValue::default() }
}

/// A write in progress.
pub(crate) struct Write<'a> {
    pub store: &'a mut Store,
    main: i64,
    sub: i64,
    cause: Option<RecordId>,
}

impl Write<'_> {
    /// Returns the newest revision as the write sees it. This is the new revision as soon as the write has changed
    /// something.
    pub fn revision(&self) -> i64 {
        if self.sub > 0 { self.main } else { self.store.revision }
    }

    pub fn get(&self, key: &[u8]) -> Option<&KeyValue> {
        self.store.key_at(key, self.main)
    }

    pub fn put(&mut self, key: Bytes, value: Bytes, lease: i64) {
        let before = self.get(&key);
        let created = before.map_or(self.main, |kv| kv.create_revision);
        let version = before.map_or(0, |kv| kv.version) + 1;
        let lease_before = before.map_or(0, |kv| kv.lease);
        // All versions share one copy of the key.
        let key = before.map_or(key, |kv| kv.key.clone());
        self.store.leases.detach(lease_before, &key);
        self.store.leases.attach(lease, &key);
        let kv = KeyValue { key, create_revision: created, mod_revision: self.main, version, value, lease };
        self.change(EventKind::Put, kv);
    }

    /// Deletes a key, which must exist.
    pub fn delete(&mut self, key: Bytes) {
        let lease = self.get(&key).map_or(0, |kv| kv.lease);
        self.store.leases.detach(lease, &key);
        let kv = tombstone(key, self.main);
        self.change(EventKind::Delete, kv);
    }

    fn change(&mut self, kind: EventKind, kv: KeyValue) {
        let revision = Revision { main: self.main, sub: self.sub };
        self.sub += 1;
        self.store.record(Change { revision, kind, kv: kv.into(), cause: self.cause });
    }

    /// Ends the write and returns the store's new revision.
    pub fn end(self) -> i64 {
        if self.sub > 0 {
            self.store.revision = self.main;
        }
        self.store.revision
    }
}
