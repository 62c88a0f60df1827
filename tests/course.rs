//! Loads and grades the labs of this repository.

use std::io;
use std::path::PathBuf;

use labkit_lab::{
    Diagnostic, Files, GradeOptions, LabFolder, Report, Submission, grade, load_course, load_lab_by_name,
    render_plain,
};

/// The files in `labs/`.
struct Folder(PathBuf);

impl Files for Folder {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        std::fs::read(self.0.join(path))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let entries = std::fs::read_dir(self.0.join(folder)).into_iter().flatten().flatten();
        let mut names: Vec<String> =
            entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }
}

#[track_caller]
fn load<T>(read: impl FnOnce(&dyn Files) -> Result<T, Vec<Diagnostic>>) -> T {
    read(&Folder(crate::repository().join("labs")))
        .unwrap_or_else(|problems| panic!("\n{}", render_plain(&problems, labkit_lab::Language::En)))
}

/// Returns the names of the labs in the order of their folders.
pub fn lab_names() -> Vec<String> {
    load(load_course).labs.values().map(|lab| lab.name().to_owned()).collect()
}

/// Returns a lab by its name.
pub fn lab(name: &str) -> LabFolder {
    load(|files| load_lab_by_name(files, name)).unwrap_or_else(|| panic!("no lab {name}")).1
}

pub fn drills() -> labkit_lab::drills::Drills {
    load(labkit_lab::load_drills).expect("the course has drills")
}

/// Grades one of the submissions that a lab contains.
pub fn grade_own(lab: &LabFolder, name: &str, submission: &Submission, seed: u64) -> Report {
    let options =
        GradeOptions { seed, trusted: true, submission: name.to_owned(), ..GradeOptions::default() };
    grade(lab, submission, &options)
}
