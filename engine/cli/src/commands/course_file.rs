//! Adds a new lab to the `course.yaml` of its course.

use std::path::Path;

use labkit_course::{LabEntry, add_lab_to_course};
use labkit_files::{Access, EditableFile, Replacement};
use labkit_local::course_files::course_above;
use labkit_text::{Text, text};

/// How a new lab is withheld from students.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Withheld {
    UntilReleased,
    AsExam,
}

impl Withheld {
    pub fn entry(self, folder: &str) -> LabEntry {
        match self {
            Withheld::UntilReleased => LabEntry { released: Some(false.into()), ..LabEntry::new(folder) },
            Withheld::AsExam => LabEntry { exam: true, ..LabEntry::new(folder) },
        }
    }

    /// Says how students get the lab.
    pub fn explain(self) -> Text {
        match self {
            Withheld::UntilReleased => {
                text!(
                    "Students do not get it yet. To release it, remove `released: false` from its entry in course.yaml."
                )
            }
            Withheld::AsExam => text!(
                "It is an exam, like its original. Students get it only from labkit pack --exam, or when you open it on the wall of a class."
            ),
        }
    }
}

/// Like [`add_to_course`], for the course that a folder is in.
pub(super) fn add_to_its_course(folder: &Path) -> Option<String> {
    let lab = folder.canonicalize().ok()?;
    let course = course_above(&lab)?;
    add_to_course(&course.join("course.yaml"), lab.strip_prefix(&course).ok()?, Withheld::UntilReleased)
}

/// Adds a lab to the `course.yaml` above it, and returns the id of its session. Returns `None` if the file
/// cannot be read, edited or written. That is no error: the lab also runs by its path.
pub(super) fn add_to_course(file: &Path, lab: &Path, withheld: Withheld) -> Option<String> {
    if file.metadata().ok()?.permissions().readonly() {
        return None;
    }
    let mut file = EditableFile::read(file).ok()?;
    loop {
        let edited =
            add_lab_to_course(str::from_utf8(file.content()?).ok()?, &withheld.entry(lab.to_str()?))?;
        if file.replace(&edited.text, Access::Usual).ok()? == Replacement::Done {
            return Some(edited.session);
        }
    }
}
