//! Appends records to the newest segment. They are durable after the segment was synced.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use openraft::{EntryPayload, Vote};
use serde::Serialize;

use super::disk::Disk;
use super::files::{Identity, SEGMENTS, SNAPSHOTS, WalError, parse_name, segment_name};
use super::frame;
use super::reader::{Replayed, replay};
use super::record::{Head, Kind};
use crate::api::RequestOp;
use crate::encoding;
use crate::entry::{Entry, LogId};
use crate::proposal::Command;

/// Size from which a segment gets no more entries (`SegmentSizeBytes`).
pub(crate) const SEGMENT_BYTES: usize = 64 * 1000 * 1000;

/// A member's log, open for appending.
#[derive(Debug)]
pub(crate) struct Wal {
    disk: Disk,
    pub identity: Identity,
    segment_bytes_max: usize,
    segments: VecDeque<(u64, u64)>,
    /// File of the last segment.
    file: Arc<str>,
    /// Size of the last segment in bytes.
    length: usize,
    chain: u32,
    /// Records that are not written to the disk yet.
    unwritten: Vec<u8>,
    /// Values within `unwritten` that the store also holds, by offset.
    shared_values: Vec<(usize, Bytes)>,
    failure: Option<WalError>,
    pub vote: Vote<u64>,
    pub committed: Option<LogId>,
    pub purged: Option<LogId>,
}

impl Wal {
    /// Opens the log that an earlier run left on the disk, and cuts off an incomplete last record. Returns `None` if
    /// there is no log.
    pub async fn open(disk: Disk) -> Result<Option<(Wal, Replayed)>, WalError> {
        let mut segments = Vec::new();
        for file in disk.files(SEGMENTS)? {
            let bytes = disk.read(&file).await?;
            segments.push((file, bytes));
        }
        let Some(mut log) = disk.run_blocking(move || replay(segments)).await? else {
            if disk.files(SNAPSHOTS)?.iter().any(|file| parse_name(file, ".snap").is_some()) {
                return Err(WalError::NoLog);
            }
            for file in disk.files(SEGMENTS)? {
                disk.remove(&file).await?;
            }
            return Ok(None);
        };
        match &log.torn {
            Some(torn) if torn.offset == 0 => disk.remove(&torn.file).await?,
            Some(torn) => {
                disk.truncate(&torn.file, usize::try_from(torn.offset).unwrap_or(usize::MAX)).await?
            }
            None => {}
        }
        let (number, index) = *log.segments.back().expect("a log has a segment");
        let wal = Wal {
            disk,
            file: segment_name(number, index).into(),
            identity: log.identity,
            segment_bytes_max: SEGMENT_BYTES,
            segments: std::mem::take(&mut log.segments),
            length: log.length,
            chain: log.chain,
            unwritten: Vec::new(),
            shared_values: Vec::new(),
            failure: None,
            vote: log.vote,
            committed: log.committed,
            purged: log.purged,
        };
        Ok(Some((wal, log)))
    }

    /// Creates a log. [`Wal::write`] writes it to the disk, and a sync makes it durable.
    pub fn create(disk: Disk, identity: Identity) -> Wal {
        let mut wal = Wal {
            disk,
            identity,
            segment_bytes_max: SEGMENT_BYTES,
            segments: VecDeque::new(),
            file: Arc::default(),
            length: 0,
            chain: 0,
            unwritten: Vec::new(),
            shared_values: Vec::new(),
            failure: None,
            vote: Vote::default(),
            committed: None,
            purged: None,
        };
        wal.begin_segment(0);
        wal
    }

    pub fn set_segment_bytes_max(&mut self, bytes: usize) {
        self.segment_bytes_max = bytes;
    }

    /// Returns the file of the segment that is written to.
    pub fn file(&self) -> Arc<str> {
        self.file.clone()
    }

    /// Whether the next entries belong in a new segment.
    pub fn is_full(&self) -> bool {
        self.length >= self.segment_bytes_max
    }

