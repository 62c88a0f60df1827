//! Decides when a member campaigns, with etcd's rules (`raft/raft.go`) on top of openraft's elections. Time is counted
//! in ticks of one heartbeat interval. A leader that no quorum responds to no longer counts as leader (CheckQuorum). A
//! member asks its peers whether it could win before it campaigns (PreVote), so that an isolated member does not raise
//! the term.

use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use labkit_sim::sleep::last_round;
use labkit_sim::{caused_by, log_info};
use rand::Rng as _;

use crate::cluster::shared::Cluster;
use crate::entry::LogId;
use crate::member::Member;
use crate::member::timer::race_name;
use crate::payload::{Message, index_of};
use crate::peer::{Call, Reply};
use crate::raft::heartbeat;

/// The number of terms in which a replay looks for the recorded winner of an election.
const SPLIT_VOTES_MAX: u64 = 16;

/// Runs the member's ticks. A leader sends heartbeats; other members wait for the election timeout. A leader without
/// followers ticks only once per election timeout, because nobody waits for its heartbeats.
pub(crate) async fn run(cluster: Arc<Cluster>, member: Arc<Member>) {
    let heartbeat = cluster.config.heartbeat_interval;
    // A random phase keeps the members from ticking at the same time.
    let phase = member.component.random(|rng| rng.gen_range(0.0..1.0));
    tokio::time::sleep(heartbeat.mul_f64(phase)).await;
    let mut last = cluster.world.clock().elapsed();
    let mut ticked = last;
    let mut known_sleep = *cluster.slept_at.lock();
    loop {
        let slept_at = *cluster.slept_at.lock();
        if slept_at != known_sleep {
            known_sleep = slept_at;
            last = sleep_with_world(&cluster, &member, slept_at, last).await;
            ticked = last;
        }
        if let Some(spared) = sleep_through_spare_ticks(&member, last, heartbeat).await {
            (last, ticked) = (spared, spared);
            continue;
        }
        let tick = tick_of(&cluster, &member);
        last += tick;
        let now = cluster.world.clock().elapsed();
        if last < now {
            // Only whole ticks are skipped, so that a busy machine does not change the order in which members tick.
            last += tick * u32::try_from((now - last).as_nanos() / tick.as_nanos() + 1).unwrap_or(u32::MAX);
        }
        let wait = last.saturating_sub(now);
        tokio::time::sleep(wait).await;
        let before = std::mem::replace(&mut ticked, cluster.world.clock().elapsed());

        if member.is_elected() && !member.is_alone() {
            if ticked - before > tick * 2 {
                member.counters.late_heartbeats.add();
            }
            heartbeat::send(&cluster, &member).await;
        }
        if member.tick() {
            labkit_sim::spawn(campaign(cluster.clone(), member.clone()));
        }
        if cluster.is_asleep() && heartbeat::is_quiet(&cluster, &member) {
            *cluster.slept_at.lock() = last;
        }
    }
}

fn tick_of(cluster: &Cluster, member: &Member) -> Duration {
    if member.leads_alone() { cluster.config.election_timeout } else { cluster.config.heartbeat_interval }
}

/// Waits until the world wakes, and sets the member's timer as if the heartbeats had continued since `slept_at`. `last` is
/// the time of the member's last tick. Returns the time of the last tick that it has skipped.
async fn sleep_with_world(
    cluster: &Cluster,
    member: &Member,
    slept_at: Duration,
    last: Duration,
) -> Duration {
    let tick = tick_of(cluster, member);
    let woke_at = cluster.world.sleep().awake().await;
    let ticked_at = last_round(last, tick, woke_at);
    member.timer().assume_heartbeat(last_round(slept_at, tick, woke_at), ticked_at, tick);
    ticked_at
}

/// Lets a follower wake once instead of at each tick after `last` that changes nothing, or earlier if its leader changes.
/// Returns the time of the last tick that has passed, or `None` if the next tick matters.
async fn sleep_through_spare_ticks(member: &Member, mut last: Duration, tick: Duration) -> Option<Duration> {
    let spare = Some(member.timer().spare_ticks()).filter(|spare| *spare > 0)?;
    let end = last + tick * spare;
    let _ = tokio::time::timeout(end.checked_sub(member.now())?, member.watch_leader().changed()).await;
    let (now, mut timer) = (member.now(), member.timer());
    // A member that wakes late was paused or starved, so it counts none of these ticks.
    if now >= end + tick {
        return None;
    }
    while last + tick <= now {
        last += tick;
        timer.count_spare_tick(last);
    }
    Some(last)
}

/// Campaigns if a quorum would vote for this member.
async fn campaign(cluster: Arc<Cluster>, member: Arc<Member>) {
    let term = member.term() + 1;
    // Split votes depend on timing, so the run that is replayed may have needed more terms for this election.
    let mut races = (term..term + SPLIT_VOTES_MAX).map(race_name);
    let decided = races.find(|race| cluster.world.expected_winner(race).is_some());
    if decided.is_some_and(|race| !cluster.world.may_win(&race, &member.name)) {
        tokio::time::sleep(cluster.config.election_timeout * 2).await;
        if member.leader().id.is_some() {
            return;
        }
    }
    let last_log_id = member.last_log_id();
    let voters = member.voters();
    if !voters.contains(&member.id) {
        return;
    }
    log_info(0, || format!("{:x} is starting a new election at term {}", member.id, term - 1));
    log_info(0, || format!("{:x} became pre-candidate at term {}", member.id, term - 1));
    let mut asked: FuturesUnordered<_> = voters
        .iter()
        .filter(|peer| **peer != member.id)
        .map(|peer| {
            let peer = *peer;
            log_info(0, || {
                format!("{:x} sent MsgPreVote request to {peer:x} at term {}", member.id, term - 1)
            });
            let ask = request_pre_vote(&cluster, &member, peer, term, last_log_id);
            tokio::time::timeout(cluster.config.election_timeout, ask)
        })
        .collect();
    let mut granted = 1;
    while granted <= voters.len() / 2 {
        match asked.next().await {
            Some(Ok(true)) => granted += 1,
            Some(_) => {}
            None => return,
        }
    }
    if member.leader().id.is_none() {
        // An error means that the member's Raft has ended.
        let _ = member.raft().trigger().elect().await;
    }
}

async fn request_pre_vote(
    cluster: &Arc<Cluster>,
    member: &Member,
    peer: u64,
    term: u64,
    last_log_id: Option<LogId>,
) -> bool {
    if cluster.is_distributed() {
        let asked = cluster.ask(member, peer, Call::PreVote { term, last_log_id }).await;
        return matches!(asked, Some(Reply::PreVote(true)));
    }
    let network = cluster.world.network();
    let name = cluster.name_of(peer);
    if !cluster.can_connect(&member.name, &name) {
        return false;
    }
    let request = Message::PreVote { term, last_index: index_of(last_log_id) };
    let Ok(sent) = network.transmit(&member.name, &name, request).await else { return false };
    let Some(peer) = cluster.running(peer) else { return false };
    let voter = peer.clone();
    let answer = peer.component.spawn(async move { grants_pre_vote(&voter, term, last_log_id) });
    let Ok(granted) = answer.await else { return false };
    let response = Message::PreVoteResponse { term, granted };
    caused_by(Some(sent), network.transmit(&name, &member.name, response)).await.is_ok() && granted
}

/// Whether this member would vote for a candidate with this term and log.
pub(crate) fn grants_pre_vote(member: &Member, term: u64, last_log_id: Option<LogId>) -> bool {
    let in_lease = member.timer().in_lease();
    !in_lease && term > member.term() && last_log_id >= member.last_log_id()
}
