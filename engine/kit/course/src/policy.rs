//! `grading.yaml`: the weights, deadlines, late penalties and manual overrides of a course.

use std::borrow::Cow;
use std::collections::BTreeMap;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use crate::lab::ApiVersion;

/// A grading policy determines how the points of the labs become the grades of a course.
#[derive(Debug, Clone, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct GradingPolicy {
    pub api_version: ApiVersion,
    pub kind: GradingPolicyKind,
    /// The time zone of all times that do not specify one, such as Asia/Seoul.
    pub time_zone: Option<String>,
    /// The penalty for late submissions. By default, they are marked but lose no points.
    pub late: Option<LatePenalty>,
    /// Whether submissions are graded with the variants of the student's own ID, even if they were made with others.
    /// Exams always are.
    #[serde(default)]
    pub assigned_variants: bool,
    /// The settings of each lab, by its name.
    #[serde(default)]
    pub labs: BTreeMap<String, LabPolicy>,
    /// Exceptions for individual students.
    #[serde(default)]
    pub overrides: Vec<Override>,
    /// The owners of submissions that labkit cannot match to the roster. Each key is the name that labkit reports.
    #[serde(default)]
    pub owners: BTreeMap<String, StudentId>,
}

/// `GradingPolicy`, the kind of this file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, JsonSchema)]
pub enum GradingPolicyKind {
    GradingPolicy,
}

/// A deduction from the points that a late submission has earned.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct LatePenalty {
    /// The deduction for each day or part of a day after the deadline, in percent.
    #[schemars(range(min = 0, max = 100))]
    pub percent_per_day: f64,
    /// The largest deduction, in percent. The default is 100.
    #[schemars(range(min = 0, max = 100))]
    pub percent_max: Option<f64>,
    /// The number of minutes after the deadline in which a submission still counts as on time.
    #[serde(default)]
    #[schemars(range(max = 100_000))]
    pub grace_minutes: u32,
}

/// The weight and the deadline of a lab.
#[derive(Debug, Clone, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct LabPolicy {
    /// The lab's share of the total, relative to the other labs. The default is 1.
    #[schemars(range(min = 0, max = 1_000_000))]
    pub weight: Option<f64>,
    /// The deadline, such as `2026-10-05 23:59` or `2026-10-05T23:59+09:00`. A date alone means the end of that day.
    /// Until then, the lab does not count toward the total.
    pub due: Option<String>,
    /// A penalty for this lab that replaces the penalty of the course.
    pub late: Option<LatePenalty>,
    /// A setting for this lab that replaces `assignedVariants` of the course.
    pub assigned_variants: Option<bool>,
    /// Whether a student's submission counts for all members of the student's team on the roster. A submission that has
    /// the name of a team always does.
    #[serde(default)]
    pub teams: bool,
    /// The name of the lab's assignment in the learning platform. The default is the lab's title.
    #[schemars(length(min = 1))]
    pub assignment: Option<String>,
}

/// An exception for one student and one lab.
#[derive(Debug, Clone, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Override {
    pub student: StudentId,
    /// The name of the lab.
    pub lab: String,
    /// The final points. No late penalty applies to them.
    #[schemars(range(min = 0))]
    pub points: Option<f64>,
    /// Whether the lab is left out of the student's total.
    #[serde(default)]
    pub excused: bool,
    /// An extended deadline.
    pub due: Option<String>,
    /// The time of the submission, if the platform reports none or a wrong one.
    pub submitted: Option<String>,
    /// The reason, which appears in the gradebook.
    pub reason: Option<String>,
}

/// An identifier of a student. YAML reads a student number as an integer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StudentId(pub String);

impl<'de> Deserialize<'de> for StudentId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<StudentId, D::Error> {
        Ok(StudentId(match Value::deserialize(deserializer)? {
            Value::String(id) => id,
            number => number.to_string(),
        }))
    }
}

impl JsonSchema for StudentId {
    fn schema_name() -> Cow<'static, str> {
        "StudentId".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let description = "The student's number, login, email address or GitHub user name.";
        json_schema!({"description": description, "type": ["string", "integer"]})
    }
}
