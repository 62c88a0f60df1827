//! Recognizes the file of a submission by its name or its content.

use std::io;
use std::path::Path;

use labkit_notation::document::to_text;

use crate::file_tree::FileTree;
use crate::found_file::FoundFile;
use crate::limits::{FILE_BYTES_MAX, FILES_READ_MAX};
use crate::names::{is_export, match_name};

pub(crate) const SUBMISSION: &str = "submission.yaml";
/// The start of a file with the records of a history, as a class server or a terminal stores them.
pub const RECORDS_START: &[u8] = br#"{"about":"#;

/// Whether a name is one that labkit gives to a student's work.
pub fn is_submission_name(name: &str) -> bool {
    match_name(SUBMISSION, name).is_some() || is_export(name)
}

/// Whether a file's content is a submission, whatever its name.
pub fn is_submission_file(tree: &FileTree, file: &Path) -> bool {
    starts_like_export(tree, file) || has_line(tree, file, "kind:Submission")
}

fn starts_like_export(tree: &FileTree, file: &Path) -> bool {
    tree.read(file, 16)
        .is_ok_and(|start| start.starts_with(br#"{"kept":"#) || start.starts_with(RECORDS_START))
}

/// Reads a file up to its limit, which is higher for an export because of its history.
pub(crate) fn read_submission(tree: &FileTree, file: &Path) -> io::Result<Vec<u8>> {
    let bytes_max =
        if starts_like_export(tree, file) { labkit_work::FILE_BYTES_MAX as u64 } else { FILE_BYTES_MAX };
    tree.read(file, bytes_max)
}

/// Returns the files with a matching name. If there are none besides starting points, adds the files whose content is a
/// submission. Starting points come last.
pub(crate) fn candidates<'a>(tree: &FileTree, files: &'a [FoundFile]) -> Vec<&'a FoundFile> {
    let is_named = |file: &&FoundFile| is_submission_name(file.name()) && !is_manifest(tree, &file.at);
    let (named, others): (Vec<_>, Vec<_>) = files.iter().partition(is_named);
    let (starts, named): (Vec<_>, Vec<_>) = named.into_iter().partition(|file| file.folder_name() == "start");
    if !named.is_empty() {
        return [named, starts].concat();
    }
    let is_text = |file: &&FoundFile| {
        let name = file.name().to_lowercase();
        [".yaml", ".yml", ".txt", ".json", ".jsonl"].iter().any(|ending| name.ends_with(ending))
            || !name.contains('.')
    };
    let texts = others.into_iter().filter(is_text).take(FILES_READ_MAX);
    texts.filter(|file| is_submission_file(tree, &file.at)).chain(starts).collect()
}

/// A student may well name a manifest `submission.yaml`.
fn is_manifest(tree: &FileTree, file: &Path) -> bool {
    let bytes = tree.read(file, FILE_BYTES_MAX).unwrap_or_default();
    let text = to_text(&bytes).text;
    !text.contains("labkit.dev/") && text.lines().any(|line| line.starts_with("metadata:"))
}

/// Whether a file contains a line, ignoring blanks, quotes, commas and comments.
pub(crate) fn has_line(tree: &FileTree, file: &Path, line: &str) -> bool {
    let bytes = tree.read(file, FILE_BYTES_MAX).unwrap_or_default();
    let plain = to_text(&bytes).text.replace([' ', '\t', '"', '\'', ','], "");
    plain.lines().any(|found| found.split('#').next() == Some(line))
}
