//! Finds a student's submission, in any of the accepted formats.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use labkit_course::{LabFolder, MemoryFiles, Submission};
use labkit_live::session::{is_from_newer_release, load_submission};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::submitted_files::SubmittedFile;
use labkit_reports::report::Outcome;
use labkit_submissions::SubmissionFiles;
use labkit_submissions::kept::Kept;
use labkit_submissions::printable::readable;
use labkit_submissions::submitted_files::FoundFiles;
use labkit_submissions::survey::{Outline, survey};
use labkit_submissions::upload::{Form, FoundWork, read_upload};
use labkit_text::{Language, Text, text};

use crate::content::is_forbidden;
use crate::history::{History, SavedWork, Unreadable};
use crate::protocol::{Answer, CommandWork, GradeRequest, Origin};

const SUBMISSION_FILE: &str = "submission.yaml";
/// Maximum number of problems in a report.
const PROBLEMS_MAX: usize = 20;
/// Maximum length of a problem, in bytes.
const PROBLEM_LENGTH_MAX: usize = 1000;

/// The content of a student's submission.
pub(super) enum Found {
    /// Steps to replay, with notes for the student about the files.
    Submission(Box<Submission>, Vec<Text>),
    /// A program that runs as a command.
    Command(Box<CommandWork>),
    /// Work with several versions, of which the request names none.
    History(Box<History>),
}

/// Why there is nothing to grade.
pub(super) enum ReadError {
    /// The student has submitted only other labs, or the unchanged handout.
    Absent(Text),
    /// The uploaded files have these problems.
    Invalid(Vec<String>),
    /// Saved work cannot be used, or the files cannot be read by this grader.
    Failed { outcome: Outcome, problems: Vec<String> },
}

impl ReadError {
    pub fn into_answer(self, language: Language) -> Answer {
        match self {
            ReadError::Absent(why) => Answer::Absent { explanation: why.in_language(language) },
            ReadError::Invalid(problems) => Answer::Refused { problems },
            ReadError::Failed { outcome, problems } => Answer::Failed { outcome, problems },
        }
    }
}

/// Reads the files that a request names.
pub(super) struct Reader<'a> {
    lab: &'a LabFolder,
    request: &'a GradeRequest,
    language: Language,
    /// The files for the lab's `file` checks.
    submitted: FoundFiles,
    /// Gets a copy of the files as soon as they are found, so that the copy survives a crash.
    keep_files: fn(Kept),
}

