//! An entry: one change of the lab's snapshot. Entries form a tree, as the commits of Git do. A reset, an undo or a second
//! computer adds a branch. Such a move is an entry too, so the student is always at the latest entry.

use std::fmt;
use std::num::ParseIntError;
use std::str::FromStr;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::error::WorkError;
use crate::state::Json;

/// A digest of an entry, including the ID of its parent. It is written as 16 hexadecimal digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct EntryId(u64);

/// A state to which the lab can return: an entry, at a time of the lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Version {
    pub entry: EntryId,
    pub at_ms: u64,
}

/// Its serialized form determines its ID, so a new field must be left out while it has its default.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Entry {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<EntryId>,
    /// The number of ancestors.
    pub(crate) depth: u32,
    /// The date of the student's last action, in milliseconds. It exceeds that of all entries that the computer knew, even
    /// if its clock is wrong. A computer that was only left open does not advance it.
    pub(crate) order: i64,
    pub cause: Cause,
    /// The entry at which the student was before a move.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub left: Option<EntryId>,
    pub moment: Moment,
    /// The numbers of the tasks that have begun, of the steps and of the answers in the snapshot.
    pub tasks: usize,
    pub steps: usize,
    pub answers: usize,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_exam: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub student: Option<String>,
    pub grading_digest: u64,
    /// Equal for entries whose snapshots differ at most in their moment.
    pub state_digest: u64,
    pub(crate) difference: Json,
}

/// Orders entries from the oldest to the latest. The first field that differs decides. It is stored as a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "(i64, u32, Timestamp)", into = "(i64, u32, Timestamp)")]
pub(crate) struct Recency {
    pub order: i64,
    pub depth: u32,
    pub date: Timestamp,
}

/// Why an entry was made.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Cause {
    /// The lab began on a computer that had no work. This never displaces the work of another computer.
    Start,
    /// A command that changed something, as the student would recognize it.
    Command(String),
    /// Anything that is not undone on its own: the rest of a command, a check that passes, a hint.
    Progress,
    /// `labkit snapshot`, with the snapshot's name.
    Snapshot(String),
    /// A journal without a history. Its points are only those of the tasks that have ended.
    Import,
    Reset,
    /// `labkit reset --task`, with the task's number.
    ResetTask(usize),
    /// The return to an earlier task of an exam, with its number.
    Goto(usize),
    Restore,
    Undo,
    Redo,
}

/// The parts of a snapshot that change while the student does nothing.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Moment {
    /// The date on the student's computer.
    pub date: Timestamp,
    /// The time of the lab.
    pub at_ms: u64,
    /// The points that the running lab has shown.
    pub points: u32,
    /// The checks of the current task that pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) passed: Option<Json>,
}

/// What the class server adds to an entry. It counts only in the folder of a class, where no student can write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Receipt {
    pub received: Timestamp,
    /// The end of an exam, including the student's extra time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<Timestamp>,
}

impl Entry {
    pub fn id(&self) -> EntryId {
        EntryId(digest(self))
    }

    /// Whether the snapshot is in its first task, without steps and answers.
    pub(crate) fn is_blank(&self) -> bool {
        self.tasks <= 1 && self.steps + self.answers == 0
    }

    pub(crate) fn recency(&self) -> Recency {
        Recency { order: self.order, depth: self.depth, date: self.moment.date }
    }
}

impl From<(i64, u32, Timestamp)> for Recency {
    fn from((order, depth, date): (i64, u32, Timestamp)) -> Recency {
        Recency { order, depth, date }
    }
}

impl From<Recency> for (i64, u32, Timestamp) {
    fn from(recency: Recency) -> (i64, u32, Timestamp) {
        (recency.order, recency.depth, recency.date)
    }
}

impl Cause {
    /// Whether the student leaves the current branch.
    pub fn is_move(&self) -> bool {
        self.begins_attempt() || matches!(self, Cause::Goto(_) | Cause::Undo | Cause::Redo)
    }

    pub(crate) fn begins_attempt(&self) -> bool {
        matches!(self, Cause::Reset | Cause::ResetTask(_) | Cause::Restore)
    }
}

impl Moment {
    /// The IDs of the checks of the current task that pass.
    pub fn passed_checks(&self) -> Result<Vec<String>, WorkError> {
        self.passed.as_ref().map_or(Ok(Vec::new()), Json::parse)
    }

    pub(crate) fn checks_passed(&self) -> usize {
        self.passed.as_ref().map_or(0, Json::length)
    }

    pub(crate) fn is_better_than(&self, other: &Moment) -> bool {
        (self.points, self.checks_passed()) > (other.points, other.checks_passed())
    }
}

impl Receipt {
    pub fn is_after_exam(&self) -> bool {
        self.due.is_some_and(|due| self.received > due)
    }
}

pub(crate) fn digest(value: &impl Serialize) -> u64 {
    let digest = Sha256::digest(Json::of(value).text());
    u64::from_be_bytes(*digest.first_chunk().expect("SHA-256 has 32 bytes"))
}

impl fmt::Display for EntryId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}

impl FromStr for EntryId {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<EntryId, ParseIntError> {
        u64::from_str_radix(text, 16).map(EntryId)
    }
}

impl TryFrom<String> for EntryId {
    type Error = ParseIntError;

    fn try_from(text: String) -> Result<EntryId, ParseIntError> {
        text.parse()
    }
}

impl From<EntryId> for String {
    fn from(id: EntryId) -> String {
        id.to_string()
    }
}
