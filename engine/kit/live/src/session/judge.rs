//! Follows the tasks of a live lab. When a task's faults were injected, its minimum time has passed, its questions are
//! answered and its checks pass, the lab [asks the judge](super::look_ahead) whether that lasts, and ends the task if so.
//! The checks are evaluated after every change in the cluster, so the result does not depend on when the student asks
//! for it. Students who cannot finish a task can skip it with [`Session::next`]. In an exam, which has no checks, that is
//! the only way to end a task.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_checks::{Check, Judgement, LIVE_READ_INTERVAL, Task, Timing, judge_once, verdicts};
use labkit_replay::begin_task;
use labkit_replay::report::{complete_report, empty};
use labkit_reports::finding::Finding;
use labkit_reports::report::{CheckReport, Report, Verdict};
use labkit_run::state::Audience;
use labkit_text::{Text, text};
use serde_json::json;

use super::Session;
use super::in_place::Trials;
use super::look_ahead::Outlook;
use crate::recording::Command;

/// Minimum and maximum time between two evaluations.
const PAUSE_MIN: Duration = Duration::from_millis(20);
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// The pause after an evaluation is this many times as long as the evaluation took.
const PAUSE_PER_EVALUATION: u32 = 10;
/// Polling interval for a task that only waits for time to pass.
const TICK: Duration = Duration::from_millis(100);

