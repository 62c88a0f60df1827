//! Finds homework that consists of plain manifests: one file, a folder, a ZIP file or a repository.
//!
//! Invariant: a note names each manifest that is left out, apart from those of a handout beside the work.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use labkit_course::{Homework, LabFolder};
use labkit_notation::document::{encoding_notice, to_text};
use labkit_notation::manifests::{
    MANIFEST_BYTES_MAX, ManifestFile, NeededFiles, has_manifest_ending, mentions_object, precedence,
};
use labkit_text::{Text, text};

use crate::found_file::{display_path, list_paths, unreadable};
use crate::kept::{Kept, KeptFile};
use crate::limits::{FILES_MAX, FILES_READ_MAX, SUBMISSION_BYTES_MAX};
use crate::located::Located;
use crate::printable::readable;
use crate::recognition::is_submission_name;
use crate::repository::Repository;
use crate::survey::{outline, survey};
use crate::upload::Assembled;

/// Maximum number of notes about the files of one student.
const NOTES_MAX: usize = 100;

/// Maximum length of a chain of kustomize bases that are outside the folder of their lab.
const BASE_CHAIN_MAX: usize = 8;

/// The number of bytes that show whether a file with another ending is a manifest.
const BEGINNING_BYTES: u64 = 1024;

/// Returns `None` if there is no manifest for the lab, or if there is a `submission.yaml` for it.
pub(crate) fn find_homework(path: &Path, beside: &[OsString], lab: &LabFolder) -> Option<Assembled> {
    if !Homework::is_taken_by(&lab.lab) || has_submission_for(path, beside, lab) {
        return None;
    }
    assemble(UploadFiles::of(path, beside), path, beside, lab)
}

/// Returns the manifests of an upload that also has a `submission.yaml` for the lab.
pub(crate) fn find_beside_submission(path: &Path, beside: &[OsString], lab: &LabFolder) -> Option<Assembled> {
    if !Homework::is_taken_by(&lab.lab) || !has_submission_for(path, beside, lab) {
        return None;
    }
    let mut upload = UploadFiles::list(path, beside);
    upload.manifests.retain(|located| !is_submission_of(located, lab.name()));
    upload.leave_out_labkit_folders();
    assemble(upload, path, beside, lab).filter(|found| !found.submission.steps.is_empty())
}

fn assemble(mut upload: UploadFiles, path: &Path, beside: &[OsString], lab: &LabFolder) -> Option<Assembled> {
    upload.keep_folders_of(lab.name());
    let files = upload.read_with_needed_files();
    let misnamed = upload.misnamed_manifests();
    let mut homework = match Homework::of(&lab.lab, &files) {
        Some(homework) => homework,
        None if misnamed.is_empty() => return None,
        None => Homework::empty(&lab.lab),
    };
    homework.notes.splice(0..0, misnamed.into_iter().chain(upload.notes.clone()));
    let kept = Kept::of_upload(path, beside, &upload.kept_files(&files));
    Some(Assembled { notes: notes(&homework), submission: homework.submission, kept })
}

/// Says what is not applied, broken files first.
fn notes(homework: &Homework) -> Vec<Text> {
    let problems = homework.problems.iter().map(Homework::note_on);
    let mut notes: Vec<Text> = problems.chain(homework.notes.iter().cloned()).collect();
    let more = notes.len().saturating_sub(NOTES_MAX);
    notes.truncate(NOTES_MAX);
    if more > 0 {
        notes.push(text!("and {more} more"));
    }
    notes.iter().map(|note| note.map(|note| note.replace(char::is_control, "\u{fffd}"))).collect()
}

/// The manifests at a path that a lab's author has given, found by the same rules as a student's.
pub struct FoundManifests {
    /// Their paths are relative to the folder or the ZIP file.
    pub files: Vec<ManifestFile>,
    /// Which manifests are not among the files, and whose encoding is guessed.
    pub notes: Vec<Text>,
}

impl FoundManifests {
    pub fn at(path: &Path) -> FoundManifests {
        let mut upload = UploadFiles::of(path, &[]);
        let mut files = upload.read_with_needed_files();
        if path.is_file() {
            let archive = format!("{}/", readable(path.file_name().unwrap_or_default()));
            for file in &mut files {
                file.path = file.path.strip_prefix(&archive).unwrap_or(&file.path).to_owned();
            }
        }
        let mut notes = upload.misnamed_manifests();
        notes.append(&mut upload.notes);
        notes
            .extend(files.iter().filter_map(|file| encoding_notice(&file.path, file.content.as_ref().ok()?)));
        FoundManifests { files, notes }
    }
}

