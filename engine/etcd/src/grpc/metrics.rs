//! The body of `/metrics`, with etcd's names.

use std::fmt::Write as _;

use labkit_sim::ComponentState;

use super::Endpoint;
use crate::counters::{Counter, Counters};
use crate::server::{self, VERSION};

pub(super) fn text(endpoint: &Endpoint) -> String {
    let (mut out, counters) = (String::new(), &endpoint.member.counters);
    write_gauges(endpoint, &mut out);
    write_counters(counters, &mut out);
    for (name, label, by_peer, help) in [
        (
            "etcd_network_peer_sent_bytes_total",
            "To",
            &counters.bytes_sent,
            "Bytes of changes sent to a follower.",
        ),
        (
            "etcd_network_peer_received_bytes_total",
            "From",
            &counters.bytes_received,
            "Bytes of changes received from a leader.",
        ),
        (
            "etcd_network_peer_sent_failures_total",
            "To",
            &counters.send_failures,
            "Messages that did not reach a follower.",
        ),
    ] {
        head(&mut out, name, "counter", help);
        for (peer, count) in by_peer.locked().iter() {
            let _writing_to_a_string_cannot_fail = writeln!(out, "{name}{{{label}=\"{peer:x}\"}} {count}");
        }
    }
    for (name, histogram, help) in [
        ("etcd_disk_wal_fsync_duration_seconds", endpoint.member.syncs(), "How long syncs of the log took."),
        (
            "etcd_debugging_snap_save_total_duration_seconds",
            Some(&counters.snapshot_saves.0),
            "How long it took to write a snapshot to the disk.",
        ),
    ] {
        if let Some(histogram) = histogram {
            head(&mut out, name, "histogram", help);
            histogram.write(name, "", &mut out);
        }
    }
    let name = "etcd_network_peer_round_trip_time_seconds";
    head(&mut out, name, "histogram", "How long a follower took to answer.");
    counters.round_trips.write(name, &mut out);
    counters.calls.write_clients(&mut out);
    counters.calls.write(&mut out, &super::methods::labels());
    // Prometheus' library sorts the metrics by name.
    let mut metrics: Vec<&str> = out.split("# HELP ").skip(1).collect();
    metrics.sort_unstable();
    metrics.into_iter().flat_map(|metric| ["# HELP ", metric]).collect()
}

fn head(out: &mut String, name: &str, kind: &str, help: &str) {
    let _writing_to_a_string_cannot_fail = writeln!(out, "# HELP {name} {help}\n# TYPE {name} {kind}");
}

/// Writes a metric with one series. `series` is its name, with or without labels.
fn write(out: &mut String, series: &str, kind: &str, value: u64, help: &str) {
    head(out, series.split('{').next().unwrap_or(series), kind, help);
    let _writing_to_a_string_cannot_fail = writeln!(out, "{series} {value}");
}

fn write_gauges(endpoint: &Endpoint, out: &mut String) {
    let Endpoint { cluster, member, .. } = endpoint;
    let status = server::status(member);
    let committed = member.commit_index().max(status.raft_applied_index);
    let state = member.locked();
    let unsigned = |number: i64| u64::try_from(number).unwrap_or(0);
    let leads = status.leader == member.id && member.component.state() == ComponentState::Running;
    let minor = VERSION.rsplit_once('.').map_or(VERSION, |(minor, _)| minor);
    let mut gauge = |series: &str, value: u64, help: &str| write(out, series, "gauge", value, help);
    gauge(
        &format!("etcd_cluster_version{{cluster_version=\"{minor}\"}}"),
        1,
        "The cluster's version, as a label.",
    );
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
    gauge(&format!("etcd_server_id{{server_id=\"{:x}\"}}", member.id), 1, "The member's id, as a label.");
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
    gauge(
        &format!("etcd_server_version{{server_version=\"{VERSION}\"}}"),
        1,
        "The member's version, as a label.",
    );
}

fn write_counters(all: &Counters, out: &mut String) {
    let mut counter =
        |name: &str, counter: &Counter, help: &str| write(out, name, "counter", counter.get(), help);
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
