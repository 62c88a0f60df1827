//! The store in a [sleeping world](labkit_sim::sleep). Writes that clients have skipped are deferred: they enter the log
//! before the next proposal, with the revisions that they would have had.

use std::fmt::Debug;
use std::sync::Arc;

use labkit_sim::{KeepAwake, RecordId};

use super::Etcd;
use super::shared::Cluster;
use crate::api::{PutRequest, Request, WatchRequest};
use crate::proposal::{Command, Proposal};

/// Tells the store which writes were skipped, and which clients could notice that.
pub trait SleepPolicy: Debug + Send + Sync {
    /// Returns the writes that were skipped since the last call, oldest first.
    fn take_deferred(&self) -> Vec<DeferredPut>;

    /// Is called before a request is sent. Returns whether it must wait for the deferred writes.
    fn before_request(&self, client: &str, request: &Request) -> bool;

    /// Is called before a watch begins. The watch holds the result.
    fn before_watch(&self, client: &str, request: &WatchRequest) -> Option<KeepAwake>;
}

/// The last of the skipped writes to a key.
#[derive(Debug)]
pub struct DeferredPut {
    /// The number of revisions before this write that stay empty.
    pub gap: i64,
    /// The write is dropped unless the key still has this revision.
    pub mod_revision: i64,
    pub put: PutRequest,
    pub cause: RecordId,
}

impl Etcd {
    /// Lets this store sleep with its world. Only the first call has an effect.
    pub fn set_sleep_policy(&self, policy: Arc<dyn SleepPolicy>) {
        self.cluster.sleep_policy.get_or_init(|| policy);
    }

    /// Commits the deferred writes, and waits until the running members have applied them. Gives up after an election
    /// timeout.
    pub async fn commit_deferred(&self) {
        let members = self.cluster.all_running();
        let Some(leader) = members.iter().find(|member| member.leader().id == Some(member.id)) else {
            return;
        };
        let applied = async {
            // The entry is needed even if it is empty, because an earlier one with the writes may be in flight.
            let proposals = Arc::new(self.cluster.deferred_proposals());
            let Ok(written) = leader.raft().client_write(proposals).await else { return };
            for member in &members {
                member.wait_applied(written.log_id.index).await;
            }
        };
        let _ = tokio::time::timeout(self.cluster.config.election_timeout, applied).await;
    }
}

impl Cluster {
    pub fn is_asleep(&self) -> bool {
        self.sleep_policy.get().is_some() && self.world.sleep().is_asleep()
    }

    /// Takes the deferred writes, which the caller must append to the log.
    pub fn deferred_proposals(&self) -> Vec<Proposal> {
        let Some(policy) = self.sleep_policy.get() else { return Vec::new() };
        let proposal = |DeferredPut { gap, mod_revision, put, cause }| Proposal {
            // No request waits for it.
            id: 0,
            command: Command::DeferredPut { gap, mod_revision, put },
            auth_info: None,
            cause: Some(cause),
        };
        policy.take_deferred().into_iter().map(proposal).collect()
    }
}
