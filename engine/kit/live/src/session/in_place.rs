//! A live lab on a student's own real cluster. Nothing is recorded, and there is no second world in which the judge could
//! look ahead. So when a task seems done, the judge watches the cluster itself, in real time, while requests go on.
//!
//! Invariants: a trial changes the student's cluster, so it runs only on request. No task ends on verdicts that were found
//! while the cluster failed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use labkit_checks::{
    Check, Judgement, LIVE_READ_INTERVAL, Task, Watches, begin_checks, judge_in_place, judge_now, judge_once,
};
use labkit_course::LabFolder;
use labkit_replay::run_setup;
use labkit_reports::finding::Finding;
use labkit_reports::report::{CheckReport, ClusterReport};
use labkit_run::CheckResult;
use labkit_run::state::{Run, RunSettings};
use labkit_screen::Failure;
use labkit_text::{Text, text};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::look_ahead::Outlook;
use super::{Inner, Session};
use crate::own_cluster::OwnCluster;

/// The time between two looks at whether the cluster has changed.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

const NAMESPACES: &str = "/registry/namespaces/";

pub(super) struct InPlace {
    cluster: Arc<dyn OwnCluster>,
    /// The namespaces that were there before the lab, apart from `default`.
    pub foreign_namespaces: BTreeSet<String>,
    /// Asks for an evaluation although no object has changed, as for a file in a container.
    pub wake: Notify,
    /// Held while the judge watches the cluster, or runs trials.
    observing: tokio::sync::Mutex<()>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    observation: Option<Observation>,
    rejection: Option<Rejection>,
    last_answer: ClusterAnswer,
}

/// A moment at which the cluster has answered.
#[derive(Default)]
struct ClusterAnswer {
    at: Duration,
    /// The number of its failures until then.
    failures: u64,
}

/// The judge at work.
struct Observation {
    began: Duration,
    trials: Trials,
    /// The verdicts at its start. Requests get these, because a second evaluation of a check that runs a command could
    /// disturb the judge's.
    present: Vec<Judgement>,
}

/// The last result of the judge, which has not ended its task.
struct Rejection {
    task: usize,
    /// By the position of the check.
    failures: BTreeMap<usize, Judgement>,
    /// The cluster's fingerprint afterwards.
    fingerprint: u64,
}

/// Whether the judge may change the student's cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trials {
    Run,
    Skip,
}

impl std::fmt::Debug for InPlace {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("InPlace").field("cluster", &self.cluster.report()).finish_non_exhaustive()
    }
}

impl InPlace {
    fn new(cluster: Arc<dyn OwnCluster>) -> InPlace {
        let namespaces = cluster.cluster().stored(NAMESPACES).into_iter().flatten();
        let names =
            namespaces.map(|stored| String::from_utf8_lossy(&stored.key[NAMESPACES.len()..]).into_owned());
        InPlace {
            cluster,
            foreign_namespaces: names.filter(|name| name != "default").collect(),
            wake: Notify::new(),
            observing: Default::default(),
            state: Mutex::default(),
        }
    }
}

impl Session {
    /// Runs the setup of a portable lab on a real cluster, and begins the first task.
    pub async fn start_in_place(
        lab: &LabFolder,
        cluster: Arc<dyn OwnCluster>,
        seed: u64,
    ) -> Result<Session, Failure> {
        let run = Run::on(cluster.cluster(), RunSettings::LIVE);
        let mut inner = Inner { in_place: Some(InPlace::new(cluster)), ..Inner::new(lab, run, seed) };
        let checks = inner.lab.tasks.iter_mut().flat_map(|task| &mut task.checks);
        checks.for_each(Check::shorten_default_windows);
        let session = Session { inner: Arc::new(inner) };
        let mut errors = Vec::new();
        session.unless_cluster_fails(run_setup(&session.inner.run, session.lab(), &mut errors)).await?;
        if let Some(error) = errors.first() {
            let message = text!("the lab cannot be set up in this cluster: {error}");
            return Err(Failure::failed(message).next(text!(
                "delete any objects from an earlier attempt, or start the lab without --cluster to use the simulation"
            )));
        }
        session.begin(0, None);
        session.inner.run.component().spawn(session.clone().follow_cluster());
        Ok(session)
    }

    /// Returns `None` in the simulation.
    pub fn real_cluster(&self) -> Option<ClusterReport> {
        self.inner.in_place.as_ref().map(|in_place| in_place.cluster.report())
    }

