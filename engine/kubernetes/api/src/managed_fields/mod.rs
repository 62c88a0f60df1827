//! Field managers and server-side apply. Counterparts: `k8s.io/apimachinery/pkg/util/managedfields`,
//! `sigs.k8s.io/structured-merge-diff`.
//!
//! - `set`: sets of fields, as in `fieldsV1`. `stored`: parses the managers of stored objects.
//! - `schema`: the structure of built-in kinds: which maps and lists have individually managed elements. `custom`: the
//!   same for custom resources.
//! - `compare`, `merge`: compare and merge JSON values according to a schema.
//! - `update`, `apply`: compute the managers after a write. `mutate`: merges fields without a manager.

mod apply;
mod compare;
mod custom;
mod merge;
mod mutate;
mod schema;
mod set;
mod stored;
mod update;

use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::meta::Time;

pub use apply::{ApplyError, Conflict, apply, path_text};
pub use custom::{FieldSchema, FieldShape};
pub use mutate::merge_fields;
pub use set::FieldSet;
pub use update::{Writer, update};

/// The field `metadata.managedFields`. Clones share their entries.
#[derive(Debug, Clone, Default)]
pub struct ManagedFields(Option<Arc<[Entry]>>);

/// The operation by which a manager got its fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Operation {
    Apply,
    Update,
}

/// A manager and its fields.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Entry {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub manager: String,
    pub operation: Operation,
    pub api_version: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time: Option<Time>,
    fields_type: FieldsType,
    #[serde(rename = "fieldsV1")]
    pub fields: Arc<FieldSet>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subresource: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
enum FieldsType {
    FieldsV1,
}

impl ManagedFields {
    /// Sorts the entries like upstream: Apply before Update, then by time.
    fn new(mut entries: Vec<Entry>) -> ManagedFields {
        if entries.is_empty() {
            return ManagedFields(None);
        }
        entries.sort_by(|left, right| left.sort_key().cmp(&right.sort_key()));
        ManagedFields(Some(entries.into()))
    }

    pub fn entries(&self) -> &[Entry] {
        self.0.as_deref().unwrap_or_default()
    }

    /// Whether the list has no entries.
    pub fn is_empty(&self) -> bool {
        self.entries().is_empty()
    }

    /// Whether a client sent an empty list, which removes all managers.
    fn is_reset(&self) -> bool {
        self.0.as_ref().is_some_and(|entries| entries.is_empty())
    }

    /// Whether both lists have the same managers with the same fields. Times are ignored.
    pub fn equals_ignoring_times(&self, other: &ManagedFields) -> bool {
        let is_same = |(left, right): (&Entry, &Entry)| {
            left.has_same_manager(right)
                && left.api_version == right.api_version
                && left.fields == right.fields
        };
        self.entries().len() == other.entries().len()
            && self.entries().iter().zip(other.entries()).all(is_same)
    }
}

impl PartialEq for ManagedFields {
    fn eq(&self, other: &ManagedFields) -> bool {
        match (&self.0, &other.0) {
            (Some(left), Some(right)) => Arc::ptr_eq(left, right) || left == right,
            (left, right) => left.is_none() && right.is_none(),
        }
    }
}

impl Entry {
    fn sort_key(&self) -> (Operation, Option<i64>, [&str; 3]) {
        (
            self.operation,
            self.time.map(|Time(at)| at.as_second()),
            [&self.manager, &self.api_version, &self.subresource],
        )
    }

    /// Whether both entries belong to the same manager. For Apply, the API version may differ.
    fn has_same_manager(&self, other: &Entry) -> bool {
        self.manager == other.manager
            && self.operation == other.operation
            && self.subresource == other.subresource
            && (self.operation == Operation::Apply || self.api_version == other.api_version)
    }

    fn parse(value: &Value) -> Option<Entry> {
        let text = |name: &str| value.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        if text("fieldsType") != "FieldsV1" || text("apiVersion").is_empty() {
            return None;
        }
        let time = value.get("time").filter(|time| !time.is_null());
        Some(Entry {
            manager: text("manager"),
            operation: Operation::deserialize(value.get("operation")?).ok()?,
            api_version: text("apiVersion"),
            time: time.map(Time::deserialize).transpose().ok()?,
            fields_type: FieldsType::FieldsV1,
            fields: Arc::new(value.get("fieldsV1").map_or(Some(FieldSet::default()), FieldSet::parse)?),
            subresource: text("subresource"),
        })
    }
}

impl Serialize for ManagedFields {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.entries().serialize(serializer)
    }
}

/// If any entry cannot be parsed, the whole list counts as absent. A client with a bug then does not remove managers.
impl<'de> Deserialize<'de> for ManagedFields {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<ManagedFields, D::Error> {
        let Some(values) = Option::<Vec<Value>>::deserialize(deserializer)? else {
            return Ok(ManagedFields(None));
        };
        let is_reset = values.iter().all(|value| value.as_object().is_some_and(|entry| entry.is_empty()));
        if is_reset && values.len() < 2 {
            return Ok(ManagedFields(Some(Arc::new([]))));
        }
        Ok(ManagedFields(values.iter().map(Entry::parse).collect::<Option<Vec<Entry>>>().map(Arc::from)))
    }
}
