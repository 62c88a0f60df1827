//! Selects the task that `labkit reset --task` names.

use labkit_lab::{Snapshot, text};

use super::{LiveLab, exam, tasks};
use crate::failure::Failure;
use crate::protocol::requests::ResetTask;

impl LiveLab {
    /// Returns the snapshot that resets a task, given by its number or its id. The default is the current task.
    pub fn snapshot_before_task(&self, wanted: Option<&str>) -> Result<Snapshot, Failure> {
        exam::permit(self, &ResetTask { task: None }.into())?;
        let index = tasks::find(self, wanted)?;
        self.session.snapshot_before_task(self.options.lab.digest(), index).ok_or_else(|| {
            let number = index + 1;
            Failure::usage(text!("task {number} has not begun"))
                .next(text!("labkit reset --task resets the current task"))
        })
    }
}
