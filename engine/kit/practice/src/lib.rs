//! The rules of reviews, of drills and of the practice exam, for a terminal and for a page.
//!
//! - [`record`]: the student's dated misses and results. [`today`]: the review and the topics that follow from them.
//! - `history`: the causes that a student has repaired. `choice`: selects a single drill. `topic`: translates its topic.
//! - `draw`: draws the questions of an exam. `exam`: their state, and the order in which they are opened.
//! - `question`: the handout of one question, and its result. `score`: the result of the exam, by domain.
//! - `description`: what a question has asked, for the report.
//!
//! Invariant: this crate stores nothing and prints nothing. The host supplies the date, the random seed and the
//! student's record, and the same input gives the same exam.

mod choice;
mod description;
mod draw;
mod exam;
mod history;
mod question;
pub mod record;
mod score;
#[cfg(test)]
mod tests;
pub mod today;
mod topic;

#[cfg(test)]
use labkit_test_translations as _;

pub use choice::{DrillFilter, choose_drill, find_application, find_drill};
pub use description::Description;
pub use exam::{PracticeExam, Question};
pub use history::{History, Strength, is_repaired};
pub use question::{Miss, Place, QuestionResult, for_review, handout};
pub use score::{DomainScore, ExamScore, mean_percent};
pub use topic::topic_title;
