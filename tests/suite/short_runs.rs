//! Checks all invariants of the store at once, in short runs over thousands of seeds. Each run has two or three random
//! faults, a writer, a watcher, a reader, and clients that compete for a few keys.

use std::sync::Arc;
use std::time::Duration;

use labkit_etcd::{Client, Etcd, RangeRequest, RangeResponse, WatchRequest};
use labkit_sim::World;
use labkit_test_support::linearizability::Outcome;
use parking_lot::Mutex;
use rand::Rng;

use super::invariant_acknowledged_writes_survive::{assert_stored, write};
use super::invariant_histories_are_linearizable::{History, assert_linearizable, make_random_calls};
use crate::support::chaos::{for_seeds, inject_random_fault, seeds};

/// Number of short runs per seed of the longer tests.
const RUNS_PER_SEED: u64 = 50;

/// Maximum time without a leader after all faults are healed.
const RECOVERY_MAX: Duration = Duration::from_secs(60);

type Shared<T> = Arc<Mutex<Vec<T>>>;

#[test]
fn short_runs_keep_the_invariants_of_the_store() {
    for_seeds(seeds() * RUNS_PER_SEED, |world, etcd| async move {
        let history = History::default();
        let clients = world.component("clients");
        for number in 0..3_u64 {
            let client = match number {
                0 => etcd.client("clients"),
                _ => etcd.client_of_member("clients", &format!("etcd{number}")),
            };
            clients.spawn(make_random_calls(world.clone(), client, number, history.clone(), false));
        }
        let acknowledged = Shared::default();
        clients.spawn(write(etcd.client("writer"), 0, 40, acknowledged.clone()));
        let seen = Shared::default();
        // The watcher's component has no faults, so that the watcher can be checked at the end.
        let watcher = world.component("watcher");
        watcher.spawn(watch(etcd.client("watcher"), seen.clone()));
        let reads = Shared::default();
        clients.spawn(read(etcd.client("reader"), reads.clone()));

        let mut rng = world.seed().stream("havoc");
        for _ in 0..rng.gen_range(2..4) {
            inject_random_fault(&world, &etcd, &mut rng).await;
            tokio::time::sleep(Duration::from_millis(rng.gen_range(0..500))).await;
        }
        let stored = wait_until_available(&world, &etcd).await;
        let answered = async {
            while history.lock().iter().all(|call| call.outcome == Outcome::Unknown) {
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        };
        tokio::time::timeout(RECOVERY_MAX, answered)
            .await
            .expect("a store that is whole answers its clients");
        clients.kill().await;

        assert_linearizable(&history.lock());
        let stored = read_until_stable(&etcd, stored).await;
        assert_stored(&acknowledged.lock(), &stored);
        let reads = reads.lock().clone();
        assert!(reads.is_sorted(), "revisions went back: {reads:?}");
        // Each key was written once, so each write causes one event.
        let mut expected: Vec<i64> = stored.kvs.iter().map(|kv| kv.mod_revision).collect();
        expected.sort_unstable();
        let told_all = async {
            while seen.lock().len() < expected.len() {
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        };
        // After a timeout, the assertion below shows the events that did arrive.
        let _ = tokio::time::timeout(RECOVERY_MAX, told_all).await;
        assert_eq!(*seen.lock(), expected, "the watcher's events against the store's");
    });
}

/// Waits until the store responds again, and returns the writer's keys.
async fn wait_until_available(world: &World, etcd: &Etcd) -> RangeResponse {
    let since = world.clock().elapsed();
    loop {
        match etcd.client("auditor").range(RangeRequest::prefix("seq/")).await {
            Ok(stored) => return stored,
            Err(error) => {
                let waited = world.clock().elapsed() - since;
                assert!(waited < RECOVERY_MAX, "with every member up and connected: {error}");
            }
        }
    }
}

/// Reads the keys again until they no longer change, because writes without a response may still take effect.
async fn read_until_stable(etcd: &Etcd, mut before: RangeResponse) -> RangeResponse {
    loop {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let now = etcd.client("auditor").range(RangeRequest::prefix("seq/")).await.unwrap();
        if now.header.revision == before.header.revision {
            return now;
        }
        before = now;
    }
}

/// Collects the revisions of all events below `seq/`.
pub(super) async fn watch(client: Client, seen: Shared<i64>) {
    let request = WatchRequest { start_revision: 1, ..WatchRequest::prefix("seq/") };
    // The member may be down at first.
    let mut watcher = loop {
        if let Ok(watcher) = client.watch(request.clone()).await {
            break watcher;
        }
    };
    while let Some(response) = watcher.next().await {
        let events = response.unwrap().events;
        seen.lock().extend(events.into_iter().map(|event| event.kv.mod_revision));
    }
}

async fn read(client: Client, reads: Shared<i64>) {
    loop {
        if let Ok(response) = client.range(RangeRequest::key("seq/0")).await {
            reads.lock().push(response.header.revision);
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}
