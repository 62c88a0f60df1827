//! A graded course: one row per student and one grade per lab, after deadlines, overrides and weights.
//!
//! - [`build`]: computes the grades from the results of the labs. [`deadlines`]: decides what is late, and what is due.
//! - [`written`]: the marks by hand. [`rubric`]: the items that they share. [`sheet`]: both in a spreadsheet.
//! - [`changes`]: compares the grades with those of the previous run. [`review`]: lists what needs a person.
//! - [`versions`]: lists better work that does not count. [`pending`]: lists the failures of the grader.
//! - [`questions`]: lists the doubts that the instructor has to decide.
//! - [`lowered`]: lists the grades that an upgrade has lowered.
//! - [`overview`]: what the class server shows of it. [`class_terms`]: the decisions in a class folder.
//! - [`files`]: the gradebook as CSV and JSON. [`exports`]: the files that platforms import. [`feedback`]: what students
//!   read. [`platform`]: the grades that a platform already has.
//!
//! Invariants: a gradebook is a pure function of the results, the roster, the policy and the [`Context`]. Every submission
//! appears in a row, even if its student is not on the roster. Points are never scaled from one version of a lab to another.

mod build;
mod changes;
mod class_terms;
mod deadlines;
mod exports;
mod feedback;
mod files;
mod lowered;
#[cfg(test)]
mod mark_tests;
mod overview;
mod pending;
mod platform;
mod questions;
mod review;
mod rubric;
mod sheet;
#[cfg(test)]
mod tests;
mod versions;
mod written;

use std::collections::BTreeSet;
use std::path::PathBuf;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use labkit_reports::report::{ClassReport, GradedSubmission, Question};
use labkit_submissions::roster::Student;
use labkit_text::{Language, Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::decisions::Decisions;
use crate::penalty::rounded;

pub use changes::{Change, Marks};
pub use class_terms::ClassTerms;
pub use deadlines::TeamTimes;
pub use feedback::Feedback;
pub use files::{Destination, names_of_imports};
pub use files::{StoredGradebook, WrittenFiles};
pub use lowered::LoweredGrade;
pub use overview::OVERVIEW;
pub use overview::{Answer, Overview};
pub use pending::Ungraded;
pub use review::{Concern, Remedy, Review};
pub use rubric::{Rubric, RubricItem, signed};
pub use sheet::{SheetFile, parse_points};
pub use versions::RepeatCommand;
pub use written::{AnswerSheet, EmptyRows, MARKS, Marking, MarksFile, WHOLE_SUBMISSION, WrittenMark};

/// The grades of all students for all labs. `labkit grade` builds one in every run, even for a single lab.
#[derive(Debug, Clone)]
pub struct Gradebook {
    /// In the order of the course.
    pub labs: Vec<GradedLab>,
    /// Sorted by the student's id.
    pub rows: Vec<Row>,
    /// Problems that the instructor should look into.
    pub warnings: Vec<Text>,
    /// The rows of all rubric items.
    rubrics: AnswerSheet,
    /// For the times in messages.
    time_zone: TimeZone,
    repeat_command: Option<RepeatCommand>,
    /// Whether the work is in the folder of a class.
    is_of_class: bool,
    /// The ids of the concerns that the instructor has settled on the wall.
    settled: BTreeSet<String>,
}

/// What a gradebook depends on besides the results, the roster and the policy.
#[derive(Debug, Default)]
pub struct Context {
    /// Labs with a later deadline do not count yet. Without a time, all are due.
    pub now: Option<Timestamp>,
    /// The real time, whatever `now` is. No work that the run has read is later.
    pub clock: Option<Timestamp>,
    pub decisions: Decisions,
    pub previous: Option<StoredGradebook>,
    pub sheet: AnswerSheet,
    /// The rows of the spreadsheet, if `sheet` also has the marks of the desk. Those stay stored when their work is replaced.
    pub spreadsheet: Option<AnswerSheet>,
    /// Whether the files to import replace the zeros in a platform that labkit has not given.
    pub may_replace_zeros: bool,
    /// `None` if the run stores no results.
    pub repeat_command: Option<RepeatCommand>,
    /// `None` unless the work is in the folder of a class.
    pub class: Option<ClassTerms>,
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
    /// Whether the lab counts toward the totals.
    pub is_due: bool,
    pub version: LabVersion,
}

/// The lab that a column of the gradebook was last compared with.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct LabVersion {
    /// `None` until a run has compared the column with a lab.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lab_digest: Option<String>,
    /// Whether the lab was selected by its path. The course's lab of that name may be another one.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_outside_course: bool,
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
    /// The same index, if the student has sent work of which none counts.
    #[serde(skip)]
    pub uncounted: Option<usize>,
    /// The points of the replay.
    pub points: Option<f64>,
    /// Days after the deadline, rounded up.
    pub days_late: u32,
    pub penalty_percent: f64,
    /// For work without a time: it was there before this deadline.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen_in_time: Option<SeenInTime>,
    /// The doubts that can change the grade or the total, whether they are decided or not.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub questions: Vec<Question>,
    /// The points that count, after the penalty or an override. `None` if absent, pending or excused.
    pub score: Option<f64>,
    /// The reason that the instructor gave for an override.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The digest of the lab that the submission was graded with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lab_digest: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub written: Vec<WrittenMark>,
    /// The mark for the whole submission, which changes the points of the checks. Only graded work has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub adjustment: Option<WrittenMark>,
    /// The marks for answers and submissions that have been replaced. They apply if that work counts again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_written: Vec<WrittenMark>,
    /// The other scores that earlier runs have given, in percent. They tell labkit's grades in a platform from others.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_percents: Vec<f64>,
    /// A grade that somebody else has entered in the platform. The files to import leave it as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept_in_platform: Option<String>,
    /// The time at which Moodle got a zero that an import may replace. It identifies that zero if the worksheet is read again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaceable_zero: Option<String>,
    /// Whether the import replaces a zero that labkit has not given.
    #[serde(skip)]
    pub replaces_zero: bool,
}

