//! The students' copy of a lab is the same lab for the grader.

use labkit_course::{LabFolder, load_lab};
use labkit_handout::{Handout, copy_of_lab, practice_lab};
use labkit_local::course_files::EmbeddedFiles;

/// Otherwise, the grader would take the work on a handout for that of an earlier version of the lab.
pub fn check(lab: &LabFolder) {
    let files = copy_of_lab(&EmbeddedFiles::course(), lab, Handout::Practice).unwrap();
    let copy = load_lab(&files, &lab.dir.to_string_lossy()).unwrap();
    assert_eq!(copy.version(), lab.version());
    assert_eq!(practice_lab(lab), Some(copy.lab));
}
