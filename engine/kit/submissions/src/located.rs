//! Lists the files of one type in a student's upload, including those in its archives.

use std::ffi::OsString;
use std::path::Path;
use std::rc::Rc;

use crate::file_tree::FileTree;
use crate::found_file::{FoundFile, Listing, is_archive, join, list_files, walk};
use crate::limits::{ARCHIVE_DEPTH_MAX, ARCHIVES_MAX};

/// A file whose path begins with the archives that contain it.
pub(super) struct Located {
    pub tree: Rc<FileTree>,
    pub file: FoundFile,
    /// Whether it is beside a `lab.yaml`, where a handout has the skeleton.
    pub is_in_lab: bool,
}

/// Lists the files whose names are wanted. Folders and archives that cannot be read are skipped.
pub(super) fn list(path: &Path, beside: &[OsString], is_wanted: fn(&str) -> bool) -> Vec<Located> {
    let mut found = Vec::new();
    if let Ok(Listing { tree, files, .. }) = list_files(path, beside) {
        collect(&Rc::new(tree), &files, is_wanted, "", ARCHIVE_DEPTH_MAX, &mut found);
    }
    found
}

/// Adds the wanted files to `found`, and searches `depth` more levels of archives. `outer` is the path of the archive
/// that `tree` is.
fn collect(
    tree: &Rc<FileTree>,
    files: &[FoundFile],
    is_wanted: fn(&str) -> bool,
    outer: &str,
    depth: usize,
    found: &mut Vec<Located>,
) {
    let labs: Vec<_> = files.iter().filter(|file| file.name() == "lab.yaml").map(FoundFile::folder).collect();
    for file in files.iter().filter(|file| is_wanted(file.name()) && !file.path.contains("node_modules/")) {
        let is_in_lab = labs.contains(&file.folder());
        let file = FoundFile { path: join(outer, &file.path), at: file.at.clone() };
        found.push(Located { tree: Rc::clone(tree), file, is_in_lab });
    }
    for file in files.iter().filter(|file| depth > 0 && is_archive(file)).take(ARCHIVES_MAX) {
        if let Ok(archive) = tree.archive(&file.at) {
            let inner = walk(&archive, Path::new("")).unwrap_or_default();
            collect(&Rc::new(archive), &inner, is_wanted, &join(outer, &file.path), depth - 1, found);
        }
    }
}
