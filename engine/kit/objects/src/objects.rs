//! The objects of a cluster, read from etcd without a request and decoded when they are first needed.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use labkit_cluster::Cluster;
use labkit_kinds::stored::{REGISTRY, StoredKind};

use crate::id::Id;
use crate::kinds::{Event, Pod};
use crate::object::{Kind, Object};
use crate::references::Reference;

/// The most objects in a chain of owners. Owners can form a circle.
const OWNER_CHAIN_MAX: usize = 4;

#[derive(Debug)]
pub struct Objects {
    pub kinds: Vec<StoredKind>,
    entries: BTreeMap<String, Entry>,
}

#[derive(Debug)]
struct Entry {
    bytes: Bytes,
    revision: i64,
    decoded: OnceLock<Arc<Object>>,
}

/// Formats labels as a selector: `app=web,tier=front`.
pub fn as_selector(labels: &BTreeMap<String, String>) -> String {
    let pairs: Vec<String> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
    pairs.join(",")
}

impl Objects {
    pub fn read(cluster: &Cluster) -> Objects {
        let mut entries = BTreeMap::new();
        for stored in cluster.etcd().peek(REGISTRY).into_iter().flatten() {
            let entry =
                Entry { bytes: stored.value, revision: stored.mod_revision, decoded: OnceLock::new() };
            entries.insert(String::from_utf8_lossy(&stored.key).into_owned(), entry);
        }
        Objects { kinds: [StoredKind::built_in(), &cluster.custom_kinds()].concat(), entries }
    }

    /// Collects objects that are decoded already. Those of custom kinds are left out.
    pub fn of(decoded: impl IntoIterator<Item = Arc<Object>>) -> Objects {
        let mut objects = Objects { kinds: StoredKind::built_in().to_vec(), entries: BTreeMap::new() };
        for object in decoded {
            let Some(kind) = objects.kind(&object.id.kind) else { continue };
            let key = Id::new(kind, &object.id.namespace, &object.id.name).key;
            let entry =
                Entry { bytes: object.bytes.clone(), revision: object.revision, decoded: object.into() };
            objects.entries.insert(key, entry);
        }
        objects
    }

    /// Returns the id of an object. The id of an unknown kind has no key.
    pub fn id(&self, kind: &str, namespace: &str, name: &str) -> Id {
        match self.kind(kind) {
            Some(kind) => Id::new(kind, namespace, name),
            None => {
                Id { kind: kind.into(), namespace: namespace.into(), name: name.into(), key: String::new() }
            }
        }
    }

    pub fn kind(&self, name: &str) -> Option<&StoredKind> {
        self.kinds.iter().find(|kind| kind.name == name)
    }

    pub fn count(&self, kind: &str) -> usize {
        self.kind(kind).map_or(0, |kind| self.keys(&kind.folder).count())
    }

    /// Returns the API path of the collection that an object belongs to.
    pub fn collection_path(&self, id: &Id, api_version: &str) -> Option<String> {
        let kind = self.kind(&id.kind)?;
        let root = if kind.group.is_empty() { "api" } else { "apis" };
        let namespace =
            if kind.is_namespaced { format!("namespaces/{}/", id.namespace) } else { String::new() };
        Some(format!("/{root}/{api_version}/{namespace}{}", kind.plural))
    }

    pub fn id_of(&self, key: &str) -> Option<Id> {
        self.kinds.iter().find_map(|kind| Id::of_key(kind, key))
    }

    pub fn get(&self, id: &Id) -> Option<&Object> {
        let entry = self.entries.get(&id.key)?;
        let decode = || Object::decode(&id.key, Some(id.clone()), entry.bytes.clone(), entry.revision);
        Some(entry.decoded.get_or_init(|| Arc::new(decode())))
    }

    pub fn get_typed<K: Kind>(&self, id: &Id) -> Option<&K> {
        self.get(id)?.typed()
    }

