//! Lists the grades that need a person. An override of the points settles a grade.

use std::collections::BTreeMap;

use labkit_lab::grade::other_version_warning;
use labkit_lab::{GradedSubmission, Language, Outcome, Text, text};
use serde::Serialize;

use super::pending::remedy;
use super::{AnswerSheet, Grade, Gradebook, GradedLab, LoweredGrade, Row, Status};
use crate::roster::Enrollment;
use crate::roster::table::parse_number;

/// Students whose grades in a lab need a look for the same reason.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Review {
    pub lab: String,
    pub reason: String,
    pub students: Vec<String>,
    /// Whether the reason costs points, or keeps a grade from the platform. These come first.
    pub affects_grade: bool,
    /// The command that the reason refers to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

impl Review {
    /// Maximum number of characters that are shown of a reason.
    pub const REASON_LENGTH_MAX: usize = 500;
}

impl Gradebook {
    /// Possible copies are not included, because [`labkit_lab::ClassReport::copies`] lists them with their evidence.
    pub fn reviews(&self, language: Language) -> Vec<Review> {
        let mut found: BTreeMap<(bool, usize, String), Vec<String>> = BTreeMap::new();
        let has_roster = self.has_roster();
        for (index, lab) in self.labs.iter().enumerate() {
            let explained = lab.class.submissions.iter().filter(|graded| graded.outcome == Outcome::Absent);
            let explained: BTreeMap<&String, &String> =
                explained.filter_map(|graded| Some((&graded.student, graded.problems.first()?))).collect();
            for row in self.rows.iter().filter(|row| row.grades[index].status != Status::Overridden) {
                let grade = &row.grades[index];
                let (mut urgent, others) =
                    match lab.submission(grade).filter(|_| grade.status != Status::Excused) {
                        Some(graded) => {
                            (urgent(lab, row, grade, graded, has_roster, language), remarks(graded, language))
                        }
                        None => (
                            Vec::from_iter(
                                explained
                                    .get(&row.student.id)
                                    .filter(|_| grade.status == Status::Absent)
                                    .copied()
                                    .cloned(),
                            ),
                            Vec::new(),
                        ),
                    };
                urgent.extend(in_platform(grade).map(|reason| reason.in_language(language)));
                for (is_remark, reason) in urgent
                    .into_iter()
                    .map(|reason| (false, reason))
                    .chain(others.into_iter().map(|reason| (true, reason)))
                {
                    found.entry((is_remark, index, reason)).or_default().push(row.student.id.clone());
                }
            }
        }
        let review = |((is_remark, index, reason), students): ((bool, usize, String), _)| Review {
            lab: self.labs[index].class.lab.clone(),
            reason,
            students,
            affects_grade: !is_remark,
            command: None,
        };
        let mut reviews: Vec<Review> = found.into_iter().map(review).collect();
        reviews.extend(self.version_reviews(language));
        reviews.sort_by_key(|review| !review.affects_grade);
        reviews
    }
}

fn urgent(
    lab: &GradedLab,
    row: &Row,
    grade: &Grade,
    graded: &GradedSubmission,
    has_roster: bool,
    language: Language,
) -> Vec<String> {
    let (file, points, most) = (AnswerSheet::FILE, graded.points, graded.points_max);
    let unmarked = grade.written.iter().find(|mark| mark.valid_points().is_none()).map(|mark| {
        match (mark.points, mark.points_max) {
            (Some(points), most) => text!("{file} gives {points} points for an answer that has only {most}"),
            (None, _) => text!("a written answer needs points in {file}"),
        }
    });
    let now = grade.score.map(|score| lab.percent(score));
    let best =
        grade.earlier_percents.iter().copied().reduce(f64::max).zip(now).filter(|(best, now)| best > now);
    let fallen = best.map(|(best, now)| text!("the score has fallen from {best}% to {now}%"));
    let lowered = LoweredGrade::of(lab, grade).map(|lowered| lowered.describe(language));
    let reasons = [
        failure(graded, language),
        unmarked,
        grade.is_penalty_estimated.then(|| text!("Canvas marks the submission as late but reports no time, so the penalty is an estimate; look up the time in SpeedGrader, and add an override with `submitted`")),
        (has_roster && row.student.enrollment == Enrollment::Unlisted).then(|| text!("not on the roster")),
        graded.is_outdated.then(|| text!("{points}/{most} is from an earlier version of the lab; grade the submission again, or add an override")),
        graded.points_as_played.map(|points| text!("{points} points with the variants of another id")),
        lowered.or(fallen),
    ];
    reasons.into_iter().flatten().map(|reason| reason.in_language(language)).collect()
}

fn failure(graded: &GradedSubmission, language: Language) -> Option<Text> {
    let failure = graded.failure()?;
    let outcome = failure.outcome.word(language);
    let why = failure.problem;
    let reason = if graded.outcome == Outcome::Graded {
        let points = graded.points;
        let most = graded.points_max;
        text!("{points}/{most} stays, because another replay has failed ({outcome}): {why}")
    } else {
        text!("{outcome}: {why}")
    };
    let parts: Vec<Text> = [reason].into_iter().chain(remedy(failure.outcome)).collect();
    Some(Text::joined(&parts, ". "))
}

fn in_platform(grade: &Grade) -> Option<Text> {
    match &grade.kept_in_platform {
        Some(there) if grade.status == Status::Excused => {
            Some(text!("excused, but the platform has the grade {there}, which no import can remove"))
        }
        Some(there) if parse_number(there) == Some(0.0) => Some(text!(
            "the import leaves the platform's 0 as it is. If you gave it, add an override with `points: 0`; if the platform gave it for missing work, run the command again with --replace-zeros"
        )),
        Some(there) => Some(text!(
            "the platform has the grade {there}, which the import leaves as it is; to count it in the total, or to replace it, add an override"
        )),
        None => grade
            .replaces_zero
            .then(|| text!("the import replaces a zero in the platform; to keep it, add an override")),
    }
}

/// The notes and warnings of a report, without those that [`urgent`] covers or that every student has after an edit of the lab.
fn remarks(graded: &GradedSubmission, language: Language) -> Vec<String> {
    let other_version = other_version_warning();
    let is_covered = graded.is_outdated || graded.points_as_played.is_some();
    let notes =
        graded.notes(language).filter(|note| !is_covered && *note != other_version.for_language(language));
    notes.map(str::to_owned).collect()
}
