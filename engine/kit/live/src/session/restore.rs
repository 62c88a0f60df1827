//! Restores a live lab from a snapshot. A new lab repeats the steps in the same order and at the same times, with the clock
//! running as fast as possible. The same random seed and date give the same generated names, uids and leaders.

use std::time::Duration;

use futures::future::BoxFuture;
use jiff::SignedDuration;
use labkit_cluster::{BootError, Cluster, ClusterSpec};
use labkit_notation::duration::millis;
use labkit_replay::{ScheduledJob, boot_at};
use labkit_reports::report::{Divergence, StepOutcome};
use labkit_sim::{Pace, World};
use labkit_steps::{InputStep, SessionPart, Step, StepProgress, await_deletion, outcome_of, perform};
use labkit_text::{Text, text};

use super::Session;
use super::snapshot::Snapshot;
use crate::recording::{RecordedStep, TaskRecord};

/// How long before the start of a lab its certificates become valid.
const BACKDATED: SignedDuration = SignedDuration::from_mins(5);

/// An event to replay.
enum ReplayEvent<'a> {
    Task(usize),
    /// From here on, work also counts for the next task.
    WorkAhead,
    Step(&'a RecordedStep),
}

/// Boots the cluster of a live lab in a new world. For saved work, the world takes that work's date and keys.
pub fn boot_cluster<'a>(
    world: &'a World,
    spec: &'a ClusterSpec,
    snapshot: Option<&'a Snapshot>,
) -> BoxFuture<'a, Result<Cluster, BootError>> {
    Box::pin(async move {
        let mut date = None;
        if let Some(snapshot) = snapshot {
            world.reproduce(snapshot.edition, snapshot.winners.clone());
            if let Some(key_seed) = snapshot.key_seed {
                world.set_secret(key_seed.0);
            }
            let steps = snapshot.steps().into_iter().chain(snapshot.later_steps());
            let of_job = || Some(ScheduledJob::named_in(steps, snapshot.answers.values())?.start_as_first());
            date = snapshot.date.or_else(of_job);
        }
        if spec.etcd.as_ref().is_some_and(|etcd| etcd.external.is_some()) {
            return boot_at(world, spec, date, None).await;
        }
        let boot = snapshot.and_then(|snapshot| snapshot.boot_ms).map(Duration::from_millis);
        // A boot in real time would start the periodic timers later than a replay does.
        world.clock().run_accelerated(boot_at(world, spec, date, boot)).await
    })
}

impl Session {
    /// Replays a snapshot in a new session, whose cluster is from [`boot_cluster`]. Returns the first step that had another
    /// result, if there is one. The session keeps every step either way.
    pub async fn restore(&self, snapshot: &Snapshot) -> Vec<String> {
        let snapshot = &*snapshot.with_limited_absences();
        let run = &self.inner.run;
        let recorder = &self.inner.recorder;
        let saved = snapshot.recording(self.lab());
        self.inner.state.lock().is_restoring = true;
        self.warn_of_future_date();
        self.cluster().world().reproduce(snapshot.edition, snapshot.winners.clone());
        recorder.begin_repetition(run.moment().1, &snapshot.webhooks);
        self.cluster().world().clock().run_accelerated(self.replay(snapshot, &saved.tasks)).await;
        recorder.end_repetition(run.moment().1);
        recorder.adopt(saved);
        let divergence = run.divergence();
        self.close_pod_sessions();
        snapshot.omissions.iter().for_each(|omission| recorder.record_omission(omission.clone()));
        if self.cluster().holds_messages() {
            self.freeze_for_messages().await;
        }
        self.restore_results(snapshot);
        if snapshot.later.contains_key(&0) {
            self.repeat_adapted_work().await;
        } else if !snapshot.later.is_empty() {
            self.repeat_later_work().await;
        }
        run.notify();
        self.note_activity();
        Vec::from_iter(divergence.map(|Divergence { command, error, .. }| match error {
            Some(error) => format!("{command}: {}", error.en),
            None => command,
        }))
    }

    /// Real clients check the cluster's certificate authority with this computer's clock.
    fn warn_of_future_date(&self) {
        let clock = self.cluster().world().clock();
        if clock.pace() == Pace::Wall && clock.start_date() - BACKDATED > clock.now() - clock.ahead_of_host()
        {
            let date = clock.start_date().strftime("%FT%TZ").to_string();
            self.warn(text!("this work was started at {date}, which is in the future for this computer. Until then, kubectl rejects the cluster's certificate. Check this computer's clock"));
        }
    }

