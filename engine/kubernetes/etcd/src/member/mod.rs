//! A running member: its store, the requests that wait for it, and its view of the leader. Counterpart of
//! `etcdserver/server.go`. A restart creates a new `Member` from the disk.

mod apply;
pub(crate) mod exit;
mod leadership;
pub(crate) mod queues;
mod store_copy;
pub(crate) mod timer;
mod tokens;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use labkit_sim::watch;
use labkit_sim::{Component, World};
use openraft::metrics::RaftServerMetrics;
use openraft::{RaftMetrics, ServerState};
use parking_lot::{Mutex, MutexGuard};
use rand::RngCore;
use tokio::sync::{mpsc, oneshot};

pub(crate) use leadership::{Leader, timed_out};
pub(crate) use tokens::Tokens;

use crate::api::{Answer, EventKind, MemberInfo, Response, ResponseHeader, WatchRequest};
use crate::cluster::inspect::Writes;
use crate::config::{EtcdConfig, lease_ttl_min};
use crate::counters::Counters;
use crate::entry::{Applied, LogId, Membership, Node, Raft};
use crate::lease::LeaseTimers;
use crate::mvcc::{Listener, Store, WatchId, Watchers};
use crate::proposal::Proposal;
use crate::raft::log::LogStatus;
use exit::{Exit, ExitReason};

/// A proposal that takes longer to apply counts as slow (`--warning-apply-duration`).
const SLOW_APPLY: Duration = Duration::from_millis(100);
use queues::BatchQueues;
use timer::Timer;

/// A running member of the cluster.
#[derive(Debug)]
pub(crate) struct Member {
    pub id: u64,
    pub name: Arc<str>,
    pub component: Component,
    world: World,
    writes: Arc<Writes>,
    cluster_id: u64,
    election_timeout: Duration,
    /// Whether the world records who wins an election. It does so only for the store of the control plane.
    records_wins: bool,
    pub started_at: Duration,
    /// Whether leadership is being transferred. Meanwhile, the leader appends no new entries.
    is_transferring: watch::Sender<bool>,
    /// Term in which this member campaigns because of a leadership transfer; 0 for none.
    transfer_term: AtomicU64,
    exits: mpsc::UnboundedSender<Exit>,
    pub counters: Counters,
    /// Each AppendEntries in flight holds a clone.
    pub calls: Arc<()>,
    /// Set after Raft has read the disk.
    raft: OnceLock<RaftHandle>,
    /// Status of the member's log.
    log: OnceLock<Arc<LogStatus>>,
    /// Set if requests are batched.
    pub queues: OnceLock<BatchQueues>,
    state: Mutex<State>,
    timer: Mutex<Timer>,
    /// Index of the last applied log entry.
    applied: watch::Sender<u64>,
    /// The leader as this member sees it.
    leader: watch::Sender<Leader>,
    last_request: AtomicU64,
}

struct RaftHandle {
    raft: Raft,
    server: tokio::sync::watch::Receiver<RaftServerMetrics<u64, Node>>,
    /// All Raft metrics. Only rare administrative operations wait on this channel, because Tokio wakes multiple waiters
    /// in random order.
    all: tokio::sync::watch::Receiver<RaftMetrics<u64, Node>>,
}

impl std::fmt::Debug for RaftHandle {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RaftHandle").field("server", &self.server).finish_non_exhaustive()
    }
}

#[derive(Debug)]
pub(crate) struct State {
    pub store: Store,
    pub watchers: Watchers,
    pub lease_timers: LeaseTimers,
    pub tokens: Tokens,
    /// Client requests to this member whose proposals are not applied yet, by proposal id.
    waiting: BTreeMap<u64, oneshot::Sender<Answer>>,
    applied: Applied,
    /// The copy of the store for a snapshot, while one is made.
    store_copy: Option<store_copy::StoreCopy>,
}

