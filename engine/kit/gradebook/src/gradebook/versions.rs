//! The reasons to review that come from the history of a student's work: better work that does not count, and replays that
//! differ from the live run.

use jiff::Timestamp;
use labkit_notation::shell_words::shell_quoted;
use labkit_reports::report::{
    Doubt, GradedSubmission, OtherAnswer, Outcome, Source, UnconfirmedClaim, UncountedReason,
};
use labkit_text::{Language, Text, text};

use super::{Concern, Gradebook, GradedLab, Remedy, Review, Row};

/// The command that repeats this run.
#[derive(Debug, Clone)]
pub struct RepeatCommand {
    pub line: String,
    /// Whether it grades the folder of a class. Only such a run can accept the work in that folder.
    pub grades_class: bool,
}

impl Gradebook {
    /// Returns one item for each student and reason. [`Gradebook::reviews`] includes them.
    pub(super) fn version_reviews(&self, language: Language) -> Vec<Review> {
        let open = self.version_concerns().filter(|(_, concern)| !self.is_settled(concern));
        open.filter_map(|(graded, concern)| self.with_command(graded, concern, language)).collect()
    }

    /// Returns the concerns about the versions of all work, each with its submission.
    pub(super) fn version_concerns(&self) -> impl Iterator<Item = (&GradedSubmission, Concern)> {
        self.unsettled().flat_map(|(lab, row, graded)| {
            self.concerns_about(lab, row, graded).into_iter().map(move |concern| (graded, concern))
        })
    }

    fn concerns_about(&self, lab: &GradedLab, row: &Row, graded: &GradedSubmission) -> Vec<Concern> {
        let concern = |reason: Text| Concern::new(lab, row, reason);
        let choice = graded.choice.clone().unwrap_or_default();
        let mut concerns = Vec::new();
        if let Some(uncounted) = choice.uncounted {
            let remedy = Some(Remedy::Accept { version: uncounted.version.to_string() });
            concerns.push(Concern { remedy, ..concern(self.describe(uncounted.reason, graded)) });
        }
        if choice.accepted.is_some() {
            let reason = text!("you have accepted a version of this work");
            concerns.push(Concern {
                affects_grade: false,
                remedy: Some(Remedy::Withdraw),
                ..concern(reason)
            });
        }
        let is_asked = graded.questions.iter().any(|question| question.doubt == Doubt::UnconfirmedClaim);
        if graded.points < graded.points_max && !is_asked {
            concerns.extend(difference(graded, choice.unconfirmed).map(concern));
        }
        concerns.extend(after_correction(graded).map(concern));
        concerns.extend(choice.late_file_points.map(|points| {
            concern(text!(
                "a separately submitted file earns more points ({points}), but does not count, because it is late; to accept it, add an override with `due`"
            ))
        }));
        concerns
    }

    /// Adds the command for the remedy. An accepted version is listed only if there is a command that withdraws it.
    fn with_command(
        &self,
        graded: &GradedSubmission,
        concern: Concern,
        language: Language,
    ) -> Option<Review> {
        let Concern { lab, students, reason, affects_grade, remedy } = concern;
        let work = format!("{lab}/{}", graded.student);
        let (advice, command) = match remedy {
            Some(Remedy::Accept { version }) => {
                let command = self.command(graded, "--accept", &format!("{work}@{version}"));
                let advice = match (&command, &self.repeat_command) {
                    (Some(_), _) => text!("To accept it, run:"),
                    (None, Some(_)) => text!("To accept it, grade the folder of the class again."),
                    (None, None) => text!("To accept it, grade again with --out."),
                };
                (Some(advice), command)
            }
            Some(Remedy::Withdraw) => (
                Some(text!("To withdraw that decision, run:")),
                Some(self.command(graded, "--withdraw", &work)?),
            ),
            Some(Remedy::Mark | Remedy::Adjust | Remedy::Decide { .. }) | None => (None, None),
        };
        let reason = Text::joined([&reason].into_iter().chain(&advice), ". ").in_language(language);
        Some(Review { lab, reason, students, affects_grade, details: Vec::new(), command })
    }

    /// Returns the command that repeats this run with one more flag, if such a run can change this submission.
    fn command(&self, graded: &GradedSubmission, flag: &str, value: &str) -> Option<String> {
        let command = self.repeat_command.as_ref()?;
        if graded.source.as_ref().is_some_and(Source::is_of_class) && !command.grades_class {
            return None;
        }
        Some(format!("{} {flag} {}", command.line, shell_quoted(value)))
    }

    /// Explains which work counts, and why other work does not.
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
                let mut parts =
                    vec![text!("a version that is late or from another attempt has another written answer")];
                if let Some(OtherAnswer { excerpt, received }) =
                    graded.choice.as_ref().and_then(|choice| choice.other_answer.as_ref())
                {
                    let time = received.map(|time| format!(" ({})", local(time))).unwrap_or_default();
                    parts.push(Text::plain(format!("\"{excerpt}\"{time}")));
                }
                Text::joined(&parts, ": ")
            }
        };
        if graded.outcome == Outcome::Absent {
            return text!("no work counts, but {uncounted}");
        }
        text!("{points}/{most} counts, but {uncounted}", points = graded.points)
    }
}

/// Describes the points that a student may still lack after the lab was corrected.
fn after_correction(graded: &GradedSubmission) -> Option<Text> {
    let checks = Vec::from_iter(graded.choice.as_ref()?.passed_elsewhere.iter().cloned()).join(", ");
    (graded.points < graded.points_max && !checks.is_empty()).then(|| {
        text!("the lab has changed, and other versions of this work now earn more for these checks: {checks}; to award the points, add an override")
    })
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
