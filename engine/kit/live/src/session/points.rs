//! Follows the points of a live lab, including those of an unfinished task, so that saved work can claim them. The
//! student gets no verdict from this, so it costs no try.

use std::time::Duration;

use labkit_checks::{Judgement, Task, verdicts};
use labkit_reports::report::CheckReport;
use labkit_run::state::Audience;

use super::Session;

/// Limits of the pause between two evaluations. It grows with the time since the student's last action.
const PAUSE_MIN: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(600);
const IDLE_TIME_PER_PAUSE: u32 = 8;
/// A pause is at least this many times as long as the evaluation before it.
const PAUSE_PER_EVALUATION: u32 = 10;

/// The time after a step in which the cluster may still be carrying it out.
const SETTLING_MS: u64 = 120_000;

#[derive(Debug, Default)]
pub(super) struct PointsLog {
    /// Each new total, with the time at which it was found.
    totals: Vec<(Duration, u32)>,
    /// The count of [`Session::snapshot_changes`] at the start of the last evaluation.
    evaluated: Option<u64>,
}

impl PointsLog {
    fn latest(&self) -> Option<u32> {
        self.totals.last().map(|(_, points)| *points)
    }
}

impl Session {
    /// The points at the last evaluation. `None` before the first one, and in a lab that shows no points.
    pub fn points(&self) -> Option<u32> {
        self.inner.points.borrow().latest()
    }

    /// Waits until [`Session::points`] has another value.
    pub async fn wait_for_other_points(&self, points: Option<u32>) {
        let mut log = self.inner.points.subscribe();
        log.wait_for(|log| log.latest() != points).await.map(drop).expect("the session holds the sender");
    }

    /// Waits until the points reflect the actions so far. A check can take arbitrarily long.
    pub async fn wait_for_points(&self) {
        let changes = Some(self.snapshot_changes());
        let mut log = self.inner.points.subscribe();
        log.wait_for(|log| log.evaluated >= changes).await.map(drop).expect("the session holds the sender");
    }

    pub(super) fn points_at(&self, at: Duration) -> Option<u32> {
        let log = self.inner.points.borrow();
        log.totals.iter().rfind(|(found, _)| *found <= at).map(|(_, points)| *points)
    }

    /// Notes the results of the task with this index, unless a later one has begun.
    pub(super) fn note_points(&self, index: usize, checks: &[CheckReport]) {
        let total: u32 = {
            let state = self.inner.state.lock();
            if state.task != index || !self.mode().shows_results() {
                return;
            }
            let open = if state.done.contains_key(&index) { &[] } else { checks };
            state.done.values().flatten().chain(open).map(|check| check.points).sum()
        };
        if self.points() != Some(total) {
            let now = self.inner.run.now();
            self.inner.points.send_modify(|log| log.totals.push((now, total)));
        }
    }

    /// Evaluates the current task after each action, and more and more rarely while only the cluster changes.
    pub(super) async fn follow_points(self) {
        let run = &self.inner.run;
        let mut last_action_at = run.now();
        loop {
            let actions = self.snapshot_changes();
            let changes = run.change_count();
            let began = run.now();
            self.evaluate_points(actions).await;
            self.inner.points.send_modify(|log| log.evaluated = Some(actions));
            let idle_time = run.now() - last_action_at;
            let evaluation_time = run.now() - began;
            let pause = (idle_time / IDLE_TIME_PER_PAUSE).max(evaluation_time * PAUSE_PER_EVALUATION);
            let pause = pause.clamp(PAUSE_MIN, PAUSE_MAX);
            let changed = async {
                tokio::time::sleep(pause).await;
                run.wait_for_change(changes).await;
            };
            tokio::select! {
                biased;
                () = self.wait_for_snapshot_change(actions) => last_action_at = run.now(),
                () = changed, if !self.has_task_ended() => {}
            }
        }
    }

    /// Updates the points, unless the clock stops first. `actions` is the current count of
    /// [`Session::snapshot_changes`].
    async fn evaluate_points(&self, actions: u64) {
        let clock = self.cluster().world().clock();
        let guard = self.lock_judging().await;
        // While Raft messages are held, only the student's requests may be in flight.
        if self.cluster().holds_messages() {
            return;
        }
        // With a stopped clock, a check may never end, and must not block the student's commands.
        let abandoned = async {
            clock.frozen().await;
            drop(guard);
            self.wait_for_snapshot_change(actions).await;
        };
        tokio::select! {
            biased;
            () = self.judge_quietly() => {}
            () = abandoned => {}
        }
    }

    /// Evaluates the current task and notes its points, without showing a verdict or counting a try.
    async fn judge_quietly(&self) {
        let run = &self.inner.run;
        let index = self.inner.state.lock().task;
        if self.has_task_ended() {
            return self.note_points(index, &[]);
        }
        let task = &self.lab().tasks[index];
        run.trials.note_actions(Some(self.snapshot_changes()), run.now());
        let mut judgements = self.judge_present().await;
        // The judge is about to end the task, or to find that its state does not last.
        if self.awaits_judge(&judgements) {
            return;
        }
        let mut judged = task.checks.iter().zip(&judgements);
        let only_questions_remain = judged.all(|(check, judged)| check.answer.is_some() || judged.passed);
        self.hide_unconfirmed_answers(task, &mut judgements);
        self.note_points(index, &verdicts(task, judgements, Audience::Student));
        if only_questions_remain {
            self.begin_work_ahead_within(index).await;
        }
    }

    /// Fails the answers that the student has no verdict for. The history shows the points, which would tell for free
    /// whether they are correct.
    fn hide_unconfirmed_answers(&self, task: &Task, judgements: &mut [Judgement]) {
        for (check, judgement) in task.checks.iter().zip(judgements) {
            let Some(question) = &check.answer else { continue };
            if self
                .inner
                .run
                .answered(&question.id)
                .is_some_and(|answer| !self.may_confirm(question, &answer))
            {
                judgement.passed = false;
                judgement.result.held = 0;
            }
        }
    }

    /// Whether the current task is open, and has a step that may not have had its whole effect yet.
    pub fn may_gain_points_at_rest(&self) -> bool {
        if !self.is_simulated()
            || !self.mode().shows_results()
            || self.has_task_ended()
            || !self.was_attempted()
        {
            return false;
        }
        let snapshot = self.snapshot_without_digest();
        snapshot.steps.last().is_some_and(|step| snapshot.at_ms.saturating_sub(step.at_ms) < SETTLING_MS)
    }

    /// Notes the points that grading would give if the current task ended now, and returns them, if they exceed the present
    /// ones. The task stays open.
    pub async fn raise_points_at_rest(&self) -> Option<u32> {
        let _guard = self.lock_judging().await;
        if self.has_task_ended() || self.cluster().holds_messages() {
            return None;
        }
        let task = self.task();
        let present = self.judge_present().await;
        let mut judgements = self.outlook_from(present).await.judged;
        self.hide_unconfirmed_answers(task, &mut judgements);
        let checks = verdicts(task, judgements, Audience::Student);
        let ended: u32 = self.inner.state.lock().done.values().flatten().map(|check| check.points).sum();
        let total = ended + checks.iter().map(|check| check.points).sum::<u32>();
        if total <= self.points().unwrap_or(0) {
            return None;
        }
        self.note_points(self.task_index(), &checks);
        Some(total)
    }
}