/// A run before a deadline has had this work.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SeenInTime {
    work_digest: String,
    deadline: Timestamp,
}

impl Grade {
    pub fn has_open_question(&self) -> bool {
        self.questions.iter().any(Question::is_open)
    }
}

/// How a grade was determined.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Status {
    Graded,
    /// The submission is invalid and earns no points.
    Refused,
    /// Nothing was submitted. The lab counts as zero in the total.
    #[default]
    Absent,
    /// Nothing was submitted, and the deadline has not passed.
    NotDue,
    /// The grader has failed on the submission, grading was interrupted, a question is open, a mark by hand is
    /// missing, or the points are out of another maximum.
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
            Status::NotDue => text!("not due yet"),
            Status::Pending => text!("not graded yet"),
            Status::Overridden => text!("overridden"),
            Status::Excused => text!("excused"),
        };
        word.in_language(language)
    }
}

impl Gradebook {
    /// Returns all work whose grade no override has set, by lab and student.
    fn unsettled(&self) -> impl Iterator<Item = (&GradedLab, &Row, &GradedSubmission)> {
        self.labs.iter().enumerate().flat_map(|(index, lab)| {
            self.rows.iter().filter_map(move |row| Some((lab, row, lab.unsettled(&row.grades[index])?)))
        })
    }
}

impl GradedLab {
    /// Creates a lab with the default weight and no deadline. [`Gradebook::build`] applies the policy.
    pub fn new(class: ClassReport, folder: Option<PathBuf>) -> GradedLab {
        GradedLab { class, folder, weight: 1.0, due: None, is_due: true, version: LabVersion::default() }
    }

    /// The points of the checks and of the written answers.
    pub fn points_max(&self) -> u32 {
        self.class.points_max + self.class.instructor_points.unwrap_or(0)
    }

    pub fn submission(&self, grade: &Grade) -> Option<&GradedSubmission> {
        grade.submission.map(|index| &self.class.submissions[index])
    }

    /// Returns a student's work, whether it counts or not, unless an override has set the grade.
    fn unsettled(&self, grade: &Grade) -> Option<&GradedSubmission> {
        if matches!(grade.status, Status::Overridden | Status::Excused) {
            return None;
        }
        grade.submission.or(grade.uncounted).map(|index| &self.class.submissions[index])
    }

    fn percent(&self, points: f64) -> f64 {
        rounded(100.0 * points / f64::from(self.points_max().max(1)))
    }
}
