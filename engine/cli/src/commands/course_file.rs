//! Adds a new lab to the `course.yaml` of its course.

use std::path::Path;

use labkit_course::add_lab_to_course;
use labkit_course_files::course_above;
use labkit_files::{Access, EditableFile, Replacement};

/// Like [`add_to_course`], for the course that a folder is in.
pub(super) fn add_to_its_course(folder: &Path) -> Option<String> {
    let lab = folder.canonicalize().ok()?;
    let course = course_above(&lab)?;
    add_to_course(&course.join("course.yaml"), lab.strip_prefix(&course).ok()?)
}

/// Adds a lab to the `course.yaml` above it, and returns the id of its session. Returns `None` if the file
/// cannot be read, edited or written. That is no error: the lab also runs by its path.
pub(super) fn add_to_course(file: &Path, lab: &Path) -> Option<String> {
    if file.metadata().ok()?.permissions().readonly() {
        return None;
    }
    let mut file = EditableFile::read(file).ok()?;
    loop {
        let edited = add_lab_to_course(str::from_utf8(file.content()?).ok()?, lab.to_str()?)?;
        if file.replace(&edited.text, Access::Usual).ok()? == Replacement::Done {
            return Some(edited.session);
        }
    }
}
