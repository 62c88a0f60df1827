//! Stops the clock of a live lab that nobody uses. Time that does not pass is not recorded, so a replay stays exact, and a
//! lab that was left open for a week costs it no more than a night.

use std::time::Duration;

use labkit_notation::duration::LAB_DURATION_MAX;
use labkit_text::text;

use super::Session;

/// How long a lab runs unused. No fault and no time window of a lab file is longer.
pub(super) const ABSENCE_MAX: Duration = LAB_DURATION_MAX;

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
