//! A step as saved work stores it. It never changes once it is recorded.

use std::time::Duration;

use labkit_notation::duration::LabDuration;
use labkit_reports::report::StepOutcome;
use labkit_steps::{RequestTarget, Step};
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecordedStep {
    /// Time since the start of the first task.
    pub at_ms: u64,
    /// Index of the task, which the time does not determine while the clock is stopped.
    pub task: usize,
    /// The action alone, as a draft or a solution takes it over.
    pub step: Step,
    /// `None` if it is not known. It is written even then, because a step without the field is an old one.
    pub outcome: Option<StepOutcome>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub after_task: bool,
}

impl RecordedStep {
    pub fn new(at_ms: u64, task: usize, mut step: Step) -> RecordedStep {
        let outcome = step.outcome.take();
        let after_task = std::mem::take(&mut step.after_task);
        RecordedStep { at_ms, task, step, outcome, after_task }
    }

    pub fn to_timed_step(&self) -> Step {
        Step { at: Some(LabDuration(Duration::from_millis(self.at_ms))), ..self.to_step() }
    }

    /// Returns the step with its outcome, as a replay runs it.
    pub fn to_step(&self) -> Step {
        let mut step = Step { outcome: self.outcome, after_task: self.after_task, ..self.step.clone() };
        // A labkit command is recorded only if it succeeds.
        if step.as_verb().request_target() == RequestTarget::None && step.fast_forward.is_none() {
            step.outcome.get_or_insert(StepOutcome::Accepted);
        }
        step
    }
}
