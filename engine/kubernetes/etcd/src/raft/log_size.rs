//! Limits the log size of a member that runs in real time. openraft only counts entries, but an entry can contain a
//! thousand proposals and a megabyte of data, and the log keeps the values that the store has compacted.

use std::sync::Arc;
use std::time::Duration;

use super::log::Log;
use crate::member::Member;
use crate::wal::SEGMENT_BYTES;

#[derive(Clone, Copy)]
pub(crate) struct LogLimits {
    /// Minimum growth of the log that triggers a snapshot. If the store is larger than this, the log must grow by the
    /// size of the store.
    growth_min: usize,
    /// Maximum size of the entries that stay in the log after a snapshot, for slow followers.
    catch_up: usize,
    /// Size of a file of the log. Only whole files are removed.
    segment: usize,
}

impl LogLimits {
    pub const OWN_PROCESS: LogLimits =
        LogLimits { growth_min: 128 << 20, catch_up: 64 << 20, segment: SEGMENT_BYTES };
    /// The disk of a live lab is in memory, too.
    pub const LIVE_LAB: LogLimits = LogLimits { growth_min: 8 << 20, catch_up: 2 << 20, segment: 2 << 20 };
}

/// Time after which a missing snapshot is requested again.
const RETRY: Duration = Duration::from_secs(10);

/// Triggers snapshots as the log grows, and then purges the entries that followers are unlikely to need.
pub(crate) async fn limit_log_size(member: Arc<Member>, log: Log, limits: LogLimits) {
    log.set_segment_bytes_max(limits.segment);
    loop {
        let store = usize::try_from(member.locked().store.size_in_use_bytes()).unwrap_or(usize::MAX);
        let before = member.metrics().snapshot;
        log.wait_size_exceeded(before, store.max(limits.growth_min)).await;
        // An error means that the member has ended.
        let _ = member.raft().trigger().snapshot().await;
        let made = tokio::time::timeout(RETRY, member.wait_snapshot(before)).await;
        // Without newly committed entries, Raft makes no snapshot.
        let Ok(made) = made else { continue };
        let Some(last) = made else { return };
        if let Some(upto) = log.purge_index(last.index, limits.catch_up) {
            let _ = member.raft().trigger().purge_log(upto).await;
        }
    }
}
