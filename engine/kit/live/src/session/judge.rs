//! Evaluates the tasks of a live lab. The rules are those of a graded run: a task ends when its faults were injected,
//! its minimum time has passed, all questions are answered, and all checks pass, including those with a time window.
//! The checks are evaluated after every change in the cluster, so the result does not depend on when the student asks
//! for it. Students who cannot finish a task can skip it with [`Session::next`]. In an exam, which has no checks, that is
//! the only way to end a task.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_checks::{
    Check, LIVE_READ_INTERVAL, Task, Timing, begin_checks, judge_at_end, judge_now, judge_once, verdicts,
    watch,
};
use labkit_replay::grade::{complete_report, empty};
use labkit_reports::report::{CheckReport, Report, Verdict};
use labkit_sim::RecordId;
use labkit_steps::faults::schedule::schedule_faults;
use labkit_text::{Text, text};
use serde_json::json;

use super::{Session, Window};
use crate::recording::Command;

/// Minimum and maximum time between two evaluations.
const PAUSE: Duration = Duration::from_millis(20);
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// Polling interval for a task that only waits for time to pass.
const TICK: Duration = Duration::from_millis(100);

impl Session {
    /// Evaluates the current task after every change in the cluster, until the last task is done.
    pub(super) async fn judge(self) {
        let run = &self.inner.run;
        let clock = run.cluster.world().clock().clone();
        while !self.is_complete() {
            let (seen, began) = (run.change_count(), run.now());
            // Checks send requests to etcd. While Raft messages are held, only the student's requests may be in flight.
            if run.cluster.holds_messages() {
                run.wait_for_change(seen).await;
                continue;
            }
            while self.lock_and_advance().await {}
            // After a slow check the loop waits longer, so that checks use a small share of the time.
            let pause = (run.now().saturating_sub(began) * 10).clamp(PAUSE, PAUSE_MAX);
            tokio::select! {
                biased;
                () = clock.frozen() => {}
                () = tokio::time::sleep(pause) => {}
            }
            let interval = self.poll_interval();
            tokio::select! {
                biased;
                () = run.wait_for_change(seen) => {}
                () = tokio::time::sleep(interval.unwrap_or(TICK)), if interval.is_some() => {}
            }
        }
    }

    /// Whether the last task is done.
    pub(super) fn is_complete(&self) -> bool {
        let state = self.inner.state.lock();
        state.done.contains_key(&state.task) && state.task + 1 == self.lab().tasks.len()
    }

    /// How often to evaluate the current task, if it may end without any change in the cluster.
    fn poll_interval(&self) -> Option<Duration> {
        if self.has_task_ended() {
            return None;
        }
        let (index, has_window) = {
            let state = self.inner.state.lock();
            (state.task, state.window.is_some())
        };
        let task = &self.lab().tasks[index];
        let of_task = (has_window || self.is_in_progress(task)).then_some(TICK);
        of_task.or_else(|| task.checks.iter().filter_map(Check::poll_interval).min())
    }

    pub(super) fn begin(&self, index: usize, setup_began: Option<Duration>) {
        let run = &self.inner.run;
        let achieved = std::mem::take(&mut self.inner.state.lock().work_ahead).into_achieved();
        run.begin_task();
        let task = &self.lab().tasks[index];
        self.inner.recorder.begin_task(&task.id, setup_began, self.moment());
        let mut watches = begin_checks(run, task, LIVE_READ_INTERVAL);
        watches.extend(achieved);
        {
            let mut state = self.inner.state.lock();
            state.task = index;
            state.window = None;
            state.watches = watches;
            state.failed.clear();
            state.passed.clear();
            state.hints.clear();
            state.hints_in_checks.clear();
        }
        // The handles are not needed: faults are injected in the background.
        drop(schedule_faults(run, &task.faults));
    }

    pub(super) async fn lock_and_advance(&self) -> bool {
        let _guard = self.lock_judging().await;
        self.advance().await
    }

