//! The steps that a run has reported, and the first one whose outcome was not the recorded one.

use labkit_reports::report::{Divergence, StepReport};

use super::{Moment, Run};
use crate::step_result::{StepResult, set_outcome};

impl Run {
    /// Adds a step to the report. Returns its index.
    pub fn record_step(&self, report: StepReport) -> usize {
        let mut state = self.state.lock();
        state.steps.push(report);
        state.steps.len() - 1
    }

    /// Sets the result of a step that was recorded before it finished.
    pub fn complete_step(&self, index: usize, outcome: StepResult) {
        set_outcome(&mut self.state.lock().steps[index], outcome);
    }

    pub fn steps(&self) -> Vec<StepReport> {
        self.state.lock().steps.clone()
    }

    /// Notes a step whose outcome is not the recorded one. A step that began earlier may end later.
    pub fn note_divergence(&self, began: Moment, divergence: Divergence) {
        let first = &mut self.state.lock().divergence;
        if first.as_ref().is_none_or(|(earliest, _)| began < *earliest) {
            *first = Some((began, divergence));
        }
    }

    pub fn divergence(&self) -> Option<Divergence> {
        self.state.lock().divergence.clone().map(|(_, divergence)| divergence)
    }
}
