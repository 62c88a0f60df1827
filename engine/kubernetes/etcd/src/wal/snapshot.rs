//! Snapshot files: `magic | checksum of the rest | length of the metadata u32 | metadata | store`. A new snapshot is
//! written to a temporary file and renamed when it is durable. Then the older ones are removed.

use std::sync::Arc;

use labkit_sim::watch;
use openraft::SnapshotMeta;
use tokio::sync::Mutex;

use super::disk::Disk;
use super::files::{SNAPSHOTS, WalError, parse_name};
use crate::entry::{LogId, Node};
use crate::mvcc::store::Dump;

pub(crate) type Meta = SnapshotMeta<u64, Node>;

const MAGIC: &[u8; 8] = b"LABSNAP1";
/// Common prefix of the magic of all versions.
const MAGIC_PREFIX: &[u8] = b"LABSNAP";
const CHECKED_OFFSET: usize = 12;
const META_OFFSET: usize = 16;

/// Suffix of a file that is not complete yet.
const TEMPORARY: &str = ".tmp";
/// Approximate size of the chunks in which a store is written. Each chunk is synced, so that the log's syncs never wait
/// long.
const CHUNK_BYTES: usize = 1 << 20;

/// A snapshot that was read from a file.
#[derive(Debug)]
pub(crate) struct Snapshot {
    file: String,
    pub meta: Meta,
    /// The encoded store, see [`Snapshot::dump`].
    pub data: Vec<u8>,
}

impl Snapshot {
    pub fn dump(&self) -> Result<Dump, WalError> {
        dump_of(&self.data, &self.file)
    }
}

/// Decodes the store in a snapshot. `file` is the name in the error.
pub(crate) fn dump_of(data: &[u8], file: &str) -> Result<Dump, WalError> {
    let what = "the store cannot be read";
    let corrupt = || WalError::Corrupt { file: file.to_owned(), offset: META_OFFSET as u64, what };
    postcard::from_bytes(data).ok().filter(Dump::is_valid).ok_or_else(corrupt)
}

/// Source of a snapshot file.
#[derive(Debug, Clone)]
pub(crate) enum Source {
    /// A copy of the store. It is written slowly in the background.
    Store(Arc<Dump>),
    /// An encoded store, received from the leader.
    Bytes(Arc<Vec<u8>>),
}

impl Source {
    /// Returns the chunk at position `at`, and the position of the next one. The first position is 0.
    fn chunk(&self, at: usize) -> (Vec<u8>, Option<usize>) {
        match self {
            Source::Store(dump) => dump.chunk(at, CHUNK_BYTES),
            Source::Bytes(bytes) => {
                let end = bytes.len().min(at + CHUNK_BYTES);
                (bytes[at..end].to_vec(), (end < bytes.len()).then_some(end))
            }
        }
    }
}

/// A member's snapshots. Clones share them.
#[derive(Debug, Clone)]
pub(crate) struct Snapshots {
    disk: Disk,
    /// Held while files are renamed, read or removed, but not while a snapshot is written, which takes long.
    files_lock: Arc<Mutex<()>>,
    newest: Arc<watch::Sender<Newest>>,
}

/// Last entry in the newest durable snapshot, and the error of a failed one.
#[derive(Debug, Clone, Default)]
struct Newest {
    last: Option<LogId>,
    failure: Option<WalError>,
}

impl Snapshots {
    /// Reads the newest snapshot on the disk, and removes files that an earlier run did not complete.
    pub async fn open(disk: Disk) -> Result<(Snapshots, Option<Snapshot>), WalError> {
        for file in disk.files(SNAPSHOTS)?.into_iter().filter(|file| file.ends_with(TEMPORARY)) {
            disk.remove(&file).await?;
        }
        let snapshots = Snapshots { disk, files_lock: Arc::default(), newest: Arc::default() };
        let found = snapshots.newest().await?;
        let last = found.as_ref().and_then(|found| found.meta.last_log_id);
        snapshots.newest.send_replace(Newest { last, failure: None });
        Ok((snapshots, found))
    }

    /// Returns the last entry that the newest durable snapshot includes.
    pub fn last(&self) -> Option<LogId> {
        self.newest.borrow().last
    }

    /// Waits until a snapshot that includes the entry `last` is durable.
    pub async fn wait_durable(&self, last: LogId) -> Result<(), WalError> {
        let mut newest = self.newest.subscribe();
        let reached = newest.wait_for(|newest| newest.last >= Some(last) || newest.failure.is_some());
        let failure = reached.await.map(|newest| newest.failure.clone());
        // The channel cannot close here, because `self` holds the sender.
        failure.ok().flatten().map_or(Ok(()), Err)
    }

    /// Reports to all waiting tasks that a snapshot failed.
    pub fn fail(&self, failure: &WalError) {
        self.newest.send_modify(|newest| newest.failure = Some(failure.clone()));
    }

    pub async fn newest(&self) -> Result<Option<Snapshot>, WalError> {
        let _files_lock = self.files_lock.lock().await;
        let files = self.disk.files(SNAPSHOTS)?;
        let Some(file) = files.into_iter().rev().find(|file| parse_name(file, ".snap").is_some()) else {
            return Ok(None);
        };
        let bytes = self.disk.read(&file).await?;
        self.disk.run_blocking(move || open(&file, bytes)).await.map(Some)
    }

