//! A live lab, on a cluster that runs in real time. The session evaluates the tasks in the background: see
//! [`judge`](self::judge), and `in_place` for a real cluster.
//!
//! This file has the state of a session and its start. Each submodule adds the methods for one topic.

mod absence;
mod actions;
mod answers;
mod application;
mod catch_up;
mod clock;
mod commands;
mod earlier_runs;
mod effort;
mod export;
mod forms;
mod hints;
pub(crate) mod in_place;
mod judge;
mod look_ahead;
mod needs;
mod next_task;
mod picture;
mod points;
mod repetition;
mod reset;
mod restore;
mod setback;
pub(crate) mod snapshot;
mod snapshot_submission;
mod store;
mod stored_snapshot;
mod submission_file;
mod thinning;
pub(crate) mod trial;
mod tries;
mod views;
mod why;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_checks::{Task, Watches, WorkAhead};
use labkit_cluster::{Cluster, Gap, StandIn};
use labkit_course::variants::fill_in;
use labkit_course::{EarlierRun, Lab, LabFolder, Mode};
use labkit_replay::hidden_setup::SetupPolicy;
use labkit_replay::run_setup;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::report::CheckReport;
use labkit_run::state::{Moment, Run, RunSettings};
use labkit_sim::{Seed, World};
use labkit_steps::Step;
use labkit_text::Text;
use labkit_why::ChangeLog;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::recording::Recorder;
use application::LiveApplication;
use effort::Effort;
use picture::LivePicture;

pub use application::ApplicationUpdate;
pub use catch_up::WorkPosition;
pub use commands::CommandStart;
pub use next_task::TaskPace;
pub use picture::NewFrames;
pub use restore::boot_cluster;
pub use setback::Setback;
pub use submission_file::{is_from_newer_release, load_submission, load_submission_in_lab};
pub use trial::OpenedTrial;

/// A live lab. Clones share the same session.
#[derive(Debug, Clone)]
pub struct Session {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    lab: Lab,
    run: Arc<Run>,
    seed: u64,
    /// Version of the lab.
    version: String,
    variants: BTreeMap<String, Value>,
    recorder: Recorder,
    setup_policy: SetupPolicy,
    state: Mutex<State>,
    /// Held while the checks are evaluated. Two evaluations at the same time could both end the task and skip the next
    /// one.
    judging: tokio::sync::Mutex<()>,
    /// Held during the setup of a task, and while the judge looks ahead.
    setting_up: Arc<tokio::sync::Mutex<()>>,
    picture: tokio::sync::Mutex<LivePicture>,
    application: tokio::sync::Mutex<LiveApplication>,
    /// `None` without an API server, or if etcd is external.
    changes: Option<ChangeLog>,
    points: labkit_sim::watch::Sender<points::PointsLog>,
    /// `None` in the simulation.
    in_place: Option<in_place::InPlace>,
}

#[derive(Debug, Default)]
struct State {
    /// Index of the current task.
    task: usize,
    pace: TaskPace,
    work_ahead: WorkAhead,
    /// The watches of the current task.
    watches: Watches,
    lapses: Option<look_ahead::Lapses>,
    /// The positions of the current task's checks whose states the judge has found to last.
    lasting: BTreeSet<usize>,
    /// Results of the finished tasks.
    done: BTreeMap<usize, Vec<CheckReport>>,
    /// Checks of the current task that failed when they were last evaluated.
    failed: BTreeSet<String>,
    /// Checks of the current task that passed when they were last evaluated.
    passed: BTreeSet<String>,
    /// Indexes of the hints given for the current task, in order.
    hints: Vec<usize>,
    effort: Effort,
    commands: commands::Commands,
    /// Indexes of the hints of the current task that the student has seen below a failed check.
    hints_in_checks: BTreeSet<usize>,
    /// The links of `labkit why` that have counted as hints, with the indexes of their tasks.
    given_links: BTreeSet<(usize, String)>,
    setup_errors: Vec<String>,
    faults: u32,
    /// Accepted answers of finished tasks, by question.
    answered: BTreeMap<String, AcceptedAnswer>,
    /// A snapshot is being restored. The snapshot decides when tasks begin.
    is_restoring: bool,
    /// The clock was stopped because Raft messages are held.
    frozen_for_messages: bool,
    /// The clock was stopped because nobody has used the lab.
    frozen_for_absence: bool,
    /// The work in tasks that follow a task that was reset, by task.
    later: BTreeMap<usize, reset::LaterWork>,
    earlier_runs: Vec<EarlierRun>,
    /// Warnings that the student has not seen yet.
    warnings: Vec<Text>,
}

