//! Records the actions in a live lab as steps that can be replayed. They include `labkit` commands and requests of
//! external clients, each with its time within the task.

mod external;
mod node;
mod requests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use jiff::Timestamp;
use labkit_sim::RecordId;
use labkit_sim::watch;

use crate::duration::{LabDuration, millis};
use crate::exam::ExamAttempt;
use crate::lab::Lab;
use crate::run::Run;
use crate::steps::Step;
use crate::submission::PlayedTask;

pub(crate) use node::record_session;
pub(crate) use requests::request_checks;

/// Records steps and the start and end of tasks, with their times.
#[derive(Debug, Clone)]
pub(crate) struct Recorder {
    recording: Arc<Mutex<Recording>>,
    /// Counts the changes that a snapshot has to include.
    changes: watch::Sender<u64>,
}

/// Everything recorded so far.
#[derive(Debug, Clone, Default)]
pub(crate) struct Recording {
    pub tasks: Vec<TaskRecord>,
    /// Steps by start time.
    pub steps: Vec<(Duration, Step)>,
    /// For each step, its time and the trace record that preceded it.
    order: Vec<(Duration, RecordId)>,
    /// Number of actions that cannot be expressed as a step, by description.
    unsupported: BTreeMap<String, usize>,
    /// The attempt at an exam, and the function that returns the real date.
    exam: Option<(ExamAttempt, fn() -> Timestamp)>,
}

/// A task that has started.
#[derive(Debug, Clone)]
pub(crate) struct TaskRecord {
    pub id: String,
    pub began: Duration,
    pub end: Option<TaskEnd>,
}

/// The end of a task, and whether all its checks had passed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TaskEnd {
    pub at: Duration,
    pub done: bool,
}

impl Recorder {
    /// Starts to record the requests of external clients.
    pub fn start(run: &Arc<Run>, lab: &Lab) -> Recorder {
        let recorder = Recorder { recording: Arc::default(), changes: watch::Sender::new(0) };
        let trace = run.cluster.world().trace();
        trace.keep_bodies();
        let checks = requests::request_checks(lab);
        let requests = external::follow(run.clone(), checks, recorder.clone(), trace.last_id());
        run.component().spawn(requests);
        recorder
    }

    /// Stops the recording when the time of an exam is up.
    pub fn limit_time(&self, attempt: ExamAttempt, now: fn() -> Timestamp) {
        self.locked().exam = Some((attempt, now));
    }

    /// The attempt at an exam, and the time that is left.
    pub fn exam(&self) -> Option<(ExamAttempt, Duration)> {
        self.locked().exam.map(|(attempt, now)| (attempt, attempt.time_left(now())))
    }

    pub fn begin_task(&self, id: &str, at: Duration) {
        self.locked().tasks.push(TaskRecord { id: id.to_owned(), began: at, end: None });
        self.changed();
    }

    /// Ends the current task.
    pub fn end_task(&self, at: Duration, done: bool) {
        if let Some(task) = self.locked().tasks.last_mut() {
            task.end = Some(TaskEnd { at, done });
        }
        self.changed();
    }

    /// Records a step. `after` is the id of the trace record that preceded the step. It decides the order while the
    /// clock is stopped, because requests are recorded only when their response arrives.
    pub fn record_step(&self, at: Duration, after: RecordId, step: Step) {
        if self.exam().is_some_and(|(_, left)| left.is_zero()) {
            return;
        }
        {
            let mut recording = self.locked();
            let place = recording.order.partition_point(|before| *before <= (at, after));
            recording.order.insert(place, (at, after));
            recording.steps.insert(place, (at, step));
        }
        self.changed();
    }

    /// Counts an action that cannot be expressed as a step.
    pub fn record_unsupported(&self, what: String) {
        *self.locked().unsupported.entry(what).or_default() += 1;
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
        self.locked().clone()
    }

    /// Returns the steps that the lab allows in a submission, and the duration of each task. Steps after the end of the
    /// last task are left out.
    pub fn steps_and_tasks(&self, allowed: &[String], now: Duration) -> (Vec<Step>, Vec<PlayedTask>) {
        let recording = self.locked();
        let mut noted = recording.steps.iter().peekable();
        let (mut moments, mut steps, mut tasks) = (Moments::default(), Vec::new(), Vec::new());
        for (index, task) in recording.tasks.iter().enumerate() {
            let end = task.end.unwrap_or(TaskEnd { at: now, done: false });
            let next = recording.tasks.get(index + 1).map(|next| next.began);
            let began = moments.push(task.began, Duration::ZERO);
            while let Some((at, step)) = noted.next_if(|(at, _)| next.is_none_or(|next| *at < next)) {
                if *at > end.at || !step.is_allowed(allowed) {
                    continue;
                }
                let moment = moments.push(*at, step.fast_forward.map_or(Duration::ZERO, |by| by.0));
                steps.push((began, moment, Step { task: Some(task.id.clone()), ..step.clone() }));
            }
            tasks.push((began, moments.push(end.at, Duration::ZERO), task.id.clone(), end.done));
        }
        let at = moments.shortened_to(REPLAY_MAX);
        let between =
            |began: usize, moment: usize| LabDuration(whole_millis(at[moment].saturating_sub(at[began])));
        let steps =
            steps.into_iter().map(|(began, moment, step)| Step { at: Some(between(began, moment)), ..step });
        let tasks = tasks.into_iter().map(|(began, moment, id, done)| PlayedTask {
            id,
            lasted: between(began, moment),
            done,
        });
        (steps.collect(), tasks.collect())
    }

