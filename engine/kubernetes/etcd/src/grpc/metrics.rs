//! The body of `/metrics`, with etcd's names.

use labkit_sim::ComponentState;
use labkit_sim::prometheus::Family;

use super::Endpoint;
use crate::counters::{Counter, Counters, PeerCounters};
use crate::server::{self, VERSION};

pub(super) fn text(endpoint: &Endpoint) -> String {
    let (member, counted) = (&endpoint.member, &endpoint.member.counters);
    let mut all = gauges(endpoint);
    all.extend(counters(counted));
    all.extend(of_peers(counted));
    let syncs = Family::histogram("etcd_disk_wal_fsync_duration_seconds", "How long syncs of the log took.");
    all.extend(member.syncs().map(|histogram| histogram.add_to(syncs, &[])));
    let help = "How long it took to write a snapshot to the disk.";
    let saves = Family::histogram("etcd_debugging_snap_save_total_duration_seconds", help);
    all.push(counted.snapshot_saves.0.add_to(saves, &[]));
    all.extend(counted.calls.by_client());
    all.extend(counted.calls.by_method(&super::methods::labels()));
    // Prometheus' library sorts the metrics by name.
    all.sort_unstable();
    all.into_iter().collect()
}

fn of_peers(all: &Counters) -> [Family; 4] {
    let counter = |name: &str, label: &str, by_peer: &PeerCounters, help: &str| {
        let family = Family::counter(&format!("etcd_network_peer_{name}_total"), help);
        let add = |family: Family, (peer, count): (&u64, &usize)| {
            family.sample(&[(label, &format!("{peer:x}"))], count)
        };
        by_peer.locked().iter().fold(family, add)
    };
    let mut round_trips =
        Family::histogram("etcd_network_peer_round_trip_time_seconds", "How long a follower took to answer.");
    for (peer, histogram) in all.round_trips.locked().iter() {
        round_trips = histogram.add_to(round_trips, &[("To", &format!("{peer:x}"))]);
    }
    [
        counter("sent_bytes", "To", &all.bytes_sent, "Bytes of changes sent to a follower."),
        counter("received_bytes", "From", &all.bytes_received, "Bytes of changes received from a leader."),
        counter("sent_failures", "To", &all.send_failures, "Messages that did not reach a follower."),
        round_trips,
    ]
}

fn gauges(endpoint: &Endpoint) -> Vec<Family> {
    let Endpoint { cluster, member, .. } = endpoint;
    let status = server::status(member);
    let committed = member.commit_index().max(status.raft_applied_index);
    let state = member.locked();
    let unsigned = |number: i64| u64::try_from(number).unwrap_or(0);
    let leads = status.leader == member.id && member.component.state() == ComponentState::Running;
    let minor = VERSION.rsplit_once('.').map_or(VERSION, |(minor, _)| minor);
    let info = |name: &str, label: &str, value: &str, help: &str| {
        Family::gauge(name, help).sample(&[(label, value)], 1)
    };
    let mut all = vec![
        info("etcd_cluster_version", "cluster_version", minor, "The cluster's version, as a label."),
        info("etcd_server_id", "server_id", &format!("{:x}", member.id), "The member's id, as a label."),
        info("etcd_server_version", "server_version", VERSION, "The member's version, as a label."),
    ];
    let mut gauge =
        |name: &str, value: u64, help: &str| all.push(Family::gauge(name, help).sample(&[], value));
    let (compacted, revision) = (unsigned(state.store.compact_revision()), unsigned(state.store.revision()));
    gauge(
        "etcd_debugging_mvcc_compact_revision",
        compacted,
        "The revision up to which history is compacted.",
    );
    gauge("etcd_debugging_mvcc_current_revision", revision, "The newest revision.");
    gauge("etcd_debugging_mvcc_keys_total", state.store.keys_count() as u64, "Keys in the store.");
    gauge("etcd_debugging_mvcc_watcher_total", state.watchers.count() as u64, "Open watches.");
    let (size, in_use) = (unsigned(status.db_size), unsigned(status.db_size_in_use));
    gauge("etcd_mvcc_db_total_size_in_bytes", size, "The size of the database, with its free space.");
    gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        in_use,
        "The size of the database without its free space.",
    );
    gauge("etcd_server_has_leader", (status.leader != 0).into(), "1 if the member knows a leader, else 0.");
    gauge("etcd_server_is_leader", leads.into(), "1 if the member is the leader, else 0.");
    gauge("etcd_server_is_learner", status.is_learner.into(), "1 if the member is a learner, else 0.");
    gauge(
        "etcd_server_proposals_applied_total",
        status.raft_applied_index,
        "The index of the last applied entry.",
    );
    gauge("etcd_server_proposals_committed_total", committed, "The index of the last committed entry.");
    gauge("etcd_server_proposals_pending", state.pending() as u64, "Proposals that wait for their result.");
    let quota = unsigned(cluster.config.quota_backend_bytes);
    gauge("etcd_server_quota_backend_bytes", quota, "The size at which the database accepts no more writes.");
    all
}

