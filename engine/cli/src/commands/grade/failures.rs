//! Errors of `labkit grade`.

use std::io::{self, ErrorKind};
use std::path::Path;

use labkit_grader::class_folder::is_class_folder;
use labkit_grader::{ClassError, StoredGradebook};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::Failure;
use labkit_storage::files::cannot_read;
use labkit_text::{Text, text};

use super::arguments::{GradeArguments, GradeFormat};

/// Refuses combinations of arguments that clap cannot express.
pub fn check_arguments(arguments: &GradeArguments) -> Result<(), Failure> {
    let is_for_lab = |format| !matches!(format, GradeFormat::Text | GradeFormat::Json | GradeFormat::Csv);
    if arguments.all.is_some() && arguments.format.is_some_and(is_for_lab) {
        return Err(Failure::usage(text!("--all supports only the formats text, json and csv")));
    }
    if arguments.all.is_none() && is_class_folder(arguments.submissions()) {
        let folder = shell_quoted(&arguments.submissions().display().to_string());
        let message = text!("{folder} is the folder of a class, which is graded with --all");
        return Err(Failure::usage(message).next(format!("labkit grade --all {folder} --out grades/")));
    }
    let Some(out) = &arguments.out else {
        if arguments.on.is_some() || (arguments.all.is_none() && arguments.policy.is_none()) {
            return Ok(());
        }
        let message = text!("--all and --policy require a folder for the gradebook");
        return Err(Failure::usage(message).next(text!("add --out grades/")));
    };
    let is_inside = || {
        let (dir, there) = (arguments.submissions().canonicalize().ok()?, std::path::absolute(out).ok()?);
        let there = there.ancestors().find_map(|folder| folder.canonicalize().ok())?;
        Some(there.starts_with(dir))
    };
    if is_inside() != Some(true) || is_class_folder(arguments.submissions()) {
        return Ok(());
    }
    let out = out.display();
    let message = text!("{out} is inside the class folder, where it would be treated as a submission");
    Err(Failure::usage(message).next(text!("choose a folder outside the class folder")))
}

/// The gradebook in `out` was made with a flag that this run lacks.
pub fn missing_input(out: &Path, flag: &str) -> Failure {
    let gradebook = StoredGradebook::path(out);
    let gradebook = gradebook.display();
    Failure::usage(text!("{gradebook} was made with {flag}, and grades would change without it"))
        .next(text!("add {flag} FILE, or choose another folder with --out"))
}

pub fn no_downloads(path: &Path) -> Failure {
    let path = path.display();
    Failure::usage(text!("there is no submission for a lab of this course in {path}")).next(text!(
        "put the download of each assignment into that folder; for your own course, pass --course"
    ))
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
    let next = failure.next.as_ref().filter(|_| failure.diagnostics.is_empty());
    let next = next.map(|next| text!("\n{next}")).unwrap_or_default();
    text!("No points were awarded because nothing was graded: {why}{next}")
}

/// Not every report could be written.
pub fn not_written(folder: &Path, error: &io::Error) -> Failure {
    let folder = folder.display();
    let message = text!("cannot write all reports to {folder}: {error}");
    let is_forbidden = matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem);
    Failure::failed(message).next(if is_forbidden {
        text!("pass a writable folder with --out")
    } else {
        text!("free up space, then rerun the command with --resume to write the missing reports")
    })
}

pub fn not_finished(arguments: &GradeArguments, left: usize, all: usize) -> Failure {
    let message = text!("interrupted: {left} of {all} submissions were not graded");
    Failure::failed(message).next(if arguments.out.is_some() {
        text!("rerun the command with --resume to continue")
    } else {
        text!("use --out DIR to keep the finished reports, so that you can continue with --resume")
    })
}

pub fn no_class(path: &Path, error: ClassError) -> Failure {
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

pub fn no_worker(why: &Text) -> Failure {
    Failure::failed(text!("a grading process did not start: {why}"))
        .next(text!("increase the memory limit: labkit grade ... --memory 512"))
}
