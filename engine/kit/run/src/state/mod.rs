//! The state of a running lab: its cluster, faults, loads and answers. Grading and live sessions both use it. Steps and
//! checks import this module, which imports none of them.

mod addresses;
mod cel_results;
mod change_notifier;
mod fault_state;
mod faults;
mod gaps;
mod load;
mod measurements;
mod object_names;
mod pod_sessions;
mod reads;
mod removed_events;
mod step_log;
pub mod store;
mod terminals;
mod trace_folds;
pub mod trials;
mod try_log;
mod variables;
pub mod work;
pub mod workloads;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_api::UserInfo;
use labkit_cluster::client::Client;
use labkit_cluster::{Cluster, CommandOutput, Gaps};
use labkit_notation::objects::ObjectRef;
use labkit_notation::submitted_files::{SubmittedFile, SubmittedFiles};
use labkit_reports::clients::{ETCDCTL, GRADER};
use labkit_reports::report::{CheckReport, Divergence, StepReport};
use labkit_sim::{Component, RecordId};
use labkit_text::{Text, text};
use parking_lot::Mutex;
use serde_json::Value;

use crate::cluster::{Actor, LabCluster};
use cel_results::CelResults;
use change_notifier::ChangeNotifier;
use fault_state::FaultState;
use gaps::GapLog;
use measurements::Measurements;
use object_names::ObjectNames;
use reads::Reads;
use removed_events::RemovedEvents;
use store::Store;
use terminals::Terminals;
use trace_folds::TraceFolds;
use trials::Trials;
use work::Work;

pub use addresses::Addressee;
pub(crate) use load::Load;
pub use pod_sessions::PodSession;
pub use reads::objects_of;
pub use terminals::ScriptedEditor;
pub use trace_folds::FoldKey;
pub use try_log::TryLog;
pub use variables::{Variables, is_portable};

/// The cluster of a running lab, and its history so far.
#[derive(Debug)]
pub struct Run {
    pub cluster: Arc<dyn LabCluster>,
    /// Whether templates in submissions are evaluated. This is only allowed for the course's own submissions.
    pub trusted: bool,
    /// Whether reports may include the correct answers.
    pub reveal_answers: bool,
    /// Deadline for the steps of a submission.
    pub until: Duration,
    audience: Audience,
    pub cel_results: CelResults,
    pub gaps: GapLog,
    pub measurements: Measurements,
    pub object_names: ObjectNames,
    pub store: Store,
    pub trials: Trials,
    /// Is notified when the student uses a live lab, even without a change.
    pub student_activity: tokio::sync::Notify,
    grader: Component,
    changes: ChangeNotifier,
    reads: Reads,
    removed_events: RemovedEvents,
    state: Mutex<State>,
    work: Work,
}

#[derive(Debug, Default)]
struct State {
    task_start: TaskStart,
    /// The last record of the boot.
    booted: RecordId,
    boot_time: Duration,
    /// The records of each task's setup.
    setups: Vec<Range<RecordId>>,
    /// The dates of each setup that has ended. The first one includes all that came before it.
    setup_dates: Vec<RangeInclusive<Timestamp>>,
    /// Components that a step has stopped, and that no step has started again.
    stopped: BTreeSet<String>,
    faults: BTreeMap<String, FaultState>,
    loads: BTreeMap<String, Load>,
    answers: BTreeMap<String, Value>,
    /// By question.
    try_logs: BTreeMap<String, TryLog>,
    /// In the replay of a live lab: the values that it measured for its questions.
    observed: BTreeMap<String, Value>,
    /// In the replay of a live lab: the version of that lab.
    played_version: Option<String>,
    submitted_files: SubmittedFiles,
    /// Why some documents of the submitted manifests have no step.
    unapplied: Vec<Text>,
    /// The checks of finished tasks that have not passed, by `task/check`.
    failed_checks: BTreeMap<String, FailedCheck>,
    /// The records during which Raft messages were held.
    holds: Vec<Range<RecordId>>,
    steps: Vec<StepReport>,
    /// The first step whose outcome was not the recorded one, with the moment of its start.
    divergence: Option<(Moment, Divergence)>,
    terminals: Terminals,
    /// The sessions that `input` steps refer to, by number.
    pod_sessions: BTreeMap<u32, PodSession>,
    /// `None` until a task has begun.
    trace_folds: Option<Arc<TraceFolds>>,
}

