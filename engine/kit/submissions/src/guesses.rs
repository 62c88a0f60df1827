//! Lists the guesses of encodings that reading an upload has taken, and what depends on each.

use std::ffi::OsString;
use std::path::Path;

use labkit_course::LabFolder;
use labkit_notation::document::{encoding_notice, parse_manifest, to_text};
use labkit_notation::manifests::{MANIFEST_BYTES_MAX, has_manifest_ending};
use labkit_reports::report::{Guess, Stake};
use labkit_text::{Text, text};

use crate::commands::is_module_or_manifest;
use crate::file_tree::FileTree;
use crate::found_file::display_path;
use crate::located;
use crate::repository::Repository;
use crate::sources::is_source;

pub(crate) fn of_file(name: &str, bytes: &[u8]) -> Option<Guess> {
    Some(Guess { notice: encoding_notice(&display_path(name), bytes)?, stake: stake_in(name, bytes) })
}

/// Returns the guesses for the files that were read, and for the names of the upload's files.
pub(crate) fn of_upload<'a>(
    path: &Path,
    beside: &[OsString],
    files: impl Iterator<Item = (&'a String, impl AsRef<[u8]>)>,
) -> Vec<Guess> {
    let listed = Repository::list(path, beside).files;
    let notice = listed.iter().find_map(|found| name_notice(&found.tree, &found.file.path));
    let mut stake = Stake::Nothing;
    let mut guesses = Vec::new();
    for (name, bytes) in files {
        guesses.extend(of_file(name, bytes.as_ref()));
        // A misread name matters only if a file refers to it, and that takes text outside ASCII.
        if notice.is_some() && stake == Stake::Nothing {
            stake = stake_in(name, bytes.as_ref());
        }
    }
    guesses.extend(notice.map(|notice| Guess { notice, stake }));
    guesses
}

/// Returns the guesses for the files that may belong to a program. Its copy has only their text.
pub(crate) fn of_programs(path: &Path, beside: &[OsString], lab: &LabFolder) -> Vec<Guess> {
    let is_wanted = |name: &str| {
        let mut commands = lab.lab.cluster.programs.values().filter_map(|spec| spec.command.as_ref());
        is_source(name) || commands.any(|command| is_module_or_manifest(name, &command.file))
    };
    let all = located::list(path, beside, |_| true);
    let files = all.iter().filter(|found| is_wanted(found.file.name())).filter_map(|found| {
        let bytes = found.tree.read(&found.file.at, MANIFEST_BYTES_MAX as u64 + 1).ok()?;
        (bytes.len() <= MANIFEST_BYTES_MAX).then_some((&found.file.path, bytes))
    });
    of_upload(path, beside, files)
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

/// Text outside ASCII counts as work, unless a YAML parser finds it only in comments. So does all of an unreadable file.
fn stake_in(name: &str, bytes: &[u8]) -> Stake {
    let text = to_text(bytes).text;
    let has_ascii_values = || {
        let documents = parse_manifest(&text);
        documents.is_ok_and(|documents| documents.iter().all(|document| document.to_string().is_ascii()))
    };
    let is_ascii = text.is_ascii() || (has_manifest_ending(name) && has_ascii_values());
    if is_ascii && !text.contains('\0') { Stake::Nothing } else { Stake::Work }
}
