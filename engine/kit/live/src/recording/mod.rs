//! Records the actions in a live lab as steps that can be replayed. They include `labkit` commands, requests of
//! external clients and input to containers, each with its time within the task.

mod answers;
mod commands;
mod etcd;
mod external;
mod node;
mod pauses;
mod pods;
mod recorded_step;
mod repetition;
mod requests;
mod running;
mod size;
mod streams;
mod webhooks;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, LazyLock, OnceLock};
use std::time::Duration;

use jiff::Timestamp;
use labkit_course::{Lab, PlayedTask, WebhookAnswer};
use labkit_notation::duration::{LabDuration, millis};
use labkit_replay::{RecordedAnswer, TaskWork, WebhookLog};
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_run::state::{Moment, Run};
use labkit_sim::{RecordId, watch};
use labkit_steps::Step;
use parking_lot::Mutex;
use regex::Regex;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

pub(crate) use answers::RecordedAnswerTime;
pub(crate) use commands::{Command, CommandObserver, Source, with_all_objects};
pub(crate) use node::record_session;
pub(crate) use recorded_step::RecordedStep;
pub(crate) use size::Size;

/// Records steps and the start and end of tasks, with their times.
#[derive(Debug, Clone, Default)]
pub(crate) struct Recorder {
    recording: Arc<Mutex<Recording>>,
    /// Counts the changes that a snapshot has to include.
    changes: watch::Sender<u64>,
    /// Wakes the task that follows the trace.
    repetition_ended: Arc<Notify>,
    command_observer: Arc<OnceLock<CommandObserver>>,
    running: Arc<Mutex<Vec<running::RunningCommand>>>,
}

/// Everything recorded so far.
#[derive(Debug, Clone, Default)]
pub(crate) struct Recording {
    /// The time at which the lab's setup began.
    pub boot: Option<Duration>,
    pub tasks: Vec<TaskRecord>,
    /// Steps by start time.
    pub steps: Vec<RecordedStep>,
    /// For each step, its time and the trace record that preceded it.
    order: Vec<Moment>,
    pub answer_times: Vec<RecordedAnswerTime>,
    pub webhooks: WebhookLog,
    /// The trace record that preceded the last answer of a webhook.
    last_webhook_call: RecordId,
    /// The trace records during which recorded work was repeated.
    repetitions: Vec<Range<RecordId>>,
    /// The number of the last session with a container.
    last_session: u32,
    size: Size,
    /// Actions that could not be recorded, in the order of their first occurrence.
    pub omissions: Vec<Omission>,
    /// Set in an exam.
    exam: Option<TimeLimit>,
}

#[derive(Debug, Clone, Copy)]
struct TimeLimit {
    attempt: ExamAttempt,
    /// Returns the real date.
    now: fn() -> Timestamp,
}

/// An action that could not be recorded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Omission {
    /// The command or the request.
    pub action: String,
    /// Whether the step did not fit into the submission. Otherwise no step can express the action.
    pub is_too_large: bool,
    pub count: usize,
    /// Index of the task in which the action first occurred.
    pub task: usize,
}

#[derive(PartialEq)]
enum OmissionReason {
    TooLarge,
    Unsupported,
}

/// Maximum number of different omissions that are listed, and of the characters that describe each.
const OMISSIONS_MAX: usize = 100;
const ACTION_LENGTH_MAX: usize = 100;

/// A task that has started.
#[derive(Debug, Clone)]
pub(crate) struct TaskRecord {
    pub id: String,
    pub began: Duration,
    /// `None` if the task has no setup.
    pub setup_began: Option<Duration>,
    /// The trace record that preceded the task.
    pub after: RecordId,
    /// The time from which work has also counted for the next task.
    pub ahead: Option<Duration>,
    pub end: Option<TaskEnd>,
}

/// The end of a task, and whether all its checks had passed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TaskEnd {
    pub at: Duration,
    /// The trace record that preceded the end.
    pub after: RecordId,
    pub done: bool,
}

impl Recorder {
    /// Starts to record the requests and sessions of external clients.
    pub fn follow_clients(&self, run: &Arc<Run>, lab: &Lab) {
        let follower = external::Follower::new(run.clone(), self.clone(), lab);
        run.component().spawn(follower.follow(run.cluster.world().trace().last_id()));
        run.simulation().observe_sessions(Box::new(pods::PodSessions::new(run, self.clone())));
        let world = run.cluster.world();
        world.set_outside(Arc::new(webhooks::LiveWebhooks {
            recorder: self.clone(),
            clock: world.clock().clone(),
            trace: world.trace().clone(),
        }));
        self.recording.lock().boot = Some(whole_millis(run.boot_time()));
    }