#[derive(Debug)]
struct FailedCheck {
    /// Starts at 1.
    task_number: usize,
    title: Text,
}

/// A point in a run. Moments are ordered by their time and, while the clock is stopped, by the trace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    pub at: Duration,
    /// The last trace record before it.
    pub after: RecordId,
}

/// State of the cluster at the start of the current task.
#[derive(Debug, Clone, Default)]
pub struct TaskStart {
    pub at: Duration,
    pub term: u64,
    pub leader: Option<String>,
}

/// Who gets the verdicts of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    Student,
    /// Also sees expressions, commands and advice about the lab.
    Author,
    /// The check whose trial this run is.
    Trial,
}

/// The settings of a [`Run`], whose fields of the same names describe them.
#[derive(Debug, Clone, Copy)]
pub struct RunSettings {
    pub trusted: bool,
    pub reveal_answers: bool,
    pub until: Duration,
    pub audience: Audience,
}

impl RunSettings {
    /// A live lab runs a student's steps, and has no deadline.
    pub const LIVE: RunSettings = RunSettings {
        trusted: false,
        reveal_answers: false,
        until: Duration::MAX,
        audience: Audience::Student,
    };
}

impl Run {
    /// Creates a run on a booted cluster.
    pub fn new(cluster: Cluster, settings: RunSettings) -> Arc<Run> {
        Run::on(Arc::new(cluster), settings)
    }

    /// Like [`Run::new`], on any cluster.
    pub fn on(cluster: Arc<dyn LabCluster>, settings: RunSettings) -> Arc<Run> {
        let RunSettings { trusted, reveal_answers, until, audience } = settings;
        let grader = cluster.world().component(GRADER);
        let changes = ChangeNotifier::start(&grader);
        if cluster.simulation().is_none() {
            changes.follow_writes(&*cluster);
        }
        let state = State {
            booted: cluster.world().trace().last_id(),
            boot_time: cluster.world().clock().elapsed(),
            ..State::default()
        };
        Arc::new(Run {
            trusted,
            reveal_answers,
            until,
            audience,
            ..Run::from_parts(cluster, grader, changes, state)
        })
    }

    /// Creates the run of a trial, whose steps are the author's.
    pub fn of_trial(cluster: Cluster) -> Arc<Run> {
        Run::new(cluster, RunSettings { trusted: true, audience: Audience::Trial, ..RunSettings::LIVE })
    }

    /// Creates the run of a trial in this run's own cluster, because a real cluster has no copies. Until
    /// [`Run::end_trial_in_place`], no write is the student's.
    pub fn begin_trial_in_place(&self) -> Arc<Run> {
        self.work.pause();
        self.store.pause();
        let state = State { answers: self.answers(), ..State::default() };
        let trial = Run::from_parts(self.cluster.clone(), self.grader.clone(), self.changes.clone(), state);
        Arc::new(Run { trusted: true, audience: Audience::Trial, store: self.store.for_trial(), ..trial })
    }

    pub fn end_trial_in_place(&self) {
        self.work.resume();
        self.store.resume();
    }

    fn from_parts(
        cluster: Arc<dyn LabCluster>,
        grader: Component,
        changes: ChangeNotifier,
        state: State,
    ) -> Run {
        Run {
            cluster,
            trusted: false,
            reveal_answers: false,
            until: Duration::MAX,
            audience: Audience::Student,
            cel_results: CelResults::default(),
            gaps: GapLog::default(),
            measurements: Measurements::default(),
            object_names: ObjectNames::default(),
            store: Store::default(),
            trials: Trials::default(),
            student_activity: tokio::sync::Notify::new(),
            grader,
            changes,
            reads: Reads::default(),
            removed_events: RemovedEvents::default(),
            state: Mutex::new(state),
            work: Work::default(),
        }
    }

    /// Returns the simulation, for the verbs that need it.
    ///
    /// # Panics
    /// Panics on a real cluster, which runs only labs whose verbs are all portable.
    pub fn simulation(&self) -> &Cluster {
        self.cluster.simulation().expect("only portable verbs run on a real cluster")
    }

    pub fn audience(&self) -> Audience {
        self.audience
    }

    /// Whether this run is a trial: an experiment of a check, whose steps the lab's author has written.
    pub fn is_trial(&self) -> bool {
        self.audience == Audience::Trial
    }