impl Member {
    pub fn new(
        world: &World,
        component: Component,
        id: u64,
        cluster_id: u64,
        config: &EtcdConfig,
        exits: mpsc::UnboundedSender<Exit>,
        writes: Arc<Writes>,
    ) -> Member {
        let ticks = config.election_timeout.as_millis() / config.heartbeat_interval.as_millis().max(1);
        let timer = component
            .random(|rng| Timer::new(u32::try_from(ticks).unwrap_or(u32::MAX), config.members.into(), rng));
        let state = State {
            store: Store::new(lease_ttl_min(config)),
            watchers: Watchers::default(),
            lease_timers: LeaseTimers::default(),
            tokens: Tokens::default(),
            waiting: BTreeMap::new(),
            applied: Applied::default(),
            store_copy: None,
        };
        Member {
            id,
            name: component.name().into(),
            world: world.clone(),
            cluster_id,
            election_timeout: config.election_timeout,
            records_wins: config.own_name.is_none(),
            started_at: world.clock().elapsed(),
            is_transferring: watch::Sender::new(false),
            transfer_term: AtomicU64::new(0),
            exits,
            writes,
            counters: Counters::default(),
            calls: Arc::default(),
            raft: OnceLock::new(),
            log: OnceLock::new(),
            queues: OnceLock::new(),
            state: Mutex::new(state),
            timer: Mutex::new(timer),
            applied: watch::Sender::new(0),
            leader: watch::Sender::new(Leader::default()),
            // As in etcd: the member id in the upper bits, then a number that no earlier run has used.
            last_request: AtomicU64::new(id << 48 | component.random(RngCore::next_u64) >> 16),
            component,
        }
    }

    pub fn cluster_id(&self) -> u64 {
        self.cluster_id
    }

    pub fn set_raft(&self, raft: Raft, log: Arc<LogStatus>) {
        self.log.set(log).expect("a member's Raft is started once");
        let raft_handle = RaftHandle { server: raft.server_metrics(), all: raft.metrics(), raft };
        self.raft.set(raft_handle).expect("a member's Raft is started once");
    }

    pub fn raft(&self) -> &Raft {
        &self.raft_handle().raft
    }

    fn raft_handle(&self) -> &RaftHandle {
        self.raft.get().expect("a member is reachable only after its Raft was started")
    }

    pub fn metrics(&self) -> RaftMetrics<u64, Node> {
        self.raft_handle().all.borrow().clone()
    }

    /// Waits for a snapshot that is newer than `before` and returns its last entry. Returns `None` if Raft has ended.
    pub async fn wait_snapshot(&self, before: Option<LogId>) -> Option<LogId> {
        let mut all = self.raft_handle().all.clone();
        let newer = all.wait_for(|metrics| metrics.snapshot > before).await;
        newer.ok().and_then(|metrics| metrics.snapshot)
    }

    pub fn term(&self) -> u64 {
        self.raft.get().map_or(0, |raft_handle| raft_handle.server.borrow().vote.leader_id.term)
    }

    /// Returns the highest log index that this member knows to be committed.
    pub fn commit_index(&self) -> u64 {
        self.log.get().map_or(0, |log| log.commit_index())
    }

    /// Waits until this member's own log is on stable storage up to `index`.
    pub async fn wait_durable(&self, index: u64) {
        if let Some(log) = self.log.get() {
            log.wait_durable(index).await;
        }
    }

    /// Returns the durations of the log's disk syncs.
    #[cfg(feature = "grpc")]
    pub fn syncs(&self) -> Option<&crate::counters::Histogram> {
        self.log.get().map(|log| &log.syncs)
    }

    pub fn last_log_id(&self) -> Option<LogId> {
        self.raft().data_metrics().borrow().last_log
    }

    /// Returns the voters of the newest membership in this member's log.
    pub fn voters(&self) -> BTreeSet<u64> {
        // `voter_ids` would build the set twice, at every heartbeat.
        let metrics = self.raft_handle().all.borrow();
        let mut voters = BTreeSet::new();
        metrics.membership_config.membership().get_joint_config().iter().for_each(|ids| voters.extend(ids));
        voters
    }

    /// Waits until the newest membership in this member's log makes the member `id` a voter.
    pub async fn wait_voter(&self, id: u64) {
        let mut all = self.raft_handle().all.clone();
        let votes = |metrics: &RaftMetrics<u64, Node>| {
            metrics.membership_config.membership().voter_ids().any(|voter| voter == id)
        };
        // If Raft has ended, the membership does not change. Waits until the caller's deadline.
        if all.wait_for(votes).await.is_err() {
            std::future::pending::<()>().await;
        }
    }

    /// Whether the cluster has no other member, including learners.
    pub fn is_alone(&self) -> bool {
        self.raft_handle().all.borrow().membership_config.membership().nodes().nth(1).is_none()
    }

    pub fn is_learner(&self) -> bool {
        let membership = &self.raft_handle().all.borrow().membership_config;
        membership.membership().learner_ids().any(|id| id == self.id)
    }

