//! Keeps a file or a folder under another name. With the label `damaged`, the latest copy of `a.json` is
//! `a.json.damaged`. Earlier copies are `a.json.damaged.1`, `a.json.damaged.2` and so on, from the oldest.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use crate::rename::{read_if_present, rename_if_free};
use crate::replace::{Access, create};
use crate::sync::sync_parent;

/// Renames a file, a link or a folder to `PATH.LABEL`, and returns that path. Returns `None` if there is nothing at `path`.
pub fn set_aside(path: &Path, label: &str) -> io::Result<Option<PathBuf>> {
    match path.symlink_metadata() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        metadata => metadata?,
    };
    let copy = path.with_added_extension(label);
    make_room(&copy)?;
    rename_if_free(path, &copy)?;
    sync_parent(path)?;
    Ok(Some(copy))
}

/// Writes what was read from a file to `PATH.LABEL`, for its owner only, and returns that path.
///
/// Unlike [`set_aside`], this leaves the file in its place, so it is not missing if its replacement fails.
pub fn copy_aside(path: &Path, content: &[u8], label: &str) -> io::Result<PathBuf> {
    let copy = path.with_added_extension(label);
    // A replacement that fails again and again must not fill the disk with equal copies.
    if copy.is_file() && read_if_present(&copy)?.as_deref() == Some(content) {
        return Ok(copy);
    }
    make_room(&copy)?;
    create(&copy, content, Access::Private)?;
    Ok(copy)
}

/// Gives the copy at this path, if there is one, the first unused number.
fn make_room(copy: &Path) -> io::Result<()> {
    let mut number: u64 = 1;
    loop {
        match rename_if_free(copy, &copy.with_added_extension(number.to_string())) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
            renamed => return renamed,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn every_copy_is_kept() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a.json");
        assert_eq!(set_aside(&path, "damaged").unwrap(), None);
        for content in ["first", "second"] {
            fs::write(&path, content).unwrap();
            assert_eq!(set_aside(&path, "damaged").unwrap(), Some(folder.path().join("a.json.damaged")));
        }
        for _ in 0..2 {
            copy_aside(&path, b"third", "damaged").unwrap();
        }
        let names = ["a.json.damaged.1", "a.json.damaged.2", "a.json.damaged"];
        let contents = names.map(|name| fs::read_to_string(folder.path().join(name)).unwrap());
        assert_eq!(contents, ["first", "second", "third"]);
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 3);
    }

    #[test]
    fn a_folder_does_not_replace_an_earlier_one_even_if_that_is_empty() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("work");
        for _ in 0..3 {
            fs::create_dir(&path).unwrap();
            set_aside(&path, "old").unwrap();
        }
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 3);
    }
}
