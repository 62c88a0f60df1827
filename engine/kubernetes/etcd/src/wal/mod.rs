//! A member's files: a write-ahead log in segments, and a snapshot of the store. Counterpart of `server/storage/wal`
//! and `etcdserver/api/snap`. The files have the same names as in etcd, but labkit's own format.
//!
//! - [`disk`]: file operations on a simulated disk or (feature `grpc`) in a [`directory`].
//! - [`files`]: names of the files, and errors.
//! - [`frame`]: encoding of a record, with checksums that continue from the previous record.
//! - [`record`]: types of records.
//! - [`reader`]: reads segments into a log, without I/O.
//! - [`writer`]: appends records to the newest segment.
//! - [`snapshot`]: snapshot files.
//! - `fuzz`: entry points for fuzzing the readers (feature `fuzzing`).
//!
//! Invariants: the log contains every entry after the newest durable snapshot. Synced data is either read correctly or
//! reported as corrupt; it is never dropped silently. Only the last segment may end with an incomplete record, and that
//! record was never acknowledged.

#[cfg(feature = "grpc")]
pub(crate) mod directory;
pub(crate) mod disk;
mod files;
mod frame;
#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
mod reader;
mod record;
pub(crate) mod snapshot;
#[cfg(test)]
mod tests;
mod writer;

pub(crate) use disk::Disk;
pub use files::WalError;
pub(crate) use files::{Identity, SEGMENTS};
pub(crate) use reader::{Replayed, TornRecord};
pub(crate) use writer::{SEGMENT_BYTES, Wal};
