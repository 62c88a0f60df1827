//! Reads and writes the files that several processes share.

use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use tempfile::TempPath;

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
    file.as_file_mut().write_all(bytes)?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    File::open(folder)?.sync_all()
}

/// Writes files that only their owner can read. None is replaced before all are on the disk, so a full disk changes none.
/// Returns for each whether it has changed.
pub(crate) fn write_together(files: &[(PathBuf, Vec<u8>)]) -> io::Result<Vec<bool>> {
    let mut prepared = Vec::new();
    for (path, content) in files {
        fs::create_dir_all(path.parent().unwrap_or(path))?;
        let is_same = fs::read(path).is_ok_and(|stored| stored == *content);
        prepared.push(if is_same { None } else { Some(prepare(path, content, 0o600)?) });
    }
    let has_changed = prepared.iter().map(Option::is_some).collect();
    for (new, (path, _)) in prepared.into_iter().zip(files) {
        if let Some(new) = new {
            new.persist(path)?;
        }
    }
    Ok(has_changed)
}

/// Writes a temporary file beside a path.
pub(crate) fn prepare(path: &Path, content: &[u8], mode: u32) -> io::Result<TempPath> {
    let folder = path.parent().unwrap_or(Path::new("."));
    let mut file = tempfile::Builder::new().permissions(Permissions::from_mode(mode)).tempfile_in(folder)?;
    file.write_all(content)?;
    Ok(file.into_temp_path())
}
