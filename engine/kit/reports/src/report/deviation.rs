//! A difference between a submission and the solution of a drafted assignment, about which the instructor can decide.

use labkit_text::Text;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::finding::Finding;

/// Something that the solution does, and a submission does not.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Deviation {
    /// The id of a check or a fact.
    pub id: String,
    /// What the solution does.
    pub title: Text,
    pub finding: Finding,
    /// A hash of the submission.
    pub work: String,
    /// The checks that fail as a result, and that lapse if it is accepted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub consequences: Vec<String>,
    /// The fact, if only this submission has shown the need for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new_fact: Option<Value>,
    /// What the submission has instead, if the fact is about a field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<OwnValue>,
}

impl Deviation {
    /// Whether it fails one of these checks.
    pub fn costs_points(&self, checks: &[String]) -> bool {
        self.consequences.iter().chain([&self.id]).any(|id| checks.contains(id))
    }
}

/// The value of a field in a submission.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct OwnValue {
    /// The pattern that matches only this value, in place of the fact's.
    pub fields: Value,
    /// `None` if the field is not set.
    pub shown: Option<String>,
}
