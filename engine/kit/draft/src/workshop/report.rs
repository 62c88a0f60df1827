//! What the author gets to know about a lesson.

use labkit_text::Text;
use serde::{Deserialize, Serialize};

/// The folder of a course that has a folder for each lesson.
pub(super) const LESSONS: &str = "lessons";

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LessonReport {
    /// The path in the workshop.
    pub file: String,
    /// The name of its folder, and of its lab if it has tasks.
    pub name: String,
    pub title: String,
    /// Without tasks, the lesson is a page to read.
    pub tasks: usize,
    pub checks: usize,
    pub commands: usize,
    /// The number of commands that fail or cannot be entered.
    pub failures: usize,
    /// The causes of the failures, without the failures that may follow from an earlier one.
    pub causes: Vec<Finding>,
    /// Other things to act on, such as a link that leads nowhere.
    pub notes: Vec<Finding>,
    /// The images that labkit does not know.
    pub stand_ins: Vec<String>,
    /// The lesson at whose end this one starts.
    pub continues: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// The line in the lesson's file, from 1.
    pub line: usize,
    pub text: Text,
}

impl LessonReport {
    pub fn is_lab(&self) -> bool {
        self.tasks > 0
    }

    /// The path of its folder in the course.
    pub fn folder(&self) -> String {
        format!("{LESSONS}/{}", self.name)
    }
}
