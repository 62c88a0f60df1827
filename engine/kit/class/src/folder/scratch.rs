//! A copy of the folder of a class, in which a change can be tried.

use std::path::Path;
use std::{fs, io};

use tempfile::TempDir;

use super::Folder;

/// The beginning of the name of a copy. It is inside the class, where its files can be links.
pub(super) const SCRATCH: &str = ".scratch-";

impl Folder {
    /// Returns the copy, which lasts until the first value is dropped.
    pub(crate) fn scratch_copy(&self) -> io::Result<(TempDir, Folder)> {
        let scratch = TempDir::with_prefix_in(SCRATCH, &self.0)?;
        for entry in fs::read_dir(&self.0)? {
            let entry = entry?;
            if entry.path() != self.site() && !entry.file_name().to_string_lossy().starts_with(SCRATCH) {
                copy(&entry.path(), &scratch.path().join(entry.file_name()), false)?;
            }
        }
        let folder = Folder(scratch.path().to_owned());
        Ok((scratch, folder))
    }
}

/// The work and the reports are linked, because a preview replaces such files, and never writes into them. The files at the top
/// and the hidden ones include logs and locks.
fn copy(from: &Path, to: &Path, is_in_subfolder: bool) -> io::Result<()> {
    let is_hidden = from.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
    let copied = if from.is_dir() && !from.is_symlink() {
        fs::create_dir(to)?;
        fs::read_dir(from)?
            .flatten()
            .try_for_each(|entry| copy(&entry.path(), &to.join(entry.file_name()), true))
    } else if from.is_file() {
        let is_linked =
            is_in_subfolder && !is_hidden && !from.is_symlink() && fs::hard_link(from, to).is_ok();
        if is_linked { Ok(()) } else { fs::copy(from, to).map(drop) }
    } else {
        Ok(())
    };
    // The server may have removed a temporary file in the meantime.
    copied.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}