impl<'a> Reader<'a> {
    pub fn new(
        lab: &'a LabFolder,
        request: &'a GradeRequest,
        language: Language,
        keep_files: fn(Kept),
    ) -> Reader<'a> {
        let submitted = match request.origin {
            Origin::Upload | Origin::CopyOfUpload => {
                FoundFiles::at(Path::new(&request.path), &request.beside, &lab.lab)
            }
            Origin::Class(_) | Origin::CopyOfClass => FoundFiles::default(),
        };
        Reader { lab, request, language, submitted, keep_files }
    }

    pub fn read(&self) -> Result<Found, ReadError> {
        if let Some(problem) = self.unknown_file() {
            return Err(self.unreadable(&Unreadable { outcome: Outcome::Unreadable, problem }));
        }
        match self.read_any_form() {
            // The student is not to blame if the grader lacks the permission to read a file.
            Err(ReadError::Invalid(problems)) if is_forbidden(self.path(), &self.request.beside) => {
                Err(ReadError::Failed { outcome: Outcome::Unreadable, problems })
            }
            result => result,
        }
    }

    /// Loads the submission that a script has produced. The answers of the `original` stay unless the script gives others.
    pub fn read_script_output(&self, original: Submission, output: &str) -> Result<Submission, ReadError> {
        let files = MemoryFiles([(SUBMISSION_FILE.to_owned(), output.as_bytes().to_vec())].into());
        let produced = load_submission(&files, "", &self.lab.lab)
            .map_err(|problems| ReadError::Invalid(list_problems(&problems, self.language)))?;
        let answers = original.answers.into_iter().chain(produced.answers).collect();
        Ok(self.admitted_part(Submission { answers, script: None, files: original.files, ..produced }))
    }

    /// Names a file that a check asks for, and that the grader cannot see through no fault of the student.
    fn unknown_file(&self) -> Option<Text> {
        if matches!(self.request.origin, Origin::CopyOfUpload) {
            let path = self.submitted.not_kept.first()?;
            return Some(text!(
                "the copy of the submission lacks {path}, which the lab now checks; grade the original again"
            ));
        }
        let (path, _) = self.submitted.files.iter().find(|(_, file)| **file == SubmittedFile::Unreadable)?;
        is_forbidden(self.path(), &self.request.beside)
            .then(|| text!("labkit has no permission to read {path}"))
    }

    fn keep(&self, kept: Kept) {
        (self.keep_files)(self.submitted.add_to(kept));
    }

    fn read_any_form(&self) -> Result<Found, ReadError> {
        if let Some(found) = self.read_class_work()? {
            return Ok(found);
        }
        match read_upload(self.path(), &self.request.beside, self.lab, self.request.form) {
            FoundWork::Command(found, kept) => {
                self.keep(kept);
                let notes = localize(&found.notes, self.language);
                let work =
                    CommandWork { program: found.program, run: found.command.run, files: found.files, notes };
                Ok(Found::Command(Box::new(work)))
            }
            FoundWork::Assembled(found) => {
                self.keep(found.kept);
                if found.submission.steps.is_empty() {
                    return Err(ReadError::Invalid(localize(&found.notes, self.language)));
                }
                Ok(self.found(found.submission, found.notes))
            }
            // A kept copy has only the submission that counts.
            FoundWork::Files(mut all) => {
                self.read_submission_file(all.swap_remove(self.request.alternative.min(all.len() - 1)))
            }
            FoundWork::Invalid(problem) => Err(ReadError::Invalid(vec![problem.in_language(self.language)])),
            FoundWork::Unreadable(problem) => {
                Err(self.unreadable(&Unreadable { outcome: Outcome::Unreadable, problem }))
            }
            FoundWork::Missing(why) if self.request.form != Form::Any => Err(ReadError::Absent(why)),
            FoundWork::Missing(why) => Err(self.absent_or_invalid(vec![why.in_language(self.language)])),
        }
    }

    fn read_class_work(&self) -> Result<Option<Found>, ReadError> {
        let work = match &self.request.origin {
            Origin::Upload | Origin::CopyOfUpload => Ok(None),
            Origin::Class(folders) => {
                let folders: Vec<PathBuf> = folders.iter().map(PathBuf::from).collect();
                SavedWork::of_class(&folders, self.lab.name()).map(Some)
            }
            Origin::CopyOfClass => SavedWork::of_kept(self.path(), self.lab.name()),
        };
        let Some(work) = work.map_err(|error| self.unreadable(&error))? else { return Ok(None) };
        if self.request.version.is_none()
            && let Some(kept) = work.to_kept()
        {
            self.keep(kept);
        }
        self.read_version(&work, Vec::new()).map(Some)
    }

    /// Reads a `submission.yaml` or an export.
    fn read_submission_file(&self, files: SubmissionFiles) -> Result<Found, ReadError> {
        let lab = self.lab;
        if let Some(file) = files.read_export()
            && let Some(work) = SavedWork::of_export(&file.content, lab.name()).transpose()
        {
            if self.request.version.is_none() {
                self.keep(Kept::of_file(SUBMISSION_FILE, file));
            }
            let work = work.map_err(|error| self.unreadable(&error))?;
            return self.read_version(&work, files.notes);
        }
        let submission = load_submission(&files, "", &lab.lab);
        self.keep(files.kept(self.path(), &self.request.beside));
        match submission {
            Ok(submission) if submission == lab.start && files.is_starting_point_of(lab.name()) => {
                Err(ReadError::Absent(unchanged_handout()))
            }
            Ok(submission) => Ok(self.found(submission, files.notes)),
            Err(problems) => {
                let problems = list_problems(&files.with_found_paths(problems), self.language);
                if is_from_newer_release(&files) {
                    Err(ReadError::Failed { outcome: Outcome::NewerRelease, problems })
                } else if files.is_starting_point_of(lab.name()) {
                    Err(ReadError::Invalid(problems))
                } else {
                    Err(self.absent_or_invalid(problems))
                }
            }
        }
    }

    /// Returns the requested version, or the history if the request names none.
    fn read_version(&self, work: &SavedWork, notes: Vec<Text>) -> Result<Found, ReadError> {
        let Some(version) = self.request.version else {
            let history = work.history(self.lab, self.language).map_err(|error| self.unreadable(&error))?;
            return Ok(Found::History(Box::new(history)));
        };
        let files = work.files_of(version).map_err(|error| self.unreadable(&error))?;
        let submission = load_submission(&files, "", &self.lab.lab).map_err(|problems| {
            let outcome =
                if is_from_newer_release(&files) { Outcome::NewerRelease } else { Outcome::Refused };
            ReadError::Failed { outcome, problems: list_problems(&problems, self.language) }
        })?;
        Ok(self.found(submission, notes))
    }

    fn path(&self) -> &Path {
        Path::new(&self.request.path)
    }

    fn found(&self, submission: Submission, notes: Vec<Text>) -> Found {
        let submission = Submission { files: self.submitted.files.clone(), ..submission };
        Found::Submission(Box::new(self.admitted_part(submission)), notes)
    }

    /// Leaves out what the student's own run has observed, if only the replay counts.
    fn admitted_part(&self, mut submission: Submission) -> Submission {
        if self.request.replay_only {
            submission.observed.clear();
        }
        submission
    }

    fn absent_or_invalid(&self, problems: Vec<String>) -> ReadError {
        let outlines = survey(self.path(), &self.request.beside);
        explain_absence(&outlines, self.lab.name()).map_or(ReadError::Invalid(problems), ReadError::Absent)
    }

    fn unreadable(&self, error: &Unreadable) -> ReadError {
        ReadError::Failed { outcome: error.outcome, problems: vec![error.problem.in_language(self.language)] }
    }
}

