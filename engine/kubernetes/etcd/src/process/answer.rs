//! Answers the calls of members in other processes.

use std::sync::Arc;

use crate::cluster::shared::Cluster;
use crate::member::Member;
use crate::peer::{Call, Reply};
use crate::raft::network;
use crate::{election, server};

/// Answers a call from the member `from`.
pub(super) async fn answer(
    cluster: &Arc<Cluster>,
    member: &Arc<Member>,
    from: u64,
    call: Call,
) -> Option<Reply> {
    if member.locked().store.admin.removed.contains(&from) {
        return Some(Reply::Removed);
    }
    Some(match call {
        Call::AppendEntries(rpc) => {
            Reply::AppendEntries(network::handle_append_entries(member, from, rpc).await.ok()?)
        }
        Call::InstallSnapshot(rpc) => match network::handle_install_snapshot(member, from, rpc).await {
            Ok(response) => Reply::InstallSnapshot(Ok(response)),
            Err(error) => Reply::InstallSnapshot(Err(error.into_api_error()?)),
        },
        Call::Vote(rpc) => Reply::Vote(network::handle_vote(member, rpc, false).await.ok()?),
        Call::TransferVote(rpc) => Reply::Vote(network::handle_vote(member, rpc, true).await.ok()?),
        Call::PreVote { term, last_log_id } => {
            Reply::PreVote(election::grants_pre_vote(member, term, last_log_id))
        }
        Call::TimeoutNow => {
            member.campaign_for_transfer().await;
            Reply::Accepted
        }
        Call::Propose(proposals) => {
            let (cluster, member) = (cluster.clone(), member.clone());
            drop(labkit_sim::spawn(async move {
                for proposal in proposals {
                    server::submit(&cluster, &member, proposal).await;
                }
            }));
            Reply::Accepted
        }
        Call::Append(proposal) => {
            server::append(cluster, member, proposal).await;
            Reply::Accepted
        }
        Call::ReadIndex => Reply::ReadIndex(server::confirmed_commit_index(member).await),
        Call::Change(change) => Reply::Change(server::change_as_leader(cluster, member, change).await),
        Call::Lease { id, renew, keys } => Reply::Lease(server::answer_lease_call(member, id, renew, keys)),
        Call::Ping => Reply::Pong(member.now().saturating_sub(member.started_at)),
        Call::Members => Reply::Members { cluster_id: cluster.id, members: member.peers() },
        Call::HasStarted { id } => {
            let state = member.locked();
            let published = state.store.admin.published.get(&id);
            Reply::HasStarted(published.is_some_and(|published| !published.client_urls.is_empty()))
        }
    })
}
