//! An object of any kind: its metadata and its conditions. [`Object::typed`] gives the other fields of a known kind.

use std::any::Any;
use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1;
use labkit_api::json::Json;
use labkit_api::{ObjectMeta, Time};
use labkit_cluster::client::Decode;
use labkit_cluster::client::selectors::selector;
use labkit_kinds::groups::KINDS;
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::id::Id;
use crate::kinds::Pod;
use crate::lenient;

/// An object as etcd stores it. An encrypted one has only its id.
#[derive(Debug, Clone)]
pub struct Object {
    pub id: Id,
    pub api_version: String,
    pub metadata: ObjectMeta,
    pub conditions: Vec<Condition>,
    /// The revision of etcd at the last write.
    pub revision: i64,
    /// Null if the object is encrypted.
    pub json: Arc<Value>,
    pub bytes: Bytes,
    typed: OnceLock<Option<Arc<dyn Any + Send + Sync>>>,
}

/// The fields that the conditions of all kinds share.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Condition {
    #[serde(rename = "type")]
    pub name: String,
    pub status: String,
    pub reason: String,
    pub message: String,
    pub last_transition_time: Option<Time>,
}

/// An object together with its value in the type of its kind.
pub struct Typed<R> {
    object: Object,
    pub resource: R,
}

/// A [`Typed`] object.
pub trait Kind: Deref<Target = Object> + Sized + Send + Sync + 'static {
    const GROUP: &'static str;
    const NAME: &'static str;

    /// Decodes the value of a key.
    fn decode(object: &Object) -> Option<Self>;
}

impl Object {
    /// Without an id, it takes the kind and the name from the object itself.
    pub fn decode(key: &str, id: Option<Id>, bytes: Bytes, revision: i64) -> Object {
        let json = serde_json::from_slice(&bytes).unwrap_or_default();
        Object::new(key, id, json, bytes, revision)
    }

    /// Reads an object that is not in etcd.
    pub fn of_json(json: Value) -> Object {
        let bytes = json.to_string().into();
        Object::new("", None, json, bytes, 0)
    }

    /// Like [`Object::decode`], for a caller that has parsed the bytes itself.
    pub fn new(key: &str, id: Option<Id>, json: Value, bytes: Bytes, revision: i64) -> Object {
        let metadata: ObjectMeta = lenient::or_default(&json["metadata"]);
        let id = id.unwrap_or_else(|| Id {
            kind: json["kind"].text().to_owned(),
            namespace: metadata.namespace.clone(),
            name: metadata.name.clone(),
            key: key.to_owned(),
        });
        let api_version = json["apiVersion"].text().to_owned();
        // A custom kind may use the field in another way.
        let conditions = lenient::or_default(&json["status"]["conditions"]);
        let json = Arc::new(json);
        Object { id, api_version, metadata, conditions, revision, json, bytes, typed: OnceLock::new() }
    }

    /// Returns the object with all its fields, if it has this kind.
    pub fn typed<K: Kind>(&self) -> Option<&K> {
        if !self.has_kind::<K>() {
            return None;
        }
        let typed = self.typed.get_or_init(|| Some(Arc::new(K::decode(self)?)));
        typed.as_ref()?.downcast_ref()
    }

    /// A custom kind can have the name of a built-in one. The key of a built-in kind counts even if `apiVersion` is wrong.
    fn has_kind<K: Kind>(&self) -> bool {
        if self.id.kind != K::NAME {
            return false;
        }
        let group = self.api_version.split_once('/').map_or("", |(group, _)| group);
        group == K::GROUP || Id::of_built_in(&self.id.key).is_some_and(|id| id.kind == K::NAME)
    }

    /// Returns the object as a pod. If it is not JSON, as when it is encrypted, the pod has no spec and no status.
    pub fn to_pod(&self) -> Arc<Pod> {
        let decoded = self.typed::<Pod>().and_then(|_| self.typed.get()?.clone()?.downcast().ok());
        decoded.unwrap_or_else(|| Arc::new(Typed { object: self.clone(), resource: Default::default() }))
    }

    /// Returns the cell STATUS of `kubectl get`. It is empty if the object is encrypted, or its kind has no such column.
    pub fn status_cell(&self) -> String {
        let Some(kind) = KINDS.iter().find(|kind| kind.kind == self.id.kind) else { return String::new() };
        let column = kind.columns.iter().position(|column| column.name == "Status");
        let Some((column, object)) = column.zip(self.untyped()) else { return String::new() };
        // Only the other cells depend on the time.
        kind.strategy.cells(&object, Timestamp::UNIX_EPOCH)[column].text().to_owned()
    }

    /// Returns the object for the functions of components that take any kind.
    pub fn untyped(&self) -> Option<labkit_api::Object> {
        labkit_api::Object::decode(&self.bytes).ok()
    }

    pub fn uid(&self) -> &str {
        &self.metadata.uid
    }

    pub fn labels(&self) -> &BTreeMap<String, String> {
        &self.metadata.labels
    }

    pub fn label(&self, key: &str) -> Option<&str> {
        self.metadata.labels.get(key).map(String::as_str)
    }

    pub fn annotation(&self, key: &str) -> Option<&str> {
        self.metadata.annotations.get(key).map(String::as_str)
    }

    pub fn creation_date(&self) -> Option<Timestamp> {
        self.metadata.creation_timestamp.map(|time| time.0)
    }

    pub fn condition(&self, name: &str) -> Option<&Condition> {
        self.conditions.iter().find(|condition| condition.name == name)
    }

    /// Whether a condition, such as `Ready`, is true.
    pub fn is(&self, condition: &str) -> bool {
        self.condition(condition).is_some_and(Condition::is_true)
    }

    pub fn has_reason(&self, condition: &str, reason: &str) -> bool {
        self.condition(condition).is_some_and(|condition| condition.reason == reason)
    }

    pub fn is_terminating(&self) -> bool {
        self.metadata.is_being_deleted()
    }

    pub fn is_controlled_by(&self, owner_uid: &str) -> bool {
        self.metadata.controller().is_some_and(|reference| reference.uid == owner_uid)
    }

    /// Unlike [`Object::is_controlled_by`], any owner counts.
    pub fn is_owned_by(&self, owner: &Object) -> bool {
        self.metadata.owner_references.iter().any(|reference| reference.uid == owner.uid())
    }

    /// A missing selector selects nothing.
    pub fn is_selected_by(&self, labels: Option<&v1::LabelSelector>) -> bool {
        labels.is_some_and(|labels| selector(labels).matches(self.labels()))
    }
}

impl Condition {
    pub fn is_true(&self) -> bool {
        self.status == "True"
    }

    pub fn transition_date(&self) -> Option<Timestamp> {
        self.last_transition_time.map(|time| time.0)
    }
}

impl<R> Typed<R> {
    /// Leaves out the values that `parse` refuses. Returns `None` unless the bytes are a JSON object.
    pub fn parse(object: &Object, parse: fn(&[u8]) -> Option<R>) -> Option<Typed<R>> {
        let resource = parse(&object.bytes).or_else(|| {
            // Read the bytes again, because `json` may be a caller's placeholder for an encrypted value.
            let fields: Map<String, Value> = serde_json::from_slice(&object.bytes).ok()?;
            lenient::parse(&Value::Object(fields), |value| parse(value.to_string().as_bytes()))
        })?;
        Some(Typed { resource, object: object.clone() })
    }
}

impl<R> Deref for Typed<R> {
    type Target = Object;

    fn deref(&self) -> &Object {
        &self.object
    }
}
