//! Changes of the membership, and leadership transfers. Counterpart of `etcdserver/server.go` from `AddMember` on.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use labkit_sim::caused_by;
use openraft::ChangeMembers;
use openraft::error::{ChangeMembershipError, ClientWriteError, RaftError};

use super::consensus::{NoLeaderPolicy, Server};
use crate::admin::{MemberChange, MemberChangeResponse};
use crate::api::{Answer, MemberInfo, Request, Response, ResponseHeader};
use crate::cluster::shared::Cluster;
use crate::command_line::is_change;
use crate::entry::Node;
use crate::error::EtcdError;
use crate::ids;
use crate::member::Member;
use crate::payload::{self, Message, deliver};
use crate::peer::{Call, Reply};
use crate::proposal::Command;

/// Every voter must have been connected for this long before the membership may grow (`HealthInterval`).
const HEALTH_INTERVAL: Duration = Duration::from_secs(5);
/// Part of the leader's log that a learner needs in order to count as in sync (`readyPercent`).
const READY: f64 = 0.9;
/// Maximum number of learners (`maxLearners`).
const LEARNERS_MAX: usize = 1;

impl Server {
    pub(super) fn member_infos(&self) -> Vec<MemberInfo> {
        let mut members = self.member.members();
        let unpublished = |member: &&mut MemberInfo| !member.name.is_empty() && member.client_urls.is_empty();
        for member in members.iter_mut().filter(unpublished) {
            member.client_urls = self.cluster.client_urls_of(member.id);
        }
        members
    }

    /// Asks the leader to change the membership, and waits until this member has applied the change.
    pub(super) async fn change_members(&self, change: MemberChange) -> Answer {
        let change = match change {
            MemberChange::Add { peer_urls, .. } | MemberChange::Update { peer_urls, .. }
                if !peer_urls.iter().all(|url| is_url(url)) || peer_urls.is_empty() =>
            {
                return Err(EtcdError::MemberBadUrls);
            }
            change => change,
        };
        let id = self.with_request_timeout(self.change_with_retries(&change)).await?;
        let members = self.member_infos();
        Ok(Response::Member(MemberChangeResponse { header: ResponseHeader::default(), id, members }))
    }

    /// Repeats the request until a leader answers. Returns the id of the changed member.
    async fn change_with_retries(&self, change: &MemberChange) -> Result<u64, EtcdError> {
        let mut unanswered = false;
        loop {
            let leader = self.leader().await?;
            let changed = self.request_change(leader, change).await;
            match (changed, change) {
                // A leader that was removed cannot send its response. If the member is gone at the next attempt, the
                // removal succeeded.
                (Some(Err(EtcdError::MemberNotFound)), MemberChange::Remove { id }) if unanswered => {
                    return Ok(*id);
                }
                (Some(Ok((id, _))), MemberChange::Remove { .. }) if id == self.member.id => return Ok(id),
                (Some(Ok((id, index))), _) => {
                    self.member.wait_applied(index).await;
                    return Ok(id);
                }
                (Some(Err(error)), _) => return Err(error),
                (None, _) => unanswered = true,
            }
            tokio::time::sleep(self.cluster.config.heartbeat_interval / 2).await;
        }
    }

    /// Returns the leader's response: the id of the changed member, and the log index of the change. Returns `None` if
    /// the leader is unreachable or has lost its leadership.
    async fn request_change(
        &self,
        leader: u64,
        change: &MemberChange,
    ) -> Option<Result<(u64, u64), EtcdError>> {
        if leader == self.member.id {
            return change_as_leader(&self.cluster, &self.member, change.clone()).await;
        }
        if self.cluster.is_distributed() {
            return match self.cluster.ask(&self.member, leader, Call::Change(change.clone())).await? {
                Reply::Change(changed) => changed,
                _ => None,
            };
        }
        let network = self.cluster.world.network();
        let name = self.cluster.name_of(leader);
        let request = Request::Member(change.clone());
        let (_, response) = payload::names(&request);
        let sent = deliver(network, &self.member.name, &name, &payload::request(&request)).await.ok()?;
        let leader = self.cluster.running(leader)?;
        let (cluster, at_leader, change) = (self.cluster.clone(), leader.clone(), change.clone());
        let changed = leader.component.spawn(caused_by(Some(sent), async move {
            change_as_leader(&cluster, &at_leader, change).await
        }));
        let changed = changed.await.ok()??;
        let done = changed.clone().map(|_| Response::Done(ResponseHeader::default()));
        let message = payload::answer(response, is_change(&request), &done);
        caused_by(Some(sent), deliver(network, &name, &self.member.name, &message)).await.ok()?;
        Some(changed)
    }

