//! The mode of a lab, which decides what it shows, records and permits.

use serde::{Deserialize, Serialize};

/// How a lab is worked through.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Mode {
    /// Tasks with checks and hints. A task ends when its checks pass.
    Practice,
    /// The handout of `labkit pack --exam`: tasks and a time limit. Its checks stay with the instructor.
    Exam,
    /// A cluster without tasks, whose work is kept.
    Playground,
    /// Only a cluster, as with `labkit up`.
    Free,
}

impl Mode {
    pub fn has_tasks(self) -> bool {
        matches!(self, Mode::Practice | Mode::Exam)
    }

    /// Whether the student's actions are recorded, so that they can be resumed and undone.
    pub fn records_work(self) -> bool {
        self != Mode::Free
    }

    /// Whether the lab evaluates checks, and shows verdicts and points.
    pub fn shows_results(self) -> bool {
        self == Mode::Practice
    }

    pub fn gives_hints(self) -> bool {
        self == Mode::Practice
    }

    pub fn has_time_limit(self) -> bool {
        self == Mode::Exam
    }
}
