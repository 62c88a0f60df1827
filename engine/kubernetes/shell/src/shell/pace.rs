//! Lets simulated time pass in scripts that take none themselves, so that an endless script cannot block the simulation.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::context::ProcessContext;

/// Initial duration of a step. Every thousand steps add this much again, up to [`STEP_MAX`].
const STEP: Duration = Duration::from_millis(1);
const STEP_MAX: Duration = Duration::from_millis(100);

/// Counts the steps of a shell and its subshells: iterations, function calls, scripts and new processes.
#[derive(Debug, Clone)]
pub(super) struct Pace {
    steps: Arc<Mutex<Steps>>,
    /// No time passes in a preview. Its steps only yield, so that the caller can end an endless script.
    is_preview: bool,
    /// See [`Runtime::instant_steps`](crate::Runtime::instant_steps).
    instant_steps: u32,
}

#[derive(Debug, Default)]
struct Steps {
    last: Option<Instant>,
    /// Number of steps that took no time themselves.
    count: u32,
    /// Number of steps without a delay since time has last passed.
    instant: u32,
}

impl Pace {
    pub fn new(context: &ProcessContext) -> Pace {
        let instant_steps = context.runtime.instant_steps();
        Pace { steps: Arc::default(), is_preview: context.is_preview, instant_steps }
    }

    /// Allows the instant steps again, for the next command that a person has typed.
    pub fn restart(&self) {
        self.steps.lock().instant = 0;
    }

    /// Waits if the previous step was less than [`STEP`] ago.
    pub async fn step(&self) {
        if self.is_preview {
            return tokio::task::yield_now().await;
        }
        let delay = {
            let mut steps = self.steps.lock();
            let is_due = steps.last.is_some_and(|last| last.elapsed() < STEP);
            steps.instant = if is_due { steps.instant.saturating_add(1) } else { 0 };
            let is_due = steps.instant > self.instant_steps;
            steps.count += u32::from(is_due);
            is_due.then(|| (STEP * (1 + steps.count / 1000)).min(STEP_MAX))
        };
        if let Some(delay) = delay {
            tokio::time::sleep(delay).await;
        }
        self.steps.lock().last = Some(Instant::now());
    }
}
