//! Replaces or creates one file: writes it under a temporary name, syncs it, renames it, and syncs its folder.

use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use tempfile::TempPath;

use crate::rename::{rename_if_free, rename_if_unchanged};
use crate::sync::{parent, sync_parent};

/// Who can use a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// An existing file keeps its mode. For a new one, the umask decides.
    Usual,
    /// Only the owner can read and write the file, whatever its mode was.
    Private,
    /// Everyone whom the umask allows can run the file.
    Executable,
}

/// Replaces or creates a file. Its folder must exist. If this fails, the file is as it was.
///
/// A symbolic link stays one, unless its target is gone. A pipe or a device, such as `/dev/stdout`, is written directly.
pub fn replace(path: &Path, content: impl AsRef<[u8]>, access: Access) -> io::Result<()> {
    let content = content.as_ref();
    // If the output is redirected, this is a link to a regular file, and the shell keeps writing to the old one.
    if path == Path::new("/dev/stdout") {
        let mut output = io::stdout();
        output.write_all(content)?;
        return output.flush();
    }
    if is_stream(path) {
        return File::options().append(true).open(path)?.write_all(content);
    }
    Prepared::new(path, content, access)?.commit()
}

/// Creates a file. Its folder must exist. Fails with `AlreadyExists` if the path is taken, except by the same content.
pub fn create(path: &Path, content: impl AsRef<[u8]>, access: Access) -> io::Result<()> {
    let content = content.as_ref();
    if path.is_file() && fs::read(path)? == content {
        return Ok(());
    }
    let prepared = Prepared::new(path, content, access)?;
    rename_if_free(&prepared.temporary, path)?;
    sync_parent(path)
}

/// Whether a file has the name of a temporary one, which a crash can leave: `.tmp` and six letters or digits.
pub fn is_temporary(path: &Path) -> bool {
    let random = path.file_name().and_then(|name| name.to_str()?.strip_prefix(".tmp"));
    random.is_some_and(|random| random.len() == 6 && random.bytes().all(|byte| byte.is_ascii_alphanumeric()))
        && path.is_file()
}

/// Whether a path is a device, a pipe, a socket, or one of this process's open files.
fn is_stream(path: &Path) -> bool {
    let is_descriptor = path == Path::new("/dev/stderr") || path.starts_with("/dev/fd");
    is_descriptor || path.metadata().is_ok_and(|metadata| !metadata.is_file() && !metadata.is_dir())
}

/// The new content of a file, which is on the disk but not yet in its place. Dropping it changes nothing.
///
/// To replace several files so that a full disk changes none, prepare all of them before you commit the first.
#[derive(Debug)]
pub struct Prepared {
    temporary: TempPath,
    /// The file itself, and not a link to it.
    target: PathBuf,
}

impl Prepared {
    /// Writes the content next to `path`, under a name that starts with `.tmp`.
    pub fn new(path: &Path, content: impl AsRef<[u8]>, access: Access) -> io::Result<Prepared> {
        let target = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        // Unlike `tempfile_in`, this does not add the temporary name to the message of an error.
        let temporary =
            tempfile::Builder::new().make_in(parent(&target), |path| open_new(path, &target, access))?;
        let (mut file, temporary) = temporary.into_parts();
        file.write_all(content.as_ref())?;
        file.sync_all()?;
        Ok(Prepared { temporary, target })
    }

    /// Replaces the file.
    pub fn commit(self) -> io::Result<()> {
        self.temporary.persist(&self.target)?;
        sync_parent(&self.target)
    }

    /// Replaces the file if it still has the `expected` content, or is still missing. Returns whether it did.
    pub(crate) fn commit_if_unchanged(self, expected: Option<&[u8]>) -> io::Result<bool> {
        let renamed = match expected {
            Some(expected) => rename_if_unchanged(&self.temporary, &self.target, |found| found == expected)?,
            // A link whose target is gone has no content to lose.
            None if self.target.is_symlink() && !self.target.exists() => return self.commit().map(|()| true),
            None => match rename_if_free(&self.temporary, &self.target) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => false,
                renamed => renamed.map(|()| true)?,
            },
        };
        sync_parent(&self.target)?;
        Ok(renamed)
    }
}

/// Creates the empty file `path`, with the mode that it needs to replace `target`.
pub(crate) fn open_new(path: &Path, target: &Path, access: Access) -> io::Result<File> {
    let kept_mode = match (access, target.metadata()) {
        (Access::Usual, Ok(metadata)) if metadata.is_file() => Some(metadata.permissions().mode() & 0o777),
        _ => None,
    };
    let mode = kept_mode.unwrap_or(match access {
        Access::Usual => 0o666,
        Access::Private => 0o600,
        Access::Executable => 0o777,
    });
    let file = File::options().write(true).create_new(true).mode(mode).open(path)?;
    if kept_mode.is_some() {
        // Restore what the umask has removed. File systems without modes, such as FAT, refuse this.
        let _ = file.set_permissions(Permissions::from_mode(mode));
    }
    Ok(file)
}

#[cfg(test)]
mod tests {
    use std::os::fd::AsRawFd;
    use std::os::unix::fs::symlink;

    use super::*;

    fn mode(path: &Path) -> u32 {
        path.metadata().unwrap().permissions().mode() & 0o777
    }

    #[test]
    fn a_file_keeps_its_mode_unless_it_must_be_private() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a");
        replace(&path, "first", Access::Usual).unwrap();
        fs::set_permissions(&path, Permissions::from_mode(0o676)).unwrap();
        replace(&path, "second", Access::Usual).unwrap();
        assert_eq!(mode(&path), 0o676);
        replace(&path, "third", Access::Private).unwrap();
        assert_eq!(mode(&path), 0o600);
        assert_eq!(fs::read_to_string(&path).unwrap(), "third");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }

    #[test]
    fn a_link_stays_a_link() {
        let folder = tempfile::tempdir().unwrap();
        let link = folder.path().join("link");
        fs::write(folder.path().join("target"), "old").unwrap();
        symlink("target", &link).unwrap();
        replace(&link, "new", Access::Usual).unwrap();
        assert!(link.is_symlink());
        assert_eq!(fs::read_to_string(folder.path().join("target")).unwrap(), "new");
    }

    #[test]
    fn an_open_file_of_the_process_is_continued() {
        let mut log = tempfile::NamedTempFile::new().unwrap();
        log.write_all(b"first ").unwrap();
        let descriptor = format!("/dev/fd/{}", log.as_raw_fd());
        replace(Path::new(&descriptor), "second", Access::Usual).unwrap();
        assert_eq!(fs::read_to_string(log.path()).unwrap(), "first second");
    }

    #[test]
    fn a_prepared_file_that_is_dropped_changes_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a");
        fs::write(&path, "old").unwrap();
        drop(Prepared::new(&path, "new", Access::Usual).unwrap());
        assert_eq!(fs::read_to_string(&path).unwrap(), "old");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }

    #[test]
    fn create_refuses_a_file_with_other_content() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a");
        create(&path, "first", Access::Usual).unwrap();
        create(&path, "first", Access::Usual).unwrap();
        assert_eq!(create(&path, "second", Access::Usual).unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert_eq!(fs::read_to_string(&path).unwrap(), "first");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }
}