    /// Counts the actions that the submission leaves out, by verb or description.
    pub fn left_out(&self, allowed: &[String]) -> BTreeMap<String, usize> {
        let recording = self.locked();
        let mut left_out = recording.unsupported.clone();
        for (_, step) in recording.steps.iter().filter(|(_, step)| !step.is_allowed(allowed)) {
            *left_out.entry(step.verb().0.to_owned()).or_default() += 1;
        }
        left_out
    }

    fn locked(&self) -> MutexGuard<'_, Recording> {
        self.recording.lock().expect("the lock is not poisoned")
    }
}

fn whole_millis(duration: Duration) -> Duration {
    Duration::from_millis(millis(duration))
}

/// Maximum duration of a replay. Pauses between steps are shortened until it fits. Time that the student skipped with
/// `labkit clock` is never shortened, so a replay may take longer.
const REPLAY_MAX: Duration = Duration::from_secs(110 * 60);

/// Points in time, in order. Each has the duration of the step that starts then.
#[derive(Debug, Default)]
struct Moments(Vec<(Duration, Duration)>);

impl Moments {
    /// Adds a moment and returns its index.
    fn push(&mut self, at: Duration, taken: Duration) -> usize {
        self.0.push((at, taken));
        self.0.len() - 1
    }

    /// Returns the time of each moment since the first one. The longest pauses are shortened to a common length, so
    /// that the run fits into `time`. A student may leave a lab open overnight, but a lab itself only takes minutes;
    /// steps that advance the clock are not shortened.
    fn shortened_to(&self, time: Duration) -> Vec<Duration> {
        let gaps = self.0.windows(2).map(|pair| {
            let gap = pair[1].0.saturating_sub(pair[0].0);
            (gap.saturating_sub(pair[0].1), pair[0].1.min(gap))
        });
        let (mut pauses, taken): (Vec<Duration>, Vec<Duration>) = gaps.unzip();
        let mut left = time.saturating_sub(taken.iter().sum());
        let mut sorted: Vec<&mut Duration> = pauses.iter_mut().collect();
        sorted.sort();
        let mut count = u32::try_from(sorted.len()).unwrap_or(u32::MAX);
        for pause in sorted {
            *pause = (*pause).min(left / count);
            left -= *pause;
            count -= 1;
        }
        let mut at = Duration::ZERO;
        let mut moments = vec![at];
        for (pause, taken) in pauses.iter().zip(taken) {
            at += *pause + taken;
            moments.push(at);
        }
        moments
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorder(tasks: &[(&str, u64, Option<u64>)], steps: &[(u64, &str)]) -> Recorder {
        let seconds = Duration::from_secs;
        let task = |(id, began, end): &(&str, u64, Option<u64>)| TaskRecord {
            id: (*id).to_owned(),
            began: seconds(*began),
            end: end.map(|at| TaskEnd { at: seconds(at), done: true }),
        };
        let steps = steps.iter().map(|(at, step)| (seconds(*at), serde_yaml::from_str(step).unwrap()));
        let recording = Recording {
            tasks: tasks.iter().map(task).collect(),
            steps: steps.collect(),
            ..Recording::default()
        };
        Recorder { recording: Arc::new(Mutex::new(recording)), changes: watch::Sender::new(0) }
    }

    #[track_caller]
    fn check(recorder: &Recorder, allowed: &[&str], now: u64, expected: &[&str], lasted: &[&str]) {
        let allowed: Vec<String> = allowed.iter().map(|verb| (*verb).to_owned()).collect();
        let (steps, tasks) = recorder.steps_and_tasks(&allowed, Duration::from_secs(now));
        let exported = steps.iter().map(|step| {
            let (task, at) = (step.task.as_deref().unwrap_or_default(), step.at.unwrap());
            format!("{task} {at}: {}", step.verb().1.command())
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
    fn long_pauses_are_shortened() {
        let recorder =
            recorder(&[("one", 0, None)], &[(60, "etcdctl: put a b"), (40_060, "fastForward: 10m")]);
        let expected = ["one 1m0s: etcdctl put a b", "one 1h40m0s: labkit clock +10m0s"];
        check(&recorder, &["etcdctl", "fastForward"], 40_660, &expected, &["one 1h50m0s"]);
    }
}
