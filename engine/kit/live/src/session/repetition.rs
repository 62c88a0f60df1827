//! Repeats the work that a [reset](super::reset) has set aside, when its task begins again.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_checks::verdicts;
use labkit_replay::{Cue, Player, RecordedAnswer};
use labkit_reports::report::StepOutcome;
use labkit_run::state::Audience;
use labkit_steps::{Step, StepProgress, outcome_of, perform};
use labkit_text::text;

use super::Session;
use super::reset::{LaterEnd, LaterWork, pass_on_work_ahead, total_points};

impl Session {
    /// Repeats the work of an [adapted](Snapshot::adapt_to) snapshot, and tells the student how much of it is kept.
    pub(super) async fn repeat_adapted_work(&self) {
        let _guard = self.lock_judging().await;
        let ended = self.inner.state.lock().later.values().filter(|work| work.end.is_some()).count();
        self.repeat_later_work().await;
        let kept = self.inner.state.lock().done.len();
        let number = self.task_index() + 1;
        self.warn(if kept >= ended {
            text!("the lab has changed, so your work was repeated and checked again. All of it is kept")
        } else {
            text!("the lab has changed, so your work was repeated and checked again. Task {number} is open again, and earlier tasks are kept. Your work in later tasks is repeated when you reach them")
        });
    }

    /// Repeats the work that was set aside for the current task, if there is any.
    pub(super) fn repeat_later_work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let index = self.task_index();
            let Some(work) = self.inner.state.lock().later.get(&index).cloned() else { return };
            self.inner.state.lock().is_restoring = true;
            let session = self.clone();
            // A task of its own completes the work even if the request that has ended the previous task is cancelled.
            let repeated = self.inner.run.component().spawn(async move {
                let was_paused = session.thaw().await;
                session.repeat_task(index, work).await;
                session.inner.state.lock().is_restoring = false;
                session.pause_again(was_paused).await;
            });
            // The world reports a panic as a bug.
            let _ = repeated.await;
        })
    }

    /// Repeats the work of a task, and ends the task again if it is as complete as before. Otherwise the student
    /// continues with it.
    async fn repeat_task(&self, index: usize, work: LaterWork) {
        let run = &self.inner.run;
        let number = index + 1;
        let mut player = Player::new(run, vec![work.to_task_work()], run.now());
        self.repeat_steps(&mut player, &work.webhooks).await;
        for (id, answer) in &work.answers {
            run.answer(id, answer.clone());
        }
        // After the end of an exam, the repeated steps were not recorded.
        if self.exam().is_some_and(|(_, left)| left.is_zero()) {
            return;
        }
        self.inner.state.lock().later.remove(&index);
        self.inner.recorder.changed();
        if self.lab().has_free_order() {
            return;
        }
        let Some(LaterEnd { points: before, done: was_done, pause_ms, .. }) = work.end else { return };
        let outlook = self.outlook().await;
        let checks = verdicts(self.task(), outlook.judged.clone(), Audience::Student);
        let now = total_points(&checks);
        let is_done = self.mode().shows_results() && checks.iter().all(|check| check.verdict.is_good());
        let has_next_task = number < self.lab().tasks.len();
        if now < before && !is_done {
            self.warn(text!("your earlier work in task {number} was repeated, but now earns {now} points instead of {before}. Complete the task, or run labkit reset --task to start it over"));
        } else if was_done && !is_done && self.mode().shows_results() {
            self.warn(text!("your earlier work in task {number} was repeated, but does not pass all of its checks now. Run labkit check to see what is missing"));
        } else if is_done || has_next_task {
            self.complete_schedule().await;
            self.end_task(index, outlook, is_done && was_done).await;
            let has_work_after_end = pause_ms > 0 || work.steps.iter().any(|step| step.after_task);
            if has_work_after_end && has_next_task {
                if was_done {
                    self.begin_work_ahead();
                }
                self.repeat_steps(&mut player, &[]).await;
            }
            self.move_on_from(index).await;
            return;
        }
        pass_on_work_ahead(&mut self.inner.state.lock().later, self.lab(), index, &work);
    }

    /// Repeats work that was set aside up to the end of its task, or from there up to the next task.
    async fn repeat_steps(&self, player: &mut Player, webhooks: &[RecordedAnswer]) {
        let play = async {
            self.inner.recorder.begin_repetition(self.moment().after, webhooks);
            loop {
                match player.next_cue().await {
                    Some(Cue::Step { step, timeout }) => self.repeat_step(*step, timeout).await,
                    Some(Cue::WorkAhead(_)) => self.begin_work_ahead(),
                    Some(Cue::Answer(question)) => self.note_time_of_answer(&question).await,
                    Some(Cue::Idle) => {}
                    Some(Cue::End(_) | Cue::Open(_)) | None => break,
                }
            }
            self.inner.recorder.end_repetition(self.moment().after);
        };
        self.cluster().world().clock().run_accelerated(play).await;
    }

    /// Records the step with its new outcome, and warns if it was accepted and is refused now.
    async fn repeat_step(&self, mut step: Step, timeout: Option<Duration>) {
        let run = &self.inner.run;
        let moment = self.moment();
        let earlier = step.outcome.take();
        if let StepProgress::Done(result) = perform(run, &step, timeout).await
            && earlier.is_some()
        {
            step.outcome = Some(outcome_of(run, &step, &result));
            if let Err(failure) = result
                && earlier == Some(StepOutcome::Accepted)
                && step.outcome != earlier
            {
                self.warn(text!(
                    "a step of task {number} failed when it was repeated: {command}: {error}",
                    number = self.task_index() + 1,
                    command = step.command(),
                    error = failure.error
                ));
            }
        }
        self.inner.recorder.record_step(moment, Step { at: None, ..step });
    }
}
