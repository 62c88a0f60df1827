//! Saves and restores live labs. A snapshot contains the steps with their times, not the state of the components. To
//! restore it, a new lab repeats the steps in the same order and at the same times, with the clock running as fast as
//! possible. The same random seed gives the same generated names, uids and leaders.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use labkit_sim::RecordId;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::reset::LaterWork;
use super::{AcceptedAnswer, Effort, Session};
use crate::files::exam::ExamAttempt;
use crate::release::Release;
use crate::results::report::CheckReport;
use crate::run::export::{Omission, Recording};
use crate::run::play::{StepProgress, await_deletion, perform};
use crate::run::state::TryLog;
use crate::run::steps::Step;
use crate::run::verbs::RequestTarget;
use crate::syntax::duration::millis;
use crate::text::Text;

/// Maximum length of a break in a restored lab. Otherwise a lab that was left open overnight would take minutes to resume.
pub(super) const BREAK_MAX: Duration = Duration::from_secs(3600);

/// All steps and results of a live lab.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    made_with: Option<Release>,
    pub lab: String,
    /// Hash of the lab's files. If they have changed, the snapshot must be [adapted](Snapshot::adapt_to).
    pub digest: u64,
    /// The lab's [version](crate::LabFolder::version). Snapshots of older versions do not have it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) lab_version: String,
    /// Seed of the variants.
    pub seed: u64,
    /// Random seed of the run. Snapshots of older versions do not have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chance: Option<u64>,
    /// Outcomes that depended on timing, such as the winners of elections.
    #[serde(default)]
    pub(super) winners: BTreeMap<String, String>,
    /// Time since the start of the first task.
    pub at_ms: u64,
    /// Start time of each task.
    pub(super) tasks: Vec<u64>,
    /// The ids of the lab's tasks. Snapshots of older versions do not have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) task_ids: Vec<String>,
    /// Start time of each setup, by the index of its task.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) setups: BTreeMap<usize, u64>,
    /// End of each task. Snapshots of older versions do not have it; there, each task ended when the next one began.
    #[serde(default)]
    pub(super) ends: Vec<Option<RecordedEnd>>,
    pub(super) steps: Vec<RecordedStep>,
    pub(super) answers: BTreeMap<String, Value>,
    /// Results of finished tasks.
    pub(super) done: BTreeMap<usize, Vec<CheckReport>>,
    pub(super) failed: BTreeSet<String>,
    /// The checks of the current task that passed when they were last evaluated. A class's wall shows the first other one.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) passed: BTreeSet<String>,
    pub(super) hints: Vec<usize>,
    faults: u32,
    #[serde(default)]
    pub(super) answered: BTreeMap<String, AcceptedAnswer>,
    /// The work in tasks that follow a task that was reset, by task.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) later: BTreeMap<usize, LaterWork>,
    #[serde(default)]
    pub(super) effort: Effort,
    /// The verdicts on answers, for the questions that have limits.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) tries: BTreeMap<String, TryLog>,
    /// The attempt, if the lab is an exam.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<ExamAttempt>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) omissions: Vec<Omission>,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct RecordedEnd {
    pub at_ms: u64,
    pub done: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct RecordedStep {
    pub at_ms: u64,
    /// Index of the task, which the time does not determine while the clock is stopped. Snapshots of older versions do
    /// not have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub task: Option<usize>,
    pub step: Step,
    /// Whether an error is expected when the step is repeated.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_fail: bool,
}

/// An event to replay.
enum ReplayEvent {
    /// The current task ends. The value is true if all its checks had passed.
    End(bool),
    Task(usize),
    Step(Box<RecordedStep>),
}

impl Snapshot {
    /// All steps, in order.
    pub fn steps(&self) -> Vec<&Step> {
        self.steps.iter().map(|done| &done.step).collect()
    }
}

