//! Puts load on a cluster, and checks at the end that no acknowledged write was lost.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use labkit_cluster::etcd::PutRequest;
use labkit_cluster::etcd::grpc::{Client, Endpoints};
use labkit_sim::{Pace, World};
use parking_lot::Mutex;
use serde_json::Value;

use super::{Members, json};

/// Clients that write as fast as possible. Each has its own keys and writes increasing numbers.
pub struct Writers {
    stop: Arc<AtomicBool>,
    /// Last acknowledged number of each key.
    acknowledged: Arc<Mutex<BTreeMap<String, u64>>>,
    thread: std::thread::JoinHandle<()>,
}

impl Writers {
    const CLIENTS: u64 = 16;
    const KEYS: u64 = 200;

    #[expect(clippy::disallowed_methods, reason = "the load has a world, and so a thread, of its own")]
    pub fn begin(urls: Vec<String>) -> Writers {
        let stop = Arc::new(AtomicBool::new(false));
        let acknowledged: Arc<Mutex<BTreeMap<String, u64>>> = Arc::default();
        let (stops, noted) = (stop.clone(), Arc::clone(&acknowledged));
        let write = move |world: World| async move {
            let component = world.component("writers");
            let clients = (0..Writers::CLIENTS).map(|client| {
                let endpoints = Endpoints { urls: urls.clone(), tls: None };
                let to = Client::new(&component, &endpoints).unwrap().with_deadline(Duration::from_secs(2));
                let (stops, noted) = (stops.clone(), noted.clone());
                component.spawn(async move {
                    for number in 0.. {
                        if stops.load(Ordering::Relaxed) {
                            return;
                        }
                        let key = format!("{client}/{}", number % Writers::KEYS);
                        let value = format!("{number:<2000}");
                        if to.put(PutRequest::new(key.clone(), value)).await.is_ok() {
                            noted.lock().insert(key, number);
                        }
                    }
                })
            });
            for client in clients.collect::<Vec<_>>() {
                client.await.unwrap();
            }
        };
        let thread = std::thread::spawn(move || labkit_sim::run(Pace::Wall, 1, write));
        Writers { stop, acknowledged, thread }
    }

    pub fn count(&self) -> usize {
        self.acknowledged.lock().len()
    }

    /// Stops the clients, and checks that every member has all acknowledged writes.
    pub fn check(self, members: &Members) {
        self.stop.store(true, Ordering::Relaxed);
        self.thread.join().unwrap();
        for (name, endpoint) in &members.endpoints {
            let read = json(endpoint, "get / --from-key", "").unwrap();
            let text = |value: &Value| {
                let bytes = STANDARD.decode(value.as_str().unwrap()).unwrap();
                String::from_utf8(bytes).unwrap()
            };
            let found: BTreeMap<String, u64> = read["kvs"]
                .as_array()
                .unwrap()
                .iter()
                .map(|kv| (text(&kv["key"]), text(&kv["value"]).trim().parse().unwrap()))
                .collect();
            for (key, number) in &*self.acknowledged.lock() {
                assert!(found.get(key) >= Some(number), "{name}: {key} {number} {:?}", found.get(key));
            }
        }
    }
}
