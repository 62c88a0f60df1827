//! Resets one task of a live lab. Each task builds on the cluster that the earlier ones leave, so the lab returns to the
//! moment at which the task began. The work in later tasks is set aside, and repeated when they begin again. It is
//! recorded and evaluated like new work, so a submission still describes a single run.
//!
//! Work that was saved for another version of the lab is treated in the same way, beginning with the first task. So is
//! the return to an earlier task of an exam, which keeps the work in that task.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_course::{Lab, PlayedTask};
use labkit_notation::duration::{LabDuration, millis};
use labkit_replay::{RecordedAnswer, TaskWork};
use labkit_reports::report::CheckReport;
use labkit_steps::Step;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Session;
use super::snapshot::{RecordedEnd, Snapshot};
use crate::recording::{RecordedAnswerTime, RecordedStep};

/// The work in a task that follows a task that was reset.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct LaterWork {
    /// Their times are measured from the start of the task.
    pub steps: Vec<RecordedStep>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub webhooks: Vec<RecordedAnswer>,
    pub answers: BTreeMap<String, Value>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    answer_times: Vec<RecordedAnswerTime>,
    /// The time from which the work has also counted for the next task.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    ahead_ms: Option<u64>,
    /// `None` if the student was still working on the task.
    pub end: Option<LaterEnd>,
}

/// How a task had ended before its work was set aside.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct LaterEnd {
    lasted_ms: u64,
    /// The time until the setup of the next task, or until the reset.
    pub pause_ms: u64,
    pub points: u32,
    /// Whether all checks had passed.
    pub done: bool,
}

impl LaterWork {
    fn is_empty(&self) -> bool {
        self.end.is_none() && self.steps.is_empty() && self.answers.is_empty()
    }

    /// Converts the work to the form that a replay plays.
    pub fn to_task_work(&self) -> TaskWork {
        let time = |time_ms| LabDuration(Duration::from_millis(time_ms));
        // Unfinished work ends with its last step, which may skip time.
        let last_step_ms = self.steps.last().map_or(0, |last| {
            last.at_ms.saturating_add(last.step.fast_forward.map_or(0, |skipped| millis(skipped.simulated())))
        });
        let last_action_ms = last_step_ms.max(self.answer_times.last().map_or(0, |last| last.at_ms));
        let unfinished_ms =
            last_action_ms.max(self.ahead_ms.map_or(0, |ahead_ms| ahead_ms.saturating_add(1)));
        let played = PlayedTask {
            lasted: time(self.end.map_or(unfinished_ms, |end| end.lasted_ms)),
            pause: self.end.map(|end| time(end.pause_ms)),
            ahead: self.ahead_ms.map(time),
            answered: self.answer_times.iter().map(|recorded| recorded.since(0)).collect(),
            ..PlayedTask::default()
        };
        TaskWork { steps: self.steps.iter().map(RecordedStep::to_timed_step).collect(), played: Some(played) }
    }

    /// Takes over the steps between the previous task and this one, because that task has to be done again.
    fn take_steps_after(&mut self, previous: &LaterWork) {
        let Some(end) = previous.end else { return };
        let between = previous.steps.iter().filter(|step| step.after_task).map(|step| RecordedStep {
            at_ms: step.at_ms.saturating_sub(end.lasted_ms),
            after_task: false,
            ..step.clone()
        });
        let between: Vec<RecordedStep> = between.collect();
        if between.is_empty() {
            return;
        }
        let steps = self.steps.iter_mut().map(|step| &mut step.at_ms);
        let webhooks = self.webhooks.iter_mut().map(|recorded| &mut recorded.at_ms);
        let lasted = self.end.as_mut().map(|end| &mut end.lasted_ms);
        let answers = self.answer_times.iter_mut().map(|recorded| &mut recorded.at_ms);
        for at_ms in steps.chain(webhooks).chain(answers).chain(&mut self.ahead_ms).chain(lasted) {
            *at_ms = at_ms.saturating_add(end.pause_ms);
        }
        self.steps.splice(0..0, between);
    }
}

impl Snapshot {
    /// The steps that were set aside by the reset of a task.
    pub fn later_steps(&self) -> impl Iterator<Item = &Step> {
        self.later.values().flat_map(|work| &work.steps).map(|recorded| &recorded.step)
    }

    /// Sets all work aside, so that a changed lab repeats it and checks it again. Returns `false`, and leaves the snapshot
    /// unusable, if a task with work is not in its place any more, or if only one of the two is an exam.
    pub fn adapt_to(&mut self, lab: &Lab) -> bool {
        if self.exam.is_some() != lab.mode().has_time_limit() || self.tasks.len() > lab.tasks.len() + 1 {
            return false;
        }
        self.earlier_runs.clear();
        self.answers.retain(|id, _| lab.tasks.iter().any(|task| lab.asks(task, id)));

        let results = self.done.clone();
        self.set_all_work_aside(lab);
        self.later.keys().all(|index| self.is_task_in_place(*index, lab, results.get(index)))
    }

