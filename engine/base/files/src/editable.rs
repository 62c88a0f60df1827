//! A file that people edit too, such as a roster or `course.yaml`. They take no lock, so labkit remembers what it
//! has read, and replaces only that.

use std::io;
use std::path::{Path, PathBuf};

use crate::aside::copy_aside;
use crate::rename::read_if_present;
use crate::replace::{Access, Prepared};

/// A file, and the content that labkit has last read from it or written to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EditableFile {
    path: PathBuf,
    content: Option<Vec<u8>>,
}

/// The result of [`EditableFile::replace`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[must_use]
pub enum Replacement {
    Done,
    /// Someone has changed, created or removed the file, so it was not replaced. [`EditableFile::content`] is theirs now.
    ChangedMeanwhile,
}

impl EditableFile {
    /// Reads a file, which may be missing.
    pub fn read(path: &Path) -> io::Result<EditableFile> {
        Ok(EditableFile { path: path.to_owned(), content: read_if_present(path)? })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns `None` if the file was missing.
    pub fn content(&self) -> Option<&[u8]> {
        self.content.as_deref()
    }

    /// Whether the file on the disk differs from [`EditableFile::content`].
    pub fn has_changed(&self) -> io::Result<bool> {
        Ok(read_if_present(&self.path)? != self.content)
    }

    /// Replaces the file like [`replace`](crate::replace), unless someone has changed it. The caller can then work
    /// out the new content again.
    pub fn replace(&mut self, content: impl AsRef<[u8]>, access: Access) -> io::Result<Replacement> {
        let content = content.as_ref();
        if Prepared::new(&self.path, content, access)?.commit_if_unchanged(self.content())? {
            self.content = Some(content.to_vec());
            return Ok(Replacement::Done);
        }
        self.content = read_if_present(&self.path)?;
        Ok(Replacement::ChangedMeanwhile)
    }

    /// Replaces the file in any case. If someone has changed it, returns the path of a copy of their version, as
    /// [`copy_aside`] names it.
    pub fn replace_and_keep_changes(
        &mut self,
        content: impl AsRef<[u8]>,
        access: Access,
        label: &str,
    ) -> io::Result<Option<PathBuf>> {
        let content = content.as_ref();
        let mut copy = None;
        while self.replace(content, access)? == Replacement::ChangedMeanwhile {
            if let Some(theirs) = self.content().filter(|theirs| *theirs != content) {
                copy = Some(copy_aside(&self.path, theirs, label)?);
            }
        }
        Ok(copy)
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn put(path: &Path, content: Option<&str>) {
        match content {
            Some(content) => fs::write(path, content).unwrap(),
            None if path.exists() => fs::remove_file(path).unwrap(),
            None => {}
        }
    }

    #[track_caller]
    fn check(read: Option<&str>, meanwhile: Option<&str>, expected: Replacement) {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("marks.csv");
        put(&path, read);
        let mut file = EditableFile::read(&path).unwrap();
        put(&path, meanwhile);
        assert_eq!(file.has_changed().unwrap(), expected == Replacement::ChangedMeanwhile);
        assert_eq!(file.replace("new", Access::Usual).unwrap(), expected);
        let content = if expected == Replacement::Done { Some("new") } else { meanwhile };
        assert_eq!(fs::read_to_string(&path).ok().as_deref(), content);
        assert_eq!(file.content(), content.map(str::as_bytes));
        assert_eq!(file.replace("newer", Access::Usual).unwrap(), Replacement::Done);
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }

    #[test]
    fn only_the_content_that_was_read_is_replaced() {
        check(None, None, Replacement::Done);
        check(Some("old"), Some("old"), Replacement::Done);
        check(Some("old"), Some("edited"), Replacement::ChangedMeanwhile);
        check(None, Some("created"), Replacement::ChangedMeanwhile);
        check(Some("old"), None, Replacement::ChangedMeanwhile);
    }

    #[test]
    fn a_version_that_was_saved_meanwhile_is_kept_beside_the_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("marks.csv");
        let mut file = EditableFile::read(&path).unwrap();
        assert_eq!(file.replace_and_keep_changes("first", Access::Usual, "saved").unwrap(), None);
        fs::write(&path, "edited").unwrap();
        let copy = file.replace_and_keep_changes("second", Access::Usual, "saved").unwrap().unwrap();
        assert_eq!([path, copy].map(|path| fs::read_to_string(path).unwrap()), ["second", "edited"]);
    }
}
