//! Reads work with a history, and turns one of its versions into a submission.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use labkit_course::{LabFolder, MemoryFiles, Submission};
use labkit_handout::practice_lab;
use labkit_live::grading_digest;
use labkit_live::session::load_submission;
use labkit_notation::document::decode_leniently;
use labkit_replay::{GradeOptions, written_answers};
use labkit_reports::report::{Outcome, Report};
use labkit_screen::Failure;
use labkit_submissions::file_tree::{FileTree, Location};
use labkit_submissions::kept::{Kept, KeptFile};
use labkit_submissions::{RECORDS_START, SubmissionFiles};
use labkit_text::{Language, Text, text};
use labkit_work::{
    Candidate, Choice, EntryId, FILE_BYTES_MAX, FieldValues, Policy, RawSnapshot, Replay, Version, Work,
    WorkError,
};
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::History;
use crate::class_work;
use crate::terms::Terms;

const SUBMISSION: &str = "submission.yaml";
/// The name of a class's work in the kept copy.
const KEPT_WORK: &str = "work.jsonl";

/// A student's work, with warnings about its damaged parts.
pub struct SavedWork {
    work: Work,
    damage: Vec<Text>,
}

/// Why work cannot be graded.
pub struct Unreadable {
    pub outcome: Outcome,
    pub problem: Text,
}

/// The one field of an exported file that tells whether it has a history.
#[derive(Deserialize)]
struct Export {
    history: Option<IgnoredAny>,
}

impl From<WorkError> for Unreadable {
    fn from(error: WorkError) -> Unreadable {
        let outcome = match error {
            WorkError::Newer(_) => Outcome::NewerRelease,
            WorkError::TooLarge => Outcome::OverLimit,
            // The class server has pruned the entry since the work was first read.
            WorkError::UnknownEntry(_) => Outcome::Unreadable,
            WorkError::Malformed(_) | WorkError::OtherLab { .. } => Outcome::Refused,
        };
        Unreadable { outcome, problem: error.message(text!("the submission")) }
    }
}

impl Unreadable {
    fn of_path(path: &Path, error: &io::Error) -> Unreadable {
        let problem =
            text!("cannot read {path}: {reason}", path = path.display(), reason = Text::of_io_error(error));
        Unreadable { outcome: Outcome::Unreadable, problem }
    }
}

impl SavedWork {
    /// Reads the work in the folder of a student, or merges that in the folders of a team.
    pub fn of_class(folders: &[PathBuf], lab: &str) -> Result<SavedWork, Unreadable> {
        let mut saved = SavedWork { work: Work::new(lab), damage: Vec::new() };
        for folder in folders {
            let read = class_work::read(folder, lab).map_err(|error| Unreadable::of_path(folder, &error))?;
            saved.work.merge(&read.work)?;
            saved.damage.extend(read.damage);
        }
        if saved.work.latest().is_none() && !saved.damage.is_empty() {
            return Err(Unreadable {
                outcome: Outcome::Unreadable,
                problem: Text::joined(&saved.damage, "; "),
            });
        }
        Ok(saved)
    }

    /// Reads the result of [`SavedWork::to_kept`]. Returns `None` for any other copy, which is read like an upload.
    pub fn of_kept(zip: &Path, lab: &str) -> Result<Option<SavedWork>, Unreadable> {
        let Ok(Location { tree, inside: file, .. }) = FileTree::locate(&zip.join(KEPT_WORK)) else {
            return Ok(None);
        };
        let lines =
            tree.read(&file, FILE_BYTES_MAX as u64).map_err(|error| Unreadable::of_path(zip, &error))?;
        let mut work = Work::new(lab);
        work.merge_lines(&lines)?;
        Ok(Some(SavedWork { work, damage: Vec::new() }))
    }

    /// Returns a copy with the receipts. Damaged work has none, because its copy would look complete.
    pub fn to_kept(&self) -> Option<Kept> {
        if !self.damage.is_empty() {
            return None;
        }
        let content = self.work.lines().to_text().into_bytes();
        Some(Kept::of_file(KEPT_WORK, KeptFile { path: PathBuf::new(), content }))
    }

