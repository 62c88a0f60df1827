//! The protocol between the grader and its worker processes: one JSON document per line, requests on the worker's
//! stdin, answers on its stdout.

use labkit_lab::Report;
use serde::{Deserialize, Serialize};

/// Maximum size of an answer, in bytes.
pub const ANSWER_MAX: u64 = 64 << 20;

/// A request to grade one submission.
#[derive(Debug, Serialize, Deserialize)]
pub struct GradeRequest {
    /// Path of the folder or file, as bytes because it need not be valid UTF-8. It may lead into a ZIP file.
    pub folder: Vec<u8>,
    pub student: String,
    pub seed: u64,
    /// Whether to ignore the observations that the submission reports from the student's own run.
    pub replay_only: bool,
    /// The submission that the script has produced. It is graded instead of the script.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub played: Option<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Answer {
    /// The worker has read the lab and accepts requests. It lists the limits that the system has refused.
    Ready(Vec<String>),
    /// A report with notes for the student about the submitted files.
    Report(Box<Report>, Vec<String>),
    /// The submission is this script. It must be run first.
    Script(String),
    /// The submission is invalid, with the problems and their positions.
    Refused(Vec<String>),
    /// The worker panicked.
    Panicked(String),
}
