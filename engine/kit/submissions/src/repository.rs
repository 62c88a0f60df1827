//! Lists a student's upload as a repository: with its hidden folders, such as `.deploy`, and beside an application that has
//! thousands of files.

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io;
use std::path::Path;
use std::rc::Rc;

use labkit_notation::manifests::is_left_by_tool;
use labkit_text::{Text, text};

use crate::file_tree::{EntryKind, FileTree, Location};
use crate::found_file::{FoundFile, Listing, display_path, is_archive, join, list_files};
use crate::limits::{ARCHIVE_DEPTH_MAX, ARCHIVES_MAX};
use crate::located::Located;
use crate::names::to_nfc;

/// Maximum number of files and folders that are listed.
const ENTRIES_MAX: usize = 50_000;

/// Maximum depth of the folders that are listed.
const DEPTH_MAX: usize = 32;

/// All files of an upload, including those in its ZIP files.
#[derive(Default)]
pub(crate) struct Repository {
    /// Those of outer folders first. The path of a file in a ZIP file begins with that file.
    pub files: Vec<Located>,
    /// The folders and ZIP files that are not listed, with the reason.
    pub notes: Vec<Text>,
}

impl Repository {
    /// Lists an upload. An upload that cannot be read has no files. The search for a `submission.yaml` reports the
    /// reason.
    pub fn list(path: &Path, beside: &[OsString]) -> Repository {
        let mut repository = Repository::default();
        if let Ok(Location { tree, inside, kind: EntryKind::Folder }) = FileTree::locate(path) {
            let Ok(files) = repository.walk(&tree, &inside, "") else { return Repository::default() };
            repository.add(tree, files, ARCHIVE_DEPTH_MAX);
        } else if let Ok(Listing { tree, files, .. }) = list_files(path, beside) {
            repository.add(tree, files, ARCHIVE_DEPTH_MAX);
        }
        repository
    }

    /// Adds files, and the content of those that are ZIP files, down to `archive_depth` levels.
    fn add(&mut self, tree: FileTree, files: Vec<FoundFile>, archive_depth: usize) {
        let tree = Rc::new(tree);
        let (archives, others): (Vec<FoundFile>, Vec<FoundFile>) = files.into_iter().partition(is_archive);
        self.files.extend(others.into_iter().map(|file| Located {
            tree: Rc::clone(&tree),
            file,
            is_in_lab: false,
        }));
        for (index, file) in archives.iter().enumerate() {
            let path = display_path(&file.path);
            if archive_depth == 0 || index >= ARCHIVES_MAX {
                self.notes.push(text!("{path} is not read, because there are too many ZIP files"));
            } else if let Err(error) = self.add_archive(&tree, file, archive_depth - 1) {
                self.notes.push(text!("{path} is not read: {error}", error = Text::of_io_error(&error)));
            }
        }
    }

    fn add_archive(&mut self, tree: &FileTree, file: &FoundFile, archive_depth: usize) -> io::Result<()> {
        let archive = tree.archive(&file.at)?;
        let files = self.walk(&archive, Path::new(""), &file.path)?;
        self.add(archive, files, archive_depth);
        Ok(())
    }

    /// Returns the files below `root`. Their paths begin with `prefix`.
    fn walk(&mut self, tree: &FileTree, root: &Path, prefix: &str) -> io::Result<Vec<FoundFile>> {
        let mut files = Vec::new();
        let mut count = self.files.len();
        let mut folders = VecDeque::from([(FoundFile { path: prefix.to_owned(), at: root.to_owned() }, 0)]);
        while let Some((folder, depth)) = folders.pop_front() {
            if count > ENTRIES_MAX || depth > DEPTH_MAX {
                self.notes.push(text!(
                    "labkit searches at most {ENTRIES_MAX} files and {DEPTH_MAX} levels of folders, and has stopped at {path}",
                    path = display_path(&folder.path)
                ));
                break;
            }
            for entry in tree.entries_with_hidden(&folder.at)? {
                let name = to_nfc(&entry.name);
                if is_left_by_tool(&name) {
                    continue;
                }
                count += 1;
                let found = FoundFile { path: join(&folder.path, &name), at: folder.at.join(&entry.name) };
                if entry.kind == EntryKind::Folder {
                    folders.push_back((found, depth + 1));
                } else {
                    files.push(found);
                }
            }
        }
        Ok(files)
    }
}
