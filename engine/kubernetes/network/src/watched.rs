//! [`Watched`], the objects that the controller of a proxy reads, and the references to Services and Secrets in them.

use std::collections::BTreeMap;
use std::net::SocketAddrV4;
use std::sync::Arc;

use futures::StreamExt;
use futures::stream::BoxStream;
use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::ObjectReference;
use labkit_api::json::Json;
use labkit_api::{GroupVersionKind, Object, ObjectKey, Resource, Scope};
use labkit_client::{Client, Informer, ListParams};
use labkit_gaps::Gap;
use labkit_sim::RecordId;
use serde::Deserialize;
use serde_json::Value;

use crate::router::CheckKeyPair;

/// A kind of objects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Kind {
    pub group: &'static str,
    pub version: &'static str,
    pub name: &'static str,
    pub plural: &'static str,
    pub is_namespaced: bool,
}

pub(crate) const SECRET: Kind = Kind::namespaced("", "Secret", "secrets");
pub(crate) const SERVICE: Kind = Kind::namespaced("", "Service", "services");
pub(crate) const SLICE: Kind = Kind::namespaced("discovery.k8s.io", "EndpointSlice", "endpointslices");

impl Kind {
    pub const fn namespaced(group: &'static str, name: &'static str, plural: &'static str) -> Kind {
        Kind { group, version: "v1", name, plural, is_namespaced: true }
    }

    pub const fn of_cluster(group: &'static str, name: &'static str, plural: &'static str) -> Kind {
        Kind { is_namespaced: false, ..Kind::namespaced(group, name, plural) }
    }

    pub fn resource(self) -> Resource {
        Resource {
            gvk: GroupVersionKind::new(self.group, self.version, self.name),
            plural: self.plural.to_owned(),
            scope: if self.is_namespaced { Scope::Namespaced } else { Scope::Cluster },
        }
    }

    /// Returns the reference for an event.
    pub fn reference(self, object: &Object) -> ObjectReference {
        ObjectReference {
            api_version: Some(self.resource().gvk.api_version()),
            kind: Some(self.name.to_owned()),
            namespace: self.is_namespaced.then(|| object.metadata.namespace.clone()),
            name: Some(object.metadata.name.clone()),
            uid: Some(object.metadata.uid.clone()),
            ..ObjectReference::default()
        }
    }
}

/// Words the gap of an object. `Gap::message` would make it a gap of the controller's pod.
pub(crate) fn event_text(gap: &Gap) -> String {
    format!("labkit: {}", gap.text().en)
}

/// Returns a top-level field such as `spec`, or null.
pub(crate) fn part<'a>(object: &'a Object, name: &str) -> &'a Value {
    object.at(&[name]).unwrap_or(&Value::Null)
}

pub(crate) struct Watched {
    informers: BTreeMap<Kind, Informer<Object>>,
    check_key_pair: CheckKeyPair,
}

/// The certificates in a Secret.
pub(crate) struct Certificates {
    pub pem: String,
    /// The hosts that the first one is for.
    pub names: Vec<String>,
}

impl Watched {
    pub fn start(client: &Client, kinds: &[Kind], check_key_pair: CheckKeyPair) -> Watched {
        let start = |kind: &Kind| Informer::start_dynamic(client, kind.resource(), ListParams::default());
        Watched { informers: kinds.iter().map(|kind| (*kind, start(kind))).collect(), check_key_pair }
    }

    pub async fn synced(&self, kinds: &[Kind]) {
        for kind in kinds {
            self.informers[kind].synced().await;
        }
    }

    /// Returns the causes of all changes to these kinds. Changes that are waiting together count as one.
    pub fn changes(&self, kinds: &[Kind]) -> BoxStream<'static, Option<RecordId>> {
        const BATCH_MAX: usize = 1024;
        let causes = kinds.iter().map(|kind| {
            let changes = self.informers[kind].subscribe();
            futures::stream::unfold(changes, |mut changes| async move {
                Some((changes.recv().await?.cause, changes))
            })
            .boxed()
        });
        futures::stream::select_all(causes).ready_chunks(BATCH_MAX).map(|causes| causes[0]).boxed()
    }

    pub fn get(&self, kind: Kind, key: &ObjectKey) -> Option<Arc<Object>> {
        self.informers[&kind].store().get(key)
    }

    /// Returns the objects of a kind, oldest first.
    pub fn list(&self, kind: Kind) -> Vec<Arc<Object>> {
        let mut objects = self.informers[&kind].store().list();
        objects.sort_by_key(|object| object.metadata.creation_timestamp);
        objects
    }

    /// Returns the ready pods behind a port of a Service, or `None` if either does not exist. `port` is a number or a
    /// name. Requests bypass the cluster IP.
    pub fn endpoints(&self, key: &ObjectKey, port: &Value) -> Option<Vec<SocketAddrV4>> {
        let service = self.get(SERVICE, key)?;
        let mut ports = part(&service, "spec")["ports"].items().iter();
        let port_name = ports
            .find(|own| !port.is_null() && (own["port"] == *port || own["name"] == *port))?["name"]
            .text();
        let mut found = Vec::new();
        for slice in self.informers[&SLICE].store().list_in(&key.namespace) {
            if slice.metadata.labels.get("kubernetes.io/service-name") != Some(&key.name) {
                continue;
            }
            let target = part(&slice, "ports").items().iter().find(|own| own["name"].text() == port_name);
            let Some(number) = target.and_then(|target| port_number(&target["port"])) else { continue };
            for endpoint in part(&slice, "endpoints").items() {
                if endpoint["conditions"]["ready"] != false {
                    let address = endpoint["addresses"][0].text().parse().ok();
                    found.extend(address.map(|address| SocketAddrV4::new(address, number)));
                }
            }
        }
        Some(found)
    }

    /// Returns the certificates in a Secret, or why a server cannot use them.
    pub fn certificates(&self, key: &ObjectKey) -> Result<Certificates, String> {
        let secret = self.get(SECRET, key).ok_or_else(|| format!("The Secret {key} does not exist"))?;
        let file = |name: &str| {
            let bytes = secret.at(&["data", name]).and_then(|text| ByteString::deserialize(text).ok());
            let bytes = bytes.ok_or_else(|| format!("The Secret {key} has no {name}"))?;
            Ok::<String, String>(String::from_utf8_lossy(&bytes.0).into_owned())
        };
        let pem = file("tls.crt")?;
        let names = (self.check_key_pair)(&pem, &file("tls.key")?);
        Ok(Certificates { pem, names: names.map_err(|why| format!("The Secret {key} is invalid: {why}"))? })
    }
}

pub(crate) fn port_number(value: &Value) -> Option<u16> {
    u16::try_from(value.as_i64()?).ok()
}