    /// Ends the current task if all its checks pass, and returns whether it did. The caller must hold the `judging`
    /// lock: otherwise two callers could end the same task twice.
    async fn advance(&self) -> bool {
        let run = &self.inner.run;
        let (index, is_over, is_restoring) = {
            let state = self.inner.state.lock();
            (state.task, state.done.contains_key(&state.task), state.is_restoring)
        };
        // Saved work can be between two tasks, also if it had another pace or the lab had no next task.
        if is_over && !is_restoring {
            return self.move_on_from(index).await;
        }
        if is_restoring || !self.mode().shows_results() {
            return false;
        }
        run.trials.note_actions(Some(self.snapshot_changes()), run.now());
        let task = &self.lab().tasks[index];
        let mut answers = task.checks.iter().filter_map(|check| check.answer.as_ref());
        if answers.any(|answer| run.answered(&answer.id).is_none()) || self.is_in_progress(task) {
            return false;
        }
        let watches = self.inner.state.lock().watches.clone();
        // Trials are expensive, so they come last.
        let mut checks: Vec<(usize, &Check)> = task.checks.iter().enumerate().collect();
        checks.sort_by_key(|(_, check)| check.has_trial());
        let mut judged = BTreeMap::new();
        for (position, check) in checks {
            let found = judge_once(run, check, &watches).await;
            if !found.passed {
                self.inner.state.lock().window = None;
                if check.answer.is_some() {
                    self.count_tries_that_block(task).await;
                }
                return false;
            }
            judged.insert(position, found);
        }
        if !self.has_held(task) {
            return false;
        }
        self.end_task(index, verdicts(task, judged.into_values().collect()), self.moment(), true).await;
        self.move_on_from(index).await;
        true
    }

    /// Whether the `always` and `never` checks have held for their full time since all other checks passed.
    fn has_held(&self, task: &Task) -> bool {
        let lasting: Vec<(&Check, Duration)> = task
            .checks
            .iter()
            .filter_map(|check| match check.timing() {
                Timing::Always(span) | Timing::Never(span) => Some((check, span.0)),
                _ => None,
            })
            .collect();
        let Some(longest) = lasting.iter().map(|(_, span)| *span).max() else { return true };
        let run = &self.inner.run;
        let window = self.inner.state.lock().window.clone();
        match window {
            Some(window) if window.watches.values().all(|watch| watch.final_verdict().is_none()) => {
                run.now().saturating_sub(window.since) >= longest
            }
            _ => {
                let watches =
                    lasting.iter().map(|(check, _)| (check.id.clone(), watch(run, check))).collect();
                self.inner.state.lock().window = Some(Window { since: run.now(), watches });
                false
            }
        }
    }

    /// Stores the results of a task.
    pub(super) async fn end_task(
        &self,
        index: usize,
        checks: Vec<CheckReport>,
        at: (Duration, RecordId),
        done: bool,
    ) {
        self.count_tries(&self.lab().tasks[index], &checks);
        self.inner.run.note_verdicts(index, &self.lab().tasks[index].id, &checks);
        let answered = self.answered(&self.lab().tasks[index]).await;
        {
            let mut state = self.inner.state.lock();
            state.answered.extend(answered);
            state.effort.note_wrong_answers(&self.lab().tasks[index], &checks, &self.inner.run.answers());
            state.done.insert(index, checks);
            state.watches.clear();
            state.window = None;
        }
        self.note_points(index, &[]);
        self.inner.recorder.end_task(at, done);
        self.inner.run.notify();
    }

    /// Evaluates the current task like at the end of a graded run, without waiting in real time.
    pub(super) async fn judge_as_graded(&self, index: usize) -> Vec<CheckReport> {
        let (run, task, watches) =
            (&self.inner.run, &self.lab().tasks[index], self.inner.state.lock().watches.clone());
        run.trials.note_actions(None, run.now());
        let rest = async {
            while self.is_in_progress(task) {
                tokio::time::sleep(TICK).await;
            }
            judge_at_end(run, task, &watches).await
        };
        verdicts(task, run.cluster.world().clock().run_accelerated(rest).await)
    }

