//! Notices when a new release of labkit lowers a grade. The earlier points are kept in the student's own report, which is
//! written atomically, so they survive an interruption, grading in shards, and later runs.

use std::path::{Path, PathBuf};
use std::{fs, io};

use labkit_gradebook::StoredGradebook;
use labkit_gradebook::stored::entries;
use labkit_reports::report::{EarlierPoints, GradedSubmission, Outcome};
use labkit_text::text;
use serde_json::Value;

use super::{Results, StoredReport};
use crate::class::StudentSubmission;

/// The folder for grades that a submission without a grade has replaced, beside `reports/`.
pub(super) const REPLACED: &str = ".replaced";

/// Returns the student's best points with another release, if the grade that replaces `stored` is lower.
///
/// The lab and the submission may have changed as well. That does not rule out the upgrade as the cause.
fn lowered_from(stored: &GradedSubmission, new: &GradedSubmission) -> Option<EarlierPoints> {
    let best = match &stored.lowered_from {
        Some(earlier) => earlier.clone(),
        None if stored.made_with == new.made_with => return None,
        None => EarlierPoints {
            points: stored.points,
            points_max: stored.points_max,
            made_with: stored.made_with.clone(),
            has_submission_changed: false,
            has_lab_changed: false,
        },
    };
    let is_lower = share(new.points, new.points_max) < share(best.points, best.points_max);
    is_lower.then_some(best)
}

fn share(points: u32, points_max: u32) -> f64 {
    f64::from(points) / f64::from(points_max.max(1))
}

/// Adds a warning to a grade that this release has not replayed.
pub(super) fn mark(graded: &mut GradedSubmission) {
    if !graded.is_from_other_release() {
        return;
    }
    let release = &graded.made_with;
    let warning = text!("this grade is from labkit {release}; grade the submission again");
    if !graded.warnings.contains(&warning) {
        graded.warnings.push(warning);
    }
}

impl Results {
    /// Copies a student's reports and submission to [`REPLACED`], if they have a grade and their successor has none.
    pub(super) fn back_up(&self, stored: &GradedSubmission, successor: Outcome) -> io::Result<()> {
        if stored.outcome != Outcome::Graded || successor == Outcome::Graded {
            return Ok(());
        }
        let student = &stored.student;
        let files =
            [self.report_path(student, "json"), self.report_path(student, "md"), self.kept_path(student)];
        for file in files.iter().filter(|file| file.exists()) {
            let name = file.file_name().expect("the file is named after the student");
            self.replace(&self.folder().join(REPLACED).join(name), Some(&fs::read(file)?))?;
        }
        Ok(())
    }

    /// Like [`lowered_from`], and notes what else has changed.
    pub(super) fn compare(
        &self,
        stored: &StoredReport,
        submitted: &StudentSubmission,
        new: &GradedSubmission,
    ) -> Option<EarlierPoints> {
        let mut earlier = lowered_from(&stored.graded, new)?;
        earlier.has_submission_changed |= self.has_changed(stored, submitted);
        earlier.has_lab_changed |= stored.made_with.lab_digest != self.made_with.lab_digest;
        Some(earlier)
    }

    /// Whether the submission is known to differ from the one in the report.
    pub(super) fn has_changed(&self, stored: &StoredReport, submitted: &StudentSubmission) -> bool {
        let Some(before) = &stored.submission_digest else { return false };
        let Some(now) = self.digests.get(&submitted.folder) else { return true };
        // The digest of release 0.1.0 covers only the first of a student's files in the folder of a class.
        if submitted.is_of_class() { !now.starts_with(before) } else { now != before }
    }

    /// Compares a grade with the one that is stored under the student's former id, and updates its report.
    pub(super) fn compare_renamed(
        &self,
        stored: &StoredReport,
        submitted: &StudentSubmission,
        renamed: &mut GradedSubmission,
    ) -> io::Result<()> {
        let Some(earlier) = self.compare(stored, submitted, renamed) else { return Ok(()) };
        let path = self.report_path(&renamed.student, "json");
        let mut report: Value = serde_json::from_slice(&fs::read(&path)?)?;
        report["graded"]["loweredFrom"] = serde_json::to_value(&earlier)?;
        renamed.lowered_from = Some(earlier);
        self.write(&path, format!("{report}\n"))
    }
}

/// Returns the paths in an output folder at which a file may name its release. Shards write reports but no summary.
pub fn stamped_files(out: &Path) -> Vec<PathBuf> {
    let mut files = vec![StoredGradebook::path(out)];
    for folder in entries(out).chain([out.to_owned()]) {
        files.push(folder.join("summary.json"));
        let reports = entries(&folder.join("reports"));
        files.extend(reports.filter(|path| path.extension().is_some_and(|extension| extension == "json")));
    }
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each run is a version with its points and its maximum. `expected` is what the last run lists as the earlier points.
    #[track_caller]
    fn check(runs: &[(&str, u32, u32)], expected: Option<u32>) {
        let grades = runs.iter().map(|&(version, points, points_max)| GradedSubmission {
            made_with: serde_json::from_value(serde_json::json!({"labkit": version})).unwrap(),
            points,
            ..GradedSubmission::absent("kim", points_max, Vec::new())
        });
        let last = grades
            .reduce(|stored, new| GradedSubmission { lowered_from: lowered_from(&stored, &new), ..new });
        assert_eq!(last.unwrap().lowered_from.map(|earlier| earlier.points), expected);
    }

    #[test]
    fn a_grade_is_lowered_if_another_release_gave_a_larger_share() {
        check(&[("1.0.0", 9, 10), ("2.0.0", 6, 10)], Some(9));
        check(&[("1.0.0", 9, 10), ("2.0.0", 9, 12)], Some(9));
        check(&[("1.0.0", 10, 10), ("2.0.0", 8, 8)], None);
        check(&[("2.0.0", 9, 10), ("2.0.0", 6, 10)], None);
    }

    #[test]
    fn the_earlier_points_stay_until_the_student_regains_them() {
        check(&[("1.0.0", 9, 10), ("2.0.0", 6, 10), ("2.0.0", 7, 10), ("3.0.0", 5, 10)], Some(9));
        check(&[("1.0.0", 9, 10), ("2.0.0", 6, 10), ("2.0.0", 9, 10)], None);
    }
}
