//! Finds a submission in a folder, a file or a ZIP file, in the many forms in which learning platforms, operating
//! systems and browsers save it. `labkit grade` and `labkit run --submission` use it.
//!
//! - [`names`]: matches file names that programs have changed, and finds the student in them.
//! - [`file_tree`]: a folder on disk or in an archive; `archive`: a ZIP file.
//! - [`survey`]: lists the labs that a student's files are for.
//! - [`sources`]: finds programs that are submitted as plain source files, and [`commands`] a controller in another
//!   language. `located` lists the files for both.
//! - [`manifests`]: finds homework that is only manifests, among the files that `repository` lists.
//! - [`kept`]: the copy of a submission for later runs. [`printable`]: escapes names for output. [`time`]: parses the times
//!   that platforms write.
//! - [`unpack`]: turns an upload into a folder, for the command that builds its image.
//!
//! Invariants: an error names the files that were found instead. Only `unpack` writes to the disk.

mod archive;
pub mod commands;
pub mod file_tree;
pub mod kept;
mod located;
pub mod manifests;
pub mod names;
pub mod printable;
mod repository;
pub mod sources;
pub mod survey;
pub mod time;
pub mod unpack;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use labkit_course::Files;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::decode_leniently;
use labkit_text::{Text, text};

use file_tree::{Entry, EntryKind, FileTree};
use names::{PlatformName, is_export, match_name, to_nfc};

use crate::printable::readable;

const SUBMISSION: &str = "submission.yaml";
/// The start of a file with the records of a history, as a class server or a terminal stores them.
pub const RECORDS_START: &[u8] = br#"{"about":"#;
/// Maximum size of a file, in bytes.
const FILE_MAX: u64 = labkit_notation::FILE_BYTES_MAX as u64;
/// Maximum size of all files of a submission together, in bytes.
const SUBMISSION_MAX: u64 = 8 << 20;
/// Maximum number of files that are listed.
const FILES_MAX: usize = 2000;
/// Maximum depth of folders that are searched.
const DEPTH_MAX: usize = 8;
/// Maximum depth of archives within archives, and number of archives searched at each level.
const ARCHIVE_DEPTH_MAX: usize = 2;
const ARCHIVES_MAX: usize = 8;
/// Maximum number of files that are read to recognize a submission by its content.
const FILES_READ_MAX: usize = 20;
/// Archive formats that labkit recognizes but does not read.
pub const UNSUPPORTED_ARCHIVES: [&str; 8] = [".rar", ".7z", ".tar", ".tgz", ".gz", ".xz", ".alz", ".egg"];
/// Maximum number of folders that are searched to decide whether a folder holds the submissions of a whole class.
const FOLDERS_SEARCHED_MAX: usize = 100;
/// Maximum number of files that an error message names.
const NAMES_LISTED_MAX: usize = 5;

/// A submission with its files. As [`Files`], its root is the folder of the submission, and `submission.yaml` is the
/// file that was found, even if it has another name.
#[derive(Debug)]
pub struct SubmissionFiles {
    tree: FileTree,
    files: Vec<FoundFile>,
    /// Whether the submission may read every file of its folder, not only those in `files`.
    owns_folder: bool,
    submission: FoundFile,
    /// Notes for the student about other files that could be the submission.
    pub notes: Vec<Text>,
    /// Number of bytes that may still be read.
    bytes_left: Cell<u64>,
    /// The files that were read, by their path in the submission, with their path in the tree.
    read: RefCell<BTreeMap<String, (PathBuf, Vec<u8>)>>,
}

/// A file that was found.
#[derive(Debug, Clone, PartialEq, Eq)]
struct FoundFile {
    /// Normalized path with `/` as separator, for matching and for messages.
    path: String,
    /// Original path in the file tree.
    at: PathBuf,
}

impl FoundFile {
    fn folder(&self) -> &str {
        self.path.rsplit_once('/').map_or("", |(folder, _)| folder)
    }

    fn folder_name(&self) -> &str {
        self.folder().rsplit('/').next().unwrap_or_default()
    }

    fn name(&self) -> &str {
        self.path.rsplit_once('/').map_or(&self.path, |(_, name)| name)
    }
}

impl SubmissionFiles {
    /// Finds a lab's submission at a path, which may lead into a ZIP file.
    pub fn find(path: &Path, lab: &str) -> Result<SubmissionFiles, Text> {
        SubmissionFiles::find_with(path, &[], lab)
    }

