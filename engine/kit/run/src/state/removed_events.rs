//! Events that have expired or were deleted. The cluster keeps an Event for an hour, but checks also see older ones.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use labkit_api::{FieldSelector, LabelSelector};
use labkit_cluster::etcd::{Client, KeyValue, WatchFilter, WatchRequest};
use labkit_notation::objects::ObjectRef;
use parking_lot::Mutex;
use serde_json::{Value, json};

const PREFIX: &str = "/registry/events/";

/// The second API version of Events, and the fields that it renames.
const EVENTS_V1: &str = "events.k8s.io/v1";
const RENAMED_FIELDS: [(&str, &str); 7] = [
    ("involvedObject", "regarding"),
    ("message", "note"),
    ("reportingComponent", "reportingController"),
    ("source", "deprecatedSource"),
    ("count", "deprecatedCount"),
    ("firstTimestamp", "deprecatedFirstTimestamp"),
    ("lastTimestamp", "deprecatedLastTimestamp"),
];

/// Time to wait if etcd is unavailable.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Number of Events that are kept, at less than a kilobyte each. Further ones replace the oldest.
const EVENTS_MAX: usize = 40_000;

/// The removed Events that a check may select. Clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct RemovedEvents(Arc<Mutex<EventArchive>>);

#[derive(Debug, Default)]
struct EventArchive {
    /// The JSON of each Event, by the revision of its creation.
    events: BTreeMap<i64, Box<str>>,
    /// The number of Events that were ever added, including those that newer ones have replaced.
    count: u64,
}

impl EventArchive {
    fn add(&mut self, revision: i64, json: Box<str>) {
        self.events.insert(revision, json);
        self.count += 1;
        if self.events.len() > EVENTS_MAX {
            self.events.pop_first();
        }
    }
}

impl RemovedEvents {
    /// Collects the Events that are removed from etcd, until the future is dropped.
    pub async fn collect(self, etcd: Client, wanted: Vec<ObjectRef>) {
        let wanted: Vec<Vec<String>> = wanted.iter().map(required_texts).collect();
        let filters = vec![WatchFilter::NoPut];
        let mut request = WatchRequest { prev_kv: true, filters, ..WatchRequest::prefix(PREFIX) };
        // Labs take etcd down on purpose, so each error only leads to another attempt.
        loop {
            if let Ok(mut watch) = etcd.watch(request.clone()).await {
                while let Some(Ok(response)) = watch.next().await {
                    for removed in response.events.iter().filter_map(|event| event.prev_kv.as_ref()) {
                        self.keep_if_wanted(removed, &wanted);
                    }
                    // A watch ends only if its next revision was compacted.
                    request.start_revision = response.compact_revision;
                }
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    /// Keeps an Event that has all [`required_texts`] of one of the references.
    fn keep_if_wanted(&self, removed: &KeyValue, wanted: &[Vec<String>]) {
        let json = String::from_utf8_lossy(&removed.value);
        if wanted.iter().any(|texts| contains_all(&json, texts))
            && let Some(event) = without_managed_fields(removed)
        {
            self.0.lock().add(removed.create_revision, event);
        }
    }

    /// Returns the number of Events that were collected so far.
    pub fn count(&self) -> u64 {
        self.0.lock().count
    }

    /// Completes the object or the list that the cluster has returned for a reference. Removed Events come first.
    pub fn added_to(&self, present: Value, wanted: &ObjectRef) -> Value {
        if !wanted.is_event() {
            return present;
        }
        match present {
            Value::Null => self.matching(wanted).pop().unwrap_or_default(),
            Value::Array(present) => {
                // An Event may have expired since it was listed.
                let uids: BTreeSet<_> =
                    present.iter().map(|event| event["metadata"]["uid"].as_str()).collect();
                let mut removed = self.matching(wanted);
                removed.retain(|event| !uids.contains(&event["metadata"]["uid"].as_str()));
                removed.into_iter().chain(present).collect()
            }
            event => event,
        }
    }

    /// Returns the removed Events that a reference selects, oldest first.
    fn matching(&self, wanted: &ObjectRef) -> Vec<Value> {
        let fields = FieldSelector::parse(wanted.field_selector.as_deref().unwrap_or_default());
        let labels = LabelSelector::parse(wanted.label_selector.as_deref().unwrap_or_default());
        // The API server has already refused the request if a selector is invalid.
        let (Ok(fields), Ok(labels)) = (fields, labels) else { return Vec::new() };
        let namespace = wanted.namespace.as_deref().unwrap_or("default");
        let is_wanted = |event: &Value| {
            let metadata = &event["metadata"];
            (wanted.all_namespaces || metadata["namespace"] == namespace)
                && wanted.name.as_ref().is_none_or(|name| metadata["name"] == *name)
                && fields.matches(|path| Some(field(event, path).to_owned()))
                && labels.matches(&serde_json::from_value(metadata["labels"].clone()).unwrap_or_default())
        };
        let version = wanted.api_version.as_deref().unwrap_or("v1");
        let texts = required_texts(wanted);
        let collected = self.0.lock();
        let candidates = collected.events.values().filter(|json| contains_all(json, &texts));
        candidates
            .filter_map(|json| serde_json::from_str(json).ok())
            .filter(is_wanted)
            .map(|event| in_version(event, version))
            .collect()
    }
}

/// Returns texts that the JSON of each selected Event contains. Events without them need not be parsed.
fn required_texts(wanted: &ObjectRef) -> Vec<String> {
    let fields = FieldSelector::parse(wanted.field_selector.as_deref().unwrap_or_default());
    let fields = fields.iter().flat_map(|fields| fields.requirements());
    let values = fields.filter(|field| field.equals && !field.value.is_empty()).map(|field| &field.value);
    values.chain(&wanted.name).map(|value| json!(value).to_string()).collect()
}

fn contains_all(json: &str, texts: &[String]) -> bool {
    texts.iter().all(|text| json.contains(text))
}

/// Returns the shortened JSON of an Event, or `None` if it is unreadable, as an encrypted one is.
fn without_managed_fields(stored: &KeyValue) -> Option<Box<str>> {
    let mut event: Value = serde_json::from_slice(&stored.value).ok()?;
    event.get_mut("metadata")?.as_object_mut()?.shift_remove("managedFields");
    Some(event.to_string().as_str().into())
}

/// The value of a field in a field selector. `path` may have the names of either API version.
fn field<'a>(event: &'a Value, path: &str) -> &'a str {
    let value = match path {
        "source" => event.pointer("/source/component").unwrap_or(&event["reportingComponent"]),
        path => path.split('.').fold(event, |value, name| &value[stored_name(name)]),
    };
    value.as_str().unwrap_or_default()
}

fn stored_name(name: &str) -> &str {
    RENAMED_FIELDS.iter().find(|(_, new)| *new == name).map_or(name, |(old, _)| old)
}

/// Converts a stored Event to an API version.
fn in_version(mut event: Value, api_version: &str) -> Value {
    event["apiVersion"] = json!(api_version);
    event["kind"] = json!("Event");
    if api_version == EVENTS_V1
        && let Some(fields) = event.as_object_mut()
    {
        for (old, new) in RENAMED_FIELDS {
            let value = fields.shift_remove(old);
            fields.extend(value.map(|value| (new.to_owned(), value)));
        }
    }
    event
}
