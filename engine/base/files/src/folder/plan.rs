//! Compares the new files with the folder and its list, and decides what to write and to remove. It only reads.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::Files;
use super::list::List;
use super::tree::folders_of;
use crate::error::{Conflict, FolderError};

#[derive(Debug, Default)]
pub(super) struct Plan {
    pub create: Vec<PathBuf>,
    pub replace: Vec<PathBuf>,
    pub remove: BTreeSet<PathBuf>,
    /// The folders of files that are no longer written. Each is removed if it is empty.
    pub prune: BTreeSet<PathBuf>,
    /// The files that cannot be written or removed, each with what is in its way.
    pub conflicts: Vec<(PathBuf, Conflict)>,
    /// The list after the plan has been carried out.
    pub list: List,
}

/// What a path inside the folder leads to.
enum Found {
    Nothing,
    File(Vec<u8>),
    Folder,
    /// A link or a special file at this path, or a file in the place of one of its folders.
    Obstacle(PathBuf),
}

impl Plan {
    pub fn new(folder: &Path, written: &List, files: &Files) -> Result<Plan, FolderError> {
        let mut plan = Plan::default();
        // Removals come first, because they can make room for a new file.
        for name in written.names().filter(|name| !files.contains_key(*name)) {
            plan.add_obsolete(folder, written, name).map_err(FolderError::reading(&folder.join(name)))?;
        }
        for (name, content) in files {
            plan.add_file(folder, written, name, content)
                .map_err(FolderError::writing(&folder.join(name)))?;
        }
        Ok(plan)
    }

    fn add_obsolete(&mut self, folder: &Path, written: &List, name: &Path) -> io::Result<()> {
        match find(folder, name)? {
            Found::File(found) if written.has_content(name, &found) => {
                self.remove.insert(name.to_owned());
            }
            Found::File(_) => self.add_conflict(written, name, Conflict::Changed(folder.join(name))),
            Found::Nothing => {}
            // A person has put this in the place of labkit's file.
            Found::Folder | Found::Obstacle(_) => return Ok(()),
        }
        self.prune.extend(folders_of(name).map(Path::to_owned));
        Ok(())
    }

    fn add_file(&mut self, folder: &Path, written: &List, name: &Path, content: &[u8]) -> io::Result<()> {
        let mut conflict = None;
        match find(folder, name)? {
            Found::File(found) if found == content => {}
            Found::File(found) if written.has_content(name, &found) => self.replace.push(name.to_owned()),
            Found::File(_) if written.has_name(name) => conflict = Some(Conflict::Changed(folder.join(name))),
            Found::Nothing => self.create.push(name.to_owned()),
            Found::Obstacle(obstacle) if self.remove.contains(&obstacle) => self.create.push(name.to_owned()),
            Found::Folder if self.removes_folder(folder, name)? => self.create.push(name.to_owned()),
            Found::File(_) | Found::Folder => conflict = Some(Conflict::Foreign(folder.join(name))),
            Found::Obstacle(obstacle) => conflict = Some(Conflict::Foreign(folder.join(obstacle))),
        }
        match conflict {
            Some(conflict) => self.add_conflict(written, name, conflict),
            None => self.list.add(name, content),
        }
        Ok(())
    }

    fn add_conflict(&mut self, written: &List, name: &Path, conflict: Conflict) {
        self.conflicts.push((name.to_owned(), conflict));
        self.list.add_from(written, name);
    }

    /// Whether nothing is left of a subfolder after the removals.
    fn removes_folder(&self, folder: &Path, name: &Path) -> io::Result<bool> {
        if !self.prune.contains(name) {
            return Ok(false);
        }
        for entry in fs::read_dir(folder.join(name))? {
            let inner = name.join(entry?.file_name());
            if !self.remove.contains(&inner) && !self.removes_folder(folder, &inner)? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// Follows no link, because its target may be outside the folder.
fn find(folder: &Path, name: &Path) -> io::Result<Found> {
    let mut reached = PathBuf::new();
    for part in name {
        reached.push(part);
        let metadata = match folder.join(&reached).symlink_metadata() {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Found::Nothing),
            metadata => metadata?,
        };
        if metadata.is_file() && reached == name {
            return fs::read(folder.join(name)).map(Found::File);
        }
        if !metadata.is_dir() {
            return Ok(Found::Obstacle(reached));
        }
    }
    Ok(Found::Folder)
}
