//! Custom resources: the collector watches a kind as long as its definition is established. Upstream finds new kinds by
//! running discovery every 30 s.

use std::collections::BTreeMap;

use labkit_api::{GroupVersionKind, Object, Resource, Scope};
use labkit_client::Change;
use serde_json::Value;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio::task::JoinHandle;

use super::Collector;
use super::monitor::{self, GraphEvent};

/// A watched custom kind and the task that watches it.
struct WatchedKind {
    resource: Resource,
    task: JoinHandle<()>,
}

/// Returns the resource of the definitions.
pub(super) fn definitions() -> Resource {
    let gvk = GroupVersionKind::new("apiextensions.k8s.io", "v1", "CustomResourceDefinition");
    Resource { gvk, plural: "customresourcedefinitions".to_owned(), scope: Scope::Cluster }
}

/// Watches all CustomResourceDefinitions, and the objects of each established one.
pub(super) async fn watch_definitions(collector: &Collector) {
    let mut changes = collector.context.informers.dynamic(&definitions()).subscribe();
    let (sender, mut events) = unbounded_channel();
    let mut watched = BTreeMap::new();
    loop {
        tokio::select! {
            biased;
            change = changes.recv() => match change {
                Some(change) => apply(collector, &change, &sender, &mut watched),
                None => return,
            },
            Some(event) = events.recv() => collector.apply(event),
        }
    }
}

fn apply(
    collector: &Collector,
    change: &Change<Object>,
    sender: &UnboundedSender<GraphEvent>,
    watched: &mut BTreeMap<String, WatchedKind>,
) {
    let name = &change.key.name;
    let served_resources = change.new.as_deref().map(served_resources).unwrap_or_default();
    let Some(first) = served_resources.first().cloned() else {
        if let Some(gone) = watched.remove(name) {
            gone.task.abort();
            let is_of = |gvk: &GroupVersionKind| {
                gvk.group == gone.resource.gvk.group && gvk.kind == gone.resource.gvk.kind
            };
            collector.resources().retain(|gvk, _| !is_of(gvk));
            collector.custom_kinds().retain(|gvk| !is_of(gvk));
        }
        return;
    };
    for resource in served_resources {
        collector.custom_kinds().insert(resource.gvk.clone());
        collector.resources().insert(resource.gvk.clone(), resource);
    }
    if watched.get(name).is_some_and(|known| known.resource == first) {
        return;
    }
    let mut monitor = monitor::custom(&collector.context, &first);
    let sender = sender.clone();
    let task = labkit_sim::spawn(async move {
        while let Some(event) = monitor.next().await
            && sender.send(event).is_ok()
        {}
    });
    if let Some(before) = watched.insert(name.clone(), WatchedKind { resource: first, task }) {
        before.task.abort();
    }
}

/// Returns the resource of a definition in each served version, storage version first. Returns none until the
/// definition is established.
fn served_resources(definition: &Object) -> Vec<Resource> {
    let conditions = definition.at(&["status", "conditions"]).and_then(Value::as_array);
    let is_established =
        |condition: &Value| condition["type"] == "Established" && condition["status"] == "True";
    if !conditions.into_iter().flatten().any(is_established) {
        return Vec::new();
    }
    let text = |path: &[&str]| definition.str_at(path).unwrap_or_default().to_owned();
    let scope = if text(&["spec", "scope"]) == "Cluster" { Scope::Cluster } else { Scope::Namespaced };
    let versions = definition.at(&["spec", "versions"]).and_then(Value::as_array);
    let mut versions: Vec<&Value> =
        versions.into_iter().flatten().filter(|version| version["served"] == true).collect();
    versions.sort_by_key(|version| version["storage"] != true);
    let resource = |version: &Value| Resource {
        gvk: GroupVersionKind::new(
            &text(&["spec", "group"]),
            version["name"].as_str().unwrap_or_default(),
            &text(&["status", "acceptedNames", "kind"]),
        ),
        plural: text(&["status", "acceptedNames", "plural"]),
        scope,
    };
    versions.into_iter().map(resource).collect()
}