    /// The component that runs the engine's tasks. They are cancelled when the lab ends.
    pub fn component(&self) -> &Component {
        &self.grader
    }

    /// The time since the cluster was created.
    pub fn now(&self) -> Duration {
        self.cluster.world().clock().elapsed()
    }

    /// Sleeps until a time. If it has come, this does not yield, so that steps of one moment stay together.
    pub async fn sleep_until(&self, at: Duration) {
        let left = at.saturating_sub(self.now());
        if !left.is_zero() {
            tokio::time::sleep(left).await;
        }
    }

    pub fn moment(&self) -> Moment {
        Moment { at: self.now(), after: self.last_message() }
    }

    /// Runs the setup of a task, and notes which records belong to it.
    pub async fn as_setup<T>(&self, setup: impl Future<Output = T>) -> T {
        self.state.lock().setups.push(self.last_message() + 1..RecordId::MAX);
        let is_first = self.state.lock().setup_dates.is_empty();
        let began = if is_first { Timestamp::MIN } else { self.cluster.world().clock().now() };
        self.work.pause();
        let result = Gaps::silent().collect(setup).await;
        let step_count = self.state.lock().steps.len();
        self.work.end_setup(&*self.cluster, step_count);
        let ended = self.cluster.world().clock().now();
        self.state.lock().setup_dates.push(began..=ended);
        self.state.lock().setups.last_mut().expect("it was just added").end = self.last_message() + 1;
        result
    }

    /// Whether a record was written during the setup of a task.
    pub fn is_of_setup(&self, record: RecordId) -> bool {
        self.state.lock().setups.iter().any(|setup| setup.contains(&record))
    }

    /// Whether the setup of a task was running at a date.
    pub fn was_setting_up(&self, task: usize, date: Timestamp) -> bool {
        self.state.lock().setup_dates.get(task).is_some_and(|dates| dates.contains(&date))
    }

    /// The last record of the boot.
    pub fn booted(&self) -> RecordId {
        self.state.lock().booted
    }

    /// The time at which the boot ended.
    pub fn boot_time(&self) -> Duration {
        self.state.lock().boot_time
    }

    /// For each task, the last record before its setup and the last one of its setup.
    pub fn task_setups(&self) -> Vec<(RecordId, RecordId)> {
        self.state.lock().setups.iter().map(|setup| (setup.start - 1, setup.end - 1)).collect()
    }

    /// Records the start of a task.
    pub fn begin_task(&self) {
        let mut began = TaskStart { at: self.now(), ..TaskStart::default() };
        if let Some(etcd) = self.cluster.simulation().map(Cluster::etcd) {
            began.term = etcd.members().iter().map(|member| member.term).max().unwrap_or_default();
            began.leader = etcd.leader();
        }
        self.store.reset(&*self.cluster);
        let mut state = self.state.lock();
        state.task_start = began;
        state.trace_folds = Some(Arc::new(TraceFolds::start(self.cluster.world().trace())));
    }

    /// The last record before the first task, or the last one of the boot if there are no tasks.
    pub fn picture_start(&self) -> RecordId {
        let state = self.state.lock();
        state.setups.first().map_or(state.booted, |setup| setup.end - 1)
    }

    /// The values that checks compute from the messages since the start of the task.
    pub fn trace_folds(&self) -> Arc<TraceFolds> {
        self.state.lock().trace_folds.clone().expect("checks are evaluated within a task")
    }

    /// Keeps the Events that these references may select after the simulation has removed them. A real cluster keeps
    /// them for an hour.
    pub fn keep_events(&self, wanted: Vec<ObjectRef>) {
        if let Some(simulation) = self.cluster.simulation() {
            self.grader.spawn(self.removed_events.clone().collect(simulation.etcd_client(GRADER), wanted));
        }
    }

    /// Number of relevant changes so far.
    pub fn change_count(&self) -> u64 {
        self.changes.count()
    }

    /// Waits until the number of changes exceeds `count`.
    pub async fn wait_for_change(&self, count: u64) {
        self.changes.wait_for_change(count).await;
    }

    /// Like [`Run::wait_for_change`], but ignores the routine of an idle cluster.
    pub async fn wait_for_activity(&self, count: u64) {
        self.changes.wait_for_activity(count).await;
    }

