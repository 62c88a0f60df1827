//! The protocol between the grader and its worker processes: one JSON document per line, a [`GradeRequest`] or a
//! [`SingleRequest`] on the worker's stdin, a [`Message`] on its stdout.

use std::collections::BTreeMap;
use std::ffi::OsString;

use labkit_course::Submission;
use labkit_lint::example::{Example, ExampleKind};
use labkit_live::protocol::ErrorReply;
use labkit_notation::submitted_files::SubmittedFiles;
use labkit_replay::GradeOptions;
use labkit_reports::copies::Fingerprint;
use labkit_reports::report::{Outcome, Report};
use labkit_submissions::kept::Kept;
use labkit_submissions::upload::Form;
use labkit_text::{Language, Text};
use labkit_work::Version;
use serde::{Deserialize, Serialize};

use crate::grade_result::Replay;
use crate::history::History;
use crate::variants::Assignment;

/// Maximum size of a message, in bytes.
pub const MESSAGE_BYTES_MAX: u64 = 64 << 20;

/// A request to grade one submission.
#[derive(Debug, Serialize, Deserialize)]
pub struct GradeRequest {
    /// The submitted folder or file. The path may lead into a ZIP file. Unlike a `PathBuf`, an `OsString` can be
    /// serialized even if it is not valid UTF-8.
    pub path: OsString,
    /// Names of the student's other files beside `path`.
    pub beside: Vec<OsString>,
    pub origin: Origin,
    pub form: Form,
    /// The index of the submission, if the upload has several.
    pub alternative: usize,
    /// The version to replay, if the submission has a history.
    pub version: Option<Version>,
    pub student: String,
    /// The variants of the lab that the student gets. The ids of the class are sent only once to each worker.
    pub assignment: Assignment,
    /// Whether the report keeps its timeline and all evidence.
    pub full_report: bool,
    /// Whether to ignore the observations that the submission reports from the student's own run.
    pub replay_only: bool,
    pub action: Action,
}

/// What a worker does with the submission of a request.
#[derive(Debug, Serialize, Deserialize)]
pub enum Action {
    /// Reads the student's files. Replays the submission unless it needs a sandbox or a real cluster.
    Read {
        target: Target,
        /// If the submission is a script that has been run: the `submission.yaml` that it has produced.
        script_output: Option<String>,
    },
    /// Replays a submission that a worker has read before, including its programs. No file is read.
    Replay { submission_json: String },
}

/// Where the instructor wants the submissions to be graded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    Simulation,
    RealCluster,
}

/// Where a submission comes from. The times of receipt in it are trusted only if a class server has written them.
#[derive(Debug, Serialize, Deserialize)]
pub enum Origin {
    /// The student has submitted the files.
    Upload,
    /// An earlier run of the grader has copied the files that it has read of an upload.
    CopyOfUpload,
    /// A class server has saved the work in these folders.
    Class(Vec<OsString>),
    /// An earlier run of the grader has copied the work from a class server.
    CopyOfClass,
}

/// A valid submission that has a program. It needs a process of its own.
#[derive(Debug, Serialize, Deserialize)]
pub struct WithProgram {
    /// The submission with the content of its files. The grader passes it on to [`Action::Replay`] unparsed.
    pub submission_json: String,
    /// Notes for the student about the submitted files.
    pub notes: Vec<String>,
    /// For detecting copies. The process in the sandbox cannot compute it, because it lacks the lab's solution.
    pub fingerprint: Fingerprint,
}

/// A valid submission for a real cluster. A worker has neither the credentials nor enough open files to grade it.
#[derive(Debug, Serialize, Deserialize)]
pub struct PortableWork {
    pub submission: Submission,
    /// Notes for the student about the submitted files.
    pub notes: Vec<String>,
}

/// A controller that is written in a language other than JavaScript, and so runs as a command.
#[derive(Debug, Serialize, Deserialize)]
pub struct CommandWork {
    /// The name of the lab's program that the controller implements.
    pub program: String,
    /// The command line that starts the controller.
    pub run: Vec<String>,
    /// The text files, by their paths below the folder of the main one.
    pub files: BTreeMap<String, String>,
    /// Notes for the student about the submitted files.
    pub notes: Vec<String>,
}

/// A request of a command that works with one submission, and has read it.
#[derive(Debug, Serialize, Deserialize)]
pub struct SingleRequest {
    pub source: Source,
    pub purpose: Purpose,
}

/// How the submission of a [`SingleRequest`] reaches the worker.
#[derive(Debug, Serialize, Deserialize)]
pub enum Source {
    Sent(Box<Submission>),
    /// The worker reads the plain manifests at this path. The files are those for `file` checks.
    Manifests(OsString, SubmittedFiles),
}

/// What a [`SingleRequest`] asks for.
#[derive(Debug, Serialize, Deserialize)]
pub enum Purpose {
    Report(GradeOptions),
    /// The report, and the run for `labkit timeline`.
    History(GradeOptions),
    /// A right or a wrong solution for the lab, without these names of the student.
    Example {
        seed: u64,
        names: Vec<String>,
        kind: ExampleKind,
    },
}

/// The reply to a [`SingleRequest`].
#[derive(Debug, Serialize, Deserialize)]
pub enum SingleAnswer {
    Report(Box<Report>),
    History {
        report: Box<Report>,
        /// The report without what the student may not see.
        shown: Box<Report>,
        store_base64: Option<String>,
    },
    Example(Box<Example>),
    Failed(ErrorReply),
}

/// A line that a worker writes.
#[derive(Debug, Serialize, Deserialize)]
pub enum Message {
    /// The first line: the worker has read the lab and accepts requests.
    Ready {
        /// The resource limits that the system has not let the worker set.
        refused_limits: Vec<String>,
    },
    /// A copy of the submitted files, for the grader to store. It precedes the answer.
    Files(Kept),
    /// The submission is a long run, so its time limit is multiplied. This precedes the answer.
    LongRun {
        time_factor: u32,
    },
    Answer(Answer),
}

/// A worker's final reply to a request.
#[derive(Debug, Serialize, Deserialize)]
pub enum Answer {
    /// The submission has several versions, and the request names none.
    History(Box<History>),
    /// The submission was replayed.
    Report(Box<Replay>),
    /// The student has submitted only other labs, or the unchanged handout.
    Absent {
        explanation: String,
    },
    /// The submission is a script, which must be run first.
    Script {
        source: String,
    },
    Program(Box<WithProgram>),
    Command(Box<CommandWork>),
    Portable(Box<PortableWork>),
    Single(Box<SingleAnswer>),
    /// The submission is invalid.
    Refused {
        problems: Vec<String>,
    },
    /// There is no report, for the reason that `outcome` classifies.
    Failed {
        outcome: Outcome,
        problems: Vec<String>,
    },
}

impl Answer {
    pub fn failed(outcome: Outcome, problem: &Text, language: Language) -> Answer {
        Answer::Failed { outcome, problems: vec![problem.in_language(language)] }
    }
}
