//! Deletion of single objects and of collections.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::Status;
use labkit_kinds::kind::Kind;

use super::Registry;
use super::before_delete::{DeletionStep, check_preconditions, next_step};
use super::write::{Committed, Validator};
use crate::endpoints::query::{DeleteOptions, Selectors};
use crate::storage::{Entry, SwapResult, relative_key};

/// Result of a deletion.
#[derive(Debug)]
pub(crate) enum DeleteResult {
    /// The object was removed. Holds its last state.
    Removed(Arc<Entry>),
    /// The object still exists, with a deletion timestamp.
    Terminating(Arc<Entry>),
}

impl Registry {
    /// Deletes the object, or marks it as being deleted if finalizers or a grace period hold it.
    pub fn delete<'a>(
        &'a self,
        kind: &'static Kind,
        namespace: &'a str,
        name: &'a str,
        options: &'a DeleteOptions,
        validator: &'a mut dyn Validator,
    ) -> BoxFuture<'a, Result<DeleteResult, Status>> {
        Box::pin(async move {
            Ok(match self.delete_stored(kind, namespace, name, options, validator).await? {
                DeleteResult::Removed(entry) => DeleteResult::Removed(self.convert_entry(kind, entry).await?),
                DeleteResult::Terminating(entry) => {
                    DeleteResult::Terminating(self.convert_entry(kind, entry).await?)
                }
            })
        })
    }

    async fn delete_stored(
        &self,
        kind: &'static Kind,
        namespace: &str,
        name: &str,
        options: &DeleteOptions,
        validator: &mut dyn Validator,
    ) -> Result<DeleteResult, Status> {
        let key = relative_key(kind, namespace, name);
        let missing = || Status::not_found(&kind.resource(), name);
        let mut current = self.get_latest(kind, &key).await?.ok_or_else(missing)?;
        loop {
            check_preconditions(kind, &current.object(), options)?;
            validator
                .validate(None, Some(&self.convert_entry(kind, current.clone()).await?.object()))
                .await?;
            let step = next_step(kind, &current.object(), options, self.world.clock().now());
            if options.dry_run {
                return Ok(match step {
                    DeletionStep::Remove | DeletionStep::MarkAndRemove(_) => DeleteResult::Removed(current),
                    DeletionStep::Mark(object) => {
                        DeleteResult::Terminating(Arc::new(Entry::unstored(*object)))
                    }
                    DeletionStep::Wait => DeleteResult::Terminating(current),
                });
            }
            let mut committed = |entry: &Entry| {
                validator.committed(Committed { kind, key: &key, revision: entry.revision });
            };
            let lost = match step {
                DeletionStep::Wait => return Ok(DeleteResult::Terminating(current)),
                DeletionStep::Remove => match self.remove(kind, &key, &current).await? {
                    SwapResult::Done(entry) => {
                        committed(&entry);
                        return Ok(DeleteResult::Removed(entry));
                    }
                    SwapResult::Conflict(found) => found,
                },
                DeletionStep::Mark(object) => {
                    match self.store.update(&self.cache(kind), &key, current.revision, *object, 0).await? {
                        SwapResult::Done(entry) => {
                            committed(&entry);
                            return Ok(DeleteResult::Terminating(entry));
                        }
                        SwapResult::Conflict(found) => found,
                    }
                }
                DeletionStep::MarkAndRemove(object) => {
                    match self.store.update(&self.cache(kind), &key, current.revision, *object, 0).await? {
                        SwapResult::Conflict(found) => found,
                        SwapResult::Done(marked) => {
                            committed(&marked);
                            match self.remove(kind, &key, &marked).await? {
                                SwapResult::Done(entry) => {
                                    committed(&entry);
                                    return Ok(DeleteResult::Removed(entry));
                                }
                                SwapResult::Conflict(found) => found,
                            }
                        }
                    }
                }
            };
            current = lost.ok_or_else(missing)?;
        }
    }

    /// Removes the object from etcd, together with the addresses allocated to it.
    pub async fn remove(&self, kind: &'static Kind, key: &str, entry: &Entry) -> Result<SwapResult, Status> {
        let allocator = self.allocators.iter().find(|allocator| allocator.handles(kind));
        let with = allocator.map(|allocator| allocator.keys_to_delete(&entry.object())).unwrap_or_default();
        self.store.delete(&self.cache(kind), key, entry, with).await
    }

    /// Deletes all selected objects. Objects that another client deletes meanwhile are skipped.
    pub async fn delete_collection(
        &self,
        kind: &'static Kind,
        namespace: &str,
        selectors: &Selectors,
        options: &DeleteOptions,
        validator: &mut dyn Validator,
    ) -> Result<Vec<Arc<Entry>>, Status> {
        let list = self.list_latest(kind, namespace).await?;
        let mut deleted = Vec::new();
        let entries = self.convert_entries(kind, list.entries).await?;
        for entry in entries.into_iter().filter(|entry| selectors.matches_entry(entry)) {
            let object = entry.object();
            let meta = &object.metadata;
            match self.delete(kind, &meta.namespace, &meta.name, options, validator).await {
                Ok(DeleteResult::Removed(entry) | DeleteResult::Terminating(entry)) => deleted.push(entry),
                Err(status) if status.is_not_found() => {}
                Err(status) => return Err(status),
            }
        }
        Ok(deleted)
    }
}
