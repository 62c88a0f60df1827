//! Knows which student works in a course on this account, and keeps the scores and the record of the others apart.

use labkit_screen::Failure;

use crate::storage::course_key::CourseKey;
use crate::storage::environment::variable;
use crate::storage::{progress, record};

/// The variable with the student's ID. It takes precedence over the remembered one.
pub const STUDENT_VARIABLE: &str = "LABKIT_STUDENT";

/// Returns the ID in the variable, or else the one that was entered last.
pub fn id(course: &CourseKey) -> Option<String> {
    let given = variable(STUDENT_VARIABLE).map(|id| id.trim().to_owned());
    given.or_else(|| progress::remembered_student(course))
}

/// Remembers the student who works from now on. The scores and the record of another one are set aside until that student
/// returns. An empty ID makes labkit forget the student.
pub fn change(course: &CourseKey, id: &str) -> Result<(), Failure> {
    match progress::change_student(course, id)? {
        Some(earlier) if !id.is_empty() => record::hand_over(course, &earlier, id),
        _ => Ok(()),
    }
}

/// Corrects the ID of the current student, who keeps the scores and the record, and also gets those of the new ID.
pub fn correct(course: &CourseKey, id: &str) -> Result<(), Failure> {
    progress::correct_student(course, id)?;
    record::take_back(course, id)
}
