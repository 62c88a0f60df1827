//! What a student sees of the gradebook: the deadlines, and the grades that the instructor has released.

use jiff::Timestamp;
use labkit_gradebook::{Feedback, Overview, Row};
use labkit_grader::class_folder::Member;
use labkit_text::Language;

use crate::protocol::{Cell, OwnGrade, OwnGrades};
use crate::refusal::Refusal;
use crate::room::{ClassLab, Room};

impl Room {
    /// Whether students may see their grades of a lab.
    ///
    /// The feedback of an exam shows its checks, so it waits until nobody has a sitting ahead.
    pub(super) fn is_released(&self, lab: &ClassLab, now: Timestamp) -> bool {
        let is_released = self.settings().released.contains(lab.name());
        is_released && (!lab.is_exam || self.last_end_of_exam(lab.name()).is_none_or(|last| last < now))
    }

    /// Returns a student's deadlines and released grades. The total is shown once every lab that counts is released.
    pub(crate) fn own_grades(&self, member: &Member) -> OwnGrades {
        let overview = self.grader.overview();
        let policy = self.policy.lock().clone();
        let now = Timestamp::now();
        let row = row_of(&overview, member);
        let mut labs = Vec::new();
        for lab in &self.course().labs {
            let column = overview.labs.iter().position(|graded| graded.name == lab.name());
            let grade = row.zip(column).map(|(row, column)| Cell::from(&row.grades[column]));
            let grade = if self.is_released(lab, now) { grade } else { None };
            let due = if lab.is_withheld { None } else { policy.rules.due(lab.name(), &member.student.id) };
            if grade.is_some() || due.is_some() {
                let title = lab.lab.title.clone();
                let points_max = lab.known.points_max;
                labs.push(OwnGrade { lab: lab.name().to_owned(), title, due, points_max, grade });
            }
        }
        let is_shown =
            |name: &String| labs.iter().any(|listed| listed.lab == *name && listed.grade.is_some());
        let is_complete = overview.labs.iter().all(|lab| !lab.is_counted || is_shown(&lab.name));
        let total_percent = if is_complete { row.and_then(|row| row.total_percent) } else { None };
        OwnGrades { labs, total_percent }
    }

    pub(crate) fn own_feedback(
        &self,
        member: &Member,
        lab: &str,
        language: Language,
    ) -> Result<Feedback, Refusal> {
        if !self.is_released(&*self.lab(lab)?, Timestamp::now()) {
            return Err(Refusal::not_allowed());
        }
        self.feedback(member, lab, language)
    }

    pub(crate) fn feedback(
        &self,
        member: &Member,
        lab: &str,
        language: Language,
    ) -> Result<Feedback, Refusal> {
        let overview = self.grader.overview();
        let column = overview.labs.iter().position(|graded| graded.name == lab);
        let (row, column) = row_of(&overview, member).zip(column).ok_or_else(Refusal::not_found)?;
        Ok(overview.feedback(&self.folder.gradebook(), row, column, language)?)
    }
}

/// Finds a member's row in the gradebook.
///
/// Until the next run of the grader, an ID that was just corrected may be that of another student's row.
fn row_of<'a>(overview: &'a Overview, member: &Member) -> Option<&'a Row> {
    let student = &member.student;
    overview
        .rows
        .iter()
        .find(|row| row.student.id == student.id && row.student.former_ids == student.former_ids)
}
