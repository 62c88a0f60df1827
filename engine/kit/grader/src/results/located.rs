//! Finds one student's submission for `labkit keep`: at a path, or as the copy in a folder of grades.

use std::path::{Path, PathBuf};

use labkit_course::Submission;
use labkit_course::variants::student_seed;
use labkit_gradebook::result_paths::{file_name, folder_name};
use labkit_gradebook::stored::read_if_valid;
use labkit_screen::Failure;
use labkit_submissions::names::student_of_file;
use labkit_submissions::printable::readable;
use labkit_text::text;

use super::{StoredReport, kept_path};

/// The path of a student's submission, with what is known about the student.
#[derive(Debug)]
pub struct LocatedSubmission {
    pub path: PathBuf,
    /// The student's ID, followed by the other known IDs and names.
    names: Vec<String>,
    /// The seed that it was graded with.
    seed: Option<u64>,
}

impl LocatedSubmission {
    /// Describes the submission at a path. As in a download, the folder or the file is named after its student.
    pub fn at(path: &Path) -> LocatedSubmission {
        let name = readable(path.file_name().unwrap_or_default());
        let student = if path.is_dir() { &name } else { student_of_file(&name) };
        LocatedSubmission { path: path.to_owned(), names: vec![student.to_owned()], seed: None }
    }

    /// Finds the copy of a submission that `labkit grade` has kept in `out`, or in the lab's subfolder of it.
    pub fn in_grades(out: &Path, lab: &str, student: &str) -> Result<LocatedSubmission, Failure> {
        let name = file_name(student);
        for folder in [out.join(folder_name(lab)), out.to_owned()] {
            let path = kept_path(&folder, student);
            let stored: Option<StoredReport> = read_if_valid(&folder.join(format!("reports/{name}.json")));
            let Some(stored) = stored.filter(|stored| stored.made_with.lab == lab && path.is_file()) else {
                continue;
            };
            let mut names = vec![stored.graded.student];
            names.extend(stored.aliases);
            names.extend(stored.graded.source.map(|source| source.name));
            return Ok(LocatedSubmission { path, names, seed: Some(stored.graded.seed) });
        }
        let out = out.display();
        Err(Failure::usage(text!("{out} has no submission of {student} for {lab}")).next(text!(
            "name the folder that labkit grade has written with --out, and an ID from its report"
        )))
    }

    /// Returns the seed of the student's variants.
    pub fn seed(&self, lab: &str, submission: &Submission) -> u64 {
        let of_run = submission.played.as_ref().map(|played| played.seed(lab));
        self.seed.or(of_run).unwrap_or_else(|| student_seed(lab, &self.names[0]))
    }

    /// Returns the student's IDs and names.
    pub fn names(&self, submission: &Submission) -> Vec<String> {
        let entered = submission.played.as_ref().and_then(|played| played.student.as_ref());
        self.names.iter().chain(entered).cloned().collect()
    }
}
