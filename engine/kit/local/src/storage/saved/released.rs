//! Imports the journals and snapshots of release 0.1.0. They stay where they are, because that release may still be in use.
//!
//! It keeps the current journal in `now.json`, or in `new.json` and `before.json` during a write, and earlier attempts in
//! `previous.json` to `previous-5.json`. `imported.json` lists the contents that have been imported.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use labkit_commands::student::is_same_id;
use labkit_screen::{Failure, cannot_read};
use labkit_sim::seed::fnv1a;
use labkit_text::text;
use labkit_work::{EndReason, Journal, JournalHeader, Origin, Placement, Release, WorkError};
use serde::{Deserialize, Serialize};

use super::student::{CLAIM, kept_apart};
use super::{Loaded, SavedWork, names_in};

/// The versions of the current journal, and the earlier attempts. Both have the latest first.
pub(super) const CURRENT: [&str; 3] = ["now", "new", "before"];
pub(super) const ARCHIVED: [&str; 5] = ["previous", "previous-2", "previous-3", "previous-4", "previous-5"];

const IMPORTED: &str = "imported";

/// The digests of the journals that need not be read again.
#[derive(Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Imported(BTreeSet<u64>);

struct JournalFile {
    name: &'static str,
    path: PathBuf,
    content: Vec<u8>,
}

/// What release 0.1.0 has recorded about the class server.
#[derive(Deserialize)]
struct ClassRecord {
    student: String,
    /// The dates of the journals that were sent, or that were there when this student joined after another one.
    settled: Vec<Timestamp>,
}

impl Imported {
    /// Call this once the work is stored.
    pub fn store(&self, saved: &SavedWork) {
        saved.store_value(IMPORTED, self);
    }
}

/// Adds the files that have not been imported yet. Returns the digests to store afterwards, or `None` if nothing is new.
pub(super) fn import(saved: &SavedWork, loaded: &mut Loaded) -> Result<Option<Imported>, Failure> {
    let last_saved_at = loaded.latest().map(|latest| latest.at);
    let is_first_import = last_saved_at.is_none();
    // If the work is lost, the digests no longer say what it contains.
    let known: Imported =
        if is_first_import { Imported::default() } else { saved.load_value(IMPORTED).unwrap_or_default() };
    let mut files = read_files(saved, loaded);
    let present = Imported(files.iter().map(|file| fnv1a(&file.content)).collect());
    files.retain(|file| !known.0.contains(&fnv1a(&file.content)));
    if files.is_empty() {
        return Ok(None);
    }
    let mut has_other_student = false;
    for (path, journal) in parse_files(files, loaded)? {
        if let Some(id) = other_student(saved, &journal.header) {
            loaded.warnings.push(kept_apart(&saved.lab, id, &path));
            has_other_student = true;
        } else if let Err(error) = add_journal(loaded, journal, last_saved_at) {
            warn_unreadable(loaded, &path, &error);
        }
    }
    // A snapshot does not name its student. Those that are taken from now on are in the work already.
    if is_first_import && !has_other_student {
        add_snapshots(saved, loaded);
    }
    Ok(Some(present))
}

/// Adds a journal. It becomes the latest version only if it is newer than the last save of this release.
fn add_journal(
    loaded: &mut Loaded,
    mut journal: Journal,
    last_saved_at: Option<Timestamp>,
) -> Result<(), WorkError> {
    if last_saved_at.is_none_or(|saved_at| saved_at < journal.header.at) {
        return add(loaded, &journal, Placement::Latest);
    }
    journal.header.end = loaded.latest().and_then(|latest| latest.end);
    add(loaded, &journal, Placement::Aside)
}

fn add_snapshots(saved: &SavedWork, loaded: &mut Loaded) {
    for name in names_in(&saved.snapshots).iter().filter(|name| name.ends_with(".json")) {
        let path = saved.snapshots.join(name);
        if let Err(error) = add_snapshot(loaded, &path) {
            warn_unreadable(loaded, &path, &error);
        }
    }
}

/// Returns the journals, the latest first.
fn read_files(saved: &SavedWork, loaded: &mut Loaded) -> Vec<JournalFile> {
    let mut files = Vec::new();
    for name in CURRENT.into_iter().chain(ARCHIVED) {
        let path = saved.file(name);
        match fs::read(&path) {
            Ok(content) => files.push(JournalFile { name, path, content }),
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {}
            Err(error) => loaded.warnings.push(cannot_read(&path, &error).message),
        }
    }
    files
}

/// Returns the earlier attempts, the oldest first, and then the latest readable version of the current journal.
fn parse_files(files: Vec<JournalFile>, loaded: &mut Loaded) -> Result<Vec<(PathBuf, Journal)>, Failure> {
    let mut journals = Vec::new();
    for JournalFile { name, path, content } in files {
        Release::check_file(&content)
            .map_err(|newer| Failure::newer_release(&path.to_string_lossy(), &newer))?;
        let is_archived = ARCHIVED.contains(&name);
        // The versions of the current journal come first, and one readable version is enough.
        if !is_archived && !journals.is_empty() {
            continue;
        }
        match serde_json::from_slice::<Journal>(&content) {
            Ok(mut journal) => {
                if is_archived {
                    journal.header.end = Some(EndReason::Stopped);
                }
                journals.push((path, journal));
            }
            Err(error) => warn_unreadable(loaded, &path, &error.into()),
        }
    }
    journals.reverse();
    Ok(journals)
}

/// Returns the ID in a journal of somebody who had joined the class on this computer before the folder's student.
fn other_student<'a>(saved: &SavedWork, header: &'a JournalHeader) -> Option<&'a str> {
    let record: ClassRecord = saved.load_value(CLAIM)?;
    let id = header.student.as_deref()?;
    (record.settled.contains(&header.at) && !is_same_id(id, &record.student)).then_some(id)
}

/// Adds a snapshot to the history, with the date of its file. It never counts as newer than the latest version.
fn add_snapshot(loaded: &mut Loaded, path: &Path) -> Result<(), WorkError> {
    let Some(latest) = loaded.latest() else { return Ok(()) };
    let content = fs::read(path).map_err(serde_json::Error::io)?;
    Release::check_file(&content).map_err(WorkError::Newer)?;
    let modified = fs::metadata(path).and_then(|file| file.modified()).ok();
    let taken = modified.and_then(|time| Timestamp::try_from(time).ok());
    let header = JournalHeader {
        at: taken.map_or(latest.at, |taken| taken.min(latest.at)),
        lab_argument: latest.lab_argument,
        end: latest.end,
        ..JournalHeader::default()
    };
    let journal = Journal { header, snapshot: serde_json::from_slice(&content)?, files: loaded.work.files() };
    add(loaded, &journal, Placement::Aside)
}

fn add(loaded: &mut Loaded, journal: &Journal, placement: Placement) -> Result<(), WorkError> {
    let origin = Origin { computer: &loaded.computer, placement, receipt: None };
    loaded.work.import(journal, origin).map(drop)
}

fn warn_unreadable(loaded: &mut Loaded, path: &Path, error: &WorkError) {
    let reason = error.message(path.display().to_string());
    loaded.warnings.push(text!("a file with earlier work is left out of the history: {reason}"));
}
