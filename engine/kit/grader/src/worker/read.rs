//! Finds a student's submission, in any of the accepted formats.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use labkit_course::{Files, LabFolder, MemoryFiles, Submission};
use labkit_live::session::{load_submission, newer_release_of};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::decode;
use labkit_reports::report::Outcome;
use labkit_submissions::SubmissionFiles;
use labkit_submissions::commands::find_command;
use labkit_submissions::kept::{Kept, KeptFile};
use labkit_submissions::manifests::FoundHomework;
use labkit_submissions::printable::readable;
use labkit_submissions::sources::{find_sources, student_programs};
use labkit_submissions::survey::{Outline, survey};
use labkit_text::{Language, Text, text};

use crate::class::Form;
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
    pub lab: &'a LabFolder,
    pub request: &'a GradeRequest,
    pub language: Language,
    /// Gets a copy of the files as soon as they are found, so that the copy survives a crash.
    pub keep_files: fn(Kept),
}

impl Reader<'_> {
    pub fn read(&self) -> Result<Found, ReadError> {
        if self.request.form == Form::ManifestsBesideSubmission {
            let found = FoundHomework::find_beside_submission(self.path(), &self.request.beside, self.lab);
            return self.use_homework(found.ok_or(ReadError::Absent(Text::default()))?);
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
        Ok(self.admitted_part(Submission { answers, script: None, ..produced }))
    }

    /// Tries each form in turn. The first one that the files have decides.
    fn read_any_form(&self) -> Result<Found, ReadError> {
        for read_form in [Self::read_class_work, Self::read_command, Self::read_sources, Self::read_homework]
        {
            if let Some(found) = read_form(self)? {
                return Ok(found);
            }
        }
        self.read_submission_file()
    }

    fn read_class_work(&self) -> Result<Option<Found>, ReadError> {
        let work = match &self.request.origin {
            Origin::Upload => Ok(None),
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
            (self.keep_files)(kept);
        }
        self.read_version(&work, Vec::new()).map(Some)
    }

    fn read_command(&self) -> Result<Option<Found>, ReadError> {
        let Some(found) = find_command(self.path(), &self.request.beside, self.lab) else { return Ok(None) };
        let found = found.map_err(|problem| self.invalid(&problem))?;
        let kept = found.files.iter().map(|(path, text)| {
            let file = KeptFile { path: path.into(), content: text.clone().into_bytes() };
            (path.clone(), file)
        });
        (self.keep_files)(Kept::of(&kept.collect()));
        let notes = localize(&found.notes, self.language);
        let work = CommandWork { program: found.program, run: found.command.run, files: found.files, notes };
        Ok(Some(Found::Command(Box::new(work))))
    }

    fn read_sources(&self) -> Result<Option<Found>, ReadError> {
        let Some(found) = find_sources(self.path(), &self.request.beside, self.lab) else { return Ok(None) };
        let (submission, notes) = found.map_err(|problem| self.invalid(&problem))?;
        let file = KeptFile { path: PathBuf::new(), content: submission.to_yaml().into_bytes() };
        let mut kept = Kept::of_file(SUBMISSION_FILE, file);
        kept.paths = student_programs(self.lab).iter().map(|name| format!("*{name}.js")).collect();
        (self.keep_files)(kept);
        Ok(Some(self.found(submission, notes)))
    }

    fn read_homework(&self) -> Result<Option<Found>, ReadError> {
        let found = FoundHomework::find(self.path(), &self.request.beside, self.lab);
        found.map(|found| self.use_homework(found)).transpose()
    }

    fn use_homework(&self, found: FoundHomework) -> Result<Found, ReadError> {
        let notes = found.notes();
        (self.keep_files)(found.kept);
        if found.homework.submission.steps.is_empty() {
            return Err(ReadError::Invalid(localize(&notes, self.language)));
        }
        Ok(self.found(found.homework.submission, notes))
    }

    /// Reads a `submission.yaml` or an export.
    fn read_submission_file(&self) -> Result<Found, ReadError> {
        let lab = self.lab;
        let mut all = SubmissionFiles::find_all(self.path(), &self.request.beside, lab.name())
            .map_err(|problem| self.absent_or_invalid(vec![problem.in_language(self.language)]))?;
        // A kept copy has only the submission that counts.
        let files = all.swap_remove(self.request.alternative.min(all.len() - 1));
        if let Some(file) = files.read_export()
            && let Some(work) = SavedWork::of_export(&file.content, lab.name()).transpose()
        {
            if self.request.version.is_none() {
                (self.keep_files)(Kept::of_file(SUBMISSION_FILE, file));
            }
            let work = work.map_err(|error| self.unreadable(&error))?;
            return self.read_version(&work, files.notes);
        }
        let submission = load_submission(&files, "", &lab.lab);
        (self.keep_files)(Kept::of(&files.read_files()));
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
        Found::Submission(Box::new(self.admitted_part(submission)), notes)
    }

    /// Leaves out what the student's own run has observed, if only the replay counts.
    fn admitted_part(&self, mut submission: Submission) -> Submission {
        if self.request.replay_only {
            submission.observed.clear();
        }
        submission
    }

    fn invalid(&self, problem: &Text) -> ReadError {
        ReadError::Invalid(vec![problem.in_language(self.language)])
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

fn is_from_newer_release(files: &dyn Files) -> bool {
    let Ok(bytes) = files.read(SUBMISSION_FILE) else { return false };
    decode("", &bytes).is_ok_and(|text| newer_release_of(&text).is_some())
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