/// An accepted answer. It stays accepted even if the cluster changes later.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct AcceptedAnswer {
    given: Value,
    /// The correct value at that time, for checks that are evaluated live.
    right: Option<Value>,
    /// The number of earlier wrong answers that have cost a try, if there are any.
    #[serde(default, skip_serializing_if = "Option::is_none", rename = "wrongTries")]
    wrong_tries: Option<u32>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GivenHint {
    pub task: String,
    pub text: Text,
}

/// The hints given so far, and the number left for the current task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Hints {
    pub given: Vec<GivenHint>,
    pub left: usize,
    /// The last task has ended, so no further hints are given.
    pub is_complete: bool,
}

impl Inner {
    fn new(lab: &LabFolder, run: Arc<Run>, seed: u64) -> Inner {
        let (drawn, variants) = lab.draw_variants(Seed(seed));
        Inner {
            picture: LivePicture::new(&drawn).into(),
            application: Default::default(),
            changes: None,
            lab: drawn,
            run,
            seed,
            version: lab.version(),
            variants,
            recorder: Recorder::default(),
            setup_policy: SetupPolicy::of(lab),
            state: Mutex::default(),
            points: Default::default(),
            judging: Default::default(),
            setting_up: Default::default(),
            in_place: None,
        }
    }
}

