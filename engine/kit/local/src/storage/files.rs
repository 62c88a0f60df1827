//! Calls [`labkit_files`] for commands, and locks files.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use labkit_files::{Access, Files, FolderError};
use labkit_screen::{Failure, cannot_write, write_failure};
use labkit_text::text;
use labkit_work::Release;

/// The modes of a file and a folder to which only their owner has access.
pub(crate) const PRIVATE_FILE: u32 = 0o600;
const PRIVATE_FOLDER: u32 = 0o700;

/// Creates a folder and its parents, for their owner only. An existing folder stays as it is.
pub(crate) fn create_private_folder(path: &Path) -> io::Result<()> {
    fs::DirBuilder::new().recursive(true).mode(PRIVATE_FOLDER).create(path)
}

/// Replaces a file that only labkit writes, or that the user has named as the output. Creates its folder if necessary.
pub fn write_file(path: &Path, bytes: impl AsRef<[u8]>, access: Access) -> Result<(), Failure> {
    let written = create_parent(path).and_then(|()| labkit_files::replace(path, bytes, access));
    written.map_err(|error| cannot_write(path, &error))
}

/// Adds files to a folder, and creates it if necessary. Fails before any change if a file exists with other content.
pub fn create_files(folder: &Path, files: &Files) -> Result<(), Failure> {
    labkit_files::create_files(folder, files).map_err(folder_failure)
}

pub fn create_parent(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)
}

/// Returns the path of this program.
pub fn executable() -> Result<PathBuf, Failure> {
    std::env::current_exe()
        .map_err(|error| Failure::bug(text!("cannot locate the labkit executable: {error}")))
}

/// Fails if a file is from a newer release. A file that cannot be read passes, and its reader reports it.
pub fn check_release(path: &Path) -> Result<(), Failure> {
    let Ok(content) = fs::read(path) else { return Ok(()) };
    Release::check_file(&content).map_err(|newer| Failure::newer_release(&path.to_string_lossy(), &newer))
}

pub fn folder_failure(error: FolderError) -> Failure {
    let message = error.message();
    match error {
        FolderError::Read { .. } => Failure::usage(message),
        FolderError::Write { error, .. } => write_failure(message, &error),
        FolderError::Conflicts(_) => {
            Failure::usage(message).next(text!("move or delete the named files, then try again"))
        }
    }
}

/// Waits for the lock of a file, and holds it until the result is dropped.
pub fn lock(path: &Path) -> io::Result<File> {
    let file = OpenOptions::new().write(true).create(true).truncate(false).mode(PRIVATE_FILE).open(path)?;
    file.lock().map(|()| file)
}

/// Restricts a file to its owner.
pub fn make_private(path: &Path) -> io::Result<()> {
    fs::set_permissions(path, Permissions::from_mode(PRIVATE_FILE))
}