fn counters(all: &Counters) -> Vec<Family> {
    let mut families = Vec::new();
    let mut counter = |name: &str, counter: &Counter, help: &str| {
        families.push(Family::counter(name, help).sample(&[], counter.get()));
    };
    counter("etcd_debugging_lease_granted_total", &all.leases_granted, "Leases that were granted.");
    counter(
        "etcd_debugging_lease_revoked_total",
        &all.leases_revoked,
        "Leases that were revoked or expired.",
    );
    counter("etcd_mvcc_delete_total", &all.deletes, "Keys that were deleted, also in transactions.");
    counter("etcd_mvcc_put_total", &all.puts, "Keys that were written, also in transactions.");
    counter("etcd_mvcc_range_total", &all.ranges, "Reads that clients sent to this member.");
    counter("etcd_mvcc_txn_total", &all.txns, "Transactions that clients sent to this member.");
    counter("etcd_server_health_failures", &all.health_failures, "Requests to /health that failed.");
    counter("etcd_server_health_success", &all.health_success, "Requests to /health that succeeded.");
    counter(
        "etcd_server_heartbeat_send_failures_total",
        &all.late_heartbeats,
        "Heartbeats that were sent too late.",
    );
    counter(
        "etcd_server_leader_changes_seen_total",
        &all.leader_changes_seen,
        "How often the leader changed.",
    );
    counter("etcd_server_proposals_failed_total", &all.proposals_failed, "Proposals that timed out.");
    counter("etcd_server_read_indexes_failed_total", &all.failed_reads, "Linearizable reads that failed.");
    counter("etcd_server_slow_apply_total", &all.slow_applies, "Proposals that took over 100 ms to apply.");
    counter(
        "etcd_server_slow_read_indexes_total",
        &all.slow_reads,
        "Linearizable reads that waited over 500 ms.",
    );
    families
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use labkit_sim::Pace;

    use crate::{Etcd, EtcdConfig, PutRequest, RangeRequest, RequestOp, TxnRequest};

    #[test]
    fn every_member_counts_writes_and_reads_without_a_quorum_are_slow() {
        labkit_sim::run(Pace::Virtual, 1, |world| async move {
            let etcd = Etcd::boot(&world, EtcdConfig { members: 3, ..EtcdConfig::default() }).await;
            let client = etcd.client("test");
            let success = ["a", "b"].map(|key| RequestOp::Put(PutRequest::new(key, "value"))).to_vec();
            client.txn(TxnRequest { compare: Vec::new(), success, failure: Vec::new() }).await.unwrap();
            tokio::time::sleep(Duration::from_secs(1)).await;
            let endpoint = |name: &str| {
                let member = etcd.cluster.running(etcd.cluster.peer(name).unwrap().id).unwrap();
                super::Endpoint { cluster: etcd.cluster.clone(), member, common_name: None }
            };
            let value = |member: &str, name: &str| -> u64 {
                let text = super::text(&endpoint(member));
                let lines = text.lines().filter(|line| line.starts_with(name));
                lines.map(|line| line.rsplit(' ').next().unwrap().parse::<u64>().unwrap()).sum()
            };
            let all = |name: &str| ["etcd1", "etcd2", "etcd3"].map(|member| value(member, name));
            assert_eq!(all("etcd_mvcc_put_total"), [2; 3]);
            assert_eq!(all("etcd_server_heartbeat_send_failures_total"), [0; 3]);
            assert_eq!(all("etcd_server_slow_read_indexes_total"), [0; 3]);
            let sent: u64 = all("etcd_network_peer_sent_bytes_total").iter().sum();
            assert!(sent >= 24 && sent == all("etcd_network_peer_received_bytes_total").iter().sum::<u64>());
            for member in ["etcd2", "etcd3"] {
                etcd.kill(member).await.unwrap();
            }
            client.with_deadline(Duration::from_secs(30)).range(RangeRequest::key("a")).await.unwrap_err();
            assert!(value("etcd1", "etcd_server_slow_read_indexes_total") > 0);
            assert!(value("etcd1", "etcd_server_read_indexes_failed_total") > 0);
        });
    }
}
