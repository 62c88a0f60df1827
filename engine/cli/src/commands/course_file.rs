//! Adds a new lab to the `course.yaml` of its course.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use labkit_course::add_lab_to_course;
use labkit_course_files::course_above;
use labkit_storage::files::write_atomically;

/// Like [`add_to_course`], for the course that a folder is in.
pub(super) fn add_to_its_course(folder: &Path) -> Option<String> {
    let lab = folder.canonicalize().ok()?;
    let course = course_above(&lab)?;
    add_to_course(&course.join("course.yaml"), lab.strip_prefix(&course).ok()?)
}

/// Adds a lab to the `course.yaml` above it, and returns the id of its session. Returns `None` if the file
/// cannot be read, edited or written. That is no error: the lab also runs by its path.
pub(super) fn add_to_course(file: &Path, lab: &Path) -> Option<String> {
    // The file may be a link, which must stay one.
    let file = file.canonicalize().ok()?;
    let edited = add_lab_to_course(&fs::read_to_string(&file).ok()?, lab.to_str()?)?;
    let permissions = fs::metadata(&file).ok()?.permissions();
    if permissions.readonly() {
        return None;
    }
    write_atomically(&file, edited.text.as_bytes(), permissions.mode()).ok()?;
    Some(edited.session)
}
