//! Grades work that has a history: that in the folder of a class, and exports.
//!
//! - [`saved`]: reads the work in a worker process, and turns one version into a submission.
//! - [`assess`]: replays the versions that [`labkit_work::choose`] asks for.
//! - [`written`]: finds the written answers that count, which may be in other versions.
//!
//! Invariants: only a worker parses the work. Each replay is a request of its own, so a version that exceeds a limit
//! affects no other. Receipts count only in the folder of a class, and in the copy that the grader keeps of it.

mod assess;
mod saved;
#[cfg(test)]
mod tests;
mod written;

use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::report::WrittenAnswer;
use labkit_work::{Candidate, FieldValues};
use serde::{Deserialize, Serialize};

pub(crate) use assess::{Assessment, Response, assess};
pub use saved::counted_version;
pub(crate) use saved::{SavedWork, Unreadable};

/// The answers that a person grades, by question.
type WrittenAnswers = BTreeMap<String, WrittenAnswer>;

/// The facts about a student's work that are needed to choose a version.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct History {
    /// From the oldest to the latest.
    candidates: Vec<Candidate>,
    points_max: u32,
    points_withheld: u32,
    written: FieldValues<WrittenAnswers>,
    /// The random seeds of the attempts.
    seeds: BTreeSet<u64>,
    /// Describes the parts that could not be read.
    damage: Vec<String>,
}
