//! A member's view of the leader, and the events that change it.

use std::error::Error as _;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures::FutureExt;
use labkit_sim::{log_info, log_warning, watch};
use parking_lot::MutexGuard;

use super::exit::{Exit, ExitReason};
use super::timer::{Timer, race_name};
use super::{Member, State};
use crate::error::EtcdError;
use crate::payload::Message;

/// The leader, as one member sees it. Times count from the start of the world.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Leader {
    pub id: Option<u64>,
    /// When the current leader became known. Without a leader, this is the time of the previous one.
    pub known_since: Duration,
    /// When the last leader was lost.
    pub lost_at: Duration,
}

/// Returns the error for a request that took too long.
pub(crate) fn timed_out(started: Duration, leader: Leader, election_timeout: Duration) -> EtcdError {
    // As in `parseProposeCtxErr`: if a leader became known after the request had started, the previous leader was lost.
    let lost_at = leader.known_since.saturating_sub(2 * election_timeout);
    if started > lost_at && started < leader.known_since {
        EtcdError::TimedOutDueToLeaderFailure
    } else {
        EtcdError::TimedOut
    }
}

impl Member {
    pub fn timer(&self) -> MutexGuard<'_, Timer> {
        self.timer.lock()
    }

    /// Returns the leader as this member sees it.
    pub fn leader(&self) -> Leader {
        *self.leader.borrow()
    }

    pub fn watch_leader(&self) -> watch::Receiver<Leader> {
        self.leader.subscribe()
    }

    /// Waits until a leader is known.
    pub async fn wait_leader(&self) -> u64 {
        let mut leader = self.leader.subscribe();
        let known = leader.wait_for(|leader| leader.id.is_some()).await.expect("the member holds the sender");
        known.id.expect("waited for it")
    }

    /// Waits until no leader has been known for `long`.
    pub async fn wait_leaderless(&self, long: Duration) {
        let mut leader = self.leader.subscribe();
        loop {
            let lost = leader.wait_for(|leader| leader.id.is_none()).await.map(|leader| leader.lost_at);
            let lost_at = lost.expect("the member holds the sender");
            let left = (lost_at + long).saturating_sub(self.now());
            let found = leader.wait_for(|leader| leader.id.is_some());
            let Ok(_) = tokio::time::timeout(left, found).await else { return };
        }
    }

    /// Campaigns immediately, because the leader transfers its leadership to this member.
    pub async fn campaign_for_transfer(&self) {
        if self.is_elected() || !self.voters().contains(&self.id) {
            return;
        }
        self.transfer_term.store(self.term() + 1, Ordering::Relaxed);
        // An error means that the member's Raft has ended.
        let _ = self.raft().trigger().elect().await;
    }

    /// Whether this member campaigns in `term` because of a leadership transfer.
    pub fn is_transfer(&self, term: u64) -> bool {
        self.transfer_term.load(Ordering::Relaxed) == term
    }

    /// Waits until a follower has the leader's whole log.
    pub async fn wait_caught_up(&self, follower: u64) {
        let mut all = self.raft_handle().all.clone();
        let has_all = |metrics: &openraft::RaftMetrics<u64, crate::entry::Node>| {
            let matched = metrics.replication.as_ref().and_then(|of| of.get(&follower).copied().flatten());
            metrics.replication.is_none() || matched.map(|id| id.index) >= metrics.last_log_index
        };
        // If Raft has ended, there is no transfer. Waits until the caller's deadline.
        if all.wait_for(has_all).await.is_err() {
            std::future::pending::<()>().await;
        }
    }

    /// Returns the followers of this leader, if its whole log is committed, they all have it, and none is being called.
    pub fn caught_up_followers(&self) -> Option<Vec<u64>> {
        let (metrics, commit) = (self.raft_handle().all.borrow(), Some(self.commit_index()));
        let followers = metrics.replication.as_ref()?.iter().filter(|(id, _)| **id != self.id);
        let is_idle = metrics.last_log_index == commit && Arc::strong_count(&self.calls) == 1;
        followers
            .map(|(id, matched)| (is_idle && matched.map(|own| own.index) == commit).then_some(*id))
            .collect()
    }

    /// Stops this leader from appending entries, or allows it again.
    pub fn set_transferring(&self, is_transferring: bool) {
        self.is_transferring.send_replace(is_transferring);
    }

    pub fn is_transferring(&self) -> bool {
        *self.is_transferring.borrow()
    }

    pub async fn wait_transfer_end(&self) {
        if !self.is_transferring() {
            return;
        }
        let mut is_transferring = self.is_transferring.subscribe();
        is_transferring
            .wait_for(|is_transferring| !is_transferring)
            .await
            .expect("the member holds the sender");
    }

    /// Whether this member leads and the cluster has no other member.
    pub fn leads_alone(&self) -> bool {
        self.is_elected() && self.is_alone()
    }

    /// Counts a tick. Returns true when it is time to campaign.
    pub fn tick(&self) -> bool {
        let should_campaign = if self.is_elected() {
            let (id, voters, now) = (self.id, self.voters(), self.now());
            self.timer().check_quorum(id, &voters, now, self.election_timeout);
            if self.leader().id == Some(id) && self.timer().leader().is_none() {
                log_warning(|| format!("{id:x} stepped down to follower since quorum is not active"));
            }
            false
        } else {
            self.component.random(|rng| self.timer().tick(rng))
        };
        self.publish_leader();
        should_campaign
    }

    pub fn record_leader_message(&self, leader: u64) {
        self.timer().record_leader_message(leader, self.now());
        self.publish_leader();
    }

    pub fn record_follower_response(&self, follower: u64, commit: Option<u64>) {
        let now = self.now();
        self.timer().record_follower_response(follower, now, commit);
    }

    pub fn acknowledged_commit(&self, follower: u64) -> Option<u64> {
        self.timer().acknowledged_commit(follower)
    }

    /// Returns the time since which a follower has responded without a long gap, or 0 if there never was a gap.
    pub fn connected_since(&self, follower: u64) -> Duration {
        self.timer().connected_since(follower)
    }

    pub fn record_granted_vote(&self) {
        self.timer().record_granted_vote(self.now());
        self.publish_leader();
    }

    /// Follows the changes that Raft reports, until Raft ends.
    pub async fn follow_raft(&self) {
        let mut server = self.raft().server_metrics();
        let mut term_led = None;
        loop {
            let term = self.term();
            if !self.is_elected() {
                term_led = None;
                self.timer().step_down();
            } else if term_led != Some(term) {
                term_led = Some(term);
                self.world.trace().record(&self.name, &self.name, Message::BecomeLeader { term });
                log_info(0, || format!("{:x} became leader at term {term}", self.id));
                if self.records_wins {
                    self.world.won(race_name(term), &self.name);
                }
                let (id, now) = (self.id, self.now());
                self.timer().become_leader(id, now);
            }
            self.publish_leader();
            let failure = async {
                match self.log.get() {
                    Some(log) => log.failure().await,
                    None => std::future::pending().await,
                }
            };
            let ended = tokio::select! {
                biased;
                changed = server.changed() => changed.is_err(),
                failure = failure => {
                    // After this error, the member cannot store anything, so it exits.
                    let _ = self.exits.send(Exit { id: self.id, reason: ExitReason::Failed(failure.to_string()) });
                    return;
                }
            };
            if ended {
                let reason = match &self.metrics().running_state {
                    // Report the log's own error, without the context that openraft adds.
                    Err(openraft::error::Fatal::StorageError(error)) => {
                        error.source().map_or_else(|| error.to_string(), ToString::to_string)
                    }
                    Err(error) => error.to_string(),
                    Ok(()) => return,
                };
                // Without a receiver, the world is shutting down.
                let _ = self.exits.send(Exit { id: self.id, reason: ExitReason::Failed(reason) });
                return;
            }
        }
    }

    fn log_leader_change(&self, before: Option<u64>, after: Option<u64>) {
        let (id, term) = (self.id, self.term());
        if before == Some(id) {
            log_info(0, || format!("{id:x} became follower at term {term}"));
        }
        log_info(0, || {
            let change = match (before, after) {
                (Some(old), Some(new)) => format!("changed leader from {old:x} to {new:x}"),
                (Some(old), None) => format!("lost leader {old:x}"),
                (None, new) => format!("elected leader {:x}", new.unwrap_or_default()),
            };
            format!("raft.node: {id:x} {change} at term {term}")
        });
    }

    /// Publishes the leader that the timer knows, and starts or stops the lease expiry, which only the leader tracks.
    fn publish_leader(&self) {
        let id = self.timer().leader();
        let before = self.leader().id;
        if id == before {
            return;
        }
        // A message from the leader is handled in the leader's task.
        self.component.run(async { self.log_leader_change(before, id) }).now_or_never();
        let (now, led_before) = (self.now(), before == Some(self.id));
        self.leader.send_modify(|leader| {
            leader.id = id;
            if id.is_some() {
                leader.known_since = now;
                self.counters.leader_changes_seen.add();
            } else {
                leader.lost_at = now;
            }
        });
        let leads = id == Some(self.id);
        if leads != led_before {
            let mut guard = self.locked();
            let State { lease_timers, store, .. } = &mut *guard;
            if leads {
                lease_timers.promote(&store.leases, now, self.election_timeout);
            } else {
                lease_timers.demote();
            }
        }
    }
}
