//! Restores a live lab from a snapshot. A new lab repeats the steps in the same order and at the same times, with the clock
//! running as fast as possible. The same random seed and date give the same generated names, uids and leaders.

use std::time::Duration;

use futures::future::BoxFuture;
use jiff::SignedDuration;
use labkit_cluster::{BootError, Cluster, ClusterSpec};
use labkit_course::PlayedTask;
use labkit_notation::duration::LabDuration;
use labkit_replay::{Cue, Player, ScheduledJob, TaskWork, boot_at};
use labkit_reports::report::Divergence;
use labkit_sim::{Pace, World};
use labkit_steps::{InputStep, SessionPart, Step, perform};
use labkit_text::text;

use super::Session;
use super::snapshot::Snapshot;

/// How long before the start of a lab its certificates become valid.
const BACKDATED: SignedDuration = SignedDuration::from_mins(5);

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
        let run = &self.inner.run;
        let recorder = &self.inner.recorder;
        let saved = snapshot.recording(self.lab());
        self.inner.state.lock().is_restoring = true;
        self.warn_of_future_date();
        self.cluster().world().reproduce(snapshot.edition, snapshot.winners.clone());
        recorder.begin_repetition(run.moment().after, &snapshot.webhooks);
        let work = if saved.tasks.is_empty() {
            snapshot.undivided_work()
        } else {
            saved.work(Duration::from_millis(snapshot.at_ms))
        };
        self.replay(work).await;
        recorder.end_repetition(run.moment().after);
        recorder.adopt(saved);
        let divergence = run.divergence();
        self.close_pod_sessions();
        for omission in &snapshot.omissions {
            recorder.record_omission(omission.clone());
        }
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
        match divergence {
            Some(Divergence { command, error: Some(error), .. }) => vec![format!("{command}: {}", error.en)],
            Some(Divergence { command, .. }) => vec![command],
            None => Vec::new(),
        }
    }

    /// Warns if the work began in this computer's future. Real clients check the cluster's certificate authority with
    /// this computer's clock.
    fn warn_of_future_date(&self) {
        let clock = self.cluster().world().clock();
        if clock.pace() == Pace::Wall && clock.start_date() - BACKDATED > clock.now() - clock.ahead_of_host()
        {
            let date = clock.start_date().strftime("%FT%TZ").to_string();
            self.warn(text!("this work was started at {date}, which is in the future for this computer. Until then, kubectl rejects the cluster's certificate. Check this computer's clock"));
        }
    }

    /// Closes the sessions with containers that a replay has left open. The clients of these sessions are gone, so
    /// later replays must close them at this moment, too.
    pub(super) fn close_pod_sessions(&self) {
        let moment = self.moment();
        for session in self.inner.run.disconnect_pod_sessions() {
            let input = InputStep { session, stdin: None, close: Some(SessionPart::Connection) };
            self.inner.recorder.record_step(moment, Step { input: Some(input), ..Step::default() });
        }
    }

    /// Takes over the snapshot's answers, verdicts and hints, which a replay of its steps does not produce.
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
        state.earlier_runs = snapshot.earlier_runs.clone();
        state.effort = snapshot.effort.clone();
        state.is_restoring = false;
    }

    /// Plays saved work, whose first task has begun. Its verdicts are saved, too, so no task is judged.
    pub(super) async fn replay(&self, work: Vec<TaskWork>) {
        let run = &self.inner.run;
        let mut player = Player::new(run, work, self.inner.recorder.start());
        let play = async {
            while let Some(cue) = player.next_cue().await {
                match cue {
                    Cue::Open(index) => self.set_up_and_begin(index).await,
                    Cue::Step { step, timeout } => drop(perform(run, &step, timeout).await),
                    Cue::WorkAhead(_) => self.begin_work_ahead(),
                    Cue::Answer(question) => {
                        self.task().measure_for_answer(run, &question);
                        tokio::task::yield_now().await;
                    }
                    Cue::Idle | Cue::End(_) => {}
                }
            }
        };
        self.cluster().world().clock().run_accelerated(play).await;
    }
}

impl Snapshot {
    /// Returns all steps as the work in one task, for a replay in which no task begins.
    pub(super) fn undivided_work(&self) -> Vec<TaskWork> {
        let steps = self.steps.iter().map(|recorded| Step { after_task: false, ..recorded.to_timed_step() });
        let lasted = LabDuration(Duration::from_millis(self.at_ms));
        vec![TaskWork {
            steps: steps.collect(),
            played: Some(PlayedTask { lasted, ..PlayedTask::default() }),
        }]
    }
}
