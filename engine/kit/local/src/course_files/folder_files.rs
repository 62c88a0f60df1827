//! Reads the files of a course from a folder.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Component, Path, PathBuf};

use labkit_course::Files;
use labkit_notation::manifests::{ManifestFile, is_left_by_tool};
use labkit_submissions::manifests::FoundManifests;
use labkit_text::{Text, text};

/// Maximum size of a file of a course, in bytes.
const FILE_MAX: u64 = labkit_notation::FILE_BYTES_MAX as u64;

/// Maximum number of entries that are read from a folder.
const ENTRIES_MAX: usize = 10_000;

#[derive(Debug, Clone)]
pub struct FolderFiles {
    root: PathBuf,
}

impl FolderFiles {
    pub fn new(root: &Path) -> FolderFiles {
        FolderFiles { root: root.to_owned() }
    }
}

impl Files for FolderFiles {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        read_regular(&self.root, Path::new(path))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let Ok(entries) = fs::read_dir(self.root.join(folder)) else { return Vec::new() };
        let names = entries.flatten().take(ENTRIES_MAX);
        let names = names.map(|entry| entry.file_name().to_string_lossy().into_owned());
        let lists_hidden = has_manifests(folder);
        let is_listed = |name: &String| !name.starts_with('.') || (lists_hidden && !is_left_by_tool(name));
        let mut names: Vec<String> = names.filter(is_listed).collect();
        names.sort();
        names
    }

    fn manifests_in_archive(&self, path: &str) -> Vec<ManifestFile> {
        FoundManifests::at(&self.root.join(path)).files
    }
}

/// Whether a folder is a part of a lab's setup or of one of its own submissions. Like homework, they can have manifests in hidden folders.
fn has_manifests(folder: &str) -> bool {
    let mut parents = folder.rsplit('/').skip(1);
    folder.split('/').any(|name| name == "solution" || name == "setup")
        || parents.any(|name| name == "right" || name == "wrong")
}

/// Reads a regular file of limited size. Refuses paths and links that lead out of `root`.
fn read_regular(root: &Path, path: &Path) -> io::Result<Vec<u8>> {
    let refused = |kind, message: Text| Err(message.into_io_error(kind));
    if path.components().any(|part| !matches!(part, Component::Normal(_) | Component::CurDir)) {
        return refused(ErrorKind::PermissionDenied, text!("the path points outside its folder"));
    }
    let whole = root.join(path).canonicalize()?;
    if !whole.starts_with(root.canonicalize()?) {
        return refused(ErrorKind::PermissionDenied, text!("the link points outside its folder"));
    }
    // Checked before opening, because opening a pipe blocks until it has a writer.
    let metadata = whole.metadata()?;
    if !metadata.is_file() {
        return refused(ErrorKind::InvalidInput, text!("not a regular file"));
    }
    let mut bytes = Vec::with_capacity(metadata.len().min(FILE_MAX) as usize + 1);
    File::open(&whole)?.take(FILE_MAX + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > FILE_MAX {
        return refused(ErrorKind::FileTooLarge, text!("larger than 8 MiB, the limit per file"));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_regular_files_of_limited_size_inside_the_folder_are_read() {
        let folder = tempfile::tempdir().unwrap();
        let files = FolderFiles::new(folder.path());
        fs::write(folder.path().join("lab.yaml"), "kind: Lab").unwrap();
        fs::write(folder.path().join("big.yaml"), vec![b'a'; 10 << 20]).unwrap();
        std::os::unix::fs::symlink("/etc/passwd", folder.path().join("link")).unwrap();
        fs::create_dir(folder.path().join("start")).unwrap();
        let refusal = |path: &str| files.read(path).unwrap_err().to_string();
        assert_eq!(files.read("lab.yaml").unwrap(), b"kind: Lab");
        assert!(refusal("big.yaml").contains("larger than 8 MiB"));
        assert!(refusal("link").contains("points outside"));
        assert!(refusal("../x").contains("points outside"));
        assert!(refusal("start").contains("not a regular file"));
        assert_eq!(files.list(""), ["big.yaml", "lab.yaml", "link", "start"]);
        assert!(files.list("nowhere").is_empty());
    }
}
