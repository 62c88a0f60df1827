//! Stores the submissions that the grader has failed on. Such a failure never replaces a grade: the submission and its
//! report wait in a folder of their own, from which each later run grades it again.

use std::io;
use std::path::PathBuf;

use labkit_gradebook::result_paths::file_name;
use labkit_gradebook::stored::read_if_valid;
use labkit_reports::report::{GradedSubmission, Outcome};

use super::{Results, StoredReport};
use crate::class::StudentSubmission;

/// The folder beside `reports/`.
pub(super) const WAITING: &str = ".waiting";

impl Results {
    /// Whether a stored grade stays, because the grader has failed, or now refuses work that it has accepted before.
    pub(super) fn keeps_grade(
        &self,
        stored: &StoredReport,
        submitted: &StudentSubmission,
        new: &GradedSubmission,
    ) -> bool {
        if stored.graded.outcome != Outcome::Graded {
            return false;
        }
        if new.needs_retry() {
            return new.outcome.is_pending() || new.points < stored.graded.points;
        }
        let is_same_work = submitted.is_kept
            || (stored.graded.is_from_other_release() && !self.has_changed(stored, submitted));
        new.outcome == Outcome::Refused && is_same_work
    }

    /// Returns the stored grade with its marks, and with the reason why the new replay has failed.
    pub(super) fn keep_grade(
        &self,
        stored: &StoredReport,
        submitted: &StudentSubmission,
        failed: &GradedSubmission,
    ) -> io::Result<GradedSubmission> {
        let mut graded = stored.graded.clone();
        // The time of new work must not make the earlier work late.
        if !self.has_changed(stored, submitted) {
            let source = submitted.source_for(&graded);
            self.update_source(&mut graded, source)?;
        }
        graded.failed_replay = failed.failure();
        Ok(self.marked(graded, &stored.made_with))
    }

    /// Stores the report and the files of a failed replay.
    pub(super) fn store_waiting(
        &self,
        submitted: &StudentSubmission,
        report: &str,
        zip: Option<&[u8]>,
    ) -> io::Result<()> {
        if zip.is_some() || !submitted.is_kept {
            self.replace(&self.waiting_path(&submitted.student, "zip"), zip)?;
        }
        self.replace(&self.waiting_path(&submitted.student, "json"), Some(report.as_bytes()))
    }

    pub(super) fn remove_waiting(&self, student: &str) -> io::Result<()> {
        self.replace(&self.waiting_path(student, "json"), None)?;
        self.replace(&self.waiting_path(student, "zip"), None)
    }

    pub(super) fn waiting_report(&self, student: &str) -> Option<StoredReport> {
        read_if_valid(&self.waiting_path(student, "json"))
    }

    /// Returns the report of a student's latest submission of which there is a copy, and the path of that copy.
    pub(super) fn latest_copy(&self, stored: StoredReport) -> Option<(StoredReport, PathBuf)> {
        let student = &stored.graded.student;
        let waiting_copy = self.waiting_path(student, "zip");
        let kept_copy = self.kept_path(student);
        let (report, copy) = match self.waiting_report(student) {
            Some(waiting) if waiting_copy.is_file() => (waiting, waiting_copy),
            Some(waiting) if waiting.submission_digest == stored.submission_digest => (waiting, kept_copy),
            // Grading the earlier work again would hide that newer work has no grade.
            Some(_) => return None,
            None => (stored, kept_copy),
        };
        copy.is_file().then_some((report, copy))
    }

    fn waiting_path(&self, student: &str, extension: &str) -> PathBuf {
        self.folder().join(WAITING).join(format!("{}.{extension}", file_name(student)))
    }
}
