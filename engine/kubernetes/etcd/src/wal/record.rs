//! Types of records in a segment.

use openraft::Vote;
use serde::{Deserialize, Serialize};

use super::files::Identity;
use crate::entry::LogId;

/// Type of a record, which is the first byte of its body.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Head = 1,
    Entry = 2,
    Vote = 3,
    Committed = 4,
    /// Removes the entries from an index on.
    Truncate = 5,
    /// Removes the entries up to an index, which the snapshot includes.
    Purge = 6,
}

impl Kind {
    /// Splits a record's body into its kind and its content.
    pub fn of(body: &[u8]) -> Option<(Kind, &[u8])> {
        use Kind::*;
        let (first, content) = body.split_first()?;
        let kind =
            [Head, Entry, Vote, Committed, Truncate, Purge].into_iter().find(|kind| *kind as u8 == *first);
        kind.map(|kind| (kind, content))
    }
}

/// First record of a segment. It repeats the state from the earlier segments, except their entries. Earlier segments
/// can therefore be removed as soon as their entries are not needed.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Head {
    pub identity: Identity,
    /// Last checksum of the previous segment.
    pub chain: u32,
    /// Index of the segment's first entry, which may not exist yet.
    pub next: u64,
    pub vote: Vote<u64>,
    pub committed: Option<LogId>,
    pub purged: Option<LogId>,
}