impl Session {
    /// Creates a snapshot. `digest` is the hash of the lab's files.
    pub fn snapshot(&self, digest: u64) -> Snapshot {
        let Recording { tasks, steps, order, omissions, .. } = self.inner.recorder.recording();
        let began = tasks.first().map_or(Duration::ZERO, |task| task.began);
        let since = |at: Duration| millis(at.saturating_sub(began));
        let recorded = |((at, mut step), order): ((Duration, Step), (Duration, RecordId))| {
            let task = tasks.iter().rposition(|task| (task.began, task.after) <= order).or(Some(0));
            let may_fail = step.request.as_mut().is_some_and(|request| std::mem::take(&mut request.may_fail));
            RecordedStep { at_ms: since(at), task, step, may_fail }
        };
        let state = self.inner.state.lock();
        Snapshot {
            made_with: Some(Release::current()),
            lab: self.lab().metadata.name.clone(),
            digest,
            lab_version: self.inner.version.clone(),
            seed: self.inner.seed,
            chance: Some(self.cluster().world().seed().0),
            winners: self.cluster().world().winners(),
            at_ms: since(self.inner.run.now()),
            tasks: tasks.iter().map(|task| since(task.began)).collect(),
            task_ids: self.lab().tasks.iter().map(|task| task.id.clone()).collect(),
            setups: (0..)
                .zip(&tasks)
                .filter_map(|(index, task)| Some((index, since(task.setup_began?))))
                .collect(),
            ends: tasks
                .iter()
                .map(|task| task.end.map(|end| RecordedEnd { at_ms: since(end.at), done: end.done }))
                .collect(),
            steps: steps.into_iter().zip(order).map(recorded).collect(),
            answers: self.inner.run.answers(),
            done: state.done.clone(),
            failed: state.failed.clone(),
            passed: state.passed.clone(),
            hints: state.hints.clone(),
            faults: state.faults,
            answered: state.answered.clone(),
            later: state.later.clone(),
            effort: state.effort.clone(),
            tries: self.inner.run.try_logs(),
            exam: self.exam().map(|(attempt, _)| attempt),
            omissions,
        }
        .without_partial_repetition(self.lab())
    }

    /// Replays a snapshot in a new session. Returns the steps that failed.
    pub async fn restore(&self, snapshot: &Snapshot) -> Vec<String> {
        let clock = self.cluster().world().clock().clone();
        self.inner.state.lock().is_restoring = true;
        self.cluster().world().reproduce_winners(snapshot.winners.clone());
        let errors = clock.run_accelerated(self.replay(snapshot)).await;
        // The clients of these sessions are gone.
        self.inner.run.disconnect_pod_sessions();
        snapshot.omissions.iter().for_each(|omission| self.inner.recorder.record_omission(omission.clone()));
        if self.cluster().holds_messages() {
            self.freeze_for_messages().await;
        }
        for (id, value) in &snapshot.answers {
            self.inner.run.answer(id, value.clone());
        }
        for (question, tries) in &snapshot.tries {
            self.inner.run.change_try_log(question, |log| log.merge(tries.clone()));
        }
        for (index, task) in self.lab().tasks.iter().enumerate() {
            self.inner.run.note_verdicts(
                index,
                &task.id,
                snapshot.done.get(&index).map_or(&[], Vec::as_slice),
            );
        }
        {
            let mut state = self.inner.state.lock();
            state.done = snapshot.done.clone();
            state.failed = snapshot.failed.clone();
            state.passed = snapshot.passed.clone();
            state.hints = snapshot.hints.clone();
            state.faults = snapshot.faults;
            state.answered = snapshot.answered.clone();
            state.later = snapshot.later.clone();
            state.effort = snapshot.effort.clone();
            state.is_restoring = false;
        }
        if snapshot.later.contains_key(&0) {
            self.repeat_adapted_work().await;
        } else if !snapshot.later.is_empty() {
            self.repeat_later_work().await;
        }
        self.inner.run.notify();
        errors
    }

