//! A leader's heartbeats. In an idle cluster they change nothing in Raft, and would be most of its work. Such heartbeats are
//! recorded and reset the election timers like any other, but openraft does not see them.
//!
//! openraft's leader lease is therefore not renewed. Nothing relies on it, because a member asks for pre-votes first.

use std::sync::Arc;
use std::time::Duration;

use labkit_sim::{ComponentState, current_cause};

use crate::cluster::shared::Cluster;
use crate::member::Member;
use crate::payload::Message;

/// Sends a heartbeat to each follower.
pub(crate) async fn send(cluster: &Cluster, leader: &Member) {
    match quiet_followers(cluster, leader) {
        Some(followers) => exchange(cluster, leader, &followers),
        // An error means that Raft has ended, so no heartbeat is needed.
        None => drop(leader.raft().trigger().heartbeat().await),
    }
}

/// Whether a member leads, and its heartbeats change nothing.
pub(crate) fn is_quiet(cluster: &Cluster, member: &Member) -> bool {
    member.is_elected() && quiet_followers(cluster, member).is_some()
}

/// Returns the followers of a leader, if each has the whole log, knows that it is committed, and would answer at once.
fn quiet_followers(cluster: &Cluster, leader: &Member) -> Option<Vec<Arc<Member>>> {
    let network = cluster.world.network();
    if cluster.is_distributed() || network.has_rules() {
        return None;
    }
    let (term, commit) = (leader.term(), leader.commit_index());
    let is_quiet = |follower: &Arc<Member>| {
        leader.acknowledged_commit(follower.id) == Some(commit)
            && (follower.term(), follower.leader().id) == (term, Some(leader.id))
            && follower.component.state() == ComponentState::Running
            && !follower.has_ended()
            && !network.is_down(&follower.name)
            && cluster.can_connect(&leader.name, &follower.name)
    };
    leader.caught_up_followers()?.into_iter().map(|id| cluster.running(id).filter(is_quiet)).collect()
}

/// Records the heartbeats and their responses.
fn exchange(cluster: &Cluster, leader: &Member, followers: &[Arc<Member>]) {
    let (trace, term, commit) = (cluster.world.trace(), leader.term(), leader.commit_index());
    let request =
        Arc::new(Message::AppendEntries { term, prev_index: commit, entries: 0, commit, heartbeat: true });
    let response = Arc::new(Message::AppendEntriesResponse { term, success: true, heartbeat: true });
    let send =
        |to: &Arc<Member>| trace.record_quietly(&leader.name, &to.name, current_cause(), request.clone());
    for (follower, sent) in followers.iter().zip(Vec::from_iter(followers.iter().map(send))) {
        follower.record_leader_message(leader.id);
        trace.record_quietly(&follower.name, &leader.name, Some(sent), response.clone());
        leader.counters.round_trips.observe(follower.id, Duration::ZERO);
        leader.record_follower_response(follower.id, None);
    }
}
