//! Lists and loads the labs and drills in `labs/`.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use labkit_course::drills::Drills;
use labkit_course::{Files, LabFolder, MemoryFiles, Submission, load_drills, load_lab};
use labkit_live::session::load_submission;
use labkit_notation::diagnostic::{Diagnostic, render_plain};
use labkit_text::Language;
use serde::Deserialize;

pub static DRILLS: LazyLock<Drills> =
    LazyLock::new(|| valid(load_drills(&CourseFiles)).expect("the course has drills"));

pub static OUTLINE: LazyLock<Outline> =
    LazyLock::new(|| serde_yaml::from_slice(&CourseFiles.read("course.yaml").unwrap()).unwrap());

/// The part of `course.yaml` that names the tests. Reading it is much cheaper than loading the course.
#[derive(Deserialize)]
pub struct Outline {
    pub sessions: Vec<Session>,
}

#[derive(Deserialize)]
pub struct Session {
    #[cfg(target_os = "linux")]
    pub id: String,
    pub labs: Vec<String>,
}

/// The files in `labs/`.
pub struct CourseFiles;

impl Files for CourseFiles {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        std::fs::read(course_folder().join(path))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let entries = std::fs::read_dir(course_folder().join(folder)).into_iter().flatten().flatten();
        let mut names: Vec<String> =
            entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }
}

pub fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

pub fn course_folder() -> PathBuf {
    repository().join("labs")
}

/// Returns the folders of the labs, such as `session-3/apply-twice`.
pub fn lab_folders() -> impl Iterator<Item = &'static str> {
    OUTLINE.sessions.iter().flat_map(|session| &session.labs).map(String::as_str)
}

/// Returns the path from the repository's root for a path in the course.
pub fn in_repository(path: &str) -> String {
    format!("labs/{path}")
}

pub fn lab_name(folder: &str) -> &str {
    folder.rsplit('/').next().unwrap()
}

/// Loads a lab, whose right and wrong submissions must be valid, too.
pub fn lab(folder: &str) -> LabFolder {
    valid(load_lab(&CourseFiles, folder).and_then(LabFolder::with_valid_submissions))
}

/// Writes a submission as a file, and loads that as the grader does.
#[track_caller]
pub fn from_its_file(lab: &LabFolder, submission: &Submission) -> Submission {
    let files = MemoryFiles([("submission.yaml".to_owned(), submission.to_yaml().into_bytes())].into());
    valid(load_submission(&files, "", &lab.lab))
}

#[track_caller]
pub fn valid<T>(loaded: Result<T, Vec<Diagnostic>>) -> T {
    loaded.unwrap_or_else(|problems| panic!("\n{}", render_plain(&problems, Language::En)))
}
