//! The protocol between the grader and its worker processes: one JSON document per line, requests on the worker's
//! stdin, answers on its stdout.

use std::collections::BTreeMap;
use std::ffi::OsString;

use labkit_course::Submission;
use labkit_reports::copies::Fingerprint;
use labkit_reports::report::Outcome;
use labkit_submission_files::kept::Kept;
use labkit_work::Version;
use serde::{Deserialize, Serialize};

use crate::grade_result::Replay;
use crate::history::History;
use crate::variants::Assignment;

/// Maximum size of an answer, in bytes.
pub const ANSWER_MAX: u64 = 64 << 20;

/// A request to grade one submission.
#[derive(Debug, Serialize, Deserialize)]
pub struct GradeRequest {
    /// Path of the folder or file, as bytes because it need not be valid UTF-8. It may lead into a ZIP file.
    pub folder: Vec<u8>,
    /// Names of the student's other files beside `folder`.
    pub beside: Vec<OsString>,
    pub origin: Origin,
    /// The version to replay, if the submission has a history.
    pub version: Option<Version>,
    pub student: String,
    /// Without the ids of the class if the worker has received them before.
    pub assignment: Assignment,
    /// Whether the report keeps its timeline and all evidence.
    pub full_report: bool,
    /// Whether to ignore the observations that the submission reports from the student's own run.
    pub replay_only: bool,
    /// Whether the grader runs a portable submission on a real cluster, so that the worker only reads it.
    pub has_clusters: bool,
    /// The submission that the script has produced. It is graded instead of the script.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub played: Option<String>,
    /// The submission of [`WithProgram`] or [`PortableWork`]. The worker reads no file, and runs the submission's programs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loaded: Option<String>,
}

/// Where a submission comes from, which decides whether its receipts count.
#[derive(Debug, Serialize, Deserialize)]
pub enum Origin {
    Upload,
    /// These folders of students in the folder of a class.
    Class(Vec<OsString>),
    /// The grader's own copy of such work.
    CopyOfClass,
}

/// A valid submission that has a program. It needs a process of its own.
#[derive(Debug, Serialize, Deserialize)]
pub struct WithProgram {
    /// The submission as JSON, with the content of its files.
    pub submission: String,
    /// Notes for the student about the submitted files.
    pub notes: Vec<String>,
    /// The process in the sandbox cannot compute this, because it lacks the lab's solution.
    pub fingerprint: Fingerprint,
}

/// A valid submission for a real cluster. A worker has neither the credentials nor enough open files to grade it.
#[derive(Debug, Serialize, Deserialize)]
pub struct PortableWork {
    pub submission: Submission,
    /// Notes for the student about the submitted files.
    pub notes: Vec<String>,
}

/// A controller in another language.
#[derive(Debug, Serialize, Deserialize)]
pub struct CommandWork {
    /// The program that it stands for, and the command that the lab names for it.
    pub program: String,
    pub run: Vec<String>,
    /// The text files, by their paths below the folder of the main one.
    pub files: BTreeMap<String, String>,
    /// Notes for the student about the submitted files.
    pub notes: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Answer {
    /// The worker has read the lab and accepts requests. It lists the limits that the system has refused.
    Ready(Vec<String>),
    /// The files of the submission. Another answer follows.
    Kept(Kept),
    /// The submission is a long run, so its time limit is multiplied by this number. Another answer follows.
    Long(u32),
    /// The submission has a history, and the request names no version.
    History(Box<History>),
    Report(Box<Replay>),
    /// The student has submitted only other labs, with an explanation.
    Absent(String),
    /// The submission is this script. It must be run first.
    Script(String),
    Program(Box<WithProgram>),
    Command(Box<CommandWork>),
    Portable(Box<PortableWork>),
    /// The submission is invalid, with the problems and their positions.
    Refused(Vec<String>),
    /// There is no report, with the outcome and its reasons.
    Failed(Outcome, Vec<String>),
}
