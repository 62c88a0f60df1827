//! Interfaces for the callers of a write: the change itself, the last check before the object is stored, and values
//! that the server allocates.

use bytes::Bytes;
use labkit_api::{Object, Status};
use labkit_kinds::kind::Kind;

use super::Registry;
use crate::storage::{Conflict, RelatedKeys};

/// A write or a deletion that etcd committed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Committed<'a> {
    pub kind: &'static Kind,
    /// The key below the kind's prefix.
    pub key: &'a str,
    pub revision: i64,
}

/// Computes the new state of an object from the current one. Runs again after a conflict with another write.
#[async_trait::async_trait]
pub(crate) trait Change: Send {
    async fn apply(&mut self, present: &Object) -> Result<Object, Status>;

    /// Runs after the registry's own validation.
    async fn validate(&mut self, _object: &Object, _present: &Object) -> Result<(), Status> {
        Ok(())
    }

    /// Runs after the write.
    fn committed(&mut self, _write: Committed<'_>) {}
}

/// A change by the server itself, which needs no admission.
#[async_trait::async_trait]
impl<F> Change for F
where
    F: FnMut(&Object) -> Result<Object, Status> + Send,
{
    async fn apply(&mut self, present: &Object) -> Result<Object, Status> {
        self(present)
    }
}

/// The last check of a creation or deletion, after the registry's own validation. A deletion has no new object.
#[async_trait::async_trait]
pub(crate) trait Validator: Send {
    async fn validate(&mut self, object: Option<&Object>, old: Option<&Object>) -> Result<(), Status>;

    /// Runs after each write.
    fn committed(&mut self, _write: Committed<'_>) {}
}

/// For writes by the server itself, which need no admission.
#[derive(Debug)]
pub(crate) struct NoValidation;

#[async_trait::async_trait]
impl Validator for NoValidation {
    async fn validate(&mut self, _object: Option<&Object>, _old: Option<&Object>) -> Result<(), Status> {
        Ok(())
    }
}

/// Allocates values for objects of one kind, such as the addresses of Services. Counterparts: `BeginCreate`,
/// `BeginUpdate`.
#[async_trait::async_trait]
pub(crate) trait Allocator: std::fmt::Debug + Send + Sync {
    fn handles(&self, kind: &Kind) -> bool;

    /// Waits until no other allocation runs.
    async fn begin<'a>(&'a self, registry: &'a Registry) -> Result<Box<dyn Allocation + 'a>, Status>;

    /// Keys to delete together with the object.
    fn keys_to_delete(&self, object: &Object) -> Vec<Bytes>;
}

/// The allocation for one write, which may take several attempts.
#[async_trait::async_trait]
pub(crate) trait Allocation: Send {
    /// Sets the values that the object requests or lacks.
    fn allocate(&mut self, object: &mut Object, old: Option<&Object>, dry_run: bool) -> Result<(), Status>;

    /// The keys that are written together with the object.
    fn related_keys(&mut self, object: &Object, old: Option<&Object>) -> RelatedKeys;

    /// The attempt succeeded at this revision.
    fn record_success(&mut self, revision: i64);

    /// Handles a conflict with another server's write. Waits until a new attempt can succeed.
    async fn resolve_conflict(&mut self, conflict: Conflict) -> Result<(), Status>;
}
