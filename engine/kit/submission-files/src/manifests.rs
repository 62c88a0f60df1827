//! Finds homework that consists of plain manifests: one file, a folder, a ZIP file or a repository.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use labkit_course::{Homework, LabFolder};
use labkit_notation::document::decode_leniently;
use labkit_notation::manifests::{MANIFEST_BYTES_MAX, ManifestFile, NeededFiles, has_manifest_ending};
use labkit_text::{Text, text};

use super::located::{self, Located};
use super::names::{is_set_aside, match_name, original_name};
use super::survey::survey;
use super::{FILES_READ_MAX, SUBMISSION_MAX, is_submission_name, unreadable};
use crate::kept::Kept;
use crate::printable::readable;

/// Maximum number of notes about the files of one student.
const NOTES_MAX: usize = 20;

/// Maximum length of a chain of bases that are outside the folder of their lab.
const BASES_MAX: usize = 8;

/// The manifests of one student.
#[derive(Debug)]
pub struct FoundHomework {
    pub homework: Homework,
    files: Vec<ManifestFile>,
    /// Where the files are in the student's folder.
    paths: Vec<PathBuf>,
}

impl FoundHomework {
    /// Returns `None` if there is no manifest for the lab, or if there is a `submission.yaml` for it.
    pub fn find(path: &Path, beside: &[OsString], lab: &LabFolder) -> Option<FoundHomework> {
        let mut found = list(path, beside);
        if found.is_empty() || survey(path, beside).iter().any(|outline| outline.is_work_for(lab.name())) {
            return None;
        }
        // A student may keep the work for all labs in one repository.
        let is_for_lab = |located: &Located| is_named_after(&located.file.path, lab.name());
        if found.iter().any(is_for_lab) {
            found.retain(is_for_lab);
        }
        let files = read_with_needed_files(path, beside, &mut found);
        let paths = found.into_iter().map(|located| located.file.at).collect();
        Some(FoundHomework { homework: Homework::of(&lab.lab, &files)?, files, paths })
    }

    /// Says what is not applied, broken files first.
    pub fn notes(&self) -> Vec<Text> {
        let problems = self.homework.problems.iter().map(|problem| {
            let place = format!("{}:{}", problem.file, problem.line);
            text!("{place} is not applied: {error}", error = problem.message)
        });
        let mut notes = Vec::from_iter(problems.chain(self.homework.notes.iter().cloned()));
        let more = notes.len().saturating_sub(NOTES_MAX);
        notes.truncate(NOTES_MAX);
        notes.extend((more > 0).then(|| text!("and {more} more")));
        notes.iter().map(|note| note.map(|note| note.replace(char::is_control, "\u{fffd}"))).collect()
    }

    pub fn to_kept(&self) -> Kept {
        let readable =
            self.files.iter().zip(&self.paths).filter_map(|(file, path)| {
                Some((file.path.clone(), (path.clone(), file.content.clone().ok()?)))
            });
        Kept::of(&BTreeMap::from_iter(readable))
    }
}

/// Reads the manifests in a ZIP file of a lab's author.
pub fn manifests_in_archive(path: &Path) -> Vec<ManifestFile> {
    let name = format!("{}/", readable(path.file_name().unwrap_or_default()));
    let files = read_with_needed_files(path, &[], &mut list(path, &[])).into_iter();
    files.map(|file| ManifestFile { path: file.path.trim_start_matches(&name).to_owned(), ..file }).collect()
}

/// Returns those of the labs that have a folder with manifests at a path.
pub fn labs_with_manifests<'a>(
    path: &Path,
    beside: &[OsString],
    labs: impl Iterator<Item = &'a str>,
) -> Vec<&'a str> {
    let found = list(path, beside);
    labs.filter(|lab| found.iter().any(|located| is_named_after(&located.file.path, lab))).collect()
}

