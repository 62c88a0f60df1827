//! The copy of a submission that a gradebook keeps, so that it can be graded again after the lab has changed. It is a ZIP
//! file with the files that grading has read.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{Cursor, Read, Write};
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use labkit_reports::report::Guess;
use serde::{Deserialize, Serialize};
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::guesses;
use crate::limits::{FILES_MAX, SUBMISSION_BYTES_MAX};

/// The copy of a submission, in the form in which a worker sends it to the grader.
#[derive(Debug, Serialize, Deserialize)]
pub struct Kept {
    /// In Base64.
    zip: String,
    /// Where the files are in the student's folder.
    pub paths: Vec<String>,
    pub guesses: Vec<Guess>,
}

/// A file of a submission.
#[derive(Debug)]
pub struct KeptFile {
    /// Where it is in the student's folder.
    pub path: PathBuf,
    pub content: Vec<u8>,
}

impl Kept {
    /// Keeps a single file. `name` is its path in the submission.
    pub fn of_file(name: &str, file: KeptFile) -> Kept {
        let guesses = Vec::from_iter(guesses::of_file(name, &file.content));
        Kept { guesses, ..Kept::of(&BTreeMap::from([(name.to_owned(), file)])) }
    }

    /// Keeps several files. The keys of `files` are their paths in the submission.
    pub(crate) fn of(files: &BTreeMap<String, KeptFile>) -> Kept {
        let plain = files.iter().map(|(name, file)| (name.trim_start_matches("./"), file.content.as_slice()));
        let paths = files.values().map(|file| file.path.to_string_lossy().into_owned());
        Kept { zip: STANDARD.encode(zipped(plain.collect())), paths: paths.collect(), guesses: Vec::new() }
    }

    /// Keeps the files that were read from the upload at a path, with the guesses about their encodings.
    pub(crate) fn of_upload(path: &Path, beside: &[OsString], files: &BTreeMap<String, KeptFile>) -> Kept {
        let contents = files.iter().map(|(name, file)| (name, &file.content));
        Kept { guesses: guesses::of_upload(path, beside, contents), ..Kept::of(files) }
    }

    /// Adds the files of another copy, unless this one has files of their names.
    pub fn with(self, other: Kept) -> Kept {
        let (mut files, own) = (other.files(), self.files());
        files.extend(own);
        let plain = files.iter().map(|(name, content)| (name.as_str(), content.as_slice()));
        Kept {
            zip: STANDARD.encode(zipped(plain.collect())),
            paths: [self.paths, other.paths].concat(),
            guesses: [self.guesses, other.guesses].concat(),
        }
    }

    fn files(&self) -> BTreeMap<String, Vec<u8>> {
        let Ok(mut archive) = ZipArchive::new(Cursor::new(self.zip())) else { return BTreeMap::new() };
        let count = archive.len().min(FILES_MAX + 1);
        let read = |index| {
            let mut file = archive.by_index(index).ok()?;
            let mut content = Vec::new();
            file.by_ref().take(SUBMISSION_BYTES_MAX).read_to_end(&mut content).ok()?;
            Some((file.name().ok()?.into_owned(), content))
        };
        (0..count).filter_map(read).collect()
    }

    pub fn zip(&self) -> Vec<u8> {
        STANDARD.decode(&self.zip).unwrap_or_default()
    }
}

/// Packs files into a ZIP file. The same files give the same bytes.
pub fn zipped(files: BTreeMap<&str, &[u8]>) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        zip.start_file(name, SimpleFileOptions::default())
            .expect("the names differ, and memory takes every write");
        zip.write_all(bytes).expect("memory takes every write");
    }
    zip.finish().expect("memory takes every write").into_inner()
}