    /// `beside` names the student's other files, if a platform saves the files of all students in one folder.
    pub fn find_with(path: &Path, beside: &[OsString], lab: &str) -> Result<SubmissionFiles, Text> {
        let (tree, files, kind) = list_files(path, beside)?;
        let found = find_among(tree, files, lab, ARCHIVE_DEPTH_MAX)?;
        Ok(SubmissionFiles { owns_folder: found.owns_folder || kind == EntryKind::Folder, ..found })
    }

    /// Uses the given file as the submission. It may refer to the files beside it.
    pub fn file(path: &Path) -> Result<SubmissionFiles, Text> {
        let (tree, at, _) = FileTree::of(path).map_err(|error| unreadable(&error))?;
        // If listing fails, reading the file reports the error.
        let files = walk(&tree, Path::new("")).unwrap_or_default();
        let submission = FoundFile { path: to_nfc(at.as_os_str()), at };
        Ok(SubmissionFiles { owns_folder: true, ..SubmissionFiles::new(tree, files, submission, Vec::new()) })
    }

    fn new(
        tree: FileTree,
        files: Vec<FoundFile>,
        submission: FoundFile,
        notes: Vec<Text>,
    ) -> SubmissionFiles {
        SubmissionFiles {
            tree,
            files,
            owns_folder: false,
            submission,
            notes,
            bytes_left: Cell::new(SUBMISSION_MAX),
            read: RefCell::default(),
        }
    }

    /// Whether the submission is the lab's `start/` in a handout.
    pub fn is_starting_point_of(&self, lab: &str) -> bool {
        let outline = survey::outline(&self.tree, &self.submission);
        outline.is_handed_out && outline.lab.is_none_or(|name| name == lab)
    }

    /// Returns the path and the content of the submission. If it is an export, it can exceed the limit of other files.
    pub fn read_export(&self) -> Option<(PathBuf, Vec<u8>)> {
        let path = &self.submission.at;
        Some((path.clone(), read_submission(&self.tree, path).ok()?))
    }

    /// Returns the files that were read, by their path in the submission, with their path in the student's folder.
    pub fn read_files(&self) -> BTreeMap<String, (PathBuf, Vec<u8>)> {
        self.read.take()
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
}

impl Files for SubmissionFiles {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        if path == SUBMISSION
            && let Some((_, bytes)) = self.read.borrow().get(path)
        {
            return Ok(bytes.clone());
        }
        let refused = |message: Text| Err(message.into_io_error(io::ErrorKind::FileTooLarge));
        let file = if path == SUBMISSION { Some(&self.submission) } else { self.resolve(path) };
        let at = match file {
            Some(file) => file.at.clone(),
            // Reading reports the reason: a link, a path that leads out, or a missing file.
            None if self.owns_folder => self.submission.at.parent().unwrap_or(Path::new("")).join(path),
            None => return Err(io::Error::new(io::ErrorKind::NotFound, "no such file")),
        };
        let bytes = self.tree.read(&at, FILE_MAX + 1)?;
        let size = bytes.len() as u64;
        if size > FILE_MAX {
            return refused(text!("larger than 8 MiB, the limit per file"));
        }
        let Some(bytes_left) = self.bytes_left.get().checked_sub(size) else {
            return refused(text!("the total size of the files exceeds 8 MiB, the limit per submission"));
        };
        self.bytes_left.set(bytes_left);
        self.read.borrow_mut().insert(path.to_owned(), (at, bytes.clone()));
        Ok(bytes)
    }

    fn list(&self, _: &str) -> Vec<String> {
        // A submission lists its files by name.
        Vec::new()
    }
}

/// Whether a folder is one student's submission and not a class. The submission is in the folder itself, or in a folder
/// named after the lab, possibly beside the folders of other labs.
pub fn is_submission(tree: &FileTree, folder: &Path, lab: &str) -> io::Result<bool> {
    let entries = tree.entries(folder)?;
    let is_own_export = |entry: &Entry| {
        let name = entry.name.to_string_lossy();
        is_export(&name) && names::student_of_file(&name) == lab
    };
    if own_submission(&entries).is_some() || entries.iter().any(is_own_export) {
        return Ok(true);
    }
    let folders: Vec<&Entry> = entries.iter().filter(|entry| entry.kind == EntryKind::Folder).collect();
    let is_lab_folder = |entry: &&Entry| {
        let at = folder.join(&entry.name);
        let inside = tree.entries(&at).unwrap_or_default();
        own_submission(&inside).is_some_and(|file| {
            folders.len() == 1
                || has_line(tree, &at.join(&file.name), &format!("lab:{}", entry.name.to_string_lossy()))
        })
    };
    Ok(folders.iter().any(|entry| entry.name == lab) && folders.iter().all(is_lab_folder))
}

