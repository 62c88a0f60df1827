//! Limits on the answers to a question: a number of tries, or a penalty for each wrong answer.

use labkit_run::state::Run;
use labkit_run::{CheckResult, answer_key};
use labkit_text::{Text, text};

use super::AnswerCheck;

/// The field of a check's evidence that has the number of earlier wrong answers.
const WRONG_TRIES: &str = "wrongTries";

/// The limits of a question. If several checks use the question, the strictest values apply, and the penalties add up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AnswerLimit {
    pub tries: Option<u32>,
    pub penalty: Option<u32>,
    /// The number of wrong answers before the penalty applies.
    pub free_tries: u32,
    /// Whether the tries stay used after a full reset. A question without a form returns them, because a typo costs one.
    pub survives_reset: bool,
}

impl AnswerLimit {
    pub fn tries_left(self, wrong: u32) -> Option<u32> {
        self.tries.map(|tries| tries.saturating_sub(wrong))
    }

    /// Explains the limits to a student who has given this number of wrong answers.
    pub fn describe(self, wrong: u32) -> Text {
        let tries = match self.tries_left(wrong) {
            Some(0) if self.survives_reset => {
                return text!(
                    "No tries are left. Continue without these points (labkit next opens the next task)."
                );
            }
            Some(0) => {
                return text!(
                    "No tries are left. Continue without these points (labkit next opens the next task), or start the lab over with labkit reset."
                );
            }
            Some(count) if wrong == 0 => Some(text!("You have {count} try." | "You have {count} tries.")),
            Some(count) => Some(text!("You have {count} try left." | "You have {count} tries left.")),
            None => None,
        };
        let penalty = self.penalty.map(|points| {
            if wrong > self.free_tries {
                describe_cost(points)
            } else {
                describe_penalty(points, self.free_tries - wrong)
            }
        });
        Text::joined(tries.iter().chain(&penalty), " ")
    }
}

fn describe_cost(count: u32) -> Text {
    text!(
        "Your last wrong answer cost {count} point, as does each further one. The correct one earns at least 1."
            | "Your last wrong answer cost {count} points, as does each further one. The correct one earns at least 1."
    )
}

fn describe_penalty(points: u32, free_tries_left: u32) -> Text {
    let count = points;
    if free_tries_left == 0 {
        return text!(
            "Each wrong answer costs {count} point. The correct one earns at least 1."
                | "Each wrong answer costs {count} points. The correct one earns at least 1."
        );
    }
    let later = text!("After that, each costs {count} point." | "After that, each costs {count} points.");
    let count = free_tries_left;
    let free =
        text!("You have {count} free wrong answer left." | "You have {count} free wrong answers left.");
    Text::joined([&free, &later], " ")
}

impl AnswerCheck {
    pub fn is_limited(&self) -> bool {
        self.tries.is_some() || self.penalty.is_some()
    }

    /// The points that are left of `points` after the penalty for earlier wrong answers.
    pub(crate) fn points_after_penalty(&self, points: u32, result: &CheckResult) -> u32 {
        let wrong = result.evidence[WRONG_TRIES].as_u64().unwrap_or(0);
        let charged = u32::try_from(wrong).unwrap_or(u32::MAX).saturating_sub(self.free_tries.unwrap_or(0));
        let penalty = charged.saturating_mul(self.penalty.unwrap_or(0));
        points.saturating_sub(penalty).max(points.min(1))
    }
}

/// The number of wrong answers to a question, apart from the current one.
pub fn earlier_wrong_answers(run: &Run, question: &str) -> u32 {
    run.try_log(question).count(run.answered(question).as_ref().map(answer_key).as_deref())
}
