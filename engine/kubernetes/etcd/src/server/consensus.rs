//! The two operations that need the leader and a quorum: changes, which go through the Raft log, and the read index of
//! linearizable reads.

use std::sync::Arc;
use std::time::Duration;

use labkit_sim::{caused_by, current_cause};

use crate::api::Answer;
use crate::auth::AuthInfo;
use crate::cluster::shared::Cluster;
use crate::error::EtcdError;
use crate::member::{Member, timed_out};
use crate::payload::{self, Message, deliver};
use crate::peer::{Call, Reply};
use crate::proposal::{Command, Proposal};

/// Maximum size of a request (`--max-request-bytes`).
const REQUEST_BYTES_MAX: usize = 1_572_864;
/// Time after which an unanswered request for the read index is repeated (`readIndexRetryTime`).
const READ_INDEX_RETRY: Duration = Duration::from_millis(500);
/// Number of election timeouts without a leader after which the member rejects requests with
/// [`NoLeaderPolicy::WaitForElection`] (`maxNoLeaderCnt` in `v3rpc/interceptor.go`).
const LEADERLESS_MAX: u32 = 3;

/// How long a request waits at a member that knows no leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NoLeaderPolicy {
    /// Until the request's deadline.
    WaitForDeadline,
    /// As long as an election may take. After that, the client tries another member, because this one may be isolated.
    WaitForElection,
}

/// Handles one client's request at a member.
#[derive(Debug, Clone)]
pub(crate) struct Server {
    pub cluster: Arc<Cluster>,
    pub member: Arc<Member>,
    pub no_leader_policy: NoLeaderPolicy,
    /// The authenticated user, if authentication is enabled.
    pub auth_info: Option<AuthInfo>,
}

impl Server {
    /// Returns the leader that this member knows. If there is none, waits as long as `no_leader_policy` allows.
    pub(super) async fn leader(&self) -> Result<u64, EtcdError> {
        if let Some(leader) = self.member.leader().id {
            return Ok(leader);
        }
        tokio::select! {
            biased;
            leader = self.member.wait_leader() => Ok(leader),
            () = leader_missing(&self.cluster, &self.member), if self.no_leader_policy == NoLeaderPolicy::WaitForElection => {
                Err(EtcdError::NoLeader)
            }
        }
    }

    /// Runs `work` with the member's request timeout.
    pub(super) async fn with_request_timeout<T>(
        &self,
        work: impl Future<Output = Result<T, EtcdError>>,
    ) -> Result<T, EtcdError> {
        let started = self.member.now();
        match tokio::time::timeout(self.cluster.request_timeout(), work).await {
            Ok(done) => done,
            Err(_elapsed) => {
                Err(timed_out(started, self.member.leader(), self.cluster.config.election_timeout))
            }
        }
    }

    /// Sends a change to the leader, and waits until this member has applied it.
    pub(super) async fn propose(&self, command: Command) -> Answer {
        if command.size() > REQUEST_BYTES_MAX {
            return Err(EtcdError::RequestTooLarge);
        }
        let started = self.member.now();
        let leader = match self.member.leader().id {
            Some(leader) => leader,
            None => {
                let found = tokio::time::timeout(self.cluster.request_timeout(), self.leader());
                let Ok(leader) = Box::pin(found).await else {
                    self.member.counters.proposals_failed.add();
                    return Err(EtcdError::NotProposed);
                };
                leader?
            }
        };
        let (awaited, outcome) = self.member.register_request();
        let left = self.cluster.request_timeout().saturating_sub(self.member.now() - started);
        let answer = tokio::time::timeout(left, async {
            let proposal = Proposal {
                id: awaited.id,
                command,
                auth_info: self.auth_info.clone(),
                cause: current_cause(),
            };
            match self.member.queues.get() {
                Some(queues) if leader != self.member.id => queues.forward(proposal),
                Some(queues) if !self.member.is_transferring() => queues.append(proposal),
                _ => Box::pin(self.forward_proposal(leader, proposal)).await,
            }
            outcome.await.unwrap_or(Err(EtcdError::ConnectionLost))
        });
        answer.await.unwrap_or_else(|_elapsed| {
            self.member.counters.proposals_failed.add();
            Err(timed_out(started, self.member.leader(), self.cluster.config.election_timeout))
        })
    }

    /// Forwards a proposal to the leader. Errors are not reported: as in etcd, a lost proposal leads to a timeout.
    async fn forward_proposal(&self, leader: u64, mut proposal: Proposal) {
        if leader == self.member.id {
            return submit(&self.cluster, &self.member, proposal).await;
        }
        let name = self.cluster.name_of(leader);
        let message = payload::propose(&proposal.command);
        let Ok(sent) = deliver(self.cluster.world.network(), &self.member.name, &name, &message).await else {
            return;
        };
        let Some(leader) = self.cluster.running(leader) else { return };
        proposal.cause = Some(sent);
        let (cluster, at_leader) = (self.cluster.clone(), leader.clone());
        drop(leader.component.spawn(async move { submit(&cluster, &at_leader, proposal).await }));
    }

