//! The objects of a cluster, read from etcd without a request and decoded when they are first needed.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Deref;
use std::sync::OnceLock;

use bytes::Bytes;
use labkit_api::ObjectKey;
use labkit_api::json::{Json, controller_of};
use labkit_api::selector::LabelSelector;
use labkit_cluster::Cluster;
use labkit_cluster::client::Decode;
use labkit_kinds::stored::{REGISTRY, StoredKind};
use labkit_text::Text;
use serde_json::Value;

use crate::answer::{Link, Origin};

/// Names an object, which need not exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Id {
    pub kind: String,
    /// Empty if the kind has no namespaces.
    pub namespace: String,
    pub name: String,
    pub key: String,
}

#[derive(Debug)]
pub(crate) struct Object {
    pub id: Id,
    /// Null if the object is encrypted.
    value: Value,
    revision: i64,
}

#[derive(Debug)]
pub(crate) struct Objects {
    pub kinds: Vec<StoredKind>,
    stored: BTreeMap<String, (Bytes, i64, OnceLock<Object>)>,
}

/// Formats labels as a selector: `app=web,tier=front`.
pub(crate) fn as_selector(labels: &BTreeMap<String, String>) -> String {
    Vec::from_iter(labels.iter().map(|(key, value)| format!("{key}={value}"))).join(",")
}

impl Id {
    fn new(kind: &StoredKind, namespace: &str, name: &str) -> Id {
        let namespace = if kind.is_namespaced { namespace } else { "" };
        let key = format!("{}{name}", kind.prefix(namespace));
        Id { kind: kind.name.clone(), namespace: namespace.to_owned(), name: name.to_owned(), key }
    }

    /// Returns the id of the object with a key, if it has this kind.
    pub fn of_key(kind: &StoredKind, key: &str) -> Option<Id> {
        let rest = key.strip_prefix(&kind.folder)?;
        let (namespace, name) = if kind.is_namespaced { rest.split_once('/')? } else { ("", rest) };
        Some(Id::new(kind, namespace, name))
    }

    /// Such as `pod/web`.
    pub fn reference(&self) -> String {
        format!("{}/{}", self.kind.to_lowercase(), self.name)
    }

    pub fn object_key(&self) -> ObjectKey {
        ObjectKey::new(&self.namespace, &self.name)
    }

    /// Returns the last change to a field since the creation.
    pub fn update(&self, field: &str) -> Origin {
        Origin::Update { key: self.key.clone(), field: field.to_owned() }
    }

    /// Returns a command such as `kubectl describe pod web -n shop`.
    pub fn kubectl(&self, verb: &str) -> String {
        let is_plain = self.name.chars().all(|c| c.is_ascii_alphanumeric() || ".-:_".contains(c));
        let name =
            if is_plain { self.name.clone() } else { format!("'{}'", self.name.replace('\'', r"'\''")) };
        format!("kubectl {verb} {} {name}{}", self.kind.to_lowercase(), self.namespace_flag())
    }

    pub fn namespace_flag(&self) -> String {
        if ["", "default"].contains(&&*self.namespace) {
            String::new()
        } else {
            format!(" -n {}", self.namespace)
        }
    }

    pub fn link(&self, text: Text) -> Link {
        Link::new(self.reference(), text, self.kubectl("describe"))
    }

    /// Returns a link about a field, which `kubectl describe` may not show. `field` is a part of its path.
    pub fn setting(&self, field: &'static str, text: Text) -> Link {
        let link = self.link(text).command(format!("{} -o yaml", self.kubectl("get")));
        link.origin(Origin::Write { key: self.key.clone(), field })
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.name)
    }
}

impl Deref for Object {
    type Target = Value;

    fn deref(&self) -> &Value {
        &self.value
    }
}

impl Object {
    /// Returns the object as the components see it.
    pub fn typed<T: Decode>(&self) -> Option<T> {
        T::from_value(&self.value).ok()
    }

    pub fn uid(&self) -> &str {
        self["metadata"]["uid"].text()
    }

    /// Returns the node of a pod, which is empty until it has one.
    pub fn node(&self) -> &str {
        self["spec"]["nodeName"].text()
    }

    /// Returns the template of a workload's pods. Other objects have none.
    pub fn template(&self) -> &Value {
        match self.id.kind.as_str() {
            "CronJob" => &self["spec"]["jobTemplate"]["spec"]["template"],
            _ => &self["spec"]["template"],
        }
    }

    pub fn labels(&self) -> BTreeMap<String, String> {
        self["metadata"]["labels"].string_map()
    }

    pub fn condition(&self, name: &str) -> &Value {
        let mut conditions = self["status"]["conditions"].items().iter();
        conditions.find(|condition| condition["type"] == name).unwrap_or(&Value::Null)
    }

    pub fn is(&self, condition: &str) -> bool {
        self.condition(condition)["status"] == "True"
    }

