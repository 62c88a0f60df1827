//! Decides which form of work an upload has. `labkit grade` and `labkit run` both ask here, so they find the same work.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use labkit_course::{LabFolder, Submission};
use labkit_reports::report::{Guess, Stake};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::commands::{FoundCommand, find_command};
use crate::guesses;
use crate::kept::{Kept, KeptFile};
use crate::manifests::{find_beside_submission, find_homework};
use crate::recognition::SUBMISSION;
use crate::sources::{find_sources, student_programs};
use crate::submission::SubmissionFiles;

/// Which of the submitted files are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Form {
    /// Those that the lab takes first.
    Any,
    /// The manifests beside a `submission.yaml`. They count if they earn more than that file.
    ManifestsBesideSubmission,
}

/// The work in an upload.
#[derive(Debug)]
pub enum FoundWork {
    /// A controller that runs as a command.
    Command(FoundCommand, Kept),
    Assembled(Box<Assembled>),
    /// At least one `submission.yaml` or export.
    Files(Vec<SubmissionFiles>),
    /// A program that cannot be used, with the reason.
    Invalid(Text),
    /// Likewise, but its encoding may be to blame, so the grade is pending.
    Unreadable(Text),
    /// Nothing of the requested form, with the reason.
    Missing(Text),
}

/// A submission that was made from manifests, or from the sources of programs.
#[derive(Debug)]
pub struct Assembled {
    /// It has no steps if no manifest can be applied.
    pub submission: Submission,
    /// Tells the student what is left out.
    pub notes: Vec<Text>,
    pub kept: Kept,
}

/// Tries each form of work in turn. `beside` names the student's other files, if a platform saves those of all students
/// in one folder.
pub fn read_upload(path: &Path, beside: &[OsString], lab: &LabFolder, form: Form) -> FoundWork {
    if form == Form::ManifestsBesideSubmission {
        return match find_beside_submission(path, beside, lab) {
            Some(homework) => FoundWork::Assembled(Box::new(homework)),
            None => FoundWork::Missing(Text::default()),
        };
    }
    match find_command(path, beside, lab) {
        Some(Ok(command)) => {
            let files = command.files.iter().map(|(name, text)| {
                (name.clone(), KeptFile { path: name.into(), content: text.clone().into_bytes() })
            });
            let mut kept = Kept::of(&files.collect());
            kept.guesses = guesses::of_programs(path, beside, lab);
            return FoundWork::Command(command, kept);
        }
        Some(Err(problem)) => return unusable_program(problem, guesses::of_programs(path, beside, lab)),
        None => {}
    }
    match find_sources(path, beside, lab) {
        Some(Ok((submission, notes))) => {
            let file =
                KeptFile { path: PathBuf::new(), content: submission.to_unconverted_yaml().into_bytes() };
            let mut kept = Kept::of_file(SUBMISSION, file);
            kept.paths = student_programs(lab).iter().map(|name| format!("*{name}.js")).collect();
            kept.guesses = guesses::of_programs(path, beside, lab);
            return FoundWork::Assembled(Box::new(Assembled { submission, notes, kept }));
        }
        Some(Err(problem)) => return unusable_program(problem, guesses::of_programs(path, beside, lab)),
        None => {}
    }
    if let Some(homework) = find_homework(path, beside, lab) {
        return FoundWork::Assembled(Box::new(homework));
    }
    SubmissionFiles::find_all(path, beside, lab.name()).map_or_else(FoundWork::Missing, FoundWork::Files)
}

/// The warning for a report of [`Form::ManifestsBesideSubmission`].
pub fn manifests_count() -> Text {
    text!("the manifests count, because they earn more than the submission.yaml beside them")
}

fn unusable_program(problem: Text, guesses: Vec<Guess>) -> FoundWork {
    match guesses.into_iter().find(|guess| guess.stake == Stake::Work) {
        Some(guess) => FoundWork::Unreadable(Text::joined(&[guess.notice, problem], "; ")),
        None => FoundWork::Invalid(problem),
    }
}
