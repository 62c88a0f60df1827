//! A step of a live lab, with the time at which it was made.

use serde::{Deserialize, Serialize};

use crate::verbs::Step;

/// A step with its time. Files store it as the pair `[at_ms, step]`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(from = "(u64, Step)", into = "(u64, Step)")]
pub struct TimedStep {
    /// The time since the start of the first task.
    pub at_ms: u64,
    pub step: Step,
}

impl From<(u64, Step)> for TimedStep {
    fn from((at_ms, step): (u64, Step)) -> TimedStep {
        TimedStep { at_ms, step }
    }
}

impl From<TimedStep> for (u64, Step) {
    fn from(timed: TimedStep) -> (u64, Step) {
        (timed.at_ms, timed.step)
    }
}
