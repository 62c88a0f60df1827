//! Finds a `submission.yaml`, and reads the files that it refers to.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io;
use std::path::Path;
use std::rc::Rc;

use labkit_course::Files;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::decode_leniently;
use labkit_text::{Text, text};

use crate::choice::{choose_submissions, not_found};
use crate::file_tree::{EntryKind, FileTree, Location};
use crate::found_file::{FoundFile, Listing, display_path, is_archive, join, list_files, unreadable, walk};
use crate::kept::{Kept, KeptFile};
use crate::limits::{
    ALTERNATIVES_MAX, ARCHIVE_DEPTH_MAX, ARCHIVES_MAX, FILE_BYTES_MAX, SUBMISSION_BYTES_MAX,
};
use crate::names::{match_name, to_nfc};
use crate::recognition::{SUBMISSION, read_submission};
use crate::survey;

/// A submission with its files. As [`Files`], its root is the folder of the submission, and `submission.yaml` is the
/// file that was found, even if it has another name.
#[derive(Debug)]
pub struct SubmissionFiles {
    /// The path of the submission in the upload, for messages.
    pub name: String,
    tree: Rc<FileTree>,
    files: Rc<[FoundFile]>,
    /// Whether the submission may read every file of its folder, not only those in `files`.
    owns_folder: bool,
    pub(crate) submission: FoundFile,
    /// Notes for the student about other files that could be the submission.
    pub notes: Vec<Text>,
    /// Number of bytes that may still be read.
    bytes_left: Cell<u64>,
    /// The files that were read, by their path in the submission.
    read: RefCell<BTreeMap<String, KeptFile>>,
}

impl SubmissionFiles {
    /// Returns the only one of the submissions that were found.
    pub fn only(mut all: Vec<SubmissionFiles>) -> Result<SubmissionFiles, Text> {
        if all.len() > 1 {
            return Err(ambiguous(&all));
        }
        Ok(all.remove(0))
    }

    /// Finds at least one submission. There are several if different ones are in folders or archives beside each other.
    /// `beside` names the student's other files, if a platform saves those of all students in one folder.
    pub fn find_all(path: &Path, beside: &[OsString], lab: &str) -> Result<Vec<SubmissionFiles>, Text> {
        let Listing { tree, files, kind } = list_files(path, beside)?;
        let mut all = find_among(tree, files, lab, ARCHIVE_DEPTH_MAX)?;
        if all.len() > 1 {
            let mut seen = BTreeSet::new();
            all.retain(|found| seen.insert(survey::outline(&found.tree, &found.submission).digest));
        }
        if all.len() > ALTERNATIVES_MAX {
            return Err(ambiguous(&all));
        }
        all.iter_mut().for_each(|found| found.owns_folder |= kind == EntryKind::Folder);
        Ok(all)
    }

    /// Uses the given file as the submission. It may refer to the files beside it.
    pub fn file(path: &Path) -> Result<SubmissionFiles, Text> {
        let Location { tree, inside: at, .. } = FileTree::locate(path).map_err(|error| unreadable(&error))?;
        // If listing fails, reading the file reports the error.
        let files = walk(&tree, Path::new("")).unwrap_or_default();
        let submission = FoundFile { path: to_nfc(at.as_os_str()), at };
        Ok(SubmissionFiles {
            owns_folder: true,
            ..SubmissionFiles::new(Rc::new(tree), files.into(), submission, Vec::new())
        })
    }

    fn new(
        tree: Rc<FileTree>,
        files: Rc<[FoundFile]>,
        submission: FoundFile,
        notes: Vec<Text>,
    ) -> SubmissionFiles {
        SubmissionFiles {
            name: display_path(&submission.path),
            tree,
            files,
            owns_folder: false,
            submission,
            notes,
            bytes_left: Cell::new(SUBMISSION_BYTES_MAX),
            read: RefCell::default(),
        }
    }

    /// Whether the submission is the lab's `start/` in a handout.
    pub fn is_starting_point_of(&self, lab: &str) -> bool {
        let outline = survey::outline(&self.tree, &self.submission);
        outline.is_handed_out && outline.lab.is_none_or(|name| name == lab)
    }

    /// Reads the submission's own file. If it is an export, it can exceed the limit of other files.
    pub fn read_export(&self) -> Option<KeptFile> {
        let path = &self.submission.at;
        let content = read_submission(&self.tree, path).ok()?;
        Some(KeptFile { path: path.clone(), content })
    }

    /// Returns a copy of the files that were read from the upload at a path.
    pub fn kept(&self, path: &Path, beside: &[OsString]) -> Kept {
        Kept::of_upload(path, beside, &self.read.borrow())
    }

    /// Replaces the file names in the problems with the paths of the files that were found.
    pub fn with_found_paths(&self, mut problems: Vec<Diagnostic>) -> Vec<Diagnostic> {
        for problem in &mut problems {
            problem.file = if problem.file == SUBMISSION {
                self.submission.path.clone()
            } else {
                join(self.submission.folder(), &problem.file)
            };
        }
        problems
    }

