//! Prepares the rows of the students: their scores, and the verdicts and steps of each submission.

use std::collections::BTreeSet;

use handlebars::html_escape;
use labkit_reports::report::{CheckReport, GradedSubmission, Outcome, Verdict, WorkStep};
use labkit_submissions::roster::Student;
use labkit_text::text;
use serde::Serialize;

use super::{NO_NUMBER, Page, decimal, percent};
use crate::gradebook::{Grade, GradedLab, Row, Status};
use crate::result_paths::picture_path;

/// Total size of the steps, the pictures and the explanations of failed checks in a report, in bytes. It is
/// divided equally among the submissions.
pub(super) const DETAILS_MAX: usize = 12 << 20;
/// Size of the markup around a step or an explanation, in bytes.
const MARKUP_SIZE: usize = 40;
/// Maximum length of an explanation, in characters.
const EXPLANATION_MAX: usize = 200;
/// Maximum number of a submission's own problems and notes that are shown.
const NOTES_MAX: usize = 3;
/// A score below this percentage is coloured as failed.
const PARTLY_PERCENT_MIN: u32 = 50;

/// A student's name, which links to the student's row.
#[derive(Clone, Copy, Serialize)]
pub(super) struct StudentLink<'a> {
    row: usize,
    name: &'a str,
    /// `None` if the id is shown as the name.
    id: Option<&'a str>,
}

impl<'a> StudentLink<'a> {
    pub(super) fn new(row: usize, student: &'a Student) -> StudentLink<'a> {
        let Student { id, name, .. } = student;
        let name = if name.is_empty() { id } else { name };
        StudentLink { row, name, id: (id != name).then_some(id.as_str()) }
    }
}

/// The data of `student.hbs`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct StudentView<'a> {
    student: StudentLink<'a>,
    is_course: bool,
    score: String,
    percent: BarWidth,
    hints: u64,
    tries: u64,
    is_flagged: bool,
    grades: Vec<GradeView<'a>>,
}

/// The width of the bar beside a student's score, in percent.
#[derive(Serialize)]
#[serde(untagged)]
enum BarWidth {
    Lab(u32),
    CourseTotal(f64),
}

/// A student's grade in one lab.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct GradeView<'a> {
    title: &'a str,
    score: String,
    level: Level,
    /// `None` for an ordinary grade.
    status: Option<String>,
    is_flagged: bool,
    notes: Vec<String>,
    checks: Vec<CheckView<'a>>,
    steps: Vec<StepView<'a>>,
    steps_omitted: usize,
    picture: Option<String>,
    is_picture_omitted: bool,
}

/// The CSS class that colours a grade.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum Level {
    #[serde(rename = "none")]
    NoScore,
    Passed,
    Partly,
    Failed,
}

impl Level {
    fn of(lab: &GradedLab, grade: &Grade) -> Level {
        if grade.score.is_none() {
            return Level::NoScore;
        }
        match score_percent(lab, grade) {
            100 => Level::Passed,
            PARTLY_PERCENT_MIN.. => Level::Partly,
            _ => Level::Failed,
        }
    }
}

#[derive(Serialize)]
struct CheckView<'a> {
    verdict: Verdict,
    title: &'a str,
    points: String,
    /// Why the check failed, if there is room for it.
    why: Option<String>,
}

#[derive(Serialize)]
struct StepView<'a> {
    /// The time since the start, such as `1:05`.
    at: String,
    command: &'a str,
    error: Option<&'a str>,
}

/// The room that a submission has left for details.
#[derive(Clone, Copy)]
struct Budget {
    bytes: usize,
}

impl Budget {
    /// Deducts the size of one detail with these texts. Returns false, and deducts nothing, if it does not fit.
    fn try_spend(&mut self, texts: &[&str]) -> bool {
        let size = MARKUP_SIZE + texts.iter().map(|text| html_escape(text).len()).sum::<usize>();
        let Some(rest) = self.bytes.checked_sub(size) else { return false };
        self.bytes = rest;
        true
    }
}

