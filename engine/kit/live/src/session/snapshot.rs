//! The saved state of a live lab. A snapshot contains the steps with their times, not the state of the components.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use labkit_course::{EarlierRun, KeySeed};
use labkit_notation::duration::millis;
use labkit_replay::RecordedAnswer;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::report::{CheckReport, StepOutcome, Verdict};
use labkit_run::state::TryLog;
use labkit_sim::Edition;
use labkit_steps::{Step, TimedStep};
use labkit_work::Release;
use serde::{Deserialize, Serialize, Serializer};
use serde_json::Value;

use super::reset::LaterWork;
use super::{AcceptedAnswer, Effort, Session};
use crate::recording::{Omission, RecordedAnswerTime, Recording};

pub(super) use crate::recording::RecordedStep;

/// All steps and results of a live lab.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self", rename_all = "camelCase")]
pub struct Snapshot {
    pub(super) made_with: Release,
    pub lab: String,
    /// Hash of the lab's files. If they have changed, the snapshot must be [adapted](Snapshot::adapt_to).
    pub digest: u64,
    /// The lab's [version](labkit_course::LabFolder::version). Empty if it is unknown.
    pub(super) lab_version: String,
    /// Seed of the variants.
    pub seed: u64,
    /// Random seed of the run.
    pub chance: u64,
    /// The seed of the cluster's keys. If it is unknown, the lab resumes with the seed that its computer has stored.
    pub(super) key_seed: Option<KeySeed>,
    /// The date at which the run started, and the time until the lab's setup, if they are known.
    pub(super) date: Option<Timestamp>,
    pub(super) boot_ms: Option<u64>,
    /// The edition of the simulation's behaviour.
    pub(super) edition: Edition,
    /// Outcomes that depended on timing, such as the winners of elections.
    pub(super) winners: BTreeMap<String, String>,
    /// Time since the start of the first task.
    pub at_ms: u64,
    /// Start time of each task.
    pub(super) tasks: Vec<u64>,
    /// The ids of the lab's tasks. Empty if they are unknown.
    pub(super) task_ids: Vec<String>,
    /// Start time of each setup, by the index of its task.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) setups: BTreeMap<usize, u64>,
    /// The time from which work has also counted for the next task, by the index of the task before it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) ahead: BTreeMap<usize, u64>,
    /// End of each task.
    pub(super) ends: Vec<Option<RecordedEnd>>,
    pub(super) steps: Vec<RecordedStep>,
    /// The answers of webhooks on the student's computer.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) webhooks: Vec<RecordedAnswer>,
    pub(super) answers: BTreeMap<String, Value>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) answer_times: Vec<RecordedAnswerTime>,
    /// Results of finished tasks.
    pub(super) done: BTreeMap<usize, Vec<CheckReport>>,
    /// The checks of the current task that failed when they were last evaluated.
    pub(super) failed: BTreeSet<String>,
    /// The checks of the current task that passed when they were last evaluated. A class's wall shows the first other one.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) passed: BTreeSet<String>,
    /// Indexes of the hints given for the current task, in order.
    pub(super) hints: Vec<usize>,
    /// The number of fault ids that the session has generated.
    pub(super) faults: u32,
    /// The accepted answers of finished tasks, by question.
    pub(super) answered: BTreeMap<String, AcceptedAnswer>,
    /// The work in tasks that follow a task that was reset, by task.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) later: BTreeMap<usize, LaterWork>,
    /// In an exam, the runs before the student went back.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) earlier_runs: Vec<EarlierRun>,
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

/// The end of a task. `done` says that all its checks had passed.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct RecordedEnd {
    pub at_ms: u64,
    pub done: bool,
}

// With `remote = "Self"`, serde derives inherent functions. This wraps one, and `stored_snapshot` the other.
impl Serialize for Snapshot {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Snapshot::serialize(self, serializer)
    }
}

impl Snapshot {
    /// All steps, in order.
    pub fn steps(&self) -> Vec<&Step> {
        self.steps.iter().map(|recorded| &recorded.step).collect()
    }

    pub fn steps_mut(&mut self) -> impl Iterator<Item = &mut Step> {
        self.steps.iter_mut().map(|recorded| &mut recorded.step)
    }

    /// The verdicts of the finished tasks, by their indexes.
    pub fn final_verdicts(&self) -> BTreeMap<usize, Vec<Verdict>> {
        let verdicts = |checks: &[CheckReport]| checks.iter().map(|check| check.verdict).collect();
        self.done.iter().map(|(index, checks)| (*index, verdicts(checks))).collect()
    }

    /// The steps that were not refused.
    pub fn accepted_steps(&self) -> Vec<TimedStep> {
        let accepted = self.steps.iter().filter(|recorded| recorded.outcome != Some(StepOutcome::Refused));
        accepted.map(|recorded| TimedStep { at_ms: recorded.at_ms, step: recorded.step.clone() }).collect()
    }
}

impl Session {
    /// Creates a snapshot that is only inspected or converted. It cannot be restored until it gets the lab's digest.
    pub fn snapshot_without_digest(&self) -> Snapshot {
        self.snapshot(0)
    }

    /// Creates a snapshot. `digest` is the hash of the lab's files.
    pub fn snapshot(&self, digest: u64) -> Snapshot {
        let Recording { boot, tasks, steps, answer_times, webhooks, omissions, .. } =
            self.inner.recorder.recording();
        let began = tasks.first().map_or(Duration::ZERO, |task| task.began);
        let since = |at: Duration| millis(at.saturating_sub(began));
        let mut setups = BTreeMap::new();
        let mut ahead = BTreeMap::new();
        let mut ends = Vec::new();
        for (index, task) in tasks.iter().enumerate() {
            setups.extend(task.setup_began.map(|at| (index, since(at))));
            ahead.extend(task.ahead.map(|at| (index, since(at))));
            ends.push(task.end.map(|end| RecordedEnd { at_ms: since(end.at), done: end.done }));
        }
        let world = self.cluster().world();
        let state = self.inner.state.lock();
        Snapshot {
            made_with: Release::current(),
            lab: self.lab().metadata.name.clone(),
            digest,
            lab_version: self.inner.version.clone(),
            seed: self.inner.seed,
            chance: world.seed().0,
            key_seed: Some(KeySeed(world.secret())),
            date: Some(world.clock().start_date()),
            boot_ms: boot.map(millis),
            edition: world.edition(),
            winners: world.winners(),
            at_ms: since(self.inner.run.now()),
            tasks: tasks.iter().map(|task| since(task.began)).collect(),
            task_ids: self.lab().tasks.iter().map(|task| task.id.clone()).collect(),
            setups,
            ahead,
            ends,
            steps,
            webhooks: webhooks.answers,
            answers: self.inner.run.answers(),
            answer_times,
            done: state.done.clone(),
            failed: state.failed.clone(),
            passed: state.passed.clone(),
            hints: state.hints.clone(),
            faults: state.faults,
            answered: state.answered.clone(),
            later: state.later.clone(),
            earlier_runs: state.earlier_runs.clone(),
            effort: state.effort.clone(),
            tries: self.inner.run.try_logs(),
            exam: self.exam().map(|(attempt, _)| attempt),
            omissions,
        }
        .without_partial_repetition(self.lab())
    }
}
