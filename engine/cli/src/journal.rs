//! Keeps the journal of a running lab on disk, so that `labkit start` can continue the lab after its process has ended
//! for any reason. Each lab has these files in the student's data folder:
//!
//! - `now.json`: the current journal; `before.json`: the version before it; `new.json`: a version that is being
//!   written.
//! - `previous.json`, `previous-2.json` and so on: journals of labs that were stopped or restarted, the latest first.
//! - `damaged.json`: a journal that could not be read.
//! - `reserve`: disk space for the last journal of a running lab, in case the disk fills up.
//! - `ports.json`, `secret.json` and `kubeconfig.json`: values that keep the student's clients working after a restart.
//!
//! A file is written and synced under another name, then renamed. Only the process that runs the lab writes journals.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, BufWriter, ErrorKind, Read, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use labkit_lab::{LabFolder, Language, text};
use labkit_live::Failure;
use labkit_live::journal::{Journal, JournalHeader, Work};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};

use crate::files::check_release;
use crate::state::State;

/// Number of archived journals per lab.
const PREVIOUS_MAX: usize = 5;

/// Space that is reserved in addition to the size of the current journal, in bytes.
const RESERVE_EXTRA: u64 = 128 * 1024;

/// Maximum lab time after the last step that is replayed.
const TAIL_MAX_MS: u64 = 30 * 60 * 1000;

/// The header and the counts of a journal, read without parsing the whole snapshot.
#[derive(Debug, Clone, PartialEq)]
pub struct JournalSummary {
    pub file: PathBuf,
    pub header: JournalHeader,
    /// The points of the tasks that have ended.
    pub points: u32,
    /// Age of the lab, in lab time.
    pub at_ms: u64,
    /// Age of the lab at its last step or at the start of its last task.
    last_change_ms: u64,
    /// Number of the current task, from 1.
    pub task: usize,
    pub steps: usize,
    pub answers: usize,
    hints: usize,
    /// Whether the workstation's home folder has files.
    has_files: bool,
    /// Whether the current journal is damaged and this is the version before it.
    pub is_fallback: bool,
}

/// The journal of a lab that does not run.
#[derive(Debug, Clone, PartialEq)]
pub enum CurrentJournal {
    Missing,
    Readable(JournalSummary),
    /// Neither the current journal nor the version before it can be read.
    Damaged(PathBuf),
}

/// The parts of a snapshot that [`JournalSummary`] needs.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct SnapshotOutline {
    done: BTreeMap<String, Vec<Check>>,
    at_ms: u64,
    tasks: Vec<u64>,
    steps: Vec<Step>,
    answers: BTreeMap<String, IgnoredAny>,
    hints: Vec<IgnoredAny>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Step {
    at_ms: u64,
}

#[derive(Debug, Deserialize)]
struct Check {
    points: u32,
}

/// The saved work of one lab in one course. Its folders may not exist.
#[derive(Debug, Clone)]
pub struct Journals {
    pub name: String,
    pub folder: PathBuf,
    pub snapshots: PathBuf,
}

impl JournalSummary {
    /// Whether the student has done anything in the lab.
    pub fn has_progress(&self) -> bool {
        self.task > 1 || self.has_files || self.steps + self.answers + self.hints > 0
    }

    /// Returns the lab time at which the lab continues. A long time without steps is not replayed in full: after
    /// [`TAIL_MAX_MS`], scheduled faults and their consequences are over in every lab.
    pub fn resume_at_ms(&self) -> u64 {
        self.at_ms.min(self.last_change_ms + TAIL_MAX_MS)
    }

    /// Whether the journal can continue with the lab's current files.
    pub fn is_compatible_with(&self, lab: &LabFolder) -> bool {
        fs::read(&self.file).is_ok_and(|bytes| Work::parse("", &bytes, lab).is_ok())
    }

    pub fn read(&self) -> Option<Journal> {
        serde_json::from_slice(&fs::read(&self.file).ok()?).ok()
    }
}

impl Journals {
    /// `name` is one that [`crate::work_folder`] has given.
    pub fn at(state: &State, name: &str) -> Journals {
        let (folder, snapshots) = (state.journals().join(name), state.snapshots().join(name));
        Journals { name: name.to_owned(), folder, snapshots }
    }

    /// The paths for archived journals, the latest first.
    pub fn archives(&self) -> impl Iterator<Item = PathBuf> {
        (1..=PREVIOUS_MAX).map(|number| self.file(&archive_name(number)))
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.folder.join(name).with_extension("json")
    }

    /// Fails if a journal is from a newer release. Starting the lab would replace it, or rotate it out of the archive.
    pub fn check_release(&self) -> Result<(), Failure> {
        let current = ["now", "new", "before"].map(|name| self.file(name));
        current.into_iter().chain(self.archives()).try_for_each(|file| check_release(&file))
    }

