//! Exams: the part of a handout that replaces the checks.

use labkit_checks::AnswerForm;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The settings of an exam handout.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Exam {
    /// The version of the lab that the handout was made from.
    pub lab_version: String,
    /// The total points of the exam.
    pub points: u32,
    /// The questions that students answer with `labkit answer`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub questions: Vec<ExamQuestion>,
    /// Whether submissions also include the API requests that change nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub records_all_requests: bool,
    /// For a drill of `labkit drill --exam`: the attempt whose time limit all its drills share.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub practice: Option<ExamAttempt>,
}

/// A question of an exam.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ExamQuestion {
    /// The task that asks the question.
    pub task: String,
    /// The question's id.
    pub id: String,
    /// A short description of the goal.
    pub title: Text,
    /// The question's type and its candidates. Any other answer is refused, and costs no try.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub form: Option<AnswerForm>,
    /// Accepts a list in any order.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub any_order: bool,
}
