//! Raft's state machine: applies committed proposals to the member's store and answers the requests that wait for them.

use std::io::Cursor;
use std::sync::Arc;

use openraft::storage::{RaftSnapshotBuilder, RaftStateMachine};
use openraft::{AnyError, EntryPayload, OptionalSend, Snapshot, StorageError, StorageIOError};

use crate::entry::{Applied, Entry, LogId, Membership, TypeConfig};
use crate::member::Member;
use crate::mvcc::Store;
use crate::wal::snapshot::{self, Meta, Snapshots, Source};
use crate::wal::{Disk, WalError};

#[derive(Debug, Clone)]
pub(crate) struct StateMachine {
    member: Arc<Member>,
    disk: Disk,
    pub snapshots: Snapshots,
    /// Metadata of the snapshot on the disk, until Raft asks for it. At startup, Raft needs only the metadata.
    found: Option<Meta>,
}

impl StateMachine {
    /// Restores the member from the snapshot on its disk, if there is one.
    pub async fn open(member: Arc<Member>, disk: Disk) -> Result<StateMachine, WalError> {
        let (snapshots, found) = Snapshots::open(disk.clone()).await?;
        let mut machine = StateMachine { member, disk, snapshots, found: None };
        if let Some(snapshot) = found {
            snapshot::check_cluster(&snapshot, machine.member.cluster_id())?;
            let meta = snapshot.meta.clone();
            let store = machine.disk.run_blocking(move || snapshot.dump().map(Store::restore)).await?;
            machine.member.restore(store, applied_of(&meta));
            machine.found = Some(meta);
        }
        Ok(machine)
    }

    async fn install(&self, meta: &Meta, data: Vec<u8>) -> Result<(), WalError> {
        let data = Arc::new(data);
        let read = data.clone();
        let parse = move || snapshot::dump_of(&read, "a leader's snapshot").map(Store::restore);
        let store = self.disk.run_blocking(parse).await?;
        self.snapshots.store(meta, Source::Bytes(data)).await?;
        let old = self.member.restore(store, applied_of(meta));
        self.disk.run_blocking(move || drop(old)).await;
        Ok(())
    }
}

fn applied_of(meta: &Meta) -> Applied {
    Applied { log_id: meta.last_log_id, membership: meta.last_membership.clone() }
}

impl RaftSnapshotBuilder<TypeConfig> for StateMachine {
    /// Returns a snapshot without data. Raft calls `get_current_snapshot` to read the data of a snapshot that it sends.
    async fn build_snapshot(&mut self) -> Result<Snapshot<TypeConfig>, StorageError<u64>> {
        self.member.start_copy();
        loop {
            let member = self.member.clone();
            if !self.disk.run_throttled(move || member.continue_copy()).await {
                break;
            }
        }
        let member = self.member.clone();
        let (applied, dump) = self.disk.run_blocking(move || member.take_copy()).await;
        let meta = Meta {
            snapshot_id: snapshot::id(applied.log_id, self.member.cluster_id()),
            last_log_id: applied.log_id,
            last_membership: applied.membership,
        };
        let began = self.member.now();
        let stored = self.snapshots.store(&meta, Source::Store(Arc::new(dump))).await;
        self.member.counters.snapshot_saves.0.observe(self.member.now().saturating_sub(began));
        stored.map_err(|error| {
            StorageIOError::write_snapshot(Some(meta.signature()), AnyError::error(&error))
        })?;
        Ok(Snapshot { meta, snapshot: Box::default() })
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotBuilder = StateMachine;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, Membership), StorageError<u64>> {
        let applied = self.member.applied_state();
        Ok((applied.log_id, applied.membership))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<()>, StorageError<u64>>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let (mut last, mut results) = (None, Vec::new());
        for entry in entries {
            last = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(proposals) => {
                    proposals.iter().for_each(|proposal| self.member.apply(proposal));
                }
                EntryPayload::Membership(membership) => {
                    self.member.set_membership(Membership::new(last, membership));
                }
            }
            results.push(());
        }
        if last.is_some() {
            self.member.set_applied(last);
        }
        Ok(results)
    }

    async fn get_snapshot_builder(&mut self) -> StateMachine {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, StorageError<u64>> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &Meta,
        snapshot: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), StorageError<u64>> {
        let installed = self.install(meta, snapshot.into_inner()).await;
        installed.map_err(|error| {
            self.snapshots.fail(&error);
            StorageIOError::write_snapshot(Some(meta.signature()), AnyError::error(&error)).into()
        })
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<TypeConfig>>, StorageError<u64>> {
        if let Some(meta) = self.found.take() {
            return Ok(Some(Snapshot { meta, snapshot: Box::default() }));
        }
        let newest = self.snapshots.newest().await;
        let newest = newest.map_err(|error| StorageIOError::read_snapshot(None, AnyError::error(&error)))?;
        Ok(newest.map(|found| Snapshot { meta: found.meta, snapshot: Box::new(Cursor::new(found.data)) }))
    }
}
