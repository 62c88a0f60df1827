//! Writes the folder of a class, whose layout `labkit_grader::class_folder` describes. Files are appended to or replaced
//! atomically, so a copy of the folder is a backup.
//!
//! - `settings`: `class.json`. `members`: the students and their links. `sources`: the roster and the policy.
//! - `changes`: who has changed what. `scratch`: a copy to try a change in. `earlier`: a folder of release 0.1.0.

mod changes;
mod earlier;
mod members;
mod scratch;
mod settings;
mod sources;

use std::fs::{self, DirBuilder, File, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};

use labkit_files::{Conflict, is_temporary};
use labkit_gradebook::{DECISIONS, MARKS};
use labkit_grader::class_folder::{GRADEBOOK, LINKS, SETTINGS, SETTINGS_COPY, WORK};

pub use changes::{Author, Change};
pub(crate) use settings::{Assistant, Settings};

const SERVER_LOCK: &str = ".lock";

#[derive(Debug, Clone)]
pub struct Folder(PathBuf);

impl Folder {
    /// Opens the folder of a class that has been served before.
    pub fn existing(path: &Path) -> Option<Folder> {
        path.join(SETTINGS).is_file().then(|| Folder(path.to_owned()))
    }

    /// Returns the files that are in the way of a new class in a folder. A folder that has been served before has none.
    pub fn foreign_files(path: &Path) -> Vec<Conflict> {
        if [SETTINGS, SETTINGS_COPY, SERVER_LOCK].iter().any(|name| path.join(name).exists()) {
            return Vec::new();
        }
        let files = [LINKS, MARKS, DECISIONS, changes::CHANGES].map(|name| path.join(name));
        files.into_iter().filter(|file| file.symlink_metadata().is_ok()).map(Conflict::Foreign).collect()
    }

    /// Creates or opens the folder of a class, and makes it private to its owner.
    pub fn create(path: &Path) -> io::Result<Folder> {
        DirBuilder::new().recursive(true).mode(0o700).create(path.join(WORK))?;
        match fs::set_permissions(path, Permissions::from_mode(0o700)) {
            // A mounted volume can belong to another user.
            Err(error) if error.kind() != io::ErrorKind::PermissionDenied => Err(error),
            _ => Ok(Folder(std::path::absolute(path)?)),
        }
    }

    /// Keeps other servers out of the folder until the file is closed. Returns `None` if another one has it.
    pub fn lock(&self) -> io::Result<Option<File>> {
        let file = File::create(self.0.join(SERVER_LOCK))?;
        Ok(file.try_lock().is_ok().then_some(file))
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    /// The folder with the books, which the server's caller builds: the students' in `book`, and the exams' in `exams`.
    pub fn site(&self) -> PathBuf {
        self.0.join(".site")
    }

    pub fn links(&self) -> PathBuf {
        self.0.join(LINKS)
    }

    pub fn gradebook(&self) -> PathBuf {
        self.0.join(GRADEBOOK)
    }

    /// Removes the temporary files of a server that was killed.
    pub(crate) fn tidy(&self) -> io::Result<()> {
        let students = fs::read_dir(self.0.join(WORK))?.flatten().map(|entry| entry.path());
        for folder in students.filter(|path| path.is_dir()).chain([self.0.clone()]) {
            for entry in fs::read_dir(folder)?.flatten() {
                if is_temporary(&entry.path()) {
                    fs::remove_file(entry.path())?;
                } else if entry.file_name().to_string_lossy().starts_with(scratch::SCRATCH) {
                    fs::remove_dir_all(entry.path())?;
                }
            }
        }
        Ok(())
    }
}