impl Session {
    /// Runs the setup in virtual time and begins the first task. A lab without tasks evaluates nothing.
    pub fn start(lab: LabFolder, cluster: Cluster, seed: u64) -> BoxFuture<'static, Session> {
        Box::pin(async move {
            let changes = why::has_stored_objects(&cluster).then(|| ChangeLog::follow(&cluster));
            cluster.allow_sleep();
            let run = Run::new(cluster, RunSettings::LIVE);
            run.component().spawn(thinning::thin_out(run.clone()));
            let inner = Inner { changes, ..Inner::new(&lab, run.clone(), seed) };
            if inner.lab.mode().records_work() {
                let mut errors = Vec::new();
                run.cluster.world().clock().run_accelerated(run_setup(&run, &inner.lab, &mut errors)).await;
                inner.recorder.follow_clients(&run, &inner.lab);
                inner.state.lock().setup_errors = errors;
            }
            let session = Session { inner: Arc::new(inner) };
            if session.mode().records_work() {
                session.inner.run.component().spawn(session.clone().pause_when_unused());
            }
            if session.mode().has_tasks() {
                session.begin(0, None);
                session.inner.run.component().spawn(session.clone().judge());
            } else if session.mode().records_work() {
                // The times of steps count from the start of a task.
                session.inner.recorder.begin_task(lab.name(), None, session.moment());
            }
            session
        })
    }

    /// The lab with its variants filled in.
    pub fn lab(&self) -> &Lab {
        &self.inner.lab
    }

    pub fn mode(&self) -> Mode {
        self.inner.lab.mode()
    }

    /// Whether the student's work is recorded and saved.
    pub fn records_work(&self) -> bool {
        self.mode().records_work() && self.is_simulated()
    }

    pub fn variant_seed(&self) -> u64 {
        self.inner.seed
    }

    /// Fills in the variants in a part of the lab's README.
    pub fn fill_in_variants(&self, text: &str) -> String {
        fill_in(text, &self.inner.variants)
    }

    /// The simulation. Panics on a real cluster.
    pub fn cluster(&self) -> &Cluster {
        self.inner.run.simulation()
    }

    pub fn run(&self) -> &Arc<Run> {
        &self.inner.run
    }

    pub fn world(&self) -> &World {
        self.inner.run.cluster.world()
    }

    /// The current task. Panics if the lab has none.
    pub fn task(&self) -> &Task {
        &self.lab().tasks[self.task_index()]
    }

    pub fn task_index(&self) -> usize {
        self.inner.state.lock().task
    }

    /// Sets the time limit of an exam. `now` returns the real date, which the lab's own clock does not affect. Later
    /// steps still run, but they are not recorded, so a snapshot must be restored first.
    pub fn limit_time(&self, attempt: ExamAttempt, now: fn() -> Timestamp) {
        self.inner.recorder.limit_time(attempt, now);
    }

    /// The attempt at an exam, and the time that is left.
    pub fn exam(&self) -> Option<(ExamAttempt, Duration)> {
        self.inner.recorder.exam()
    }

    /// Whether the student has checked the current task at least once.
    pub fn was_checked(&self) -> bool {
        let state = self.inner.state.lock();
        !(state.failed.is_empty() && state.passed.is_empty())
    }

    /// Whether the student has done something in the current task, or has answered one of its questions.
    pub fn was_attempted(&self) -> bool {
        let mut questions = self.task().checks.iter().filter_map(|check| check.answer.as_ref());
        let has_changed_object =
            || self.inner.run.student_changes().iter().any(|change| change.is_of_current_task);
        self.inner.recorder.has_step_in_task()
            || (!self.is_simulated() && has_changed_object())
            || questions.any(|question| self.inner.run.answered(&question.id).is_some())
    }

    /// The current time and the latest trace record.
    fn moment(&self) -> Moment {
        self.inner.run.moment()
    }

    /// Counts the changes that a snapshot has to include: steps, answers, hints, and tasks that began or ended.
    pub fn snapshot_changes(&self) -> u64 {
        *self.inner.recorder.changes().borrow()
    }

    /// Waits until the change count exceeds `count`.
    pub async fn wait_for_snapshot_change(&self, count: u64) {
        let mut changes = self.inner.recorder.changes();
        changes.wait_for(|changes| *changes > count).await.map(drop).expect("the recorder holds the sender");
    }

    /// Counts the events that may change a verdict.
    pub fn change_count(&self) -> u64 {
        self.inner.run.change_count()
    }

    /// Waits until the event count exceeds `count`.
    pub async fn wait_for_change(&self, count: u64) {
        self.inner.run.wait_for_change(count).await;
    }

    /// Keeps a warning until the student's next command.
    pub fn warn(&self, warning: Text) {
        let mut state = self.inner.state.lock();
        if !state.warnings.contains(&warning) {
            state.warnings.push(warning);
        }
    }

    /// Returns the warnings since the last call. They include each new gap of an object that makes it seem to work.
    pub fn take_warnings(&self) -> Vec<Text> {
        let mut warnings = std::mem::take(&mut self.inner.state.lock().warnings);
        if let Some(simulation) = self.inner.run.cluster.simulation() {
            let gaps = self.inner.run.gaps.read_objects(simulation);
            let for_student =
                gaps.iter().filter(|found| found.gap.hides_failure() && !self.is_authors(&found.gap));
            warnings.extend(for_student.map(|found| found.text()));
        }
        warnings
    }

    /// Whether a gap is about an image that the lab's author has chosen. Lint tells the author about it.
    fn is_authors(&self, gap: &Gap) -> bool {
        let (Gap::Pull { image: name }
        | Gap::StandIn(StandIn::Server { program: name, .. } | StandIn::Task { program: name })) = gap
        else {
            return false;
        };
        let is_named = |step: &Step| serde_json::json!(step).to_string().contains(name.as_str());
        self.lab().guided || self.lab().setup_steps().any(is_named)
    }
}