    /// Transfers leadership. The leader appends no new entries until `target` has the whole log. Then it asks `target`
    /// to campaign immediately.
    pub(super) async fn move_leader(&self, target: u64) -> Answer {
        if self.member.leader().id != Some(self.member.id) {
            return Err(EtcdError::NotLeader);
        }
        if !self.member.voters().contains(&target) {
            return Err(EtcdError::BadLeaderTransferee);
        }
        if target != self.member.id {
            self.member.set_transferring(true);
            let transferred = self.with_request_timeout(self.transfer_leadership(target)).await;
            self.member.set_transferring(false);
            transferred?;
        }
        Ok(Response::Done(ResponseHeader::default()))
    }

    async fn transfer_leadership(&self, target: u64) -> Result<(), EtcdError> {
        // As in etcd, an attempt lasts one election timeout. After that, the leader accepts writes again, but the
        // client waits longer.
        let attempt = tokio::time::timeout(self.cluster.config.election_timeout, async {
            self.member.wait_caught_up(target).await;
            self.send_timeout_now(target).await;
            self.wait_transferred().await
        });
        match attempt.await {
            Ok(transferred) => transferred,
            Err(_elapsed) => {
                self.member.set_transferring(false);
                self.wait_transferred().await
            }
        }
    }

    async fn send_timeout_now(&self, target: u64) {
        if self.cluster.is_distributed() {
            self.cluster.ask(&self.member, target, Call::TimeoutNow).await;
            return;
        }
        let name = self.cluster.name_of(target);
        let message = Message::TimeoutNow { term: self.member.term() };
        let network = self.cluster.world.network();
        if let Ok(sent) = deliver(network, &self.member.name, &name, &message).await
            && let Some(peer) = self.cluster.running(target)
        {
            let candidate = peer.clone();
            drop(peer.component.spawn(caused_by(Some(sent), async move {
                candidate.campaign_for_transfer().await;
            })));
        }
    }

    async fn wait_transferred(&self) -> Result<(), EtcdError> {
        let mut leader = self.member.watch_leader();
        let taken = leader.wait_for(|leader| leader.id.is_some_and(|id| id != self.member.id));
        taken.await.expect("the member holds the sender");
        Ok(())
    }
}

fn is_url(url: &str) -> bool {
    let host = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://"));
    host.is_some_and(|host| {
        host.rsplit_once(':').is_some_and(|(host, port)| {
            !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok()
        })
    })
}

/// Changes the membership if that is safe. Returns `None` if this member does not lead.
pub(crate) async fn change_as_leader(
    cluster: &Arc<Cluster>,
    member: &Arc<Member>,
    change: MemberChange,
) -> Option<Result<(u64, u64), EtcdError>> {
    if member.leader().id != Some(member.id) {
        return None;
    }
    let (id, changes) = match plan(cluster, member, change).await {
        Ok(planned) => planned,
        Err(error) => return Some(Err(error)),
    };
    let index = match changes {
        ChangeMembers::AddVoters(nodes) if member.voters().len() == 1 => {
            add_second_voter(cluster, member, id, nodes).await?
        }
        changes => commit(cluster, member, changes).await?,
    };
    Some(Ok((id, index)))
}

