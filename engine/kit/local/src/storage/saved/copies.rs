//! Keeps work in two files. A save succeeds once both have it, and a reader merges them, so a cut or damaged file loses
//! nothing.
//!
//! A writer holds `work.lock`, and first reads whatever has changed since its last save. Readers take no lock, so that a
//! suspended lab cannot block them.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::Path;
use std::time::SystemTime;

use labkit_screen::{Failure, cannot_read, cannot_write, is_disk_full};
use labkit_text::{Text, text};
use labkit_work::{Changes, Work, WorkFile};

use super::SavedWork;
use crate::storage::files::lock;

pub(super) const NAMES: [&str; 2] = ["work.jsonl", "work-copy.jsonl"];

/// Saves work to both files.
pub struct Copies {
    saved: SavedWork,
    work: Work,
    /// The files as the last save has left them. `None` unless that has succeeded.
    stamps: Option<Vec<Stamp>>,
    warnings: Vec<Text>,
}

/// The size of a file and the time of its last change.
#[derive(PartialEq)]
struct Stamp {
    size: u64,
    modified: SystemTime,
}

/// A failure to save work.
#[derive(Debug)]
pub struct StoreError {
    pub failure: Failure,
    pub is_disk_full: bool,
}

/// What one file contains.
struct Content {
    file: WorkFile,
    work: Work,
    /// Whether it has lines that cannot be used.
    is_damaged: bool,
    read_error: Option<io::Error>,
}

impl Copies {
    /// The first save also stores the parts of `work` that the files lack.
    pub fn new(saved: SavedWork, work: Work) -> Copies {
        Copies { saved, work, stamps: None, warnings: Vec::new() }
    }

    /// Adds changes to the work, and returns once they are durable. After an error, the next save includes them.
    pub fn store(&mut self, changes: &Changes) -> Result<(), StoreError> {
        let last_stamps = self.stamps.take();
        let merged = self.work.merge_lines(changes.to_text().as_bytes());
        let merged = merged.map_err(|error| self.saved.failure(&error))?;
        let _lock = self.lock()?;
        let are_files_untouched = last_stamps.is_some() && last_stamps == read_stamps(&self.saved);
        if are_files_untouched {
            for file in files(&self.saved) {
                file.store(&self.work, &merged.changes)
                    .map_err(|error| StoreError::of(&file.path, &error))?;
            }
        } else {
            let contents = merge_files(&self.saved, &mut self.work)?;
            contents.iter().try_for_each(|content| content.complete(&self.work))?;
            // Whoever has read the work has reported the damage from before the first save.
            if last_stamps.is_some() {
                self.warn_about_damage(&contents, &merged.changes);
            }
        }
        self.stamps = read_stamps(&self.saved);
        Ok(())
    }

    /// Makes both files complete.
    pub fn synchronize(&mut self) -> Result<(), StoreError> {
        self.store(&Changes::default())
    }

    /// Returns a warning for each file that was damaged between two saves.
    pub fn take_warnings(&mut self) -> Vec<Text> {
        std::mem::take(&mut self.warnings)
    }

    /// Warns about each file that is damaged, or that lacks more than the `new` changes.
    fn warn_about_damage(&mut self, contents: &[Content], new: &Changes) {
        for content in contents {
            let missing = self.work.missing_from(&content.work);
            if content.is_damaged || missing.0.keys().any(|key| !new.0.contains_key(key)) {
                self.warnings.push(content.recovered_warning());
            }
        }
    }

    fn lock(&self) -> Result<File, StoreError> {
        let locked = self.saved.create_folder().and_then(|()| lock(&self.saved.folder.join("work.lock")));
        locked.map_err(|error| StoreError::of(&self.saved.work_file(), &error))
    }
}

impl Content {
    /// Adds the lines that the file lacks. A damaged file is kept under another name.
    fn complete(&self, work: &Work) -> Result<(), StoreError> {
        if let Some(error) = &self.read_error {
            return Err(cannot_read(&self.file.path, error).into());
        }
        let written = if self.is_damaged {
            self.file.rewrite(work)
        } else {
            self.file.store(work, &work.missing_from(&self.work))
        };
        written.map_err(|error| StoreError::of(&self.file.path, &error))
    }

