//! Notes what a command reads in a course's folder, so that a later one can tell whether it would read the same.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use labkit_course::Files;
use labkit_notation::manifests::ManifestFile;
use labkit_sim::seed::fnv1a;
use serde::{Deserialize, Serialize};

use crate::course_files::folder_files::FolderFiles;

/// Each access with the digest of its result. A file that has changed between two accesses is listed twice.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Reads(BTreeSet<(Access, String, u64)>);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Access {
    File,
    Folder,
    Archive,
}

/// The files of a folder, with a note of each access.
pub(crate) struct NotedFiles {
    pub files: FolderFiles,
    pub reads: Rc<RefCell<Reads>>,
}

impl Reads {
    /// Whether each access to the folder still has its result. The command may have created its `output` in the folder.
    pub fn are_unchanged(&self, folder: &Path, output: &Path) -> bool {
        let files = FolderFiles::new(folder);
        let leads_to_output =
            |path: PathBuf| std::path::absolute(path).is_ok_and(|path| output.starts_with(path));
        self.0.iter().all(|(access, path, digest)| match access {
            Access::File => *digest == digest_of_file(&files.read(path)),
            Access::Archive => *digest == digest_of(&files.manifests_in_archive(path)),
            Access::Folder => {
                let names = files.list(path);
                let others = names.iter().filter(|name| !leads_to_output(folder.join(path).join(name)));
                [digest_of(&names), digest_of(&Vec::from_iter(others))].contains(digest)
            }
        })
    }
}

impl NotedFiles {
    fn note(&self, access: Access, path: &str, digest: u64) {
        self.reads.borrow_mut().0.insert((access, path.to_owned(), digest));
    }
}

impl Files for NotedFiles {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        let content = self.files.read(path);
        self.note(Access::File, path, digest_of_file(&content));
        content
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let names = self.files.list(folder);
        self.note(Access::Folder, folder, digest_of(&names));
        names
    }

    fn manifests_in_archive(&self, path: &str) -> Vec<ManifestFile> {
        let manifests = self.files.manifests_in_archive(path);
        self.note(Access::Archive, path, digest_of(&manifests));
        manifests
    }
}

fn digest_of_file(content: &io::Result<Vec<u8>>) -> u64 {
    digest_of(&content.as_deref().map(fnv1a).map_err(io::Error::kind))
}

fn digest_of(result: &impl std::fmt::Debug) -> u64 {
    fnv1a(format!("{result:?}").as_bytes())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn only_what_was_read_counts() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
        fs::create_dir(folder.path().join("listed")).unwrap();
        write("read", "first");
        let is_unchanged_after = |name: &str| {
            let noted = NotedFiles { files: FolderFiles::new(folder.path()), reads: Rc::default() };
            drop((noted.read("read"), noted.read("missing"), noted.list("listed")));
            write(name, "second");
            noted.reads.borrow().are_unchanged(folder.path(), &folder.path().join("listed/output/book"))
        };
        assert_eq!(["other", "listed/output"].map(is_unchanged_after), [true; 2]);
        assert_eq!(["read", "missing", "listed/new"].map(is_unchanged_after), [false; 3]);
    }
}