/// Whether the submissions directly in a folder name different students, as in a download from Google Classroom.
pub fn has_several_authors(tree: &FileTree, folder: &Path, entries: &[Entry]) -> bool {
    let named = entries.iter().filter(|entry| entry.kind == EntryKind::File).filter_map(|entry| {
        let file = FoundFile { path: to_nfc(&entry.name), at: folder.join(&entry.name) };
        is_submission_name(file.name()).then(|| survey::outline(tree, &file).student)?
    });
    named.take(FILES_READ_MAX).map(|id| names::id_key(&id)).collect::<BTreeSet<_>>().len() > 1
}

/// Whether a name is one that labkit gives to a student's work.
pub fn is_submission_name(name: &str) -> bool {
    match_name(SUBMISSION, name).is_some() || is_export(name)
}

fn own_submission(entries: &[Entry]) -> Option<&Entry> {
    let is_named = |entry: &&Entry| match_name(SUBMISSION, &entry.name.to_string_lossy()).is_some();
    entries.iter().filter(|entry| entry.kind != EntryKind::Folder).find(is_named)
}

/// Whether more than one subfolder contains a submission.
pub fn has_submissions(tree: &FileTree, folder: &Path) -> io::Result<bool> {
    is_in_several_folders(tree, folder, is_submission_name)
}

/// Whether more than one subfolder contains a file with such a name.
pub fn is_in_several_folders(
    tree: &FileTree,
    folder: &Path,
    is_wanted: impl Fn(&str) -> bool + Copy,
) -> io::Result<bool> {
    let entries = tree.entries(folder)?;
    let has_one = |entry: &&Entry| {
        // Errors are reported when the folder is graded.
        let files = walk(tree, &folder.join(&entry.name)).unwrap_or_default();
        files.iter().any(|file| is_wanted(file.name()))
    };
    let folders = entries.iter().filter(|entry| entry.kind == EntryKind::Folder).take(FOLDERS_SEARCHED_MAX);
    Ok(folders.filter(has_one).take(2).count() > 1)
}

/// Whether a file's content is a submission, whatever its name.
pub fn is_submission_file(tree: &FileTree, file: &Path) -> bool {
    starts_like_export(tree, file) || has_line(tree, file, "kind:Submission")
}

