//! A member's log, vote and commit index on its disk, where they survive a kill. A member acknowledges an entry only
//! after it is on stable storage.
//!
//! openraft requests a snapshot and then a purge without waiting in between, so the log postpones the purge itself.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Debug;
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use labkit_sim::watch;
use openraft::storage::{LogFlushed, RaftLogReader, RaftLogStorage};
use openraft::{AnyError, EntryPayload, LogState, OptionalSend, StorageError, StorageIOError, Vote};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::counters::{Histogram, sync_histogram};
use crate::entry::{self, Entry, LogId, Membership, Node, TypeConfig};
use crate::wal::snapshot::Snapshots;
use crate::wal::{Disk, Identity, Replayed, TornRecord, Wal, WalError};

/// Approximate memory of a proposal without its keys and values.
const PROPOSAL_BYTES: usize = 256;

/// A handle to a member's log. Clones share it.
#[derive(Debug, Clone)]
pub(crate) struct Log {
    disk: Disk,
    inner: Arc<Mutex<Inner>>,
    status: Arc<LogStatus>,
}

/// Status of a log. It can be read without access to the log's disk.
#[derive(Debug)]
pub(crate) struct LogStatus {
    commit_index: AtomicU64,
    /// Durations of the log's disk syncs.
    pub syncs: Histogram,
    durable: watch::Sender<Durable>,
    /// Notified when the log exceeds its size limit.
    size_exceeded: Notify,
}

/// The part of a log that is on stable storage.
#[derive(Debug, Clone, Default)]
struct Durable {
    /// Index of the first entry that is not on stable storage.
    next: u64,
    failure: Option<WalError>,
}

impl LogStatus {
    /// Returns the highest index that the member knows to be committed.
    pub fn commit_index(&self) -> u64 {
        self.commit_index.load(Ordering::Relaxed)
    }

    /// Waits until the log is on stable storage up to `index`. Never returns if the disk has failed.
    pub async fn wait_durable(&self, index: u64) {
        let mut durable = self.durable.subscribe();
        if durable.wait_for(|durable| durable.next > index).await.is_err() {
            std::future::pending().await
        }
    }

    /// Returns the error when a background sync fails.
    pub async fn failure(&self) -> WalError {
        let mut durable = self.durable.subscribe();
        loop {
            if let Some(failure) = &durable.borrow_and_update().failure {
                return failure.clone();
            }
            if durable.changed().await.is_err() {
                std::future::pending().await
            }
        }
    }
}

#[derive(Debug)]
struct Inner {
    wal: Wal,
    /// Entries on disk, starting after the last purged one.
    entries: VecDeque<Entry>,
    /// Number of times that entries were truncated.
    truncations: u64,
    /// Whether the latest membership contains voters besides this member; see [`Log::start_background_sync`].
    has_peers: bool,
    /// Whether the leader sends its entries to followers while it still syncs them.
    sends_before_sync: bool,
    is_syncing: bool,
    /// Entries are purged only if one of these snapshots includes them. `None` for a log without a state machine.
    snapshots: Option<Snapshots>,
    /// Last entry to purge as soon as a snapshot that includes it is durable.
    pending_purge: Option<LogId>,
    /// Memory of the entries since the newest snapshot.
    grown_bytes: usize,
    /// Value of `grown_bytes` at which `size_exceeded` is notified.
    grown_bytes_max: Option<usize>,
}

/// A log that was read from a member's disk.
#[derive(Debug)]
pub(crate) struct OpenedLog {
    pub log: Log,
    /// An incomplete last record, which was cut off.
    pub torn: Option<TornRecord>,
}

impl Log {
    /// Opens the log that an earlier run left on the disk, or creates one; see [`Log::resume`].
    pub async fn open(
        disk: Disk,
        identity: Identity,
        founders: Option<BTreeMap<u64, Node>>,
    ) -> Result<OpenedLog, WalError> {
        let opened = Wal::open(disk.clone()).await?;
        Log::resume(disk, opened, identity, founders).await
    }

