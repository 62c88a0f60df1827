//! The time that a submission covers. A replay simulates every pause in full, while the cluster sleeps.

use std::time::Duration;

use crate::files::submission::{PlayedTask, Submission};
use crate::run::steps::Step;

const HALF_HOUR: Duration = Duration::from_secs(30 * 60);

/// A submission gets no more processor time for being longer than this many half hours.
const HALF_HOURS_MAX: u32 = 14;

impl Submission {
    /// The duration of the recorded run, or zero if the submission was written by hand.
    pub(crate) fn played_time(&self) -> Duration {
        let tasks = self.played.iter().flat_map(|played| &played.tasks);
        let times = tasks.flat_map(|task| [task.lasted.0, task.pause.unwrap_or_default().0]);
        times.fold(Duration::ZERO, Duration::saturating_add)
    }

    /// The duration of the recorded run in half hours, rounded up, by which a grader multiplies its time limits.
    pub fn half_hours(&self) -> u32 {
        (self.played_time().div_duration_f64(HALF_HOUR).ceil() as u32).clamp(1, HALF_HOURS_MAX)
    }
}

/// Ends each `fastForward` with its task, or at the next step, because either can happen while time is being skipped. One
/// that suspends the machines stays whole, because it also sets the date.
pub(super) fn clip_fast_forwards(steps: &mut [Step], tasks: &[PlayedTask]) {
    for task in tasks {
        let mut next = task.lasted.0 + task.pause.unwrap_or_default().0;
        for step in steps.iter_mut().rev().filter(|step| step.task.as_ref() == Some(&task.id)) {
            let Some(at) = step.at else { continue };
            if !step.after_task {
                next = next.min(task.lasted.0);
            }
            if let Some(skipped) = &mut step.fast_forward
                && !skipped.suspends_machines()
            {
                skipped.0 = skipped.0.min(next.saturating_sub(at.0));
            }
            next = at.0;
        }
    }
}