    pub fn is_simulated(&self) -> bool {
        self.inner.in_place.is_none()
    }

    /// Does work that reads the cluster. Its result is dropped if a real cluster has failed meanwhile.
    pub(crate) async fn unless_cluster_fails<T>(&self, work: impl Future<Output = T>) -> Result<T, Failure> {
        let Some(in_place) = &self.inner.in_place else { return Ok(work.await) };
        let failures = in_place.cluster.confirm().await?;
        let answer = ClusterAnswer { at: self.inner.run.now(), failures };
        let previous = std::mem::replace(&mut in_place.state.lock().last_answer, answer);
        if failures > previous.failures {
            self.forgive_violations_since(previous.at);
        }
        let result = work.await;
        in_place.cluster.failure_after(failures).map_or(Ok(result), Err)
    }

    /// Restarts the watches that an outage or a trial has made fail.
    fn forgive_violations_since(&self, since: Duration) {
        let mut violated = self.watches();
        violated.retain(|_, watch| {
            watch.final_verdict().is_some_and(|judged| !judged.passed && judged.at >= since)
        });
        if !violated.is_empty() {
            let mut restarted =
                begin_checks(&self.inner.run, &self.task().without_trials(), LIVE_READ_INTERVAL);
            restarted.retain(|id, _| violated.contains_key(id));
            self.inner.state.lock().watches.extend(restarted);
        }
    }

    fn watches(&self) -> Watches {
        self.inner.state.lock().watches.clone()
    }

    fn in_place(&self) -> &InPlace {
        self.inner.in_place.as_ref().expect("the lab runs on a real cluster")
    }

    /// Whether the judge has already rejected this state of the cluster.
    fn is_rejected(&self, fingerprint: u64) -> bool {
        let state = self.in_place().state.lock();
        let Some(rejection) = &state.rejection else { return false };
        rejection.task == self.task_index() && rejection.fingerprint == fingerprint
    }

    /// Calls the judge after each change, until the last task is done.
    async fn follow_cluster(self) {
        let cluster = &self.inner.run.cluster;
        while !self.is_complete() {
            let fingerprint = cluster.fingerprint();
            if !self.is_rejected(fingerprint) {
                // The student's next request reports the failure, and the judge starts over when the cluster is back.
                let _ = self.conclude(Trials::Skip).await;
            }
            let changed = async {
                while cluster.fingerprint() == fingerprint {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            };
            tokio::time::sleep(POLL_INTERVAL).await;
            tokio::select! {
                biased;
                () = changed => {}
                () = self.in_place().wake.notified() => {}
            }
        }
    }

    /// Ends the current task if it seems done and the judge agrees. If the judge is at work already, this only waits for it.
    /// Returns whether the judge has given a result.
    pub(crate) async fn conclude(&self, trials: Trials) -> Result<bool, Failure> {
        let session = self.clone();
        // A task of its own completes a trial even if the request is cancelled.
        let concluded = self.inner.run.component().spawn(async move {
            let was_observing = session.observation().is_some();
            let _guard = session.in_place().observing.lock().await;
            if was_observing { Ok(true) } else { session.observe(trials).await }
        });
        concluded.await.map_err(|error| Failure::bug(error.to_string()))?
    }

    /// Watches the cluster if the task seems done, and ends the task if that state lasts. Returns whether it has
    /// watched.
    async fn observe(&self, trials: Trials) -> Result<bool, Failure> {
        let run = &self.inner.run;
        let guard = self.lock_judging().await;
        let index = self.task_index();
        let task = &self.lab().tasks[index];
        let has_trials = task.checks.iter().any(Check::has_trial);
        if self.has_task_ended() || (has_trials && trials == Trials::Skip) {
            return Ok(false);
        }
        let answers = run.answers();
        let Some(present) = self.unless_cluster_fails(self.verdicts_if_done(task)).await? else {
            return Ok(false);
        };
        let began = run.now();
        let trials = if has_trials { Trials::Run } else { Trials::Skip };
        self.in_place().state.lock().observation = Some(Observation { began, trials, present });
        drop(guard);
        let judged =
            self.unless_cluster_fails(async { judge_in_place(run, task, &self.watches()).await }).await;
        let _guard = self.lock_judging().await;
        self.in_place().state.lock().observation = None;
        if has_trials {
            self.forgive_violations_since(began);
        }
        let judged = judged?;
        // The verdicts are about an answer that the student has replaced meanwhile.
        if run.answers() != answers {
            return Ok(true);
        }
        if judged.iter().all(|judged| judged.passed) {
            self.end_task(index, Outlook { judged, moment: self.moment(), steps: 0 }, true).await;
            self.move_on_from(index).await;
            return Ok(true);
        }
        self.note_rejection(index, judged);
        Ok(true)
    }

    /// Remembers the checks that the judge has failed, so that the same state of the cluster is not judged again.
    fn note_rejection(&self, task_index: usize, judgements: Vec<Judgement>) {
        let checks = &self.lab().tasks[task_index].checks;
        let mut failures = BTreeMap::new();
        for (position, judgement) in judgements.into_iter().enumerate() {
            // A trial that was skipped has no finding.
            let is_skipped = checks[position].has_trial() && judgement.result.finding.is_empty();
            if !judgement.passed && !is_skipped {
                failures.insert(position, judgement);
            }
        }
        let fingerprint = self.inner.run.cluster.fingerprint();
        self.in_place().state.lock().rejection = Some(Rejection { task: task_index, failures, fingerprint });
        self.inner.run.notify();
    }

    /// Returns the verdicts of this moment if all checks pass, apart from their trials.
    async fn verdicts_if_done(&self, task: &Task) -> Option<Vec<Judgement>> {
        let watches = self.watches();
        let mut present = Vec::new();
        for check in &task.without_trials().checks {
            let judged = judge_once(&self.inner.run, check, &watches).await;
            if !judged.passed {
                return None;
            }
            present.push(judged);
        }
        Some(present)
    }

    /// Waits for the judge of a real cluster, and keeps it from beginning again.
    pub(super) async fn exclude_observation(&self) -> Option<tokio::sync::MutexGuard<'_, ()>> {
        Some(self.inner.in_place.as_ref()?.observing.lock().await)
    }

