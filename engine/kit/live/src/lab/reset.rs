//! Selects the task that `labkit reset --task` or `labkit goto` names.

use labkit_screen::Failure;
use labkit_text::text;

use super::refusals::fixed_order;
use super::{LiveLab, tasks};
use crate::session::snapshot::Snapshot;

impl LiveLab {
    /// Returns the snapshot that resets a task, given by its number or its id. The default is the current task.
    pub fn snapshot_before_task(&self, wanted: Option<&str>) -> Result<Snapshot, Failure> {
        let index = tasks::find(self, wanted)?;
        self.session.snapshot_before_task(self.options.lab.digest(), index).ok_or_else(|| {
            let number = index + 1;
            Failure::usage(text!("task {number} has not begun"))
                .next(text!("labkit reset --task resets the current task"))
        })
    }

    /// Returns the snapshot that continues an earlier task of an exam.
    pub(super) fn snapshot_within_task(&self, wanted: &str) -> Result<Snapshot, Failure> {
        let index = tasks::find(self, Some(wanted))?;
        if !self.session.lab().has_free_order() {
            return Err(fixed_order());
        }
        let number = index + 1;
        let snapshot = self.session.snapshot_within_task(self.options.lab.digest(), index);
        snapshot.ok_or_else(|| Failure::usage(text!("task {number} has not ended")))
    }
}
