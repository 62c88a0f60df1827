//! Batches requests that arrive together, if each member runs in its own process. Proposals share a log entry, and thus
//! one disk sync per member (group commit), or a message to the leader. Reads share a request for the read index
//! (`linearizableReadLoop`).
//!
//! Proposals are batched here because openraft waits for the disk after every entry. In a lab, each proposal has its
//! own entry, as in etcd.

use std::sync::Arc;

use tokio::sync::mpsc;

use super::consensus::{NoLeaderPolicy, Server, submit};
use crate::cluster::shared::Cluster;
use crate::member::Member;
use crate::member::queues::{BatchQueues, Reader};
use crate::peer::Call;
use crate::proposal::Proposal;

/// Size at which a batch gets no more proposals.
const BATCH_BYTES: usize = 1 << 20;
const PROPOSALS_MAX: usize = 1024;

/// Starts batching the requests of a member.
pub(crate) fn start_batching(cluster: &Arc<Cluster>, member: &Arc<Member>) {
    let (entries, to_append) = mpsc::unbounded_channel();
    let (forwards, to_forward) = mpsc::unbounded_channel();
    let (readers, to_read) = mpsc::unbounded_channel();
    member.queues.set(BatchQueues { entries, forwards, readers }).expect("set once, here");
    let component = &member.component;
    component.spawn(append(member.clone(), to_append));
    component.spawn(forward(cluster.clone(), member.clone(), to_forward));
    component.spawn(read(cluster.clone(), member.clone(), to_read));
}

/// Waits for a proposal, and returns it with the others in the queue, as far as they fit in a batch.
async fn batch(queue: &mut mpsc::UnboundedReceiver<Proposal>) -> Option<Vec<Proposal>> {
    let first = queue.recv().await?;
    let mut bytes = first.command.size();
    let mut proposals = vec![first];
    while bytes < BATCH_BYTES
        && proposals.len() < PROPOSALS_MAX
        && let Ok(next) = queue.try_recv()
    {
        bytes += next.command.size();
        proposals.push(next);
    }
    Some(proposals)
}

/// Group commit: proposals that arrive while an entry is being appended share the next entry. Two concurrent entries
/// would only split the batches and cost more syncs, because openraft waits for its own disk before it takes the next
/// entry.
async fn append(member: Arc<Member>, mut queue: mpsc::UnboundedReceiver<Proposal>) {
    while let Some(proposals) = batch(&mut queue).await {
        // The result arrives through the log, at the requests that wait for the proposals' ids.
        let _ = member.raft().client_write(Arc::new(proposals)).await;
    }
}

async fn forward(cluster: Arc<Cluster>, member: Arc<Member>, mut queue: mpsc::UnboundedReceiver<Proposal>) {
    while let Some(proposals) = batch(&mut queue).await {
        let leader = member.wait_leader().await;
        if leader == member.id {
            for proposal in proposals {
                submit(&cluster, &member, proposal).await;
            }
            continue;
        }
        let mut leaders = member.watch_leader();
        tokio::select! {
            biased;
            _ = cluster.ask(&member, leader, Call::Propose(proposals)) => {}
            // A leader that does not respond must not delay the proposals for the next leader.
            _ = leaders.wait_for(|now| now.id != Some(leader)) => {}
        }
    }
}

async fn read(cluster: Arc<Cluster>, member: Arc<Member>, mut queue: mpsc::UnboundedReceiver<Reader>) {
    let server =
        Server { cluster, member, no_leader_policy: NoLeaderPolicy::WaitForDeadline, auth_info: None };
    while let Some(first) = queue.recv().await {
        let mut readers = vec![first];
        while let Ok(next) = queue.try_recv() {
            readers.push(next);
        }
        let index = server.read_index().await;
        for reader in readers {
            // The request may have been canceled.
            let _ = reader.send(index.clone());
        }
    }
}
