//! The decisions in a class folder that are not in its policy.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

/// What the grades of a class depend on besides the work, the roster and the policy.
#[derive(Debug, Default)]
pub struct ClassTerms {
    /// Whether a release that keeps marks in the folder has served it.
    pub keeps_marks: bool,
    /// The ids of the entries to review that the instructor has settled.
    pub settled: BTreeSet<String>,
    /// The end of each exam, by lab and student. It is `None` if only others have a sitting yet.
    pub exam_ends: BTreeMap<(String, String), Option<Timestamp>>,
}

impl ClassTerms {
    pub fn first_end_of_exam(&self, lab: &str) -> Option<Timestamp> {
        self.exam_ends.iter().filter(|((exam, _), _)| exam == lab).filter_map(|(_, end)| *end).min()
    }
}
