//! The informers of a program, from which `api.get` and `api.list` read. Counterpart: controller-runtime's cache.

use std::time::Duration;

use labkit_api::{Object, ObjectKey, Resource, Scope};
use labkit_client::{Informer, ListParams};
use labkit_sim::Component;
use labkit_text::text;
use serde_json::Value;

use crate::log::Log;
use crate::requests::{Connection, Request, Verb};

/// How often a program looks for a kind that the cluster does not serve yet.
const RETRY: Duration = Duration::from_secs(2);

/// The subject of the errors before the program has started.
const WAITING: &str = "cache";

#[derive(Default)]
pub(crate) struct Cache {
    informers: Vec<(Resource, Informer<Object>)>,
}

impl Cache {
    /// Returns once every kind is listed. The log says what it is waiting for.
    pub async fn start(connection: &Connection, kinds: &[&str], replica: &Component, log: &Log) -> Cache {
        let (client, mut informers) = (&connection.client, Vec::new());
        let waits = |kind: &str, reason: String| {
            log.error(replica, text!("The program waits until it can list the kind {kind}: {reason}"));
            log.note_outcome(WAITING, false);
        };
        for kind in kinds {
            let resource = loop {
                match connection.resource(kind, None).await {
                    Ok(resource) => break resource,
                    Err(error) => waits(kind, error.to_string()),
                }
                tokio::time::sleep(RETRY).await;
            };
            let informer = Informer::start_dynamic(client, resource.clone(), ListParams::default());
            if tokio::time::timeout(RETRY, informer.synced()).await.is_err() {
                if let Err(error) = client.list_json(&resource, &ListParams::default()).await {
                    waits(kind, error.to_string());
                }
                informer.synced().await;
            }
            informers.push((resource, informer));
        }
        log.note_outcome(WAITING, true);
        Cache { informers }
    }

    pub fn informers(&self) -> impl Iterator<Item = (&str, &Informer<Object>)> {
        self.informers.iter().map(|(resource, informer)| (resource.gvk.kind.as_str(), informer))
    }

    pub fn read(&self, request: &Request) -> Result<Value, String> {
        let kind = &request.kind;
        let Some((resource, informer)) =
            self.informers.iter().find(|(resource, _)| resource.gvk.kind == *kind)
        else {
            let cached = Vec::from_iter(self.informers().map(|(kind, _)| kind));
            return Err(format!(
                "the cache has no kind {kind}, only {cached:?}; api.live reads from the API server"
            ));
        };
        let (store, namespace) = (informer.store(), request.namespace_in(resource)?);
        if request.verb == Verb::Get {
            let object = store.get(&ObjectKey::new(namespace, request.name.as_deref().unwrap_or_default()));
            return Ok(object.map_or(Value::Null, |object| with_kind(object.to_value(), resource)));
        }
        let is_all = namespace.is_empty() || resource.scope == Scope::Cluster;
        let mut objects = if is_all { store.list() } else { store.list_in(namespace) };
        objects.retain(|object| {
            request.labels.iter().all(|(name, value)| object.metadata.labels.get(name) == Some(value))
        });
        Ok(objects.iter().map(|object| with_kind(object.to_value(), resource)).collect())
    }
}

/// The items of a list lack their kind.
pub(crate) fn with_kind(mut object: Value, resource: &Resource) -> Value {
    if let Some(fields) = object.as_object_mut() {
        fields.insert("apiVersion".to_owned(), resource.gvk.api_version().into());
        fields.insert("kind".to_owned(), resource.gvk.kind.as_str().into());
    }
    object
}
