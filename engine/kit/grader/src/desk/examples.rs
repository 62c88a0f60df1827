//! The submissions that decisions are about, until they are saved in the lab.
//!
//! Saving one takes replays with the final checks, so the host does it when the instructor finishes. Meanwhile each has a
//! copy among the results, which outlasts the desk and a resubmission. That copy is a folder of grades with one student.

use std::path::{Path, PathBuf};
use std::{fs, io};

use labkit_files::{Access, replace};
use labkit_gradebook::result_paths::file_name;
use labkit_gradebook::stored::entries;
use labkit_submissions::kept::zipped;

use super::Desk;
use crate::results::{EXAMPLES, ResultsFolder, kept_path};

/// The file with the student's ID. It is written last.
const STUDENT: &str = "student";

#[derive(Debug)]
pub struct UnsavedExample {
    /// Such as `right/example-1`.
    pub name: String,
    pub student: String,
    /// The folder in which `labkit keep` finds the student.
    pub grades: PathBuf,
}

impl UnsavedExample {
    /// Lists those of a lab in the folder of `--out`.
    pub fn all(out: &Path, lab: &str) -> Vec<UnsavedExample> {
        UnsavedExample::in_results(&ResultsFolder::expected(out, lab, true))
    }

    pub(super) fn in_results(results: &Path) -> Vec<UnsavedExample> {
        let root = results.join(EXAMPLES);
        let read = |grades: PathBuf| {
            let name = grades.strip_prefix(&root).ok()?.to_str()?.to_owned();
            Some(UnsavedExample { name, student: fs::read_to_string(grades.join(STUDENT)).ok()?, grades })
        };
        let mut all: Vec<_> = entries(&root).flat_map(|group| entries(&group)).filter_map(read).collect();
        all.sort_by(|one, other| one.name.cmp(&other.name));
        all
    }

    /// Deletes the copy.
    pub fn remove(&self) -> io::Result<()> {
        fs::remove_dir_all(&self.grades)?;
        // These fail for a folder with other copies, which must stay.
        let _ = self.grades.ancestors().skip(1).take(2).try_for_each(fs::remove_dir);
        Ok(())
    }
}

impl Desk {
    /// Brings the copies up to the decisions.
    pub(super) fn store_new_examples(&self) -> io::Result<()> {
        let mut missing = self.new_examples.clone();
        for stored in UnsavedExample::in_results(&self.results) {
            if missing.get(&stored.name) == Some(&stored.student) {
                missing.remove(&stored.name);
            } else {
                stored.remove()?;
            }
        }
        missing.iter().try_for_each(|(example, student)| self.copy_example(example, student))
    }

    fn copy_example(&self, example: &str, student: &str) -> io::Result<()> {
        let grades = self.results.join(EXAMPLES).join(example);
        let submission = match self.counted_version(student) {
            Some(files) => {
                zipped(files.0.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect())
            }
            None => fs::read(kept_path(&self.results, student))?,
        };
        let report = Path::new("reports").join(format!("{}.json", file_name(student)));
        let files = [
            (kept_path(&grades, student), submission),
            (grades.join(&report), fs::read(self.results.join(&report))?),
            (grades.join(STUDENT), student.into()),
        ];
        for (path, content) in files {
            fs::create_dir_all(path.parent().unwrap_or(&grades))?;
            replace(&path, content, Access::Private)?;
        }
        Ok(())
    }
}
