//! Compares a gradebook with the previous one, so that no grade changes unnoticed.

use std::collections::BTreeMap;
use std::fmt;

use labkit_reports::report::{ClassReport, GradedSubmission, Outcome};
use labkit_text::{Language, text};
use serde::Serialize;

use super::{Gradebook, Row, Status};

/// Maximum number of the checks that a person reads for one change.
const CHECKS_NAMED_MAX: usize = 6;

/// The grades of an earlier run, by lab and student.
#[derive(Debug, Default)]
pub struct Marks {
    marks: BTreeMap<(String, String), Mark>,
    /// Only for the labs that this run grades.
    checks: BTreeMap<(String, String), CheckPoints>,
}

/// The points of each check, by `task/check`.
type CheckPoints = Vec<(String, u32)>;

/// The status and the score of one student in one lab.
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
    /// The checks whose points differ. Empty if the grade has changed for another reason, such as a penalty.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<CheckChange>,
}

/// A check whose points differ. They are `None` in a run in which the lab does not have it.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct CheckChange {
    check: String,
    before: Option<u32>,
    after: Option<u32>,
}

impl fmt::Display for CheckChange {
    /// Such as `claim/size +2`.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let gain = i64::from(self.after.unwrap_or(0)) - i64::from(self.before.unwrap_or(0));
        write!(formatter, "{} {gain:+}", self.check)
    }
}

impl Change {
    /// Lists the first checks, such as `claim/size +2, claim/mode -1`.
    pub fn describe_checks(&self, language: Language) -> String {
        let mut checks: Vec<String> =
            self.checks.iter().take(CHECKS_NAMED_MAX).map(ToString::to_string).collect();
        let more = self.checks.len() - checks.len();
        if more > 0 {
            checks.push(text!("and {more} more").in_language(language));
        }
        checks.join(", ")
    }

    /// Formats the grade before and after, such as `4 → 6`.
    pub fn describe(&self, language: Language) -> String {
        let after = self
            .after
            .map_or_else(|| text!("removed").in_language(language), |after| after.describe(language));
        format!("{} → {after}", self.before.describe(language))
    }
}

/// Lists the points of each check. Returns `None` for a submission that was not replayed.
fn check_points(graded: &GradedSubmission) -> Option<CheckPoints> {
    let points = graded.checks().map(|(task, check)| (format!("{task}/{}", check.id), check.points));
    (graded.outcome == Outcome::Graded).then(|| points.collect())
}

fn changed_checks(before: &CheckPoints, after: &CheckPoints) -> Vec<CheckChange> {
    let find = |points: &CheckPoints, check: &String| {
        points.iter().find(|(known, _)| known == check).map(|(_, points)| *points)
    };
    let removed = before.iter().filter(|(check, _)| find(after, check).is_none());
    let changes = after.iter().chain(removed).map(|(check, _)| CheckChange {
        check: check.clone(),
        before: find(before, check),
        after: find(after, check),
    });
    changes.filter(|change| change.before.unwrap_or(0) != change.after.unwrap_or(0)).collect()
}

impl Mark {
    /// Whether the student has submitted nothing.
    fn is_empty(self) -> bool {
        matches!(self.status, Status::Absent | Status::NotDue)
    }

    /// Formats the score, with its status if that is unusual: `7.5`, `0 (refused)`, `not submitted`.
    fn describe(self, language: Language) -> String {
        match (self.score, self.status) {
            (Some(score), Status::Graded) => score.to_string(),
            (Some(score), status) => format!("{score} ({})", status.word(language)),
            (None, status) => status.word(language),
        }
    }
}

impl Marks {
    pub(super) fn of_rows<'a>(labs: impl Iterator<Item = &'a str>, rows: &[Row]) -> Marks {
        let mut marks = BTreeMap::new();
        for (index, lab) in labs.enumerate() {
            for row in rows {
                if let Some(grade) = row.grades.get(index) {
                    let mark = Mark { status: grade.status, score: grade.score };
                    marks.insert((lab.to_owned(), row.student.id.clone()), mark);
                }
            }
        }
        Marks { marks, checks: BTreeMap::new() }
    }

    /// Adds the grades of a lab's summary, for students whose grade is not known from a gradebook.
    pub fn add_summary(&mut self, class: &ClassReport) {
        for graded in &class.submissions {
            let status = if graded.is_pending() { Status::Pending } else { Status::of(graded.outcome) };
            let score =
                matches!(status, Status::Graded | Status::Refused).then_some(f64::from(graded.points));
            let key = (class.lab.clone(), graded.student.clone());
            self.checks.extend(check_points(graded).map(|points| (key.clone(), points)));
            self.marks.entry(key).or_insert(Mark { status, score });
        }
    }

    /// Moves the grades of ids that a class no longer has to the ids that replace them.
    pub fn rename(&mut self, class: &ClassReport, renamed: &[(String, String)]) {
        let key = |student: &String| (class.lab.clone(), student.clone());
        let is_gone = |student: &String| {
            class.submissions.binary_search_by(|graded| graded.student.cmp(student)).is_err()
        };
        for (old, new) in renamed.iter().filter(|(old, _)| is_gone(old)) {
            if let Some(mark) = self.marks.remove(&key(old)) {
                self.marks.entry(key(new)).or_insert(mark);
            }
            if let Some(points) = self.checks.remove(&key(old)) {
                self.checks.entry(key(new)).or_insert(points);
            }
        }
    }

    /// Lists the grades that differ in a gradebook. Students and labs that are new in it are not changes.
    pub fn changes(&self, gradebook: &Gradebook) -> Vec<Change> {
        let now =
            Marks::of_rows(gradebook.labs.iter().map(|lab| lab.class.lab.as_str()), &gradebook.rows).marks;
        let mut changes = Vec::new();
        for (key, &before) in &self.marks {
            let after = now.get(key).copied();
            let is_changed = match after {
                Some(after) if !after.is_empty() => after != before,
                _ => !before.is_empty(),
            };
            if is_changed {
                let (lab, student) = key.clone();
                let checks = self.changed_checks(key, gradebook).unwrap_or_default();
                changes.push(Change { lab, student, before, after, checks });
            }
        }
        changes
    }

    /// Lists the checks whose points have changed. Returns `None` unless both runs have replayed the submission.
    fn changed_checks(&self, key: &(String, String), gradebook: &Gradebook) -> Option<Vec<CheckChange>> {
        let (lab, student) = key;
        let lab = gradebook.labs.iter().find(|graded| graded.class.lab == *lab)?;
        let graded = lab.class.submissions.iter().find(|graded| graded.student == *student)?;
        Some(changed_checks(self.checks.get(key)?, &check_points(graded)?))
    }
}
