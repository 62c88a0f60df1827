//! Samples a cluster until it has come to rest. It reads the stored objects, and sends no message.
//!
//! - `observer`: decides from the samples when a cluster is at rest.

mod observer;

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use labkit_api::json::Json;
use labkit_cluster::image::is_routine_key;
use serde::Deserialize;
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
    let mut rest = RestObserver::begin(sample(run, &Sample::default()));
    while run.now() < deadline {
        tokio::time::sleep(times.sample_interval).await;
        if run.cluster.is_pulling() {
            deadline = (run.now() + times.rest_wait_max).min(began + REST_WAIT_MAX);
        }
        rest.observe(run.now() - began, sample(run, rest.last()));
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

/// Whether a node is starting or stopping a pod.
pub fn has_unsettled_pod(run: &Run) -> bool {
    sample(run, &Sample::default()).has_unsettled_pod
}

/// The fields of a pod that tell whether it has settled. Decoding all of it would add a tenth to the cost of a pod.
#[derive(Default, Deserialize)]
#[serde(default)]
struct PodProgress {
    metadata: Metadata,
    spec: Spec,
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Metadata {
    deletion_timestamp: Value,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    node_name: Value,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status {
    phase: Value,
    conditions: Value,
}

fn sample(run: &Run, last: &Sample) -> Sample {
    let mut sample = Sample::default();
    for stored in run.cluster.stored(REGISTRY).into_iter().flatten() {
        if is_routine_key(&stored.key) {
            continue;
        }
        let was_settled =
            !last.has_unsettled_pod && last.revisions.get(&stored.key) == Some(&stored.mod_revision);
        if stored.key.starts_with(PODS) && !was_settled && !sample.has_unsettled_pod {
            sample.has_unsettled_pod = is_unsettled(&stored.value);
        }
        sample.revisions.insert(stored.key, stored.mod_revision);
    }
    sample
}

/// An encrypted pod counts as settled.
fn is_unsettled(pod: &[u8]) -> bool {
    let PodProgress { metadata, spec, status } = serde_json::from_slice(pod).unwrap_or_default();
    let has_ended = matches!(status.phase.text(), "Succeeded" | "Failed");
    let ready = status.conditions.items().iter().find(|condition| condition["type"] == "Ready");
    let is_ready = ready.is_some_and(|ready| ready["status"] == "True");
    !spec.node_name.text().is_empty() && !has_ended && (!metadata.deletion_timestamp.is_null() || !is_ready)
}
