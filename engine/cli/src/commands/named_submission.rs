//! Loads a student's submission from the path that a command names.

use std::path::Path;

use labkit_course::{LabFolder, Submission};
use labkit_grader::counted_version;
use labkit_grader::run::Replayer;
use labkit_live::session::{load_submission, load_submission_in_lab};
use labkit_local::course_files::{FolderFiles, with_folder};
use labkit_screen::{Failure, Screen};
use labkit_submissions::SubmissionFiles;
use labkit_submissions::commands::find_command;
use labkit_submissions::manifests::FoundHomework;
use labkit_submissions::sources::find_sources;
use labkit_text::{Text, text};

/// Loads a student's submission from a folder, a ZIP file or a single file. It may consist of the sources of programs, of
/// manifests, or of a submission.yaml. Of an export, the replayer finds the version that counts.
pub fn read_submission(screen: &Screen, path: &Path, replayer: &Replayer<'_>) -> Result<Submission, Failure> {
    let lab = replayer.lab();
    let shown = path.display();
    let Ok(canonical) = path.canonicalize() else {
        let message = text!("there is no folder {shown}");
        return Err(Failure::usage(message).next(submission_help()));
    };
    refuse_real_time_program(&canonical, lab)?;
    if let Some(sources) = find_sources(&canonical, &[], lab) {
        let (submission, notes) = sources.map_err(|problem| Failure::usage(text!("{shown}: {problem}")))?;
        for note in &notes {
            screen.print_error(note);
        }
        return Ok(submission);
    }
    if let Some(manifests) = FoundHomework::find(&canonical, &[], lab) {
        for note in manifests.notes() {
            screen.warn(note);
        }
        if manifests.homework.submission.steps.is_empty() {
            return Err(Failure::usage(text!("{shown} has no manifest that can be applied")));
        }
        return Ok(manifests.homework.submission);
    }
    read_submission_file(screen, path, &canonical, replayer)
}

/// Fails if the submission is a program that runs as a process of its own, which only `labkit trial` can grade.
fn refuse_real_time_program(canonical: &Path, lab: &LabFolder) -> Result<(), Failure> {
    let Some(Ok(controller)) = find_command(canonical, &[], lab) else { return Ok(()) };
    let file = controller.command.file;
    let command = controller.command.run.join(" ");
    let failure = Failure::usage(text!("{file} runs in real time, so it is not replayed"));
    Err(failure.next(format!("labkit trial --lab {} -- {command}", lab.name())))
}

/// Loads a submission.yaml. Messages name it by `path`, as the user has typed it.
fn read_submission_file(
    screen: &Screen,
    path: &Path,
    canonical: &Path,
    replayer: &Replayer<'_>,
) -> Result<Submission, Failure> {
    let lab = replayer.lab();
    let shown = path.display();
    let is_archive = canonical.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("zip"));
    let is_container = canonical.is_dir() || is_archive;
    let files = if is_container {
        SubmissionFiles::find(canonical, lab.name())
    } else {
        SubmissionFiles::file(canonical)
    };
    let files =
        files.map_err(|problem| Failure::usage(text!("{shown}: {problem}")).next(submission_help()))?;
    for note in &files.notes {
        screen.print_error(note);
    }
    let folder = if is_container { path } else { path.parent().unwrap_or(Path::new("")) };
    let read = match lab_around(canonical) {
        Some(lab_folder) => load_submission_in_lab(&files, &FolderFiles::new(lab_folder), &lab.lab),
        None => match counted_version(&files, lab, |version, options| replayer.report(version, options))? {
            Some(version) => load_submission(&version, "", &lab.lab),
            None => load_submission(&files, "", &lab.lab),
        },
    };
    read.map_err(|problems| Failure::diagnostics(with_folder(folder, files.with_found_paths(problems))))
}

/// Whether the submission at `path` is one of the lab's own, whose templates are filled in.
pub fn is_authors(path: &Path, submission: &Submission, lab: &LabFolder) -> bool {
    let is_in_a_lab = path.canonicalize().is_ok_and(|whole| lab_around(&whole).is_some());
    is_in_a_lab && lab.right.values().chain(lab.wrong.values()).any(|known| known == submission)
}

/// Returns `LAB` for the canonical path of `LAB/right/NAME`, `LAB/wrong/NAME` or a file in them. A student who imitates
/// this layout can refer only to their own files.
fn lab_around(submission: &Path) -> Option<&Path> {
    let folder = if submission.is_dir() { submission } else { submission.parent()? };
    let group = folder.parent().filter(|group| group.ends_with("right") || group.ends_with("wrong"))?;
    group.parent().filter(|lab| lab.join("lab.yaml").is_file())
}

fn submission_help() -> Text {
    text!(
        "a submission is a folder with manifests or with a submission.yaml, which labkit submit --out DIR writes"
    )
}
