//! Stores a student's work in one lab. Each request reads the work from the disk, merges, and writes what is new. Only a
//! [`Summary`] stays in memory.
//!
//! - `records`: the exchange with pages and terminals.
//! - `summary`: what the pulse and the wall need. `outline`: the parts of a snapshot that it is made from.
//! - `budget`: how much work can be in memory at once.

mod budget;
mod outline;
mod records;
mod summary;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use labkit_checks::Task;
use labkit_grader::class_work::{self, ClassWork};
use labkit_text::{Text, text};
use labkit_work::{Changes, Journal, Version, Work};

use self::budget::Share;
use self::summary::Revision;
use crate::refusal::Refusal;

pub(crate) use self::summary::{GivenAnswer, Summary};

/// The number of revisions that are remembered. A computer with an older one sends all its records.
const REVISIONS_MAX: usize = 32;

/// A student's work in one lab. The caller holds the student's lock, so there is one writer.
pub(crate) struct Store<'a> {
    pub folder: PathBuf,
    pub lab: &'a str,
    pub is_exam: bool,
    pub tasks: &'a [Task],
    pub cache: &'a mut Cache,
    /// Tells the instructor about a damaged file.
    pub warn: Box<dyn Fn(Text) + 'a>,
}

/// What the server remembers about the work between requests.
#[derive(Debug, Default)]
pub(crate) struct Cache {
    /// `None` if there is no work.
    pub summary: Option<Box<Summary>>,
    /// Revisions whose records are all on the disk, the current one last.
    revisions: Vec<Revision>,
    reported_damage: Vec<Text>,
}

/// Work in memory, for the time of one request.
struct OpenWork {
    work: Work,
    needs_rewrite: bool,
    _share: Option<Share>,
}

impl Store<'_> {
    /// Fills the cache from the disk.
    pub fn refresh(&mut self) {
        if let Err(error) = self.open(0) {
            let file = class_work::work_file(&self.folder, self.lab).path;
            (self.warn)(text!(
                "cannot read {name}: {error}",
                name = file.display(),
                error = Text::of_io_error(&error)
            ));
        }
    }

    /// Adds the work of another member, with its times of arrival.
    pub fn absorb(&mut self, other_folder: &Path) -> Result<(), Refusal> {
        let other = class_work::read(other_folder, self.lab)?;
        let mut open = self.open(0)?;
        let changes = open.work.merge(&other.work)?;
        self.commit(&open, &changes)
    }

    /// Returns the latest version as a journal, from which the staff open a copy of the cluster.
    pub fn journal(&mut self) -> Result<String, Refusal> {
        let open = self.open(0)?;
        let latest = latest_version(&open.work, self.is_exam).ok_or_else(Refusal::not_found)?;
        let journal: Journal = open.work.journal(latest)?;
        Ok(journal.to_json())
    }

    fn open(&mut self, body_bytes: usize) -> io::Result<OpenWork> {
        let mut bytes = body_bytes as u64;
        for path in class_work::files(&self.folder, self.lab)? {
            bytes += fs::metadata(path)?.len();
        }
        let share = Share::take(bytes);
        let ClassWork { work, damage, needs_rewrite } = class_work::read(&self.folder, self.lab)?;
        if damage != self.cache.reported_damage {
            damage.iter().cloned().for_each(&self.warn);
            self.cache.reported_damage = damage;
        }
        if Revision::of(&work) != self.cache.revisions.last().copied() {
            // The server has just started, or the files have been cut or replaced.
            self.cache.revisions.clear();
            let summary = Summary::of(&work, self.is_exam, self.tasks).unwrap_or_else(|error| {
                let name = self.folder.join(self.lab).display().to_string();
                (self.warn)(error.message(Text::plain(name)));
                None
            });
            self.cache.remember(summary);
        }
        Ok(OpenWork { work, needs_rewrite, _share: share })
    }

    /// Returns once the changes survive a power failure. After an error, the cache is unchanged.
    fn commit(&mut self, open: &OpenWork, changes: &Changes) -> Result<(), Refusal> {
        let file = class_work::work_file(&self.folder, self.lab);
        if changes.is_empty() && !open.needs_rewrite {
            // The last server may have been killed between writing these records and syncing them.
            if file.path.exists() {
                File::open(&file.path)?.sync_data()?;
            }
            return Ok(());
        }
        open.work.check_limits()?;
        let summary = Summary::of(&open.work, self.is_exam, self.tasks)?;
        if open.needs_rewrite {
            file.rewrite(&open.work)?;
        } else {
            file.store(&open.work, changes)?;
        }
        self.cache.remember(summary);
        Ok(())
    }
}

/// A lab that was practice may now be an exam, or the reverse. Work in the other mode is stored, but is not continued.
fn part_in_mode(work: &Work, is_exam: bool) -> Cow<'_, Work> {
    if work.entries().all(|(_, entry)| entry.is_exam == is_exam) {
        Cow::Borrowed(work)
    } else {
        Cow::Owned(work.part(is_exam))
    }
}

/// The version at which the student has left off. Work in the lab's mode takes precedence, as it does in grading.
fn latest_version(work: &Work, is_exam: bool) -> Option<Version> {
    part_in_mode(work, is_exam).latest().or_else(|| work.latest())
}

impl Cache {
    fn remember(&mut self, summary: Option<Summary>) {
        if self.revisions.len() == REVISIONS_MAX {
            self.revisions.remove(0);
        }
        self.revisions.extend(summary.as_ref().map(|summary| summary.revision));
        self.summary = summary.map(Box::new);
    }
}