    /// Continues with the log that was read from the disk, or creates one. In a new cluster, the log starts with the
    /// membership, as if it had been committed in term 1. The first leader is therefore elected in term 2, as in etcd.
    pub async fn resume(
        disk: Disk,
        opened: Option<(Wal, Replayed)>,
        identity: Identity,
        founders: Option<BTreeMap<u64, Node>>,
    ) -> Result<OpenedLog, WalError> {
        let (wal, entries, torn) = match opened {
            Some((wal, Replayed { entries, torn, .. })) => (wal, entries, torn),
            None => (Wal::create(disk.clone(), identity), VecDeque::new(), None),
        };
        let mut inner = Inner {
            entries,
            wal,
            truncations: 0,
            has_peers: false,
            sends_before_sync: false,
            is_syncing: false,
            snapshots: None,
            pending_purge: None,
            grown_bytes: 0,
            grown_bytes_max: None,
        };
        let is_new =
            inner.entries.is_empty() && inner.wal.purged.is_none() && inner.wal.vote == Vote::default();
        if let Some(founders) = founders.filter(|_| is_new) {
            inner.bootstrap(founders);
        }
        inner.wal.write()?;
        disk.sync(&inner.wal.file()).await?;
        inner.update_has_peers();
        let commit_index = AtomicU64::new(inner.wal.committed.map_or(0, |id| id.index));
        let durable = watch::Sender::new(Durable { next: inner.next_index(), failure: None });
        let status = Arc::new(LogStatus {
            commit_index,
            syncs: sync_histogram(),
            durable,
            size_exceeded: Notify::new(),
        });
        let log = Log { disk, inner: Arc::new(Mutex::new(inner)), status };
        Ok(OpenedLog { log, torn })
    }

    /// Makes the log consistent with the newest snapshot. From then on, entries are purged only after a snapshot that
    /// includes them is durable.
    ///
    /// If a member was killed while it installed a leader's snapshot, its log may end before the snapshot or conflict
    /// with it. The snapshot then replaces all entries.
    pub async fn align_with_snapshot(&self, snapshots: Snapshots) -> Result<(), WalError> {
        let newest = snapshots.last();
        let has_gap = {
            let mut inner = self.inner.lock();
            inner.snapshots = Some(snapshots);
            if let Some(purged) = inner.wal.purged.filter(|purged| Some(*purged) > newest) {
                return Err(WalError::NoSnapshot { purged: purged.index });
            }
            newest.filter(|newest| {
                inner.wal.purged < Some(*newest) && inner.id_at(newest.index) != Some(*newest)
            })
        };
        let Some(newest) = has_gap else { return Ok(()) };
        self.write(|inner| inner.truncate(inner.first_index()))?;
        self.purge_now(newest).await?;
        self.sync_entries(false).await
    }

    /// Removes the entries up to `upto`.
    async fn purge_now(&self, upto: LogId) -> Result<(), WalError> {
        let file = self.write(|inner| {
            let gone = inner.position(upto.index + 1);
            inner.entries.drain(..gone);
            inner.wal.purge(upto);
        })?;
        self.status.durable.send_modify(|durable| durable.next = durable.next.max(upto.index + 1));
        if self.inner.lock().wal.has_obsolete_segments() {
            self.sync(&file).await?;
            let obsolete = self.inner.lock().wal.take_obsolete_segments();
            for segment in obsolete {
                self.disk.remove(&segment).await?;
            }
        }
        Ok(())
    }

    /// Waits for the snapshot of a postponed purge, and then purges. This must happen before the log changes again,
    /// because the next entries follow that snapshot.
    async fn finish_pending_purge(&self) -> Result<(), WalError> {
        let (upto, snapshots) = {
            let mut inner = self.inner.lock();
            let Some(upto) = inner.pending_purge.take() else { return Ok(()) };
            (upto, inner.snapshots.clone())
        };
        if let Some(snapshots) = snapshots {
            snapshots.wait_durable(upto).await?;
        }
        self.purge_now(upto).await
    }

