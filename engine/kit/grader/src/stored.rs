//! Reads and writes the files that several processes share.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::Path;

use serde::de::DeserializeOwned;

/// Returns `None` if there is no such file. An error names it.
pub fn read_json<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    let named = |error: &dyn std::fmt::Display| io::Error::other(format!("{}: {error}", path.display()));
    match fs::read(path) {
        Ok(bytes) => serde_json::from_slice(&bytes).map(Some).map_err(|error| named(&error)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(named(&error)),
    }
}

/// Returns `None` if the file is missing or has another format.
pub(crate) fn read_if_valid<T: DeserializeOwned>(path: &Path) -> Option<T> {
    read_json(path).ok().flatten()
}

/// Waits until no other thread or process has the lock with this name, and holds it until the file is closed.
pub fn lock(folder: &Path, name: &str) -> io::Result<File> {
    let file = File::create(folder.join(format!(".{name}.lock")))?;
    file.lock()?;
    Ok(file)
}

/// Replaces a file, and returns once that survives a power failure. A failure leaves the file as it was.
pub fn write_synced(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    // The error of a temporary file names its path, which students need not see.
    let mut file = tempfile::NamedTempFile::new_in(folder).map_err(|error| io::Error::from(error.kind()))?;
    io::Write::write_all(file.as_file_mut(), bytes)?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    File::open(folder)?.sync_all()
}
