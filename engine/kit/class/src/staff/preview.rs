//! Shows which grades a request would change. It makes the request in a copy of the class, and grades that copy, so the
//! answer comes from the same code as the grades.

use labkit_gradebook::{Overview, Status};
use labkit_text::Text;
use warp::http::StatusCode;

use super::names::Names;
use super::{Staff, calls};
use crate::folder::Folder;
use crate::protocol::{Cell, ChangedGrade, PreviewRequest};
use crate::refusal::Refusal;

/// The requests that change the terms under which work is graded.
const PREVIEWED: [&str; 6] = ["deadline", "penalty", "override", "exam", "sitting", "extra"];

pub(super) fn changed_grades(
    staff: &Staff<'_>,
    request: PreviewRequest,
) -> Result<Vec<ChangedGrade>, Refusal> {
    let call = calls().into_iter().find(|call| call.path == request.path && PREVIEWED.contains(&call.path));
    let call = call.ok_or_else(Refusal::not_found)?;
    let overview = staff.room.grader.overview();
    // An exam that nobody has begun must open at once.
    if let Some(lab) = request.body["lab"].as_str()
        && ["exam", "sitting"].contains(&call.path)
        && overview.labs.iter().all(|graded| graded.name != lab)
    {
        return Ok(Vec::new());
    }
    let (_scratch, folder) = staff.room.folder.scratch_copy()?;
    let before = grade(staff, &folder)?;
    let room = staff.room.in_folder(folder.clone(), staff.language)?;
    let in_copy = Staff { room: &room, author: staff.author.clone(), language: staff.language };
    (call.run)(&in_copy, &serde_json::to_vec(&request.body)?)?;
    Ok(differences(&before, &grade(staff, &folder)?, &Names::read(staff.room)?))
}

fn grade(staff: &Staff<'_>, folder: &Folder) -> Result<Overview, Refusal> {
    let failed = |why: Text| Refusal::new(StatusCode::UNPROCESSABLE_ENTITY, why);
    staff.room.host.grade(folder, staff.language).map_err(failed)?;
    Ok(Overview::read(&folder.gradebook())?)
}

fn differences(before: &Overview, after: &Overview, names: &Names) -> Vec<ChangedGrade> {
    let mut changed = Vec::new();
    for row in &after.rows {
        let earlier = before.rows.iter().find(|earlier| earlier.student.id == row.student.id);
        for (lab, grade) in after.labs.iter().zip(&row.grades) {
            let column = before.labs.iter().position(|earlier| earlier.name == lab.name);
            let not_due = Cell { status: Status::NotDue, score: None, days_late: 0 };
            let before = earlier.zip(column).map_or(not_due, |(row, column)| Cell::from(&row.grades[column]));
            if (before.status, before.score) != (grade.status, grade.score) {
                let student = names.by_id(&row.student.id);
                changed.push(ChangedGrade { student, lab: lab.name.clone(), before, after: grade.into() });
            }
        }
    }
    changed
}
