//! A live lab, on a cluster that runs in real time. The session evaluates the tasks in the background: see
//! [`judge`](self::judge), and `in_place` for a real cluster.

mod absence;
mod answers;
mod application;
mod catch_up;
mod commands;
mod earlier_runs;
mod effort;
mod forms;
mod hints;
pub(crate) mod in_place;
mod judge;
mod look_ahead;
mod needs;
mod next_task;
mod picture;
mod points;
mod reset;
mod restore;
mod setback;
pub(crate) mod snapshot;
mod snapshot_submission;
#[cfg(test)]
mod solution_tests;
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
use labkit_cluster::client::Session as ProcessSession;
use labkit_cluster::node::SessionOptions;
use labkit_cluster::shell::Editor;
use labkit_cluster::{Cluster, RaftView};
use labkit_course::variants::fill_in;
use labkit_course::{EarlierRun, KeySeed, Lab, LabFolder, Mode, Played, PlayedTask, Submission};
use labkit_notation::duration::{LabDuration, SkippedTime};
use labkit_replay::hidden_setup::SetupPolicy;
use labkit_replay::run_setup;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::query::ObjectOrKey;
use labkit_reports::report::CheckReport;
use labkit_reports::store_history::{self, StoreAtRevision, StoreHistory};
use labkit_run::state::Run;
use labkit_sim::{RecordId, Seed, World};
use labkit_steps::faults::FaultSpec;
use labkit_steps::{Heal, ProgramStep, Raft, Start, Step, Stop};
use labkit_text::{Language, Text, text};
use labkit_why::ChangeLog;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::recording::{self, Command, Omission, Recorder, Source};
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
pub use submission_file::{load_submission, load_submission_in_lab, newer_release_of};
pub use trial::OpenedTrial;

