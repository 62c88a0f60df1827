//! The config maps and secrets that the node's pods use. One watch per object runs while a pod uses it. Counterpart:
//! `pkg/kubelet/configmap`, `pkg/kubelet/secret` and their watch-based manager.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use k8s_openapi::api::core::v1::{ConfigMap, Secret, Volume};
use labkit_api::{Object, ObjectKey};
use labkit_client::{Client, Informer, Kind, ListParams};
use labkit_sim::RecordId;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use crate::reasons::{ConfigError, SourceKind};

/// How long a container waits for the first answer of the API server.
const SYNC_TIMEOUT: Duration = Duration::from_secs(1);

/// Kind and name of an object in the pod's namespace.
pub(super) type SourceName = (SourceKind, String);

/// The values of a config map or a secret.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct SourceData {
    pub data: BTreeMap<String, Vec<u8>>,
    /// A config map's values that are not text. They become files, but not environment variables.
    pub binary_data: BTreeMap<String, Vec<u8>>,
}

/// The objects that a container or a volume refers to.
pub(super) type SourceValues = BTreeMap<SourceName, Result<SourceData, ConfigError>>;

/// The watches of a kubelet. Clones share them.
#[derive(Debug, Clone)]
pub(super) struct Sources {
    client: Client,
    watched: Arc<Mutex<Watched>>,
}

type Watched = BTreeMap<(SourceKind, ObjectKey), Weak<Informer<Object>>>;

impl Sources {
    pub fn new(client: &Client) -> Sources {
        Sources { client: client.clone(), watched: Arc::default() }
    }

    /// Returns the object's informer, which other pods may already use.
    fn watch(&self, kind: SourceKind, key: ObjectKey) -> Arc<Informer<Object>> {
        let mut watched = self.watched.lock();
        watched.retain(|_, informer| informer.strong_count() > 0);
        if let Some(known) = watched.get(&(kind, key.clone())).and_then(Weak::upgrade) {
            return known;
        }
        let resource = match kind {
            SourceKind::ConfigMap => ConfigMap::resource(),
            SourceKind::Secret => Secret::resource(),
        };
        let params = ListParams {
            namespace: key.namespace.clone(),
            field_selector: format!("metadata.name={}", key.name),
            ..ListParams::default()
        };
        let informer = Arc::new(Informer::start_dynamic(&self.client, resource, params));
        watched.insert((kind, key), Arc::downgrade(&informer));
        informer
    }
}

/// The objects that one pod has read, and a channel that signals their changes.
#[derive(Debug)]
pub(super) struct PodSources {
    sources: Sources,
    namespace: String,
    used: BTreeMap<SourceName, UsedSource>,
    changes: (mpsc::UnboundedSender<Option<RecordId>>, mpsc::UnboundedReceiver<Option<RecordId>>),
}

#[derive(Debug)]
struct UsedSource {
    informer: Arc<Informer<Object>>,
    forwarding: JoinHandle<()>,
}

impl Drop for UsedSource {
    fn drop(&mut self) {
        self.forwarding.abort();
    }
}

impl PodSources {
    pub fn new(sources: &Sources, namespace: &str) -> PodSources {
        PodSources {
            sources: sources.clone(),
            namespace: namespace.to_owned(),
            used: BTreeMap::new(),
            changes: mpsc::unbounded_channel(),
        }
    }

    /// Returns the current values of objects. The first use of an object waits for the API server's answer.
    pub async fn read(&mut self, names: impl IntoIterator<Item = SourceName>) -> SourceValues {
        let names: BTreeSet<SourceName> = names.into_iter().collect();
        let mut values = SourceValues::new();
        for name in names {
            let value = self.read_one(&name).await;
            values.insert(name, value);
        }
        values
    }

    async fn read_one(&mut self, name: &SourceName) -> Result<SourceData, ConfigError> {
        let (kind, key) = (name.0, ObjectKey::new(&self.namespace, &name.1));
        let used = self.used.entry(name.clone()).or_insert_with(|| {
            let informer = self.sources.watch(kind, key.clone());
            let (mut changes, sender) = (informer.subscribe(), self.changes.0.clone());
            // Skips the additions of objects that the cache already contains.
            while changes.try_recv().is_ok() {}
            let forwarding = labkit_sim::spawn(async move {
                while let Some(change) = changes.recv().await {
                    let _ = sender.send(change.cause);
                }
            });
            UsedSource { informer, forwarding }
        });
        if tokio::time::timeout(SYNC_TIMEOUT, used.informer.synced()).await.is_err() {
            return Err(ConfigError::NotSynced { kind });
        }
        match used.informer.store().get(&key) {
            Some(object) => Ok(source_data(kind, &object)),
            None => Err(ConfigError::MissingSource { kind, name: name.1.clone() }),
        }
    }

    /// Ends the watches of a pod whose containers will not run again.
    pub fn release(&mut self) {
        self.used.clear();
    }

    /// Waits for a change of an object that the pod has read. Returns the change's cause.
    pub async fn changed(&mut self) -> Option<RecordId> {
        self.changes.1.recv().await.expect("this struct holds a sender")
    }
}

fn source_data(kind: SourceKind, object: &Object) -> SourceData {
    let encoded = |value: &str| STANDARD.decode(value).unwrap_or_default();
    let plain = |value: &str| value.as_bytes().to_vec();
    match kind {
        SourceKind::ConfigMap => SourceData {
            data: values(object.rest.get("data"), plain),
            binary_data: values(object.rest.get("binaryData"), encoded),
        },
        SourceKind::Secret => {
            SourceData { data: values(object.rest.get("data"), encoded), binary_data: BTreeMap::new() }
        }
    }
}

fn values(data: Option<&Value>, decode: impl Fn(&str) -> Vec<u8>) -> BTreeMap<String, Vec<u8>> {
    let entries = data.and_then(Value::as_object).into_iter().flatten();
    entries.filter_map(|(key, value)| Some((key.clone(), decode(value.as_str()?)))).collect()
}

/// Returns the config maps and secrets in a volume.
pub(super) fn of_volume(volume: &Volume) -> Vec<SourceName> {
    let config_map = volume.config_map.iter().map(|own| (SourceKind::ConfigMap, own.name.clone()));
    let secret =
        volume.secret.iter().map(|own| (SourceKind::Secret, own.secret_name.clone().unwrap_or_default()));
    let projected = volume.projected.iter().flat_map(|own| own.sources.iter().flatten());
    let projected = projected.filter_map(|one| {
        let config_map = one.config_map.as_ref().map(|own| (SourceKind::ConfigMap, own.name.clone()));
        config_map.or_else(|| Some((SourceKind::Secret, one.secret.as_ref()?.name.clone())))
    });
    config_map.chain(secret).chain(projected).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn values_are_decoded_and_errors_have_upstreams_text() {
        let object = |value: Value| Object::from_value(value).unwrap();
        let config = object(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"},
            "data": {"a": "1"}, "binaryData": {"b": "AAE="}}));
        let read = source_data(SourceKind::ConfigMap, &config);
        assert_eq!((&read.data["a"][..], &read.binary_data["b"][..]), (&b"1"[..], &[0, 1][..]));
        let secret = object(json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s"},
            "data": {"k": "aGk="}}));
        assert_eq!(source_data(SourceKind::Secret, &secret).data["k"], b"hi");
        let missing = ConfigError::MissingSource { kind: SourceKind::ConfigMap, name: "x".to_owned() };
        assert_eq!(missing.to_string(), "configmap \"x\" not found");
    }
}
