//! Access to a course's files, on disk or embedded in the binary. `local` implements both; this crate opens no files.

use std::collections::BTreeMap;
use std::io;

use labkit_notation::manifests::ManifestFile;
use labkit_text::{Text, text};

/// The files of a course or a lab. Paths are relative and use `/` as the separator.
pub trait Files {
    fn read(&self, path: &str) -> io::Result<Vec<u8>>;

    /// Names of the entries in a folder, sorted. Empty if the folder does not exist.
    fn list(&self, folder: &str) -> Vec<String>;

    /// Reads the manifests in a ZIP file. Only a folder on disk can do that.
    fn manifests_in_archive(&self, _path: &str) -> Vec<ManifestFile> {
        Vec::new()
    }

    /// Whether a course has taken this file from the built-in course.
    fn is_built_in(&self, _path: &str) -> bool {
        false
    }

    /// Whether the files are known to match their schemas with all variants, so that the loader need not check this.
    fn are_validated(&self) -> bool {
        false
    }

    /// Returns files that are faster to read, and have the same outline and syllabus. No lab can be run from them.
    fn for_lists(&self) -> Option<Box<dyn Files + '_>> {
        None
    }
}

/// Files in memory, by path.
#[derive(Debug, Clone, Default)]
pub struct MemoryFiles(pub BTreeMap<String, Vec<u8>>);

impl Files for MemoryFiles {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        self.0.get(path).cloned().ok_or_else(|| io::Error::new(io::ErrorKind::NotFound, "no such file"))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let prefix = if folder.is_empty() { String::new() } else { format!("{folder}/") };
        let inside = self.0.keys().filter_map(|path| path.strip_prefix(&prefix));
        let mut names: Vec<String> =
            inside.filter_map(|path| path.split('/').next()).map(str::to_owned).collect();
        names.dedup();
        names
    }
}

/// Reads all files below a folder. Their paths are relative to it.
pub fn files_below(files: &dyn Files, folder: &str) -> MemoryFiles {
    let mut found = BTreeMap::new();
    let mut names = files.list(folder);
    while let Some(name) = names.pop() {
        let path = join(folder, &name);
        names.extend(files.list(&path).iter().map(|entry| join(&name, entry)));
        if let Ok(bytes) = files.read(&path) {
            found.insert(name, bytes);
        }
    }
    MemoryFiles(found)
}

/// Joins two path parts. The first may be empty.
pub fn join(folder: &str, name: &str) -> String {
    if folder.is_empty() { name.to_owned() } else { format!("{folder}/{name}") }
}

/// Reads a file of the lab's folder.
pub(crate) fn read_within(files: &dyn Files, folder: &str, file: &str) -> Result<Vec<u8>, Text> {
    if file.starts_with('/') || file.split('/').any(|part| part == "..") {
        return Err(text!("`{file}` is outside the lab's folder"));
    }
    let bytes = files
        .read(&join(folder, file))
        .map_err(|error| text!("cannot read `{file}`: {error}", error = Text::of_io_error(&error)))?;
    if bytes.len() > 1 << 20 {
        return Err(text!("`{file}` is larger than 1 MiB"));
    }
    Ok(bytes)
}

/// Whether a file does not exist. Other errors are reported when it is read.
pub(crate) fn is_absent(files: &dyn Files, path: &str) -> bool {
    files.read(path).is_err_and(|error| error.kind() == std::io::ErrorKind::NotFound)
}
