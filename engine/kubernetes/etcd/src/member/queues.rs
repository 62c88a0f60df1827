//! Queues of a member that batches its requests, see `server::batching`.

use tokio::sync::{mpsc, oneshot};

use crate::error::EtcdError;
use crate::proposal::Proposal;

/// A request that waits for the read index.
pub(crate) type Reader = oneshot::Sender<Result<u64, EtcdError>>;

/// Queues in which a member's requests wait for the next batch.
#[derive(Debug)]
pub(crate) struct BatchQueues {
    pub entries: mpsc::UnboundedSender<Proposal>,
    pub forwards: mpsc::UnboundedSender<Proposal>,
    pub readers: mpsc::UnboundedSender<Reader>,
}

impl BatchQueues {
    /// Appends a proposal at this member, which must be the leader. Errors are not reported: a lost proposal leads to a
    /// timeout.
    pub fn append(&self, proposal: Proposal) {
        let _ = self.entries.send(proposal);
    }

    /// Forwards a proposal to the leader, which is another member.
    pub fn forward(&self, proposal: Proposal) {
        let _ = self.forwards.send(proposal);
    }

    /// Returns the index up to which the cluster had committed the log when this was called.
    pub async fn read_index(&self) -> Result<u64, EtcdError> {
        let (reader, index) = oneshot::channel();
        // An error means that the member has ended.
        let _ = self.readers.send(reader);
        index.await.unwrap_or(Err(EtcdError::ConnectionLost))
    }
}
