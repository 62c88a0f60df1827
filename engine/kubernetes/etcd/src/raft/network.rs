//! Sends openraft's messages over simulated links, or to members in other processes.

use std::sync::Arc;
use std::time::Duration;

use labkit_sim::caused_by;
use openraft::error::{InstallSnapshotError, NetworkError, RPCError, RaftError, RemoteError};
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::{CommittedLeaderId, EntryPayload};

use crate::cluster::shared::Cluster;
use crate::entry::{Entry, LogId, Node, TypeConfig, size_of};
use crate::error::EtcdError;
use crate::member::Member;
use crate::payload::{Message, index_of};
use crate::peer::{Call, Reply};

/// An AppendEntries to another process gets no more entries after it has reached this size.
const APPEND_BYTES: usize = 1 << 20;

/// Creates a member's links to its peers.
pub(crate) struct Links {
    pub cluster: Arc<Cluster>,
    pub member: Arc<Member>,
}

impl RaftNetworkFactory<TypeConfig> for Links {
    type Network = Link;

    async fn new_client(&mut self, target: u64, _: &Node) -> Link {
        Link { cluster: self.cluster.clone(), member: self.member.clone(), target }
    }
}

/// A member's link to one peer.
pub(crate) struct Link {
    cluster: Arc<Cluster>,
    member: Arc<Member>,
    target: u64,
}

type CallError<E> = RPCError<u64, Node, E>;

impl Link {
    /// Sends `request` to the peer, runs `call` there and sends the response back.
    async fn call<T, E, Fut>(
        &self,
        request: Message,
        call: impl FnOnce(Arc<Member>) -> Fut,
        answer: impl FnOnce(&T) -> Message,
    ) -> Result<T, CallError<E>>
    where
        E: std::error::Error,
        Fut: Future<Output = Result<T, E>>,
    {
        let network = self.cluster.world.network();
        let name = self.cluster.name_of(self.target);
        let unreachable = |error: &(dyn std::error::Error + 'static)| {
            RPCError::Network(NetworkError::new(&std::io::Error::other(error.to_string())))
        };
        if !self.cluster.can_connect(&self.member.name, &name) {
            return Err(unreachable(&EtcdError::ConnectionLost));
        }
        let sent =
            network.transmit(&self.member.name, &name, request).await.map_err(|error| unreachable(&error))?;
        let peer =
            self.cluster.running(self.target).ok_or_else(|| unreachable(&EtcdError::ConnectionLost))?;
        let response =
            call(peer).await.map_err(|error| RPCError::RemoteError(RemoteError::new(self.target, error)))?;
        let back = network.transmit(&name, &self.member.name, answer(&response));
        caused_by(Some(sent), back).await.map_err(|error| unreachable(&error))?;
        Ok(response)
    }

    /// Waits as after a failed dial. Otherwise openraft would retry forever without any simulated time passing.
    async fn back_off(&self) {
        tokio::time::sleep(self.cluster.config.heartbeat_interval).await;
    }
}

impl RaftNetwork<TypeConfig> for Link {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        _: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, CallError<RaftError<u64>>> {
        let _in_flight = self.member.calls.clone();
        let term = rpc.vote.leader_id.term;
        let commit = index_of(rpc.leader_commit);
        let heartbeat =
            rpc.entries.is_empty() && self.member.acknowledged_commit(self.target) == Some(commit);
        let request = Message::AppendEntries {
            term,
            prev_index: index_of(rpc.prev_log_id),
            entries: rpc.entries.len(),
            commit,
            heartbeat,
        };
        let cause = rpc.entries.iter().find_map(cause_of);
        let began = self.member.now();
        let leader = self.member.id;
        let last = rpc.entries.last().map(|entry| entry.log_id).or(rpc.prev_log_id);
        if self.cluster.is_distributed() {
            let response = Box::pin(self.append_remote(rpc)).await;
            return self.handle_append_response(response, commit, last, began).await;
        }
        self.member.counters.bytes_sent.add(self.target, rpc.entries.iter().map(size_of).sum());
        let append =
            |peer: Arc<Member>| Box::pin(async move { handle_append_entries(&peer, leader, rpc).await });
        let answer = |response: &AppendEntriesResponse<u64>| match response {
            AppendEntriesResponse::HigherVote(vote) => {
                Message::AppendEntriesResponse { term: vote.leader_id.term, success: false, heartbeat }
            }
            response => Message::AppendEntriesResponse { term, success: !response.is_conflict(), heartbeat },
        };
        let response = caused_by(cause, self.call(request, append, answer)).await;
        self.handle_append_response(response, commit, last, began).await
    }