    /// Writes the current journal, and keeps the version before it.
    pub fn write(&self, journal: &Journal) -> io::Result<()> {
        if journal.header.end.is_some() {
            let _ = fs::remove_file(self.folder.join("reserve"));
        }
        write_synced(&self.file("new"), journal)?;
        rename_if_there(&self.file("now"), &self.file("before"))?;
        fs::rename(self.file("new"), self.file("now"))?;
        if journal.header.end.is_none() {
            // The journal is saved even if there is no space for a reserve.
            let _ = self.grow_reserve();
        }
        File::open(&self.folder)?.sync_all()
    }

    fn grow_reserve(&self) -> io::Result<()> {
        let mut reserve =
            OpenOptions::new().append(true).create(true).mode(0o600).open(self.folder.join("reserve"))?;
        let wanted = (fs::metadata(self.file("now"))?.len() + RESERVE_EXTRA).next_multiple_of(RESERVE_EXTRA);
        let missing = wanted.saturating_sub(reserve.metadata()?.len());
        io::copy(&mut io::repeat(b'\n').take(missing), &mut reserve).map(drop)
    }

    /// Finds the latest readable journal. While the lab runs, it may not have the latest steps.
    pub fn current(&self) -> CurrentJournal {
        // A power failure between the renames leaves no `now`. `new` is complete then.
        let files = ["now", "new", "before"].map(|name| self.file(name));
        let is_fallback = files[0].exists();
        if let Ok(found) = read_summary(&files[0]) {
            return CurrentJournal::Readable(found);
        }
        if let Some(found) = files[1..].iter().find_map(|file| read_summary(file).ok()) {
            return CurrentJournal::Readable(JournalSummary { is_fallback, ..found });
        }
        match [&files[0], &files[2]].into_iter().find(|file| file.exists()) {
            Some(damaged) => CurrentJournal::Damaged(damaged.clone()),
            None => CurrentJournal::Missing,
        }
    }

    /// Renames a damaged current journal, so that the next write does not overwrite it.
    pub fn set_aside_damaged(&self) -> io::Result<()> {
        rename_if_there(&self.file("now"), &self.file("damaged"))
    }

    /// Returns the latest archived journal.
    pub fn previous(&self) -> Option<JournalSummary> {
        read_summary(&self.file("previous")).ok()
    }

    /// Returns the archived journals with the names that `labkit restore` takes, latest first.
    pub fn all_previous(&self) -> Vec<(String, JournalSummary)> {
        let names = (1..=PREVIOUS_MAX).map(archive_name);
        names.filter_map(|name| read_summary(&self.file(&name)).ok().map(|found| (name, found))).collect()
    }

    /// Returns all journals in which the student has done something, the oldest first.
    pub fn versions(&self) -> Vec<JournalSummary> {
        let mut all: Vec<_> = self.all_previous().into_iter().rev().map(|(_, found)| found).collect();
        match self.current() {
            CurrentJournal::Readable(found) if found.has_progress() => all.push(found),
            _ => {}
        }
        all
    }

    /// Archives the current journal as `previous`. A journal without any steps is deleted. A damaged one is renamed.
    fn archive(&self) -> io::Result<()> {
        match self.current() {
            CurrentJournal::Missing => return Ok(()),
            CurrentJournal::Damaged(file) => fs::rename(file, self.file("damaged"))?,
            CurrentJournal::Readable(found) if found.has_progress() => {
                for number in (1..PREVIOUS_MAX).rev() {
                    rename_if_there(
                        &self.file(&archive_name(number)),
                        &self.file(&archive_name(number + 1)),
                    )?;
                }
                fs::rename(&found.file, self.file("previous"))?;
            }
            CurrentJournal::Readable(_) => {}
        }
        for name in ["now", "before", "new"] {
            let _ = fs::remove_file(self.file(name));
        }
        Ok(())
    }

    /// Archives the current journal. Errors are only logged, because the lab must start or end in any case.
    pub fn archive_or_log(&self, language: Language) {
        if let Err(error) = self.archive() {
            crate::terminal::print_error(
                text!("cannot archive the previous journal: {error}").for_language(language),
            );
        }
    }

    /// Reads a small value that is stored for the lab across restarts.
    pub fn load_value<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        serde_json::from_slice(&fs::read(self.file(name)).ok()?).ok()
    }

    /// Stores such a value. Errors are ignored, because the value is only a convenience.
    pub fn store_value(&self, name: &str, what: &impl Serialize) {
        let fresh = self.file(&format!("{name}-new"));
        let _ = write_synced(&fresh, what).and_then(|()| fs::rename(&fresh, self.file(name)));
    }
}

/// The name of the value with the latest attempt at an exam.
pub fn attempts_name(lab: &LabFolder) -> String {
    format!("exam-{:016x}", lab.digest())
}

/// `previous`, `previous-2`, `previous-3`
fn archive_name(number: usize) -> String {
    if number == 1 { "previous".to_owned() } else { format!("previous-{number}") }
}

