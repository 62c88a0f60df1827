//! Invariant: an acknowledged write is never lost, whatever faults occur. A write without a response may be lost.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_etcd::{Client, PutRequest, RangeRequest, RangeResponse};
use parking_lot::Mutex;

use crate::support::chaos::{for_each_seed, inject_random_faults};

#[test]
fn invariant_acknowledged_writes_survive() {
    for_each_seed(|world, etcd| async move {
        let acknowledged = Arc::new(Mutex::new(Vec::new()));
        let writers = world.component("writer");
        for writer in 0..4_u64 {
            writers.spawn(write(etcd.client("writer"), writer, 10, acknowledged.clone()));
        }
        inject_random_faults(&world, &etcd, 8).await;
        writers.kill().await;
        let acknowledged = acknowledged.lock().clone();
        assert!(acknowledged.len() > 100, "the writer got through: {}", acknowledged.len());
        let stored = etcd.client("auditor").range(RangeRequest::prefix("seq/")).await.unwrap();
        assert_stored(&acknowledged, &stored);
    });
}

/// A key and the revision at which its write was acknowledged.
type Write = (String, i64);

pub(super) fn assert_stored(acknowledged: &[Write], stored: &RangeResponse) {
    let stored: BTreeMap<_, _> = stored.kvs.iter().map(|kv| (&kv.key[..], kv.mod_revision)).collect();
    for (key, revision) in acknowledged {
        assert_eq!(stored.get(key.as_bytes()), Some(revision), "{key} was acknowledged at {revision}");
    }
}

/// Writes new keys below `seq/`, one after another.
pub(super) async fn write(client: Client, writer: u64, pause_ms: u64, acknowledged: Arc<Mutex<Vec<Write>>>) {
    for number in 0..u64::MAX {
        let key = format!("seq/{writer}/{number}");
        if let Ok(response) = client.put(PutRequest::new(key.clone(), "x")).await {
            acknowledged.lock().push((key, response.header.revision));
        }
        tokio::time::sleep(Duration::from_millis(pause_ms)).await;
    }
}
