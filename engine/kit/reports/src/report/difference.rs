//! How the objects of a submission with full marks differ from those of the solution.

use serde::{Deserialize, Serialize};

/// One way in which a student's objects differ from those of the solution.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    /// The kind of the object.
    pub kind: String,
    /// Such as `.spec.ports[].nodePort`. It is empty for the whole object.
    pub path: String,
    pub how: DifferenceKind,
    /// The student's value, if it is short and no secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub found: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solution: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DifferenceKind {
    /// Only the solution has it.
    Missing,
    Changed,
    /// Only the student has it.
    Added,
}
