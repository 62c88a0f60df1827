//! Limits the time that a submission skips to the time that it covers.

use labkit_course::PlayedTask;
use labkit_steps::Step;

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
