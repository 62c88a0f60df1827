//! Notices that an author has saved a file. Polling works with every editor and on every file system, including the shared
//! folders of virtual machines.

use std::fs::{self, Metadata};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use labkit_course::LabLock;

/// How often the files are looked at.
pub const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Maximum number of files and folders that are looked at.
const ENTRIES_MAX: usize = 20_000;

/// Folders that tools write.
const OUTPUT_FOLDERS: [&str; 3] = ["labkit-book", "node_modules", "target"];

/// A hash of the names, sizes and modification times of the files below a folder.
///
/// A folder without any solution may be a handout, in which a student saves their own files. There, only the definitions
/// and the pages count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stamp(u64);

impl Stamp {
    pub fn of(folder: &Path) -> Stamp {
        let mut files = files_below(folder);
        let is_in_solution = |path: &Path| {
            path.strip_prefix(folder).is_ok_and(|inside| inside.iter().any(|part| part == "solution"))
        };
        if !files.iter().any(|(path, _)| is_in_solution(path)) {
            files.retain(|(path, _)| is_definition(path));
        }
        // This process may write its log there.
        for stream in ["/dev/stdout", "/dev/stderr"] {
            if let Ok(log) = fs::metadata(stream) {
                files.retain(|(_, metadata)| metadata.dev() != log.dev() || metadata.ino() != log.ino());
            }
        }
        files.sort_by(|(one, _), (other, _)| one.cmp(other));
        let mut hasher = DefaultHasher::new();
        for (path, metadata) in files {
            (path, metadata.len(), metadata.mtime(), metadata.mtime_nsec()).hash(&mut hasher);
        }
        Stamp(hasher.finish())
    }
}

fn is_definition(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    ["lab.yaml", LabLock::FILE, "course.yaml"].contains(&&*name)
        || (name.starts_with("README.") && name.ends_with(".md"))
}

/// Lists the files below a folder. Entries that cannot be read are skipped, because an editor may be replacing them.
fn files_below(folder: &Path) -> Vec<(PathBuf, Metadata)> {
    let mut files = Vec::new();
    let mut folders = vec![folder.to_owned()];
    let mut count = 0;
    while let Some(folder) = folders.pop() {
        let Ok(entries) = fs::read_dir(folder) else { continue };
        for entry in entries.flatten().take(ENTRIES_MAX.saturating_sub(count)) {
            count += 1;
            let name = entry.file_name();
            let path = entry.path();
            let name = name.to_string_lossy();
            // Editors keep their own files beside the one that is open.
            if name.starts_with(['.', '#']) || name.ends_with('~') {
                continue;
            }
            let Ok(metadata) = entry.metadata() else { continue };
            if !metadata.is_dir() {
                files.push((path, metadata));
            } else if !OUTPUT_FOLDERS.contains(&&*name) && !is_book(&path) {
                folders.push(path);
            }
        }
    }
    files
}

/// Whether a book was built in a folder, by this release or an earlier one.
fn is_book(folder: &Path) -> bool {
    [".labkit-book.sha256", ".labkit-book"].iter().any(|name| folder.join(name).exists())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_students_own_files_are_no_edit() {
        let folder = tempfile::tempdir().unwrap();
        let changes = |name: &str| {
            let before = Stamp::of(folder.path());
            crate::storage::files::write_file(&folder.path().join(name), "text", labkit_files::Access::Usual)
                .unwrap();
            Stamp::of(folder.path()) != before
        };
        assert!(
            changes("lab.yaml")
                && changes("lab.lock")
                && changes("README.ko.md")
                && !changes("setup/web.yaml")
        );
        assert!(changes("solution/web.yaml") && changes("setup/db.yaml") && !changes(".lab.yaml.swp"));
    }
}