/// Returns those of the labs that have a folder with manifests at a path.
pub fn labs_with_manifests<'a>(
    path: &Path,
    beside: &[OsString],
    labs: impl Iterator<Item = &'a str>,
) -> Vec<&'a str> {
    let found = UploadFiles::of(path, beside).manifests;
    labs.filter(|lab| found.iter().any(|located| is_in_folder_of(&located.file.path, lab))).collect()
}

/// Returns the kinds and names of the first objects at a path, without parsing YAML. Two students define the same
/// objects, whereas two folders of one student do not.
pub fn object_names(path: &Path) -> BTreeSet<String> {
    let found = UploadFiles::of(path, &[]).manifests;
    let mut names = BTreeSet::new();
    for bytes in found.iter().rev().take(FILES_READ_MAX).filter_map(|located| read_manifest(located).ok()) {
        for rest in to_text(&bytes).text.split("\nkind:").skip(1) {
            let name = rest.split_once("name:").and_then(|(_, name)| name.split_whitespace().next());
            let kind = rest.split_whitespace().next();
            names.extend(kind.zip(name).map(|(kind, name)| format!("{kind}/{name}")));
        }
    }
    names
}

fn is_in_folder_of(path: &str, lab: &str) -> bool {
    path.rsplit('/').skip(1).any(|folder| folder.trim_end_matches(".zip") == lab)
}

/// The files of an upload, divided by whether they are read.
struct UploadFiles {
    /// In the order of their [`precedence`], after the files that they need.
    manifests: Vec<Located>,
    /// The files that are read only if a kustomization or a chart needs them.
    others: Vec<Located>,
    notes: Vec<Text>,
}

impl UploadFiles {
    fn of(path: &Path, beside: &[OsString]) -> UploadFiles {
        let mut upload = UploadFiles::list(path, beside);
        upload.leave_out_labkit_folders();
        upload
    }

    fn list(path: &Path, beside: &[OsString]) -> UploadFiles {
        let Repository { files, notes } = Repository::list(path, beside);
        let (manifests, others) =
            files.into_iter().partition(|located| has_manifest_ending(located.file.name()));
        let mut upload = UploadFiles { manifests, others, notes };
        if let Some(first) = upload.manifests.get(FILES_MAX) {
            let path = display_path(&first.file.path);
            upload.notes.push(text!(
                "labkit reads at most {FILES_MAX} YAML and JSON files, and has stopped at {path}"
            ));
            upload.manifests.truncate(FILES_MAX);
        }
        upload.manifests.sort_by_cached_key(|located| precedence(&located.file.path));
        upload
    }

    /// Drops the folders that have a `lab.yaml` or a `submission.yaml`. Their manifests belong to a handout, or to
    /// the submission for another lab.
    fn leave_out_labkit_folders(&mut self) {
        self.leave_out_handout();
        let owners = self.manifests.iter().filter(|located| is_lab_or_submission(located));
        let mut owners: Vec<_> = owners.map(|located| located.file.clone()).collect();
        owners.sort_by_key(|owner| owner.folder().len());
        for owner in owners {
            let is_owned = |located: &mut Located| Path::new(&located.file.path).starts_with(owner.folder());
            let removed_count = self.manifests.extract_if(.., is_owned).count();
            self.others.retain_mut(|located| !is_owned(located));
            // The count includes the owner itself.
            if removed_count > 1 {
                let path = display_path(&owner.path);
                self.notes.push(text!(
                    "the manifests in the folder of {path} belong to that file, so they are not applied"
                ));
            }
        }
    }

    /// Drops the output of `labkit pack` if the work is beside it, as in a repository that tests itself.
    fn leave_out_handout(&mut self) {
        let paths: BTreeSet<&str> = self.manifests.iter().map(|located| located.file.path.as_str()).collect();
        let mut folders = paths.iter().filter_map(|path| path.strip_suffix("/labs/course.yaml"));
        let is_handout = |folder: &&str| paths.contains(format!("{folder}/schemas/lab.schema.json").as_str());
        let Some(handout) = folders.find(is_handout).map(PathBuf::from) else { return };
        let is_outside = |located: &Located| !Path::new(&located.file.path).starts_with(&handout);
        let has_objects =
            |located: &Located| read_manifest(located).is_ok_and(|bytes| mentions_object(&bytes));
        if self.manifests.iter().any(|located| is_outside(located) && has_objects(located)) {
            self.manifests.retain(is_outside);
            self.others.retain(is_outside);
        }
    }

    /// If a folder is named after the lab, sets the manifests outside it aside. A student may keep the work for all
    /// labs in one repository.
    fn keep_folders_of(&mut self, lab: &str) {
        if !self.manifests.iter().any(|located| is_in_folder_of(&located.file.path, lab)) {
            return;
        }
        let outside: Vec<Located> =
            self.manifests.extract_if(.., |located| !is_in_folder_of(&located.file.path, lab)).collect();
        if !outside.is_empty() {
            let files = list_paths(outside.iter().rev().map(|located| &located.file));
            self.notes.push(text!("only the manifests in the folder {lab} are applied, not {files}"));
        }
        self.others.extend(outside);
    }