    /// Begins the next task. If the current one is unfinished, it is evaluated like at the end of a graded run.
    pub fn next(&self) -> BoxFuture<'_, Result<Report, Text>> {
        Box::pin(async move {
            {
                let _guard = self.lock_judging().await;
                let has_advanced = self.advance().await;
                if !self.open_if_waiting().await && !has_advanced {
                    let index = self.inner.state.lock().task;
                    if index + 1 == self.lab().tasks.len() {
                        return Err(text!("this is the last task"));
                    }
                    let left = self.moment();
                    self.inner.recorder.note_command(left.0, Command::single("labkit next"));
                    self.end_task(index, self.judge_as_graded(index).await, left, false).await;
                    self.move_on_to(index + 1).await;
                }
            }
            Ok(self.check().await)
        })
    }

    /// Reports the current results, without a timeline. This does not affect the score, because the lab is evaluated in the
    /// background.
    pub fn check(&self) -> BoxFuture<'_, Report> {
        Box::pin(async move {
            let run = &self.inner.run;
            let _guard = self.lock_judging().await;
            while self.advance().await {}
            let (index, done) = {
                let state = self.inner.state.lock();
                (state.task, state.done.get(&state.task).cloned())
            };
            if let Some(checks) = done {
                return self.report(index, checks);
            }
            let task = &self.lab().tasks[index];
            let watches = self.inner.state.lock().watches.clone();
            let judged = judge_now(run, task, &watches).await;
            let mut checks = verdicts(task, judged);
            self.count_tries(task, &checks);
            self.note_points(index, &checks);
            for (check, report) in task.checks.iter().zip(&mut checks) {
                report.verdict = self.live_verdict(task, check, report);
            }
            let with = |is_wanted: fn(Verdict) -> bool| {
                checks.iter().filter(|check| is_wanted(check.verdict)).map(|check| check.id.clone()).collect()
            };
            {
                let mut state = self.inner.state.lock();
                state.failed = with(|verdict| verdict == Verdict::Failed);
                state.passed = with(Verdict::is_good);
                state.effort.note_wrong_answers(task, &checks, &run.answers());
            }
            self.report(index, checks)
        })
    }

    fn live_verdict(&self, task: &Task, check: &Check, report: &CheckReport) -> Verdict {
        let run = &self.inner.run;
        let answered = check.answer.as_ref().map(|answer| run.answered(&answer.id).is_some());
        let has_cost_a_try = check.answer.as_ref().is_some_and(|answer| {
            let wrong = self.wrong_answers(&answer.id);
            let is_used_up = answer.tries.is_some_and(|tries| wrong >= tries);
            is_used_up || (answer.is_limited() && answered == Some(true) && report.error.is_none())
        });
        match (check.timing(), report.verdict) {
            (_, Verdict::Failed) if has_cost_a_try => Verdict::Failed,
            // The check could not be evaluated, for example because the API server is down. This is not the student's
            // mistake.
            (Timing::AtTheEnd, Verdict::Failed) if report.error.is_some() => Verdict::NotYet,
            (Timing::Always(_) | Timing::Never(_) | Timing::Throughout, Verdict::Passed) => Verdict::SoFar,
            (Timing::Eventually(_) | Timing::Sometime, Verdict::Failed) => Verdict::NotYet,
            (Timing::AtTheEnd, Verdict::Failed) if answered == Some(false) => Verdict::NotYet,
            // The check may depend on a fault or on time that has yet to pass.
            (Timing::AtTheEnd, Verdict::Failed) if answered.is_none() && self.is_in_progress(task) => {
                Verdict::NotYet
            }
            (_, verdict) => verdict,
        }
    }

    /// Whether some faults of the task are still to be injected, or its minimum time has not passed.
    pub(super) fn is_in_progress(&self, task: &Task) -> bool {
        let run = &self.inner.run;
        let running = task.lasts.is_some_and(|lasts| run.now() < run.task_start().at + lasts.0);
        running || task.faults.iter().any(|fault| !run.was_attempted(&fault.id))
    }

    /// Creates a report with the given results for the current task.
    fn report(&self, index: usize, present: Vec<CheckReport>) -> Report {
        let mut report = empty(self.lab(), self.inner.seed, "live");
        {
            let state = self.inner.state.lock();
            for (number, task) in report.tasks.iter_mut().enumerate() {
                match state.done.get(&number) {
                    _ if number == index => task.checks = present.clone(),
                    Some(checks) => task.checks = checks.clone(),
                    None => {
                        let not_begun = text!("this task has not started");
                        let waiting = |check: CheckReport| {
                            CheckReport { verdict: Verdict::NotYet, ..check }.with_values(
                                &Text::default(),
                                &not_begun,
                                None,
                            )
                        };
                        task.checks = task.checks.drain(..).map(waiting).collect();
                    }
                }
            }
            report.bugs.extend(state.setup_errors.iter().cloned());
        }
        complete_report(&self.inner.run, &mut report, json!(self.inner.variants));
        report
    }
}
