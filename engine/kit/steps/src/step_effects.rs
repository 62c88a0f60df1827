//! Finds out whether a step changes anything, by observing its runs.

use std::sync::Arc;

use labkit_sim::Effects;
use parking_lot::Mutex;

/// What is known of a step's effects. It is not part of any file, and two steps are equal regardless of it.
#[derive(Debug, Clone, Default)]
pub struct StepEffects(State);

#[derive(Debug, Clone, Default)]
enum State {
    #[default]
    MayChange,
    /// The effects of each run. Clones of the step share them.
    Observing(Arc<Mutex<Vec<Arc<Effects>>>>),
    ChangesNothing,
}

impl StepEffects {
    /// Observes the runs of the step, and of its later clones.
    pub fn begin_observation(&mut self) {
        self.0 = State::Observing(Arc::default());
    }

    pub fn end_observation(&mut self) {
        let State::Observing(runs) = std::mem::take(&mut self.0) else { return };
        let runs = runs.lock();
        if !runs.is_empty() && !runs.iter().any(|run| run.has_changes()) {
            self.0 = State::ChangesNothing;
        }
    }

    /// Whether the step has run during an observation, and has never changed anything.
    pub fn are_none(&self) -> bool {
        matches!(self.0, State::ChangesNothing)
    }

    /// Returns the effects for a new run, if the step is being observed.
    pub(crate) fn begin_run(&self) -> Option<Arc<Effects>> {
        let State::Observing(runs) = &self.0 else { return None };
        let effects = Arc::new(Effects::default());
        runs.lock().push(effects.clone());
        Some(effects)
    }
}

impl PartialEq for StepEffects {
    fn eq(&self, _: &StepEffects) -> bool {
        true
    }
}