    /// The clients of these sessions are gone, so later replays must close them at this moment, too.
    pub(super) fn close_pod_sessions(&self) {
        let (at, after) = self.moment();
        for session in self.inner.run.disconnect_pod_sessions() {
            let input = InputStep { session, stdin: None, close: Some(SessionPart::Connection) };
            self.inner.recorder.record_step(at, after, Step { input: Some(input), ..Step::default() });
        }
    }

    pub(super) fn restore_results(&self, snapshot: &Snapshot) {
        let run = &self.inner.run;
        for (id, value) in &snapshot.answers {
            run.answer(id, value.clone());
        }
        for (question, tries) in &snapshot.tries {
            run.change_try_log(question, |log| log.merge(tries.clone()));
        }
        for (index, task) in self.lab().tasks.iter().enumerate() {
            run.note_verdicts(index, &task.id, snapshot.done.get(&index).map_or(&[], Vec::as_slice));
        }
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

    pub(super) async fn replay(&self, snapshot: &Snapshot, tasks: &[TaskRecord]) {
        let run = &self.inner.run;
        let start = self.inner.recorder.start();
        let mut fast_forwards = Vec::new();
        let mut events = events(snapshot, tasks).into_iter().peekable();
        while let Some((at_ms, event)) = events.next() {
            self.sleep_until(start + Duration::from_millis(at_ms)).await;
            let step = match event {
                ReplayEvent::Step(recorded) => recorded.to_step(),
                ReplayEvent::WorkAhead => {
                    self.begin_work_ahead();
                    continue;
                }
                ReplayEvent::Task(index) => {
                    self.set_up_and_begin(index).await;
                    continue;
                }
            };
            if step.fast_forward.is_some() {
                // The next task may have begun before the end of the fast-forward.
                let shared = run.clone();
                fast_forwards.push(run.component().spawn(async move { step.run(&shared).await }));
                continue;
            }
            let next_ms = events.peek().map_or(snapshot.at_ms, |(at_ms, _)| *at_ms);
            perform(run, &step, Some(Duration::from_millis(next_ms.saturating_sub(at_ms)))).await;
            if let Some((_, ReplayEvent::Step(next))) = events.peek()
                && next_ms == at_ms
            {
                await_deletion(run, &step, &next.step).await;
            }
        }
        self.sleep_until(start + Duration::from_millis(snapshot.at_ms)).await;
        fast_forwards.iter().for_each(|task| task.abort());
    }

    pub(super) async fn sleep_until(&self, at: Duration) {
        let left = at.saturating_sub(self.inner.run.now());
        if !left.is_zero() {
            tokio::time::sleep(left).await;
        }
    }

    /// Repeats a step that was set aside, and records it with its new outcome. Fails if a step that was accepted is refused.
    pub(super) async fn repeat(&self, recorded: &RecordedStep, timeout: Duration) -> Result<(), Text> {
        let run = &self.inner.run;
        let (at, after) = self.moment();
        let mut step = recorded.to_step();
        let earlier = step.outcome.take();
        let mut result = Ok(());
        if let StepProgress::Done(done) = perform(run, &step, Some(timeout)).await
            && earlier.is_some()
        {
            step.outcome = Some(outcome_of(run, &step, &done));
            if earlier == Some(StepOutcome::Accepted) && step.outcome != earlier {
                result = done.map(drop).map_err(|failure| failure.error);
            }
        }
        self.inner.recorder.record_step(at, after, step);
        result
    }
}

/// Returns the starts of the later tasks and all steps, with their times, in order.
fn events<'a>(snapshot: &'a Snapshot, tasks: &[TaskRecord]) -> Vec<(u64, ReplayEvent<'a>)> {
    let mut events = Vec::new();
    for (index, task) in tasks.iter().enumerate() {
        if index > 0 {
            let at_ms = millis(task.setup_began.unwrap_or(task.began));
            events.push(((at_ms, index, false), ReplayEvent::Task(index)));
        }
        if let Some(ahead) = task.ahead {
            let is_after_task = task.end.is_some_and(|end| end.at <= ahead);
            events.push(((millis(ahead), index, is_after_task), ReplayEvent::WorkAhead));
        }
    }
    for recorded in &snapshot.steps {
        let task = recorded.task.unwrap_or(usize::MAX);
        events.push(((recorded.at_ms, task, recorded.after_task), ReplayEvent::Step(recorded)));
    }
    // The sort is stable, so the other events precede the steps of the same moment.
    events.sort_by_key(|(moment, _)| *moment);
    events.into_iter().map(|((at_ms, ..), event)| (at_ms, event)).collect()
}