/// How long a lab that ends waits for the open requests of its clients.
const REQUESTS_TIMEOUT: Duration = Duration::from_millis(500);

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
            picture: LivePicture::new(drawn.hides_faults).into(),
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
            let run = Run::new(cluster, false, false, Duration::MAX);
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

    /// Injects a fault that the student asked for. Generates an id if the fault has none.
    pub async fn fault(&self, mut spec: FaultSpec) -> Result<String, Text> {
        if spec.id.is_empty() {
            let mut state = self.inner.state.lock();
            state.faults += 1;
            spec.id = format!("live-{}", state.faults);
        }
        let id = spec.id.clone();
        let outcome = self.run_step(Step { fault: Some(spec), ..Step::default() }).await;
        // A refused step is not recorded, so the report must not have its fault either.
        outcome.inspect_err(|_| self.inner.run.forget_failed_fault(&id))
    }

    /// Starts a program, or replaces its running version. Returns warnings about the source.
    pub fn load_program<'a>(
        &'a self,
        name: &'a str,
        source: String,
    ) -> BoxFuture<'a, Result<Vec<Text>, Text>> {
        Box::pin(async move {
            if self.mode().has_tasks() && !self.lab().cluster.programs.contains_key(name) {
                return Err(text!("this lab has no program {name}"));
            }
            self.wait_for_setup().await;
            let (at, after) = self.moment();
            let program = ProgramStep::of_source(name, source);
            let warnings = program.load(&self.inner.run).await?;
            self.record_command(at, after, Step { program: Some(program), ..Step::default() });
            Ok(warnings)
        })
    }

    /// Heals a fault.
    pub async fn heal(&self, id: &str) -> Result<String, Text> {
        self.run_step(Step { heal: Some(Heal(id.to_owned())), ..Step::default() }).await
    }

    /// Heals any number of faults as one command.
    pub async fn heal_all(&self, ids: &[&str]) -> Result<(), Text> {
        if let [id] = ids {
            return self.heal(id).await.map(drop);
        }
        self.lab().submission.permit("heal")?;
        self.wait_for_setup().await;
        let command = Command::new("labkit fault heal", Source::Invocation(ids.join(" ")));
        for id in ids {
            let (at, after) = self.moment();
            let step = Step { heal: Some(Heal((*id).to_owned())), ..Step::default() };
            step.run(&self.inner.run).await.map_err(|failure| failure.error)?;
            self.inner.recorder.note_command(at, command.clone());
            self.inner.recorder.record_step(at, after, step);
        }
        Ok(())
    }

    pub async fn stop(&self, target: &str) -> Result<String, Text> {
        self.run_step(Step { stop: Some(Stop(target.to_owned())), ..Step::default() }).await
    }

    /// Starts a stopped component.
    pub async fn start_component(&self, target: &str) -> Result<String, Text> {
        self.run_step(Step { start: Some(Start(target.to_owned())), ..Step::default() }).await
    }

    /// Advances the lab's clock by `by`.
    pub async fn fast_forward(&self, by: impl Into<SkippedTime>) -> Result<String, Text> {
        self.run_step(Step { fast_forward: Some(by.into()), ..Step::default() }).await
    }

    /// Opens a session on a node, and records it for the export. Returns `None` if the node is off or does not exist.
    pub fn open_on_node(
        &self,
        name: String,
        command: Vec<String>,
        tty: bool,
        editor: Option<Arc<dyn Editor>>,
        language: Language,
    ) -> Option<ProcessSession> {
        self.note_activity();
        let options = SessionOptions { editor, language, ..SessionOptions::on_machine(command.clone(), tty) };
        if !self.mode().records_work() {
            return self.cluster().machine(&name)?.open_host_session(options);
        }
        recording::record_session(&self.inner.run, &self.inner.recorder, name, command, options)
    }

    /// Runs a step, records it for the export, and returns its output.
    fn run_step(&self, step: Step) -> BoxFuture<'_, Result<String, Text>> {
        Box::pin(async move {
            self.lab().submission.permit(step.verb().0)?;
            self.wait_for_setup().await;
            let (at, after) = self.moment();
            let printed = step.run(&self.inner.run).await.map_err(|failure| failure.error)?;
            self.record_command(at, after, step);
            Ok(printed)
        })
    }

    /// Records a step that is a whole command.
    fn record_command(&self, at: Duration, after: RecordId, step: Step) {
        let command = match step.fast_forward {
            Some(by) if self.cluster().world().clock().is_frozen() => {
                Command::pacing(&format!("labkit step {by}"))
            }
            Some(_) => Command::pacing(&step.command()),
            None => Command::single(&step.command()),
        };
        self.inner.recorder.note_command(at, command);
        self.inner.recorder.record_step(at, after, step);
    }

    /// The current time and the latest trace record.
    fn moment(&self) -> (Duration, RecordId) {
        self.inner.run.moment()
    }

    /// Controls the delivery of Raft messages. The lab's clock is stopped while messages are held.
    pub async fn raft(&self, raft: Raft) -> Result<RaftView, Text> {
        self.lab().submission.permit("raft")?;
        // Wait for a running evaluation: its requests must not be held.
        let _guard = if raft == Raft::Hold { Some(self.lock_judging().await) } else { None };
        if raft == Raft::Hold && !self.cluster().holds_messages() {
            self.freeze_for_messages().await;
        }
        let (at, after) = self.moment();
        let view = raft.perform(&self.inner.run).await;
        if view.is_ok() {
            self.record_command(at, after, Step { raft: Some(raft), ..Step::default() });
        }
        let must_thaw = !self.cluster().holds_messages()
            && std::mem::take(&mut self.inner.state.lock().frozen_for_messages);
        if must_thaw {
            self.thaw().await;
        }
        self.inner.run.notify();
        view
    }

    /// The etcd members and the messages in flight between them.
    pub fn raft_view(&self) -> Result<RaftView, Text> {
        self.cluster().raft_view().map_err(|error| error.text())
    }

    /// Stops the lab's clock until the held messages are released, unless the clock is stopped already.
    async fn freeze_for_messages(&self) {
        let stopped = self.freeze().await;
        self.inner.state.lock().frozen_for_messages = stopped;
    }

    /// Exports all steps and answers so far as a submission that gets the same marks when it is graded.
    pub fn export(&self) -> BoxFuture<'_, Submission> {
        Box::pin(async move {
            let lab = self.lab();
            if self.exam().is_some() {
                return self.snapshot(0).into_submission(lab, None);
            }
            let mut submission = Submission::new(&lab.metadata.name);
            let recording = self.inner.recorder.recording();
            let (steps, tasks) = recording.steps_and_tasks(&lab.submission.allow, self.inner.run.now());
            submission.steps = steps;
            submission.played = Some(self.played(tasks, recording.boot));
            self.export_answers(&mut submission).await;
            submission
        })
    }

    /// Describes the run, so that grading can reproduce it.
    fn played(&self, tasks: Vec<PlayedTask>, boot: Option<Duration>) -> Played {
        let Effort { hints, mut tries, .. } = self.inner.state.lock().effort.clone();
        for (question, tries) in &mut tries {
            tries.counted = self.counted_tries(question);
        }
        let world = self.cluster().world();
        Played {
            student: None,
            variant_seed: None,
            lab_version: self.inner.version.clone(),
            chance: world.seed().0,
            key_seed: Some(KeySeed(world.secret())),
            date: Some(world.clock().start_date()),
            boot: boot.map(LabDuration),
            edition: world.edition(),
            winners: world.winners(),
            tasks,
            hints,
            tries,
            exam: None,
            earlier_runs: Vec::new(),
        }
    }

    /// Adds the answers. A correct value is added only if the answer matches it, because the file must not reveal the
    /// correct answer to a wrong one.
    async fn export_answers(&self, submission: &mut Submission) {
        let current_task = self.task_index();
        let accepted_answers = self.inner.state.lock().answered.clone();
        submission.answers = self.inner.run.answers();
        for (index, task) in self.lab().tasks.iter().enumerate() {
            for check in &task.checks {
                let Some(answer) = check.answer.as_ref().filter(|answer| !answer.is_written()) else {
                    continue;
                };
                let Some(given) = submission.answers.get_mut(&answer.id) else { continue };
                let right = match accepted_answers.get(&answer.id) {
                    Some(accepted) => {
                        given.clone_from(&accepted.given);
                        accepted.right.clone()
                    }
                    None if check.live && index == current_task => self.observed(answer, given).await,
                    None => None,
                };
                if let Some(right) = right {
                    submission.observed.insert(answer.id.clone(), right);
                }
            }
        }
    }

    /// Actions that could not be recorded.
    pub fn omissions(&self) -> Vec<Omission> {
        self.inner.recorder.omissions()
    }

    /// Actions that the export leaves out, with the number of each: omissions, and verbs that the lab does not allow.
    pub fn left_out(&self) -> BTreeMap<String, usize> {
        self.inner.recorder.left_out(&self.lab().submission.allow)
    }

    /// Whether a command on a node or in a container names a revision of etcd. A replay cannot adjust that number.
    pub fn has_copied_revision(&self) -> bool {
        self.inner.recorder.has_copied_revision()
    }

    /// Reads an object, a key or the whole store at a revision. Revision 0 is the latest.
    pub async fn at_revision(
        &self,
        revision: i64,
        object: Option<&ObjectOrKey>,
    ) -> Result<StoreAtRevision, Text> {
        store_history::read_revision(self.cluster(), revision, object).await
    }

    /// Reads all writes that etcd still has, when the lab ends. If etcd is not ready, the lab's clock is advanced until
    /// it is. Returns `None` if a client's request prevents that, such as one that waits for held Raft messages.
    pub async fn history(&self) -> Option<StoreHistory> {
        self.thaw().await;
        let (began, has_begun) = tokio::sync::oneshot::channel();
        let read = self.cluster().world().clock().run_accelerated(async {
            let _ = began.send(());
            store_history::history(self.cluster()).await
        });
        tokio::select! {
            biased;
            history = read => history,
            Err(_) = tokio::time::timeout(REQUESTS_TIMEOUT, has_begun) => None,
        }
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

    /// Stops the lab's clock. Returns `false` if it was stopped already.
    pub async fn freeze(&self) -> bool {
        self.cluster().world().clock().freeze().await
    }

    /// Restarts the lab's clock. Returns `false` if it was running.
    pub async fn thaw(&self) -> bool {
        let thawed = self.cluster().world().clock().thaw().await;
        self.inner.run.notify();
        thawed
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
            warnings.extend(gaps.iter().filter(|found| found.gap.hides_failure()).map(|found| found.text()));
        }
        warnings
    }
}
