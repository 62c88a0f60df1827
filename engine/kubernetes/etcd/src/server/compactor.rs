//! Selects the revision of a compaction. In automatic compaction, the counterpart of `etcdserver/api/v3compactor`, the
//! leader compacts revisions that are older than a given time, or all but a given number of the newest ones.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::Credentials;
use super::consensus::{NoLeaderPolicy, Server};
use crate::api::{Answer, Request};
use crate::cluster::shared::Cluster;
use crate::config::AutoCompaction;
use crate::error::EtcdError;
use crate::member::Member;
use crate::proposal::Command;

/// Interval of the mode `revision` (`revInterval`).
const REVISION_INTERVAL: Duration = Duration::from_secs(300);
/// Maximum interval between compactions in the mode `periodic`.
const PERIODIC_INTERVAL_MAX: Duration = Duration::from_secs(3600);
/// Number of times per interval that the mode `periodic` records the current revision.
const CHECKS_PER_INTERVAL: u32 = 10;

/// Compacts at a revision that a person has typed. The number of writes before it depends on timing, so a replay keeps
/// the distance from the current revision instead of the number.
pub(super) async fn compact_manually(server: Server, typed: i64, credentials: Credentials) -> Answer {
    let (world, current) = (server.cluster.world.clone(), server.member.header().revision);
    let race = format!("etcd, revisions after compaction {typed}");
    let distance = world.expected_winner(&race).and_then(|distance| distance.parse::<u32>().ok());
    let revision = distance.map_or(typed, |distance| (current - i64::from(distance)).max(1));
    let response = server.handle(Request::Compact { revision }, credentials).await?;
    world.won(race, &current.saturating_sub(revision).to_string());
    Ok(response)
}

pub(crate) async fn auto_compact(cluster: Arc<Cluster>, member: Arc<Member>) {
    let Some(mode) = cluster.config.auto_compaction else { return };
    let server =
        Server { cluster, member, no_leader_policy: NoLeaderPolicy::WaitForDeadline, auth_info: None };
    match mode {
        AutoCompaction::Periodic(period) => periodic(&server, period).await,
        AutoCompaction::Revision(kept) => revision(&server, kept).await,
    }
}

async fn periodic(server: &Server, period: Duration) {
    let interval = period.min(PERIODIC_INTERVAL_MAX);
    let check_interval = interval / CHECKS_PER_INTERVAL;
    let kept =
        usize::try_from(period.as_nanos() / check_interval.as_nanos().max(1)).unwrap_or(usize::MAX) + 1;
    let mut revisions = VecDeque::new();
    let mut compacted = (server.member.now(), None);
    loop {
        revisions.push_back(server.member.header().revision);
        if revisions.len() > kept {
            revisions.pop_front();
        }
        tokio::time::sleep(check_interval).await;
        let (at, last) = compacted;
        let Some(revision) = revisions.front().copied().filter(|revision| Some(*revision) != last) else {
            continue;
        };
        let now = server.member.now();
        if leads(server) && now - at >= interval && compact(server, revision).await {
            compacted = (now, Some(revision));
        }
    }
}

async fn revision(server: &Server, kept: i64) {
    let mut last = 0;
    loop {
        tokio::time::sleep(REVISION_INTERVAL).await;
        let revision = server.member.header().revision - kept;
        if leads(server) && revision > 0 && revision != last && compact(server, revision).await {
            last = revision;
        }
    }
}

fn leads(server: &Server) -> bool {
    server.member.leader().id == Some(server.member.id)
}

/// Compacts the store. Returns whether `revision` is compacted afterwards.
async fn compact(server: &Server, revision: i64) -> bool {
    let compacted = server.propose(Command::Compact { revision }).await;
    matches!(compacted, Ok(_) | Err(EtcdError::Compacted))
}
