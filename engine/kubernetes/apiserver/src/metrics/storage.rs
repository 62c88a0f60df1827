//! Metrics of stored objects, watch caches and the database. Counterparts: `storage/cacher/metrics`,
//! `storage/etcd3/metrics`.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_client::{Metric, Metrics};
use labkit_kinds::conditions;
use labkit_kinds::groups::apiregistration::api_services;
use labkit_kinds::kind::Kind;

use crate::extensions::served_kinds::ServedKinds;
use crate::registry::Registry;

/// How long the metrics wait for the size of the database.
const SIZE_TIMEOUT: Duration = Duration::from_secs(1);

const KIND: &[&str] = &["group", "resource"];

static OBJECTS: Metric = Metric::gauge(
    "apiserver_storage_objects",
    &["resource"],
    "Stored objects of the kinds that were asked for.",
);
static CACHE: [Metric; 7] = [
    Metric::gauge("apiserver_resource_objects", KIND, "Stored objects of the kinds that were asked for."),
    Metric::gauge(
        "apiserver_watch_cache_capacity",
        KIND,
        "The number of changes that a watch cache can keep.",
    ),
    Metric::gauge(
        "apiserver_watch_cache_resource_version",
        KIND,
        "The revision that a watch cache has reached.",
    ),
    Metric::counter(
        "apiserver_watch_cache_initializations_total",
        KIND,
        "Lists from etcd that filled a watch cache.",
    ),
    Metric::counter(
        "apiserver_storage_events_received_total",
        KIND,
        "Events that the server received from etcd.",
    ),
    Metric::counter(
        "apiserver_watch_cache_events_received_total",
        KIND,
        "Events that a watch cache received.",
    ),
    Metric::counter(
        "apiserver_watch_cache_events_dispatched_total",
        KIND,
        "Events that a watch cache offered to watches.",
    ),
];
static SIZE: Metric =
    Metric::gauge("apiserver_storage_size_bytes", &["storage_cluster_id"], "The size of etcd's database.");
static UNAVAILABLE: Metric = Metric::gauge(
    "aggregator_unavailable_apiservice",
    &["name"],
    "1 if an APIService is not available, else 0.",
);

pub(crate) async fn write(metrics: &Metrics, registry: &Registry, served: &ServedKinds) {
    // Kinds that share their storage are counted once, with the first of them.
    let mut kinds: BTreeMap<&str, &Kind> = BTreeMap::new();
    for (group, version) in served.group_versions() {
        for kind in served.kinds_of(group, version).into_iter().filter(|kind| kind.is_stored()) {
            kinds.entry(kind.prefix).or_insert(kind.storage_kind());
        }
    }
    for kind in kinds.into_values() {
        let cache = registry.cache(kind);
        cache.etcd_requests.write(metrics, kind.group, kind.plural);
        if !cache.is_running() {
            continue;
        }
        let (objects, events) = (cache.len() as f64, cache.event_count() as f64);
        let (capacity, revision, lists) = (cache.capacity(), cache.revision(), cache.generation().0);
        metrics.set(&OBJECTS, &[&kind.resource().qualified()], objects);
        let values = [objects, capacity as f64, revision as f64, lists as f64, events, events, events];
        CACHE
            .iter()
            .zip(values)
            .for_each(|(metric, value)| metrics.set(metric, &[kind.group, kind.plural], value));
    }
    for entry in registry.cache(&api_services::KIND).snapshot("").0 {
        let service = entry.object();
        let is_unavailable = !conditions::is_true(&service, "Available");
        metrics.set(&UNAVAILABLE, &[&service.metadata.name], u8::from(is_unavailable).into());
    }
    if let Ok(Some(bytes)) = tokio::time::timeout(SIZE_TIMEOUT, registry.store.etcd().database_size()).await {
        metrics.set(&SIZE, &["etcd-0"], bytes as f64);
    }
}
