//! Why a run ends early or incompletely, and what the instructor can do about it.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use labkit_files::{Conflict, FolderError};
use labkit_gradebook::StoredGradebook;
use labkit_handout::HandoutError;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Failure, cannot_read, cannot_write};
use labkit_text::{Text, text};

use crate::download::ClassError;
use crate::pool::StartError;
use crate::sandbox::SandboxError;

/// The variable in which an Indexed Job tells a pod its shard.
pub const SHARD_VARIABLE: &str = "JOB_COMPLETION_INDEX";

/// Why a run of `labkit grade` has failed. It converts to a [`Failure`] with advice.
#[derive(Debug)]
pub enum RunError {
    /// The host cannot provide the course or a worker's command.
    Host(Failure),
    DamagedClass(Failure),
    Read(PathBuf, io::Error),
    Write(PathBuf, io::Error),
    TableTooLarge(PathBuf),
    /// A roster, the policy or the answer sheet has mistakes.
    Invalid(Vec<Diagnostic>),
    InvalidTime(String),
    /// The folder of a class was given for a single lab.
    ClassForOneLab(PathBuf),
    OutAmongSubmissions(PathBuf),
    /// Files that labkit did not write have the names of results.
    ForeignFiles(Vec<Conflict>),
    /// The submissions for one lab cannot be listed.
    Download(PathBuf, ClassError),
    /// The folder has no submission for any lab of the course.
    NoDownloads(PathBuf),
    /// The gradebook in `out` was made with a flag that this run lacks.
    MissingInput {
        out: PathBuf,
        flag: &'static str,
    },
    MalformedDecision {
        value: String,
        form: &'static str,
    },
    /// The previous run has not listed the work that a decision is about.
    InvalidDecision(Text),
    NoShardIndex {
        shards: u64,
    },
    /// The lab has no checks, or cannot be copied for a sandbox.
    Handout(HandoutError),
    NoSandboxForScripts(SandboxError),
    NoWorker(StartError),
    /// Not every report could be written to the folder.
    NotWritten(PathBuf, io::Error),
    /// `left` of `all` submissions have no grade. Only a run with an output folder can be resumed.
    Interrupted {
        left: usize,
        all: usize,
        can_resume: bool,
    },
}

impl From<RunError> for Failure {
    fn from(error: RunError) -> Failure {
        match error {
            RunError::Host(failure) | RunError::DamagedClass(failure) => failure,
            RunError::Read(path, error) => cannot_read(&path, &error),
            RunError::Write(path, error) => cannot_write(&path, &error),
            RunError::TableTooLarge(path) => {
                Failure::usage(text!("cannot read {path}: larger than 32 MiB", path = path.display()))
            }
            RunError::Invalid(problems) => Failure::diagnostics(problems),
            RunError::InvalidTime(text) => {
                Failure::usage(text!("`{text}` is not a valid time; write it as `2026-10-05 23:59`"))
            }
            RunError::ClassForOneLab(folder) => class_for_one_lab(&folder),
            RunError::OutAmongSubmissions(out) => out_among_submissions(&out),
            RunError::ForeignFiles(conflicts) => Failure::usage(FolderError::Conflicts(conflicts).message())
                .next(text!("move what is in the way, or choose another folder with --out")),
            RunError::Download(path, error) => no_class(&path, error),
            RunError::NoDownloads(path) => no_downloads(&path),
            RunError::MissingInput { out, flag } => missing_input(&out, flag),
            RunError::MalformedDecision { value, form } => {
                invalid_decision(text!("`{value}` does not have the form {form}"))
            }
            RunError::InvalidDecision(problem) => invalid_decision(problem),
            RunError::NoShardIndex { shards } => no_shard_index(shards),
            RunError::Handout(error) => error.into(),
            RunError::NoSandboxForScripts(error) => no_sandbox_for_scripts(&error),
            RunError::NoWorker(StartError(why)) => {
                Failure::failed(text!("a grading process did not start: {why}"))
                    .next(text!("increase the memory limit: labkit grade ... --memory 512"))
            }
            RunError::NotWritten(folder, error) => not_written(&folder, &error),
            RunError::Interrupted { left, all, can_resume } => {
                let message = text!("interrupted: {left} of {all} submissions were not graded");
                Failure::failed(message).next(if can_resume {
                    text!("rerun the command with --resume to continue")
                } else {
                    text!(
                        "use --out DIR to keep the finished reports, so that you can continue with --resume"
                    )
                })
            }
        }
    }
}