    async fn install_snapshot(
        &mut self,
        rpc: InstallSnapshotRequest<TypeConfig>,
        _: RPCOption,
    ) -> Result<InstallSnapshotResponse<u64>, CallError<RaftError<u64, InstallSnapshotError>>> {
        let request = Message::InstallSnapshot {
            term: rpc.vote.leader_id.term,
            last_index: index_of(rpc.meta.last_log_id),
            offset: rpc.offset,
            bytes: rpc.data.len(),
        };
        let leader = self.member.id;
        if self.cluster.is_distributed() {
            let response = self.install_remote(rpc).await;
            return self.handle_install_response(response).await;
        }
        let install = |peer: Arc<Member>| async move { handle_install_snapshot(&peer, leader, rpc).await };
        let answer = |response: &InstallSnapshotResponse<u64>| Message::InstallSnapshotResponse {
            term: response.vote.leader_id.term,
        };
        let response = self.call(request, install, answer).await;
        self.handle_install_response(response).await
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<u64>,
        _: RPCOption,
    ) -> Result<VoteResponse<u64>, CallError<RaftError<u64>>> {
        let request = Message::Vote { term: rpc.vote.leader_id.term, last_index: index_of(rpc.last_log_id) };
        let transfer = self.member.is_transfer(rpc.vote.leader_id.term);
        if self.cluster.is_distributed() {
            let call = if transfer { Call::TransferVote(rpc) } else { Call::Vote(rpc) };
            return match self.cluster.ask(&self.member, self.target, call).await {
                Some(Reply::Vote(response)) => Ok(response),
                _ => Err(unreachable()),
            };
        }
        let vote = |peer: Arc<Member>| async move { handle_vote(&peer, rpc, transfer).await };
        let answer = |response: &VoteResponse<u64>| Message::VoteResponse {
            term: response.vote.leader_id.term,
            granted: response.vote_granted,
        };
        self.call(request, vote, answer).await
    }
}

/// Calls to members in other processes.
impl Link {
    /// Sends as many of the entries as fit in one message.
    async fn append_remote(
        &self,
        mut rpc: AppendEntriesRequest<TypeConfig>,
    ) -> Result<AppendEntriesResponse<u64>, CallError<RaftError<u64>>> {
        let count = rpc.entries.len();
        let mut bytes = 0;
        let fits = rpc.entries.iter().take_while(|entry| {
            let room = bytes < APPEND_BYTES;
            bytes += size_of(entry);
            room
        });
        let fits = fits.count();
        rpc.entries.truncate(fits);
        self.member.counters.bytes_sent.add(self.target, rpc.entries.iter().map(size_of).sum());
        let last = rpc.entries.last().map(|entry| entry.log_id);
        match self.cluster.ask(&self.member, self.target, Call::AppendEntries(rpc)).await {
            Some(Reply::AppendEntries(AppendEntriesResponse::Success)) if fits < count => {
                Ok(AppendEntriesResponse::PartialSuccess(last))
            }
            Some(Reply::AppendEntries(response)) => Ok(response),
            _ => Err(unreachable()),
        }
    }

    async fn install_remote(
        &self,
        rpc: InstallSnapshotRequest<TypeConfig>,
    ) -> Result<InstallSnapshotResponse<u64>, CallError<RaftError<u64, InstallSnapshotError>>> {
        match self.cluster.ask(&self.member, self.target, Call::InstallSnapshot(rpc)).await {
            Some(Reply::InstallSnapshot(Ok(response))) => Ok(response),
            Some(Reply::InstallSnapshot(Err(error))) => {
                Err(RPCError::RemoteError(RemoteError::new(self.target, RaftError::APIError(error))))
            }
            _ => Err(unreachable()),
        }
    }

