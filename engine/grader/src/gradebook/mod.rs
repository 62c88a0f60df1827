//! A graded course: one row per student and one grade per lab, after deadlines, overrides and weights.
//!
//! - [`rules`]: the grading policy, with its deadlines resolved. [`time`]: dates as people and platforms write them.
//! - [`build`]: computes the grades from the results of the labs.
//! - [`changes`]: compares the grades with those of the previous run.
//! - [`files`]: the gradebook as CSV and JSON. [`exports`]: the files that Canvas and Moodle import.
//!
//! Invariants: a gradebook is a pure function of the results, the roster and the policy. Every submission appears in a
//! row, even if its student is not on the roster.

mod build;
mod changes;
mod exports;
mod files;
mod rules;
#[cfg(test)]
mod tests;
mod time;

use std::path::PathBuf;

use jiff::Timestamp;
use labkit_lab::{ClassReport, Language, Text, text};
use serde::{Deserialize, Serialize};

use crate::roster::Student;

pub use changes::{Change, Mark, Marks};
pub use files::StoredGradebook;
pub use rules::{KnownLab, Rules};

/// The grades of all students for all labs. `labkit grade` builds one in every run, even for a single lab.
#[derive(Debug, Clone)]
pub struct Gradebook {
    /// In the order of the course.
    pub labs: Vec<GradedLab>,
    /// Sorted by the student's id.
    pub rows: Vec<Row>,
    /// Problems that the instructor should look into.
    pub warnings: Vec<Text>,
}

/// The results of a lab, from this run and from earlier runs into the same folder.
#[derive(Debug, Clone)]
pub struct GradedLab {
    /// Students who submitted nothing are missing, or have the outcome `Absent` and no checks.
    pub class: ClassReport,
    /// The folder with the lab's summary and `reports/`. `None` without `--out`.
    pub folder: Option<PathBuf>,
    /// Share of the total, relative to the other labs.
    pub weight: f64,
    pub due: Option<Timestamp>,
}

/// The grades of a student.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Row {
    pub student: Student,
    /// One grade for each of [`Gradebook::labs`], in the same order.
    pub grades: Vec<Grade>,
    /// The weighted mean. `None` while a grade is pending, or if no lab counts.
    pub total_percent: Option<f64>,
}

/// The grade of a student for a lab.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Grade {
    pub status: Status,
    /// Index in the `submissions` of [`GradedLab::class`]. `None` if nothing was submitted.
    #[serde(skip)]
    pub submission: Option<usize>,
    /// The points of the replay.
    pub points: Option<f64>,
    /// Days after the deadline, rounded up.
    pub days_late: u32,
    pub penalty_percent: f64,
    /// The points that count, after the penalty or an override. `None` if absent, pending or excused.
    pub score: Option<f64>,
    /// The reason that the instructor gave for an override.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// How a grade was determined.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Status {
    Graded,
    /// The submission is invalid and earns no points.
    Refused,
    /// Nothing was submitted. The lab counts as zero in the total.
    #[default]
    Absent,
    /// The submission exceeded a limit or hit a bug, or grading was interrupted.
    Pending,
    /// The instructor has set the points.
    Overridden,
    /// The lab does not count for this student.
    Excused,
}

impl Status {
    /// Label for users.
    pub fn word(self, language: Language) -> String {
        let word = match self {
            Status::Graded => text!("graded"),
            Status::Refused => text!("refused"),
            Status::Absent => text!("not submitted"),
            Status::Pending => text!("not graded yet"),
            Status::Overridden => text!("overridden"),
            Status::Excused => text!("excused"),
        };
        word.in_language(language)
    }
}

impl GradedLab {
    /// Creates a lab with the default weight and no deadline. [`Gradebook::build`] applies the policy.
    pub fn new(class: ClassReport, folder: Option<PathBuf>) -> GradedLab {
        GradedLab { class, folder, weight: 1.0, due: None }
    }
}

/// Rounds to two decimals, the precision of Canvas and Moodle.
fn rounded(points: f64) -> f64 {
    (points * 100.0).round() / 100.0
}