fn class_for_one_lab(folder: &Path) -> Failure {
    let folder = shell_quoted(&folder.display().to_string());
    let message = text!("{folder} is the folder of a class, which is graded with --all");
    Failure::usage(message).next(format!("labkit grade --all {folder} --out grades/"))
}

fn out_among_submissions(out: &Path) -> Failure {
    let out = out.display();
    let message = text!("{out} is inside the class folder, where it would be treated as a submission");
    Failure::usage(message).next(text!("choose a folder outside the class folder"))
}

fn no_class(path: &Path, error: ClassError) -> Failure {
    let shown = path.display();
    match error {
        ClassError::Unreadable(error) => cannot_read(path, &error)
            .next(text!("DIR must be a folder or ZIP file that contains one folder per student")),
        ClassError::SeveralStudents => {
            Failure::usage(text!("--student requires a single submission, but {shown} has several"))
                .next("labkit grade LAB DIR --student ID")
        }
        ClassError::NoSubmissions => Failure::usage(text!("there is no submission in {shown}")).next(text!(
            "create one folder per student, named after the student, with a submission.yaml in it"
        )),
    }
}

fn no_downloads(path: &Path) -> Failure {
    let path = path.display();
    Failure::usage(text!("there is no submission for a lab of this course in {path}")).next(text!(
        "put the download of each assignment into that folder; for your own course, pass --course"
    ))
}

fn missing_input(out: &Path, flag: &str) -> Failure {
    let gradebook = StoredGradebook::path(out);
    let gradebook = gradebook.display();
    Failure::usage(text!("{gradebook} was made with {flag}, and grades would change without it"))
        .next(text!("add {flag} FILE, or choose another folder with --out"))
}

fn invalid_decision(problem: Text) -> Failure {
    Failure::usage(problem)
        .next(text!("grade without this flag, and copy the command from the list to review"))
}

fn no_shard_index(shards: u64) -> Failure {
    const INDEX: &str = SHARD_VARIABLE;
    let most = shards - 1;
    let message =
        text!("--shards {shards} grades a single shard, but {INDEX} is not set to a valid shard index");
    Failure::usage(message).next(text!(
        "an Indexed Job sets it to a number from 0 to {most}; to set it manually: {INDEX}=0 labkit grade ..."
    ))
}

fn no_sandbox_for_scripts(error: &SandboxError) -> Failure {
    let message = text!("cannot run scripts without a sandbox: {why}", why = error.message());
    let remedy = error.remedy();
    Failure::usage(message)
        .next(text!("{remedy}\nWithout --allow-scripts, scripts are refused and get 0 points."))
}

fn not_written(folder: &Path, error: &io::Error) -> Failure {
    let folder = folder.display();
    let message = text!("cannot write all reports to {folder}: {error}");
    let is_forbidden = matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem);
    Failure::failed(message).next(if is_forbidden {
        text!("pass a writable folder with --out")
    } else {
        text!("free up space, then rerun the command with --resume to write the missing reports")
    })
}

/// Explains to a student why nothing was graded. Problems in the lab's files are not quoted, because they could reveal
/// answers.
pub fn why_nothing_is_graded(failure: &Failure) -> Text {
    let why = match failure.diagnostics.first() {
        Some(problem) => {
            let file = &problem.file;
            text!("the lab has an error in {file}")
        }
        None => failure.message.clone(),
    };
    let next = match &failure.next {
        Some(next) if failure.diagnostics.is_empty() => text!("\n{next}"),
        _ => Text::default(),
    };
    text!("No points were awarded because nothing was graded: {why}{next}")
}