    /// Handles the response to an InstallSnapshot.
    async fn handle_install_response(
        &self,
        response: Result<InstallSnapshotResponse<u64>, CallError<RaftError<u64, InstallSnapshotError>>>,
    ) -> Result<InstallSnapshotResponse<u64>, CallError<RaftError<u64, InstallSnapshotError>>> {
        match &response {
            Ok(_) => self.member.record_follower_response(self.target, None),
            Err(_) => self.back_off().await,
        }
        response
    }

    /// Handles the response to an AppendEntries.
    async fn handle_append_response(
        &self,
        response: Result<AppendEntriesResponse<u64>, CallError<RaftError<u64>>>,
        commit: u64,
        last: Option<LogId>,
        began: Duration,
    ) -> Result<AppendEntriesResponse<u64>, CallError<RaftError<u64>>> {
        match &response {
            Ok(AppendEntriesResponse::HigherVote(_)) => {}
            Ok(_) => {
                let took = self.member.now().saturating_sub(began);
                self.member.counters.round_trips.observe(self.target, took);
                self.member.record_follower_response(self.target, Some(commit));
                // After this response, Raft may find a quorum that includes this member, so the entries must be durable
                // here too. openraft counts the leader's copy as soon as it is written.
                if let Some(last) = last {
                    self.member.wait_durable(last.index).await;
                }
            }
            Err(_) => {
                self.member.counters.send_failures.add(self.target, 1);
                self.back_off().await;
            }
        }
        response
    }
}

fn unreachable<E: std::error::Error>() -> CallError<E> {
    RPCError::Network(NetworkError::new(&std::io::Error::other(EtcdError::ConnectionLost.to_string())))
}

/// Appends entries from `leader` at a follower.
pub(crate) async fn handle_append_entries(
    member: &Member,
    leader: u64,
    rpc: AppendEntriesRequest<TypeConfig>,
) -> Result<AppendEntriesResponse<u64>, RaftError<u64>> {
    member.counters.bytes_received.add(leader, rpc.entries.iter().map(size_of).sum());
    let response = member.raft().append_entries(rpc).await?;
    if !matches!(response, AppendEntriesResponse::HigherVote(_)) {
        member.record_leader_message(leader);
    }
    Ok(response)
}

/// Adds a chunk of a snapshot from `leader` at a follower.
pub(crate) async fn handle_install_snapshot(
    member: &Member,
    leader: u64,
    rpc: InstallSnapshotRequest<TypeConfig>,
) -> Result<InstallSnapshotResponse<u64>, RaftError<u64, InstallSnapshotError>> {
    let response = member.raft().install_snapshot(rpc).await?;
    member.record_leader_message(leader);
    Ok(response)
}

/// Handles a vote request at a voter. In a leadership transfer, the leader's lease does not prevent the vote
/// (`campaignTransfer`).
pub(crate) async fn handle_vote(
    member: &Member,
    rpc: VoteRequest<u64>,
    transfer: bool,
) -> Result<VoteResponse<u64>, RaftError<u64>> {
    if transfer {
        // openraft does not support such votes. But it grants no lease to a leader that is not known to have won. The
        // voter therefore gets an AppendEntries with the new term first. It stores the term and rejects the message,
        // because the previous entry does not exist. Then it compares the candidate's log as usual.
        let nowhere = LogId::new(CommittedLeaderId::new(rpc.vote.leader_id.term, 0), u64::MAX - 1);
        let news = AppendEntriesRequest {
            vote: rpc.vote,
            prev_log_id: Some(nowhere),
            entries: Vec::new(),
            leader_commit: None,
        };
        member.raft().append_entries(news).await?;
    }
    let response = member.raft().vote(rpc).await?;
    if response.vote_granted {
        member.record_granted_vote();
    }
    Ok(response)
}

fn cause_of(entry: &Entry) -> Option<labkit_sim::RecordId> {
    match &entry.payload {
        EntryPayload::Normal(proposals) => proposals.iter().find_map(|proposal| proposal.cause),
        EntryPayload::Blank | EntryPayload::Membership(_) => None,
    }
}