    /// Starts a new segment, in which the first entry has the index `next`. The previous segment must be synced.
    pub fn begin_segment(&mut self, next: u64) {
        debug_assert!(self.unwritten.is_empty(), "what belongs to the last segment was written to it");
        let number = self.segments.back().map_or(0, |(number, _)| number + 1);
        let Wal { identity, chain, vote, committed, purged, .. } = *self;
        self.segments.push_back((number, next));
        self.file = segment_name(number, next).into();
        (self.length, self.chain) = (0, 0);
        self.record(Kind::Head, &Head { identity, chain, next, vote, committed, purged });
    }

    pub fn entry(&mut self, entry: &Entry) {
        let from = self.unwritten.len();
        self.record(Kind::Entry, entry);
        self.shared_values.extend(self.disk.shared_parts(&self.unwritten, from, values(entry)));
    }

    pub fn vote(&mut self, vote: Vote<u64>) {
        self.vote = vote;
        self.record(Kind::Vote, &vote);
    }

    pub fn committed(&mut self, committed: Option<LogId>) {
        self.committed = committed;
        self.record(Kind::Committed, &committed);
    }

    pub fn truncate(&mut self, from: u64) {
        self.record(Kind::Truncate, &from);
    }

    pub fn purge(&mut self, upto: LogId) {
        self.purged = Some(upto);
        self.record(Kind::Purge, &upto);
    }

    fn record(&mut self, kind: Kind, content: &impl Serialize) {
        let before = self.unwritten.len();
        self.chain = frame::write(&mut self.unwritten, self.chain, |out| {
            out.push(kind as u8);
            encoding::append(out, content);
        });
        self.length += self.unwritten.len() - before;
    }

    /// Writes the records to the disk. After an error, every later call fails too: part of a record may be on the disk,
    /// and no other record may follow it.
    pub fn write(&mut self) -> Result<(), WalError> {
        if let Some(failure) = &self.failure {
            return Err(failure.clone());
        }
        if self.unwritten.is_empty() {
            return Ok(());
        }
        let written = self.disk.append(&self.file, &self.unwritten, &self.shared_values);
        if let Err(failure) = written {
            self.failure = Some(failure.clone());
            return Err(failure);
        }
        self.unwritten.clear();
        self.shared_values.clear();
        Ok(())
    }

    /// Whether there are segments whose entries were all purged.
    pub fn has_obsolete_segments(&self) -> bool {
        let first = self.purged.map_or(0, |purged| purged.index + 1);
        self.segments.get(1).is_some_and(|(_, index)| *index <= first)
    }

    /// Forgets these segments and returns their files. The caller removes the files in order, after the purge was
    /// synced.
    pub fn take_obsolete_segments(&mut self) -> Vec<String> {
        let mut obsolete = Vec::new();
        while self.has_obsolete_segments()
            && let Some((number, index)) = self.segments.pop_front()
        {
            obsolete.push(segment_name(number, index));
        }
        obsolete
    }
}

/// Returns the values that an entry puts, in the order in which they are encoded.
fn values(entry: &Entry) -> impl Iterator<Item = &Bytes> {
    let proposals = match &entry.payload {
        EntryPayload::Normal(proposals) => proposals.as_slice(),
        EntryPayload::Blank | EntryPayload::Membership(_) => &[],
    };
    fn put(op: &RequestOp) -> Option<&Bytes> {
        match op {
            RequestOp::Put(put) => Some(&put.value),
            RequestOp::Range(_) | RequestOp::DeleteRange(_) | RequestOp::Txn(_) => None,
        }
    }
    proposals.iter().flat_map(move |proposal| {
        let (alone, among) = match &proposal.command {
            Command::Put(put) => (Some(&put.value), [].as_slice()),
            Command::Txn(txn) => (None, txn.success.as_slice()),
            _ => (None, [].as_slice()),
        };
        alone.into_iter().chain(among.iter().filter_map(put))
    })
}
