//! Loads a student's submission from the path that a command names.

use std::path::Path;

use labkit_course::{LabFolder, Submission};
use labkit_grader::counted_version;
use labkit_grader::run::Replayer;
use labkit_live::session::{is_from_newer_release, load_submission, load_submission_in_lab};
use labkit_local::course_files::{FolderFiles, with_folder};
use labkit_replay::GradeOptions;
use labkit_screen::{Failure, Screen};
use labkit_submissions::SubmissionFiles;
use labkit_submissions::commands::FoundCommand;
use labkit_submissions::kept::Kept;
use labkit_submissions::submitted_files::FoundFiles;
use labkit_submissions::upload::{Assembled, Form, FoundWork, manifests_count, read_upload};
use labkit_text::{Text, text};

/// A submission, with the warnings for its report.
pub struct NamedSubmission {
    pub submission: Submission,
    pub warnings: Vec<Text>,
}

/// Loads the work that `labkit grade` would count in a folder, a ZIP file or a single file. `seed_of` selects the variants
/// with which a `submission.yaml` and the manifests beside it are compared.
pub fn read_submission(
    screen: &Screen,
    path: &Path,
    replayer: &Replayer<'_>,
    seed_of: impl Fn(&Submission) -> u64,
) -> Result<NamedSubmission, Failure> {
    let lab = replayer.lab();
    let shown = path.display();
    let Ok(canonical) = path.canonicalize() else {
        let message = text!("there is no folder {shown}");
        return Err(Failure::usage(message).next(submission_help()));
    };
    let submitted = FoundFiles::at(&canonical, &[], &lab.lab);
    let first =
        read_first_form(screen, path, &canonical, replayer)?.map(|named| named.with_files(&submitted));
    let beside = read_upload(&canonical, &[], lab, Form::ManifestsBesideSubmission);
    // One of the lab's own submissions applies the manifests beside it as its author intends.
    let (FoundWork::Assembled(mut manifests), None) = (beside, lab_around(&canonical)) else { return first };
    manifests.submission.files.clone_from(&submitted.files);
    let replay = |submission: &Submission| {
        let options =
            GradeOptions { seed: seed_of(submission), skips_timeline: true, ..GradeOptions::default() };
        replayer.report(submission, &options)
    };
    let mut first_points = 0;
    if let Ok(named) = &first {
        let report = replay(&named.submission)?;
        // The points of a script, or of a replay that has met a bug, are unknown.
        if named.submission.script.is_some() || !report.bugs.is_empty() {
            return first;
        }
        first_points = report.points;
    }
    if first_points == lab.lab.points_max() || replay(&manifests.submission)?.points <= first_points {
        return first;
    }
    let mut named = NamedSubmission::of_assembled(screen, *manifests).with_files(&submitted);
    named.warnings.push(manifests_count());
    Ok(named)
}

impl NamedSubmission {
    fn new(submission: Submission, kept: Kept) -> NamedSubmission {
        NamedSubmission { submission, warnings: kept.guesses.into_iter().map(|guess| guess.notice).collect() }
    }

    fn with_files(mut self, submitted: &FoundFiles) -> NamedSubmission {
        self.submission.files.clone_from(&submitted.files);
        self.warnings.extend(submitted.guesses.iter().map(|guess| guess.notice.clone()));
        self
    }

    fn of_assembled(screen: &Screen, found: Assembled) -> NamedSubmission {
        found.notes.iter().for_each(|note| screen.warn(note));
        NamedSubmission::new(found.submission, found.kept)
    }
}

/// Loads the form of work that the lab takes first. Messages name it by `path`, as the user has typed it.
/// The inner error is an invalid `submission.yaml`, which earns nothing. After the outer one, the points are unknown.
fn read_first_form(
    screen: &Screen,
    path: &Path,
    canonical: &Path,
    replayer: &Replayer<'_>,
) -> Result<Result<NamedSubmission, Failure>, Failure> {
    let lab = replayer.lab();
    let shown = path.display();
    let is_archive = canonical.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("zip"));
    let is_container = canonical.is_dir() || is_archive;
    let files = match read_upload(canonical, &[], lab, Form::Any) {
        FoundWork::Command(FoundCommand { command, .. }, _) => {
            let failure =
                Failure::usage(text!("{file} runs in real time, so it is not replayed", file = command.file));
            return Err(failure.next(format!(
                "labkit trial --lab {} -- {}",
                lab.name(),
                command.run.join(" ")
            )));
        }
        FoundWork::Assembled(found) => {
            let named = NamedSubmission::of_assembled(screen, *found);
            if named.submission.steps.is_empty() {
                return Err(Failure::usage(text!("{shown} has no manifest that can be applied")));
            }
            return Ok(Ok(named));
        }
        FoundWork::Invalid(problem) | FoundWork::Unreadable(problem) => {
            return Err(Failure::usage(text!("{shown}: {problem}")));
        }
        // A file that the user has named may have any name, and may refer to the files beside it.
        FoundWork::Files(_) | FoundWork::Missing(_) if !is_container => SubmissionFiles::file(canonical),
        FoundWork::Files(all) => SubmissionFiles::only(all),
        FoundWork::Missing(problem) => Err(problem),
    };
    let files =
        files.map_err(|problem| Failure::usage(text!("{shown}: {problem}")).next(submission_help()))?;
    for note in &files.notes {
        screen.print_error(note);
    }
    let folder = if is_container { path } else { path.parent().unwrap_or(Path::new("")) };
    let mut export = None;
    let read = match lab_around(canonical) {
        Some(lab_folder) => load_submission_in_lab(&files, &FolderFiles::new(lab_folder), &lab.lab),
        None => match counted_version(&files, lab, |version, options| replayer.report(version, options))? {
            Some((version, kept)) => {
                export = Some(kept);
                load_submission(&version, "", &lab.lab)
            }
            None => load_submission(&files, "", &lab.lab),
        },
    };
    let kept = export.unwrap_or_else(|| files.kept(canonical, &[]));
    match read {
        Ok(submission) => Ok(Ok(NamedSubmission::new(submission, kept))),
        Err(problems) => {
            kept.guesses.iter().for_each(|guess| screen.warn(&guess.notice));
            let failure = Failure::diagnostics(with_folder(folder, files.with_found_paths(problems)));
            if is_from_newer_release(&files) { Err(failure) } else { Ok(Err(failure)) }
        }
    }
}

/// Whether the submission at `path` is one of the lab's own, whose templates are filled in.
pub fn is_authors(path: &Path, submission: &Submission, lab: &LabFolder) -> bool {
    let is_in_a_lab = path.canonicalize().is_ok_and(|whole| lab_around(&whole).is_some());
    let has_same_work =
        |known: &Submission| *known == Submission { files: known.files.clone(), ..submission.clone() };
    is_in_a_lab && lab.right.values().chain(lab.wrong.values()).any(has_same_work)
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
