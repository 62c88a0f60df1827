//! Accessors for the metadata of any object.

use labkit_api::ObjectKey;
use labkit_client::Kind;

pub(crate) fn key<K: Kind>(object: &K) -> ObjectKey {
    let metadata = object.metadata();
    ObjectKey::new(
        metadata.namespace.as_deref().unwrap_or_default(),
        metadata.name.as_deref().unwrap_or_default(),
    )
}

pub(crate) fn name<K: Kind>(object: &K) -> &str {
    object.metadata().name.as_deref().unwrap_or_default()
}

pub(crate) fn uid<K: Kind>(object: &K) -> &str {
    object.metadata().uid.as_deref().unwrap_or_default()
}

/// Returns the resource version as a number, which orders the versions of one object. It is 0 before the first write.
pub(crate) fn resource_version<K: Kind>(object: &K) -> u64 {
    let version = object.metadata().resource_version.as_deref();
    version.and_then(|version| version.parse().ok()).unwrap_or_default()
}

pub(crate) fn is_being_deleted<K: Kind>(object: &K) -> bool {
    object.metadata().deletion_timestamp.is_some()
}
