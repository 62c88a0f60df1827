//! Keeps the state before each command that changes something, until the running lab adds it to the student's history.

use std::sync::Arc;
use std::time::Duration;

use labkit_notation::duration::millis;

use super::Session;
use super::snapshot::Snapshot;
use crate::recording::{Command, CommandObserver, Source};

/// The pause that ends the command of a [`Source::Client`].
const CLIENT_PAUSE: Duration = Duration::from_secs(2);

/// The start of a command.
#[derive(Debug)]
pub struct CommandStart {
    pub label: String,
    /// The state that undo returns to. It has no digest.
    pub before: Snapshot,
    /// The points in that state, if they have been evaluated.
    pub points_before: Option<u32>,
}

#[derive(Debug, Default)]
pub(super) struct Commands {
    starts: Vec<CommandStart>,
    last_source: Option<Source>,
    /// The time at which the last change was recorded.
    last_at: Duration,
    /// The number of commands that have done more than let time pass.
    change_count: usize,
}

impl Session {
    /// Starts to follow the student's commands and points. Further calls have no effect.
    pub fn follow_work(&self) {
        let inner = Arc::downgrade(&self.inner);
        let observer = CommandObserver(Box::new(move |at, command| {
            if let Some(inner) = inner.upgrade() {
                Session { inner }.begin_command(at, command);
            }
        }));
        if self.inner.recorder.observe_commands(observer) && self.mode().shows_results() {
            self.inner.run.component().spawn(self.clone().follow_points());
        }
    }

    /// Returns the commands that have started since the last call, oldest first.
    pub fn take_commands(&self) -> Vec<CommandStart> {
        self.inner.recorder.note_running_commands();
        std::mem::take(&mut self.inner.state.lock().commands.starts)
    }

    /// Counts the commands that have changed the cluster or given an answer since the session began.
    pub fn changing_commands(&self) -> usize {
        self.inner.recorder.note_running_commands();
        self.inner.state.lock().commands.change_count
    }

    /// Whether the student has changed something or given an answer in the current task. Reading and waiting do not count.
    pub fn has_changed_something(&self) -> bool {
        if !self.is_simulated() {
            return self.was_attempted();
        }
        self.inner.recorder.note_running_commands();
        let task = &self.task().id;
        self.inner.state.lock().effort.attempted.contains(task)
    }

    /// Keeps the state before a command whose step is at `at`, unless the step continues the last command.
    fn begin_command(&self, at: Duration, command: Command) {
        let is_change = command.source != Source::Pacing;
        let recorded_at = if command.recorded.is_some() { at } else { self.inner.run.now() };
        let Some(began) = self.inner.state.lock().commands.begin(command.source, at, recorded_at) else {
            return;
        };
        // A step is recorded at its end, by which it may have completed a task.
        let mut before = self.snapshot_without_digest();
        if let Some(steps) = command.recorded {
            steps.remove_from(&mut before.steps);
        }
        before.rewind_to(millis(began.saturating_sub(self.inner.recorder.start())), self.lab());
        if is_change {
            self.note_change(before.tasks.len().saturating_sub(1));
        }
        let start = CommandStart { label: command.label, before, points_before: self.points_at(began) };
        self.inner.state.lock().commands.starts.push(start);
    }

    fn note_change(&self, task_index: usize) {
        let Some(task) = self.lab().tasks.get(task_index) else { return };
        let mut state = self.inner.state.lock();
        state.commands.change_count += 1;
        state.effort.attempted.insert(task.id.clone());
    }
}

impl Commands {
    /// Returns the time to which undo goes back, or `None` if the step at `at` continues the last command. Of two commands
    /// that overlap, the one that ends later is taken back first, and alone.
    fn begin(&mut self, source: Source, at: Duration, recorded_at: Duration) -> Option<Duration> {
        let last_at = self.last_at;
        self.last_at = last_at.max(recorded_at);
        let is_same_source = self.last_source.as_ref() == Some(&source);
        let continues = match self.last_source.insert(source) {
            Source::Single | Source::Pacing => false,
            Source::Invocation(_) => is_same_source,
            Source::Client(_) => is_same_source && at < last_at + CLIENT_PAUSE,
        };
        (!continues).then_some(at.max(last_at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each step has its source, and the seconds of its start and its end. `expected` are the times that undo returns to.
    #[track_caller]
    fn check(steps: &[(&Source, u64, u64)], expected: &[u64]) {
        let mut commands = Commands::default();
        let starts = steps.iter().filter_map(|&(source, at, now)| {
            commands.begin(source.clone(), Duration::from_secs(at), Duration::from_secs(now))
        });
        assert_eq!(starts.map(|start| start.as_secs()).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_slow_command_is_split_only_by_another_one() {
        let drain = &Source::Invocation("drain".to_owned());
        check(&[(drain, 1, 1), (drain, 60, 60), (&Source::Single, 70, 70), (drain, 80, 80)], &[1, 70, 80]);
    }

    #[test]
    fn a_pause_ends_the_command_of_a_client_without_sessions() {
        let helm = &Source::Client("Helm".to_owned());
        check(&[(helm, 1, 1), (helm, 2, 2), (helm, 3, 3), (helm, 5, 5)], &[1, 5]);
    }

    #[test]
    fn undo_keeps_a_command_that_ran_during_the_last_one() {
        check(&[(&Source::Single, 5, 6), (&Source::Single, 1, 9)], &[5, 6]);
    }
}
