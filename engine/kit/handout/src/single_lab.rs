//! Copies one lab without its solutions, for a reader's browser or for a sandbox of the grader.

use labkit_course::{Files, LabFolder, LoadedCourse, MemoryFiles, load_lab};

use crate::copy::{CourseCopy, folder_of};
use crate::definition::Handout;
use crate::error::HandoutError;
use crate::page::PageFilter;
use crate::student_course::{Lectures, course_with};

/// Returns a course that has only this lab, with its definition unchanged. For students, pass their copy of the course.
pub fn course_of_lab(
    source: &dyn Files,
    course: &LoadedCourse,
    lab: &LabFolder,
) -> Result<MemoryFiles, HandoutError> {
    let mut copy = CourseCopy::new(source, Some(&course.course), PageFilter::default());
    copy.add_course(&course_with(course, &[lab], Lectures::LeftOut))?;
    copy.add_lab(lab, Handout::WithAnswers)?;
    Ok(copy.finish()?.files)
}

/// Returns a copy of a lab's folder, without the rest of its course.
pub fn copy_of_lab(
    source: &dyn Files,
    lab: &LabFolder,
    handout: Handout,
) -> Result<MemoryFiles, HandoutError> {
    let mut copy = CourseCopy::new(source, None, PageFilter::default());
    copy.add_lab(lab, handout)?;
    let files = copy.finish()?.files;
    load_lab(&files, &folder_of(lab)).map_err(HandoutError::Incomplete)?;
    Ok(files)
}
