//! Predicts the final verdicts of the current task. Grading lets the cluster come to rest before it evaluates the
//! checks, so a check that passes now may still fail. The judge finds that out in a second world, which runs ahead of
//! the lab. Such a failure is called a lapse, and is remembered until the student's next step.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use labkit_checks::{Judgement, judge_now};
use labkit_replay::{EndOfTask, GradeOptions, JudgedTask, Script, look_ahead, needs_look_ahead};
use labkit_run::rest::REST_WAIT_MAX;
use labkit_run::state::Moment;
use labkit_text::text;

use super::Session;

/// The verdicts of a task if it ends at one moment.
#[derive(Debug, Clone)]
pub(super) struct Outlook {
    pub judged: Vec<Judgement>,
    pub moment: Moment,
    /// The number of steps that were recorded by then.
    pub steps: usize,
}

/// The checks that have passed for a moment, and fail at rest. That stays true until the student changes something.
#[derive(Debug)]
pub(super) struct Lapses {
    /// By the position of the check.
    failures: Vec<Option<Judgement>>,
    steps: usize,
    /// The time at which the first of these lapses was found.
    first_at: Duration,
    /// The judge has looked only this far ahead. The periods double, so that a lab that is left open takes few
    /// replays.
    valid_until: Duration,
}

impl Session {
    /// Evaluates the current task at this moment. A state that does not last fails. The caller must hold the `judging` lock.
    pub(super) async fn judge_present(&self) -> Vec<Judgement> {
        if !self.is_simulated() {
            return self.judge_present_in_place().await;
        }
        let watches = self.inner.state.lock().watches.clone();
        let mut present = judge_now(&self.inner.run, self.task(), &watches).await;
        if !self.awaits_judge(&present) {
            self.judge_new_states(&present).await;
        }
        for (judged, lapse) in present.iter_mut().zip(self.known_lapses()) {
            if let Some(lapse) = lapse
                && judged.passed
            {
                *judged = lapse;
            }
        }
        present
    }

    /// In an unfinished task, asks the judge about the states that have begun to earn points. Those that last are not judged
    /// again until they have failed.
    async fn judge_new_states(&self, present: &[Judgement]) {
        let run = &self.inner.run;
        let mut scoring_checks = BTreeSet::new();
        for (position, (check, judged)) in self.task().checks.iter().zip(present).enumerate() {
            if judged.passed && check.points > 0 && check.must_last() {
                scoring_checks.insert(position);
            }
        }
        let lapses = self.known_lapses();
        let has_new_state = {
            let mut state = self.inner.state.lock();
            state.lasting.retain(|position| scoring_checks.contains(position));
            let has_lapsed = |position: usize| matches!(lapses.get(position), Some(Some(_)));
            scoring_checks.difference(&state.lasting).any(|position| !has_lapsed(*position))
        };
        let is_paused = self.cluster().world().clock().is_frozen();
        if !has_new_state || is_paused || self.task().is_in_progress(run) {
            return;
        }
        // Without the wait for the other checks, a copy of the cluster is usually enough.
        let mut asked = present.to_vec();
        for (position, judged) in asked.iter_mut().enumerate() {
            judged.is_final |= !scoring_checks.contains(&position);
        }
        let judged = self.outlook_from(asked).await.judged;
        self.inner.state.lock().lasting =
            scoring_checks.into_iter().filter(|position| judged[*position].passed).collect();
    }

    /// Whether the current task seems done, and only the judge can tell.
    pub(super) fn awaits_judge(&self, present: &[Judgement]) -> bool {
        let run = &self.inner.run;
        let can_end = !self.task().is_in_progress(run) && !self.task().stays_open();
        let seems_done = can_end && present.iter().all(|judged| judged.passed);
        seems_done && self.is_simulated() && needs_look_ahead(run, self.task(), present)
    }

