//! Lists the grades that the instructor should look at, with the reasons. A grade whose points the instructor has
//! overridden is never listed.

use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::report::{Doubt, GradedSubmission, Outcome, Reading, Source};
use labkit_sim::seed::fnv1a;
use labkit_submissions::roster::Enrollment;
use labkit_submissions::roster::table::parse_number;
use labkit_text::{Language, Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::pending::remedy;
use super::{AnswerSheet, Grade, Gradebook, GradedLab, LoweredGrade, Row, Status, WrittenMark, signed};

/// A reason to look at a student's grade in a lab.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Concern {
    pub lab: String,
    /// Several students only if their work may be copied.
    pub students: Vec<String>,
    pub reason: Text,
    pub affects_grade: bool,
    pub remedy: Option<Remedy>,
}

/// What resolves a concern, apart from an override.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "camelCase")]
pub enum Remedy {
    /// Points for a written answer.
    Mark,
    /// A mark for the whole submission, at the desk.
    Adjust,
    /// Counting a version of the work.
    Accept { version: String },
    /// No longer counting a version that was accepted.
    Withdraw,
    /// Choosing one of the readings of a doubt.
    #[serde(rename_all = "camelCase")]
    Decide {
        doubt: Doubt,
        /// The id of the question.
        question: String,
        detail: Text,
        points_max: u32,
        readings: Vec<Reading>,
        decision: Option<String>,
    },
}

impl Concern {
    pub(super) fn new(lab: &GradedLab, row: &Row, reason: Text) -> Concern {
        let students = vec![row.student.id.clone()];
        Concern { lab: lab.class.lab.clone(), students, reason, affects_grade: true, remedy: None }
    }

    /// Whether the instructor has dealt with it. `settled` has the ids of the concerns that were left as they are.
    pub fn is_settled(&self, settled: &BTreeSet<String>) -> bool {
        match &self.remedy {
            Some(Remedy::Decide { decision, .. }) => decision.is_some(),
            _ => settled.contains(&self.id()),
        }
    }

    /// Returns the key under which the concern is remembered as settled. It changes with the reason, so a settled
    /// concern returns if there is something new to it.
    pub fn id(&self) -> String {
        format!("{:016x}", fnv1a(format!("{}\0{:?}\0{}", self.lab, self.students, self.reason.en).as_bytes()))
    }
}

/// Students whose grades in a lab need a look for the same reason.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Review {
    /// The name of the lab, or of several with commas between them.
    pub lab: String,
    pub reason: String,
    pub students: Vec<String>,
    /// Whether the reason costs points, or keeps a grade from the platform. These come first.
    pub affects_grade: bool,
    /// Further lines, such as what each reading gives each student.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub details: Vec<String>,
    /// The command that the reason refers to, or one line for each choice.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

impl Review {
    /// Maximum number of characters that are shown of a reason.
    pub const REASON_LENGTH_MAX: usize = 500;
}

impl Gradebook {
    /// Groups the open concerns by lab and reason. Possible copies are not included, because
    /// [`labkit_reports::report::ClassReport::copies`] lists them with their evidence.
    pub fn reviews(&self, language: Language) -> Vec<Review> {
        // The keys put the reviews that affect a grade first, and then sort by lab and reason.
        let mut groups = BTreeMap::new();
        for (index, concern) in self.grade_concerns().filter(|(_, concern)| !self.is_settled(concern)) {
            let Concern { lab, students, reason, affects_grade, .. } = concern;
            let reason = reason.in_language(language);
            let key = (!affects_grade, index, reason.clone());
            let empty = Review {
                lab,
                reason,
                students: Vec::new(),
                affects_grade,
                details: Vec::new(),
                command: None,
            };
            groups.entry(key).or_insert(empty).students.extend(students);
        }
        let mut reviews = self.question_reviews(language);
        reviews.extend(groups.into_values());
        reviews.extend(self.version_reviews(language));
        reviews.sort_by_key(|review| !review.affects_grade);
        reviews
    }

    /// Returns those of the [`Gradebook::reviews`] that need no gradebook.
    pub fn reviews_of_work(&self, language: Language) -> Vec<Review> {
        [self.question_reviews(language), self.version_reviews(language)].concat()
    }

    pub(super) fn is_settled(&self, concern: &Concern) -> bool {
        concern.is_settled(&self.settled)
    }

    /// Returns the concerns that do not come from the history of the work, each with the index of its lab.
    pub(super) fn grade_concerns(&self) -> impl Iterator<Item = (usize, Concern)> {
        let has_roster = self.has_roster();
        self.labs.iter().enumerate().flat_map(move |(index, lab)| {
            let concerns = lab_concerns(lab, index, &self.rows, has_roster);
            concerns.into_iter().map(move |concern| (index, concern))
        })
    }
}