    /// Whether the file has the whole work, and nothing else.
    fn is_intact(&self, whole: &Work) -> bool {
        let is_empty = self.work.bytes() == 0 && self.file.path.exists();
        !self.is_damaged && !is_empty && whole.missing_from(&self.work).is_empty()
    }

    fn recovered_warning(&self) -> Text {
        let file = self.file.path.display();
        text!("{file} was incomplete or damaged. labkit has used another copy, and no saved work is lost")
    }
}

impl StoreError {
    fn of(path: &Path, error: &io::Error) -> StoreError {
        StoreError { failure: cannot_write(path, error), is_disk_full: is_disk_full(error) }
    }
}

impl From<Failure> for StoreError {
    fn from(failure: Failure) -> StoreError {
        StoreError { failure, is_disk_full: false }
    }
}

/// Returns the work in both files, and warnings about their damage.
pub(super) fn read(saved: &SavedWork) -> Result<(Work, Vec<Text>), Failure> {
    let mut work = Work::new(&saved.lab);
    let contents = merge_files(saved, &mut work)?;
    let mut warnings = Vec::new();
    for content in &contents {
        if let Some(error) = &content.read_error {
            warnings.push(cannot_read(&content.file.path, error).message);
        }
    }
    let faulty: Vec<_> = contents.iter().filter(|content| !content.is_intact(&work)).collect();
    match faulty.as_slice() {
        [] => {}
        [content] if work.bytes() > 0 => warnings.push(content.recovered_warning()),
        _ => warnings.push(text!(
            "both copies of your work in {folder} are damaged. labkit uses the parts that it can read; run labkit history to see them",
            folder = saved.folder.display()
        )),
    }
    Ok((work, warnings))
}

/// The time of the last save. `None` if the folder has no copy.
pub(super) fn modified(saved: &SavedWork) -> Option<SystemTime> {
    files(saved).iter().filter_map(|file| fs::metadata(&file.path).ok()?.modified().ok()).max()
}

fn files(saved: &SavedWork) -> [WorkFile; 2] {
    NAMES.map(|name| WorkFile { path: saved.folder.join(name) })
}

fn read_stamps(saved: &SavedWork) -> Option<Vec<Stamp>> {
    let stamp = |file: &WorkFile| {
        let metadata = fs::metadata(&file.path).ok()?;
        Some(Stamp { size: metadata.len(), modified: metadata.modified().ok()? })
    };
    files(saved).iter().map(stamp).collect()
}

/// Merges both files into `whole`, and returns what each contains on its own.
fn merge_files(saved: &SavedWork, whole: &mut Work) -> Result<Vec<Content>, Failure> {
    let mut contents = Vec::new();
    let mut damaged_lines = Vec::new();
    for file in files(saved) {
        let lines = read_lines(&file.path);
        let readable = lines.as_deref().unwrap_or_default();
        let mut work = Work::new(&saved.lab);
        let merged = work.merge_lines(readable).map_err(|error| saved.failure(&error))?;
        whole.merge(&work).map_err(|error| saved.failure(&error))?;
        let is_damaged = merged.damaged + merged.orphans > 0;
        if is_damaged {
            damaged_lines.extend_from_slice(readable);
            damaged_lines.push(b'\n');
        }
        contents.push(Content { file, work, is_damaged, read_error: lines.err() });
    }
    // An entry may have lost its parent in one file, and be lost itself in the other.
    whole.merge_lines(&damaged_lines).map_err(|error| saved.failure(&error))?;
    Ok(contents)
}

/// Reads a file up to the size that it has now. A missing file is empty.
fn read_lines(path: &Path) -> io::Result<Vec<u8>> {
    let file = match File::open(path) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(Vec::new());
        }
        file => file?,
    };
    let size = file.metadata()?.len();
    let mut lines = Vec::new();
    file.take(size).read_to_end(&mut lines)?;
    Ok(lines)
}