pub(super) fn localize(texts: &[Text], language: Language) -> Vec<String> {
    texts.iter().map(|text| text.in_language(language)).collect()
}

fn unchanged_handout() -> Text {
    text!("the upload has only the handout of this lab, without any change")
}

/// Explains that a student has submitted a handout or other labs, but not this one. A single file for another lab is more
/// likely the wrong upload, unless it is in that lab's folder.
fn explain_absence(outlines: &[Outline], lab: &str) -> Option<Text> {
    let has_handout =
        outlines.iter().any(|outline| outline.is_handed_out && outline.lab.as_deref() == Some(lab));
    if has_handout && !outlines.iter().any(|outline| outline.is_work_for(lab)) {
        return Some(unchanged_handout());
    }
    // A single outline that may belong to this lab ends the search.
    let other_lab =
        |outline: &Outline| outline.lab.clone().filter(|name| name != lab && outline.folder != lab);
    let labs: BTreeSet<String> = outlines.iter().map(other_lab).collect::<Option<_>>()?;
    let is_in_its_labs_folder = outlines.iter().any(|outline| outline.lab.as_ref() == Some(&outline.folder));
    (labs.len() > 1 || is_in_its_labs_folder).then(|| {
        let labs: Vec<String> = labs.into_iter().collect();
        let mut labs = readable(labs.join(", ").as_ref());
        labs.truncate(labs.floor_char_boundary(PROBLEM_LENGTH_MAX));
        text!("there are only submissions for other labs: {labs}")
    })
}

fn list_problems(problems: &[Diagnostic], language: Language) -> Vec<String> {
    let first = problems.iter().take(PROBLEMS_MAX);
    let mut lines: Vec<String> = first.map(|problem| format_problem(problem, language)).collect();
    if problems.len() > PROBLEMS_MAX {
        let more = problems.len() - PROBLEMS_MAX;
        lines.push(text!("and {more} more").for_language(language).to_owned());
    }
    lines
}

fn format_problem(problem: &Diagnostic, language: Language) -> String {
    let mut text = problem.render_plain(language);
    text.truncate(text.floor_char_boundary(PROBLEM_LENGTH_MAX));
    let plain = |c: char| if c.is_control() && c != '\n' { '\u{fffd}' } else { c };
    text.trim_end().chars().map(plain).collect()
}