fn lab_concerns(lab: &GradedLab, index: usize, rows: &[Row], has_roster: bool) -> Vec<Concern> {
    // A student counts as absent with a reason if, for example, the upload has only other labs.
    let absent = lab.class.submissions.iter().filter(|graded| graded.outcome == Outcome::Absent);
    let reasons_of_absence: BTreeMap<&String, &String> =
        absent.filter_map(|graded| Some((&graded.student, graded.problems.first()?))).collect();
    let mut concerns = Vec::new();
    for row in rows {
        let grade = &row.grades[index];
        if grade.status == Status::Overridden {
            continue;
        }
        if grade.status != Status::Excused
            && let Some(graded) = lab.submission(grade)
        {
            concerns.extend(submission_concerns(lab, row, grade, graded, has_roster));
        } else if grade.status == Status::Absent
            && let Some(reason) = reasons_of_absence.get(&row.student.id)
        {
            concerns.push(Concern::new(lab, row, Text::plain(*reason)));
        }
        concerns.extend(describe_platform_conflict(grade).map(|reason| Concern::new(lab, row, reason)));
    }
    concerns
}

fn submission_concerns(
    lab: &GradedLab,
    row: &Row,
    grade: &Grade,
    graded: &GradedSubmission,
    has_roster: bool,
) -> Vec<Concern> {
    let concern = |reason: Text| Concern::new(lab, row, reason);
    let mut concerns = Vec::new();
    concerns.extend(describe_failure(graded).map(concern));
    concerns.extend(
        describe_unmarked_answer(grade)
            .map(|reason| Concern { remedy: Some(Remedy::Mark), ..concern(reason) }),
    );
    concerns.extend(
        describe_open_adjustment(grade)
            .map(|reason| Concern { remedy: Some(Remedy::Adjust), ..concern(reason) }),
    );
    concerns.extend(grade_affecting_reasons(lab, row, grade, graded, has_roster).map(concern));
    concerns
}

fn describe_unmarked_answer(grade: &Grade) -> Option<Text> {
    let mark = grade.written.iter().find(|mark| mark.earned().is_none())?;
    let file = AnswerSheet::FILE;
    let most = mark.points_max;
    describe_unknown_item(mark).or_else(|| {
        Some(match mark.points {
            Some(points) => text!("{file} gives {points} points for an answer that has only {most}"),
            None => text!("a written answer needs points in {file}"),
        })
    })
}

fn describe_open_adjustment(grade: &Grade) -> Option<Text> {
    let Some(earlier) = grade.replaced_adjustment() else {
        return describe_unknown_item(grade.adjustment.as_ref()?);
    };
    let file = AnswerSheet::FILE;
    let change = signed(earlier.change());
    Some(text!(
        "the work has changed since you marked it by hand ({change}). Keep or drop that mark at the desk, or fill in its row in {file}, with 0 points for no change"
    ))
}

fn describe_unknown_item(mark: &WrittenMark) -> Option<Text> {
    let file = AnswerSheet::FILE;
    let name = mark.unknown_items.first()?;
    Some(text!("{file} names the item `{name}`, which is not in the rubric"))
}

/// Returns the reasons why the points of a submission may be wrong, or may not reach the student.
fn grade_affecting_reasons(
    lab: &GradedLab,
    row: &Row,
    grade: &Grade,
    graded: &GradedSubmission,
    has_roster: bool,
) -> impl Iterator<Item = Text> {
    let points = graded.points;
    let most = graded.points_max;
    let lowered =
        LoweredGrade::of(lab, grade).map(|lowered| in_each_language(|language| lowered.describe(language)));
    let reasons = [
        (has_roster && row.student.enrollment == Enrollment::Unlisted).then(|| text!("not on the roster")),
        graded.is_outdated.then(|| text!("{points}/{most} is from an earlier version of the lab; grade the submission again, or add an override")),
        graded.points_as_played.map(|points| text!("{points} points with the variants of another id")),
        lowered.or_else(|| describe_fall(lab, grade, graded)),
    ];
    reasons.into_iter().flatten()
}

/// Reports a score that is below the best one of the earlier runs.
fn describe_fall(lab: &GradedLab, grade: &Grade, graded: &GradedSubmission) -> Option<Text> {
    let now = lab.percent(grade.score?);
    let best = grade.earlier_percents.iter().copied().reduce(f64::max)?;
    // In a class, no work replaces better work. If a late score falls, the instructor has set a deadline or a penalty.
    let is_by_policy = grade.penalty_percent > 0.0 && graded.source.as_ref().is_some_and(Source::is_of_class);
    let is_by_hand = grade.marks().any(|mark| mark.change() < 0.0 || !mark.items.is_empty());
    (best > now && !is_by_policy && !is_by_hand && grade.questions.is_empty())
        .then(|| text!("the score has fallen from {best}% to {now}%"))
}

fn in_each_language(write: impl Fn(Language) -> Text) -> Text {
    Text::from_fn(Language::built_in(), |language| write(language).in_language(language))
}

/// Explains why the grader has failed on a submission, and what the instructor can do.
fn describe_failure(graded: &GradedSubmission) -> Option<Text> {
    let failure = graded.failure()?;
    let outcome = Text::from_fn(Language::built_in(), |language| failure.outcome.word(language));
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

/// Explains what an import does to a grade that the learning platform has already.
fn describe_platform_conflict(grade: &Grade) -> Option<Text> {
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
