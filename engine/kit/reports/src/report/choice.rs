//! Which version counts, for work that has a history.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use labkit_work::EntryId;
use serde::{Deserialize, Serialize};

/// The result of choosing among the versions of a student's work.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct WorkChoice {
    /// `None` if all work arrived after an exam, or if a separately submitted file counts.
    pub version: Option<EntryId>,
    /// The version that the instructor has accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub accepted: Option<EntryId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uncounted: Option<UncountedWork>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unconfirmed: Option<UnconfirmedClaim>,
    /// The answer for which `uncounted` is listed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub other_answer: Option<OtherAnswer>,
    /// After a change of the lab: the number of versions that might earn more, but exceed the limit of replays.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unjudged: Option<usize>,
    /// After a change of the lab: the checks, as `TASK/CHECK`, that earn more in a version that does not count.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub passed_elsewhere: BTreeSet<String>,
    /// The points of a separately submitted file that does not count, because it is late.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub late_file_points: Option<u32>,
    /// For work in a class: the late penalty of each written answer in percent, which depends on when that answer arrived.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub written_penalties: BTreeMap<String, f64>,
}

/// A written answer that does not count.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct OtherAnswer {
    /// Its beginning, on one line.
    pub excerpt: String,
    pub received: Option<Timestamp>,
}

/// A version that the instructor may want to accept.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct UncountedWork {
    pub version: EntryId,
    #[serde(flatten)]
    pub reason: UncountedReason,
}

/// Why a version does not count. The points are those of its replay, before penalties.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(tag = "reason", rename_all = "camelCase")]
pub enum UncountedReason {
    Late {
        points: u32,
        received: Timestamp,
    },
    AfterExam {
        points: u32,
        received: Timestamp,
    },
    /// Later work in the same exam has replaced it.
    Replaced {
        points: u32,
    },
    /// It earns no more points, but has another written answer.
    WrittenAnswer,
}

/// A version that would count if its replay had earned the points that the running lab has shown.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct UnconfirmedClaim {
    pub claimed: u32,
    pub earned: u32,
}

impl WorkChoice {
    /// Returns the penalty of a written answer, if `percent` is that of the version that counts.
    pub fn penalty_of_answer(&self, question: &str, percent: f64) -> f64 {
        self.written_penalties.get(question).copied().unwrap_or(percent)
    }

    /// Whether the version that counts is the accepted one.
    pub fn counts_accepted(&self) -> bool {
        self.version.is_some() && self.version == self.accepted
    }
}

impl UncountedReason {
    pub fn points(self) -> Option<u32> {
        match self {
            UncountedReason::Late { points, .. }
            | UncountedReason::AfterExam { points, .. }
            | UncountedReason::Replaced { points } => Some(points),
            UncountedReason::WrittenAnswer => None,
        }
    }
}
