//! A summary of a student's work, for the instructor's report. Its size is bounded, because it is stored for every
//! submission of a class.

use std::collections::BTreeMap;

use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::deviation::Deviation;
use super::difference::Difference;
use crate::copies::Fingerprint;
use crate::exam_attempt::ExamAttempt;

/// A summary of a student's work.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Work {
    /// The first steps of the replay.
    pub steps: Vec<WorkStep>,
    pub steps_total: usize,
    /// The number of hints that the student asked for, by task.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub hints: BTreeMap<String, u32>,
    /// By question. The wrong answers include the submitted one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tries: BTreeMap<String, Tries>,
    /// The answers that a person grades, by question.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub written: BTreeMap<String, WrittenAnswer>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exam: Option<ExamAttempt>,
    /// Whether the submission has only programs, and no live run.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_only_source: bool,
    /// Whether the submission consists of manifests.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_manifests: bool,
    pub fingerprint: Fingerprint,
    /// The values of the variants that it was graded with.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub variants: BTreeMap<String, String>,
    /// How its objects differ from those of the solution, if it has full marks in a lab without facts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub differences: Vec<Difference>,
    /// The checks and the facts that it fails, in a lab with facts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub deviations: Vec<Deviation>,
    /// The name, the status and the node of its pods, in a lab with facts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub pods: Vec<[String; 3]>,
}

/// An answer that a person grades.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WrittenAnswer {
    pub question: Text,
    pub points_max: u32,
    pub text: String,
}

/// A student's tries for one question.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Tries {
    /// The number of answers that the student gave, including the last one.
    pub count: u32,
    /// The first ten answers that the lab rejected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<String>,
    /// The number of earlier wrong answers that count against the question's `tries` or `penalty`.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub counted: u32,
}

fn is_zero(count: &u32) -> bool {
    *count == 0
}

impl Tries {
    pub const WRONG_MAX: usize = 10;
}

/// A replayed step.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WorkStep {
    /// Time since the student's first step.
    pub at_ms: u64,
    pub command: String,
    /// The error, if the step failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// `error` in every language, if it is labkit's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub localized_error: Option<Text>,
}
