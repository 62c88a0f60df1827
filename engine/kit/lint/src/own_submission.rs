//! The rules for saving a recording as one of a lab's own submissions: its folder, its points and its files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use labkit_course::{Lab, LabFolder, Submission};
use labkit_live::protocol::replies::ExportedSubmission;
use labkit_reports::report::Report;
use labkit_screen::Failure;
use labkit_text::{Text, text};

use crate::record::Recorded;

/// What a recording is saved as.
#[derive(Debug, Clone, Copy)]
pub enum Role<'a> {
    Solution,
    /// Another correct solution, with its name.
    Right(&'a str),
    Wrong(&'a str),
}

/// Why a recording is not saved.
#[derive(Debug)]
pub enum RecordError {
    Exam,
    InvalidName(String),
    /// The lab's solution has to be recorded before any other.
    NoSolution,
    /// The replay has met a bug in labkit.
    Bug(String),
    /// The work is meant to be correct, but fails these checks.
    FailsChecks {
        points: u32,
        points_max: u32,
        failed: String,
    },
    /// The work is meant to be wrong.
    PassesAllChecks,
}

impl From<RecordError> for Failure {
    fn from(error: RecordError) -> Failure {
        match error {
            RecordError::Exam => Failure::usage(text!("an exam has no checks to record a solution for"))
                .next(text!("to submit your work, run labkit submit")),
            RecordError::InvalidName(name) => {
                Failure::usage(text!("`{name}` is not a valid name")).next(text!("use letters, digits and dashes"))
            }
            RecordError::NoSolution => {
                Failure::usage(text!("this lab has no solution yet")).next(text!("record it first: labkit record"))
            }
            RecordError::Bug(bug) => Failure::bug(bug),
            RecordError::FailsChecks { points, points_max: most, failed } => {
                Failure::failed(text!("your work earns only {points} of {most} points, because it fails {failed}"))
                    .next(text!("run labkit check to see why, or save it as a wrong solution with --wrong NAME"))
            }
            RecordError::PassesAllChecks => Failure::failed(text!("your work passes every check")).next(text!(
                "if it is wrong, make a check stricter and record again; if it is correct, save it with --right NAME"
            )),
        }
    }
}

impl Role<'_> {
    /// Returns the submission's folder within that of the lab.
    pub fn folder(self, lab: &LabFolder) -> Result<PathBuf, RecordError> {
        if !lab.lab.mode().shows_results() {
            return Err(RecordError::Exam);
        }
        let (kind, name) = match self {
            Role::Solution => return Ok(PathBuf::from("solution")),
            Role::Right(name) => ("right", name),
            Role::Wrong(name) => ("wrong", name),
        };
        if !name.starts_with(char::is_alphanumeric)
            || !name.chars().all(|letter| letter.is_alphanumeric() || "-_".contains(letter))
        {
            return Err(RecordError::InvalidName(name.to_owned()));
        }
        if lab.is_students_copy {
            return Err(RecordError::NoSolution);
        }
        Ok(Path::new(kind).join(name))
    }

    /// Refuses a correct solution that fails a check, and a wrong one that fails none.
    pub fn check_points(self, report: &Report) -> Result<(), RecordError> {
        if let Some(bug) = report.bugs.first() {
            return Err(RecordError::Bug(bug.clone()));
        }
        let failed = report.failed().join(", ");
        let is_wrong = matches!(self, Role::Wrong(_));
        if is_wrong && failed.is_empty() {
            return Err(RecordError::PassesAllChecks);
        }
        if !is_wrong && !failed.is_empty() {
            return Err(RecordError::FailsChecks {
                points: report.points,
                points_max: report.points_max,
                failed,
            });
        }
        Ok(())
    }
}

/// Replaces the sources of programs with file names, and returns the files. The last version of a program is NAME.js,
/// and a different one of an earlier task is NAME.TASK.js.
pub fn extract_sources(submission: &mut Submission, lab: &Lab) -> BTreeMap<String, String> {
    let mut files: BTreeMap<String, String> = BTreeMap::new();
    for step in submission.steps.iter_mut().rev() {
        let Some(program) = &mut step.program else { continue };
        let Some(source) = program.source.take() else { continue };
        let name = program.name.as_ref().or(lab.cluster.programs.keys().next());
        let name = name.map_or("program", String::as_str);
        let mut file = format!("{name}.js");
        if files.get(&file).is_some_and(|later| *later != source) {
            let prefix = if step.after_task { "after-" } else { "" };
            file = format!("{name}.{prefix}{}.js", step.task.as_deref().unwrap_or("earlier"));
        }
        files.insert(file.clone(), source);
        program.file = Some(file);
    }
    files
}

/// Says what the recording lacks, and whether it depends on the variants.
pub fn warnings(submitted: &ExportedSubmission, recorded: &Recorded) -> Vec<Text> {
    // Fast-forwards need no mention: the times of the steps include them.
    let left_out: Vec<&str> =
        submitted.left_out.keys().map(String::as_str).filter(|verb| *verb != "fastForward").collect();
    let mut warnings = Vec::new();
    let verbs = left_out.join(", ");
    if !verbs.is_empty() {
        warnings.push(text!("Not recorded: {verbs}. Check `submission` in lab.yaml."));
    }
    if let Some(seed) = recorded.differs_on_seed {
        warnings.push(text!(
            "With the variants of seed {seed}, the recording gets a different score. Edit the recording and replace the values of variants with their variables."
        ));
    }
    warnings
}
