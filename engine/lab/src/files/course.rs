//! `labs/course.yaml`: the course's sessions and their labs, in order.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::files::lab::ApiVersion;
use crate::text::Text;

/// A course, organized as sessions that contain labs.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Course {
    pub api_version: ApiVersion,
    pub kind: CourseKind,
    /// A permanent name, such as how-kubernetes-works-inside. Students' points are stored under it, so the title may
    /// change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"))]
    pub id: Option<String>,
    /// The course's title.
    pub title: Text,
    /// The sessions, in the order in which they are taught.
    #[schemars(length(min = 1))]
    pub sessions: Vec<CourseSession>,
}

/// `Course`, the kind of this file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum CourseKind {
    #[default]
    Course,
}

/// One session of a course.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct CourseSession {
    /// A short name, unique in the course: session-2. A folder with this name may contain README.md, which the book shows
    /// before the session's labs, and lecturer.md, a page for lecturers.
    #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"))]
    pub id: String,
    /// The session's title.
    pub title: Text,
    /// The folders of the session's labs, relative to this file: session-2/kill-the-leader.
    #[schemars(length(min = 1))]
    pub labs: Vec<String>,
}
