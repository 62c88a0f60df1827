//! The saved work of one student in one lab: a folder in `journals/`, and one of the same name in `snapshots/`.
//!
//! - [`ownership`] and [`student`] choose the folder, by course and by student.
//! - [`copies`]: the work on the disk. [`summary`]: where the student has left off.
//! - [`released`] imports the journals of release 0.1.0; [`shared`] splits a folder that all courses have used.
//!
//! Small values, such as the lab's ports and the secret of its keys, are in files of their own.
//!
//! Invariant: the files of a newer release are never changed.

pub(crate) mod copies;
mod ownership;
mod released;
mod shared;
pub(crate) mod student;
pub(crate) mod summary;

use std::collections::BTreeSet;
use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::path::{Path, PathBuf};

use labkit_course::LabFolder;
use labkit_files::{Access, replace};
use labkit_screen::{Failure, cannot_read};
use labkit_text::Text;
use labkit_work::{EndReason, JournalHeader, Work, WorkError};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::storage::files::create_private_folder;
use crate::storage::lab_state::LabState;
use crate::storage::real_time;
use crate::storage::state::State;
use copies::Copies;

/// The name of the value with the ID of this computer.
const COMPUTER: &str = "computer";

/// The place of one student's work in one lab. Its folders may not exist.
#[derive(Debug, Clone, PartialEq)]
pub struct SavedWork {
    pub lab: String,
    /// The name of both folders: `LAB` or `LAB@SUFFIX`.
    pub name: String,
    pub folder: PathBuf,
    pub snapshots: PathBuf,
}

/// The work that was read from a [`SavedWork`].
#[derive(Debug, Clone)]
pub struct Loaded {
    pub work: Work,
    /// The ID of this computer in the work.
    pub computer: String,
    /// Tell the student about files that could not be used.
    pub warnings: Vec<Text>,
}

impl SavedWork {
    pub fn at(state: &State, name: &str) -> SavedWork {
        SavedWork {
            lab: name.split_once('@').map_or(name, |(lab, _)| lab).to_owned(),
            name: name.to_owned(),
            folder: state.journals().join(name),
            snapshots: state.snapshots().join(name),
        }
    }

    /// Like [`SavedWork::all`], but fails if the folders cannot be listed. Submitting must not mistake that for no work.
    pub fn try_all(state: &State) -> Result<Vec<SavedWork>, Failure> {
        let journals = state.journals();
        match fs::read_dir(&journals) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(cannot_read(&journals, &error)),
            _ => Ok(SavedWork::all(state)),
        }
    }

    /// Returns the folders of all labs, or none if they cannot be listed.
    pub fn all(state: &State) -> Vec<SavedWork> {
        let names = names_in(&state.journals()).into_iter().filter(|name| !name.ends_with(shared::SUFFIX));
        names.map(|name| SavedWork::at(state, &name)).collect()
    }

    /// Reads the work, and writes nothing. While the lab runs, a save in progress can look like damage.
    pub fn read(&self) -> Result<Loaded, Failure> {
        let mut loaded = self.read_copies()?;
        released::import(self, &mut loaded)?;
        Ok(loaded)
    }

    /// Reads the work, and stores what it has imported. Fails only for files that must not be changed, so that a lab can
    /// start on a full disk.
    pub fn migrate(&self) -> Result<Loaded, Failure> {
        let mut loaded = self.read_copies()?;
        let imported = released::import(self, &mut loaded)?;
        self.store_value(COMPUTER, &loaded.computer);
        if let Some(imported) = imported {
            match self.store(&loaded.work) {
                Ok(()) => imported.store(self),
                Err(failure) => loaded.warnings.push(failure.message),
            }
        }
        Ok(loaded)
    }

    fn read_copies(&self) -> Result<Loaded, Failure> {
        let (work, warnings) = copies::read(self)?;
        let new_id = || format!("{:016x}", RandomState::new().hash_one(std::process::id()));
        Ok(Loaded { work, computer: self.load_value(COMPUTER).unwrap_or_else(new_id), warnings })
    }

    /// Merges work into both copies, and repairs them.
    pub fn store(&self, work: &Work) -> Result<(), Failure> {
        Copies::new(self.clone(), work.clone()).synchronize().map_err(|error| error.failure)
    }

    /// The first copy. `labkit restore` accepts it.
    pub(crate) fn work_file(&self) -> PathBuf {
        self.folder.join(copies::NAMES[0])
    }

    /// Turns an error in the work into a failure that names its file.
    pub fn failure(&self, error: &WorkError) -> Failure {
        let file = self.work_file().display().to_string();
        match error {
            WorkError::Newer(newer) => Failure::newer_release(&file, newer),
            error => Failure::usage(error.message(file)),
        }
    }

    /// Returns the path of `NAME.json`.
    pub fn file(&self, name: &str) -> PathBuf {
        self.folder.join(name).with_extension("json")
    }

    /// Reads a small value that is stored for the lab across restarts.
    ///
    /// A damaged value counts as missing, so that it cannot lock the student out of the work. The next start stores a new
    /// one, and a lost claim falls back on the student's ID in the work itself.
    pub fn load_value<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        serde_json::from_slice(&fs::read(self.file(name)).ok()?).ok()
    }

    /// Like [`Self::load_value`], but fails if the file exists and cannot be read.
    pub fn try_load_value<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, Failure> {
        let file = self.file(name);
        match fs::read(&file) {
            Ok(bytes) => match serde_json::from_slice(&bytes) {
                Ok(value) => Ok(Some(value)),
                Err(error) => Err(cannot_read(&file, &io::Error::from(error))),
            },
            Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => {
                Ok(None)
            }
            Err(error) => Err(cannot_read(&file, &error)),
        }
    }

    /// Stores such a value. Errors are ignored, because no work depends on it.
    pub fn store_value(&self, name: &str, value: &impl Serialize) {
        let _ = self.try_store_value(name, value);
    }

    fn try_store_value(&self, name: &str, value: &impl Serialize) -> io::Result<()> {
        let content = serde_json::to_vec(value)?;
        if fs::read(self.file(name)).is_ok_and(|stored| stored == content) {
            return Ok(());
        }
        self.create_folder()?;
        replace(&self.file(name), content, Access::Private)
    }

    fn create_folder(&self) -> io::Result<()> {
        create_private_folder(&self.folder)
    }
}

impl LabState {
    /// Returns the saved work of the running lab.
    pub fn saved_work(&self) -> Result<SavedWork, Failure> {
        let work = self.occupant().map(|occupant| occupant.work);
        Ok(SavedWork::at(&State::open()?, work.as_ref().unwrap_or(&self.name)))
    }
}

impl Loaded {
    /// Argument for `labkit start` that finds this lab from any folder.
    fn lab_argument(&self) -> &str {
        self.work.computer(&self.computer).map_or(self.work.lab(), |computer| &computer.lab_argument)
    }

    /// Records why a lab that does not run has ended. `labkit start` continues it unless it was stopped.
    pub fn set_end(&mut self, end: Option<EndReason>) {
        let lab_argument = self.lab_argument().to_owned();
        let header = JournalHeader { at: real_time::date(), lab_argument, end, ..JournalHeader::default() };
        self.work.record_computer(&self.computer, &header);
    }
}

/// The name of the value with the latest attempt at an exam.
pub fn attempts_name(lab: &LabFolder) -> String {
    format!("exam-{:016x}", lab.digest())
}

/// Lists a folder. One that is missing or cannot be read is empty.
fn names_in(folder: &Path) -> BTreeSet<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok()).collect()
}

#[cfg(test)]
mod tests;
