//! Stops the clock of a live lab that nobody uses. Time that does not pass is not recorded, so a replay stays exact, and a
//! lab that was left open for a week costs it no more than a night.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

use labkit_notation::duration::{LAB_DURATION_MAX, millis};
use labkit_sim::Difference;
use labkit_text::text;

use super::Session;
use super::snapshot::Snapshot;

/// How long a lab runs unused. No fault and no time window of a lab file is longer.
const ABSENCE_MAX: Duration = LAB_DURATION_MAX;

impl Session {
    /// Reports that the student uses the lab, and restarts the clock if their absence has stopped it.
    pub async fn attend(&self) {
        self.note_activity();
        self.end_absence().await;
    }

    /// Like [`Session::attend`], but does not wait for the clock.
    pub fn note_activity(&self) {
        self.inner.run.student_activity.notify_one();
    }

    pub(super) async fn pause_when_unused(self) {
        let clock = self.cluster().world().clock();
        let mut changes = self.inner.recorder.changes();
        loop {
            tokio::select! {
                biased;
                () = self.inner.run.student_activity.notified() => self.end_absence().await,
                _ = changes.changed() => self.end_absence().await,
                () = tokio::time::sleep(ABSENCE_MAX) => {
                    if !clock.is_forwarding() && self.freeze().await {
                        self.inner.state.lock().frozen_for_absence = true;
                    }
                }
            }
        }
    }

    async fn end_absence(&self) {
        if std::mem::take(&mut self.inner.state.lock().frozen_for_absence) {
            self.thaw().await;
            let hours = ABSENCE_MAX.as_secs() / 3600;
            self.warn(text!(
                "the lab's clock was paused after {hours} hours without activity, and is running again"
            ));
        }
    }
}

impl Snapshot {
    /// Shortens each gap between two events to [`ABSENCE_MAX`], in work of an earlier edition, whose clock never
    /// stopped. Time that the student has skipped on purpose is no gap.
    pub(super) fn with_limited_absences(&self) -> Cow<'_, Snapshot> {
        // Such work gets a date when it is first resumed.
        if self.edition.has(Difference::LimitedAbsences) || self.date.is_some() {
            return Cow::Borrowed(self);
        }
        let mut limited = self.clone();
        let mut limited_times: BTreeMap<u64, u64> = limited.times_mut().map(|at_ms| (*at_ms, 0)).collect();
        let mut previous_ms = 0;
        let mut removed_ms = 0;
        let mut skips =
            self.steps.iter().filter_map(|step| Some((step.at_ms, step.step.fast_forward?))).peekable();
        for (at_ms, limited_ms) in &mut limited_times {
            while let Some((began_ms, skipped)) = skips.next_if(|(began_ms, _)| began_ms < at_ms) {
                previous_ms = began_ms.saturating_add(millis(skipped.simulated())).max(previous_ms);
            }
            removed_ms += at_ms.saturating_sub(previous_ms).saturating_sub(millis(ABSENCE_MAX));
            *limited_ms = at_ms - removed_ms;
            previous_ms = previous_ms.max(*at_ms);
        }
        for at_ms in limited.times_mut() {
            *at_ms = limited_times[at_ms];
        }
        Cow::Owned(limited)
    }

    fn times_mut(&mut self) -> impl Iterator<Item = &mut u64> {
        let steps = self.steps.iter_mut().map(|step| &mut step.at_ms);
        let ends = self.ends.iter_mut().flatten().map(|end| &mut end.at_ms);
        steps.chain(ends).chain(&mut self.tasks).chain(self.setups.values_mut()).chain([&mut self.at_ms])
    }
}
