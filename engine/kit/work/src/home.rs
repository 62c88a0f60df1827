//! The files in the workstation's home folder. They are not part of any entry, so an undo never takes back an edit.
//!
//! Each computer has its own version of a file, which names the versions that it replaces. If two computers have changed
//! a file without knowing of each other, the student gets both: the later one, and `NAME.restored`.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::record::{Changes, Key, Record, date_after};
use crate::work::Work;

/// The cluster writes this file, with the administrator's key. The student may add users to it.
pub const KUBECONFIG: &str = ".kube/config";

/// The shell writes this file, so that its history is saved with the work.
pub const HISTORY: &str = ".bash_history";

/// Saved files, by their path in the home folder.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct HomeFiles(pub BTreeMap<String, HomeFile>);

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct HomeFile {
    pub mode: u32,
    /// User and group, unless they are root.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<(i64, i64)>,
    pub base64: String,
}

/// The date of each computer's version of one file.
type Dates = BTreeMap<String, Timestamp>;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct FileVersion {
    pub path: String,
    pub computer: String,
    pub changed: Timestamp,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub replaces: Dates,
    /// `None` if the file was deleted.
    pub content: Option<HomeFile>,
}

/// What a computer knows about the home folder.
#[derive(Debug, Clone, Default)]
pub(crate) struct HomeView {
    files: HomeFiles,
    /// The versions that `files` was made from, by path.
    known: BTreeMap<String, Dates>,
    /// The paths of conflicts and of their copies. The next save writes them, which resolves the conflicts.
    unresolved: BTreeSet<String>,
}

impl HomeFiles {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the student has created any of the files.
    pub fn has_own_files(&self) -> bool {
        self.0.keys().any(|name| name != KUBECONFIG && name != HISTORY)
    }

    /// Whether a path belongs to a program's settings. Such a file gets no copy in a conflict.
    pub fn is_hidden(path: &str) -> bool {
        path.split('/').any(|name| name.starts_with('.'))
    }
}

impl HomeView {
    /// Merges the versions of all files. Of conflicting contents, the latest wins and the others become copies.
    pub fn of<'a>(versions: impl Iterator<Item = &'a FileVersion>) -> HomeView {
        let mut view = HomeView::default();
        let mut by_path: BTreeMap<&str, Vec<&FileVersion>> = BTreeMap::new();
        for version in versions {
            by_path.entry(&version.path).or_default().push(version);
            view.known
                .entry(version.path.clone())
                .or_default()
                .insert(version.computer.clone(), version.changed);
        }
        let mut conflicts = Vec::new();
        for (path, versions) in by_path {
            let mut contents = current_contents(versions);
            view.files.0.extend(contents.pop().map(|latest| (path.to_owned(), latest.clone())));
            if !HomeFiles::is_hidden(path) {
                conflicts.push((path, contents));
            }
        }
        for (path, contents) in conflicts {
            view.add_copies(path, &contents);
        }
        view
    }

    /// Adds the contents that have lost a conflict as `PATH.restored`, `PATH.restored-2` and so on.
    fn add_copies(&mut self, path: &str, contents: &[&HomeFile]) {
        let numbered = (2..).map(|number: u32| format!("{path}.restored-{number}"));
        let mut names = std::iter::once(format!("{path}.restored")).chain(numbered);
        for content in contents {
            let is_free = |name: &String| self.files.0.get(name).is_none_or(|present| present == *content);
            let name = names.find(is_free).expect("the names do not end");
            self.unresolved.extend([path.to_owned(), name.clone()]);
            self.files.0.insert(name, (*content).clone());
        }
    }
}

/// Returns the contents of one file that no other version replaces, the latest last.
fn current_contents(mut versions: Vec<&FileVersion>) -> Vec<&HomeFile> {
    let mut replaced = BTreeMap::new();
    for (computer, date) in versions.iter().copied().flat_map(|version| &version.replaces) {
        let latest = replaced.entry(computer).or_insert(*date);
        *latest = (*latest).max(*date);
    }
    versions.retain(|version| replaced.get(&version.computer).is_none_or(|date| *date < version.changed));
    versions.sort_by_key(|version| version.changed);
    let mut contents: Vec<_> = versions.into_iter().filter_map(|version| version.content.as_ref()).collect();
    contents.dedup();
    contents
}

impl Work {
    /// The student's files, from all computers.
    pub fn files(&self) -> HomeFiles {
        HomeView::of(self.file_versions()).files
    }

    /// Replaces the files that one computer has written. Those of other computers stay.
    pub fn replace_files_of(&mut self, computer: &str, files: &HomeFiles, date: Timestamp) -> Changes {
        self.save_files(&mut self.view_of(computer), computer, files, date)
    }

    fn view_of(&self, computer: &str) -> HomeView {
        HomeView::of(self.file_versions().filter(|version| version.computer == computer))
    }

    pub(crate) fn file_versions(&self) -> impl Iterator<Item = &FileVersion> {
        self.records().filter_map(|record| match record {
            Record::File(version) => Some(version),
            _ => None,
        })
    }

    /// Stores the files that differ from the view.
    pub(crate) fn save_files(
        &mut self,
        view: &mut HomeView,
        computer: &str,
        files: &HomeFiles,
        date: Timestamp,
    ) -> Changes {
        let mut paths = std::mem::take(&mut view.unresolved);
        let all_paths = view.files.0.keys().chain(files.0.keys());
        paths.extend(all_paths.filter(|path| view.files.0.get(*path) != files.0.get(*path)).cloned());
        let mut changes = Changes::default();
        for path in paths {
            let previous = match self.get(&Key::File { path: path.clone(), computer: computer.to_owned() }) {
                Some(Record::File(version)) => Some(version.changed),
                _ => None,
            };
            let mut replaces = view.known.get(&path).cloned().unwrap_or_default();
            replaces.remove(computer);
            let content = files.0.get(&path).cloned();
            let changed = date_after(previous, date);
            let version = FileVersion { path, computer: computer.to_owned(), changed, replaces, content };
            self.insert(Record::File(version), &mut changes);
        }
        view.files.clone_from(files);
        changes
    }
}
