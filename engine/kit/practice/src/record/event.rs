//! An event of a student's record. A page writes a prediction in this form without the engine:
//!
//! ```json
//! {"at":"2027-01-04T10:00:00Z","kind":"prediction","quiz":"kill-the-leader/1/9f3a12bc","isRight":false}
//! ```

use jiff::Timestamp;
use labkit_course::page::QuizId;
use labkit_live::BestScore;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Event {
    /// The date on the student's computer. A score of release 0.1.0 has none, and gets the Unix epoch.
    pub at: Timestamp,
    #[serde(flatten)]
    pub fact: Fact,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Fact {
    /// The student has chosen an option of a quiz.
    Prediction {
        quiz: QuizId,
        is_right: bool,
        /// The lab for whose misses a review has asked the quiz.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reviews: Option<String>,
    },
    /// A slip in a lab, a drill or a question. Work of release 0.1.0 may not name the task.
    Slip { lab: String, task: Option<String>, slip: Slip },
    /// How a lab, a drill or a question has ended.
    Result { lab: String, outcome: Outcome },
    /// The student has read a section of a lab again, because a review had nothing to ask about it.
    Reading { lab: String },
    /// The student has skipped a quiz in a review. It stays due, but comes after the others.
    Skip { quiz: QuizId },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Slip {
    Hint,
    WrongAnswer,
    /// The task has ended although a check had failed.
    FailedCheck,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    /// Begun, but without full points. The student may still be working on it.
    Unfinished,
    GaveUp,
    /// Graded in a practice exam, without full points.
    Missed,
    Solved,
}

impl Event {
    /// Returns the event as a line of a record, without a line break.
    pub fn to_line(&self) -> String {
        serde_json::to_string(self).expect("an event is plain data")
    }

    /// The result of a question or a drill in a practice exam.
    pub fn of_exam(lab: &str, is_full: bool, at: Timestamp) -> Event {
        let outcome = if is_full { Outcome::Solved } else { Outcome::Missed };
        Event { at, fact: Fact::Result { lab: lab.to_owned(), outcome } }
    }
}

impl Outcome {
    pub(crate) fn of_score(score: &BestScore) -> Outcome {
        if score.gave_up {
            Outcome::GaveUp
        } else if score.is_full() {
            Outcome::Solved
        } else {
            Outcome::Unfinished
        }
    }
}
