//! Shortens the pauses of a submission. Grading simulates every second of a run, but a student may leave a lab open
//! overnight or skip hours with `labkit clock`.

use std::time::Duration;

use super::whole_millis;
use crate::files::submission::{PlayedTask, Submission};
use crate::run::steps::Step;
use crate::syntax::duration::{LabDuration, SkippedTime};

/// Duration of a replay that is cheap to grade.
const BRIEF_REPLAY: Duration = Duration::from_secs(30 * 60);

/// Maximum duration of a replay. It leaves time for the checks before the deadline for steps.
pub(super) const REPLAY_MAX: Duration = Duration::from_secs(7 * 3600);

/// A longer `fastForward` suspends the machines, so it takes only minutes to simulate.
const SIMULATED_MAX: Duration = Duration::from_secs(24 * 3600);

impl Submission {
    /// Returns a copy that is cheaper to grade, if the run had long pauses. The copy earns fewer points if a check
    /// depends on the length of such a pause.
    pub fn with_shorter_pauses(&self) -> Option<Submission> {
        let mut brief = (self.half_hours() > 1).then(|| self.clone())?;
        shorten(&mut brief.steps, &mut brief.played.as_mut()?.tasks, BRIEF_REPLAY);
        Some(brief)
    }

    /// The duration of the recorded run in half hours, rounded up. It is at least 1, and at most that of the longest replay.
    pub fn half_hours(&self) -> u32 {
        let tasks = self.played.iter().flat_map(|played| &played.tasks);
        let lasted = tasks.fold(Duration::ZERO, |sum, task| sum.saturating_add(task.lasted.0));
        (lasted.min(REPLAY_MAX).div_duration_f64(BRIEF_REPLAY).ceil() as u32).max(1)
    }
}

/// Shortens the longest pauses to a common length, so that all tasks together fit into `time`. Each step must have its
/// task and its time.
pub(super) fn shorten(steps: &mut [Step], tasks: &mut [PlayedTask], time: Duration) {
    let mut all = Vec::new();
    change_pauses(steps, tasks, |pause| {
        all.push(pause);
        pause
    });
    let longest = longest_pause(all, time);
    change_pauses(steps, tasks, |pause| pause.min(longest));
}

/// Replaces each pause between the start of a task, its steps and its end.
fn change_pauses(steps: &mut [Step], tasks: &mut [PlayedTask], mut change: impl FnMut(Duration) -> Duration) {
    for PlayedTask { id, lasted, .. } in tasks {
        let (mut old, mut new) = (Duration::ZERO, Duration::ZERO);
        let mut skipped: Option<&mut SkippedTime> = None;
        let own = steps.iter_mut().filter(|step| step.task.as_ref() == Some(&*id));
        let moments = own.filter_map(|step| Some((step.at.as_mut()?, step.fast_forward.as_mut())));
        for (at, next_skipped) in moments.chain([(lasted, None)]) {
            let pause = change(at.0.saturating_sub(old));
            (old, new) = (at.0, new + pause);
            *at = LabDuration(new);
            // A task can end during a `fastForward`. The replay must not skip past that moment.
            if let Some(skipped) = skipped.filter(|skipped| skipped.0 <= SIMULATED_MAX) {
                skipped.0 = skipped.0.min(pause);
            }
            skipped = next_skipped;
        }
    }
}

/// Returns the greatest length to which pauses can be limited if together they must fit into `time`.
fn longest_pause(mut pauses: Vec<Duration>, mut time: Duration) -> Duration {
    pauses.sort();
    for (index, pause) in pauses.iter().enumerate() {
        let share = time / u32::try_from(pauses.len() - index).unwrap_or(u32::MAX);
        if *pause > share {
            return whole_millis(share);
        }
        time -= *pause;
    }
    Duration::MAX
}
