//! Tells one student's folder from that of a whole class.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use crate::file_tree::{Entry, EntryKind, FileTree};
use crate::found_file::{FoundFile, walk};
use crate::limits::FILES_READ_MAX;
use crate::names::{id_key, is_export, match_name, student_of_file, to_nfc};
use crate::recognition::{SUBMISSION, has_line, is_submission_name};
use crate::survey;

/// Maximum number of folders that are searched to decide whether a folder holds the submissions of a whole class.
const FOLDERS_SEARCHED_MAX: usize = 100;

/// Whether a folder is one student's submission and not a class. The submission is in the folder itself, or in a folder
/// named after the lab, possibly beside the folders of other labs.
pub fn is_submission(tree: &FileTree, folder: &Path, lab: &str) -> io::Result<bool> {
    let entries = tree.entries(folder)?;
    let is_own_export = |entry: &Entry| {
        let name = entry.name.to_string_lossy();
        is_export(&name) && student_of_file(&name) == lab
    };
    if own_submission(&entries).is_some() || entries.iter().any(is_own_export) {
        return Ok(true);
    }
    let folders: Vec<&Entry> = entries.iter().filter(|entry| entry.kind == EntryKind::Folder).collect();
    let is_lab_folder = |entry: &&Entry| {
        let at = folder.join(&entry.name);
        let inside = tree.entries(&at).unwrap_or_default();
        own_submission(&inside).is_some_and(|file| {
            folders.len() == 1
                || has_line(tree, &at.join(&file.name), &format!("lab:{}", entry.name.to_string_lossy()))
        })
    };
    Ok(folders.iter().any(|entry| entry.name == lab) && folders.iter().all(is_lab_folder))
}

/// Whether the submissions directly in a folder name different students, as in a download from Google Classroom.
pub fn has_several_authors(tree: &FileTree, folder: &Path, entries: &[Entry]) -> bool {
    let authors = entries
        .iter()
        .filter(|entry| entry.kind == EntryKind::File)
        .map(|entry| FoundFile { path: to_nfc(&entry.name), at: folder.join(&entry.name) })
        .filter(|file| is_submission_name(file.name()))
        .filter_map(|file| survey::outline(tree, &file).student);
    let distinct: BTreeSet<String> = authors.take(FILES_READ_MAX).map(|id| id_key(&id)).collect();
    distinct.len() > 1
}

/// Returns the `submission.yaml` among the entries of a folder.
fn own_submission(entries: &[Entry]) -> Option<&Entry> {
    let is_named = |entry: &&Entry| match_name(SUBMISSION, &entry.name.to_string_lossy()).is_some();
    entries.iter().filter(|entry| entry.kind != EntryKind::Folder).find(is_named)
}

/// Whether more than one subfolder contains a submission.
pub fn has_submissions(tree: &FileTree, folder: &Path) -> io::Result<bool> {
    is_in_several_folders(tree, folder, is_submission_name)
}

/// Whether more than one subfolder contains a file with such a name.
pub fn is_in_several_folders(
    tree: &FileTree,
    folder: &Path,
    is_wanted: impl Fn(&str) -> bool + Copy,
) -> io::Result<bool> {
    let entries = tree.entries(folder)?;
    let has_one = |entry: &&Entry| {
        // Errors are reported when the folder is graded.
        let files = walk(tree, &folder.join(&entry.name)).unwrap_or_default();
        files.iter().any(|file| is_wanted(file.name()))
    };
    let folders = entries.iter().filter(|entry| entry.kind == EntryKind::Folder).take(FOLDERS_SEARCHED_MAX);
    Ok(folders.filter(has_one).take(2).count() > 1)
}
