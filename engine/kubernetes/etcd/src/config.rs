//! Configuration of the cluster.

use std::time::Duration;

/// Configuration of the cluster. The defaults are etcd's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EtcdConfig {
    /// Number of members: 1, 3 or 5.
    pub members: u8,
    /// The name of the member of a second etcd in the same world, which has only one. `None` for the store of the control
    /// plane, whose members are etcd1 to etcdN.
    pub own_name: Option<String>,
    /// `--heartbeat-interval`: 100 ms.
    pub heartbeat_interval: Duration,
    /// `--election-timeout`: 1000 ms.
    pub election_timeout: Duration,
    /// `--snapshot-count`: 100,000, as in etcd 3.5.
    pub snapshot_count: u64,
    /// Whether the log's size is limited in virtual time, too. In real time it always is.
    pub limits_log: bool,
    /// `--quota-backend-bytes`: 2 GiB. A store that reaches this size raises the alarm NOSPACE.
    pub quota_backend_bytes: i64,
    /// `--auto-compaction-mode` and `--auto-compaction-retention`: off.
    pub auto_compaction: Option<AutoCompaction>,
    /// Whether the leader sends entries to its followers while its own disk still writes them, as etcd does. Set when
    /// each member runs in its own process; simulated members do one step after the other.
    pub syncs_in_parallel: bool,
}

/// Revisions that the store compacts automatically.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AutoCompaction {
    /// Compacts revisions older than this.
    Periodic(Duration),
    /// Keeps this many of the newest revisions.
    Revision(i64),
}

impl Default for EtcdConfig {
    fn default() -> EtcdConfig {
        EtcdConfig {
            members: 1,
            own_name: None,
            heartbeat_interval: Duration::from_millis(100),
            election_timeout: Duration::from_millis(1000),
            snapshot_count: 100_000,
            limits_log: false,
            quota_backend_bytes: 2 * 1024 * 1024 * 1024,
            auto_compaction: None,
            syncs_in_parallel: false,
        }
    }
}

/// Minimum TTL of a lease in seconds: one and a half election timeouts, rounded up (`minTTL` in
/// `etcdserver.NewServer`).
pub(crate) fn lease_ttl_min(config: &EtcdConfig) -> i64 {
    let seconds = (config.election_timeout * 3 / 2).as_millis().div_ceil(1000);
    i64::try_from(seconds).unwrap_or(i64::MAX)
}
