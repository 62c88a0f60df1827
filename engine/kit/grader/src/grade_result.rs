//! The result of grading one submission, or one of its versions.

use labkit_reports::report::{FailedReplay, Outcome, Question, Report, Work};
use serde::{Deserialize, Serialize};

use crate::variants::Claim;

/// The result of replaying a submission.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Replay {
    pub report: Report,
    /// Notes for the student about the submitted files.
    pub notes: Vec<String>,
    pub claim: Option<Claim>,
    /// The points with the variants that the student worked on, if the report has others and they earn more.
    pub points_as_played: Option<u32>,
    /// Whether the lab and the variants are those of the student's run, so that the replay must earn what that has shown.
    pub is_as_played: bool,
    pub questions: Vec<Question>,
    pub work: Work,
    /// The packed picture of the run.
    pub picture: Option<String>,
}

/// The result for one submission.
#[derive(Debug)]
pub enum GradeResult {
    /// A report. Its notes include the error of the submission's script.
    Report(Box<Replay>),
    /// No report, with the outcome and its reasons.
    Failed(Outcome, Vec<String>),
}

impl GradeResult {
    pub fn points(&self) -> u32 {
        match self {
            GradeResult::Report(replay) => replay.report.points,
            GradeResult::Failed(..) => 0,
        }
    }

    pub fn has_full_marks(&self) -> bool {
        matches!(self, GradeResult::Report(replay) if replay.report.points == replay.report.points_max)
    }

    /// Returns the reason if the grader has failed. An invalid submission is not such a failure.
    pub fn failure(&self) -> Option<FailedReplay> {
        let (outcome, problems) = match self {
            GradeResult::Report(replay) if !replay.report.bugs.is_empty() => {
                (Outcome::EngineBug, &replay.report.bugs)
            }
            GradeResult::Failed(outcome, problems) if outcome.is_pending() => (*outcome, problems),
            _ => return None,
        };
        let problem = problems.first().and_then(|problem| problem.lines().next());
        Some(FailedReplay { outcome, problem: problem.unwrap_or_default().to_owned() })
    }
}
