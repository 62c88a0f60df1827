//! Renames without losing a file that someone saves at the same moment. On a file system without the flags of
//! renameat2(2), such as NFS, each function looks first and renames then.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;

use rustix::fs::{CWD, RenameFlags, renameat_with};
use rustix::io::Errno;

/// Renames a file or a folder. Fails with `AlreadyExists` if `to` is taken.
pub(crate) fn rename_if_free(from: &Path, to: &Path) -> io::Result<()> {
    if rename_with(from, to, RenameFlags::NOREPLACE)? {
        return Ok(());
    }
    if to.symlink_metadata().is_ok() {
        return Err(Errno::EXIST.into());
    }
    fs::rename(from, to)
}

/// Replaces the file `to` if its content is as expected, and returns whether it did. The caller removes `from`.
pub(crate) fn rename_if_unchanged(
    from: &Path,
    to: &Path,
    is_expected: impl Fn(&[u8]) -> bool,
) -> io::Result<bool> {
    if !read_if_present(to)?.is_some_and(|content| is_expected(&content)) {
        return Ok(false);
    }
    if !exchange(from, to)? {
        return fs::rename(from, to).map(|()| true);
    }
    // Look again at the file that was replaced, because someone may have saved it since the first look.
    if fs::read(from).is_ok_and(|content| is_expected(&content)) {
        return Ok(true);
    }
    exchange(from, to)?;
    Ok(false)
}

/// Swaps two files or folders in one step. Returns false if the file system cannot do that.
pub(crate) fn exchange(one: &Path, other: &Path) -> io::Result<bool> {
    rename_with(one, other, RenameFlags::EXCHANGE)
}

/// Returns false if the file system does not support the flags.
fn rename_with(from: &Path, to: &Path, flags: RenameFlags) -> io::Result<bool> {
    match renameat_with(CWD, from, CWD, to, flags) {
        Ok(()) => Ok(true),
        Err(Errno::INVAL | Errno::NOSYS | Errno::NOTSUP) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

pub(crate) fn read_if_present(path: &Path) -> io::Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        content => content.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn a_file_that_is_saved_between_the_look_and_the_rename_stays() {
        let folder = tempfile::tempdir().unwrap();
        let new = folder.path().join("new");
        let path = folder.path().join("marks.csv");
        fs::write(&new, "labkit's").unwrap();
        fs::write(&path, "as read").unwrap();
        let is_saved = Cell::new(false);
        let look_then_save = |content: &[u8]| {
            if !is_saved.replace(true) {
                fs::write(&path, "saved").unwrap();
            }
            content == b"as read"
        };
        assert!(!rename_if_unchanged(&new, &path, look_then_save).unwrap());
        assert_eq!(fs::read_to_string(&path).unwrap(), "saved");
    }
}