    /// Waits until the entries after `snapshot` take more than `bytes_max` of memory.
    pub async fn wait_size_exceeded(&self, snapshot: Option<LogId>, bytes_max: usize) {
        {
            let mut inner = self.inner.lock();
            let behind = inner.position(snapshot.map_or(0, |last| last.index + 1));
            inner.grown_bytes = inner.entries.range(behind..).map(bytes_of).sum();
            if inner.grown_bytes > bytes_max {
                return;
            }
            inner.grown_bytes_max = Some(bytes_max);
        }
        self.status.size_exceeded.notified().await;
    }

    /// Returns the highest index that can be purged while keeping `bytes` of entries that end at index `last`.
    pub fn purge_index(&self, last: u64, mut bytes: usize) -> Option<u64> {
        let inner = self.inner.lock();
        let upto = inner.position(last + 1);
        let spare = inner.entries.range(..upto).rev().find(|entry| {
            let size = bytes_of(entry);
            let fits = size <= bytes;
            bytes = bytes.saturating_sub(size);
            !fits
        });
        spare.map(|entry| entry.log_id.index)
    }

    pub fn set_segment_bytes_max(&self, bytes: usize) {
        self.inner.lock().wal.set_segment_bytes_max(bytes);
    }

    /// Starts a new segment if the last one is full.
    async fn make_room(&self) -> Result<(), WalError> {
        let full = {
            let inner = self.inner.lock();
            inner.wal.is_full().then(|| inner.wal.file())
        };
        if let Some(full) = full {
            self.sync(&full).await?;
            let mut inner = self.inner.lock();
            let next = inner.next_index();
            inner.wal.begin_segment(next);
        }
        Ok(())
    }

    /// Writes the records that `change` adds, and returns the file that must be synced.
    fn write(&self, change: impl FnOnce(&mut Inner)) -> Result<Arc<str>, WalError> {
        let mut inner = self.inner.lock();
        change(&mut inner);
        inner.wal.write()?;
        Ok(inner.wal.file())
    }

    async fn write_and_sync(&self, change: impl FnOnce(&mut Inner)) -> Result<(), WalError> {
        let file = self.write(change)?;
        self.sync(&file).await
    }

    /// Lets the leader send its entries to followers while it still syncs them. `applied` is the store's membership,
    /// which is used if the log contains none.
    pub fn sync_in_parallel(&self, applied: &Membership) {
        let mut inner = self.inner.lock();
        inner.sends_before_sync = true;
        if !inner.update_has_peers() {
            inner.has_peers = applied.membership().voter_ids().nth(1).is_some();
        }
    }

    /// Syncs everything written so far and updates the durable index. With `in_background`, the sync runs on another
    /// thread.
    async fn sync_entries(&self, in_background: bool) -> Result<(), WalError> {
        let (file, next, truncations) = {
            let inner = self.inner.lock();
            (inner.wal.file(), inner.next_index(), inner.truncations)
        };
        let began = Instant::now();
        if in_background {
            self.disk.sync_in_background(&file).await?;
        } else {
            self.disk.sync(&file).await?;
        }
        self.status.syncs.observe(began.elapsed());
        if self.inner.lock().truncations == truncations {
            self.status.durable.send_if_modified(|durable| {
                let is_news = durable.next < next;
                durable.next = durable.next.max(next);
                is_news
            });
        }
        Ok(())
    }

    /// Syncs entries while Raft continues. Raft already counts this member among those that have stored the entries.
    /// The caller must therefore hold back the followers' responses until [`LogStatus::wait_durable`] returns. A member
    /// that forms a quorum alone must not use this.
    fn start_background_sync(&self) {
        if std::mem::replace(&mut self.inner.lock().is_syncing, true) {
            return;
        }
        let log = self.clone();
        drop(labkit_sim::spawn(async move {
            loop {
                if let Err(failure) = log.sync_entries(true).await {
                    log.status.durable.send_modify(|durable| durable.failure = Some(failure));
                    return;
                }
                let mut inner = log.inner.lock();
                if log.status.durable.borrow().next >= inner.next_index() {
                    inner.is_syncing = false;
                    return;
                }
            }
        }));
    }

