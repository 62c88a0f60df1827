//! Writes the course of `samples/markers` with the markers of a seed, and finds markers in bytes.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Read};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_sim::Seed;
use regex::bytes::{Captures, Regex};
use zip::ZipArchive;

use crate::class::folder_contents;
use crate::home::Home;

pub type Names = BTreeSet<String>;

pub struct MarkedCourse {
    /// The instructor's. The course is in `labs/`.
    pub home: Home,
    seed: Seed,
    /// The name of each marker.
    names: BTreeMap<String, String>,
    /// The markers in the files that have been searched. All books have the same large scripts.
    searched: BTreeMap<Vec<u8>, Names>,
}

impl MarkedCourse {
    /// The seed also decides how `later` is withheld, when the solutions are due, and how each file ends its lines.
    pub fn new(seed: u64) -> MarkedCourse {
        let home = Home::with_samples("markers");
        let mut course =
            MarkedCourse { home, seed: Seed(seed), names: BTreeMap::new(), searched: BTreeMap::new() };
        let placeholder = Regex::new("@([a-z-]+)@").unwrap();
        for (path, bytes) in folder_contents(&course.home.path().join("labs")) {
            let mark = |found: &Captures<'_>| course.marker(str::from_utf8(&found[1]).unwrap());
            let text = String::from_utf8(placeholder.replace_all(&bytes, mark).into_owned()).unwrap();
            let line_end = course.choose(path.rsplit("/labs/").next().unwrap(), &["\n", "\r\n"]);
            std::fs::write(path, text.replace('\n', line_end)).unwrap();
        }
        course
            .edit("released: false", course.choose("released", &["released: false", "released: 2999-01-01"]));
        course.edit(
            "solutions: never",
            course.choose("solutions", &["", "solutions: never", "solutions: 2999-01-01"]),
        );
        course
    }

    fn choose(&self, what: &str, options: &[&'static str]) -> &'static str {
        options[self.seed.derive(what).0 as usize % options.len()]
    }

    /// Replaces a text in `course.yaml`.
    pub fn edit(&self, old: &str, new: &str) {
        let text = self.home.read("labs/course.yaml");
        assert!(text.contains(old), "{text}");
        self.home.write("labs/course.yaml", text.replace(old, new));
    }

    /// Returns the marker of a name. It can be the name of an object.
    pub fn marker(&mut self, name: &str) -> String {
        let marker = format!("mk{:016x}", self.seed.derive(name).0);
        self.names.insert(marker.clone(), name.to_owned());
        marker
    }

    pub fn all(&self) -> Names {
        self.names.values().cloned().collect()
    }

    /// Returns the names of the markers in the paths and the files below a folder.
    #[track_caller]
    pub fn in_folder(&mut self, folder: &std::path::Path) -> Names {
        let files = folder_contents(folder);
        assert!(!files.is_empty(), "{} is empty", folder.display());
        files
            .into_iter()
            .flat_map(|(path, bytes)| [path.into_bytes(), bytes])
            .flat_map(|bytes| self.in_bytes(bytes))
            .collect()
    }

    pub fn in_bytes(&mut self, bytes: impl Into<Vec<u8>>) -> Names {
        let names = &self.names;
        self.searched.entry(bytes.into()).or_insert_with_key(|bytes| search(bytes, names)).clone()
    }
}

/// Also looks into ZIP files and into text in Base64, at any depth.
fn search(bytes: &[u8], names: &BTreeMap<String, String>) -> Names {
    let mut found = Names::new();
    if let Ok(mut archive) = ZipArchive::new(Cursor::new(bytes)) {
        for index in 0..archive.len() {
            let mut content = Vec::new();
            archive.by_index(index).unwrap().read_to_end(&mut content).unwrap();
            found.extend(search(&content, names));
        }
    }
    let words = bytes.split(|byte| !byte.is_ascii_alphanumeric() && !b"+/=".contains(byte));
    for word in words.filter(|word| word.len() >= MARKER_LENGTH) {
        let candidates = word.windows(MARKER_LENGTH).filter(|part| part[0] == b'm' && part[1] == b'k');
        found.extend(candidates.filter_map(|part| names.get(str::from_utf8(part).unwrap())).cloned());
        if let Ok(decoded) = BASE64_STANDARD.decode(word) {
            found.extend(search(&decoded, names));
        }
    }
    found
}

const MARKER_LENGTH: usize = 18;
