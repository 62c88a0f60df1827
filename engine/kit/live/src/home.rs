//! The files in the workstation's home folder, and their copy in a journal.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use labkit_cluster::node::HOME;
use labkit_cluster::shell::{FileError, Files, Owner, absolute, parent};
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{HISTORY, HomeFile, HomeFiles};

/// Maximum size of the files in a journal, in MiB.
const SAVED_MIB_MAX: usize = 2;

pub fn history_path() -> String {
    absolute(HOME, HISTORY)
}

/// Copies the files up to the limit, smallest first. The warning names a file that is left out. The `starters` are
/// not copied while they are unchanged.
pub(crate) fn copy(files: &Files, starters: &BTreeMap<String, String>) -> (HomeFiles, Option<Text>) {
    let mut found = list(files);
    found.retain(|(name, _)| !is_unchanged(files, starters, name));
    found.sort_by_key(|(_, size)| *size);
    let (mut saved, mut total, mut left_out) = (BTreeMap::new(), 0, None);
    for (name, size) in found {
        total += name.len() + size;
        let (root, path) = (files.root(), absolute(HOME, &name));
        let read = || Some((root.read(&path).ok()?, root.node(&path)?));
        match (total <= SAVED_MIB_MAX << 20).then(read).flatten() {
            Some((bytes, node)) => {
                let owner = Some((node.owner.user, node.owner.group)).filter(|ids| *ids != (0, 0));
                saved.insert(name, HomeFile { mode: node.mode, owner, base64: STANDARD.encode(bytes) });
            }
            None => left_out = Some(name),
        }
    }
    let warning = left_out.map(|name| {
            text!("~/{name} is not saved with your work: labkit saves only regular files, up to {SAVED_MIB_MAX} MiB in total")
        });
    (HomeFiles(saved), warning)
}

/// Writes the files, and overwrites only unchanged `starters`. If `NAME` exists with another content, writes
/// `NAME.restored`.
pub(crate) fn restore(saved: &HomeFiles, files: &Files, starters: &BTreeMap<String, String>, now: Timestamp) {
    for (name, HomeFile { mode, owner, base64 }) in &saved.0 {
        let (path, Ok(bytes)) = (absolute(HOME, name), STANDARD.decode(base64)) else { continue };
        let path = match files.read(&path) {
            Ok(present) if present == bytes || HomeFiles::is_hidden(name) => continue,
            Ok(_) if !is_unchanged(files, starters, name) => format!("{path}.restored"),
            _ => path,
        };
        // The journal still has the file if the workstation's disk is full.
        if write(files, &path, &bytes, now).is_ok() {
            let (user, group) = owner.unwrap_or_default();
            let _ = (files.set_mode(&path, *mode), files.set_owner(&path, Owner { user, group }));
        }
    }
}

/// Writes the files that the home folder has from the start, unless the student has own ones with their names.
pub(crate) fn write_missing(files: &Files, starters: &BTreeMap<String, String>, now: Timestamp) {
    for (name, text) in starters {
        let path = absolute(HOME, name);
        if files.is_directory(&path).is_none() {
            // The student may have filled the disk before a reset.
            let _ = write(files, &path, text.as_bytes(), now);
        }
    }
}

/// Whether a file is one of the `starters`, and still has their content.
fn is_unchanged(files: &Files, starters: &BTreeMap<String, String>, name: &str) -> bool {
    let has = |text: &String| files.read(&absolute(HOME, name)).is_ok_and(|bytes| bytes == text.as_bytes());
    starters.get(name).is_some_and(has)
}

/// Returns the path and the size of each file in the home folder and below it, sorted. Links are not followed.
pub(crate) fn list(files: &Files) -> Vec<(String, usize)> {
    let (root, mut folders, mut found) = (files.root(), vec![HOME.to_owned()], Vec::new());
    while let Some(folder) = folders.pop() {
        for path in root.list(&folder).into_iter().flatten().map(|name| format!("{folder}/{name}")) {
            if root.is_directory(&path) == Some(true) {
                folders.push(path);
            } else {
                found.push((path[HOME.len() + 1..].to_owned(), root.size(&path).unwrap_or(0)));
            }
        }
    }
    found.sort();
    found
}

/// Writes a file, and creates its folder if necessary.
pub fn write(files: &Files, path: &str, bytes: &[u8], now: Timestamp) -> Result<(), Failure> {
    let written =
        files.make_directories(parent(path), now).and_then(|()| files.write(path, bytes, false, now));
    written.map_err(|error| Failure::failed(text!("cannot write {path}: {error}")))
}

pub fn cannot_read(name: &str, error: FileError) -> Failure {
    Failure::usage(text!("cannot read {name}: {error}"))
}