impl Page<'_> {
    /// Returns the rows one by one, so that only their HTML stays in memory.
    pub(super) fn students(&self) -> impl Iterator<Item = StudentView<'_>> {
        let labs = &self.gradebook.labs;
        let rows = &self.gradebook.rows;
        let budget = Budget { bytes: DETAILS_MAX / (labs.len() * rows.len()).max(1) };
        let flagged: Vec<BTreeSet<&str>> = (0..labs.len()).map(|lab| self.flagged(lab)).collect();
        rows.iter().enumerate().map(move |(number, row)| self.student(number, row, &flagged, budget))
    }

    /// Prepares one row. `flagged` has the students who need a review in each lab. Each submission gets its own
    /// copy of `budget`.
    fn student<'a>(
        &'a self,
        number: usize,
        row: &'a Row,
        flagged: &[BTreeSet<&str>],
        budget: Budget,
    ) -> StudentView<'a> {
        let labs = &self.gradebook.labs;
        let id = row.student.id.as_str();
        let mut grades = Vec::new();
        let mut hints = 0;
        let mut tries = 0;
        for (index, (lab, grade)) in labs.iter().zip(&row.grades).enumerate() {
            grades.push(self.grade(lab, grade, flagged[index].contains(id), budget));
            if let Some(work) = lab.submission(grade).and_then(|submission| submission.work.as_ref()) {
                hints += work.hints.values().copied().map(u64::from).sum::<u64>();
                tries += work.tries.values().map(|tries| u64::from(tries.count)).sum::<u64>();
            }
        }
        let (score, percent) = if let ([lab], [grade]) = (&labs[..], &row.grades[..]) {
            (score_text(lab, grade), BarWidth::Lab(score_percent(lab, grade)))
        } else {
            let total = row.total_percent.map_or(NO_NUMBER.to_owned(), |total| format!("{total:.1}%"));
            (total, BarWidth::CourseTotal(row.total_percent.unwrap_or(0.0)))
        };
        StudentView {
            student: StudentLink::new(number, &row.student),
            is_course: self.is_course(),
            score,
            percent,
            hints,
            tries,
            is_flagged: grades.iter().any(|grade| grade.is_flagged),
            grades,
        }
    }

    fn grade<'a>(
        &'a self,
        lab: &'a GradedLab,
        grade: &'a Grade,
        is_flagged: bool,
        mut budget: Budget,
    ) -> GradeView<'a> {
        let submission = lab.submission(grade);
        let work = submission.and_then(|submission| submission.work.as_ref());
        let replayed = submission.filter(|submission| submission.outcome == Outcome::Graded);

        // The budget goes first to the failed checks, then to the steps, and last to the picture.
        let mut checks = Vec::new();
        for (_, check) in replayed.into_iter().flat_map(GradedSubmission::checks) {
            checks.push(self.check(check, &mut budget));
        }
        let steps = match work {
            Some(work) => self.steps(&work.steps, &mut budget),
            None => Vec::new(),
        };
        // A report is complete without its picture.
        let picture = replayed.and_then(|replayed| {
            std::fs::read_to_string(picture_path(lab.folder.as_ref()?, &replayed.student)).ok()
        });
        let is_picture_omitted = match &picture {
            Some(picture) => !budget.try_spend(&[picture]),
            None => false,
        };

        GradeView {
            title: self.localize(&lab.class.title),
            score: score_text(lab, grade),
            level: Level::of(lab, grade),
            status: (grade.status != Status::Graded).then(|| grade.status.word(self.language)),
            is_flagged,
            notes: self.notes(grade, submission),
            checks,
            steps_omitted: work.map_or(0, |work| work.steps_total.saturating_sub(steps.len())),
            steps,
            picture: if is_picture_omitted { None } else { picture },
            is_picture_omitted,
        }
    }

    /// Returns the steps up to the first that exceeds the budget.
    fn steps<'a>(&self, steps: &'a [WorkStep], budget: &mut Budget) -> Vec<StepView<'a>> {
        let mut views = Vec::new();
        for step in steps {
            let error = step.error.as_deref();
            if !budget.try_spend(&[&step.command, error.unwrap_or_default()]) {
                break;
            }
            let seconds = step.at_ms / 1000;
            views.push(StepView {
                at: format!("{}:{:02}", seconds / 60, seconds % 60),
                command: &step.command,
                error: step.localized_error.as_ref().map(|error| self.localize(error)).or(error),
            });
        }
        views
    }

    fn check<'a>(&self, check: &'a CheckReport, budget: &mut Budget) -> CheckView<'a> {
        let mut why = None;
        if check.verdict == Verdict::Failed {
            let explanation = self.explain_failure(check);
            if budget.try_spend(&[&explanation]) {
                why = Some(explanation);
            }
        }
        let title = self.localize(&check.title);
        CheckView { verdict: check.verdict, title, points: check.score(self.language), why }
    }

    fn explain_failure(&self, check: &CheckReport) -> String {
        let actual = check.finding.summary().map(shortened);
        let Some(wanted) = check.finding.wanted_answer() else { return actual.in_language(self.language) };
        let expected = wanted.map(shortened);
        self.localize(&text!("expected {expected}; found {actual}")).to_owned()
    }

    /// Returns everything that explains a score besides the checks.
    fn notes(&self, grade: &Grade, submission: Option<&GradedSubmission>) -> Vec<String> {
        let days = grade.days_late;
        let penalty = decimal(grade.penalty_percent);
        let late = (days > 0).then(|| text!("days late: {days}; penalty: {penalty}%"));
        let exam = submission.and_then(|submission| submission.work.as_ref()?.exam).map(|exam| {
            let started = exam.started.strftime("%F %R UTC");
            let minutes = exam.minutes;
            text!("exam of {minutes} minutes, started at {started}")
        });
        let mut notes: Vec<String> =
            late.iter().chain(&exam).map(|note| self.localize(note).to_owned()).collect();
        notes.extend(grade.reason.as_deref().map(shortened));
        let by_hand = grade.adjustment.as_ref().filter(|mark| mark.has_effect());
        notes.extend(by_hand.map(|mark| shortened(&mark.describe().in_language(self.language))));
        if let Some(submission) = submission {
            let refusal =
                if submission.outcome == Outcome::Graded { None } else { submission.problems.first() };
            let refusal = refusal.and_then(|problem| problem.lines().next());
            let remarks = refusal.into_iter().chain(submission.notes(self.language));
            notes.extend(remarks.take(NOTES_MAX).map(shortened));
        }
        notes
    }
}

fn score_text(lab: &GradedLab, grade: &Grade) -> String {
    match grade.score {
        Some(score) => format!("{} / {}", decimal(score), lab.points_max()),
        None => NO_NUMBER.to_owned(),
    }
}

fn score_percent(lab: &GradedLab, grade: &Grade) -> u32 {
    percent(grade.score.unwrap_or(0.0), f64::from(lab.points_max()))
}

fn shortened(text: &str) -> String {
    shortened_to(text, EXPLANATION_MAX)
}

/// Cuts a text after `length_max` characters, and marks the cut with an ellipsis.
pub(super) fn shortened_to(text: &str, length_max: usize) -> String {
    match text.char_indices().nth(length_max) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
