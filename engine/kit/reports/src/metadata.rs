//! The metadata that the pictures need of any object, and the parser for the types that have only some of its fields.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_api::json::drop_nulls;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Metadata {
    pub namespace: String,
    pub name: String,
    /// Empty for an object that is encrypted at rest. Only its name is known.
    pub uid: String,
    pub labels: BTreeMap<String, String>,
    pub creation_timestamp: Option<Timestamp>,
    deletion_timestamp: Option<String>,
    owner_references: Vec<OwnerReference>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct OwnerReference {
    pub kind: String,
    pub name: String,
    pub uid: String,
    controller: bool,
}

impl Metadata {
    pub fn is_terminating(&self) -> bool {
        self.deletion_timestamp.is_some()
    }

    pub fn controller(&self) -> Option<&OwnerReference> {
        self.owner_references.iter().find(|owner| owner.controller)
    }
}

/// Parses an object, or a part of one. As in Go, a field that is null counts as missing.
///
/// A student can write anything to etcd. A value that does not fit the type is empty, so that the rest is still drawn.
pub(crate) fn parse_or_empty<T: DeserializeOwned + Default>(json: &Value) -> T {
    if let Ok(parsed) = T::deserialize(json) {
        return parsed;
    }
    // Nulls are rare, so most objects need no copy.
    let mut without_nulls = json.clone();
    drop_nulls(&mut without_nulls);
    T::deserialize(&without_nulls).unwrap_or_default()
}
