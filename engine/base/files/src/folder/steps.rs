//! Carries out a plan in steps, after each of which the process can end:
//!
//! 1. Write all new content into the staging folder. A full disk fails here, and has changed nothing.
//! 2. Store a list with both the old and the new files. Whichever a later run finds, it knows them as labkit's.
//! 3. Remove and rename the files.
//! 4. Store the list of the new files.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use super::list::List;
use super::plan::Plan;
use super::tree::{self, folders_of};
use super::{Files, STAGING};
use crate::error::{Conflict, FolderError};
use crate::rename::{read_if_present, rename_if_free, rename_if_unchanged};
use crate::replace::{Access, open_new};
use crate::sync::{parent, sync_all, sync_parent};

/// Names in the staging folder. The new files have numbers.
const BOTH_LISTS: &str = "both-lists";
const NEW_LIST: &str = "new-list";
const REMOVED: &str = "removed";

/// Paths are relative: `name` to the folder, and `staged` to the staging folder.
#[derive(Debug)]
pub(super) enum Step<'a> {
    RemoveStaging,
    CreateStaging,
    Stage { staged: PathBuf, name: &'a Path, content: &'a [u8] },
    SyncStaging,
    StoreList { staged: PathBuf, name: &'a Path },
    Remove { name: &'a Path },
    Prune { name: &'a Path },
    Create { staged: PathBuf, name: &'a Path },
    Replace { staged: PathBuf, name: &'a Path },
    SyncFolders,
}

/// The change of an existing folder.
#[derive(Debug)]
pub(super) struct Update<'a> {
    pub folder: &'a Path,
    pub files: &'a Files,
    /// The files that were labkit's before.
    pub written: List,
    pub plan: Plan,
    /// `None` if the folder gets no list, or has the right one.
    pub lists: Option<Lists<'a>>,
}

/// The name of the list, and its content during and after an update.
#[derive(Debug)]
pub(super) struct Lists<'a> {
    pub name: &'a Path,
    pub both: Vec<u8>,
    pub new: Vec<u8>,
}

impl Update<'_> {
    pub fn run(&self) -> Result<(), FolderError> {
        let result = self.steps().iter().try_for_each(|step| self.execute(step));
        if result.is_err() {
            // If this fails too, the next run tries again.
            let _ = tree::remove(&self.staging());
        }
        result
    }

    pub fn steps(&self) -> Vec<Step<'_>> {
        let plan = &self.plan;
        let mut staging = Vec::new();
        let mut changes = Vec::new();
        changes.extend(plan.remove.iter().map(|name| Step::Remove { name }));
        changes.extend(plan.prune.iter().rev().map(|name| Step::Prune { name }));
        // New files come before replaced ones, which may refer to them.
        for (index, name) in plan.create.iter().chain(&plan.replace).enumerate() {
            let staged = PathBuf::from(index.to_string());
            staging.push(Step::Stage { staged: staged.clone(), name, content: &self.files[name] });
            if index < plan.create.len() {
                changes.push(Step::Create { staged, name });
            } else {
                changes.push(Step::Replace { staged, name });
            }
        }
        changes.push(Step::SyncFolders);
        if let Some(Lists { name, both, new }) = &self.lists {
            staging.push(Step::Stage { staged: BOTH_LISTS.into(), name, content: both });
            staging.push(Step::Stage { staged: NEW_LIST.into(), name, content: new });
            changes.insert(0, Step::StoreList { staged: BOTH_LISTS.into(), name });
            changes.push(Step::StoreList { staged: NEW_LIST.into(), name });
        }
        let mut steps = vec![Step::RemoveStaging];
        if !staging.is_empty() || !plan.remove.is_empty() {
            steps.push(Step::CreateStaging);
            steps.extend(staging);
            steps.push(Step::SyncStaging);
            steps.extend(changes);
            steps.push(Step::RemoveStaging);
        }
        steps
    }

    pub fn execute(&self, step: &Step<'_>) -> Result<(), FolderError> {
        let staging = self.staging();
        let failed = || FolderError::writing(self.folder);
        match step {
            Step::RemoveStaging => tree::remove(&staging).map_err(failed()),
            Step::CreateStaging => fs::create_dir(&staging).map_err(failed()),
            Step::Stage { staged, name, content } => {
                let path = self.folder.join(name);
                stage(&staging.join(staged), &path, content).map_err(FolderError::writing(&path))
            }
            Step::SyncStaging => {
                tree::paths_below(&staging).and_then(|paths| sync_all(&staging, &paths)).map_err(failed())
            }
            Step::StoreList { staged, name } => {
                let path = self.folder.join(name);
                fs::rename(staging.join(staged), &path).and_then(|()| sync_parent(&path)).map_err(failed())
            }
            Step::Remove { name } => self.remove(name),
            Step::Prune { name } => {
                // This fails for a folder with other files, which must stay.
                let _ = fs::remove_dir(self.folder.join(name));
                Ok(())
            }
            Step::Create { staged, name } => create(&staging.join(staged), self.folder.join(name)),
            Step::Replace { staged, name } => self.replace(&staging.join(staged), name),
            Step::SyncFolders => sync_all(self.folder, &self.changed_folders()).map_err(failed()),
        }
    }

    fn staging(&self) -> PathBuf {
        self.folder.join(STAGING)
    }

    /// Removes a file, unless someone has changed it since the plan was made.
    fn remove(&self, name: &Path) -> Result<(), FolderError> {
        let path = self.folder.join(name);
        let Some(content) = read_if_present(&path).map_err(FolderError::reading(&path))? else {
            return Ok(());
        };
        if self.written.has_content(name, &content) {
            // Look again after moving it away, because someone may have saved it since the first look.
            let removed = self.staging().join(REMOVED);
            fs::rename(&path, &removed).map_err(FolderError::writing(&path))?;
            if fs::read(&removed).is_ok_and(|found| found == content) {
                return Ok(());
            }
            rename_if_free(&removed, &path).map_err(FolderError::writing(&path))?;
        }
        Err(FolderError::Conflicts(vec![Conflict::Changed(path)]))
    }

    /// Replaces a file, unless someone has changed it since the plan was made.
    fn replace(&self, staged: &Path, name: &Path) -> Result<(), FolderError> {
        let path = self.folder.join(name);
        let is_labkits = |content: &[u8]| self.written.has_content(name, content);
        if rename_if_unchanged(staged, &path, is_labkits).map_err(FolderError::writing(&path))? {
            return Ok(());
        }
        Err(FolderError::Conflicts(vec![Conflict::Changed(path)]))
    }

    fn changed_folders(&self) -> Vec<PathBuf> {
        let names = self.plan.create.iter().chain(&self.plan.replace).chain(&self.plan.remove);
        let folders: BTreeSet<&Path> = names.flat_map(|name| folders_of(name)).collect();
        folders.iter().map(|name| self.folder.join(name)).filter(|folder| folder.is_dir()).collect()
    }
}

/// Writes the content that `target` will have, without a sync.
pub(super) fn stage(staged: &Path, target: &Path, content: &[u8]) -> io::Result<()> {
    open_new(staged, target, Access::Usual)?.write_all(content)
}

/// Puts a file in its place, unless someone has taken that since the plan was made.
fn create(staged: &Path, path: PathBuf) -> Result<(), FolderError> {
    fs::create_dir_all(parent(&path)).map_err(FolderError::writing(&path))?;
    match rename_if_free(staged, &path) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {
            Err(FolderError::Conflicts(vec![Conflict::Foreign(path)]))
        }
        renamed => renamed.map_err(FolderError::writing(&path)),
    }
}
