//! Loads the file that a student has submitted, which is a submission or saved work.

use labkit_course::{Files, Lab, MemoryFiles, Submission, join, load_student_submission};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, decode};
use labkit_sim::Edition;
use labkit_text::text;
use labkit_work::{NewerRelease, Parsed, Release, Work, WorkError};
use serde::Deserialize;

use super::snapshot::Snapshot;

/// Loads a student's submission from the folder that contains submission.yaml. Templates are not evaluated, and fields
/// for the course's own submissions are ignored. The file may also be a journal or a snapshot.
pub fn load_submission(files: &dyn Files, folder: &str, lab: &Lab) -> Result<Submission, Vec<Diagnostic>> {
    load(files, folder, lab, None)
}

/// Like [`load_submission`], for a folder in a lab's `right/` or `wrong/`. Its programs can be derived from any of
/// `lab_files`, so do not use this for a student's work.
pub fn load_submission_in_lab(
    files: &dyn Files,
    lab_files: &dyn Files,
    lab: &Lab,
) -> Result<Submission, Vec<Diagnostic>> {
    load(files, "", lab, Some(lab_files))
}

fn load(
    files: &dyn Files,
    folder: &str,
    lab: &Lab,
    lab_files: Option<&dyn Files>,
) -> Result<Submission, Vec<Diagnostic>> {
    let path = join(folder, "submission.yaml");
    let text = files.read(&path).ok().and_then(|bytes| decode(&path, &bytes).ok());
    let refusal = |newer: NewerRelease| {
        let problem = Diagnostic::of_file(&path, newer.message(text!("the submission")));
        vec![problem.with_help(newer.advice())]
    };
    if let Some(text) = &text {
        Release::check_file(text.as_bytes()).map_err(refusal)?;
    }
    match text.as_deref().and_then(|text| of_saved_work(text, lab)) {
        Some(Err(error)) => Err(vec![Diagnostic::of_file(&path, error.message(text!("the submission")))]),
        Some(Ok(saved)) => {
            let files = MemoryFiles([(path, saved.to_yaml().into_bytes())].into());
            load_student_submission(&files, folder, lab, lab_files)
        }
        // The other problems of a newer edition's file would only mislead.
        None => load_student_submission(files, folder, lab, lab_files)
            .map_err(|problems| text.as_deref().and_then(newer_release_of).map_or(problems, refusal)),
    }
}

/// Converts the best version in a file of saved work. Returns `None` for any other text.
fn of_saved_work(text: &str, lab: &Lab) -> Option<Result<Submission, WorkError>> {
    let Parsed { work, version, .. } = match Work::parse(text.as_bytes()) {
        Ok(parsed) => parsed,
        Err(WorkError::Malformed(_)) => return None,
        Err(error) => return Some(Err(error)),
    };
    let journal = work.journal::<Snapshot>(work.best().map_or(version, |best| best.version));
    Some(journal.map(|journal| journal.snapshot.into_submission(lab, journal.header.student)))
}

/// Whether the submission.yaml among the files needs a newer labkit.
pub fn is_from_newer_release(files: &dyn Files) -> bool {
    let Ok(bytes) = files.read("submission.yaml") else { return false };
    decode("", &bytes).is_ok_and(|text| newer_release_of(&text).is_some())
}

fn newer_release_of(text: &str) -> Option<NewerRelease> {
    if let Err(newer) = Release::check_file(text.as_bytes()) {
        return Some(newer);
    }
    let content = Document::parse("", text).ok()?.value();
    let edition = Edition::deserialize(content.pointer("/played/edition")?).ok()?;
    NewerRelease::check_edition(edition).err()
}