    async fn replay(&self, snapshot: &Snapshot) -> Vec<String> {
        let run = &self.inner.run;
        let (began, mut left_out) = (run.task_start().at, Duration::ZERO);
        // Returns the time of the next event, and leaves out the end of a long break before it.
        let mut time_of = |at_ms: u64| {
            let at = began + Duration::from_millis(at_ms).saturating_sub(left_out);
            left_out += at.saturating_sub(run.now() + BREAK_MAX);
            at.min(run.now() + BREAK_MAX)
        };
        let last_task = self.lab().tasks.len();
        let tasks = snapshot.tasks.iter().enumerate().skip(1).take(last_task.saturating_sub(1));
        let tasks = tasks.map(|(index, at_ms)| {
            (*snapshot.setups.get(&index).unwrap_or(at_ms), index, ReplayEvent::Task(index))
        });
        let steps = snapshot.steps.iter().map(|done| {
            (done.at_ms, done.task.unwrap_or(usize::MAX), ReplayEvent::Step(Box::new(done.clone())))
        });
        let ends = (0..snapshot.tasks.len()).filter_map(|index| match snapshot.ends.get(index) {
            Some(end) => end.map(|end| (end.at_ms, index, ReplayEvent::End(end.done))),
            None => snapshot.tasks.get(index + 1).map(|next| (*next, index, ReplayEvent::End(true))),
        });
        // The sort is stable. Events of one task at the same time keep this order: it begins, its steps run, it ends.
        let mut all: Vec<(u64, usize, ReplayEvent)> = tasks.chain(steps).chain(ends).collect();
        all.sort_by_key(|(at_ms, task, _)| (*at_ms, *task));
        let mut errors = Vec::new();
        let mut all = all.into_iter().peekable();
        while let Some((at_ms, _, next)) = all.next() {
            self.sleep_until(time_of(at_ms)).await;
            let following = all.peek().map_or(snapshot.at_ms, |(at_ms, ..)| *at_ms);
            let timeout = Duration::from_millis(following.saturating_sub(at_ms));
            match next {
                ReplayEvent::End(done) => self.inner.recorder.end_task(run.now(), done),
                ReplayEvent::Task(index) => self.set_up_and_begin(index).await,
                ReplayEvent::Step(done) => {
                    if let Err(error) = self.repeat(&done, timeout).await {
                        errors.push(format!("{}: {}", done.step.verb().1.command(), error.en));
                    }
                    if let Some((_, _, ReplayEvent::Step(next))) = all.peek().filter(|_| following == at_ms) {
                        await_deletion(run, &done.step, &next.step).await;
                    }
                }
            }
        }
        self.sleep_until(time_of(snapshot.at_ms)).await;
        errors
    }

    pub(super) async fn sleep_until(&self, at: Duration) {
        let left = at.saturating_sub(self.inner.run.now());
        if !left.is_zero() {
            tokio::time::sleep(left).await;
        }
    }

    /// Repeats a step. The recorder detects sessions and requests to the API server and etcd by itself; other steps are recorded
    /// here.
    pub(super) async fn repeat(&self, done: &RecordedStep, timeout: Duration) -> Result<(), Text> {
        let (run, step) = (&self.inner.run, &done.step);
        let (at, after) = self.moment();
        let target = step.verb().1.request_target();
        match step.fast_forward {
            Some(by) => run.cluster.world().clock().fast_forward(by.0).await,
            None => match perform(run, step, Some(timeout)).await {
                // Commands that failed are recorded, too, and fail again.
                StepProgress::Done(_)
                    if done.may_fail
                        || step.node.is_some()
                        || step.exec.is_some()
                        || step.input.is_some() => {}
                StepProgress::Done(outcome) => drop(outcome.map_err(|failure| failure.error)?),
                StepProgress::Waiting(_) => {}
            },
        }
        if matches!(target, RequestTarget::None | RequestTarget::Node) {
            self.inner.recorder.record_step(at, after, step.clone());
        }
        Ok(())
    }
}