    /// Reads the manifests, and the other files that their kustomizations and charts need.
    fn read_with_needed_files(&mut self) -> Vec<ManifestFile> {
        let mut files = read_within_limits(&self.manifests);
        // A base can name further files.
        for _ in 0..BASE_CHAIN_MAX {
            let missing = NeededFiles::of(&files);
            if missing.is_empty() {
                break;
            }
            let is_missing = |located: &mut Located| missing.contains(&readable(located.file.path.as_ref()));
            let needed: Vec<Located> = self.others.extract_if(.., is_missing).take(FILES_MAX).collect();
            if needed.is_empty() {
                break;
            }
            // The first files are read last, so these cannot use up the limit of the manifests.
            self.manifests.splice(0..0, needed);
            files = read_within_limits(&self.manifests);
        }
        files
    }

    /// Names the files that begin as a manifest does, but have another ending.
    fn misnamed_manifests(&self) -> Vec<Text> {
        let others = self.others.iter().filter(|located| !has_manifest_ending(located.file.name()));
        let misnamed = others.filter(|located| begins_as_manifest(located));
        let note = |located: &Located| {
            let path = display_path(&located.file.path);
            text!("{path} is not applied, because its name does not end with .yaml, .yml or .json")
        };
        misnamed.map(note).collect()
    }

    /// Returns the readable files, as the grader stores them.
    fn kept_files(&self, files: &[ManifestFile]) -> BTreeMap<String, KeptFile> {
        let places =
            self.manifests.iter().map(|located| (readable(located.file.path.as_ref()), &located.file.at));
        let places: BTreeMap<String, &PathBuf> = places.collect();
        let mut kept = BTreeMap::new();
        for file in files {
            if let Ok(bytes) = &file.content {
                let path = places[&file.path].clone();
                kept.insert(file.path.clone(), KeptFile { path, content: bytes.clone() });
            }
        }
        kept
    }
}

fn has_submission_for(path: &Path, beside: &[OsString], lab: &LabFolder) -> bool {
    survey(path, beside).iter().any(|outline| outline.is_work_for(lab.name()))
}

fn is_submission_of(located: &Located, lab: &str) -> bool {
    is_submission_name(located.file.name()) && outline(&located.tree, &located.file).is_work_for(lab)
}

fn is_lab_or_submission(located: &Located) -> bool {
    let name = located.file.name();
    (name == "lab.yaml" || is_submission_name(name))
        && text_of(located, SUBMISSION_BYTES_MAX).contains("labkit.dev/")
}

fn begins_as_manifest(located: &Located) -> bool {
    let text = text_of(located, BEGINNING_BYTES);
    let first = text.lines().find(|line| !line.trim().is_empty() && !line.starts_with(['#', '-']));
    first.is_some_and(|line| line.starts_with("apiVersion:") || line.starts_with("kind:"))
        && !text.contains("labkit.dev/")
}

/// Returns the beginning of a file as text. It is empty if the file cannot be read, so that such a file is not
/// recognized as anything.
fn text_of(located: &Located, bytes_max: u64) -> String {
    let bytes = located.tree.read(&located.file.at, bytes_max).unwrap_or_default();
    to_text(&bytes).text
}

fn read_manifest(located: &Located) -> Result<Vec<u8>, Text> {
    located.tree.read(&located.file.at, MANIFEST_BYTES_MAX as u64 + 1).map_err(|error| unreadable(&error))
}

/// Reads files up to the size limit of a submission. Files without objects, such as an application's data, have a
/// limit of their own, so that they cannot displace manifests. Data beyond it is left out.
fn read_within_limits(found: &[Located]) -> Vec<ManifestFile> {
    let mut manifest_bytes = 0;
    let mut data_bytes = 0;
    let mut files = Vec::new();
    // The files that take precedence are read first.
    for located in found.iter().rev() {
        let mut content = read_manifest(located);
        if let Ok(bytes) = &content {
            let is_data = !mentions_object(bytes);
            let total = if is_data { &mut data_bytes } else { &mut manifest_bytes };
            if *total + bytes.len() as u64 <= SUBMISSION_BYTES_MAX {
                *total += bytes.len() as u64;
            } else if is_data {
                continue;
            } else {
                content = Err(text!("the total size of the files exceeds 8 MiB, the limit per submission"));
            }
        }
        files.push(ManifestFile { path: readable(located.file.path.as_ref()), content });
    }
    files.reverse();
    files
}