    /// For how long the judge has been at work, and whether it runs trials.
    pub(crate) fn observation(&self) -> Option<(Duration, Trials)> {
        let state = self.inner.in_place.as_ref()?.state.lock();
        let observation = state.observation.as_ref()?;
        Some((self.inner.run.now() - observation.began, observation.trials))
    }

    /// Evaluates the current task at this moment, and adds what only the judge can find. The caller must hold the `judging`
    /// lock.
    pub(super) async fn judge_present_in_place(&self) -> Vec<Judgement> {
        let task = self.task();
        let observed =
            self.in_place().state.lock().observation.as_ref().map(|observation| observation.present.clone());
        let mut present = match observed {
            Some(present) => present,
            None => judge_now(&self.inner.run, &task.without_trials(), &self.watches()).await,
        };
        let state = self.in_place().state.lock();
        let rejection = state
            .rejection
            .as_ref()
            .filter(|rejection| rejection.task == self.task_index() && state.observation.is_none());
        for (position, (check, judged)) in task.checks.iter().zip(&mut present).enumerate() {
            match rejection.and_then(|rejection| rejection.failures.get(&position)) {
                Some(failure) if judged.passed => *judged = failure.clone(),
                // The trial itself may have changed the state.
                Some(failure) if check.has_trial() => {
                    let found = failure.result.finding.summary();
                    judged.result.finding.notes.push(text!("The last result of labkit check: {found}"));
                }
                None if judged.passed && check.has_trial() => {
                    judged.passed = false;
                    judged.result = CheckResult::one(false, Finding::of_note(untried()));
                }
                _ => {}
            }
        }
        present
    }

    /// Says what the current task waits for, if these results leave the student nothing to repair.
    pub(crate) fn pending(&self, checks: &[CheckReport]) -> Option<Text> {
        if self.is_simulated() || self.has_task_ended() {
            return None;
        }
        let seconds = self.inner.run.cluster.times().rest_period.as_secs();
        match self.observation() {
            Some((_, Trials::Run)) => Some(text!(
                "labkit is checking whether this state lasts, and then runs the trials in your cluster."
            )),
            _ if checks.iter().all(|check| check.verdict.is_good()) => Some(text!(
                "All checks pass. The task is done when this state has lasted for {seconds} seconds."
            )),
            _ => None,
        }
    }
}

/// The finding of a check whose trial has not run.
pub(crate) fn untried() -> Text {
    text!(
        "This needs a trial, which changes your cluster. labkit check runs it once everything else in the task passes."
    )
}