    /// Stops the recording when the time of an exam is up.
    pub fn limit_time(&self, attempt: ExamAttempt, now: fn() -> Timestamp) {
        self.recording.lock().exam = Some(TimeLimit { attempt, now });
    }

    /// The attempt at an exam, and the time that is left.
    pub fn exam(&self) -> Option<(ExamAttempt, Duration)> {
        self.recording.lock().exam.map(|TimeLimit { attempt, now }| (attempt, attempt.time_left(now())))
    }

    fn is_time_up(&self) -> bool {
        self.exam().is_some_and(|(_, left)| left.is_zero())
    }

    /// The time at which the first task began.
    pub fn start(&self) -> Duration {
        self.recording.lock().start()
    }

    pub fn begin_task(&self, id: &str, setup_began: Option<Duration>, start: Moment) {
        {
            let mut recording = self.recording.lock();
            let index = recording.tasks.len();
            recording.webhooks.begin_task(index);
            recording.tasks.push(TaskRecord {
                id: id.to_owned(),
                began: start.at,
                setup_began,
                after: start.after,
                ahead: None,
                end: None,
            });
        }
        self.changed();
    }

    /// Notes that work counts for the next task from this time. Returns `false` if it did so already.
    pub fn begin_work_ahead(&self, at: Duration) -> bool {
        let mut recording = self.recording.lock();
        let Some(task) = recording.tasks.last_mut().filter(|task| task.ahead.is_none()) else { return false };
        task.ahead = Some(at);
        true
    }

    /// Ends the current task at the moment that was judged. Steps that have arrived since then follow the task.
    pub fn end_task(&self, end: Moment, done: bool, judged_steps: usize) {
        {
            let recording = &mut *self.recording.lock();
            if let Some(task) = recording.tasks.last_mut() {
                task.end = Some(TaskEnd { at: end.at, after: end.after, done });
            }
            for (recorded, moment) in recording.steps.iter_mut().zip(&recording.order).skip(judged_steps) {
                recorded.after_task |= *moment >= end;
            }
        }
        self.changed();
    }

    pub fn step_count(&self) -> usize {
        self.recording.lock().steps.len()
    }

    /// Records a step that began at `moment`. It may precede steps that are already recorded, because requests are
    /// recorded only when their response arrives.
    pub fn record_step(&self, moment: Moment, step: Step) {
        if self.is_time_up() {
            return;
        }
        let fits = self.recording.lock().size.add(&step);
        if !fits {
            let action = match step.input {
                Some(_) => "input to a container".to_owned(),
                None => step.command().lines().next().unwrap_or_default().to_owned(),
            };
            return self.omit(&action, OmissionReason::TooLarge);
        }
        self.recording.lock().insert_step(moment, step);
        self.changed();
    }

    /// Whether a step was recorded in the current task.
    pub fn has_step_in_task(&self) -> bool {
        let recording = self.recording.lock();
        recording
            .steps
            .last()
            .is_some_and(|recorded| recording.tasks.len().checked_sub(1) == Some(recorded.task))
    }

    /// The number of steps since the last one that was within a task.
    pub fn steps_after_task(&self) -> usize {
        self.recording.lock().steps.iter().rev().take_while(|recorded| recorded.after_task).count()
    }

