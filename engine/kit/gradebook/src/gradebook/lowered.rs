//! Lists the grades that are lower than with another release. A grade that the instructor has set is not listed.

use std::io;
use std::path::{Path, PathBuf};

use labkit_reports::report::csv::{id_cell, line};
use labkit_reports::report::{EarlierPoints, GradedSubmission, Outcome};
use labkit_text::{Language, Text, text};

use super::{Grade, Gradebook, GradedLab, Status};
use crate::output::Output;

const FILE: &str = "lowered-grades.csv";
const COLUMNS: [&str; 11] = [
    "student",
    "lab",
    "old_points",
    "old_points_max",
    "old_labkit",
    "new_points",
    "new_points_max",
    "new_labkit",
    "outcome",
    "submission_changed",
    "lab_changed",
];

/// The points of a replay before and after an upgrade, without penalties and written answers.
#[derive(Debug)]
pub struct LoweredGrade<'a> {
    pub lab: &'a str,
    pub old: &'a EarlierPoints,
    pub new: &'a GradedSubmission,
}

impl<'a> LoweredGrade<'a> {
    /// Returns `None` unless an upgrade has lowered this grade.
    pub(super) fn of(lab: &'a GradedLab, grade: &Grade) -> Option<LoweredGrade<'a>> {
        if matches!(grade.status, Status::Overridden | Status::Excused) {
            return None;
        }
        let new = lab.submission(grade)?;
        // The instructor decides about such points anyway.
        if new.outcome.is_pending() || !new.questions.is_empty() {
            return None;
        }
        Some(LoweredGrade { lab: &lab.class.lab, old: new.lowered_from.as_ref()?, new })
    }

    pub fn describe(&self, language: Language) -> Text {
        let old = format!("{}/{}", self.old.points, self.old.points_max);
        let new = match self.new.outcome {
            Outcome::Graded => format!("{}/{}", self.new.points, self.new.points_max),
            outcome => outcome.word(language),
        };
        let release = &self.old.made_with;
        let mut parts = vec![text!("{old} with labkit {release}, now {new}")];
        if self.old.has_submission_changed {
            parts.push(text!("the submission has also changed"));
        }
        if self.old.has_lab_changed {
            parts.push(text!("the lab has also changed"));
        }
        Text::joined(&parts, "; ")
    }

    fn to_csv(&self) -> String {
        line(&[
            id_cell(&self.new.student),
            self.lab.to_owned(),
            self.old.points.to_string(),
            self.old.points_max.to_string(),
            self.old.made_with.to_string(),
            if self.new.outcome == Outcome::Graded { self.new.points.to_string() } else { String::new() },
            self.new.points_max.to_string(),
            self.new.made_with.to_string(),
            self.new.outcome.word(Language::En),
            self.old.has_submission_changed.to_string(),
            self.old.has_lab_changed.to_string(),
        ])
    }
}

impl Gradebook {
    /// Returns the lowered grades by lab and student.
    pub fn lowered(&self) -> Vec<LoweredGrade<'_>> {
        let mut lowered = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            lowered.extend(self.rows.iter().filter_map(|row| LoweredGrade::of(lab, &row.grades[index])));
        }
        lowered
    }

    /// Writes the list into a folder and returns its path. Removes the file if the list is empty.
    pub fn write_lowered(&self, output: &Output, folder: &Path) -> io::Result<Option<PathBuf>> {
        let path = folder.join(FILE);
        let rows: String = self.lowered().iter().map(LoweredGrade::to_csv).collect();
        if rows.is_empty() {
            output.write(folder, vec![(path, None)])?;
            return Ok(None);
        }
        let header = line(&COLUMNS.map(str::to_owned));
        output.write(folder, vec![(path.clone(), Some(format!("\u{feff}{header}{rows}").into_bytes()))])?;
        Ok(Some(path))
    }
}
