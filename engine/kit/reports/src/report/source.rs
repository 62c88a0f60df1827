//! The data that a learning platform attaches to a submission.

use serde::{Deserialize, Serialize};

/// Where a submission comes from.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Source {
    /// The student's name in the download.
    pub name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub platform: Option<Platform>,
    /// The user id of Canvas or Brightspace, Moodle's participant number, or the student's id in Gradescope.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<String>,
    /// Whether the platform has marked the submission as late.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub late: bool,
    /// The time of the submission, as the platform writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub submitted: Option<String>,
    /// Whether `submitted` is the time of a Git commit, which its author can set.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_commit_time: bool,
    /// The student's own deadline, as the platform writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<String>,
    /// The name of the file or folder in the download. The platform finds the recipient of feedback by it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub upload: Option<String>,
    /// Identifies the upload, if several students have submitted it together.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
}

impl Source {
    /// Whether the work is from the folder of a class.
    pub fn is_of_class(&self) -> bool {
        self.platform == Some(Platform::Class)
    }

    /// Copies the fields that decide whether a submission is late.
    pub fn copy_time_from(&mut self, other: &Source) {
        self.late = other.late;
        self.submitted.clone_from(&other.submitted);
        self.is_commit_time = other.is_commit_time;
        self.due.clone_from(&other.due);
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Platform {
    Brightspace,
    Canvas,
    /// `labkit class serve`.
    Class,
    Gradescope,
    Moodle,
}