    /// Waits until this member has applied everything that the cluster had committed when this was called.
    pub(super) async fn linearize(&self) -> Result<(), EtcdError> {
        let began = self.member.now();
        let result = self.with_request_timeout(async {
            let index = match self.member.queues.get() {
                None => Box::pin(self.read_index()).await?,
                Some(queues) => tokio::select! {
                    biased;
                    index = queues.read_index() => index?,
                    () = leader_missing(&self.cluster, &self.member), if self.no_leader_policy == NoLeaderPolicy::WaitForElection => {
                        return Err(EtcdError::NoLeader);
                    }
                },
            };
            self.member.wait_applied(index).await;
            Ok(())
        })
        .await;
        if self.member.now().saturating_sub(began) > READ_INDEX_RETRY {
            self.member.counters.slow_reads.add();
        }
        result.inspect_err(|_| self.member.counters.failed_reads.add())
    }

    /// Asks the leader for its commit index.
    pub(super) async fn read_index(&self) -> Result<u64, EtcdError> {
        let leader = self.leader().await?;
        let mut leaders = self.member.watch_leader();
        let changed = leaders.wait_for(|now| now.id.is_some_and(|now| now != leader));
        let ask = async {
            loop {
                if let Some(index) = self.ask_read_index(leader).await {
                    return index;
                }
                tokio::time::sleep(READ_INDEX_RETRY).await;
            }
        };
        tokio::select! {
            biased;
            index = ask => Ok(index),
            _ = changed => Err(EtcdError::LeaderChanged),
        }
    }

    async fn ask_read_index(&self, leader: u64) -> Option<u64> {
        if leader == self.member.id {
            return confirmed_commit_index(&self.member).await;
        }
        if self.cluster.is_distributed() {
            let asked = self.cluster.ask(&self.member, leader, Call::ReadIndex);
            return match tokio::time::timeout(READ_INDEX_RETRY, asked).await.ok()?? {
                Reply::ReadIndex(index) => index,
                _ => None,
            };
        }
        let network = self.cluster.world.network();
        let name = self.cluster.name_of(leader);
        let sent = deliver(network, &self.member.name, &name, &Message::ReadIndex).await.ok()?;
        let leader = self.cluster.running(leader)?;
        let at_leader = leader.clone();
        let asked = async move { confirmed_commit_index(&at_leader).await };
        let index = leader.component.spawn(caused_by(Some(sent), asked)).await.ok()??;
        let answer = Message::ReadIndexResponse { index };
        caused_by(Some(sent), deliver(network, &name, &self.member.name, &answer)).await.ok()?;
        Some(index)
    }
}

/// Appends a proposal at the leader. If a leadership transfer is in progress, the proposal waits and is forwarded to
/// the new leader.
pub(crate) async fn submit(cluster: &Arc<Cluster>, member: &Member, mut proposal: Proposal) {
    member.wait_transfer_end().await;
    let leader = match member.leader().id {
        Some(leader) if leader != member.id && !member.is_elected() => leader,
        _ => return append(cluster, member, proposal).await,
    };
    if cluster.is_distributed() {
        cluster.ask(member, leader, Call::Append(proposal)).await;
        return;
    }
    let message = payload::propose(&proposal.command);
    let name = cluster.name_of(leader);
    let Ok(sent) = deliver(cluster.world.network(), &member.name, &name, &message).await else { return };
    let Some(leader) = cluster.running(leader) else { return };
    proposal.cause = Some(sent);
    let at_leader = leader.clone();
    let cluster = cluster.clone();
    drop(leader.component.spawn(async move { append(&cluster, &at_leader, proposal).await }));
}

pub(crate) async fn append(cluster: &Cluster, member: &Member, proposal: Proposal) {
    let deferred = cluster.deferred_proposals();
    if !deferred.is_empty() {
        // The trace must show the proposal's entry with its own cause, so the two do not share one.
        drop(member.raft().client_write_ff(Arc::new(deferred)).await);
    }
    // The result arrives through the log, at the request that waits for the proposal's id.
    match member.queues.get() {
        None => drop(member.raft().client_write_ff(Arc::new(vec![proposal])).await),
        Some(queues) => queues.append(proposal),
    }
}

/// Returns the commit index if a quorum confirms that this member still leads.
pub(crate) async fn confirmed_commit_index(member: &Member) -> Option<u64> {
    let (read_log_id, _applied) = member.raft().get_read_log_id().await.ok()?;
    Some(read_log_id.map_or(0, |id| id.index))
}

/// Returns when the member has been without a leader for longer than an election takes.
pub(crate) async fn leader_missing(cluster: &Cluster, member: &Member) {
    member.wait_leaderless(LEADERLESS_MAX * cluster.config.election_timeout).await;
}
