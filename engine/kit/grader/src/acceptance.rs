//! Stores the instructor's decision to accept a version that does not count.
//!
//! The decision about work in the folder of a class is stored beside that work, so that every gradebook of the class
//! follows it, including the wall's. The decision about an uploaded file is stored with the lab's results.

use std::path::{Path, PathBuf};
use std::{fs, io};

use labkit_files::{Access, replace};
use labkit_gradebook::GradedLab;
use labkit_gradebook::result_paths::file_name;
use labkit_reports::report::Source;
use labkit_text::{Text, text};
use labkit_work::EntryId;

use crate::class::StudentSubmission;

/// The folder beside a lab's `reports/`.
pub(crate) const ACCEPTED: &str = ".accepted";

/// A decision about one student's work in one lab.
#[derive(Debug, Clone)]
pub struct Acceptance {
    pub lab: String,
    pub student: String,
    /// `None` withdraws an earlier decision.
    pub version: Option<EntryId>,
}

impl Acceptance {
    /// Validates the decision, and returns the files that store it. `graded` is from the previous run, and `submitted` is
    /// the student's submission in this one.
    pub fn files(
        &self,
        graded: &[GradedLab],
        submitted: Option<&StudentSubmission>,
    ) -> Result<Vec<PathBuf>, Text> {
        let Acceptance { lab, student, .. } = self;
        let results = graded.iter().find(|results| results.class.lab == *lab);
        let grade = results
            .and_then(|results| results.class.submissions.iter().find(|grade| grade.student == *student));
        let class_folders = submitted.into_iter().flat_map(|submitted| &submitted.class_folders);
        let mut files: Vec<PathBuf> = class_folders.map(|folder| path_in_class(folder, lab)).collect();
        if files.is_empty() {
            if grade.and_then(|grade| grade.source.as_ref()).is_some_and(Source::is_of_class) {
                return Err(text!(
                    "the work of {student} for {lab} is in the folder of a class; pass that folder with --all"
                ));
            }
            let folder = results.and_then(|results| results.folder.as_ref());
            files.extend(folder.map(|folder| path_in_results(folder, student)));
        }
        let Some(version) = self.version else {
            if !files.iter().any(|file| file.exists()) {
                return Err(text!("you have accepted no work of {student} for {lab}"));
            }
            return Ok(files);
        };
        let choice = grade.and_then(|grade| grade.choice.as_ref());
        let is_listed = choice.is_some_and(|choice| {
            choice.accepted == Some(version) || choice.uncounted.is_some_and(|work| work.version == version)
        });
        if !is_listed {
            let version = version.to_string();
            return Err(text!(
                "the previous run has not listed the version {version} of {student} for {lab}"
            ));
        }
        Ok(files)
    }

    /// Describes the decision for the class's log of changes.
    pub fn describe(&self) -> Text {
        match self.version {
            Some(_) => text!("accepted a version that did not count"),
            None => text!("withdrew an accepted version"),
        }
    }

    /// Stores the decision beside a student's work in the folder of a class.
    pub fn store_in_class(&self, student_folder: &Path) -> io::Result<()> {
        self.store(&path_in_class(student_folder, &self.lab))
    }

    /// Writes or removes one of [`Acceptance::files`].
    pub fn store(&self, file: &Path) -> io::Result<()> {
        match self.version {
            Some(version) => {
                fs::create_dir_all(file.parent().unwrap_or(file))?;
                replace(file, format!("{version}\n"), Access::Private)
            }
            None if file.exists() => fs::remove_file(file),
            None => Ok(()),
        }
    }
}

/// The file for a decision about work in the folder of a class.
pub(crate) fn path_in_class(student_folder: &Path, lab: &str) -> PathBuf {
    student_folder.join(format!("{lab}.accepted"))
}

/// The file for a decision about an uploaded file.
pub(crate) fn path_in_results(lab_folder: &Path, student: &str) -> PathBuf {
    lab_folder.join(ACCEPTED).join(file_name(student))
}

/// Returns the accepted version. A damaged file is an error, because ignoring it would lower a grade.
pub(crate) fn read(file: &Path) -> io::Result<Option<EntryId>> {
    if !file.exists() {
        return Ok(None);
    }
    let version = fs::read_to_string(file).and_then(|text| text.trim().parse().map_err(io::Error::other));
    version.map(Some).map_err(|error| io::Error::other(format!("{}: {error}", file.display())))
}