    /// For each check, its failure at rest. Empty if none is known.
    pub(super) fn known_lapses(&self) -> Vec<Option<Judgement>> {
        let steps = self.inner.recorder.step_count();
        match &self.inner.state.lock().lapses {
            Some(lapses) if lapses.steps == steps && self.inner.run.now() < lapses.valid_until => {
                lapses.failures.clone()
            }
            _ => Vec::new(),
        }
    }

    /// Judges the current task as grading would if it ended now. The caller must hold the `judging` lock.
    pub(super) async fn outlook(&self) -> Outlook {
        if !self.is_simulated() {
            return Outlook { judged: self.judge_present_in_place().await, moment: self.moment(), steps: 0 };
        }
        let run = &self.inner.run;
        run.trials.note_actions(None, run.now());
        let watches = self.inner.state.lock().watches.clone();
        self.outlook_from(judge_now(run, self.task(), &watches).await).await
    }

    /// Like [`Session::outlook`], for a caller that has the verdicts of this moment. The lab's time and the student's
    /// requests wait for the judge.
    pub(super) async fn outlook_from(&self, present: Vec<Judgement>) -> Outlook {
        if present.is_empty() || !needs_look_ahead(&self.inner.run, self.task(), &present) {
            return Outlook {
                judged: present,
                moment: self.moment(),
                steps: self.inner.recorder.step_count(),
            };
        }
        let _commands_wait = self.inner.setting_up.lock().await;
        let clock = self.cluster().world().clock();
        // A fast-forward already waits for other worlds.
        if clock.is_forwarding() {
            self.ask_judge(present).await
        } else {
            clock.run_accelerated(self.ask_judge(present)).await
        }
    }

    async fn ask_judge(&self, present: Vec<Judgement>) -> Outlook {
        // The recorder may not have seen the last response yet.
        self.cluster().world().settle().await;
        let moment = self.moment();
        let steps = self.inner.recorder.step_count();
        let judged = match look_ahead(&self.inner.run, self.end_of_task(present.clone())).await {
            Some(judged) => judged,
            None => {
                self.warn(text!("labkit could not check whether this state lasts, so grading may give other points. This is a bug in labkit"));
                present.clone()
            }
        };
        let outlook = Outlook { judged, moment, steps };
        self.note_lapses(&present, &outlook);
        outlook
    }

    /// Describes the work so far, for the second world.
    fn end_of_task(&self, present: Vec<Judgement>) -> EndOfTask {
        let script = Script {
            lab: self.lab().clone(),
            submission: self.snapshot_without_digest().into_submission(self.lab(), None),
            tasks: self.inner.recorder.recording().work(self.inner.run.now()),
            options: GradeOptions { live_seeds_only: true, ..GradeOptions::default() },
            until: self.inner.run.until,
        };
        let is_fully_recorded = self.omissions().is_empty();
        let state = self.inner.state.lock();
        let judged = |index| JudgedTask {
            checks: state.done.get(&index).cloned().unwrap_or_default(),
            until: Duration::ZERO,
        };
        EndOfTask {
            script: Arc::new(script),
            earlier: (0..state.task).map(judged).collect(),
            present,
            is_fully_recorded,
        }
    }

    /// Remembers the checks that pass now and fail in the outlook.
    fn note_lapses(&self, present: &[Judgement], outlook: &Outlook) {
        let mut failures = Vec::new();
        for (current, at_rest) in present.iter().zip(&outlook.judged) {
            let has_lapsed = current.passed && !at_rest.passed;
            failures.push(has_lapsed.then(|| at_rest.clone()));
        }
        let now = outlook.moment.at;
        let mut state = self.inner.state.lock();
        let earlier = state.lapses.take().filter(|lapses| lapses.steps == outlook.steps);
        if failures.iter().any(Option::is_some) {
            let first_at = earlier.map_or(now, |lapses| lapses.first_at);
            let valid_until = now + REST_WAIT_MAX.max(now - first_at);
            state.lapses = Some(Lapses { failures, steps: outlook.steps, first_at, valid_until });
        }
    }
}
