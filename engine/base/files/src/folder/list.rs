//! The list of the files that labkit wrote into a folder. Each line has a SHA-256 digest, two spaces, and a path in
//! percent-encoding. While a file is being replaced, it has a line for its old content and one for the new.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::path::{Component, Path, PathBuf};

use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, percent_encode};
use sha2::{Digest, Sha256};

use super::Files;

const HEADER: &str = "# labkit wrote these files. It replaces or removes only those that are unchanged.\n";
const ESCAPED: &AsciiSet = &CONTROLS.add(b'%');

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct List(BTreeMap<PathBuf, BTreeSet<String>>);

impl List {
    pub fn of(files: &Files) -> List {
        let mut list = List::default();
        for (name, content) in files {
            list.add(name, content);
        }
        list
    }

    /// Skips lines that it cannot use, so that a list with the marks of a merge conflict has the files of both sides.
    pub fn parse(content: &[u8]) -> List {
        let mut list = List::default();
        for line in String::from_utf8_lossy(content).lines() {
            let Some((digest, name)) = line.split_once("  ") else { continue };
            let name = PathBuf::from(OsString::from_vec(percent_decode_str(name).collect()));
            if is_inside(&name) {
                list.0.entry(name).or_default().insert(digest.to_owned());
            }
        }
        list
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        format!("{HEADER}{}", self.lines()).into_bytes()
    }

    pub fn lines(&self) -> String {
        let mut text = String::new();
        for (name, digests) in &self.0 {
            let name = percent_encode(name.as_os_str().as_bytes(), ESCAPED).to_string();
            for digest in digests {
                text += &format!("{digest}  {name}\n");
            }
        }
        text
    }

    pub fn names(&self) -> impl Iterator<Item = &Path> {
        self.0.keys().map(PathBuf::as_path)
    }

    pub fn has_name(&self, name: &Path) -> bool {
        self.0.contains_key(name)
    }

    pub fn has_several_contents(&self, name: &Path) -> bool {
        self.0.get(name).is_some_and(|digests| digests.len() > 1)
    }

    /// Whether labkit wrote this content to the file.
    pub fn has_content(&self, name: &Path, content: &[u8]) -> bool {
        self.0.get(name).is_some_and(|digests| digests.contains(&digest(content)))
    }

    pub fn add(&mut self, name: &Path, content: &[u8]) {
        self.0.entry(name.to_owned()).or_default().insert(digest(content));
    }

    /// Adds what another list has about a file.
    pub fn add_from(&mut self, other: &List, name: &Path) {
        if let Some(digests) = other.0.get(name) {
            self.0.entry(name.to_owned()).or_default().extend(digests.iter().cloned());
        }
    }

    pub fn merge(&mut self, other: &List) {
        for name in other.names() {
            self.add_from(other, name);
        }
    }
}

/// Whether a path names something inside the folder that it is joined to.
pub(super) fn is_inside(name: &Path) -> bool {
    !name.as_os_str().is_empty() && name.components().all(|part| matches!(part, Component::Normal(_)))
}

pub(super) fn digest(content: &[u8]) -> String {
    base16ct::lower::encode_string(&Sha256::digest(content))
}
