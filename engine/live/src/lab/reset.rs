//! Selects the task that `labkit reset --task` names.

use labkit_lab::{Snapshot, text};

use super::{LiveLab, exam};
use crate::failure::Failure;
use crate::protocol::Request;

impl LiveLab {
    /// Returns the snapshot that resets a task, given by its number or its id. The default is the current task.
    pub fn snapshot_before_task(&self, wanted: Option<&str>) -> Result<Snapshot, Failure> {
        exam::permit(self, &Request::ResetTask { task: None })?;
        let (tasks, wanted) = (&self.session.lab().tasks, wanted.unwrap_or(&self.session.task().id));
        let by_number = || wanted.parse::<usize>().ok()?.checked_sub(1).filter(|index| *index < tasks.len());
        let Some(index) = tasks.iter().position(|task| task.id == wanted).or_else(by_number) else {
            let known =
                tasks.iter().zip(1..).map(|(task, number): (_, usize)| format!("{number} ({})", task.id));
            let known = known.collect::<Vec<_>>().join(", ");
            let message =
                text!("this lab has no task `{wanted}`", "이 실습에 과제 `{wanted}`은(는) 없습니다");
            return Err(Failure::usage(message).next(text!("available: {known}", "있는 것: {known}")));
        };
        self.session.snapshot_before_task(self.options.lab.digest(), index).ok_or_else(|| {
            let number = index + 1;
            Failure::usage(text!(
                "task {number} has not begun",
                "과제 {number}은(는) 아직 시작하지 않았습니다"
            ))
            .next(text!(
                "labkit reset --task resets the current task",
                "지금 과제 초기화: labkit reset --task"
            ))
        })
    }
}