    /// Returns the peer URLs of a member from the newest membership.
    pub fn peer_urls(&self, id: u64) -> Vec<String> {
        let all = self.raft_handle().all.borrow();
        let node = all.membership_config.membership().get_node(&id);
        node.map(|node| node.peer_urls.clone()).unwrap_or_default()
    }

    /// Returns every member's id and peer URLs from the newest membership in this member's log.
    #[cfg(feature = "grpc")]
    pub fn peers(&self) -> Vec<(u64, Vec<String>)> {
        let all = self.raft_handle().all.borrow();
        let nodes = all.membership_config.membership().nodes();
        nodes.map(|(id, node)| (*id, node.peer_urls.clone())).collect()
    }

    /// Returns the applied members, sorted by id, with the client URLs that they published. A member whose promotion to
    /// voter is in the log but not applied yet already counts as a voter.
    pub fn members(&self) -> Vec<MemberInfo> {
        let promised = self.voters();
        let state = self.locked();
        let membership = state.applied.membership.membership();
        let voters: BTreeSet<u64> = membership.voter_ids().chain(promised).collect();
        let info = |(id, node): (&u64, &Node)| {
            let published = state.store.admin.published.get(id);
            MemberInfo {
                id: *id,
                name: published.map_or(&node.name, |published| &published.name).clone(),
                peer_urls: node.peer_urls.clone(),
                client_urls: published.map(|published| published.client_urls.clone()).unwrap_or_default(),
                is_learner: !voters.contains(id),
            }
        };
        membership.nodes().map(info).collect()
    }

    /// Whether Raft has ended, for example because the disk failed.
    pub fn has_ended(&self) -> bool {
        self.raft_handle().server.has_changed().is_err()
    }

    /// Whether Raft has elected this member, even if it has lost its quorum since.
    pub fn is_elected(&self) -> bool {
        self.raft.get().is_some_and(|raft_handle| raft_handle.server.borrow().state == ServerState::Leader)
    }

    /// Returns this member's Raft role. A leader that has lost its quorum is a follower, as in etcd.
    pub fn role(&self) -> &'static str {
        let state = self.raft_handle().all.borrow().state;
        match state {
            ServerState::Leader if self.leader().id == Some(self.id) => "leader",
            ServerState::Leader => "follower",
            ServerState::Candidate => "candidate",
            ServerState::Learner => "learner",
            ServerState::Follower => "follower",
            ServerState::Shutdown => "down",
        }
    }

    pub fn header(&self) -> ResponseHeader {
        self.header_at(self.locked().store.revision())
    }

    fn header_at(&self, revision: i64) -> ResponseHeader {
        ResponseHeader { cluster_id: self.cluster_id, member_id: self.id, revision, raft_term: self.term() }
    }

    pub fn locked(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    pub fn now(&self) -> Duration {
        self.world.clock().elapsed()
    }

    /// Returns a new request id, which is never used again.
    pub fn next_request_id(&self) -> u64 {
        self.last_request.fetch_add(1, Ordering::Relaxed) + 1
    }
}

/// Registration of a request that waits for its proposal. Dropping it removes the registration.
#[derive(Debug)]
pub(crate) struct PendingRequest<'a> {
    member: &'a Member,
    pub id: u64,
}

impl Drop for PendingRequest<'_> {
    fn drop(&mut self) {
        self.member.locked().waiting.remove(&self.id);
    }
}

/// Operations that Raft's state machine calls.
impl Member {
    /// Applies a committed proposal, answers the request that waits for it, and notifies the watches.
    pub fn apply(&self, proposal: &Proposal) {
        let mut guard = self.locked();
        let state = &mut *guard;
        let (before, began) = (state.store.revision(), self.now());
        let answer = state
            .check_allowed(proposal)
            .and_then(|()| state.execute(proposal.command.clone(), proposal.cause, began));
        let after = state.store.revision();
        let header = self.header_at(after);
        if after > before {
            self.writes.applied(&state.store);
            state.watchers.notify(&state.store, after, header);
            state.store.changes_since(after).for_each(|change| match change.kind {
                EventKind::Put => self.counters.puts.add(),
                EventKind::Delete => self.counters.deletes.add(),
            });
        }
        match answer {
            Ok(Response::LeaseGrant(_)) => self.counters.leases_granted.add(),
            Ok(Response::LeaseRevoke(_)) => self.counters.leases_revoked.add(),
            _ => {}
        }
        if self.now().saturating_sub(began) > SLOW_APPLY {
            self.counters.slow_applies.add();
        }
        if let Some(waiting) = state.waiting.remove(&proposal.id) {
            // The client may have stopped waiting.
            let _ = waiting.send(answer.map(|response| response.with_header(header)));
        }
    }

