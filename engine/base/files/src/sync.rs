//! Makes changes survive a power failure.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// Up to this many files are synced one by one, because syncing their file system also waits for other programs' data.
#[cfg(target_os = "linux")]
const SINGLE_SYNCS_MAX: usize = 64;

/// Makes it durable that a file was created, renamed or removed.
pub fn sync_parent(path: &Path) -> io::Result<()> {
    sync(parent(path))
}

/// Makes files and folders below `folder` durable.
pub(crate) fn sync_all(folder: &Path, paths: &[PathBuf]) -> io::Result<()> {
    #[cfg(target_os = "linux")]
    if paths.len() > SINGLE_SYNCS_MAX {
        return Ok(rustix::fs::syncfs(File::open(folder)?)?);
    }
    // On macOS, this is far quicker than `File::sync_all`, which also flushes the drive's cache. The last line does so.
    for path in paths {
        ignore_unsupported(File::open(path).and_then(|file| Ok(rustix::fs::fsync(file)?)))?;
    }
    sync(folder)
}

fn sync(path: &Path) -> io::Result<()> {
    ignore_unsupported(File::open(path).and_then(|file| file.sync_all()))
}

/// Some network file systems cannot sync a folder, and a folder for uploads cannot be opened.
fn ignore_unsupported(result: io::Result<()>) -> io::Result<()> {
    let unsupported = [ErrorKind::InvalidInput, ErrorKind::Unsupported, ErrorKind::PermissionDenied];
    match result {
        Err(error) if unsupported.contains(&error.kind()) => Ok(()),
        result => result,
    }
}

/// Returns the folder of a path, which is `.` for a plain name.
pub(crate) fn parent(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