    /// Returns to the start of the first task, and keeps the work of all tasks for a repetition.
    fn set_all_work_aside(&mut self, lab: &Lab) {
        for index in (0..self.tasks.len()).rev() {
            let work = self.take_work(lab);
            let has_same_id = self.task_ids.get(index) == lab.tasks.get(index).map(|task| &task.id);
            if !work.is_empty() {
                self.later.insert(index, work);
            } else if index > 0 && index < lab.tasks.len() && has_same_id {
                // A task that the student has opened stays open, even without work.
                self.later.entry(index).or_insert(work);
            }
            // The first task has always begun.
            self.tasks.truncate(index.max(1));
        }
        self.hints.clear();
        self.failed.clear();
    }

    /// Whether the lab still has the task that had this index. `results` are those with which it ended.
    fn is_task_in_place(&self, index: usize, lab: &Lab, results: Option<&Vec<CheckReport>>) -> bool {
        let Some(task) = lab.tasks.get(index) else { return false };
        if let Some(id) = self.task_ids.get(index) {
            return *id == task.id;
        }
        // Without ids, a task is recognized by any of its checks.
        let Some(results) = results else { return true };
        results.is_empty() || results.iter().any(|old| task.checks.iter().any(|new| new.id == old.id))
    }

    /// The points of the tasks that have ended.
    pub fn points_of_ended_tasks(&self) -> u32 {
        self.done.values().flatten().fold(0, |sum, check| check.points.saturating_add(sum))
    }

    /// Goes back to a time after the student's last change. A task that has ended since then is open again.
    pub(super) fn rewind_to(&mut self, at_ms: u64, lab: &Lab) {
        if let Some(index) = self.ends.iter().position(|end| end.is_some_and(|end| end.at_ms > at_ms)) {
            self.set_aside_after(index, lab);
            self.ends[index] = None;
            self.done.remove(&index);
            self.answered.retain(|id, _| !lab.asks(&lab.tasks[index], id));
            self.failed.clear();
            self.passed.clear();
        }
        self.at_ms = self.tasks.last().map_or(at_ms, |began| at_ms.max(*began));
        self.steps.retain(|step| step.at_ms <= self.at_ms);
        self.webhooks.retain(|recorded| recorded.at_ms < self.at_ms);
        self.answer_times.retain(|recorded| recorded.at_ms <= self.at_ms);
        self.ahead.retain(|_, ahead_ms| *ahead_ms <= self.at_ms);
    }

    /// Sets the work in all tasks after this one aside.
    fn set_aside_after(&mut self, index: usize, lab: &Lab) {
        if self.exam.is_some() {
            self.end_current_task();
            self.keep_run_for_tasks_after(index, lab);
        }
        for later in (index + 1..self.tasks.len()).rev() {
            let work = self.take_work(lab);
            if !work.is_empty() {
                self.later.insert(later, work);
            }
            self.tasks.pop();
            // These are indexes into the hints of the current task.
            self.hints.clear();
        }
        self.setups.retain(|task, _| *task <= index);
    }

    fn end_current_task(&mut self) {
        self.ends.resize(self.tasks.len(), None);
        if let Some(end) = self.ends.last_mut() {
            end.get_or_insert(RecordedEnd { at_ms: self.at_ms, done: false });
        }
    }

    /// Leaves out the steps that have been repeated so far, if the current task still has its work set aside.
    pub(super) fn without_partial_repetition(mut self, lab: &Lab) -> Snapshot {
        if self.tasks.len().checked_sub(1).is_some_and(|current| self.later.contains_key(&current)) {
            self.take_work(lab);
        }
        self
    }

    /// Appends the work that was set aside. In an exam it counts, in whichever task the student is at the end.
    pub(super) fn with_later_work(mut self, lab: &Lab) -> Snapshot {
        let mut later = std::mem::take(&mut self.later);
        later.retain(|index, _| (self.tasks.len().saturating_sub(1)..lab.tasks.len()).contains(index));
        for (index, LaterWork { steps, webhooks, answers, answer_times, end, .. }) in later {
            while self.tasks.len() <= index {
                self.end_current_task();
                self.tasks.push(self.at_ms);
                self.ends.push(None);
            }
            let began = self.at_ms;
            let last_step = steps.last().map_or(0, |step| step.at_ms);
            self.at_ms = began.saturating_add(end.map_or(last_step, |end| end.lasted_ms));
            for step in steps {
                self.steps.push(RecordedStep { at_ms: began.saturating_add(step.at_ms), ..step });
            }
            for recorded in webhooks {
                self.webhooks
                    .push(RecordedAnswer { at_ms: began.saturating_add(recorded.at_ms), ..recorded });
            }
            for recorded in answer_times {
                self.answer_times
                    .push(RecordedAnswerTime { at_ms: began.saturating_add(recorded.at_ms), ..recorded });
            }
            self.answers.extend(answers);
        }
        self
    }

