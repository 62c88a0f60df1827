//! Turns the results of a class into grades, by the instructor's policy and decisions.
//!
//! - [`Rules`]: the grading policy, with its deadlines resolved.
//! - [`penalty`]: the cost of late work.
//! - [`Decisions`]: the instructor's answers to the questions that keep a grade pending.
//! - [`Gradebook`]: the grades of a course, and the files that platforms import.
//! - [`html`]: the same as a report to read.
//! - [`output`]: writes into the folder of `--out`, and keeps the instructor's files there.
//! - [`result_paths`]: the names of the files in that folder.
//! - [`stored`]: reads and locks them.
//!
//! Invariant: this crate reads no submission, and replays nothing.

mod decisions;
mod gradebook;
pub mod html;
pub mod output;
pub mod penalty;
pub mod result_paths;
mod rules;
pub mod stored;

#[cfg(test)]
use labkit_test_translations as _;

pub use decisions::{DECISIONS, Decision, Decisions, is_of_class, question_id};
pub use gradebook::{
    Answer, AnswerSheet, Change, ClassTerms, Concern, Context, Destination, EmptyRows, Feedback, Grade,
    Gradebook, GradedLab, LabVersion, LoweredGrade, MARKS, Marking, Marks, MarksFile, OVERVIEW, Overview,
    Remedy, RepeatCommand, Review, Row, Rubric, RubricItem, SheetFile, Status, StoredGradebook, TeamTimes,
    Ungraded, WHOLE_SUBMISSION, WrittenFiles, WrittenMark, names_of_imports, parse_points, signed,
};
pub use rules::{KnownLab, Rules};
