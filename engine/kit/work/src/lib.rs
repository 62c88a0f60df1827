//! A student's work in one lab. The page, the terminal, the class server and the grader all use this crate.
//!
//! - `work`: the set of records, and how copies merge; `record`: their format, one line of JSON each.
//! - `entry`: one change of the lab's snapshot; `state`: the difference that it stores; `home`: the student's files.
//! - `cursor`: how a running lab adds entries. `field`: one field of the snapshot in all versions.
//! - `history`: attempts and commands as the student sees them, and the targets of undo and redo.
//! - `choice`: the one function that decides which work counts.
//! - `journal`: one version as a whole file, the format of exports; `exchange` imports and exports it.
//! - `limits`: the size of work, and pruning. `file`: work on a disk. `release`: the stamp of each file.
//!
//! Invariants: an entry never changes, and only pruning removes one. Merging gives the same result in any order, however
//! often it is repeated. Claimed points only order the candidates; a replay decides. The steps in a snapshot are opaque
//! here, and nothing reads a clock.

mod choice;
mod cursor;
mod entry;
mod error;
mod exchange;
mod field;
#[cfg(unix)]
mod file;
mod history;
mod home;
mod journal;
mod limits;
mod record;
mod release;
mod state;
mod work;

pub use choice::{Candidate, Choice, Confirmed, Decision, Policy, Replay, choose};
pub use cursor::Cursor;
pub use entry::{Cause, Entry, EntryId, Moment, Receipt, Version};
pub use error::WorkError;
pub use exchange::{Origin, Parsed, Placement};
pub use field::FieldValues;
#[cfg(unix)]
pub use file::{FileError, WorkFile};
pub use history::{Action, Attempt, Reversal};
pub use home::{HISTORY, HomeFile, HomeFiles, KUBECONFIG};
pub use journal::{EndReason, Journal, JournalHeader, RawSnapshot};
pub use limits::{BRANCHES_MAX, BYTES_MAX, FILE_BYTES_MAX, RECORDS_MAX};
pub use record::{Changes, Computer};
pub use release::{NewerRelease, Release};
pub use work::{Merged, Work};
