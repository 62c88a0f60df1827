//! The requests that end a lab's world: stop, and the moves in the history. The lab decides how it continues, and its host
//! acts on that.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_course::LabFolder;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{Cause, EndReason, Journal};

use super::checks::NewTask;
use super::{LiveLab, StartPoint, checks, exam, tasks};
use crate::protocol::requests::{Import, ResetTask, Restore, Return, ReturnToTask, Undo};
use crate::protocol::{Property, Request};
use crate::restart::Restart;

/// Lab time that a move waits for the points of the state that it leaves. A check that takes longer is usually about to
/// time out in a broken cluster, but a trial that passes can be slow.
const CHECK_TIMEOUT: Duration = Duration::from_secs(1);
const TRIAL_TIMEOUT: Duration = Duration::from_secs(30);

/// Reads a file of the client's computer.
type ReadFile<'a> = &'a (dyn Fn(&str) -> Result<Vec<u8>, Failure> + Sync);

/// How a lab continues after its world has ended.
#[derive(Debug, Clone)]
pub enum Termination {
    Stop,
    /// The lab restarts in a new world.
    Restart(Box<Restart>),
}

/// Ends the world if a request is cancelled after its move was recorded.
struct EndOnDrop<'a> {
    lab: &'a LiveLab,
    termination: Option<Termination>,
}

impl Drop for EndOnDrop<'_> {
    fn drop(&mut self) {
        if let Some(termination) = self.termination.take() {
            self.lab.end(termination);
        }
    }
}

impl LiveLab {
    /// Saves the work and returns the termination that a request asks for, which the caller must pass to [`LiveLab::end`].
    /// Returns `None` for all other requests.
    pub fn plan_termination<'a>(
        &'a self,
        request: &'a Request,
        read: ReadFile<'a>,
    ) -> BoxFuture<'a, Result<Option<Termination>, Failure>> {
        Box::pin(async move {
            self.permit(request)?;
            if matches!(request, Request::Stop(_)) {
                checks::save_points_at_rest(self).await;
                self.save_before_end(Some(EndReason::Stopped)).await?;
                return Ok(Some(Termination::Stop));
            }
            if !request.has(Property::Moves) {
                return Ok(None);
            }
            exam::permit(self, request)?;
            self.check_before_move().await;
            self.save_before_end(None).await?;
            self.require_own_world()?;
            let mut restart = self.record_move(request, read)?;
            if let Some(moved) = &mut restart.moved {
                moved.was_paused = self.clock().is_frozen() && !self.session.cluster().holds_messages();
            }
            self.state().has_moved = true;
            let mut guard =
                EndOnDrop { lab: self, termination: Some(Termination::Restart(Box::new(restart))) };
            // After an error, the next world tries again and reports it.
            let _ = self.store().await;
            Ok(guard.termination.take())
        })
    }

    /// Saves the work, and returns the state with which an edited version of the lab goes on. The caller must end this
    /// world, and start the next one with [`LiveOptions::change_lab`](super::LiveOptions::change_lab).
    pub async fn continue_in(&self, edited: &LabFolder) -> Result<Restart, Failure> {
        self.save_before_end(None).await?;
        self.require_own_world()?;
        let snapshot = self.session.snapshot(self.options.lab.digest());
        let journal =
            Journal { header: self.options.header(self.date()), snapshot, files: Default::default() };
        let restart = Restart::of(edited.name(), journal, edited).map_err(|_| {
            Failure::usage(text!("your work does not fit the new tasks; to start over with them, run labkit stop, and then labkit shell --fresh"))
        })?;
        self.state().has_moved = true;
        Ok(restart)
    }

    /// Records the move that a request asks for, and returns the state for the next world.
    fn record_move(&self, request: &Request, read: ReadFile<'_>) -> Result<Restart, Failure> {
        let options = &self.options;
        let now = self.date();
        let current = self.record_version()?.entry;
        match request {
            Request::Undo(Undo { count }) => options.undo(current, count.unwrap_or(1), now),
            Request::Redo(_) => options.redo(current, now),
            Request::Reset(_) => options.begin(StartPoint::Fresh, now),
            Request::Return(Return { to }) => options.begin(StartPoint::Named(to.clone()), now),
            Request::Restore(Restore { file }) => {
                options.begin(StartPoint::File { name: file.clone(), bytes: read(file)? }, now)
            }
            Request::Import(Import { work }) => {
                let name = text!("the file").in_language(options.language);
                options.begin(StartPoint::File { name, bytes: work.clone().into_bytes() }, now)
            }
            Request::ResetTask(ResetTask { task }) => {
                let number = tasks::find(self, task.as_deref())? + 1;
                options.go_back(self.snapshot_before_task(task.as_deref())?, Cause::ResetTask(number), now)
            }
            Request::ReturnToTask(ReturnToTask { task }) => {
                let number = tasks::find(self, Some(task))? + 1;
                options.go_back(self.snapshot_within_task(task)?, Cause::Goto(number), now)
            }
            _ => unreachable!("only these requests move"),
        }
    }

    /// Updates the points of the state that the student is about to leave.
    async fn check_before_move(&self) {
        if !self.session.mode().shows_results() || self.session.cluster().holds_messages() {
            return;
        }
        let has_trial = self.session.task().checks.iter().any(|check| check.has_trial());
        let timeout = if has_trial { TRIAL_TIMEOUT } else { CHECK_TIMEOUT };
        // Without a result, the work keeps the points of the last evaluation.
        let _ = self
            .with_host_timeout(tokio::time::timeout(timeout, checks::check(self, NewTask::NotShown)))
            .await;
    }

    /// Saves the work. If that fails, the host decides whether the world may end anyway.
    async fn save_before_end(&self, end: Option<EndReason>) -> Result<(), Failure> {
        if self.has_unsaved_work() && self.save(end).await.is_err() {
            return self.host.permit_loss();
        }
        Ok(())
    }

    /// Fails if another request has moved the work on to the next world.
    pub(super) fn require_own_world(&self) -> Result<(), Failure> {
        if self.state().has_moved {
            return Err(Failure::failed(text!("another command is restarting the lab"))
                .next(text!("run your command again")));
        }
        Ok(())
    }

    /// Leaves the session to another lab. The background jobs end, and requests that are still open record nothing.
    pub fn retire(&self) {
        self.state().has_moved = true;
        if let Some(workstation) = self.workstation.get() {
            workstation.processes.end();
        }
    }

    /// Asks the host to end the world.
    pub fn end(&self, termination: Termination) {
        self.termination.send_replace(Some(termination));
    }

    /// Waits for [`LiveLab::end`].
    pub async fn termination(&self) -> Termination {
        let mut changes = self.termination.subscribe();
        let termination =
            changes.wait_for(Option::is_some).await.ok().and_then(|termination| termination.clone());
        termination.expect("the lab holds the sender")
    }

    /// Describes a step that had another result when it was replayed.
    pub fn different_result(step: &str) -> Text {
        text!(
            "different result: {step}. This is the first step that differs from your earlier session. All your steps and finished tasks are kept. Run labkit check, and repeat the step if the current task needs it"
        )
    }
}