    /// Reads the history in a file that a student has exported. Returns `None` unless it has one for this lab. Its
    /// receipts are ignored.
    pub fn of_export(file: &[u8], lab: &str) -> Result<Option<SavedWork>, Unreadable> {
        let Ok(text) = decode_leniently(SUBMISSION, file) else { return Ok(None) };
        let has_history = file.starts_with(RECORDS_START)
            || serde_json::from_str(&text).is_ok_and(|export: Export| export.history.is_some());
        if !has_history {
            return Ok(None);
        }
        let parsed = Work::parse(text.as_bytes())?;
        if parsed.work.lab() != lab {
            return Ok(None);
        }
        let mut damage = Vec::new();
        let count = parsed.lost;
        if count > 0 {
            damage.push(text!("some records of the history ({count}) are damaged, and were not graded"));
        }
        Ok(Some(SavedWork { work: parsed.work, damage }))
    }

    /// Returns the versions that may count. Work may have been done with the lab itself or with its handout, whose
    /// answers are obfuscated, so the digests of both are current.
    fn candidates(&self, folder: &LabFolder) -> Vec<Candidate> {
        let mut digests = vec![grading_digest(&folder.lab)];
        digests.extend(practice_lab(folder).as_ref().map(grading_digest));
        self.work.candidates_for(&digests)
    }

    /// Summarizes the versions, so that the grader can choose which to replay.
    pub fn history(&self, folder: &LabFolder, language: Language) -> Result<History, Unreadable> {
        let lab = &folder.lab;
        let mut written = FieldValues::default();
        if lab.instructor_points() > 0 {
            written = self.work.field("answers")?.map(|answers| written_answers(lab, &answers));
        }
        Ok(History {
            candidates: self.candidates(folder),
            points_max: lab.points_max(),
            points_withheld: lab.points_withheld(),
            written,
            seeds: self.work.field::<u64>("chance")?.into_values().into_iter().collect(),
            damage: self.damage.iter().map(|damage| damage.in_language(language)).collect(),
        })
    }

    /// Like [`SavedWork::files_of`], for the version that a stored grade names.
    pub fn files_of_entry(&self, lab: &LabFolder, entry: EntryId) -> Option<MemoryFiles> {
        let candidate =
            self.candidates(lab).into_iter().rfind(|candidate| candidate.version.entry == entry)?;
        self.files_of(candidate.version).ok()
    }

    /// Returns a folder with one version as its submission.
    pub fn files_of(&self, version: Version) -> Result<MemoryFiles, Unreadable> {
        let mut journal = self.work.journal::<RawSnapshot>(version)?;
        journal.files.0.clear();
        Ok(MemoryFiles([(SUBMISSION.to_owned(), journal.to_json().into_bytes())].into()))
    }
}

/// Returns a folder with the version of an export that `labkit grade` would count, and the copy of that export. Returns
/// `None` if the files have no readable history. `replay` grades one version.
pub fn counted_version(
    files: &SubmissionFiles,
    lab: &LabFolder,
    replay: impl Fn(&Submission, &GradeOptions) -> Result<Report, Failure>,
) -> Result<Option<(MemoryFiles, Kept)>, Failure> {
    let Some(file) = files.read_export() else { return Ok(None) };
    let Ok(Some(saved)) = SavedWork::of_export(&file.content, lab.name()) else { return Ok(None) };
    let candidates = saved.candidates(lab);
    let policy = Policy {
        points_withheld: lab.lab.points_withheld(),
        ..Policy::without_deadline(Terms::default().is_exam(&candidates), lab.lab.points_max())
    };
    let mut replays = BTreeMap::new();
    let counted = loop {
        match labkit_work::choose(&candidates, &policy, &replays) {
            Choice::Replay(candidate) => {
                let Ok(files) = saved.files_of(candidate.version) else { return Ok(None) };
                replays.insert(candidate.version, Replay::Points(points_as_played(&files, lab, &replay)?));
            }
            Choice::Open(candidate) => break Some(candidate.version),
            Choice::Decided(decision) => break decision.counted.map(|counted| counted.candidate.version),
        }
    };
    let version = counted.and_then(|version| saved.files_of(version).ok());
    Ok(version.map(|files| (files, Kept::of_file(SUBMISSION, file))))
}

/// Replays a version with the variants that the student worked on, and returns its points. An invalid one has none.
fn points_as_played(
    files: &MemoryFiles,
    lab: &LabFolder,
    replay: impl Fn(&Submission, &GradeOptions) -> Result<Report, Failure>,
) -> Result<u32, Failure> {
    let Ok(submission) = load_submission(files, "", &lab.lab) else { return Ok(0) };
    let mut options = GradeOptions { skips_timeline: true, ..GradeOptions::default() };
    if let Some(played) = &submission.played {
        options.seed = played.seed(lab.name());
    }
    Ok(replay(&submission, &options)?.points)
}
