//! The options of a graded run that decide its report.

use std::collections::BTreeMap;

use labkit_reports::report::Verdict;
use serde::{Deserialize, Serialize};

/// Options for grading.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GradeOptions {
    pub seed: u64,
    /// The submission belongs to the course itself, so its `${...}` templates are evaluated.
    pub trusted: bool,
    /// Name of the submission in the report.
    pub submission: String,
    /// Name of the student, if known.
    pub student: Option<String>,
    /// The report includes the correct answers.
    pub reveal_answers: bool,
    /// The trials of programs leave out the seeds that grading adds. A live lab checks its own recording in this way.
    pub live_seeds_only: bool,
    /// The report has no timeline, which takes a part of the time.
    pub skips_timeline: bool,
    /// Work of an earlier edition is refused what the current one refuses.
    pub has_all_refusals: bool,
    /// The final verdicts that a live lab has given, by the index of the task. Its judge has looked ahead in a replay of
    /// the same work, so a task that ends with the same verdicts needs no further replay for its failures.
    pub live_verdicts: BTreeMap<usize, Vec<Verdict>>,
}

/// Options for one of the course's own submissions. Only the lab's author sees the report.
pub fn trusted(name: &str, seed: u64) -> GradeOptions {
    GradeOptions {
        seed,
        trusted: true,
        reveal_answers: true,
        submission: name.to_owned(),
        ..GradeOptions::default()
    }
}

/// Like [`trusted`], for a run whose report nobody reads.
pub fn for_verdicts(name: &str, seed: u64) -> GradeOptions {
    GradeOptions { skips_timeline: true, ..trusted(name, seed) }
}
