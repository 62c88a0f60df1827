//! Prepares the rows of the students: their scores, and the verdicts and steps of each submission.

use std::collections::BTreeSet;

use handlebars::html_escape;
use labkit_reports::report::{CheckReport, GradedSubmission, Outcome, Verdict, WorkStep};
use labkit_roster::Student;
use labkit_text::text;
use serde_json::{Value, json};

use super::{Page, decimal, percent};
use crate::gradebook::{Grade, GradedLab, Row, Status};
use crate::results::read_picture;

/// Total size of the steps, the pictures and the explanations of failed checks in a report, in bytes. Each submission has an equal
/// share.
pub(super) const DETAILS_MAX: usize = 12 << 20;
/// Size of the markup around a step or an explanation, in bytes.
const MARKUP_SIZE: usize = 40;
/// Maximum length of an explanation, in characters.
const EXPLANATION_MAX: usize = 200;

/// The bytes that a submission may still use for details.
struct Budget(usize);

impl Budget {
    fn take(&mut self, texts: &[&str]) -> bool {
        let size = MARKUP_SIZE + texts.iter().map(|text| html_escape(text).len()).sum::<usize>();
        let fits = size <= self.0;
        if fits {
            self.0 -= size;
        }
        fits
    }
}

/// Identifies a student by the number of the row, the name, and the id if it differs.
pub(super) fn label(number: usize, row: &Row) -> Value {
    let Student { id, name, .. } = &row.student;
    let name = if name.is_empty() { id } else { name };
    json!({"row": number, "name": name, "id": Some(id).filter(|id| *id != name)})
}