impl Session {
    /// Evaluates the current task after every change in the cluster, until the last task is done.
    pub(super) async fn judge(self) {
        let run = &self.inner.run;
        let clock = run.cluster.world().clock().clone();
        while !self.is_complete() {
            let seen = run.change_count();
            let began = run.now();
            // Checks send requests to etcd. While Raft messages are held, only the student's requests may be in flight.
            if run.holds_messages() {
                run.wait_for_change(seen).await;
                continue;
            }
            while self.lock_and_advance().await {}
            // After a slow check the loop waits longer, so that checks use a small share of the time.
            let pause = (run.now().saturating_sub(began) * PAUSE_PER_EVALUATION).clamp(PAUSE_MIN, PAUSE_MAX);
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
        let task = self.task();
        let of_task = task.is_in_progress(&self.inner.run).then_some(TICK);
        of_task.or_else(|| task.checks.iter().filter_map(Check::poll_interval).min())
    }

    /// Makes a task the current one, and starts the watches of its checks. Its setup has run.
    pub(super) fn begin(&self, index: usize, setup_began: Option<Duration>) {
        let task = &self.lab().tasks[index];
        let work_ahead = std::mem::take(&mut self.inner.state.lock().work_ahead);
        let watched =
            if self.is_simulated() { Cow::Borrowed(task) } else { Cow::Owned(task.without_trials()) };
        let watches = begin_task(&self.inner.run, &watched, work_ahead, LIVE_READ_INTERVAL);
        self.inner.recorder.begin_task(&task.id, setup_began, self.moment());
        let mut state = self.inner.state.lock();
        state.task = index;
        state.lapses = None;
        state.lasting.clear();
        state.watches = watches;
        state.failed.clear();
        state.passed.clear();
        state.hints.clear();
        state.hints_in_checks.clear();
    }

    /// Like [`Session::advance`], for a caller that does not hold the `judging` lock.
    pub(super) async fn lock_and_advance(&self) -> bool {
        let _guard = self.lock_judging().await;
        self.advance().await
    }

    /// Ends the current task if all its checks pass, and returns whether it did. The caller must hold the `judging`
    /// lock: otherwise two callers could end the same task twice.
    async fn advance(&self) -> bool {
        let run = &self.inner.run;
        let index = self.task_index();
        let is_over = self.has_task_ended();
        let is_restoring = self.inner.state.lock().is_restoring;
        // Saved work can be between two tasks, also if it had another pace or the lab had no next task.
        if is_over && !is_restoring {
            return self.move_on_from(index).await;
        }
        if is_restoring || !self.mode().shows_results() {
            return false;
        }
        if let Some(in_place) = &self.inner.in_place {
            in_place.wake.notify_one();
            return false;
        }
        run.trials.note_actions(Some(self.snapshot_changes()), run.now());
        let task = &self.lab().tasks[index];
        let has_open_question = task.answer_checks().any(|question| run.answered(&question.id).is_none());
        if has_open_question || task.is_in_progress(run) || task.stays_open() {
            return false;
        }
        let Some(judgements) = self.judge_until_failure(task).await else { return false };
        if !self.known_lapses().is_empty() {
            return false;
        }
        let outlook = self.outlook_from(judgements).await;
        if outlook.judged.iter().any(|judged| !judged.passed) {
            run.notify();
            return false;
        }
        self.end_task(index, outlook, true).await;
        self.move_on_from(index).await;
        true
    }

    /// Evaluates the checks of a task, and returns their judgements in order. Returns `None` as soon as one fails. If that
    /// one is a question, the answer may cost a try.
    async fn judge_until_failure(&self, task: &Task) -> Option<Vec<Judgement>> {
        let watches = self.inner.state.lock().watches.clone();
        // Trials are expensive, so they come last.
        let mut checks: Vec<(usize, &Check)> = task.checks.iter().enumerate().collect();
        checks.sort_by_key(|(_, check)| check.has_trial());
        let mut judgements = BTreeMap::new();
        for (position, check) in checks {
            let judgement = judge_once(&self.inner.run, check, &watches).await;
            if !judgement.passed {
                if check.answer.is_some() {
                    self.count_tries_that_block(task).await;
                }
                return None;
            }
            judgements.insert(position, judgement);
        }
        Some(judgements.into_values().collect())
    }

    /// Stores the results of a task. `done` says that its checks had passed by its end.
    pub(super) async fn end_task(&self, index: usize, outlook: Outlook, done: bool) {
        let task = &self.lab().tasks[index];
        let mut checks = verdicts(task, outlook.judged, Audience::Student);
        // Keep only what a snapshot stores, so that a resumed lab has the same results.
        checks.iter_mut().for_each(|check| check.observed = Text::default());
        self.count_tries(task, &checks);
        self.inner.run.note_verdicts(index, &task.id, &checks);
        let answered = self.answered(task).await;
        {
            let mut state = self.inner.state.lock();
            state.answered.extend(answered);
            state.effort.note_wrong_answers(task, &checks, &self.inner.run.answers());
            state.done.insert(index, checks);
            state.watches.clear();
        }
        self.note_points(index, &[]);
        self.inner.recorder.end_task(outlook.moment, done, outlook.steps);
        self.inner.run.notify();
    }

    /// Skips ahead until the current task has had all its faults, on which the next task may build.
    pub(super) async fn complete_schedule(&self) {
        let run = &self.inner.run;
        if self.task().is_in_progress(run) {
            run.cluster.world().clock().run_accelerated(self.task().await_schedule(run)).await;
        }
    }

    /// Reports the points that the work would get if the current task ended now. The task stays open.
    pub fn check_at_rest(&self) -> BoxFuture<'_, Report> {
        Box::pin(async move {
            let _guard = self.lock_judging().await;
            let index = self.task_index();
            let ended = self.inner.state.lock().done.get(&index).cloned();
            let checks = match ended {
                Some(checks) => checks,
                None => verdicts(self.task(), self.outlook().await.judged, Audience::Student),
            };
            self.report(index, checks)
        })
    }