    /// Whether a command on a node or in a container has the flag `--rev` with a number other than 0 or 1.
    pub fn has_copied_revision(&self) -> bool {
        static FLAG: LazyLock<Regex> =
            LazyLock::new(|| Regex::new(r#"--rev(=| |",")([2-9]|[0-9]{2})"#).expect("the pattern is valid"));
        let recording = self.recording.lock();
        let steps = recording.steps.iter().map(|recorded| &recorded.step);
        let mut commands =
            steps.filter(|step| step.node.is_some() || step.exec.is_some() || step.input.is_some());
        commands.any(|step| FLAG.is_match(&serde_json::json!(step).to_string()))
    }

    /// Counts an action that cannot be expressed as a step.
    fn record_unsupported(&self, action: &str) {
        self.omit(action, OmissionReason::Unsupported);
    }

    fn omit(&self, action: &str, reason: OmissionReason) {
        let action = action.chars().take(ACTION_LENGTH_MAX).collect();
        let task = self.recording.lock().tasks.len().saturating_sub(1);
        let is_too_large = reason == OmissionReason::TooLarge;
        self.record_omission(Omission { action, is_too_large, count: 1, task });
    }

    /// Adds an omission, or its count to that of the same action.
    pub fn record_omission(&self, new: Omission) {
        {
            let omissions = &mut self.recording.lock().omissions;
            match omissions.iter().position(|known| known.action == new.action) {
                Some(index) => omissions[index].count += new.count,
                None if omissions.len() < OMISSIONS_MAX => omissions.push(new),
                None => {}
            }
        }
        self.changed();
    }

    pub fn omissions(&self) -> Vec<Omission> {
        self.recording.lock().omissions.clone()
    }

    /// Increments the change count.
    pub fn changed(&self) {
        self.changes.send_modify(|changes| *changes += 1);
    }

    pub fn changes(&self) -> watch::Receiver<u64> {
        self.changes.subscribe()
    }

    /// A copy of everything recorded so far, in order.
    pub fn recording(&self) -> Recording {
        self.recording.lock().clone()
    }

    /// Counts the actions that the submission leaves out, by verb or description.
    pub fn left_out(&self, allowed: &[String]) -> BTreeMap<String, usize> {
        let recording = self.recording.lock();
        let mut left_out: BTreeMap<String, usize> =
            recording.omissions.iter().map(|omission| (omission.action.clone(), omission.count)).collect();
        for RecordedStep { step, .. } in &recording.steps {
            if !step.is_allowed(allowed) {
                let verb = step.verb_name();
                *left_out.entry(verb.to_owned()).or_default() += 1;
            }
        }
        left_out
    }
}

impl Recording {
    /// Rebuilds a recording from saved work.
    pub fn of(
        boot: Option<Duration>,
        tasks: Vec<TaskRecord>,
        steps: Vec<RecordedStep>,
        answer_times: Vec<RecordedAnswerTime>,
        answers: Vec<RecordedAnswer>,
    ) -> Recording {
        let mut recording = Recording { boot, tasks, steps, answer_times, ..Recording::default() };
        recording.webhooks.answers = answers;
        recording
    }

    /// Inserts a step in the order of time, and assigns it to the task that was current then.
    fn insert_step(&mut self, moment: Moment, mut step: Step) {
        let position = self.order.partition_point(|before| *before <= moment);
        let task = self.tasks.iter().rposition(|task| Moment { at: task.began, after: task.after } <= moment);
        let end = task.and_then(|task| self.tasks[task].end);
        step.after_task =
            end.is_some_and(|end| end.done && Moment { at: end.at, after: end.after } <= moment);
        let recorded = RecordedStep::new(self.since_start(moment.at), task.unwrap_or(0), step);
        self.order.insert(position, moment);
        self.steps.insert(position, recorded);
    }

    fn start(&self) -> Duration {
        self.tasks.first().map_or(Duration::ZERO, |task| task.began)
    }

    /// Converts a time to milliseconds since the start of the first task.
    fn since_start(&self, at: Duration) -> u64 {
        millis(at.saturating_sub(self.start()))
    }

    /// Returns all work up to `now`, task by task.
    pub fn work(&self, now: Duration) -> Vec<TaskWork> {
        (0..self.tasks.len()).map(|index| self.work_in(index, now)).collect()
    }

    /// Returns the work in one task, with times that count from the start of that task.
    fn work_in(&self, index: usize, now: Duration) -> TaskWork {
        let between =
            |from_ms: u64, to_ms: u64| LabDuration(Duration::from_millis(to_ms.saturating_sub(from_ms)));
        let task = &self.tasks[index];
        let began_ms = self.since_start(task.began);
        let end_ms = self.since_start(task.end.map_or(now, |end| end.at));
        let next_began = self.tasks.get(index + 1).map_or(now, |next| next.setup_began.unwrap_or(next.began));
        let step = |recorded: &RecordedStep| Step {
            task: Some(task.id.clone()),
            at: Some(between(began_ms, recorded.at_ms)),
            after_task: recorded.after_task || recorded.at_ms > end_ms,
            ..recorded.to_step()
        };
        let answer = |recorded: &RecordedAnswer| WebhookAnswer {
            at: Some(between(began_ms, recorded.at_ms)),
            ..recorded.answer.clone()
        };
        let answers = self.webhooks.answers.iter().filter(|recorded| recorded.task == index);
        let answer_times = self.answer_times.iter().filter(|time| time.task == index && time.at_ms <= end_ms);
        let played = PlayedTask {
            id: task.id.clone(),
            setup: task.setup_began.map(|setup_began| between(self.since_start(setup_began), began_ms)),
            lasted: between(began_ms, end_ms),
            done: task.end.is_some_and(|end| end.done),
            pause: Some(between(end_ms, self.since_start(next_began))).filter(|pause| !pause.0.is_zero()),
            ahead: task.ahead.map(|ahead| between(began_ms, self.since_start(ahead))),
            answered: answer_times.map(|time| time.since(began_ms)).collect(),
            webhooks: answers.map(answer).collect(),
        };
        let steps = self.steps.iter().filter(|recorded| recorded.task == index).map(step).collect();
        TaskWork { steps, played: Some(played) }
    }

    /// Returns the work as a submission has it: the steps that the lab allows, up to the end of the last task.
    pub fn steps_and_tasks(&self, allowed: &[String], now: Duration) -> (Vec<Step>, Vec<PlayedTask>) {
        let end = self.tasks.last().and_then(|task| task.end).map_or(now, |end| end.at);
        let mut work = self.work(end);
        if let Some(last) = work.last_mut() {
            last.steps.retain(|step| !step.after_task);
        }
        let mut steps = Vec::new();
        let mut tasks = Vec::new();
        for task in work {
            steps.extend(task.steps.into_iter().filter(|step| step.is_allowed(allowed)));
            tasks.extend(task.played);
        }
        pauses::clip_fast_forwards(&mut steps, &tasks);
        (steps, tasks)
    }
}

fn whole_millis(duration: Duration) -> Duration {
    Duration::from_millis(millis(duration))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorder(tasks: &[(&str, u64, Option<u64>)], steps: &[(u64, &str)]) -> Recorder {
        let seconds = Duration::from_secs;
        let recorder = Recorder::default();
        for (id, began, end) in tasks {
            recorder.begin_task(id, None, Moment { at: seconds(*began), after: 1 });
            end.iter().for_each(|end| recorder.end_task(Moment { at: seconds(*end), after: 1 }, true, 0));
        }
        for (at, step) in steps {
            recorder.record_step(Moment { at: seconds(*at), after: 0 }, serde_yaml::from_str(step).unwrap());
        }
        recorder
    }

    #[track_caller]
    fn check(recorder: &Recorder, allowed: &[&str], now: u64, expected: &[&str], lasted: &[&str]) {
        let allowed: Vec<String> = allowed.iter().map(|verb| (*verb).to_owned()).collect();
        let (steps, tasks) = recorder.recording().steps_and_tasks(&allowed, Duration::from_secs(now));
        let exported = steps.iter().map(|step| {
            let (task, at) = (step.task.as_deref().unwrap_or_default(), step.at.unwrap());
            format!("{task} {at}: {}", step.as_verb().command())
        });
        assert_eq!(exported.collect::<Vec<_>>(), expected);
        let tasks = tasks.iter().map(|task| format!("{} {}", task.id, task.lasted));
        assert_eq!(tasks.collect::<Vec<_>>(), lasted);
    }

    #[test]
    fn steps_and_tasks_have_their_times() {
        let recorder = recorder(
            &[("one", 10, Some(100)), ("two", 100, Some(160)), ("three", 160, Some(165))],
            &[(20, "etcdctl: put a b"), (30, "fastForward: 40s"), (130, "stop: scheduler"), (170, "stop: x")],
        );
        let expected = [
            "one 10s: etcdctl put a b",
            "one 20s: labkit clock +40s",
            "two 30s: labkit fault stop scheduler",
        ];
        let lasted = ["one 1m30s", "two 1m0s", "three 5s"];
        check(&recorder, &["etcdctl", "fastForward", "stop"], 200, &expected, &lasted);
        check(&recorder, &["stop"], 200, &["two 30s: labkit fault stop scheduler"], &lasted);
        let left_out = recorder.left_out(&["stop".to_owned()]);
        assert_eq!(left_out, BTreeMap::from([("etcdctl".to_owned(), 1), ("fastForward".to_owned(), 1)]));
    }

    #[test]
    fn a_step_belongs_to_the_task_that_it_ends_while_the_clock_is_stopped() {
        let recorder = recorder(&[("one", 0, Some(5)), ("two", 5, None)], &[(5, "etcdctl: put a b")]);
        let moment = Moment { at: Duration::from_secs(5), after: 1 };
        recorder.record_step(moment, serde_yaml::from_str("etcdctl: put c d").unwrap());
        let expected = ["one 5s: etcdctl put a b", "two 0s: etcdctl put c d"];
        check(&recorder, &["etcdctl"], 5, &expected, &["one 5s", "two 0s"]);
    }

    #[test]
    fn a_fast_forward_ends_with_its_task() {
        let recorder = recorder(&[("one", 0, Some(15)), ("two", 15, None)], &[(10, "fastForward: 10m")]);
        check(&recorder, &["fastForward"], 610, &["one 10s: labkit clock +5s"], &["one 15s", "two 9m55s"]);
    }

    #[test]
    fn long_pauses_and_fast_forwards_keep_their_length() {
        let steps = [(3600, "fastForward: 366d"), (50_000, "fastForward: 8h"), (78_800, "etcdctl: put a b")];
        let expected = [
            "one 1h0m0s: labkit clock +366d",
            "one 13h53m20s: labkit clock +8h0m0s",
            "one 21h53m20s: etcdctl put a b",
        ];
        check(
            &recorder(&[("one", 0, None)], &steps),
            &["etcdctl", "fastForward"],
            78_800,
            &expected,
            &["one 21h53m20s"],
        );
    }
}
