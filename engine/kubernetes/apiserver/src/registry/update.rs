//! Updates: read, change, compare and swap; repeated if another client wrote the object meanwhile.
//! Counterpart: `GuaranteedUpdate`, `rest.BeforeUpdate`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::json::Fields;
use labkit_api::{Object, Status};
use labkit_kinds::kind::{Kind, Subresource, restore_field};
use labkit_kinds::validation::metadata;

use super::Registry;
use super::create::{CONFLICT_WITHOUT_ALLOCATION, invalid_if_any};
use super::write::{Allocation, Change, Committed};
use crate::storage::{Entry, RelatedKeys, SwapResult, WriteResult, relative_key};

/// Options of an update.
#[derive(Debug, Clone, Copy)]
pub(crate) struct UpdateOptions {
    pub subresource: Option<Subresource>,
    pub dry_run: bool,
}

/// Result of preparing an update.
enum PreparedUpdate {
    Nothing,
    To(Box<Object>),
    /// The update removed the last finalizer of an object that is being deleted, so the object is deleted.
    Removed,
}

impl Registry {
    /// Applies `change` to the latest state. `change` may run more than once: if it fails or changes nothing on a
    /// cached object, it runs again on the object from etcd.
    pub async fn update(
        &self,
        kind: &'static Kind,
        namespace: &str,
        name: &str,
        options: UpdateOptions,
        mut change: impl Change,
    ) -> Result<Arc<Entry>, Status> {
        self.update_with(kind, namespace, name, options, &mut change).await
    }

    fn update_with<'a>(
        &'a self,
        kind: &'static Kind,
        namespace: &'a str,
        name: &'a str,
        options: UpdateOptions,
        change: &'a mut dyn Change,
    ) -> BoxFuture<'a, Result<Arc<Entry>, Status>> {
        Box::pin(async move {
            let key = relative_key(kind, namespace, name);
            let missing = || Status::not_found(&kind.resource(), name);
            let mut allocation = self.begin_allocation(kind).await?;
            let cached = self.cache(kind).get(&key);
            let mut is_fresh = cached.is_none();
            let mut current = match cached {
                Some(entry) => entry,
                None => self.get_latest(kind, &key).await?.ok_or_else(missing)?,
            };
            loop {
                let old = match options.subresource {
                    None => current.object_for_update(|object| without_dropped_fields(kind, object)),
                    Some(_) => current.object(),
                };
                let changed = self
                    .prepare_change(kind, &current, &old, options, change, allocation.as_deref_mut())
                    .await;
                let settled = matches!(changed, Ok(PreparedUpdate::To(_) | PreparedUpdate::Removed));
                if !is_fresh && !settled {
                    is_fresh = true;
                    let newest = self.get_latest(kind, &key).await?.ok_or_else(missing)?;
                    if newest.revision != current.revision {
                        current = newest;
                        continue;
                    }
                }
                let changed = match changed? {
                    PreparedUpdate::Nothing if self.store.is_stale(kind, &key) => {
                        PreparedUpdate::To(Box::new(Object::clone(&old)))
                    }
                    changed => changed,
                };
                let lost = match changed {
                    PreparedUpdate::Nothing => return self.convert_entry(kind, current).await,
                    PreparedUpdate::To(object) if options.dry_run => {
                        return self.convert_entry(kind, Arc::new(Entry::unstored(*object))).await;
                    }
                    PreparedUpdate::Removed if options.dry_run => {
                        return self.convert_entry(kind, current).await;
                    }
                    PreparedUpdate::Removed => match self.remove(kind, &key, &current).await? {
                        SwapResult::Done(entry) => {
                            change.committed(Committed { kind, key: &key, revision: entry.revision });
                            return self.convert_entry(kind, entry).await;
                        }
                        SwapResult::Conflict(found) => found,
                    },
                    PreparedUpdate::To(object) => {
                        let lease = self.lease(kind).await?;
                        let related_keys = match &mut allocation {
                            Some(allocation) => allocation.related_keys(&object, Some(&old)),
                            None => RelatedKeys::default(),
                        };
                        let revision = current.revision;
                        match self
                            .store
                            .write(&self.cache(kind), &key, revision, object, lease, related_keys)
                            .await?
                        {
                            WriteResult::Swap(SwapResult::Done(entry)) => {
                                if let Some(allocation) = &mut allocation {
                                    allocation.record_success(entry.revision);
                                }
                                change.committed(Committed { kind, key: &key, revision: entry.revision });
                                return self.convert_entry(kind, entry).await;
                            }
                            WriteResult::Swap(SwapResult::Conflict(found)) => found,
                            WriteResult::Conflict(conflict) => {
                                allocation
                                    .as_mut()
                                    .expect(CONFLICT_WITHOUT_ALLOCATION)
                                    .resolve_conflict(conflict)
                                    .await?;
                                continue;
                            }
                        }
                    }
                };
                current = lost.ok_or_else(missing)?;
                is_fresh = true;
            }
        })
    }

    /// `old` is the decoded object of `current`.
    async fn prepare_change(
        &self,
        kind: &'static Kind,
        current: &Arc<Entry>,
        old: &Arc<Object>,
        options: UpdateOptions,
        change: &mut dyn Change,
        allocation: Option<&mut (dyn Allocation + '_)>,
    ) -> Result<PreparedUpdate, Status> {
        let converted = self.convert_entry(kind, current.clone()).await?;
        let served = if Arc::ptr_eq(&converted, current) { old.clone() } else { converted.object() };
        let mut object = Box::new(change.apply(&served).await?);
        prepare_update(kind, &mut object, &served, options, allocation)?;
        change.validate(&object, &served).await?;
        if kind.custom.is_some() {
            *object = Box::pin(self.convert_to_stored(kind, *object)).await?;
        }
        Ok(classify_update(kind, object, old))
    }
}

