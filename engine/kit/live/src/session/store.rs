//! Reads the earlier revisions of a live lab's etcd.

use std::time::Duration;

use labkit_reports::query::ObjectOrKey;
use labkit_reports::store_history::{self, StoreAtRevision, StoreHistory};
use labkit_text::Text;

use super::Session;

/// How long a lab that ends waits for the open requests of its clients.
const REQUESTS_TIMEOUT: Duration = Duration::from_millis(500);

impl Session {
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
}
