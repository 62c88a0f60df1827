//! Looks into a student's files without loading them, to learn which labs they are for and who made them. The results
//! only decide where a submission is sent; a worker process validates it.

use std::ffi::OsString;
use std::path::Path;

use labkit_notation::document::to_text;
use labkit_sim::seed::fnv1a;
use serde::Deserialize;

use crate::file_tree::FileTree;
use crate::found_file::{FoundFile, Listing, is_archive, list_files, walk};
use crate::limits::ARCHIVE_DEPTH_MAX;
use crate::recognition::{RECORDS_START, candidates, read_submission};

/// Maximum number of submissions, and of archives, that are read for one student.
const READ_MAX: usize = 256;
const ARCHIVES_READ_MAX: usize = 64;

/// The main facts of a `submission.yaml`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outline {
    /// The name of the folder that contains the file.
    pub folder: String,
    pub lab: Option<String>,
    /// The id that the student passed to `labkit start`.
    pub student: Option<String>,
    pub digest: u64,
    /// Whether it is a part of a handout: the lab itself, or its `start/`. Only the lab can tell whether it was edited.
    pub is_handed_out: bool,
}

/// The main facts of a page's export, a snapshot, or the first record of a history.
#[derive(Deserialize)]
struct Export {
    lab: Option<String>,
    student: Option<String>,
    about: Option<Box<Export>>,
    kept: Option<Box<Export>>,
    snapshot: Option<Box<Export>>,
}

/// Returns the submissions at a path. Files that cannot be read are skipped.
pub fn survey(path: &Path, beside: &[OsString]) -> Vec<Outline> {
    let mut outlines = Vec::new();
    let mut archives_left = ARCHIVES_READ_MAX;
    if let Ok(Listing { tree, files, .. }) = list_files(path, beside) {
        collect(&tree, &files, ARCHIVE_DEPTH_MAX, &mut archives_left, &mut outlines);
    }
    outlines
}

/// Adds the outlines of `files` to `found`, and searches `depth` more levels of archives.
fn collect(
    tree: &FileTree,
    files: &[FoundFile],
    depth: usize,
    archives_left: &mut usize,
    found: &mut Vec<Outline>,
) {
    let room = READ_MAX.saturating_sub(found.len());
    let submissions = candidates(tree, files).into_iter().map(|file| outline(tree, file));
    let labs = files.iter().filter(|file| file.name() == "lab.yaml").map(outline_of_lab);
    found.extend(submissions.chain(labs).take(room));
    for file in files.iter().filter(|file| depth > 0 && is_archive(file)) {
        let Some(left) = archives_left.checked_sub(1) else { return };
        *archives_left = left;
        if let Ok(archive) = tree.archive(&file.at) {
            let files = walk(&archive, Path::new("")).unwrap_or_default();
            collect(&archive, &files, depth - 1, archives_left, found);
        }
    }
}

/// Describes a `lab.yaml` that the student has uploaded with the rest of a handout. Its folder has the lab's name.
fn outline_of_lab(file: &FoundFile) -> Outline {
    let folder = file.folder_name().to_owned();
    let lab = (!folder.is_empty()).then(|| folder.clone());
    Outline { folder, lab, student: None, digest: 0, is_handed_out: true }
}

/// Describes a submission in JSON or YAML. One that cannot be read counts as empty: the worker reports the error.
pub(super) fn outline(tree: &FileTree, file: &FoundFile) -> Outline {
    let bytes = read_submission(tree, &file.at).unwrap_or_default();
    let text = to_text(&bytes).text;
    let json = match text.split_once('\n') {
        Some((first, _)) if bytes.starts_with(RECORDS_START) => first,
        _ => &text,
    };
    let folder = file.folder_name().to_owned();
    let digest = fnv1a(&bytes);
    if let Ok(Export { lab, about, kept, snapshot, .. }) = serde_json::from_str(json) {
        let lab = snapshot.or(about).and_then(|part| part.lab).or(lab);
        let student = kept.and_then(|kept| kept.student);
        return Outline { folder, lab, student, digest, is_handed_out: false };
    }
    // The YAML is searched as text, because only a worker may parse it.
    let lab = text.lines().find_map(|line| value(line.strip_prefix("lab:")?));
    let played = text.split_once("\nplayed:").map(|(_, played)| played);
    let student = played.and_then(|played| value(played.split_once("student:")?.1));
    let is_handed_out = folder == "start" && played.is_none();
    Outline { folder, lab, student, digest, is_handed_out }
}

impl Outline {
    /// Whether it is the student's own work, and not for another lab.
    pub fn is_work_for(&self, lab: &str) -> bool {
        !self.is_handed_out && self.lab.as_deref().is_none_or(|name| name == lab)
    }
}

/// Returns the YAML scalar at the start of a text.
fn value(text: &str) -> Option<String> {
    let value = text.split(['\n', '#', ',', '}']).next()?.trim().trim_matches(['"', '\'']);
    (!value.is_empty()).then(|| value.to_owned())
}
