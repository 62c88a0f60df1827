//! Compacts etcd every five minutes, to the revision of five minutes before.
//! Counterpart: `k8s.io/apiserver/pkg/storage/etcd3/compact.go`.
//!
//! The version of the key `compact_rev_key` serves as a logical clock for all API servers. The server that increments
//! it compacts etcd; the others read the new version and wait for the next interval.

use std::time::Duration;

use labkit_etcd::{
    Compare, CompareResult, CompareTarget, EtcdError, PutRequest, RangeRequest, RequestOp, ResponseOp,
    TxnRequest,
};

use crate::storage::Store;

/// Default of `--etcd-compaction-interval`.
pub(crate) const INTERVAL: Duration = Duration::from_secs(300);

const KEY: &str = "compact_rev_key";

/// The logical clock, as this server last read it.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
struct CompactionClock {
    /// Version of the key.
    version: i64,
    /// Revision of etcd at that time. The next tick compacts to it.
    revision: i64,
}

/// Runs the compaction. Never returns.
pub(crate) async fn run(store: Store, interval: Duration) {
    let mut clock = CompactionClock::default();
    loop {
        tokio::time::sleep(interval).await;
        // If etcd does not respond, the next tick tries again.
        if let Ok(next) = advance(&store, clock).await {
            clock = next;
        }
    }
}

async fn advance(store: &Store, clock: CompactionClock) -> Result<CompactionClock, EtcdError> {
    let CompactionClock { version, revision } = clock;
    let response = store
        .etcd()
        .txn(TxnRequest {
            compare: vec![Compare::new(KEY, CompareResult::Equal, CompareTarget::Version(version))],
            success: vec![RequestOp::Put(PutRequest::new(KEY, revision.to_string()))],
            failure: vec![RequestOp::Range(RangeRequest::key(KEY))],
        })
        .await?;
    let now = response.header.revision;
    if !response.succeeded {
        let version = response.responses.iter().find_map(|response| match response {
            ResponseOp::Range(range) => range.kvs.first().map(|kv| kv.version),
            _ => None,
        });
        return Ok(CompactionClock { version: version.unwrap_or_default(), revision: now });
    }
    if revision > 0 {
        store.etcd().compact(revision).await?;
    }
    Ok(CompactionClock { version: version + 1, revision: now })
}