impl Page<'_> {
    /// Returns the rows one by one, so that only their HTML stays in memory.
    pub(super) fn students(&self) -> impl Iterator<Item = Value> {
        let labs = &self.gradebook.labs;
        let rows = &self.gradebook.rows;
        let share = DETAILS_MAX / (labs.len() * rows.len()).max(1);
        let flagged: Vec<BTreeSet<&str>> = (0..labs.len()).map(|lab| self.flagged(lab)).collect();
        rows.iter().enumerate().map(move |(number, row)| self.student(number, row, &flagged, share))
    }

    /// `flagged` has the students who need a review in each lab. `budget_bytes` applies to each submission.
    fn student(&self, number: usize, row: &Row, flagged: &[BTreeSet<&str>], budget_bytes: usize) -> Value {
        let labs = &self.gradebook.labs;
        let id = row.student.id.as_str();
        let mut grades = Vec::new();
        let mut hints = 0;
        let mut tries = 0;
        for (index, (lab, grade)) in labs.iter().zip(&row.grades).enumerate() {
            grades.push(self.grade(lab, grade, flagged[index].contains(id), Budget(budget_bytes)));
            if let Some(work) = lab.submission(grade).and_then(|graded| graded.work.as_ref()) {
                hints += work.hints.values().copied().map(u64::from).sum::<u64>();
                tries += work.tries.values().map(|tries| u64::from(tries.count)).sum::<u64>();
            }
        }
        let (score, share) = if let ([lab], [grade]) = (&labs[..], &row.grades[..]) {
            (score_text(lab, grade), json!(score_percent(lab, grade)))
        } else {
            let total = row.total_percent.map_or("–".to_owned(), |total| format!("{total:.1}%"));
            (total, json!(row.total_percent.unwrap_or(0.0)))
        };
        json!({
            "student": label(number, row),
            "isCourse": self.is_course(),
            "score": score,
            "percent": share,
            "hints": hints,
            "tries": tries,
            "isFlagged": flagged.iter().any(|students| students.contains(id)),
            "grades": grades,
        })
    }

    fn grade(&self, lab: &GradedLab, grade: &Grade, is_flagged: bool, mut budget: Budget) -> Value {
        let submitted = lab.submission(grade);
        let replayed = submitted.filter(|submitted| submitted.outcome == Outcome::Graded);

        let checks = replayed.into_iter().flat_map(GradedSubmission::checks);
        let checks: Vec<Value> = checks.map(|(_, check)| self.check(check, &mut budget)).collect();
        let work = submitted.and_then(|submitted| submitted.work.as_ref());
        let fits =
            |step: &&WorkStep| budget.take(&[&step.command, step.error.as_deref().unwrap_or_default()]);
        let steps = work.iter().flat_map(|work| &work.steps).take_while(fits).map(|step| {
            let seconds = step.at_ms / 1000;
let error = step.localized_error.as_ref().map(|error| self.localize(error)).or(step.error.as_deref());
            json!({"at": format!("{}:{:02}", seconds / 60, seconds % 60), "command": step.command, "error": error})
        });
        let steps: Vec<Value> = steps.collect();
        let picture = replayed.and_then(|replayed| read_picture(lab.folder.as_ref()?, &replayed.student));
        let has_room = picture.as_ref().is_none_or(|picture| budget.take(&[picture]));
        let share = score_percent(lab, grade);
        json!({
            "title": self.localize(&lab.class.title),
            "score": score_text(lab, grade),
            "percent": share,
            "level": match (grade.score, share) {
                (None, _) => "none",
                (_, 100) => "passed",
                (_, 50..) => "partly",
                _ => "failed",
            },
            "status": (grade.status != Status::Graded).then(|| grade.status.word(self.language)),
            "isFlagged": is_flagged,
            "notes": self.notes(grade, submitted),
            "stepsOmitted": work.map_or(0, |work| work.steps_total.saturating_sub(steps.len())),
            "checks": checks,
            "steps": steps,
            "picture": if has_room { picture } else { None },
            "isPictureOmitted": !has_room,
        })
    }

    fn check(&self, check: &CheckReport, budget: &mut Budget) -> Value {
        let why = (check.verdict == Verdict::Failed).then(|| {
            let expected = shortened(check.expected_in(self.language));
            let actual = shortened(check.actual_in(self.language));
            let both = text!("expected {expected}; found {actual}");
            if expected.is_empty() { actual } else { self.localize(&both).to_owned() }
        });
        json!({
            "verdict": check.verdict,
            "title": self.localize(&check.title),
            "points": check.score(self.language),
            "why": why.filter(|why| budget.take(&[why])),
        })
    }

    /// Returns everything that explains a score besides the checks.
    fn notes(&self, grade: &Grade, submitted: Option<&GradedSubmission>) -> Vec<String> {
        let days = grade.days_late;
        let penalty = decimal(grade.penalty_percent);
        let late = (days > 0).then(|| text!("days late: {days}; penalty: {penalty}%"));
        let exam = submitted.and_then(|submitted| submitted.work.as_ref()?.exam).map(|exam| {
            let started = exam.started.strftime("%F %R UTC");
            let minutes = exam.minutes;
            text!("exam of {minutes} minutes, started at {started}")
        });
        let mut notes: Vec<String> =
            late.iter().chain(&exam).map(|note| self.localize(note).to_owned()).collect();
        notes.extend(grade.reason.as_deref().map(shortened));
        if let Some(submitted) = submitted {
            let refusal =
                if submitted.outcome == Outcome::Graded { None } else { submitted.problems.first() };
            let refusal = refusal.and_then(|problem| problem.lines().next());
            notes.extend(refusal.into_iter().chain(submitted.notes(self.language)).take(3).map(shortened));
        }
        notes
    }
}

fn score_text(lab: &GradedLab, grade: &Grade) -> String {
    match grade.score {
        Some(score) => format!("{} / {}", decimal(score), lab.points_max()),
        None => "–".to_owned(),
    }
}

fn score_percent(lab: &GradedLab, grade: &Grade) -> u32 {
    percent(grade.score.unwrap_or(0.0), f64::from(lab.points_max()))
}

fn shortened(text: &str) -> String {
    shortened_to(text, EXPLANATION_MAX)
}

pub(super) fn shortened_to(text: &str, length_max: usize) -> String {
    match text.char_indices().nth(length_max) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