    async fn sync(&self, file: &str) -> Result<(), WalError> {
        let began = Instant::now();
        self.disk.sync(file).await?;
        self.status.syncs.observe(began.elapsed());
        Ok(())
    }

    pub fn status(&self) -> Arc<LogStatus> {
        self.status.clone()
    }
}

/// Approximate memory of an entry.
fn bytes_of(entry: &Entry) -> usize {
    match &entry.payload {
        EntryPayload::Normal(proposals) => entry::size_of(entry) + proposals.len() * PROPOSAL_BYTES,
        EntryPayload::Blank | EntryPayload::Membership(_) => 0,
    }
}

fn failed(error: WalError) -> StorageError<u64> {
    StorageIOError::write_logs(AnyError::error(&error)).into()
}

impl Inner {
    fn bootstrap(&mut self, founders: BTreeMap<u64, Node>) {
        let leader_id = openraft::CommittedLeaderId::new(1, 0);
        let voters = founders.keys().copied().collect();
        let membership = openraft::Membership::new(vec![voters], founders);
        let entry = Entry {
            log_id: LogId::new(leader_id, 0),
            payload: openraft::EntryPayload::Membership(membership),
        };
        self.wal.entry(&entry);
        self.wal.vote(Vote::new(1, 0));
        self.entries.push_back(entry);
    }

    /// Updates `has_peers` from the last membership in the log. Returns `false` if the log contains none.
    fn update_has_peers(&mut self) -> bool {
        let mut entries = self.entries.iter().rev();
        let last = entries.find_map(|entry| match &entry.payload {
            EntryPayload::Membership(membership) => Some(membership.voter_ids().nth(1).is_some()),
            EntryPayload::Blank | EntryPayload::Normal(_) => None,
        });
        self.has_peers = last.unwrap_or_default();
        last.is_some()
    }

    /// Whether these entries may be sent to followers before they are durable here. This requires that this member
    /// leads, and that it needs other members for a quorum.
    fn can_sync_in_background(&self, entries: &[Entry]) -> bool {
        let vote = &self.wal.vote;
        let leads = vote.committed && vote.leader_id.voted_for == Some(self.wal.identity.member_id);
        let is_plain = |entry: &Entry| matches!(entry.payload, EntryPayload::Normal(_));
        self.sends_before_sync && self.has_peers && leads && entries.iter().all(is_plain)
    }

    /// Removes the entries from index `from` on.
    fn truncate(&mut self, from: u64) {
        self.wal.truncate(from);
        let kept = self.position(from);
        self.entries.truncate(kept);
        self.truncations += 1;
        self.update_has_peers();
    }

    fn id_at(&self, index: u64) -> Option<LogId> {
        let entry = index.checked_sub(self.first_index()).and_then(|at| usize::try_from(at).ok());
        entry.and_then(|at| self.entries.get(at)).map(|entry| entry.log_id)
    }

    fn first_index(&self) -> u64 {
        self.wal.purged.map_or(0, |purged| purged.index + 1)
    }

    fn next_index(&self) -> u64 {
        self.entries.back().map_or(self.first_index(), |last| last.log_id.index + 1)
    }

    /// Returns the position in `entries` of the entry with this index, even if it does not exist yet.
    fn position(&self, index: u64) -> usize {
        usize::try_from(index.saturating_sub(self.first_index()))
            .unwrap_or(usize::MAX)
            .min(self.entries.len())
    }
}

impl RaftLogReader<TypeConfig> for Log {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Result<Vec<Entry>, StorageError<u64>> {
        let inner = self.inner.lock();
        let start = match range.start_bound() {
            Bound::Included(index) => inner.position(*index),
            Bound::Excluded(index) => inner.position(*index + 1),
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(index) => inner.position(*index + 1),
            Bound::Excluded(index) => inner.position(*index),
            Bound::Unbounded => inner.entries.len(),
        };
        Ok(inner.entries.range(start..end.max(start)).cloned().collect())
    }
}

impl RaftLogStorage<TypeConfig> for Log {
    type LogReader = Log;