/// Returns the kinds and names of the first objects at a path, without parsing YAML. Two students define the same
/// objects, whereas two folders of one student do not.
pub fn object_names(path: &Path) -> BTreeSet<String> {
    let mut found = list(path, &[]);
    found.truncate(FILES_READ_MAX);
    let mut names = BTreeSet::new();
    for bytes in read(&found).into_iter().filter_map(|file| file.content.ok()) {
        for rest in String::from_utf8_lossy(&bytes).split("\nkind:").skip(1) {
            let name = rest.split_once("name:").and_then(|(_, name)| name.split_whitespace().next());
            let kind = rest.split_whitespace().next();
            names.extend(kind.zip(name).map(|(kind, name)| format!("{kind}/{name}")));
        }
    }
    names
}

fn is_named_after(path: &str, lab: &str) -> bool {
    path.rsplit('/').skip(1).any(|folder| folder.trim_end_matches(".zip") == lab)
}

/// Of two files that define one object, the later one is nearer to the top, or is no copy, or was submitted again.
fn list(path: &Path, beside: &[OsString]) -> Vec<Located> {
    let mut found = located::list(path, beside, has_manifest_ending);
    // The manifests beside these files belong to a handout, or to the submission of another lab.
    let is_owner = |Located { tree, file, .. }: &&Located| {
        let is_labkits = |bytes: Vec<u8>| {
            decode_leniently(&file.path, &bytes).is_ok_and(|text| text.contains("labkit.dev/"))
        };
        (file.name() == "lab.yaml" || is_submission_name(file.name()))
            && tree.read(&file.at, SUBMISSION_MAX).is_ok_and(is_labkits)
    };
    let owners = found.iter().filter(is_owner).map(|located| &located.file);
    let folders: Vec<PathBuf> = owners.map(|file| file.folder().into()).collect();
    found.retain(|located| !folders.iter().any(|folder| Path::new(&located.file.path).starts_with(folder)));
    found.sort_by_cached_key(|Located { file, .. }| {
        let original = original_name(file.name());
        let quality = match_name(&original, file.name());
        let depth = file.path.matches('/').count();
        (Reverse(depth), file.folder().to_owned(), !is_set_aside(file.name()), original, quality)
    });
    found
}

/// Also reads the other files that kustomizations and charts need, and adds them to `found`.
fn read_with_needed_files(path: &Path, beside: &[OsString], found: &mut Vec<Located>) -> Vec<ManifestFile> {
    let mut files = read(found);
    let mut others = None;
    // A base can name further files.
    for _ in 0..BASES_MAX {
        let missing = NeededFiles::of(&files);
        if missing.is_empty() {
            break;
        }
        let others = others.get_or_insert_with(|| {
            let mut all = located::list(path, beside, |_| true);
            let known = BTreeSet::from_iter(found.iter().map(|located| &located.file.path));
            all.retain(|located| !known.contains(&located.file.path));
            all
        });
        let is_missing = |located: &mut Located| missing.contains(&readable(located.file.path.as_ref()));
        let needed = Vec::from_iter(others.extract_if(.., is_missing));
        if needed.is_empty() {
            break;
        }
        // The first files are read last, so these cannot use up the limit of the manifests.
        found.splice(0..0, needed);
        files = read(found);
    }
    files
}

fn read(found: &[Located]) -> Vec<ManifestFile> {
    let mut left = SUBMISSION_MAX;
    let mut content = |Located { tree, file, .. }: &Located| {
        let too_large = || text!("the total size of the files exceeds 8 MiB, the limit per submission");
        if left == 0 {
            return Err(too_large());
        }
        let bytes = tree.read(&file.at, MANIFEST_BYTES_MAX as u64 + 1).map_err(|error| unreadable(&error))?;
        left = left.saturating_sub(bytes.len() as u64);
        Ok(bytes)
    };
    // The files at the top are read first, so that data in a subfolder cannot use up the limit.
    let files = found.iter().rev().map(|located| ManifestFile {
        path: readable(located.file.path.as_ref()),
        content: content(located),
    });
    let mut files = Vec::from_iter(files);
    files.reverse();
    files
}
