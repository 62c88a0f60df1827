//! Invariant: a watcher sees every revision of its keys once and in order, even if members crash.

use std::sync::Arc;
use std::time::Duration;

use labkit_etcd::{PutRequest, RangeRequest};
use parking_lot::Mutex;

use crate::support::chaos::{for_each_seed, inject_random_faults};

#[test]
fn invariant_watchers_miss_nothing() {
    for_each_seed(|world, etcd| async move {
        let writer = world.component("writer");
        let client = etcd.client("writer");
        writer.spawn(async move {
            for number in 0..u64::MAX {
                let key = format!("seq/{}", number % 5);
                let _unknown_is_fine = client.put(PutRequest::new(key, number.to_string())).await;
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        });
        let seen = Arc::new(Mutex::new(Vec::new()));
        let watching = world.component("watcher");
        watching.spawn(super::short_runs::watch(etcd.client("watcher"), seen.clone()));
        inject_random_faults(&world, &etcd, 8).await;
        writer.kill().await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        let seen = seen.lock().clone();
        assert!(seen.is_sorted_by(|a, b| a < b), "once and in order: {seen:?}");
        let last = etcd.client("auditor").range(RangeRequest::prefix("seq/")).await.unwrap();
        let writes: i64 = last.kvs.iter().map(|kv| kv.version).sum();
        assert_eq!(seen.len() as i64, writes, "each write is one event");
    });
}
