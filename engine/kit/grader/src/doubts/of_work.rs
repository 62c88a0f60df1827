//! Finds the doubts that the report of one submission shows.

use labkit_course::Lab;
use labkit_gradebook::is_of_class;
use labkit_reports::report::{
    CheckReport, Doubt, Gains, GradedSubmission, Outcome, Question, Reading, Stake, Unconfirmed,
};
use labkit_text::{Text, text};

use super::{changed_checks, gains};

pub(crate) fn questions(lab: &Lab, graded: &GradedSubmission) -> Vec<Question> {
    if graded.outcome != Outcome::Graded {
        return Vec::from_iter(guessed_encoding(lab, graded));
    }
    let with_readings = [later_attempt(graded), Some(reported_value(graded)), Some(search_limit(graded))];
    let mut questions: Vec<_> =
        with_readings.into_iter().flatten().filter_map(Question::if_it_matters).collect();
    questions.extend(program_not_run(lab, graded));
    questions.extend(image_not_pulled(graded));
    questions.extend(guessed_encoding(lab, graded));
    questions
}

/// The readings of work that either counts in full, or not at all.
pub(super) fn all_or_nothing(graded: &GradedSubmission) -> Vec<Reading> {
    vec![
        Reading::new("count", text!("the work counts"), graded.points, Gains::new()),
        Reading::new(
            "zero",
            text!("the work does not count"),
            graded.points,
            gains(graded.checks(), |_, _| 0),
        ),
    ]
}

fn later_attempt(graded: &GradedSubmission) -> Option<Question> {
    let attempt = graded.work.as_ref()?.exam?.attempt;
    (attempt > 1 && !is_of_class(graded))
        .then(|| Question::new(Doubt::LaterAttempt, text!("attempt {attempt}"), all_or_nothing(graded)))
}

fn reported_value(graded: &GradedSubmission) -> Question {
    let is_reported = |check: &CheckReport| check.unconfirmed == Some(Unconfirmed::ReportedValue);
    let losses = gains(graded.checks(), |_, check| if is_reported(check) { 0 } else { check.points });
    let detail = changed_checks(&losses);
    let readings = vec![
        Reading::new("reported", text!("the reported value counts"), graded.points, Gains::new()),
        Reading::new("replay", text!("the value of the replay counts"), graded.points, losses),
    ];
    Question::new(Doubt::ReportedValue, detail, readings)
}

fn search_limit(graded: &GradedSubmission) -> Question {
    let has_untried_versions = graded.choice.as_ref().is_some_and(|choice| choice.unjudged.is_some());
    let untried = gains(graded.checks(), |_, check| {
        let may_pass = has_untried_versions || check.unconfirmed == Some(Unconfirmed::Choice);
        if may_pass { check.points_max } else { check.points }
    });
    let detail = changed_checks(&untried);
    let readings = vec![
        Reading::new("found", text!("the best that labkit has found counts"), graded.points, Gains::new()),
        Reading::new("pass", text!("the checks in doubt pass"), graded.points, untried),
    ];
    Question::new(Doubt::SearchLimit, detail, readings)
}

/// This also applies to a refused submission, because a misread text can be invalid, or name a missing file.
fn guessed_encoding(lab: &Lab, graded: &GradedSubmission) -> Option<Question> {
    let guess = graded.guesses.iter().find(|guess| match guess.stake {
        Stake::Nothing => false,
        Stake::Work => true,
        Stake::Student => !lab.variants.is_empty(),
    })?;
    let lost = gains(graded.checks(), |_, check| check.points_max);
    let readings = vec![
        Reading::new("as-read", text!("the text counts as labkit has read it"), graded.points, Gains::new()),
        Reading::new("pass", text!("the checks in doubt pass"), graded.points, lost),
    ];
    Question::new(Doubt::GuessedEncoding, guess.notice.clone(), readings).if_it_matters()
}

/// The other reading is a run on a real cluster, whose points nobody knows yet.
fn program_not_run(lab: &Lab, graded: &GradedSubmission) -> Option<Question> {
    lab.real_cluster.as_ref()?.image.as_ref().filter(|_| graded.cluster.is_none())?;
    let label = text!("the points with the stand-in count");
    let stand_in = Reading::new("stand-in", label, graded.points, Gains::new());
    Some(Question::new(Doubt::ProgramNotRun, Text::default(), vec![stand_in]))
}

/// The other reading is another run.
fn image_not_pulled(graded: &GradedSubmission) -> Option<Question> {
    let message =
        graded.cluster.as_ref()?.failed_pulls.first().filter(|_| graded.points < graded.points_max)?;
    let label = text!("the missing image is the student's mistake");
    let mistake = Reading::new("mistake", label, graded.points, Gains::new());
    Some(Question::new(Doubt::ImageNotPulled, Text::plain(message), vec![mistake]))
}