    /// Reports a change that causes no message in the trace.
    pub fn notify(&self) {
        self.changes.notify();
    }

    pub fn task_start(&self) -> TaskStart {
        self.state.lock().task_start.clone()
    }

    /// The date on the cluster's clock at which the task began.
    pub fn task_start_date(&self) -> jiff::Timestamp {
        self.cluster.world().clock().date_at(self.task_start().at)
    }

    /// API client for steps. It appears as `kubectl` in the trace.
    pub fn kubectl(&self) -> Result<Client, Text> {
        self.cluster.client_of(self.actor()).ok_or_else(no_api_server)
    }

    /// Runs the built-in kubectl for a step, with its arguments and its standard input.
    pub async fn run_kubectl(&self, command: (Vec<String>, &[u8]), user: Option<UserInfo>) -> CommandOutput {
        self.cluster.kubectl_of(self.actor(), &self.grader, command, user).await
    }

    fn actor(&self) -> Actor {
        if self.work.is_students_turn() { Actor::Student } else { Actor::Lab }
    }

    /// etcd client for steps. Like the student's `etcdctl`, it has a certificate for the user `root`.
    pub fn etcdctl(&self) -> labkit_cluster::etcd::Client {
        self.simulation().etcd_client(ETCDCTL).with_common_name("root")
    }

    /// Whether the simulation holds its Raft messages.
    pub fn holds_messages(&self) -> bool {
        self.cluster.simulation().is_some_and(Cluster::holds_messages)
    }

    /// API client for checks.
    pub fn grader(&self) -> Result<Client, Text> {
        self.cluster.grader().ok_or_else(no_api_server)
    }

    /// Records the student's answer to a question.
    pub fn answer(&self, id: &str, value: Value) {
        let previous = self.state.lock().answers.insert(id.to_owned(), value.clone());
        if previous.is_some_and(|previous| previous != value) {
            self.measurements.forget_answer(id);
        }
        self.changes.notify();
    }

    /// Returns the student's answer to a question.
    pub fn answered(&self, id: &str) -> Option<Value> {
        self.state.lock().answers.get(id).cloned()
    }

    /// Sets the values that the live run reported.
    pub fn observe(&self, observed: BTreeMap<String, Value>, played_version: Option<String>) {
        let mut state = self.state.lock();
        state.observed = observed;
        state.played_version = played_version;
    }

    pub fn set_submitted_files(&self, files: SubmittedFiles) {
        self.state.lock().submitted_files = files;
    }

    pub fn set_unapplied(&self, reasons: Vec<Text>) {
        self.state.lock().unapplied = reasons;
    }

    pub fn unapplied(&self) -> Vec<Text> {
        self.state.lock().unapplied.clone()
    }

    /// Returns `None` if the work has not come with files, as in a live lab.
    pub fn submitted_file(&self, path: &str) -> Option<SubmittedFile> {
        self.state.lock().submitted_files.get(path).cloned()
    }

    /// Whether this run replays a live lab with its random seed and times.
    pub fn is_replay(&self) -> bool {
        self.state.lock().played_version.is_some()
    }

    /// The version of the lab on which the replayed work was done.
    pub fn played_version(&self) -> Option<String> {
        self.state.lock().played_version.clone()
    }

    /// Notes the verdicts of a finished task, on which later checks may depend.
    pub fn note_verdicts(&self, index: usize, task: &str, checks: &[CheckReport]) {
        let failed_checks = &mut self.state.lock().failed_checks;
        for check in checks.iter().filter(|check| !check.verdict.is_good()) {
            let failure = FailedCheck { task_number: index + 1, title: check.title.clone() };
            failed_checks.insert(format!("{task}/{}", check.id), failure);
        }
    }

    /// Returns the task's number and the title, if `task/check` has not passed.
    pub fn failed_earlier(&self, name: &str) -> Option<(usize, Text)> {
        let state = self.state.lock();
        let failure = state.failed_checks.get(name)?;
        Some((failure.task_number, failure.title.clone()))
    }

    /// Returns the value that the live lab measured for a question, if this run replays one.
    pub fn observed(&self, id: &str) -> Option<Value> {
        self.state.lock().observed.get(id).cloned()
    }

    pub fn answers(&self) -> BTreeMap<String, Value> {
        self.state.lock().answers.clone()
    }
}

fn no_api_server() -> Text {
    text!("this lab has no API server")
}