fn prepare_update(
    kind: &'static Kind,
    object: &mut Object,
    old: &Object,
    options: UpdateOptions,
    allocation: Option<&mut (dyn Allocation + '_)>,
) -> Result<(), Status> {
    check_preconditions(kind, object, old)?;
    restore_system_metadata(object, old);
    match options.subresource {
        Some(Subresource::Approval) => kind.strategy.prepare_for_approval(object, old),
        Some(Subresource::EphemeralContainers) => {
            kind.strategy.prepare_for_ephemeral_containers(object, old);
        }
        Some(Subresource::Resize) => kind.strategy.prepare_for_resize(object, old),
        Some(Subresource::Status) => kind.strategy.prepare_for_status_update(object, old),
        // Only `finalize` changes the finalizers in a namespace's spec.
        Some(Subresource::Finalize) => restore_field(object, old, "status"),
        // The server itself made these changes.
        Some(Subresource::Binding | Subresource::Eviction) => {}
        _ => kind.strategy.prepare_for_update(object, old),
    }
    if let Some(allocation) = allocation.filter(|_| options.subresource.is_none()) {
        allocation.allocate(object, Some(old), options.dry_run)?;
    }
    let mut errors = metadata::validate_update(kind, object, old);
    errors.extend(match options.subresource {
        None => kind.strategy.validate_full_update(object, old),
        Some(Subresource::Status) => kind.strategy.validate_status_update(object, old),
        Some(Subresource::EphemeralContainers) => kind.strategy.validate_ephemeral_containers(object, old),
        Some(Subresource::Resize) => kind.strategy.validate_resize(object, old),
        Some(Subresource::Approval) => kind.strategy.validate_approval(object, old),
        Some(_) => Vec::new(),
    });
    invalid_if_any(kind, &old.metadata.name, errors)
}

/// Returns a stored object without the fields that the decoding of a request would drop. If the object cannot be
/// decoded, it is returned unchanged.
fn without_dropped_fields(kind: &Kind, object: Object) -> Object {
    if kind.custom.is_some() {
        return object;
    }
    let mut value = object.to_value();
    match kind.strategy.normalize(&kind.gvk(), &mut value).map(|_| Object::from_value(value)) {
        Ok(Ok(settled)) => settled,
        _ => object,
    }
}

/// Returns 409 Conflict for a stale resourceVersion or another uid.
fn check_preconditions(kind: &Kind, object: &mut Object, old: &Object) -> Result<(), Status> {
    check_uid(kind, object, old)?;
    let (meta, before) = (&mut object.metadata, &old.metadata);
    // Upstream treats "0" as unset.
    if meta.resource_version == "0" {
        meta.resource_version.clear();
    }
    if meta.resource_version.is_empty() && kind.allows_unconditional_update {
        meta.resource_version = before.resource_version.clone();
    }
    if !meta.resource_version.is_empty() && meta.resource_version != before.resource_version {
        return Err(Status::modified(&kind.resource(), &before.name));
    }
    Ok(())
}

/// Returns 409 Conflict if the request has a uid and the stored object has another one.
pub(crate) fn check_uid(kind: &Kind, object: &Object, old: &Object) -> Result<(), Status> {
    let (meta, before) = (&object.metadata, &old.metadata);
    if meta.uid.is_empty() || meta.uid == before.uid {
        return Ok(());
    }
    let why =
        format!("Precondition failed: UID in precondition: {}, UID in object meta: {}", meta.uid, before.uid);
    Err(Status::conflict(&kind.resource(), &before.name, &why))
}

fn restore_system_metadata(object: &mut Object, old: &Object) {
    let (meta, before) = (&mut object.metadata, &old.metadata);
    meta.uid = before.uid.clone();
    meta.generation = before.generation;
    meta.creation_timestamp = before.creation_timestamp;
    meta.deletion_timestamp = before.deletion_timestamp;
    meta.deletion_grace_period_seconds = before.deletion_grace_period_seconds;
    if meta.generate_name.is_empty() {
        meta.generate_name = before.generate_name.clone();
    }
}

fn classify_update(kind: &Kind, mut object: Box<Object>, old: &Object) -> PreparedUpdate {
    let is_waiting = old.metadata.is_being_deleted()
        && old.metadata.deletion_grace_period_seconds.unwrap_or_default() == 0;
    if is_waiting && object.metadata.finalizers.is_empty() && !kind.strategy.has_spec_finalizers(&object) {
        return PreparedUpdate::Removed;
    }
    // A write that changes nothing but the times of the managers is skipped.
    if object.rest.equals(&old.rest)
        && object.metadata.managed_fields.equals_ignoring_times(&old.metadata.managed_fields)
    {
        let noted =
            std::mem::replace(&mut object.metadata.managed_fields, old.metadata.managed_fields.clone());
        if *object == *old {
            return PreparedUpdate::Nothing;
        }
        object.metadata.managed_fields = noted;
    }
    PreparedUpdate::To(object)
}
