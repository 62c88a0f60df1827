//! Reads the files that a lab puts into the student's folder.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Part;
use labkit_text::{Text, text};

use super::reader::LoadedFile;
use super::{LabLock, is_of_solutions};
use crate::lab::Lab;
use crate::source::{Files, join, read_within};

/// The limits for all files of a lab. Each reader of its page downloads them.
pub const STUDENT_FILES_MAX: usize = 500;
pub const STUDENT_BYTES_MAX: usize = 4 << 20;

/// A file that a lab hands out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StudentFile {
    /// Its path in the lab's folder.
    pub source: String,
    pub content: Arc<[u8]>,
}

/// Returns the files by their paths in the student's folder.
pub(super) fn load(
    files: &dyn Files,
    folder: &str,
    loaded: &LoadedFile<Lab>,
    problems: &mut Vec<Diagnostic>,
) -> BTreeMap<String, StudentFile> {
    let mut found = BTreeMap::new();
    if loaded.typed.terminal.is_some() && !loaded.typed.files.is_empty() {
        let message = text!(
            "with `terminal`, students work on a node; write the files there with a `script` in `setup`"
        );
        problems.push(loaded.document.problem("/files", Part::Key, message));
        return found;
    }
    for (index, entry) in loaded.typed.files.iter().enumerate() {
        if let Err(message) = add_entry(files, folder, entry, &mut found) {
            problems.push(loaded.document.problem(&format!("/files/{index}"), Part::Value, message));
        }
    }
    found
}

fn add_entry(
    files: &dyn Files,
    folder: &str,
    entry: &str,
    found: &mut BTreeMap<String, StudentFile>,
) -> Result<(), Text> {
    let entry = entry.trim_start_matches("./").trim_end_matches('/');
    let root = entry.strip_suffix("/*");
    let top = root.unwrap_or(entry);
    // A hidden file could be a start-up file of the student's shell.
    if top.split('/').any(|part| part.is_empty() || part.starts_with('.') || part.contains('*')) {
        return Err(text!("name a file or a folder inside the lab that is not hidden, or write FOLDER/*"));
    }
    if is_of_solutions(top) || top == "lab.yaml" || top == LabLock::FILE || top.starts_with("README.") {
        return Err(text!("`{top}` is not for students; copy what they need to another place"));
    }
    let mut bytes: usize = found.values().map(|file| file.content.len()).sum();
    let mut paths = vec![top.to_owned()];
    while let Some(source) = paths.pop() {
        let names = files.list(&join(folder, &source));
        if !names.is_empty() {
            paths.extend(names.iter().filter(|name| !name.starts_with('.')).map(|name| join(&source, name)));
            continue;
        }
        let content = match read_within(files, folder, &source) {
            Ok(content) => content,
            Err(_) if source != top && is_empty_folder(files, &join(folder, &source)) => continue,
            Err(message) => return Err(message),
        };
        bytes += content.len();
        let inside = root.and_then(|root| source.strip_prefix(root)?.strip_prefix('/'));
        let path = inside.unwrap_or(&source).to_owned();
        found.insert(path, StudentFile { source, content: content.into() });
        if found.len() > STUDENT_FILES_MAX || bytes > STUDENT_BYTES_MAX {
            let mebibytes = STUDENT_BYTES_MAX >> 20;
            return Err(text!("a lab can hand out {STUDENT_FILES_MAX} files with {mebibytes} MiB in total"));
        }
    }
    Ok(())
}

fn is_empty_folder(files: &dyn Files, path: &str) -> bool {
    files.read(path).is_err_and(|error| error.kind() == std::io::ErrorKind::InvalidInput)
}