    /// Begins the next task. If the current one is unfinished, it gets the points that it has at rest.
    pub fn next(&self) -> BoxFuture<'_, Result<Report, Text>> {
        Box::pin(async move {
            let asked_in = self.task_index();
            if !self.is_simulated() {
                self.conclude(Trials::Skip).await.map_err(|failure| failure.message)?;
            }
            {
                let _judge_waits = self.exclude_observation().await;
                let _guard = self.lock_judging().await;
                let has_concluded = !self.is_simulated() && self.task_index() != asked_in;
                let has_advanced = has_concluded || self.advance().await;
                let has_opened = self.open_if_waiting().await;
                if !has_opened && !has_advanced {
                    self.skip_task().await?;
                }
            }
            Ok(self.check().await)
        })
    }

    /// Ends an unfinished task, and begins the next one. The caller must hold the `judging` lock.
    async fn skip_task(&self) -> Result<(), Text> {
        let index = self.task_index();
        if index + 1 == self.lab().tasks.len() {
            return Err(text!("this is the last task"));
        }
        let outlook = self.unless_cluster_fails(self.outlook()).await.map_err(|failure| failure.message)?;
        self.inner.recorder.note_command(outlook.moment.at, Command::pacing("labkit next"));
        self.complete_schedule().await;
        self.end_task(index, outlook, false).await;
        self.move_on_to(index + 1).await;
        Ok(())
    }

    /// Reports the current results, without a timeline. This does not affect the score, because the lab is evaluated in the
    /// background.
    pub fn check(&self) -> BoxFuture<'_, Report> {
        Box::pin(async move {
            let _guard = self.lock_judging().await;
            while self.advance().await {}
            let index = self.task_index();
            let done = self.inner.state.lock().done.get(&index).cloned();
            if let Some(checks) = done {
                return self.report(index, checks);
            }
            let task = &self.lab().tasks[index];
            let mut present = self.judge_present().await;
            // The last check has passed only just now.
            if self.awaits_judge(&present) {
                present = self.outlook_from(present).await.judged;
            }
            let mut checks = verdicts(task, present, Audience::Student);
            self.count_tries(task, &checks);
            self.keep_passed_answers(&checks).await;
            self.note_points(index, &checks);
            for (check, report) in task.checks.iter().zip(&mut checks) {
                report.verdict = self.live_verdict(task, check, report);
            }
            self.note_shown_results(task, &checks);
            self.report(index, checks)
        })
    }

    /// Remembers the results that the student sees, on which the next hint depends.
    fn note_shown_results(&self, task: &Task, checks: &[CheckReport]) {
        let failed = checks.iter().filter(|check| check.verdict == Verdict::Failed);
        let passed = checks.iter().filter(|check| check.verdict.is_good());
        let mut state = self.inner.state.lock();
        state.failed = failed.map(|check| check.id.clone()).collect();
        state.passed = passed.map(|check| check.id.clone()).collect();
        state.effort.note_wrong_answers(task, checks, &self.inner.run.answers());
    }

    /// Adjusts a verdict to a task that has not ended: a failure may be "not yet", and a pass only "so far".
    fn live_verdict(&self, task: &Task, check: &Check, report: &CheckReport) -> Verdict {
        let run = &self.inner.run;
        let is_question = check.answer.is_some();
        let is_answered = check.answer.as_ref().is_some_and(|answer| run.answered(&answer.id).is_some());
        let has_cost_a_try = check.answer.as_ref().is_some_and(|answer| {
            let wrong = self.wrong_answers(&answer.id);
            let is_used_up = answer.tries.is_some_and(|tries| wrong >= tries);
            is_used_up || (answer.is_limited() && is_answered && report.error.is_none())
        });
        match (check.timing(), report.verdict) {
            (_, Verdict::Failed) if has_cost_a_try => Verdict::Failed,
            // The check could not be evaluated, for example because the API server is down. This is not the student's
            // mistake.
            (Timing::AtTheEnd, Verdict::Failed) if report.error.is_some() => Verdict::NotYet,
            (Timing::Always(_) | Timing::Never(_) | Timing::Throughout, Verdict::Passed) => Verdict::SoFar,
            (Timing::Eventually(_) | Timing::Sometime, Verdict::Failed) => Verdict::NotYet,
            (Timing::AtTheEnd, Verdict::Failed) if is_question && !is_answered => Verdict::NotYet,
            // The check may depend on a fault or on time that has yet to pass.
            (Timing::AtTheEnd, Verdict::Failed) if !is_question && task.is_in_progress(run) => {
                Verdict::NotYet
            }
            (_, verdict) => verdict,
        }
    }

    /// Creates a report with the given results for the current task.
    fn report(&self, index: usize, present: Vec<CheckReport>) -> Report {
        let mut report = empty(self.lab(), self.inner.seed, "live");
        {
            let state = self.inner.state.lock();
            for (number, task) in report.tasks.iter_mut().enumerate() {
                task.checks = if number == index {
                    present.clone()
                } else if let Some(checks) = state.done.get(&number) {
                    checks.clone()
                } else {
                    task.checks.drain(..).map(not_started).collect()
                };
            }
            report.bugs.extend(state.setup_errors.iter().cloned());
        }
        complete_report(&self.inner.run, &mut report, json!(self.inner.variants));
        report
    }
}

fn not_started(check: CheckReport) -> CheckReport {
    let finding = Finding::not_evaluated(text!("this task has not started"));
    CheckReport { verdict: Verdict::NotYet, finding, ..check }
}
