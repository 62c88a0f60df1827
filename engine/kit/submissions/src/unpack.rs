//! Turns a student's upload into a folder on disk, from which a command can build an image.
//!
//! Invariants: only regular files and folders are written, all below the given folder, and their number and size are limited.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use labkit_notation::manifests::has_manifest_ending;
use labkit_text::text;

use crate::file_tree::{EntryKind, FileTree, Location};
use crate::found_file::{FoundFile, is_archive, list_files};
use crate::names::to_nfc;

const ENTRIES_MAX: usize = 50_000;
const DEPTH_MAX: usize = 32;
const TOTAL_MIB_MAX: u64 = 256;

/// A file or a folder in a [`FileTree`].
type Item = (FoundFile, EntryKind);

/// Returns the absolute path of the folder with the student's files. That is the upload itself if it is a folder on disk.
/// Otherwise the files are written into `scratch`, which must be empty.
///
/// If the work is one ZIP file, the folder has its content, without the single folder that programs put around it.
pub fn unpack(upload: &Path, beside: &[OsString], scratch: &Path) -> io::Result<PathBuf> {
    let Location { mut tree, inside, kind } = FileTree::locate(upload)?;
    let mut items = if kind == EntryKind::Folder {
        list(&tree, &inside)?
    } else {
        let listing = list_files(upload, beside).map_err(|why| why.into_io_error(ErrorKind::Other))?;
        listing.files.into_iter().map(|file| (file, EntryKind::File)).collect()
    };
    if let Some(archive) = only_archive(&items) {
        tree = tree.archive(&archive.at)?;
        items = list(&tree, Path::new(""))?;
        if let [(folder, EntryKind::Folder)] = items.as_slice() {
            items = list(&tree, &folder.at)?;
        }
    } else if upload.is_dir() {
        return upload.canonicalize();
    }
    let mut copier = Copier { tree: &tree, entries_left: ENTRIES_MAX, bytes_left: TOTAL_MIB_MAX << 20 };
    copier.copy(items, scratch, 0)?;
    scratch.canonicalize()
}

fn list(tree: &FileTree, folder: &Path) -> io::Result<Vec<Item>> {
    let entries = tree.entries_with_hidden(folder)?.into_iter();
    Ok(entries
        .map(|entry| (FoundFile { path: to_nfc(&entry.name), at: folder.join(&entry.name) }, entry.kind))
        .collect())
}

/// Returns the ZIP file that must contain the manifests, because nothing beside it can.
fn only_archive(items: &[Item]) -> Option<&FoundFile> {
    let mut candidates = items.iter().filter(|(file, kind)| {
        *kind == EntryKind::Folder || is_archive(file) || has_manifest_ending(file.name())
    });
    match (candidates.next(), candidates.next()) {
        (Some((file, EntryKind::File)), None) if is_archive(file) => Some(file),
        _ => None,
    }
}

/// Copies from a tree to the disk, and fails when the limits are used up.
struct Copier<'a> {
    tree: &'a FileTree,
    entries_left: usize,
    bytes_left: u64,
}

impl Copier<'_> {
    fn copy(&mut self, items: Vec<Item>, folder: &Path, depth: usize) -> io::Result<()> {
        if items.len() > self.entries_left || depth > DEPTH_MAX {
            return Err(too_large());
        }
        self.entries_left -= items.len();
        for (file, kind) in items {
            // An archive can have `..` as a name.
            let Some(name) = Path::new(&file.path).file_name() else { continue };
            let target = folder.join(name);
            match kind {
                EntryKind::Folder => {
                    fs::create_dir_all(&target)?;
                    self.copy(list(self.tree, &file.at)?, &target, depth + 1)?;
                }
                EntryKind::File => self.copy_file(&file.at, &target)?,
                EntryKind::Link | EntryKind::Other => {}
            }
        }
        Ok(())
    }

    /// Copies a file and makes it executable, because many archives do not record which files are.
    fn copy_file(&mut self, source: &Path, target: &Path) -> io::Result<()> {
        let bytes = self.tree.read(source, self.bytes_left + 1)?;
        self.bytes_left = self.bytes_left.checked_sub(bytes.len() as u64).ok_or_else(too_large)?;
        File::options().write(true).create(true).truncate(true).mode(0o755).open(target)?.write_all(&bytes)
    }
}

fn too_large() -> io::Error {
    text!("labkit unpacks at most {ENTRIES_MAX} files, {DEPTH_MAX} levels of folders and {TOTAL_MIB_MAX} MiB")
        .into_io_error(ErrorKind::FileTooLarge)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kept::zipped;

    fn zip(names: &[&str]) -> Vec<u8> {
        zipped(names.iter().map(|name| (*name, &b"x"[..])).collect())
    }

    /// Unpacks `kim` of a download with these files, and compares the names at the top of the folder.
    #[track_caller]
    fn check(files: &[(&str, &[u8])], expected: &[&str]) {
        let home = tempfile::tempdir().unwrap();
        let download = home.path().join("class.zip");
        fs::write(&download, zipped(files.iter().copied().collect())).unwrap();
        let scratch = home.path().join("scratch");
        fs::create_dir(&scratch).unwrap();
        let folder = unpack(&download.join("kim"), &[], &scratch).unwrap();
        let mut names = Vec::from_iter(fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().file_name()));
        names.sort();
        assert_eq!(names, expected);
        assert_eq!(fs::read_dir(home.path()).unwrap().count(), 2);
    }

    #[test]
    fn the_folder_is_the_root_of_the_students_files() {
        check(&[("kim/k8s/web.yaml", b""), ("kim/.env", b""), ("lee/main.go", b"")], &[".env", "k8s"]);
        let work = zip(&["app/Dockerfile", "app/k8s/web.yaml"]);
        check(&[("kim/work.zip", &work), ("kim/report.pdf", b"")], &["Dockerfile", "k8s"]);
        check(&[("kim/data.zip", &work), ("kim/web.yaml", b"")], &["data.zip", "web.yaml"]);
    }

    #[test]
    fn nothing_is_written_outside_the_folder() {
        check(&[("kim/work.zip", &zip(&["../outside", "web.yaml"]))], &["web.yaml"]);
    }
}
