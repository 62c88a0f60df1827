//! Moves a live lab on to its next task, whose setup runs in between.

use futures::future::BoxFuture;
use tokio::sync::MutexGuard;

use super::Session;
use crate::run::play::run_task_setup;
use crate::text::text;

impl Session {
    /// Waits until no task is being set up.
    pub async fn wait_for_setup(&self) {
        drop(self.inner.setting_up.lock().await);
    }

    /// Waits for the right to evaluate and end the current task.
    pub(super) async fn lock_judging(&self) -> MutexGuard<'_, ()> {
        let guard = self.inner.judging.lock().await;
        self.wait_for_setup().await;
        guard
    }

    /// Sets up and begins a task, and repeats the work that a reset has set aside for it.
    pub(super) fn move_on_to(&self, index: usize) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if self.lab().tasks[index].setup.is_empty() {
                self.set_up_and_begin(index).await;
                return self.repeat_later_work().await;
            }
            let (session, guard) = (self.clone(), self.inner.setting_up.clone().lock_owned().await);
            // A task of its own completes the setup even if the request that has ended the previous task is cancelled.
            let moved = self.inner.run.component().spawn(async move {
                let was_holding = std::mem::take(&mut session.inner.state.lock().frozen_for_messages);
                let was_paused = session.thaw().await && !was_holding;
                session.cluster().world().clock().run_accelerated(session.set_up_and_begin(index)).await;
                session.pause_again(was_paused).await;
                drop(guard);
                session.repeat_later_work().await;
            });
            // The world reports a panic as a bug.
            let _ = moved.await;
        })
    }

    pub(super) async fn set_up_and_begin(&self, index: usize) {
        let setup_began = (!self.lab().tasks[index].setup.is_empty()).then(|| self.inner.run.now());
        if let Some(failure) = run_task_setup(&self.inner.run, self.lab(), index).await {
            self.warn(text!("{failure}. Your earlier work may have caused this. To go back, run labkit reset --task {index}"));
        }
        self.begin(index, setup_began);
    }

    /// Stops the clock after work that needed it, if it was stopped before or Raft messages are held now.
    pub(super) async fn pause_again(&self, was_paused: bool) {
        if self.cluster().holds_messages() {
            self.freeze_for_messages().await;
        } else if was_paused {
            self.freeze().await;
        }
        self.inner.run.notify();
    }
}
