//! Lists the guesses of encodings that reading an upload has taken, and what depends on each.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

use labkit_notation::document::{decode_leniently, parse_manifest};
use labkit_notation::manifests::has_manifest_ending;
use labkit_reports::report::{Guess, Stake};
use labkit_text::{Text, text};

use crate::file_tree::FileTree;
use crate::found_file::display_path;
use crate::kept::KeptFile;
use crate::repository::Repository;

/// Returns the guesses for the files that were read, and for the names of the upload's files.
pub(crate) fn of_upload(path: &Path, beside: &[OsString], files: &BTreeMap<String, KeptFile>) -> Vec<Guess> {
    let mut guesses = Vec::new();
    for (name, file) in files {
        let Ok(decoded) = decode_leniently(name, &file.content) else { continue };
        if let Some(notice) = decoded.notice(&display_path(name)) {
            guesses.push(Guess { notice, stake: stake_in(name, file) });
        }
    }
    let listed = Repository::list(path, beside).files;
    if let Some(notice) = listed.iter().find_map(|found| name_notice(&found.tree, &found.file.path)) {
        // A misread name matters only if a file refers to it, and that takes text outside ASCII.
        let may_be_named = files.iter().any(|(name, file)| stake_in(name, file) == Stake::Work);
        guesses.push(Guess { notice, stake: if may_be_named { Stake::Work } else { Stake::Nothing } });
    }
    guesses
}

/// Returns the notice for the name of an upload's student, if a ZIP file has it in a guessed encoding.
pub fn of_student_name(upload: &Path, name: &str) -> Option<Text> {
    name_notice(&FileTree::locate(upload).ok()?.tree, name)
}

fn name_notice(tree: &FileTree, name: &str) -> Option<Text> {
    let FileTree::Archive(archive) = tree else { return None };
    let encoding = archive.guess.filter(|_| !name.is_ascii())?;
    let name = display_path(name);
    Some(text!(
        "the ZIP file with {name} has names that are not UTF-8, so labkit has guessed their encoding: {encoding}"
    ))
}

/// A file's text outside ASCII counts as work, unless a YAML parser finds it only in comments.
fn stake_in(name: &str, file: &KeptFile) -> Stake {
    let Ok(decoded) = decode_leniently(name, &file.content) else { return Stake::Nothing };
    let has_ascii_values = || {
        let documents = parse_manifest(&decoded.text);
        documents.is_ok_and(|documents| documents.iter().all(|document| document.to_string().is_ascii()))
    };
    if decoded.text.is_ascii() || (has_manifest_ending(name) && has_ascii_values()) {
        Stake::Nothing
    } else {
        Stake::Work
    }
}
