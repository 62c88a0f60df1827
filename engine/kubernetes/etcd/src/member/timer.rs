//! A member's election timer. It counts ticks of one heartbeat interval, see [`crate::election`].

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use labkit_sim::Rng;
use rand::Rng as _;

/// A member's election timer, and what the member knows about its leader and followers.
#[derive(Debug)]
pub(crate) struct Timer {
    /// Ticks per election timeout (`--election-timeout / --heartbeat-interval`).
    election_ticks: u32,
    /// Ticks since the leader's last message or the last granted vote.
    elapsed: u32,
    /// The time of that message or vote.
    reset_at: Duration,
    /// Number of ticks after which the member campaigns; drawn again after each timeout.
    timeout: u32,
    /// The current leader, as far as the member knows.
    leader: Option<u64>,
    /// When this member became leader; `None` while it is not.
    led_since: Option<Duration>,
    followers: BTreeMap<u64, Follower>,
}

#[derive(Debug, Default)]
struct Follower {
    answered_at: Duration,
    /// When the follower responded again after a long silence.
    back_since: Duration,
    acknowledged_commit: Option<u64>,
}

/// A peer that is silent for this long counts as disconnected (`ConnReadTimeout` in `rafthttp`).
const SILENCE_MAX: Duration = Duration::from_secs(5);

impl Timer {
    pub fn new(election_ticks: u32, members: usize, rng: &mut Rng) -> Timer {
        let (leader, led_since, followers) = (None, None, BTreeMap::new());
        let mut timer = Timer {
            election_ticks,
            elapsed: 0,
            reset_at: Duration::ZERO,
            timeout: 0,
            leader,
            led_since,
            followers,
        };
        timer.restart(rng);
        if members == 1 {
            // As in `advanceTicks` in `etcdserver/raft.go`: a single member has no other leader to wait for.
            timer.elapsed = election_ticks;
        }
        timer
    }

    /// etcd's timeout is random: between one and two election timeouts, less a tick. Its ticks are late and its packets
    /// take time; ours do not. We therefore add two ticks, so that the time from a leader's failure to the next leader
    /// matches a real cluster: between one and two seconds at the defaults.
    fn restart(&mut self, rng: &mut Rng) {
        self.elapsed = 0;
        self.timeout =
            self.election_ticks + 2 + rng.gen_range(0..self.election_ticks.saturating_sub(1).max(1));
    }

    /// Counts a tick on a member that does not lead. Returns true when it is time to campaign.
    pub fn tick(&mut self, rng: &mut Rng) -> bool {
        self.elapsed += 1;
        if self.elapsed < self.timeout {
            return false;
        }
        self.restart(rng);
        self.leader = None;
        true
    }

    /// Returns the number of a follower's next ticks that change nothing, even if its leader stays silent.
    pub fn spare_ticks(&self) -> u32 {
        let follows = self.leader.is_some() && self.led_since.is_none();
        if follows { self.election_ticks.saturating_sub(self.elapsed + 1) } else { 0 }
    }

    /// Counts a spare tick that was due at an earlier time.
    pub fn count_spare_tick(&mut self, due: Duration) {
        self.elapsed += u32::from(due > self.reset_at);
    }

    /// Accounts for skipped heartbeats, the last of which was due at `at`. The member's own last tick was at `ticked_at`.
    pub fn assume_heartbeat(&mut self, at: Duration, ticked_at: Duration, tick: Duration) {
        self.reset_at = self.reset_at.max(at);
        let ticks = ticked_at.saturating_sub(self.reset_at).as_nanos().div_ceil(tick.as_nanos());
        self.elapsed = u32::try_from(ticks).unwrap_or(self.timeout);
        for follower in self.followers.values_mut() {
            follower.answered_at = follower.answered_at.max(at);
            follower.back_since = Duration::ZERO;
        }
    }

    pub fn leader(&self) -> Option<u64> {
        self.leader
    }

    pub fn record_leader_message(&mut self, leader: u64, now: Duration) {
        (self.elapsed, self.reset_at) = (0, now);
        self.leader = Some(leader);
    }

    pub fn record_granted_vote(&mut self, now: Duration) {
        (self.elapsed, self.reset_at) = (0, now);
        self.leader = None;
    }

    /// Whether the leader sent a message within the last election timeout. Until then, the member votes for no other.
    pub fn in_lease(&self) -> bool {
        self.leader.is_some() && self.elapsed < self.election_ticks
    }

    /// Records that Raft elected this member, `id`.
    pub fn become_leader(&mut self, id: u64, now: Duration) {
        self.leader = Some(id);
        self.led_since = Some(now);
        self.followers.clear();
    }

    /// Records that this member does not lead, whether or not it led before.
    pub fn step_down(&mut self) {
        if self.led_since.take().is_some() {
            self.leader = None;
            self.elapsed = 0;
        }
    }

    pub fn record_follower_response(&mut self, follower: u64, now: Duration, commit: Option<u64>) {
        let answered_at = self.led_since.unwrap_or(now);
        let new = || Follower { answered_at, ..Follower::default() };
        let follower = self.followers.entry(follower).or_insert_with(new);
        if now.saturating_sub(follower.answered_at) > SILENCE_MAX {
            follower.back_since = now;
        }
        follower.answered_at = now;
        follower.acknowledged_commit = commit.or(follower.acknowledged_commit);
    }

    pub fn acknowledged_commit(&self, follower: u64) -> Option<u64> {
        self.followers.get(&follower)?.acknowledged_commit
    }

    pub fn connected_since(&self, follower: u64) -> Duration {
        self.followers.get(&follower).map_or(Duration::ZERO, |follower| follower.back_since)
    }

    /// Checks on the leader, `id`, that a quorum of `voters` responded within `election_timeout`. If not, the member no
    /// longer counts as leader.
    pub fn check_quorum(
        &mut self,
        id: u64,
        voters: &BTreeSet<u64>,
        now: Duration,
        election_timeout: Duration,
    ) {
        let Some(since) = self.led_since else { return };
        let lately = |at: Duration| now.saturating_sub(at) <= election_timeout;
        let answered = self.followers.iter().filter(|(id, _)| voters.contains(id));
        let answered = answered.filter(|(_, follower)| lately(follower.answered_at)).count();
        let own = usize::from(voters.contains(&id));
        self.leader = (lately(since) || answered + own > voters.len() / 2).then_some(id);
        self.elapsed = 0;
    }
}

/// Name of a term's election race in the simulated world.
pub(crate) fn race_name(term: u64) -> String {
    format!("etcd, term {term}")
}

#[cfg(test)]
mod tests {
    use labkit_sim::Seed;

    use super::*;

    #[test]
    fn spare_ticks_count_from_the_last_message_and_end_before_the_lease() {
        let (mut rng, at) = (Seed(1).stream("timer"), Duration::from_millis);
        let mut timer = Timer::new(10, 3, &mut rng);
        assert_eq!(timer.spare_ticks(), 0);
        timer.record_leader_message(7, at(350));
        assert_eq!(timer.spare_ticks(), 9);
        (1..=9).for_each(|tick| timer.count_spare_tick(at(100 * tick)));
        assert_eq!(timer.spare_ticks(), 3);
        (10..=12).for_each(|tick| timer.count_spare_tick(at(100 * tick)));
        assert_eq!((timer.spare_ticks(), timer.in_lease()), (0, true));
        assert_eq!((timer.tick(&mut rng), timer.in_lease()), (false, false));
    }
}
