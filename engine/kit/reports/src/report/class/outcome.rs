//! How the grading of a submission ended.

use labkit_text::{Language, text};
use serde::{Deserialize, Serialize};

/// How the grading of a submission ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    /// The submission was replayed and graded.
    Graded,
    /// The submission is not valid and gets no points.
    Refused,
    /// The submission exceeded the grader's time or memory limit.
    OverLimit,
    /// The submission has a program or a script, and the sandbox is missing or broken.
    NoSandbox,
    /// The file is damaged or inaccessible on the instructor's computer.
    Unreadable,
    /// The grader itself failed. The instructor must review the error.
    EngineBug,
    /// The submission is from a newer release, so the instructor must upgrade to grade it.
    NewerRelease,
    /// The real clusters have failed.
    NoCluster,
    /// The instructor's command has not built the student's image, and nothing shows that the command works.
    NoBuild,
    /// The lab is graded on a real cluster, and only the simulation can replay the submission.
    NotPortable,
    /// The student has submitted nothing for this lab.
    Absent,
}

impl Outcome {
    /// Whether the grader could not finish. Such a submission has no points, not zero.
    pub fn is_pending(self) -> bool {
        match self {
            Outcome::OverLimit
            | Outcome::NoSandbox
            | Outcome::Unreadable
            | Outcome::EngineBug
            | Outcome::NewerRelease
            | Outcome::NoCluster
            | Outcome::NoBuild
            | Outcome::NotPortable => true,
            Outcome::Graded | Outcome::Refused | Outcome::Absent => false,
        }
    }

    /// Label for users.
    pub fn word(self, language: Language) -> String {
        let word = match self {
            Outcome::Graded => text!("graded"),
            Outcome::Refused => text!("refused"),
            Outcome::OverLimit => text!("over its limits"),
            Outcome::NoSandbox => text!("waiting for a sandbox"),
            Outcome::Unreadable => text!("unreadable file"),
            Outcome::EngineBug => text!("engine bug"),
            Outcome::NewerRelease => text!("waiting for a newer labkit"),
            Outcome::NoCluster => text!("waiting for a cluster"),
            Outcome::NoBuild => text!("waiting for a build"),
            Outcome::NotPortable => text!("needs the simulation"),
            Outcome::Absent => text!("not submitted"),
        };
        word.in_language(language)
    }
}