fn starts_like_export(tree: &FileTree, file: &Path) -> bool {
    tree.read(file, 16)
        .is_ok_and(|start| start.starts_with(br#"{"kept":"#) || start.starts_with(RECORDS_START))
}

/// Reads a file up to its limit, which is higher for an export because of its history.
fn read_submission(tree: &FileTree, file: &Path) -> io::Result<Vec<u8>> {
    let bytes_max =
        if starts_like_export(tree, file) { labkit_work::FILE_BYTES_MAX as u64 } else { FILE_MAX };
    tree.read(file, bytes_max)
}

/// Lists all files below a folder, outer folders first.
fn walk(tree: &FileTree, root: &Path) -> io::Result<Vec<FoundFile>> {
    let mut files = Vec::new();
    let mut folders = VecDeque::from([(String::new(), root.to_owned(), 0)]);
    while let Some((path, at, depth)) = folders.pop_front() {
        for entry in tree.entries(&at)? {
            let path = join(&path, &to_nfc(&entry.name));
            let at = at.join(&entry.name);
            match entry.kind {
                EntryKind::Folder if depth < DEPTH_MAX => folders.push_back((path, at, depth + 1)),
                EntryKind::Folder => {}
                EntryKind::File | EntryKind::Link | EntryKind::Other => files.push(FoundFile { path, at }),
            }
            if files.len() + folders.len() > FILES_MAX {
                return Ok(files);
            }
        }
    }
    Ok(files)
}

/// Lists the files of a student, under the names that the student gave them.
fn list_files(path: &Path, beside: &[OsString]) -> Result<(FileTree, Vec<FoundFile>, EntryKind), Text> {
    let (tree, inside, kind) = FileTree::of(path).map_err(|error| unreadable(&error))?;
    let found = |at: PathBuf| {
        let name = to_nfc(at.file_name().unwrap_or_default());
        let path = PlatformName::of_file(&name).map_or(name.as_str(), |parts| parts.file).to_owned();
        FoundFile { path, at }
    };
    let files = match kind {
        EntryKind::Link => {
            return Err(text!("the submission is a link, not a folder"));
        }
        EntryKind::Folder => walk(&tree, &inside).map_err(|error| unreadable(&error))?,
        EntryKind::File | EntryKind::Other => {
            let others = beside.iter().map(|name| inside.with_file_name(name));
            [inside.clone()].into_iter().chain(others).map(found).collect()
        }
    };
    Ok((tree, files, kind))
}

fn is_archive(file: &FoundFile) -> bool {
    file.name().to_lowercase().ends_with(".zip")
}

/// Finds the submission in a list of files, or in an archive in that list. A submission for another lab is returned only
/// if there is no other.
fn find_among(
    tree: FileTree,
    files: Vec<FoundFile>,
    lab: &str,
    archive_depth: usize,
) -> Result<SubmissionFiles, Text> {
    let is_for_lab = |tree: &FileTree, file: &FoundFile| survey::outline(tree, file).is_work_for(lab);
    let chosen = choose_submission(&tree, &files, lab);
    let mut archives: Vec<&FoundFile> =
        files.iter().filter(|file| archive_depth > 0 && is_archive(file)).collect();
    if !archives.is_empty() && matches!(&chosen, Ok(Some((file, _))) if is_for_lab(&tree, file)) {
        archives.clear();
    }
    archives.sort_by_key(|file| !file.path.contains(lab));
    let mut fallback = None;
    for file in archives.into_iter().take(ARCHIVES_MAX) {
        let name = display_path(&file.path);
        let found = find_in_archive(&tree, file, lab, archive_depth - 1)
            .map_err(|problem| text!("{name}: {problem}"));
        if found.as_ref().is_ok_and(|found| is_for_lab(&found.tree, &found.submission)) {
            return found;
        }
        fallback.get_or_insert(found);
    }
    match chosen? {
        Some((submission, notes)) => Ok(SubmissionFiles::new(tree, files, submission, notes)),
        None => fallback.unwrap_or_else(|| Err(not_found(&files))),
    }
}

fn find_in_archive(
    tree: &FileTree,
    file: &FoundFile,
    lab: &str,
    archive_depth: usize,
) -> Result<SubmissionFiles, Text> {
    let archive = tree.archive(&file.at).map_err(|error| unreadable(&error))?;
    let files = walk(&archive, Path::new("")).map_err(|error| unreadable(&error))?;
    let found = find_among(archive, files, lab, archive_depth)?;
    Ok(SubmissionFiles { owns_folder: true, ..found })
}

/// Chooses the submission in a list of files, and returns notes about the other candidates.
fn choose_submission(
    tree: &FileTree,
    files: &[FoundFile],
    lab: &str,
) -> Result<Option<(FoundFile, Vec<Text>)>, Text> {
    let mut found = candidates(tree, files);
    if found.len() > 1 {
        found = most_likely(tree, &found, lab);
    }
    // `labkit submit` has checked its file, so an export counts only without one.
    let exports: Vec<&FoundFile> = found.iter().copied().filter(|file| is_export(file.name())).collect();
    let exports = if exports.len() < found.len() { exports } else { Vec::new() };
    found.retain(|file| !exports.contains(file));
    let mut folders: BTreeMap<&str, Vec<&FoundFile>> = BTreeMap::new();
    for file in &found {
        folders.entry(file.folder()).or_default().push(file);
    }
    let here = folders.remove("").or_else(|| folders.remove(lab));
    let content = |file: &FoundFile| tree.read(&file.at, FILE_MAX).ok();
    let mut beside = match here {
        Some(here) => here,
        None if folders.len() <= 1 => folders.into_values().next().unwrap_or_default(),
        None if found[1..].iter().all(|other| content(other) == content(found[0])) => vec![found[0]],
        None => return Err(ambiguous(&found)),
    };
    let export = format!("{lab}.labkit.json");
    beside
        .sort_by_key(|file| match_name(SUBMISSION, file.name()).or_else(|| match_name(&export, file.name())));
    let Some(chosen) = beside.pop() else { return Ok(None) };
    let others = beside.into_iter().chain(exports).filter(|other| content(other) != content(chosen));
    let notes = others.map(|other| {
        let chosen = display_path(chosen.name());
        let other = display_path(other.name());
        text!("{chosen} was graded; {other} in the same folder has different content")
    });
    Ok(Some((chosen.clone(), notes.collect())))
}

/// Keeps the candidates that are most likely the student's work for the lab.
fn most_likely<'a>(tree: &FileTree, candidates: &[&'a FoundFile], lab: &str) -> Vec<&'a FoundFile> {
    let rank = |file: &FoundFile| {
        let outline = survey::outline(tree, file);
        let names_lab =
            outline.lab.as_deref() == Some(lab) || has_line(tree, &file.at, &format!("lab:{lab}"));
        // A damaged file of the student is more likely the work than the starting point is.
        (outline.is_work_for(lab), names_lab)
    };
    let ranked: Vec<_> = candidates.iter().map(|file| (rank(file), *file)).collect();
    let best = ranked.iter().map(|(rank, _)| *rank).max();
    ranked.into_iter().filter(|(rank, _)| Some(*rank) == best).map(|(_, file)| file).collect()
}

