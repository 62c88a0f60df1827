//! Compares a gradebook with the previous one, so that no grade changes unnoticed.

use std::collections::BTreeMap;

use labkit_reports::report::ClassReport;
use labkit_text::Language;
use serde::Serialize;

use super::{Gradebook, Row, Status};

/// The grades of an earlier run, by lab and student.
#[derive(Debug, Default)]
pub struct Marks(BTreeMap<(String, String), Mark>);

#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub struct Mark {
    status: Status,
    score: Option<f64>,
}

/// A grade that differs from that of the previous run.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Change {
    pub lab: String,
    pub student: String,
    pub before: Mark,
    /// `None` if the student is no longer in the gradebook.
    pub after: Option<Mark>,
}

impl Mark {
    fn is_empty(self) -> bool {
        matches!(self.status, Status::Absent | Status::NotDue)
    }

    /// Formats the score, with its status if that is unusual: `7.5`, `0 (refused)`, `not submitted`.
    pub fn describe(self, language: Language) -> String {
        match (self.score, self.status) {
            (Some(score), Status::Graded) => score.to_string(),
            (Some(score), status) => format!("{score} ({})", status.word(language)),
            (None, status) => status.word(language),
        }
    }
}

impl Marks {
    pub(super) fn of_rows<'a>(labs: impl Iterator<Item = &'a str>, rows: &[Row]) -> Marks {
        let marks = labs.enumerate().flat_map(|(index, lab)| {
            rows.iter().filter_map(move |row| {
                let grade = row.grades.get(index)?;
                Some((
                    (lab.to_owned(), row.student.id.clone()),
                    Mark { status: grade.status, score: grade.score },
                ))
            })
        });
        Marks(marks.collect())
    }

    /// Adds the grades of a lab's summary, for students whose grade is not known from a gradebook.
    pub fn add_summary(&mut self, class: &ClassReport) {
        for graded in &class.submissions {
            let status = Status::of(graded.outcome);
            let score =
                matches!(status, Status::Graded | Status::Refused).then_some(f64::from(graded.points));
            self.0.entry((class.lab.clone(), graded.student.clone())).or_insert(Mark { status, score });
        }
    }

    /// Moves the grades of ids that a class no longer has to the ids that replace them.
    pub fn rename(&mut self, class: &ClassReport, renamed: &[(String, String)]) {
        let key = |student: &String| (class.lab.clone(), student.clone());
        let is_gone = |student: &String| {
            class.submissions.binary_search_by(|graded| graded.student.cmp(student)).is_err()
        };
        for (old, new) in renamed.iter().filter(|(old, _)| is_gone(old)) {
            if let Some(mark) = self.0.remove(&key(old)) {
                self.0.entry(key(new)).or_insert(mark);
            }
        }
    }

    /// Lists the grades that differ in a gradebook. Students and labs that are new in it are not changes.
    pub fn changes(&self, gradebook: &Gradebook) -> Vec<Change> {
        let now = Marks::of_rows(gradebook.labs.iter().map(|lab| lab.class.lab.as_str()), &gradebook.rows).0;
        let changes = self.0.iter().filter_map(|(key, before)| {
            let after = now.get(key).copied();
            let is_changed = match after.filter(|after| !after.is_empty()) {
                Some(after) => after != *before,
                None => !before.is_empty(),
            };
            is_changed.then(|| Change { lab: key.0.clone(), student: key.1.clone(), before: *before, after })
        });
        changes.collect()
    }
}
