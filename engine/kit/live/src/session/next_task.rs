//! Moves a live lab on to its next task, at once or when the student opens it. The task's setup runs in between.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_checks::WorkAhead;
use labkit_replay::run_task_setup;
use labkit_text::text;
use tokio::sync::MutexGuard;

use super::Session;
use crate::recording::Command;

/// When the task after a finished one begins.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum TaskPace {
    /// At once.
    #[default]
    Auto,
    /// When the student opens it.
    Student,
}

impl Session {
    pub fn set_pace(&self, pace: TaskPace) {
        self.inner.state.lock().pace = pace;
    }

    /// Whether the current task has its final result.
    pub fn has_task_ended(&self) -> bool {
        let state = self.inner.state.lock();
        state.done.contains_key(&state.task)
    }

    /// Whether the current task is finished, and the student has yet to open the next one.
    pub fn is_waiting(&self) -> bool {
        let state = self.inner.state.lock();
        let checks = state.done.get(&state.task);
        let next = state.task + 1;
        state.pace == TaskPace::Student
            && self.mode().shows_results()
            && checks.is_some_and(|checks| checks.iter().all(|check| check.verdict.is_good()))
            && next < self.lab().tasks.len()
            // A task with work that a reset has set aside has been opened before.
            && !state.later.contains_key(&next)
    }

    /// The number of steps since the lab began to wait for the student.
    pub fn steps_while_waiting(&self) -> usize {
        if self.is_waiting() { self.inner.recorder.steps_after_task() } else { 0 }
    }

    /// Ends the current task if its checks pass. Unlike [`Session::check`], this shows no verdict.
    pub async fn settle(&self) {
        while self.lock_and_advance().await {}
    }

    /// Opens the next task if the current one is finished.
    pub async fn open_next(&self) {
        self.settle().await;
        let _guard = self.lock_judging().await;
        self.open_if_waiting().await;
    }

    /// Opens a task for an answer to one of its questions, if it is next and the student would notice no difference.
    pub(super) async fn open_for_answer(&self, index: usize) {
        let _guard = self.lock_judging().await;
        let is_next = self.inner.state.lock().task + 1 == index;
        if is_next && self.lab().tasks[index].begins_quietly() {
            self.open_if_waiting().await;
        }
    }

    /// Opens the next task if the lab waits for that, and returns whether it did. The caller must hold the `judging`
    /// lock.
    pub(super) async fn open_if_waiting(&self) -> bool {
        if !self.is_waiting() {
            return false;
        }
        self.inner.recorder.note_command(self.inner.run.now(), Command::pacing("labkit next"));
        let next = self.inner.state.lock().task + 1;
        self.move_on_to(next).await;
        true
    }

    /// Begins the task after one that has ended, unless the lab waits for the student. Returns whether it did.
    pub(super) async fn move_on_from(&self, index: usize) -> bool {
        if self.is_waiting() {
            self.begin_work_ahead();
            return false;
        }
        let has_next = index + 1 < self.lab().tasks.len();
        if has_next {
            self.move_on_to(index + 1).await;
        }
        has_next
    }

    /// Lets work count for the next task before the one with this index has ended.
    pub(super) async fn begin_work_ahead_within(&self, index: usize) {
        if !WorkAhead::is_possible(&self.lab().tasks[index..]) {
            return;
        }
        // A replay orders by the time, so no earlier step may have the same one.
        let actions = self.snapshot_changes();
        tokio::time::sleep(Duration::from_millis(1)).await;
        let is_restoring = self.inner.state.lock().is_restoring;
        if self.task_index() == index && self.snapshot_changes() == actions && !is_restoring {
            self.begin_work_ahead();
        }
    }

    /// Lets the student's work count for the next task from now on, if the tasks allow that.
    pub(super) fn begin_work_ahead(&self) {
        let run = &self.inner.run;
        let index = self.inner.state.lock().task;
        let tasks = &self.lab().tasks[index..];
        if self.is_simulated()
            && WorkAhead::is_possible(tasks)
            && self.inner.recorder.begin_work_ahead(run.now())
        {
            let work_ahead = WorkAhead::begin(run, tasks);
            self.inner.state.lock().work_ahead = work_ahead;
        }
    }

    /// Waits until no task is being set up.
    pub async fn wait_for_setup(&self) {
        drop(self.inner.setting_up.lock().await);
    }

    /// Waits for the right to evaluate and end the current task.
    pub async fn lock_judging(&self) -> MutexGuard<'_, ()> {
        let guard = self.inner.judging.lock().await;
        self.wait_for_setup().await;
        guard
    }

    /// Sets up and begins a task, and repeats the work that a reset has set aside for it.
    pub(super) fn move_on_to(&self, index: usize) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if self.lab().tasks[index].setup.is_empty() {
                self.set_up_and_begin(index).await;
                return self.repeat_later_work().await;
            }
            let session = self.clone();
            let guard = self.inner.setting_up.clone().lock_owned().await;
            // A task of its own completes the setup even if the request that has ended the previous task is cancelled.
            let moved = self.inner.run.component().spawn(async move {
                if !session.is_simulated() {
                    return session.set_up_and_begin(index).await;
                }
                let was_holding = std::mem::take(&mut session.inner.state.lock().frozen_for_messages);
                let was_paused = session.thaw().await && !was_holding;
                session.cluster().world().clock().run_accelerated(session.set_up_and_begin(index)).await;
                session.pause_again(was_paused).await;
                drop(guard);
                session.repeat_later_work().await;
            });
            // The world reports a panic as a bug.
            let _ = moved.await;
        })
    }

    /// Runs the setup of a task, and begins the task even if that fails.
    pub(super) async fn set_up_and_begin(&self, index: usize) {
        let setup_began = (!self.lab().tasks[index].setup.is_empty()).then(|| self.inner.run.now());
        if let Some(failure) = run_task_setup(&self.inner.run, self.lab(), index).await
            && !self.inner.state.lock().is_restoring
        {
            self.warn(if self.is_simulated() {
                text!("{failure}. Your earlier work may have caused this. To go back, run labkit reset --task {index}")
            } else {
                text!("{failure}. Your earlier work or your cluster may have caused this")
            });
        }
        self.begin(index, setup_began);
    }

    /// Stops the clock after work that needed it, if it was stopped before or Raft messages are held now.
    pub(super) async fn pause_again(&self, was_paused: bool) {
        if self.cluster().holds_messages() {
            self.freeze_for_messages().await;
        } else if was_paused {
            self.freeze().await;
        }
        self.inner.run.notify();
    }
}
