//! Stops and restarts the clock of a live lab: on request, and while the student delivers Raft messages one by one.

use labkit_cluster::RaftView;
use labkit_steps::{Raft, Step};
use labkit_text::Text;

use super::Session;

impl Session {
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

    /// Controls the delivery of Raft messages. The lab's clock is stopped while messages are held.
    pub async fn raft(&self, raft: Raft) -> Result<RaftView, Text> {
        self.lab().submission.permit("raft")?;
        // Wait for a running evaluation: its requests must not be held.
        let _guard = if raft == Raft::Hold { Some(self.lock_judging().await) } else { None };
        if raft == Raft::Hold && !self.cluster().holds_messages() {
            self.freeze_for_messages().await;
        }
        let moment = self.moment();
        let view = raft.perform(&self.inner.run).await;
        if view.is_ok() {
            self.record_command(moment, Step { raft: Some(raft), ..Step::default() });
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
    pub(super) async fn freeze_for_messages(&self) {
        let stopped = self.freeze().await;
        self.inner.state.lock().frozen_for_messages = stopped;
    }
}