    /// Removes the work in the last task that has begun, and returns it.
    fn take_work(&mut self, lab: &Lab) -> LaterWork {
        let index = self.tasks.len() - 1;
        let began = self.tasks[index];
        let end = self.ends.get(index).copied().flatten();
        self.ends.truncate(index);
        let left_ms = self.setups.get(&(index + 1)).copied().unwrap_or(self.at_ms);
        self.at_ms = began;
        let mut steps = self.steps.split_off(self.steps.partition_point(|step| step.task < index));
        self.omissions.retain(|omission| omission.task < index);
        steps.retain(|step| step.after_task || end.is_none_or(|end| step.at_ms <= end.at_ms));
        for step in &mut steps {
            step.at_ms = step.at_ms.saturating_sub(began);
        }
        let first_webhook = self.webhooks.partition_point(|recorded| recorded.task < index);
        let mut webhooks = self.webhooks.split_off(first_webhook);
        for recorded in &mut webhooks {
            recorded.at_ms = recorded.at_ms.saturating_sub(began);
        }
        let first_answer = self.answer_times.partition_point(|recorded| recorded.task < index);
        let mut answer_times = self.answer_times.split_off(first_answer);
        for recorded in &mut answer_times {
            recorded.at_ms = recorded.at_ms.saturating_sub(began);
        }
        let is_earlier = |id: &String| lab.tasks[..index].iter().any(|task| lab.asks(task, id));
        let (earlier, answers) =
            std::mem::take(&mut self.answers).into_iter().partition(|(id, _)| is_earlier(id));
        self.answers = earlier;
        self.answered.retain(|id, _| is_earlier(id));
        let points = total_points(&self.done.remove(&index).unwrap_or_default());
        LaterWork {
            steps,
            webhooks,
            answers,
            answer_times,
            ahead_ms: self.ahead.remove(&index).map(|ahead_ms| ahead_ms.saturating_sub(began)),
            end: end.map(|end| LaterEnd {
                lasted_ms: end.at_ms.saturating_sub(began),
                pause_ms: left_ms.saturating_sub(end.at_ms),
                points,
                done: end.done,
            }),
        }
    }
}

/// Keeps the steps that followed the task with this index for the next task, unless a setup came in between.
pub(super) fn pass_on_work_ahead(
    later: &mut BTreeMap<usize, LaterWork>,
    lab: &Lab,
    index: usize,
    work: &LaterWork,
) {
    if let Some(next) = later.get_mut(&(index + 1))
        && lab.tasks.get(index + 1).is_some_and(|task| task.setup.is_empty())
    {
        next.take_steps_after(work);
    }
}

/// Whether a step ends a fault, or gives the cluster time.
fn recovers(step: &Step) -> bool {
    step.start.is_some() || step.heal.is_some() || step.fast_forward.is_some()
}

pub(super) fn total_points(checks: &[CheckReport]) -> u32 {
    checks.iter().map(|check| check.points).sum()
}

impl Session {
    /// Returns a snapshot that restores the lab to the start of a task, or `None` if the task has not begun.
    pub fn snapshot_before_task(&self, digest: u64, index: usize) -> Option<Snapshot> {
        let mut snapshot = self.snapshot(digest);
        if index >= snapshot.tasks.len() {
            return None;
        }
        snapshot.set_aside_after(index, self.lab());
        let work = snapshot.take_work(self.lab());
        pass_on_work_ahead(&mut snapshot.later, self.lab(), index, &work);
        // What the student did just before opening the task may be the mistake, unless it only ended the last task's faults.
        let is_between =
            |recorded: &RecordedStep| recorded.after_task && index.checked_sub(1) == Some(recorded.task);
        let first_own_step =
            snapshot.steps.iter().position(|recorded| is_between(recorded) && !recovers(&recorded.step));
        if let Some(position) = first_own_step {
            snapshot.steps.truncate(position);
        }
        snapshot.failed.clear();
        snapshot.passed.clear();
        Some(snapshot)
    }

    /// Returns a snapshot that continues a task from the moment at which the student left it, or `None` if it has not ended.
    pub fn snapshot_within_task(&self, digest: u64, index: usize) -> Option<Snapshot> {
        let mut snapshot = self.snapshot(digest);
        let left_ms = (*snapshot.ends.get(index)?)?.at_ms;
        snapshot.set_aside_after(index, self.lab());
        snapshot.ends.truncate(index);
        snapshot.done.remove(&index);
        snapshot.steps.retain(|step| step.at_ms <= left_ms);
        snapshot.webhooks.retain(|recorded| recorded.at_ms <= left_ms);
        snapshot.at_ms = left_ms;
        Some(snapshot)
    }

    /// The number of tasks whose work is repeated when they begin.
    pub fn later_tasks(&self) -> usize {
        self.inner.state.lock().later.len()
    }
}
