//! Reads the files of an upload that a lab's `file` checks ask for, such as `README.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io::ErrorKind;
use std::ops::Bound;
use std::path::Path;

use labkit_course::Lab;
use labkit_notation::submitted_files::{
    KEPT_FILES, SubmittedFile, SubmittedFiles, format_kept_files, parse_kept_files,
};
use labkit_reports::report::Guess;
use serde_json::json;

use crate::found_file::display_path;
use crate::guesses;
use crate::kept::{Kept, KeptFile};
use crate::limits::FILE_BYTES_MAX;
use crate::located::Located;
use crate::names::to_nfc;
use crate::repository::Repository;

/// The files of an upload by their paths. A folder is the beginning of these paths, with its `/`.
struct Index<'a>(BTreeMap<&'a str, &'a Located>);

/// What an upload has at the paths that a lab asks for.
#[derive(Debug, Default)]
pub struct FoundFiles {
    pub files: SubmittedFiles,
    /// The paths that the upload's [`KEPT_FILES`] lacks, or all if it has none. A copy cannot tell what was there.
    pub not_kept: Vec<String>,
    pub guesses: Vec<Guess>,
    /// Where the files are in the student's folder.
    places: Vec<String>,
}

impl FoundFiles {
    pub fn at(path: &Path, beside: &[OsString], lab: &Lab) -> FoundFiles {
        let mut found = FoundFiles::default();
        let wanted = lab.submitted_paths();
        if wanted.is_empty() {
            return found;
        }
        let listed = Repository::list(path, beside).files;
        let index = Index(listed.iter().map(|located| (located.file.path.as_str(), located)).collect());
        let top = index.top(&wanted, &lab.metadata.name, path.join(".git").exists());
        let mut kept = index.0.get(format!("{top}{KEPT_FILES}").as_str()).and_then(|file| read_kept(file));
        for path in wanted {
            let kept_file = kept.as_mut().and_then(|kept| kept.remove(path));
            if kept_file.is_none() {
                found.not_kept.push(path.to_owned());
            }
            // Prefer the file itself, because a student could write a list that denies it.
            let file = match kept_file {
                Some(file) if !index.has(&format!("{top}{}", to_nfc(path.as_ref()))) => file,
                _ => found.read(&index, top, path, lab),
            };
            found.files.insert(path.to_owned(), file);
        }
        found
    }

    /// Adds the files to the copy of their submission.
    pub fn add_to(&self, kept: Kept) -> Kept {
        if self.files.is_empty() {
            return kept;
        }
        let file = KeptFile { path: KEPT_FILES.into(), content: format_kept_files(&self.files).into_bytes() };
        let mut own = Kept::of_file(KEPT_FILES, file);
        own.paths.extend_from_slice(&self.places);
        own.guesses.clone_from(&self.guesses);
        kept.with(own)
    }

    fn read(&mut self, index: &Index<'_>, top: &str, path: &str, lab: &Lab) -> SubmittedFile {
        let whole = format!("{top}{}", to_nfc(path.as_ref()));
        let Some(Located { tree, file, .. }) = index.0.get(whole.as_str()) else {
            return index.in_place_of(&whole, top);
        };
        self.places.push(file.at.to_string_lossy().into_owned());
        let bytes = match tree.read(&file.at, SubmittedFile::BYTES_MAX as u64 + 1) {
            Ok(bytes) => bytes,
            // The tree refuses a link itself, whereas a missing permission is an error of the system.
            Err(error) if error.kind() == ErrorKind::PermissionDenied && error.raw_os_error().is_none() => {
                return SubmittedFile::Link;
            }
            Err(_) => return SubmittedFile::Unreadable,
        };
        let content = SubmittedFile::of(&bytes);
        // All guessed encodings agree on ASCII, so a guess matters only to a check that asks for other text.
        let mut checks = lab.checks_of_submitted_files().filter(|check| check.path == path);
        if matches!(content, SubmittedFile::Text(_))
            && checks.any(|check| !json!(check).to_string().is_ascii())
        {
            self.guesses.extend(guesses::of_file(path, &bytes));
        }
        content
    }
}

fn read_kept(located: &Located) -> Option<SubmittedFiles> {
    parse_kept_files(&located.tree.read(&located.file.at, FILE_BYTES_MAX).ok()?).ok()
}

impl<'a> Index<'a> {
    /// Returns the folder that the wanted paths start from: of those that can be the top of the student's work, the one with
    /// the most of them. The top of a Git repository is not packed into a further folder.
    fn top(&self, wanted: &BTreeSet<&str>, lab: &str, is_repository: bool) -> &'a str {
        let mut tops = self.folders(|name| name.to_lowercase().ends_with(".zip"));
        tops.extend(if is_repository { vec![""] } else { self.with_only_folders("") });
        tops.extend(self.folders(|name| name == lab));
        // The last one wins among equals.
        let best = tops.into_iter().max_by_key(|top| {
            let has = |path: &str| self.has(&format!("{top}{}", to_nfc(path.as_ref())));
            (has(KEPT_FILES), wanted.iter().filter(|path| has(path)).count())
        });
        best.unwrap_or_default()
    }

    /// Returns the folders and the ZIP files with certain names, each followed by its only folders.
    fn folders(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<&'a str> {
        let mut folders = BTreeSet::new();
        for &path in self.0.keys() {
            let ends = path.match_indices('/').map(|(end, _)| end);
            let of_wanted = ends.filter(|end| is_wanted(last_name(&path[..*end])));
            folders.extend(of_wanted.map(|end| &path[..=end]));
        }
        folders.into_iter().flat_map(|folder| self.with_only_folders(folder)).collect()
    }

    /// Returns a folder, then its only entry if that is a folder, and so on. A handout has a README of its own, so it is
    /// left out.
    fn with_only_folders(&self, folder: &'a str) -> Vec<&'a str> {
        let mut folders = vec![folder];
        if let Some((first, last)) = self.below(folder).next().zip(self.below(folder).next_back()) {
            let inner = first.match_indices('/').map(|(end, _)| &first[..=end]);
            folders.extend(inner.filter(|inner| inner.len() > folder.len() && last.starts_with(inner)));
        }
        folders.retain(|folder| !self.is_in_handout(folder));
        folders
    }

    fn is_in_handout(&self, folder: &str) -> bool {
        let mut outer = folder.match_indices('/').map(|(end, _)| &folder[..=end]).chain([""]);
        self.has(&format!("{folder}lab.yaml")) && outer.any(|outer| self.has(&format!("{outer}course.yaml")))
    }

    /// Says what there is instead of a file.
    fn in_place_of(&self, path: &str, top: &str) -> SubmittedFile {
        if self.below(&format!("{path}/")).next().is_some() {
            return SubmittedFile::Directory;
        }
        let name = last_name(path).to_lowercase();
        let similar = self.below(top).filter(|other| last_name(other).to_lowercase() == name);
        let own = similar.filter(|other| !self.is_in_handout(&other[..other.len() - last_name(other).len()]));
        match own.min_by_key(|other| other.len()) {
            Some(other) => SubmittedFile::Elsewhere(display_path(&other[top.len()..])),
            None => SubmittedFile::Missing,
        }
    }

    fn has(&self, path: &str) -> bool {
        self.0.contains_key(path)
    }

    /// The paths of the files below a folder, in order.
    fn below(&self, folder: &str) -> impl DoubleEndedIterator<Item = &'a str> {
        let end = format!("{folder}{}", char::MAX);
        let range = (Bound::Included(folder), Bound::Excluded(end.as_str()));
        self.0.range::<str, _>(range).map(|(path, _)| *path)
    }
}

fn last_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}
