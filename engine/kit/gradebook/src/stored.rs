//! Reads and locks the files that several processes share.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;

/// Reads a JSON file. Returns `None` if there is no such file. An error names it.
pub fn read_json<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    let named =
        |kind, error: &dyn std::fmt::Display| io::Error::new(kind, format!("{}: {error}", path.display()));
    match fs::read(path) {
        Ok(bytes) => {
            serde_json::from_slice(&bytes).map(Some).map_err(|error| named(ErrorKind::InvalidData, &error))
        }
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(named(ErrorKind::Other, &error)),
    }
}

/// Returns `None` if the file is missing or has another format. Only for results, which grading produces again.
pub fn read_if_valid<T: DeserializeOwned>(path: &Path) -> Option<T> {
    read_json(path).ok().flatten()
}

/// Waits until no other thread or process has the lock with this name, and holds it until the file is closed.
pub fn lock(folder: &Path, name: &str) -> io::Result<File> {
    let file = File::create(folder.join(format!(".{name}.lock")))?;
    file.lock()?;
    Ok(file)
}

/// Lists a folder. A path that is a file, is missing or cannot be read has no entries.
pub fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}
