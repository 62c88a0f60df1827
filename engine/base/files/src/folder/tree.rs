//! Lists, reads and removes everything below a folder.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::{Files, STAGING};
use crate::error::FolderError;

/// Whether a folder is missing, or empty except for what an interrupted run has left.
pub fn is_vacant(folder: &Path) -> bool {
    match fs::read_dir(folder) {
        Ok(mut entries) => entries.all(|entry| entry.is_ok_and(|entry| entry.file_name() == STAGING)),
        Err(error) => error.kind() == ErrorKind::NotFound,
    }
}

/// Reads all regular files below a folder, including hidden ones. Links are left out.
pub fn read_files(folder: &Path) -> Result<Files, FolderError> {
    let mut files = Files::new();
    for path in paths_below(folder).map_err(FolderError::reading(folder))? {
        if path.is_file() {
            let content = fs::read(&path).map_err(FolderError::reading(&path))?;
            files.insert(path.strip_prefix(folder).expect("it is below the folder").to_owned(), content);
        }
    }
    Ok(files)
}

/// Returns the paths of the regular files and the folders below a folder.
pub(super) fn paths_below(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let file_type = entry.file_type()?;
        if file_type.is_dir() {
            paths.extend(paths_below(&entry.path())?);
        }
        if file_type.is_dir() || file_type.is_file() {
            paths.push(entry.path());
        }
    }
    Ok(paths)
}

/// Removes a folder of labkit's own, if it exists.
pub(super) fn remove(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// Returns the folders that lead to a relative path, from the innermost: `a/b` and `a` for `a/b/c`.
pub(super) fn folders_of(name: &Path) -> impl Iterator<Item = &Path> {
    name.ancestors().skip(1).filter(|folder| !folder.as_os_str().is_empty())
}