    pub fn applied_state(&self) -> Applied {
        self.locked().applied.clone()
    }

    /// Sets the applied membership, and ends the members that were removed.
    pub fn set_membership(&self, membership: Membership) {
        let before = std::mem::replace(&mut self.locked().applied.membership, membership.clone());
        let gone =
            before.membership().nodes().filter(|(id, _)| membership.membership().get_node(id).is_none());
        for (id, _) in gone {
            self.locked().store.admin.removed.insert(*id);
            self.end_removed(*id);
        }
    }

    /// Ends a removed member.
    pub fn end_removed(&self, id: u64) {
        // Without a receiver, the world is shutting down.
        let _ = self.exits.send(Exit { id, reason: ExitReason::Removed });
    }

    pub fn set_applied(&self, last: Option<LogId>) {
        self.locked().applied.log_id = last;
        self.applied.send_replace(last.map_or(0, |id| id.index));
    }

    /// Replaces the store with that of a snapshot and returns the old one. Watches receive the changes between the two.
    pub fn restore(&self, store: Store, applied: Applied) -> Store {
        let old = {
            let mut guard = self.locked();
            let state = &mut *guard;
            state.finish_copy();
            let old = std::mem::replace(&mut state.store, store);
            let header = self.header_at(state.store.revision());
            state.watchers.notify_snapshot(&state.store, old.revision() + 1, header);
            state.applied.membership = applied.membership;
            old
        };
        self.set_applied(applied.log_id);
        old
    }

    /// Registers a request that waits for its proposal to be applied.
    pub fn register_request(&self) -> (PendingRequest<'_>, oneshot::Receiver<Answer>) {
        let id = self.next_request_id();
        let (sender, receiver) = oneshot::channel();
        self.locked().waiting.insert(id, sender);
        (PendingRequest { member: self, id }, receiver)
    }

    pub fn applied_index(&self) -> u64 {
        *self.applied.borrow()
    }

    pub async fn wait_applied(&self, index: u64) {
        if self.applied_index() >= index {
            return;
        }
        let mut applied = self.applied.subscribe();
        applied.wait_for(|applied| *applied >= index).await.expect("the member holds the sender");
    }

    /// Creates a watch; see [`Watchers::create`].
    pub fn watch(
        &self,
        watch_id: i64,
        request: WatchRequest,
        listener: Arc<dyn Listener>,
        new: bool,
    ) -> Option<WatchId> {
        let mut guard = self.locked();
        let state = &mut *guard;
        let header = self.header_at(state.store.revision());
        state.watchers.create(&state.store, watch_id, request, header, listener, new)
    }
}

#[cfg(feature = "grpc")]
impl State {
    /// Number of client requests that wait for their proposals.
    pub fn pending(&self) -> usize {
        self.waiting.len()
    }
}

impl Response {
    /// Completes the header of a response. Keeps its revision if it has one.
    pub fn with_header(mut self, header: ResponseHeader) -> Response {
        let own = match &mut self {
            Response::Range(r) => &mut r.header,
            Response::Put(r) => &mut r.header,
            Response::DeleteRange(r) => &mut r.header,
            Response::Txn(r) => &mut r.header,
            Response::Compact(r) => &mut r.header,
            Response::LeaseGrant(r) => &mut r.header,
            Response::LeaseRevoke(r) => &mut r.header,
            Response::LeaseKeepAlive(r) => &mut r.header,
            Response::LeaseTimeToLive(r) => &mut r.header,
            Response::LeaseLeases(r) => &mut r.header,
            Response::Status(r) => &mut r.header,
            Response::MemberList(r) => &mut r.header,
            Response::Member(r) => &mut r.header,
            Response::Alarm(r) => &mut r.header,
            Response::HashKv(r) => &mut r.header,
            Response::Snapshot(r) => &mut r.header,
            Response::Auth(r) => &mut r.header,
            Response::Done(header) => header,
        };
        let revision = if own.revision == 0 { header.revision } else { own.revision };
        *own = ResponseHeader { revision, ..header };
        self
    }
}
