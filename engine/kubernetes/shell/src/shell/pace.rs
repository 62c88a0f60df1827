//! Lets simulated time pass in scripts that take none themselves, so that an endless script cannot block the simulation.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::context::ProcessContext;

/// Initial duration of a step. Every thousand steps add this much again, up to [`STEP_MAX`].
const STEP: Duration = Duration::from_millis(1);
const STEP_MAX: Duration = Duration::from_millis(100);
/// Steps that take less time than this, such as the requests of a load generator, are slowed down in the same way.
const SHORT: Duration = Duration::from_millis(20);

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
    /// Number of steps that took no time themselves, or less than [`SHORT`].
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

    /// Waits if the previous step has taken no time, or if a thousand steps have taken little.
    pub async fn step(&self) {
        if self.is_preview {
            return tokio::task::yield_now().await;
        }
        let delay = {
            let mut steps = self.steps.lock();
            let taken = steps.last.map_or(Duration::MAX, |last| last.elapsed());
            steps.instant = if taken < STEP { steps.instant.saturating_add(1) } else { 0 };
            let is_due = steps.instant > self.instant_steps;
            let is_counted = is_due || (STEP..SHORT).contains(&taken);
            steps.count += u32::from(is_counted);
            is_counted.then(|| (STEP * (u32::from(is_due) + steps.count / 1000)).min(STEP_MAX))
        };
        if let Some(delay) = delay.filter(|delay| !delay.is_zero()) {
            tokio::time::sleep(delay).await;
        }
        self.steps.lock().last = Some(Instant::now());
    }
}