    /// Stores a snapshot and removes the older ones. Does nothing if a newer one exists.
    pub async fn store(&self, meta: &Meta, source: Source) -> Result<(), WalError> {
        let is_old = || meta.last_log_id.is_some() && meta.last_log_id <= self.last();
        if is_old() {
            return Ok(());
        }
        let (term, index) = meta.last_log_id.map_or((0, 0), |id| (id.leader_id.term, id.index));
        let file = format!("{SNAPSHOTS}{term:016x}-{index:016x}.snap");
        let temporary = format!("{file}{TEMPORARY}");
        if let Err(failure) = self.write(&temporary, meta, source).await {
            // The disk may be full. If the file cannot be removed now, the next start removes it.
            let _ = self.disk.remove(&temporary).await;
            return Err(failure);
        }
        let _files_lock = self.files_lock.lock().await;
        if is_old() {
            return self.disk.remove(&temporary).await;
        }
        self.disk.rename(&temporary, &file).await?;
        self.newest.send_modify(|newest| newest.last = meta.last_log_id);
        let is_older = |old: &String| *old < file && parse_name(old, ".snap").is_some();
        for old in self.disk.files(SNAPSHOTS)?.into_iter().filter(is_older) {
            self.disk.remove(&old).await?;
        }
        Ok(())
    }

    async fn write(&self, file: &str, meta: &Meta, source: Source) -> Result<(), WalError> {
        let head = head(meta);
        let mut checksum = crc32c::crc32c(&head);
        let mut next = Some(0);
        while let Some(at) = next {
            let source = source.clone();
            let source_copy = source.clone();
            let summed = self.work(&source, move || {
                let (chunk, next) = source_copy.chunk(at);
                (crc32c::crc32c_append(checksum, &chunk), next)
            });
            (checksum, next) = summed.await;
        }
        self.disk.append(file, &[&MAGIC[..], &checksum.to_le_bytes(), &head].concat(), &[])?;
        let mut next = Some(0);
        while let Some(at) = next {
            let (disk, name, source_copy) = (self.disk.clone(), file.to_owned(), source.clone());
            let written = self.work(&source, move || {
                let (chunk, next) = source_copy.chunk(at);
                let shared = match &source_copy {
                    Source::Store(dump) => disk.shared_parts(&chunk, 0, dump.values(at, next)),
                    Source::Bytes(_) => Vec::new(),
                };
                disk.append(&name, &chunk, &shared).map(|()| next)
            });
            next = written.await?;
            self.disk.sync_in_background(file).await?;
        }
        Ok(())
    }

    /// Runs a step of writing a snapshot. The step is throttled unless another task waits for it.
    async fn work<T: Send + 'static>(&self, source: &Source, work: impl FnOnce() -> T + Send + 'static) -> T {
        match source {
            Source::Store(_) => self.disk.run_throttled(work).await,
            Source::Bytes(_) => self.disk.run_blocking(work).await,
        }
    }
}

/// Returns the id of a snapshot: its last entry and its cluster.
pub(crate) fn id(last: Option<LogId>, cluster_id: u64) -> String {
    format!("{}@{cluster_id:x}", last.map(|last| last.to_string()).unwrap_or_default())
}

/// Rejects a snapshot of another cluster. Snapshots of older releases do not contain a cluster id.
pub(crate) fn check_cluster(snapshot: &Snapshot, expected: u64) -> Result<(), WalError> {
    let named = snapshot.meta.snapshot_id.rsplit_once('@');
    match named.and_then(|(_, cluster)| u64::from_str_radix(cluster, 16).ok()) {
        Some(found) if found != expected => {
            Err(WalError::OtherCluster { file: snapshot.file.clone(), found, expected })
        }
        _ => Ok(()),
    }
}

/// Encodes the part of the file between the checksum and the store.
fn head(meta: &Meta) -> Vec<u8> {
    let meta = postcard::to_vec(meta).expect("our own types can be written");
    let length = u32::try_from(meta.len()).expect("the members are few");
    [&length.to_le_bytes()[..], &meta].concat()
}

#[cfg(test)]
pub(super) fn close(meta: &Meta, data: &[u8]) -> Vec<u8> {
    seal(&[&head(meta), data].concat())
}

/// Adds the magic and the checksum before `rest`.
#[cfg(any(test, feature = "fuzzing"))]
pub(super) fn seal(rest: &[u8]) -> Vec<u8> {
    [&MAGIC[..], &crc32c::crc32c(rest).to_le_bytes(), rest].concat()
}

pub(super) fn open(file: &str, mut bytes: Vec<u8>) -> Result<Snapshot, WalError> {
    let corrupt =
        |offset: usize, what| WalError::Corrupt { file: file.to_owned(), offset: offset as u64, what };
    let cut_short = || corrupt(bytes.len(), "the snapshot is cut short");
    let Some(rest) = bytes.strip_prefix(MAGIC) else {
        let is_ours = bytes.len() > MAGIC.len() && bytes.starts_with(MAGIC_PREFIX);
        return Err(if is_ours {
            WalError::OtherVersion { file: file.to_owned() }
        } else {
            corrupt(0, "not a snapshot")
        });
    };
    let (checksum, checked) = rest.split_first_chunk().ok_or_else(cut_short)?;
    if crc32c::crc32c(checked) != u32::from_le_bytes(*checksum) {
        return Err(corrupt(CHECKED_OFFSET, "the checksum does not match"));
    }
    let (length, rest) = checked.split_first_chunk().ok_or_else(cut_short)?;
    let length = usize::try_from(u32::from_le_bytes(*length)).unwrap_or(usize::MAX);
    let unreadable = || corrupt(META_OFFSET, "the metadata cannot be read");
    let (meta, _) = rest.split_at_checked(length).ok_or_else(unreadable)?;
    let meta = postcard::from_bytes(meta).map_err(|_| unreadable())?;
    bytes.drain(..META_OFFSET + length);
    Ok(Snapshot { file: file.to_owned(), meta, data: bytes })
}