/// Returns the files with a matching name. If there are none besides starting points, adds the files whose content is a
/// submission. Starting points come last.
fn candidates<'a>(tree: &FileTree, files: &'a [FoundFile]) -> Vec<&'a FoundFile> {
    let is_named = |file: &&FoundFile| is_submission_name(file.name()) && !is_manifest(tree, &file.at);
    let (named, others): (Vec<_>, Vec<_>) = files.iter().partition(is_named);
    let (starts, named): (Vec<_>, Vec<_>) = named.into_iter().partition(|file| file.folder_name() == "start");
    if !named.is_empty() {
        return [named, starts].concat();
    }
    let is_text = |file: &&FoundFile| {
        let name = file.name().to_lowercase();
        [".yaml", ".yml", ".txt", ".json", ".jsonl"].iter().any(|ending| name.ends_with(ending))
            || !name.contains('.')
    };
    let texts = others.into_iter().filter(is_text).take(FILES_READ_MAX);
    texts.filter(|file| is_submission_file(tree, &file.at)).chain(starts).collect()
}

/// A student may well name a manifest `submission.yaml`.
fn is_manifest(tree: &FileTree, file: &Path) -> bool {
    let bytes = tree.read(file, FILE_MAX).unwrap_or_default();
    let text = decode_leniently("", &bytes).unwrap_or_default();
    !text.contains("labkit.dev/") && text.lines().any(|line| line.starts_with("metadata:"))
}

/// Whether a file contains a line, ignoring blanks, quotes, commas and comments. Ignoring NUL bytes makes it work for
/// UTF-16, too.
fn has_line(tree: &FileTree, file: &Path, line: &str) -> bool {
    let bytes = tree.read(file, FILE_MAX).unwrap_or_default();
    let plain = bytes.into_iter().filter(|byte| !matches!(byte, 0 | b' ' | b'\t' | b'"' | b'\'' | b','));
    let plain: Vec<u8> = plain.collect();
    let mut lines = plain.split(|byte| matches!(byte, b'\n' | b'\r'));
    lines.any(|found| found.split(|byte| *byte == b'#').next() == Some(line.as_bytes()))
}

fn unreadable(error: &io::Error) -> Text {
    text!("cannot be read: {error}", error = Text::of_io_error(error))
}

fn ambiguous(candidates: &[&FoundFile]) -> Text {
    let names = list_paths(candidates.iter().copied());
    text!("there are several submissions, and it is unclear which one is for this lab: {names}")
}

fn not_found(files: &[FoundFile]) -> Text {
    if files.is_empty() {
        return text!("there is no submission.yaml: the folder is empty");
    }
    let is_packed = |file: &&FoundFile| {
        let name = file.name().to_lowercase();
        UNSUPPORTED_ARCHIVES.iter().any(|ending| name.ends_with(ending))
    };
    if let Some(packed) = files.iter().find(is_packed) {
        let name = display_path(&packed.path);
        return text!("{name} is in an archive format that labkit does not support; extract it, or use ZIP");
    }
    let names = list_paths(files);
    text!("there is no submission.yaml; found {names}")
}

fn list_paths<'a>(files: impl IntoIterator<Item = &'a FoundFile>) -> String {
    let mut names: Vec<String> =
        files.into_iter().take(NAMES_LISTED_MAX + 1).map(|file| display_path(&file.path)).collect();
    if names.len() > NAMES_LISTED_MAX {
        names[NAMES_LISTED_MAX] = "...".to_owned();
    }
    names.join(", ")
}

/// Shortens a path and escapes unprintable characters, for messages.
fn display_path(path: &str) -> String {
    let path = readable(path.as_ref());
    path.char_indices().nth(80).map_or_else(|| path.clone(), |(end, _)| format!("{}…", &path[..end]))
}

fn join(folder: &str, name: &str) -> String {
    if folder.is_empty() { name.to_owned() } else { format!("{folder}/{name}") }
}

#[cfg(test)]
mod tests;