fn read_summary(file: &Path) -> io::Result<JournalSummary> {
    let Journal { header, snapshot, files }: Journal<SnapshotOutline> =
        serde_json::from_slice(&fs::read(file)?)?;
    let moments = snapshot.tasks.iter().copied().chain(snapshot.steps.iter().map(|step| step.at_ms));
    Ok(JournalSummary {
        last_change_ms: moments.max().unwrap_or(0),
        file: file.to_owned(),
        header,
        points: snapshot.done.values().flatten().fold(0, |sum, check| check.points.saturating_add(sum)),
        at_ms: snapshot.at_ms,
        task: snapshot.tasks.len().max(1),
        steps: snapshot.steps.len(),
        answers: snapshot.answers.len(),
        hints: snapshot.hints.len(),
        has_files: files.has_own_files(),
        is_fallback: false,
    })
}

fn write_synced(path: &Path, value: &impl Serialize) -> io::Result<()> {
    if let Some(folder) = path.parent() {
        DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    }
    let file = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(path)?;
    let mut writer = BufWriter::new(file);
    serde_json::to_writer(&mut writer, value)?;
    writer.flush()?;
    writer.get_ref().sync_all()
}

pub fn rename_if_there(from: &Path, to: &Path) -> io::Result<()> {
    match fs::rename(from, to) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates a journal with a number of answers.
    fn journal(answers: usize) -> Journal {
        let answers: BTreeMap<String, usize> = (0..answers).map(|n| (format!("q{n}"), n)).collect();
        let snapshot = serde_json::json!({
            "lab": "tiny", "digest": 1, "seed": 1, "atMs": 5000, "tasks": [0], "steps": [], "answers": answers,
            "done": {}, "failed": [], "hints": [], "faults": 0,
        });
        let header = JournalHeader {
            at: jiff::Timestamp::UNIX_EPOCH,
            grading_digest: 2,
            lab_argument: "./tiny".to_owned(),
            student: None,
            end: None,
            secret: None,
        };
        Journal { header, snapshot: serde_json::from_value(snapshot).unwrap(), files: Default::default() }
    }

    fn journals() -> (tempfile::TempDir, Journals) {
        let folder = tempfile::tempdir().unwrap();
        let journals = Journals {
            name: "tiny".to_owned(),
            folder: folder.path().join("tiny"),
            snapshots: PathBuf::new(),
        };
        (folder, journals)
    }

    #[track_caller]
    fn answers(journal: CurrentJournal) -> usize {
        let CurrentJournal::Readable(found) = journal else { panic!("{journal:?}") };
        found.answers
    }

    #[test]
    fn a_damaged_journal_loses_at_most_one_write() {
        let (_folder, journals) = journals();
        assert_eq!(journals.current(), CurrentJournal::Missing);
        journals.write(&journal(1)).unwrap();
        journals.write(&journal(2)).unwrap();
        assert_eq!(answers(journals.current()), 2);
        // A truncated file, and a missing one after a power failure between two renames.
        fs::write(journals.file("now"), b"{\"kept\": {\"at\"").unwrap();
        assert!(matches!(
            journals.current(),
            CurrentJournal::Readable(JournalSummary { answers: 1, is_fallback: true, .. })
        ));
        fs::remove_file(journals.file("now")).unwrap();
        assert!(matches!(
            journals.current(),
            CurrentJournal::Readable(JournalSummary { answers: 1, is_fallback: false, .. })
        ));
        write_synced(&journals.file("new"), &journal(3)).unwrap();
        assert_eq!(answers(journals.current()), 3);
    }

    #[test]
    fn a_long_time_without_steps_is_not_replayed() {
        let (_folder, journals) = journals();
        for (at_ms, expected) in [(5000, 5000), (12 * 3_600_000, 1_800_000)] {
            let mut journal = journal(1);
            journal.snapshot.at_ms = at_ms;
            journals.write(&journal).unwrap();
            let CurrentJournal::Readable(found) = journals.current() else { panic!("it is there") };
            assert_eq!(found.resume_at_ms(), expected);
        }
    }

    #[test]
    fn journals_are_archived_in_order_and_damaged_ones_are_kept() {
        let (_folder, journals) = journals();
        for count in [1, 0, 2, 3, 4, 5, 6] {
            journals.write(&journal(count)).unwrap();
            journals.archive().unwrap();
            assert_eq!(journals.current(), CurrentJournal::Missing);
        }
        let kept = journals.all_previous().into_iter().map(|(name, found)| (name, found.answers));
        let expected = [("previous", 6), ("previous-2", 5), ("previous-3", 4), ("previous-4", 3)];
        let mut expected: Vec<(String, usize)> = expected.map(|(name, n)| (name.to_owned(), n)).into();
        expected.push(("previous-5".to_owned(), 2));
        assert_eq!(kept.collect::<Vec<_>>(), expected);

        fs::write(journals.file("now"), "not json").unwrap();
        journals.archive().unwrap();
        assert_eq!(fs::read(journals.file("damaged")).unwrap(), b"not json");
        assert_eq!((journals.current(), journals.previous().unwrap().answers), (CurrentJournal::Missing, 6));
    }
}
