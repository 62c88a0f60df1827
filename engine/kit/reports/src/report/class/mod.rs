//! Results of a class: one row per student, and statistics for each check.
//!
//! - `graded_submission`: the row of a student.
//! - `outcome`: how the grading of a submission ended.
//! - `check_statistics`: the verdicts of each check, counted over the class.
//! - `markdown`: the results as Markdown.

mod check_statistics;
mod graded_submission;
mod markdown;
mod outcome;
#[cfg(test)]
pub(super) mod tests;

use std::collections::{BTreeMap, BTreeSet};

use labkit_text::Text;
use serde::{Deserialize, Serialize};

use super::types::ClusterReport;
use crate::copies::{self, Evidence, Finding};

pub use check_statistics::CheckStatistics;
pub use graded_submission::{EarlierPoints, FailedReplay, GradedSubmission};
pub use outcome::Outcome;

/// Results of a class. The same lab and submissions give the same bytes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClassReport {
    pub lab: String,
    pub title: Text,
    pub points_max: u32,
    /// The points for written answers, which the gradebook adds to `points_max`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instructor_points: Option<u32>,
    /// Sorted by student id.
    pub submissions: Vec<GradedSubmission>,
    /// Students whose submission was not graded because grading was interrupted.
    pub not_reached: Vec<String>,
}

impl ClassReport {
    /// Statistics of each check, in the order of the lab.
    pub fn statistics(&self) -> Vec<CheckStatistics> {
        CheckStatistics::of(self.submissions.iter())
    }

    /// The real clusters that have graded the class, each with its version.
    pub fn clusters(&self) -> Vec<String> {
        let clusters = self.submissions.iter().filter_map(|graded| graded.cluster.as_ref());
        let names: BTreeSet<String> = clusters.map(ClusterReport::to_string).collect();
        names.into_iter().collect()
    }

    /// Finds the submissions that may be copies. Those of one student or one group may share a run.
    pub fn copies(&self) -> Vec<Finding> {
        let mut fingerprints = Vec::new();
        let mut authors = BTreeMap::new();
        for graded in &self.submissions {
            authors.insert(graded.student.as_str(), graded.author());
            if let Some(work) = &graded.work {
                fingerprints.push((graded.student.as_str(), &work.fingerprint));
            }
        }
        let mut findings = copies::find(&fingerprints);
        for Finding { students, evidence } in &mut findings {
            let first_author = authors[students[0].as_str()];
            if students.iter().all(|student| authors[student.as_str()] == first_author) {
                evidence.retain(|evidence| matches!(evidence, Evidence::Solution | Evidence::SeedRemoved));
            }
        }
        findings.retain(|finding| !finding.evidence.is_empty());
        findings
    }

    /// Mean of the points of the submissions that have a grade. `None` if there are none.
    pub fn mean(&self) -> Option<f64> {
        let submitted = self.submissions.iter().filter(|graded| graded.outcome != Outcome::Absent);
        let points: Vec<f64> = submitted.filter_map(GradedSubmission::earned_points).map(f64::from).collect();
        (!points.is_empty()).then(|| points.iter().sum::<f64>() / points.len() as f64)
    }
}
