//! A student's place in a class, as `classes.json` stores it.

use std::collections::BTreeSet;

use labkit_text::Text;
use serde::{Deserialize, Serialize};

use crate::class_client::server::Server;
use crate::storage::{CourseKey, Student};

/// A student's place in a class. A course has at most one.
#[derive(Clone, Serialize, Deserialize)]
pub struct Membership {
    pub server: Server,
    /// The student's ID.
    pub id: String,
    /// The student's name.
    pub name: String,
    /// The title of the course.
    pub title: Text,
    /// Its folder is the `labs/` of the handout.
    pub course: CourseKey,
    /// The announcements that a command or a lab has received.
    #[serde(default)]
    pub announced: BTreeSet<u64>,
    /// Identifies the class at any address. `None` until a server has sent it.
    #[serde(default, rename = "class")]
    pub class_id: Option<String>,
    /// The edition of the course that was fetched last.
    #[serde(default)]
    pub edition: Option<String>,
    /// Whether the student has been warned that the server refuses the record.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_record_refused: bool,
}

impl Membership {
    pub fn is_for(&self, course: &CourseKey) -> bool {
        self.course.is_same_course(course)
    }

    pub fn student(&self) -> Student {
        Student::Member(self.id.clone())
    }
}