    async fn get_log_state(&mut self) -> Result<LogState<TypeConfig>, StorageError<u64>> {
        let inner = self.inner.lock();
        let last_log_id = inner.entries.back().map(|entry| entry.log_id).or(inner.wal.purged);
        Ok(LogState { last_purged_log_id: inner.wal.purged, last_log_id })
    }

    async fn get_log_reader(&mut self) -> Log {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<(), StorageError<u64>> {
        let written = self.write_and_sync(|inner| inner.wal.vote(*vote)).await;
        written.map_err(|error| StorageIOError::write_vote(AnyError::error(&error)).into())
    }

    /// Returns the stored vote, but not whether the leader had won. A restarted leader therefore becomes a follower, as
    /// in etcd.
    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>, StorageError<u64>> {
        let vote = self.inner.lock().wal.vote;
        Ok((vote != Vote::default()).then_some(Vote { committed: false, ..vote }))
    }

    /// Not synced, because a restarted member learns the commit index from the leader.
    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<(), StorageError<u64>> {
        self.status.commit_index.store(committed.map_or(0, |id| id.index), Ordering::Relaxed);
        self.write(|inner| inner.wal.committed(committed)).map(drop).map_err(failed)
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>, StorageError<u64>> {
        let inner = self.inner.lock();
        let last = inner.entries.back().map(|entry| entry.log_id).or(inner.wal.purged);
        let committed = inner.wal.committed;
        // A torn tail can lose entries that were reported as committed; a quorum still has them. If the log then ends
        // in another term, its last entries may never have been committed.
        let is_same_term =
            |last: &LogId| committed.is_some_and(|committed| committed.leader_id == last.leader_id);
        let is_there = committed.is_some_and(|committed| inner.id_at(committed.index) == Some(committed));
        Ok(if is_there { committed } else { last.filter(is_same_term).min(committed).max(inner.wal.purged) })
    }

    async fn append<I>(
        &mut self,
        entries: I,
        callback: LogFlushed<TypeConfig>,
    ) -> Result<(), StorageError<u64>>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        if let Some(failure) = &self.status.durable.borrow().failure {
            return Err(failed(failure.clone()));
        }
        self.finish_pending_purge().await.map_err(failed)?;
        self.make_room().await.map_err(failed)?;
        let entries: Vec<Entry> = entries.into_iter().collect();
        let in_background = self.inner.lock().can_sync_in_background(&entries);
        let size_exceeded = &self.status.size_exceeded;
        let appended = |inner: &mut Inner| {
            for entry in entries {
                inner.wal.entry(&entry);
                if let EntryPayload::Membership(membership) = &entry.payload {
                    inner.has_peers = membership.voter_ids().nth(1).is_some();
                }
                if inner.grown_bytes_max.is_some() {
                    inner.grown_bytes += bytes_of(&entry);
                }
                inner.entries.push_back(entry);
            }
            let grown = inner.grown_bytes;
            if inner.grown_bytes_max.take_if(|max| grown > *max).is_some() {
                size_exceeded.notify_one();
            }
        };
        self.write(appended).map_err(failed)?;
        if in_background {
            self.start_background_sync();
        } else {
            self.sync_entries(false).await.map_err(failed)?;
        }
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, log_id: LogId) -> Result<(), StorageError<u64>> {
        self.finish_pending_purge().await.map_err(failed)?;
        self.write(|inner| inner.truncate(log_id.index)).map_err(failed)?;
        self.status.durable.send_modify(|durable| durable.next = durable.next.min(log_id.index));
        Ok(())
    }

    /// Raft calls this as soon as it has requested the installation of a snapshot, long before the snapshot is durable.
    /// The entries stay until then.
    async fn purge(&mut self, log_id: LogId) -> Result<(), StorageError<u64>> {
        self.finish_pending_purge().await.map_err(failed)?;
        let is_covered = {
            let mut inner = self.inner.lock();
            let is_covered =
                inner.snapshots.as_ref().is_none_or(|snapshots| snapshots.last() >= Some(log_id));
            inner.pending_purge = (!is_covered).then_some(log_id);
            is_covered
        };
        if is_covered {
            self.purge_now(log_id).await.map_err(failed)?;
        }
        Ok(())
    }
}