    pub fn find<K: Kind>(&self, namespace: &str, name: &str) -> Option<&K> {
        self.get_typed(&self.id(K::NAME, namespace, name))
    }

    pub fn find_of_kind(&self, kind: &str, namespace: &str, name: &str) -> Option<&Object> {
        self.get(&self.id(kind, namespace, name))
    }

    /// Returns the object that a pod in a namespace refers to.
    pub fn referenced(&self, namespace: &str, reference: Reference<'_>) -> Option<&Object> {
        self.find_of_kind(reference.kind, namespace, reference.name)
    }

    pub fn keys<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = &'a str> {
        let from = self.entries.range(prefix.to_owned()..).map(|(key, _)| key.as_str());
        from.take_while(move |key| key.starts_with(prefix))
    }

    pub fn all(&self) -> impl Iterator<Item = &Object> {
        self.entries.keys().filter_map(|key| self.get(&self.id_of(key)?))
    }

    /// Returns the objects of a known kind. The empty namespace stands for all.
    pub fn list<K: Kind>(&self, namespace: &str) -> Vec<&K> {
        self.list_of_kind(K::NAME, namespace).into_iter().filter_map(Object::typed).collect()
    }

    /// Returns the objects of any kind. The empty namespace stands for all.
    pub fn list_of_kind(&self, kind: &str, namespace: &str) -> Vec<&Object> {
        let Some(kind) = self.kind(kind) else { return Vec::new() };
        self.keys(&kind.prefix(namespace)).filter_map(|key| self.get(&Id::of_key(kind, key)?)).collect()
    }

    /// Returns the objects of a kind that an object controls, oldest first.
    pub fn owned<K: Kind>(&self, owner: &Object) -> Vec<&K> {
        let mut owned = self.list_of_kind(K::NAME, &owner.id.namespace);
        owned.retain(|object| object.is_controlled_by(owner.uid()));
        owned.sort_by_key(|object| object.creation_date());
        owned.into_iter().filter_map(Object::typed).collect()
    }

    /// Returns the object that controls another one. A node does not count as that of its mirror pods.
    pub fn owner_of(&self, object: &Object) -> Option<&Object> {
        let owner = object.metadata.controller().filter(|owner| owner.kind != "Node")?;
        self.find_of_kind(&owner.kind, &object.id.namespace, &owner.name)
    }

    /// Returns the object that a user manages, such as the Deployment of a pod. That may be the object itself.
    pub fn workload_of<'a>(&'a self, object: &'a Object) -> &'a Object {
        std::iter::successors(Some(object), |owned| self.owner_of(owned))
            .take(OWNER_CHAIN_MAX)
            .last()
            .unwrap_or(object)
    }

    /// Returns the pods of a workload, also those of its ReplicaSets.
    pub fn pods_of(&self, workload: &Object) -> Vec<&Pod> {
        let mut pods = self.list_of_kind("Pod", &workload.id.namespace);
        pods.retain(|pod| {
            pod.is_controlled_by(workload.uid())
                || self.owner_of(pod).is_some_and(|owner| owner.is_controlled_by(workload.uid()))
        });
        pods.into_iter().filter_map(Object::typed).collect()
    }

    /// Returns the newest event about an object that `is_wanted` accepts.
    pub fn event(&self, about: &Object, is_wanted: impl Fn(&Event) -> bool) -> Option<&Event> {
        let namespace = if about.id.namespace.is_empty() { "default" } else { &about.id.namespace };
        let prefix = self.id("Event", namespace, &format!("{}.", about.id.name)).key;
        let events = self.keys(&prefix).filter_map(|key| self.get_typed::<Event>(&self.id_of(key)?));
        let wanted = events.filter(|event| {
            event.resource.involved_object.uid.as_deref() == Some(about.uid()) && is_wanted(event)
        });
        wanted.max_by_key(|event| event.revision)
    }
}
