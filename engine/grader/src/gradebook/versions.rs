//! The reasons to review that come from the history of a student's work: better work that does not count, and replays that
//! differ from the live run.

use jiff::Timestamp;
use labkit_lab::report::{Source, UnconfirmedClaim, UncountedReason};
use labkit_lab::{GradedSubmission, Language, Outcome, Text, shell_quoted, text};

use super::{Gradebook, Review};

/// The command that repeats this run.
#[derive(Debug, Clone)]
pub struct RepeatCommand {
    pub line: String,
    /// Whether it grades the folder of a class. Only such a run can accept the work in that folder.
    pub grades_class: bool,
}

impl Gradebook {
    /// Returns one item for each student and reason. [`Gradebook::reviews`] includes them.
    pub fn version_reviews(&self, language: Language) -> Vec<Review> {
        let mut reviews = Vec::new();
        for (lab, row, graded) in self.unsettled() {
            let name = &lab.class.lab;
            let review = |reason: Text, command: Option<String>| Review {
                lab: name.clone(),
                reason: reason.in_language(language),
                students: vec![row.student.id.clone()],
                affects_grade: true,
                command,
            };
            let choice = graded.choice.clone().unwrap_or_default();
            let work = format!("{name}/{}", graded.student);
            if let Some(uncounted) = choice.uncounted {
                let reason = self.describe(uncounted.reason, graded);
                let command = self.command(graded, "--accept", &format!("{work}@{}", uncounted.version));
                let advice = match (&command, &self.repeat_command) {
                    (Some(_), _) => text!("To accept it, run:"),
                    (None, Some(_)) => text!("To accept it, grade the folder of the class again."),
                    (None, None) => text!("To accept it, grade again with --out."),
                };
                reviews.push(review(Text::joined(&[reason, advice], ". "), command));
            }
            if choice.accepted.is_some()
                && let Some(command) = self.command(graded, "--withdraw", &work)
            {
                let reason =
                    text!("you have accepted a version of this work. To withdraw that decision, run:");
                reviews.push(Review { affects_grade: false, ..review(reason, Some(command)) });
            }
            if let Some(reason) = difference(graded, choice.unconfirmed) {
                let affects_grade = graded.points < graded.points_max;
                reviews.push(Review { affects_grade, ..review(reason, None) });
            }
        }
        reviews
    }

    fn command(&self, graded: &GradedSubmission, flag: &str, value: &str) -> Option<String> {
        let command = self.repeat_command.as_ref()?;
        if graded.source.as_ref().is_some_and(Source::is_of_class) && !command.grades_class {
            return None;
        }
        Some(format!("{} {flag} {}", command.line, shell_quoted(value)))
    }

    fn describe(&self, reason: UncountedReason, graded: &GradedSubmission) -> Text {
        let most = graded.points_max;
        let local = |time: Timestamp| time.to_zoned(self.time_zone.clone()).strftime("%F %R %Z").to_string();
        let uncounted = match reason {
            UncountedReason::Late { points, received } => {
                text!("a version with {points}/{most} arrived late, at {time}", time = local(received))
            }
            UncountedReason::AfterExam { points, received } => {
                text!(
                    "a version with {points}/{most} arrived after the exam, at {time}",
                    time = local(received)
                )
            }
            UncountedReason::Replaced { points } => {
                text!("a version with {points}/{most} was replaced during the exam")
            }
            UncountedReason::WrittenAnswer => {
                text!("a version that is late or from another attempt has another written answer")
            }
        };
        if graded.outcome == Outcome::Absent {
            return text!("no work counts, but {uncounted}");
        }
        text!("{points}/{most} counts, but {uncounted}", points = graded.points)
    }
}

/// Describes how a replay differs from the live run.
fn difference(graded: &GradedSubmission, unconfirmed: Option<UnconfirmedClaim>) -> Option<Text> {
    let most = graded.points_max;
    let mut parts = Vec::new();
    if let Some(UnconfirmedClaim { claimed, earned }) = unconfirmed {
        parts.push(text!("the student's lab showed {claimed}/{most}, but the replay earns {earned}/{most}"));
    }
    parts.extend(graded.divergence.as_ref().map(|divergence| divergence.message()));
    (!parts.is_empty()).then(|| Text::joined(&parts, "; "))
}

/// Returns the same reasons in a few words, for the notes of a row.
pub(super) fn notes(graded: &GradedSubmission) -> Vec<Text> {
    let choice = graded.choice.clone().unwrap_or_default();
    let mut notes = Vec::new();
    if choice.counts_accepted() {
        notes.push(text!("accepted by the instructor"));
    }
    notes.extend(choice.uncounted.map(|uncounted| match uncounted.reason.points() {
        Some(points) => text!("a version with {points}/{most} does not count", most = graded.points_max),
        None => text!("another written answer does not count"),
    }));
    if choice.unconfirmed.is_some() || graded.divergence.is_some() {
        notes.push(text!("the replay differs from the live run"));
    }
    if graded.failed_replay.is_some() {
        notes.push(text!("a replay has failed"));
    }
    notes
}
