//! Samples a cluster until it has come to rest. It reads the stored objects, and sends no message.
//!
//! - `observer`: decides from the samples when a cluster is at rest.

mod observer;

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use labkit_cluster::image::is_routine_key;
use labkit_objects::kinds::Pod;
use serde_json::Value;

use crate::cluster::Times;
use crate::state::Run;
use crate::state::store::REGISTRY;
use observer::{RestObserver, Sample};

/// The longest wait for any cluster to come to rest.
pub const REST_WAIT_MAX: Duration = Times::SIMULATED.rest_wait_max;

const PODS: &[u8] = b"/registry/pods/";

/// Waits until the cluster is at rest. If it takes too long, returns the objects that keep changing instead.
pub async fn await_rest(run: &Run) -> Vec<Value> {
    let began = run.now();
    let times = run.cluster.times();
    let mut deadline = began + times.rest_wait_max;
    let mut rest = RestObserver::begin(sample(run));
    while run.now() < deadline {
        tokio::time::sleep(times.sample_interval).await;
        if run.cluster.is_pulling() {
            deadline = (run.now() + times.rest_wait_max).min(began + REST_WAIT_MAX);
        }
        rest.observe(run.now() - began, sample(run));
        if rest.quiet_time(run.now() - began) >= times.rest_period {
            return Vec::new();
        }
    }
    let stored = run.cluster.stored(REGISTRY).into_iter().flatten();
    let values: BTreeMap<Bytes, Bytes> = stored.map(|stored| (stored.key, stored.value)).collect();
    rest.restless_keys().into_iter().filter_map(|key| serde_json::from_slice(values.get(key)?).ok()).collect()
}

/// The objects, without those that change all the time.
pub fn stored_objects(run: &Run) -> Vec<Bytes> {
    let stored = run.cluster.stored(REGISTRY).into_iter().flatten();
    stored.filter(|stored| !is_routine_key(&stored.key)).map(|stored| stored.value).collect()
}

fn sample(run: &Run) -> Sample {
    let mut sample = Sample::default();
    for stored in run.cluster.stored(REGISTRY).into_iter().flatten() {
        if stored.key.starts_with(PODS) && is_unsettled(&run.store.object(&stored).to_pod()) {
            sample.has_unsettled_pod = true;
        }
        if !is_routine_key(&stored.key) {
            sample.revisions.insert(stored.key, stored.mod_revision);
        }
    }
    sample
}

fn is_unsettled(pod: &Pod) -> bool {
    !pod.node().is_empty() && !pod.has_ended() && (pod.is_terminating() || !pod.is_ready())
}