/// Returns the log index of the change, or `None` if this member does not lead.
async fn commit(cluster: &Arc<Cluster>, member: &Member, changes: ChangeMembers<u64, Node>) -> Option<u64> {
    loop {
        match member.raft().change_membership(changes.clone(), false).await {
            Ok(done) => return Some(done.log_id.index),
            Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(
                ChangeMembershipError::InProgress(_),
            ))) => tokio::time::sleep(cluster.config.heartbeat_interval).await,
            Err(_not_leader) => return None,
        }
    }
}

/// Adds the second voter. In etcd, the only voter can make this change without the new member. openraft needs the
/// consent of both, but the new member starts only after the change. The member is therefore first added as a learner,
/// which needs no consent. The entry that makes it a voter stays in the log until the member has started and accepts
/// it.
async fn add_second_voter(
    cluster: &Arc<Cluster>,
    member: &Arc<Member>,
    id: u64,
    nodes: BTreeMap<u64, Node>,
) -> Option<u64> {
    let index = commit(cluster, member, ChangeMembers::AddNodes(nodes)).await?;
    let (at, of) = (cluster.clone(), member.clone());
    drop(member.component.spawn(async move {
        commit(&at, &of, ChangeMembers::AddVoterIds(BTreeSet::from([id]))).await;
    }));
    member.wait_voter(id).await;
    Some(index)
}

async fn plan(
    cluster: &Arc<Cluster>,
    member: &Member,
    change: MemberChange,
) -> Result<(u64, ChangeMembers<u64, Node>), EtcdError> {
    let members = member.members();
    let find = |id| members.iter().find(|one| one.id == id).ok_or(EtcdError::MemberNotFound);
    let is_used = |urls: &[String], but: Option<u64>| {
        members
            .iter()
            .filter(|one| Some(one.id) != but)
            .flat_map(|one| &one.peer_urls)
            .any(|url| urls.contains(url))
    };
    let (started, voters) = started_voters(&members);
    match change {
        MemberChange::Add { peer_urls, learner } => {
            // As in `IsReadyToAddVotingMember`: a second member can always join the single member of a restored
            // cluster.
            let restored = started == 1 && voters == 1;
            if !learner && !restored && started < quorum(voters + 1) {
                return Err(EtcdError::MemberNotEnoughStarted);
            }
            if count_long_connected(&connected_voters(cluster, member).await) < voters {
                return Err(EtcdError::Unhealthy);
            }
            if is_used(&peer_urls, None) {
                return Err(EtcdError::PeerUrlExists);
            }
            if learner && members.iter().filter(|one| one.is_learner).count() >= LEARNERS_MAX {
                return Err(EtcdError::TooManyLearners);
            }
            let id = ids::member_id(&peer_urls, "", Some(cluster.id_salt()));
            cluster.register_peer(id, &peer_urls);
            let nodes = BTreeMap::from([(id, Node { name: String::new(), peer_urls })]);
            Ok((id, if learner { ChangeMembers::AddNodes(nodes) } else { ChangeMembers::AddVoters(nodes) }))
        }
        MemberChange::Promote { id } => {
            if !find(id)?.is_learner {
                return Err(EtcdError::MemberNotLearner);
            }
            if !in_sync(member, id) {
                return Err(EtcdError::LearnerNotReady);
            }
            if started + usize::from(!find(id)?.name.is_empty()) < quorum(voters + 1) {
                return Err(EtcdError::MemberNotEnoughStarted);
            }
            Ok((id, ChangeMembers::AddVoterIds(BTreeSet::from([id]))))
        }
        MemberChange::Remove { id } => {
            let gone = find(id)?;
            if gone.is_learner {
                return Ok((id, ChangeMembers::RemoveNodes(BTreeSet::from([id]))));
            }
            if started - usize::from(!gone.name.is_empty()) < quorum(voters - 1) {
                return Err(EtcdError::MemberNotEnoughStarted);
            }
            // A member that is down can always be removed, because it is not part of the quorum. Otherwise, a quorum of
            // the remaining members must have been connected for some time.
            let connected = connected_voters(cluster, member).await;
            if connected.contains_key(&id) && count_long_connected(&connected) < quorum(voters - 1) + 1 {
                return Err(EtcdError::Unhealthy);
            }
            Ok((id, ChangeMembers::RemoveVoters(BTreeSet::from([id]))))
        }
        MemberChange::Update { id, peer_urls } => {
            if is_used(&peer_urls, Some(id)) {
                return Err(EtcdError::PeerUrlExists);
            }
            let name = find(id)?.name.clone();
            if name.is_empty() {
                cluster.rename_peer(id, &peer_urls);
            }
            Ok((id, ChangeMembers::SetNodes(BTreeMap::from([(id, Node { name, peer_urls })]))))
        }
    }
}

fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// Returns the number of voters that have ever started, and the number of all voters.
fn started_voters(members: &[MemberInfo]) -> (usize, usize) {
    let voters = members.iter().filter(|one| !one.is_learner);
    (voters.clone().filter(|one| !one.name.is_empty()).count(), voters.count())
}

fn in_sync(member: &Member, learner: u64) -> bool {
    let metrics = member.metrics();
    let of = |id| metrics.replication.as_ref()?.get(&id).copied().flatten().map(|log_id| log_id.index);
    let last = metrics.last_log_index.unwrap_or(0);
    // Log indexes are far below the limit of exact integers in `f64`.
    of(learner).is_some_and(|matched| matched as f64 > last as f64 * READY)
}

/// Number of voters that have been connected for [`HEALTH_INTERVAL`].
fn count_long_connected(connected: &BTreeMap<u64, Duration>) -> usize {
    connected.values().filter(|long| **long >= HEALTH_INTERVAL).count()
}

/// Returns the voters that respond, and how long each has been connected to this member. This member counts as always
/// connected to itself (`numConnectedSince`).
async fn connected_voters(cluster: &Arc<Cluster>, member: &Member) -> BTreeMap<u64, Duration> {
    let asked: FuturesUnordered<_> = member
        .voters()
        .into_iter()
        .filter(|peer| *peer != member.id)
        .map(|peer| {
            let ping = ping(cluster, member, peer);
            let ping = tokio::time::timeout(cluster.config.election_timeout, ping);
            async move {
                let started = ping.await.ok().flatten()?;
                let since = started.max(member.started_at).max(member.connected_since(peer));
                Some((peer, member.now().saturating_sub(since)))
            }
        })
        .collect();
    let mut connected: BTreeMap<u64, Duration> = asked.filter_map(|peer| async move { peer }).collect().await;
    if member.voters().contains(&member.id) {
        connected.insert(member.id, Duration::MAX);
    }
    connected
}

/// Returns when a member was started, if it responds.
async fn ping(cluster: &Cluster, member: &Member, peer: u64) -> Option<Duration> {
    if cluster.is_distributed() {
        return match cluster.ask(member, peer, Call::Ping).await? {
            Reply::Pong(since) => Some(member.now().saturating_sub(since)),
            _ => None,
        };
    }
    let (network, from, peer) = (cluster.world.network(), &member.name, cluster.running(peer)?);
    cluster.can_connect(from, &peer.name).then_some(())?;
    network.pass(from, &peer.name).await.ok()?;
    peer.component.spawn(async {}).await.ok()?;
    network.pass(&peer.name, from).await.ok()?;
    Some(peer.started_at)
}

/// Publishes this member's attributes as soon as it can reach the cluster.
pub(crate) async fn publish(cluster: Arc<Cluster>, member: Arc<Member>) {
    let (id, name) = (member.id, member.name.to_string());
    let client_urls = if cluster.is_distributed() { cluster.client_urls_of(id) } else { Vec::new() };
    let published = Command::Publish { id, name, client_urls };
    let server =
        Server { cluster, member, no_leader_policy: NoLeaderPolicy::WaitForDeadline, auth_info: None };
    while server.propose(published.clone()).await.is_err() {
        tokio::time::sleep(server.cluster.config.heartbeat_interval).await;
    }
}
