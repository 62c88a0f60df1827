//! openraft's configuration, derived from etcd's.

use std::time::Duration;

use openraft::{Config, SnapshotPolicy};

use crate::config::EtcdConfig;

/// Number of entries that stay in the log after a snapshot, for slow followers (`DefaultSnapshotCatchUpEntries`).
const CATCH_UP_ENTRIES: u64 = 5000;

/// Time after the leader's last message in which openraft's followers grant no vote. It must end before our election
/// timer fires. That timer counts whole ticks, so this time is one and a half ticks shorter than etcd's.
pub(crate) fn leader_lease(etcd: &EtcdConfig) -> Duration {
    let leader_lease = etcd.election_timeout.saturating_sub(etcd.heartbeat_interval * 3 / 2);
    leader_lease.max(etcd.heartbeat_interval + Duration::from_millis(2))
}

pub(crate) fn config(etcd: &EtcdConfig) -> Config {
    let millis = |duration: Duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
    let election = millis(etcd.election_timeout);
    // openraft uses the maximum as its leader lease, and the minimum as the deadline of a vote request.
    let leader_lease = millis(leader_lease(etcd));
    Config {
        cluster_name: "etcd".to_owned(),
        election_timeout_min: leader_lease - 1,
        election_timeout_max: leader_lease,
        // Deadline of an AppendEntries. Our own ticks send heartbeats more often.
        heartbeat_interval: (election / 2).min(leader_lease - 2),
        enable_heartbeat: false,
        enable_elect: false,
        install_snapshot_timeout: election * 10,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(etcd.snapshot_count),
        max_in_snapshot_log_to_keep: CATCH_UP_ENTRIES.min(etcd.snapshot_count),
        purge_batch_size: CATCH_UP_ENTRIES.min(etcd.snapshot_count).max(1),
        ..Config::default()
    }
    .validate()
    .expect("an election takes several heartbeats")
}