    /// Finds the file for a path in the submission: the exact path, else the most similar name in that folder.
    fn resolve(&self, path: &str) -> Option<&FoundFile> {
        let wanted = join(self.submission.folder(), &to_nfc(path.trim_start_matches("./").as_ref()));
        if let Some(exact) = self.files.iter().find(|file| file.path == wanted) {
            return Some(exact);
        }
        let (folder, name) = wanted.rsplit_once('/').unwrap_or(("", &wanted));
        let beside = self.files.iter().filter(|file| file.folder() == folder);
        let near = beside.filter_map(|file| Some((match_name(name, file.name())?, file)));
        near.max_by_key(|(quality, _)| *quality).map(|(_, file)| file)
    }

    /// Reads a file as it was submitted, and adds it to the copy.
    fn read_original(&self, path: &str) -> io::Result<Vec<u8>> {
        if path == SUBMISSION
            && let Some(file) = self.read.borrow().get(path)
        {
            return Ok(file.content.clone());
        }
        let refused = |message: Text| Err(message.into_io_error(io::ErrorKind::FileTooLarge));
        let file = if path == SUBMISSION { Some(&self.submission) } else { self.resolve(path) };
        let at = match file {
            Some(file) => file.at.clone(),
            // Reading reports the reason: a link, a path that leads out, or a missing file.
            None if self.owns_folder => self.submission.at.parent().unwrap_or(Path::new("")).join(path),
            None => return Err(io::Error::new(io::ErrorKind::NotFound, "no such file")),
        };
        let bytes = self.tree.read(&at, FILE_BYTES_MAX + 1)?;
        let size = bytes.len() as u64;
        if size > FILE_BYTES_MAX {
            return refused(text!("larger than 8 MiB, the limit per file"));
        }
        let Some(bytes_left) = self.bytes_left.get().checked_sub(size) else {
            return refused(text!("the total size of the files exceeds 8 MiB, the limit per submission"));
        };
        self.bytes_left.set(bytes_left);
        self.read.borrow_mut().insert(path.to_owned(), KeptFile { path: at, content: bytes.clone() });
        Ok(bytes)
    }
}

impl Files for SubmissionFiles {
    /// Returns text as UTF-8, because the loader refuses to guess. It reports any other content.
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        let bytes = self.read_original(path)?;
        Ok(decode_leniently(path, &bytes).map_or(bytes, String::into_bytes))
    }

    fn list(&self, _: &str) -> Vec<String> {
        // A submission lists its files by name.
        Vec::new()
    }
}

/// Finds the submissions in a list of files, or in the archives in that list. A submission for another lab is returned only
/// if there is no other.
fn find_among(
    tree: FileTree,
    files: Vec<FoundFile>,
    lab: &str,
    archive_depth: usize,
) -> Result<Vec<SubmissionFiles>, Text> {
    let is_for_lab =
        |found: &SubmissionFiles| survey::outline(&found.tree, &found.submission).is_work_for(lab);
    let tree = Rc::new(tree);
    let files: Rc<[FoundFile]> = files.into();
    let mut unpacked = Vec::new();
    for (submission, notes) in choose_submissions(&tree, &files, lab) {
        unpacked.push(SubmissionFiles::new(Rc::clone(&tree), Rc::clone(&files), submission, notes));
    }
    let mut archives: Vec<&FoundFile> =
        files.iter().filter(|file| archive_depth > 0 && is_archive(file)).collect();
    if !archives.is_empty() && unpacked.iter().any(is_for_lab) {
        archives.clear();
    }
    // An archive that is named after the lab is searched first.
    archives.sort_by_key(|file| !file.path.contains(lab));
    let mut packed = Vec::new();
    let mut fallback = None;
    for file in archives.into_iter().take(ARCHIVES_MAX) {
        match find_in_archive(&tree, file, lab, archive_depth - 1) {
            Ok(found) if found.iter().any(is_for_lab) => packed.extend(found),
            other => {
                let name = display_path(&file.path);
                fallback.get_or_insert(other.map_err(|problem| text!("{name}: {problem}")));
            }
        }
    }
    match [packed, unpacked].into_iter().find(|found| !found.is_empty()) {
        Some(found) => Ok(found),
        None => fallback.unwrap_or_else(|| Err(not_found(&files))),
    }
}

fn find_in_archive(
    tree: &FileTree,
    file: &FoundFile,
    lab: &str,
    archive_depth: usize,
) -> Result<Vec<SubmissionFiles>, Text> {
    let archive = tree.archive(&file.at).map_err(|error| unreadable(&error))?;
    let files = walk(&archive, Path::new("")).map_err(|error| unreadable(&error))?;
    let mut all = find_among(archive, files, lab, archive_depth)?;
    for found in &mut all {
        found.owns_folder = true;
        found.name = join(&display_path(&file.path), &found.name);
    }
    Ok(all)
}

fn ambiguous(all: &[SubmissionFiles]) -> Text {
    let mut names: Vec<&str> = all.iter().take(ALTERNATIVES_MAX).map(|found| found.name.as_str()).collect();
    names.extend((all.len() > ALTERNATIVES_MAX).then_some("..."));
    let names = names.join(", ");
    text!("there are several submissions, and it is unclear which one is for this lab: {names}")
}