    pub fn is_terminating(&self) -> bool {
        !self["metadata"]["deletionTimestamp"].text().is_empty()
    }

    pub fn is_selected_by(&self, selector: &Value) -> bool {
        LabelSelector::from_value(selector).is_ok_and(|selector| selector.matches(&self.labels()))
    }
}

impl Objects {
    pub fn read(cluster: &Cluster) -> Objects {
        let keys = cluster.etcd().peek(REGISTRY).unwrap_or_default().into_iter();
        let stored = keys.map(|kv| {
            (String::from_utf8_lossy(&kv.key).into_owned(), (kv.value, kv.mod_revision, OnceLock::new()))
        });
        let kinds = [StoredKind::built_in(), &cluster.custom_kinds()].concat();
        Objects { kinds, stored: stored.collect() }
    }

    pub fn is_empty(&self) -> bool {
        self.stored.is_empty()
    }

    /// Returns the id of an object. The id of an unknown kind has no key.
    pub fn id(&self, kind: &str, namespace: &str, name: &str) -> Id {
        let unknown =
            || Id { kind: kind.into(), namespace: namespace.into(), name: name.into(), key: String::new() };
        self.kind(kind).map_or_else(unknown, |kind| Id::new(kind, namespace, name))
    }

    pub fn kind(&self, name: &str) -> Option<&StoredKind> {
        self.kinds.iter().find(|kind| kind.name == name)
    }

    pub fn count(&self, kind: &str) -> usize {
        self.kind(kind).map_or(0, |kind| self.keys(&kind.folder).count())
    }

    /// Returns the API path of the collection that an object belongs to. `stored` is any version of the object.
    pub fn collection_path(&self, id: &Id, stored: &Value) -> Option<String> {
        let kind = self.kind(&id.kind)?;
        let root = if kind.group.is_empty() { "api" } else { "apis" };
        let namespace =
            if kind.is_namespaced { format!("namespaces/{}/", id.namespace) } else { String::new() };
        Some(format!("/{root}/{}/{namespace}{}", stored["apiVersion"].as_str()?, kind.plural))
    }

    pub fn id_of(&self, key: &str) -> Option<Id> {
        self.kinds.iter().find_map(|kind| Id::of_key(kind, key))
    }

    pub fn get(&self, id: &Id) -> Option<&Object> {
        let (bytes, revision, decoded) = self.stored.get(&id.key)?;
        let value = || serde_json::from_slice(bytes).unwrap_or_default();
        Some(decoded.get_or_init(|| Object { id: id.clone(), value: value(), revision: *revision }))
    }

    pub fn find(&self, kind: &str, namespace: &str, name: &str) -> Option<&Object> {
        self.get(&self.id(kind, namespace, name))
    }

    pub fn keys<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = &'a str> {
        let from = self.stored.range(prefix.to_owned()..).map(|(key, _)| key.as_str());
        from.take_while(move |key| key.starts_with(prefix))
    }

    /// The empty namespace stands for all.
    pub fn list(&self, kind: &str, namespace: &str) -> Vec<&Object> {
        let Some(kind) = self.kind(kind) else { return Vec::new() };
        self.keys(&kind.prefix(namespace)).filter_map(|key| self.get(&Id::of_key(kind, key)?)).collect()
    }

    /// Returns the objects of a kind that an object controls, oldest first.
    pub fn owned(&self, kind: &str, owner: &Object) -> Vec<&Object> {
        let mut owned = self.list(kind, &owner.id.namespace);
        owned.retain(|object| controller_of(object).is_some_and(|reference| reference["uid"] == owner.uid()));
        owned.sort_by_key(|object| object["metadata"]["creationTimestamp"].text());
        owned
    }

    /// Returns the object that a user manages, such as the Deployment of a pod. That may be the object itself.
    pub fn workload_of<'a>(&'a self, object: &'a Object) -> &'a Object {
        let owner = |object: &&'a Object| {
            let owner = controller_of(object).filter(|owner| owner["kind"] != "Node")?;
            self.find(owner["kind"].text(), &object.id.namespace, owner["name"].text())
        };
        // Owners can form a circle.
        std::iter::successors(Some(object), owner).take(4).last().unwrap_or(object)
    }

    /// Returns the newest event about an object whose reason `is_wanted` accepts.
    pub fn event(&self, about: &Object, is_wanted: impl Fn(&str) -> bool) -> Option<&Object> {
        let namespace = if about.id.namespace.is_empty() { "default" } else { &about.id.namespace };
        let prefix = self.id("Event", namespace, &format!("{}.", about.id.name)).key;
        let events = self.keys(&prefix).filter_map(|key| self.get(&self.id_of(key)?));
        let wanted = events.filter(|event| {
            event["involvedObject"]["uid"] == about.uid() && is_wanted(event["reason"].text())
        });
        wanted.max_by_key(|event| event.revision)
    }
}
