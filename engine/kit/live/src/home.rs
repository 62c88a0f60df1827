//! The files in the workstation's home folder, and their copy in a journal.

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use labkit_cluster::node::HOME;
use labkit_cluster::programs::TYPES;
use labkit_cluster::shell::{FileError, Files, Owner, absolute, parent};
use labkit_course::LabFolder;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{HISTORY, HomeFile, HomeFiles};

use crate::programs::{EXAMPLE, TYPES_FILE, example, file_of};

/// Maximum size of the files in a journal, in MiB.
const SAVED_MIB_MAX: usize = 2;

pub const SCRIPT_MODE: u32 = 0o755;

/// The files that the home folder has from the start, by their paths there.
pub(crate) type Starters = BTreeMap<String, Arc<[u8]>>;

pub(crate) fn starter_files(lab: &LabFolder) -> Starters {
    let mut files = Starters::new();
    for (name, source) in &lab.skeletons {
        files.insert(file_of(name), source.as_bytes().into());
    }
    if !lab.lab.mode().has_tasks() {
        files.insert(file_of(EXAMPLE), example(EXAMPLE).as_bytes().into());
    }
    if !files.is_empty() {
        files.insert(TYPES_FILE.to_owned(), TYPES.as_bytes().into());
    }
    files.extend(lab.files.iter().map(|(path, file)| (path.clone(), file.content.clone())));
    files
}

/// Whether a file that a lab hands out is executable. Neither a book nor a handout keeps the mode of a file.
pub fn is_script(content: &[u8]) -> bool {
    content.starts_with(b"#!")
}

/// Writes a file that a lab hands out.
pub fn write_starter(files: &Files, path: &str, content: &[u8], now: Timestamp) {
    // The student may have filled the disk before a reset.
    if write(files, path, content, now).is_ok() && is_script(content) {
        let _ = files.set_mode(path, SCRIPT_MODE);
    }
}

pub fn history_path() -> String {
    absolute(HOME, HISTORY)
}

/// Copies the files up to the limit, smallest first. The warning names a file that is left out. The `starters` are
/// not copied while they are unchanged.
pub(crate) fn copy(files: &Files, starters: &Starters) -> (HomeFiles, Option<Text>) {
    let mut found = list(files);
    found.retain(|(name, _)| !is_unchanged(files, starters, name));
    found.sort_by_key(|(_, size)| *size);
    let mut saved = BTreeMap::new();
    let mut total_bytes = 0;
    let mut left_out = None;
    for (name, size) in found {
        total_bytes += name.len() + size;
        if total_bytes <= SAVED_MIB_MAX << 20
            && let Some(file) = read_regular_file(files, &name)
        {
            saved.insert(name, file);
        } else {
            left_out = Some(name);
        }
    }
    let warning = left_out.map(|name| {
        text!("~/{name} is not saved with your work: labkit saves only regular files, up to {SAVED_MIB_MAX} MiB in total")
    });
    (HomeFiles(saved), warning)
}

fn read_regular_file(files: &Files, name: &str) -> Option<HomeFile> {
    let root = files.root();
    let path = absolute(HOME, name);
    let bytes = root.read(&path).ok()?;
    let node = root.node(&path)?;
    let ids = (node.owner.user, node.owner.group);
    let is_owned_by_root = ids == (0, 0);
    Some(HomeFile {
        mode: node.mode,
        owner: (!is_owned_by_root).then_some(ids),
        base64: STANDARD.encode(bytes),
    })
}

/// Writes the files, and overwrites only unchanged `starters`. If `NAME` exists with another content, writes
/// `NAME.restored`.
pub(crate) fn restore(saved: &HomeFiles, files: &Files, starters: &Starters, now: Timestamp) {
    for (name, HomeFile { mode, owner, base64 }) in &saved.0 {
        let Ok(bytes) = STANDARD.decode(base64) else { continue };
        let path = absolute(HOME, name);
        let path = match files.read(&path) {
            Ok(present) if present == bytes || HomeFiles::is_hidden(name) => continue,
            Ok(_) if !is_unchanged(files, starters, name) => format!("{path}.restored"),
            _ => path,
        };
        // The journal still has the file if the workstation's disk is full.
        if write(files, &path, &bytes, now).is_ok() {
            let (user, group) = owner.unwrap_or_default();
            // The content matters most, so the file is kept even without its mode and owner.
            let _ = files.set_mode(&path, *mode);
            let _ = files.set_owner(&path, Owner { user, group });
        }
    }
}

/// Writes the files that the home folder has from the start, unless the student already has files with their names.
pub(crate) fn write_missing(files: &Files, starters: &Starters, now: Timestamp) {
    for (name, content) in starters {
        let path = absolute(HOME, name);
        if files.is_directory(&path).is_none() {
            write_starter(files, &path, content, now);
        }
    }
}

/// Whether a file is one of the `starters`, and still has their content.
fn is_unchanged(files: &Files, starters: &Starters, name: &str) -> bool {
    let Some(content) = starters.get(name) else { return false };
    files.read(&absolute(HOME, name)).is_ok_and(|bytes| *bytes == **content)
}

/// Returns the path and the size of each file in the home folder and below it, sorted. Links are not followed.
pub fn list(files: &Files) -> Vec<(String, usize)> {
    let root = files.root();
    let mut folders = vec![HOME.to_owned()];
    let mut found = Vec::new();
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
