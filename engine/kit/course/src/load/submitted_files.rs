//! The files of a submission that `file` checks read: which they are, and how a lab's own submissions have them.

use std::collections::BTreeSet;
use std::io::ErrorKind;

use labkit_checks::{Check, FileCheck, Task};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::submitted_files::{KEPT_FILES, SubmittedFile, SubmittedFiles, parse_kept_files};
use labkit_notation::template;
use labkit_run::Validator;
use labkit_text::text;
use serde_json::Value;

use crate::lab::Lab;
use crate::source::{Files, join};

impl Lab {
    /// The `file` checks that read the submission itself.
    pub fn checks_of_submitted_files(&self) -> impl Iterator<Item = &FileCheck> {
        self.checks().flat_map(Check::of_submitted_files)
    }

    /// The paths that these checks read.
    pub fn submitted_paths(&self) -> BTreeSet<&str> {
        self.checks_of_submitted_files().map(|check| check.path.as_str()).collect()
    }
}

/// Reads the files of one of the lab's own submissions, which is at the path `own`.
pub(super) fn load(files: &dyn Files, own: &str, lab: &Lab) -> Result<SubmittedFiles, Vec<Diagnostic>> {
    let paths = lab.submitted_paths();
    if paths.is_empty() {
        return Ok(SubmittedFiles::new());
    }
    if own.to_lowercase().ends_with(".zip") {
        let problem =
            Diagnostic::of_file(own, text!("`file` checks cannot read a solution that is a ZIP file"));
        return Err(vec![problem.with_help(text!("unpack it, or save it with labkit keep"))]);
    }
    let kept_path = join(own, KEPT_FILES);
    let mut kept = match files.read(&kept_path) {
        Ok(bytes) => {
            parse_kept_files(&bytes).map_err(|error| vec![Diagnostic::of_file(&kept_path, error)])?
        }
        Err(error) if is_missing(error.kind()) => SubmittedFiles::new(),
        Err(error) => return Err(vec![Diagnostic::unreadable(&kept_path, &error)]),
    };
    let mut found = SubmittedFiles::new();
    for path in paths {
        found.insert(path.to_owned(), kept.remove(path).unwrap_or_else(|| read(files, &join(own, path))));
    }
    Ok(found)
}

fn read(files: &dyn Files, path: &str) -> SubmittedFile {
    match files.read(path) {
        Ok(bytes) => SubmittedFile::of(&bytes),
        Err(_) if !files.list(path).is_empty() => SubmittedFile::Directory,
        Err(error) if is_missing(error.kind()) => SubmittedFile::Missing,
        Err(error) if error.kind() == ErrorKind::FileTooLarge => SubmittedFile::TooLarge,
        Err(_) => SubmittedFile::Unreadable,
    }
}

/// A submission can be a single manifest, and so no folder.
fn is_missing(kind: ErrorKind) -> bool {
    matches!(kind, ErrorKind::NotFound | ErrorKind::NotADirectory)
}

/// Refuses the checks of submitted files that could never see them. `written` is the task as its file has it.
pub(super) fn validate(validator: &mut Validator<'_>, at: &str, task: &Task, written: &Value) {
    let misplaced = || {
        text!(
            "a trial, `needs` and `endsWith` cannot read the submission; add `in`, or use a check of its own"
        )
    };
    for (index, check) in task.checks.iter().enumerate() {
        if reads_submission_in_trial(check) {
            validator.report(&format!("{at}/checks/{index}"), misplaced());
        }
    }
    for (place, condition) in task.conditions() {
        if !condition.of_submitted_files().is_empty() {
            validator.report(&format!("{at}/{place}"), misplaced());
        }
    }
    // The files are read before the variants are drawn and the aliases are chosen.
    let mut templates = Vec::new();
    template::expressions(written, "", &mut templates);
    for (pointer, _) in templates {
        if let Some(check) = pointer.strip_suffix("/file/path")
            && written.pointer(&format!("{check}/file/in")).is_none()
        {
            validator
                .report(&format!("{at}{pointer}"), text!("a path in the submission cannot have a template"));
        }
    }
}

fn reads_submission_in_trial(check: &Check) -> bool {
    let reads_submission = |check: &Check| !check.of_submitted_files().is_empty();
    (!check.when.is_empty() && reads_submission(check))
        || check.trial.iter().flat_map(|trial| &trial.checks).any(reads_submission)
        || check.parts().iter().any(reads_submission_in_trial)
}
