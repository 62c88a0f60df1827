//! The verdicts of each check, counted over a class.

use labkit_text::Text;
use serde::Serialize;

use super::GradedSubmission;
use crate::report::types::{CheckReport, Verdict};

/// Results of one check for a class.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CheckStatistics {
    /// The check as `task/check`.
    pub check: String,
    pub title: Text,
    pub passed: usize,
    pub failed: usize,
    pub skipped: usize,
}

impl CheckStatistics {
    /// Counts the verdicts of each check. Grades from another version of the lab may add checks.
    pub fn of<'a>(submissions: impl Iterator<Item = &'a GradedSubmission>) -> Vec<CheckStatistics> {
        let mut rows: Vec<CheckStatistics> = Vec::new();
        for graded in submissions {
            for (task, check) in graded.checks() {
                let id = check.qualified_id(task);
                let index = rows.iter().position(|row| row.check == id).unwrap_or(rows.len());
                if index == rows.len() {
                    let title = check.title.clone();
                    rows.push(CheckStatistics { check: id, title, passed: 0, failed: 0, skipped: 0 });
                }
                if !graded.is_pending() {
                    rows[index].count(check);
                }
            }
        }
        rows
    }

    fn count(&mut self, check: &CheckReport) {
        // A title with one student's variant would be wrong for the others.
        if self.title != check.title {
            self.title = Text::plain(&self.check);
        }
        match check.verdict {
            Verdict::Passed => self.passed += 1,
            Verdict::Failed => self.failed += 1,
            Verdict::Skipped => self.skipped += 1,
            Verdict::NotYet | Verdict::SoFar => {}
        }
    }
}
