//! Lists the files of a student's upload, and names them in messages.

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use labkit_text::{Text, text};

use crate::file_tree::{EntryKind, FileTree, Location};
use crate::limits::{DEPTH_MAX, FILES_MAX};
use crate::names::{PlatformName, to_nfc};
use crate::printable::readable;

/// Maximum number of files that an error message names.
const NAMES_LISTED_MAX: usize = 5;

/// Maximum number of characters of a path in a message.
const PATH_LENGTH_MAX: usize = 80;

/// The files of a student's upload.
pub(crate) struct Listing {
    pub tree: FileTree,
    pub files: Vec<FoundFile>,
    /// Whether the upload itself is a folder or a file.
    pub kind: EntryKind,
}

/// A file in a student's upload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct FoundFile {
    /// Normalized path with `/` as separator, for matching and for messages.
    pub path: String,
    /// Original path in the file tree.
    pub at: PathBuf,
}

impl FoundFile {
    pub fn folder(&self) -> &str {
        self.path.rsplit_once('/').map_or("", |(folder, _)| folder)
    }

    pub fn folder_name(&self) -> &str {
        self.folder().rsplit('/').next().unwrap_or_default()
    }

    pub fn name(&self) -> &str {
        self.path.rsplit_once('/').map_or(&self.path, |(_, name)| name)
    }
}

/// Lists all files below a folder, outer folders first.
pub(crate) fn walk(tree: &FileTree, root: &Path) -> io::Result<Vec<FoundFile>> {
    let mut files = Vec::new();
    let mut folders = VecDeque::from([(String::new(), root.to_owned(), 0)]);
    while let Some((path, at, depth)) = folders.pop_front() {
        for entry in tree.entries(&at)? {
            let path = join(&path, &to_nfc(&entry.name));
            let at = at.join(&entry.name);
            match entry.kind {
                EntryKind::Folder if depth < DEPTH_MAX => folders.push_back((path, at, depth + 1)),
                EntryKind::Folder => {}
                EntryKind::File | EntryKind::Link | EntryKind::Other => files.push(FoundFile { path, at }),
            }
            if files.len() + folders.len() > FILES_MAX {
                return Ok(files);
            }
        }
    }
    Ok(files)
}

/// Lists the files of a student, under the names that the student gave them.
pub(crate) fn list_files(path: &Path, beside: &[OsString]) -> Result<Listing, Text> {
    let Location { tree, inside, kind } = FileTree::locate(path).map_err(|error| unreadable(&error))?;
    let found = |at: PathBuf| {
        let name = to_nfc(at.file_name().unwrap_or_default());
        let path = PlatformName::of_file(&name).map_or(name.as_str(), |parts| parts.file).to_owned();
        FoundFile { path, at }
    };
    let files = match kind {
        EntryKind::Link => {
            return Err(text!("the submission is a link, not a folder"));
        }
        EntryKind::Folder => walk(&tree, &inside).map_err(|error| unreadable(&error))?,
        EntryKind::File | EntryKind::Other => {
            let others = beside.iter().map(|name| inside.with_file_name(name));
            [inside.clone()].into_iter().chain(others).map(found).collect()
        }
    };
    Ok(Listing { tree, files, kind })
}

pub(crate) fn is_archive(file: &FoundFile) -> bool {
    file.name().to_lowercase().ends_with(".zip")
}

pub(crate) fn unreadable(error: &io::Error) -> Text {
    text!("cannot be read: {error}", error = Text::of_io_error(error))
}

/// Lists the first few files for a message.
pub(crate) fn list_paths<'a>(files: impl IntoIterator<Item = &'a FoundFile>) -> String {
    let mut names: Vec<String> =
        files.into_iter().take(NAMES_LISTED_MAX + 1).map(|file| display_path(&file.path)).collect();
    if names.len() > NAMES_LISTED_MAX {
        names[NAMES_LISTED_MAX] = "...".to_owned();
    }
    names.join(", ")
}

/// Shortens a path and escapes unprintable characters, for messages.
pub(crate) fn display_path(path: &str) -> String {
    let path = readable(path.as_ref());
    match path.char_indices().nth(PATH_LENGTH_MAX) {
        Some((end, _)) => format!("{}…", &path[..end]),
        None => path,
    }
}

pub(crate) fn join(folder: &str, name: &str) -> String {
    if folder.is_empty() { name.to_owned() } else { format!("{folder}/{name}") }
}
