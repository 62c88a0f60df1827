//! Shows the gradebook and the recorded changes, releases grades, and hands out the gradebook's files.

use std::fs;

use labkit_gradebook::{Feedback, Row};
use labkit_submissions::roster::Enrollment;
use labkit_text::text;
use warp::http::StatusCode;

use super::Staff;
use super::names::Names;
use crate::folder::Change;
use crate::protocol::{
    Cell, Empty, GradeRequest, Grades, GradesColumn, GradesRow, RecordedChange, ReleaseRequest,
};
use crate::refusal::Refusal;

/// The number of recent changes that the wall gets. The file has all of them.
const CHANGES_MAX: usize = 1000;

pub(super) fn table(staff: &Staff<'_>, _: Empty) -> Result<Grades, Refusal> {
    let room = staff.room;
    let overview = room.grader.overview();
    let settings = room.settings();
    let names = Names::read(room)?;
    let labs = overview.labs.iter().map(|lab| GradesColumn {
        name: lab.name.clone(),
        title: lab.title.clone(),
        points_max: lab.points_max(),
        is_counted: lab.is_counted,
        is_released: settings.released.contains(&lab.name),
    });
    let row = |row: &Row| GradesRow {
        student: names.by_id(&row.student.id),
        section: row.student.section.clone(),
        has_left: row.student.enrollment == Enrollment::ListedEarlier,
        cells: row.grades.iter().map(Cell::from).collect(),
        total_percent: row.total_percent,
    };
    let rows = overview.rows.iter().map(row).collect();
    Ok(Grades { labs: labs.collect(), rows, files: staff.files(), warnings: overview.warnings.clone() })
}

pub(super) fn feedback(staff: &Staff<'_>, request: GradeRequest) -> Result<Feedback, Refusal> {
    staff.room.feedback(&staff.member(&request.key)?, &request.lab, staff.language)
}

pub(super) fn release(staff: &Staff<'_>, request: ReleaseRequest) -> Result<Empty, Refusal> {
    let lab = staff.room.lab(&request.lab)?;
    staff.room.change_settings(|settings| {
        let released = &mut settings.released;
        if request.is_released {
            released.insert(request.lab);
        } else {
            released.remove(lab.name());
        }
        Ok(())
    })?;
    let what = if request.is_released { text!("released the grades") } else { text!("hid the grades") };
    staff.room.record(staff.change(what).in_lab(lab.name()));
    Ok(Empty {})
}

/// Returns the recorded changes, the latest first.
pub(super) fn changes(staff: &Staff<'_>, _: Empty) -> Result<Vec<RecordedChange>, Refusal> {
    let names = Names::read(staff.room)?;
    let shown = |Change { at, by, what, student, lab }| RecordedChange {
        at,
        by: by.describe(),
        what,
        student: student.and_then(|key| names.by_key(&key)),
        lab,
    };
    Ok(staff.room.folder.changes()?.into_iter().rev().take(CHANGES_MAX).map(shown).collect())
}

impl Staff<'_> {
    /// Returns one of the gradebook's files, once it has all work and all changes up to now.
    pub fn file(&self, name: &str) -> Result<Vec<u8>, Refusal> {
        let failed = |why| Refusal::new(StatusCode::UNPROCESSABLE_ENTITY, why);
        self.room.grader.catch_up(self.language).map_err(failed)?;
        let files = self.files();
        if files.is_empty() {
            return Err(failed(text!("No student has sent any work yet.")));
        }
        let known = files.iter().find(|file| *file == name).ok_or_else(Refusal::not_found)?;
        Ok(fs::read(self.room.folder.gradebook().join(known))?)
    }

    /// Lists the gradebook's files that can be downloaded. Before the first run of the grader, there are none.
    fn files(&self) -> Vec<String> {
        let folder = self.room.folder.gradebook();
        let entries = fs::read_dir(folder.join("import")).into_iter().flatten().flatten();
        let mut imports: Vec<_> =
            entries.map(|entry| format!("import/{}", entry.file_name().to_string_lossy())).collect();
        imports.sort();
        let names = ["gradebook.csv", "report.html"].map(str::to_owned).into_iter().chain(imports);
        names.filter(|name| !name.contains("/.") && folder.join(name).is_file()).collect()
    }
}
