//! Creation of objects.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::names::generated_name;
use labkit_api::{Object, Status, StatusCause, Time};
use labkit_kinds::kind::Kind;
use labkit_kinds::validation::metadata;
use rand::RngCore;

use super::write::{Committed, Validator};
use super::{Registry, random_uid};
use crate::storage::{Entry, RelatedKeys, SwapResult, WriteResult, prefix, relative_key};

/// Number of names tried for an object with `generateName`.
const NAME_ATTEMPTS: usize = 8;

/// Panic message: only the kinds with an allocation have related keys that can conflict.
pub(super) const CONFLICT_WITHOUT_ALLOCATION: &str = "only allocations write companions";

impl Registry {
    /// Completes the object, validates it and stores it.
    pub fn create<'a>(
        &'a self,
        kind: &'static Kind,
        object: Object,
        dry_run: bool,
        validator: &'a mut dyn Validator,
    ) -> impl Future<Output = Result<Arc<Entry>, Status>> + 'a {
        // Each of the nested futures would have room for two copies of the object.
        self.create_with_name(kind, Box::new(object), dry_run, validator)
    }

    async fn create_with_name(
        &self,
        kind: &'static Kind,
        mut object: Box<Object>,
        dry_run: bool,
        validator: &mut dyn Validator,
    ) -> Result<Arc<Entry>, Status> {
        object.metadata.generation = 0;
        self.start_cache(kind);
        self.fill_metadata(&mut object);
        let generates = object.metadata.name.is_empty() && !object.metadata.generate_name.is_empty();
        let base = object.metadata.generate_name.clone();
        if !generates {
            return self.create_with_uid(kind, object, dry_run, validator).await;
        }
        // The random numbers depend on the prefix and on how many names were drawn for it before, so that the n-th pod
        // of a ReplicaSet has the same name in every run.
        let series = format!("name/{}{}/{base}", prefix(kind), object.metadata.namespace);
        for attempt in 1.. {
            let mut draw = self.world.draw(&series);
            object.metadata.name = generated_name(&base, || draw.rng.next_u32());
            match self.create_with_uid(kind, object.clone(), dry_run, validator).await {
                Err(status) if status.is_already_exists() && attempt < NAME_ATTEMPTS => {}
                Err(status) if status.is_already_exists() => {
                    return Err(Status::generate_name_conflict(&kind.resource(), &object.metadata.name));
                }
                result => {
                    if dry_run || result.is_err() {
                        self.world.undo_draw(&draw);
                    }
                    return result;
                }
            }
        }
        unreachable!("the last attempt returns")
    }

    /// Sets the uid. It depends on the object's name and on how many objects of that name were created before.
    async fn create_with_uid(
        &self,
        kind: &'static Kind,
        mut object: Box<Object>,
        dry_run: bool,
        validator: &mut dyn Validator,
    ) -> Result<Arc<Entry>, Status> {
        if kind.has_ttl {
            // Events need no repeatable uid: there are many of them, and no client refers to their uids.
            object.metadata.uid = self.uid();
            return self.validate_and_create(kind, object, dry_run, validator).await;
        }
        let key = relative_key(kind, &object.metadata.namespace, &object.metadata.name);
        let mut draw = self.world.draw(&uid_series(kind, &key));
        object.metadata.uid = random_uid(&mut draw.rng);
        let created = self.validate_and_create(kind, object, dry_run, validator).await;
        if dry_run || created.is_err() {
            self.world.undo_draw(&draw);
        }
        created
    }

    /// Returns the uid that the next object with this key will get.
    pub fn next_uid(&self, kind: &Kind, key: &str) -> String {
        let mut draw = self.world.draw(&uid_series(kind, key));
        self.world.undo_draw(&draw);
        random_uid(&mut draw.rng)
    }

    fn validate_and_create<'a>(
        &'a self,
        kind: &'static Kind,
        mut object: Box<Object>,
        dry_run: bool,
        validator: &'a mut dyn Validator,
    ) -> BoxFuture<'a, Result<Arc<Entry>, Status>> {
        Box::pin(async move {
            kind.strategy.prepare_for_create(&mut object);
            let key = relative_key(kind, &object.metadata.namespace, &object.metadata.name);
            let name = object.metadata.name.clone();
            let mut allocation = self.begin_allocation(kind).await?;
            let asked = allocation.is_some().then(|| object.clone());
            loop {
                if let Some(allocation) = &mut allocation {
                    allocation.allocate(&mut object, None, dry_run)?;
                }
                let mut errors = metadata::validate(kind, &object);
                if !name.is_empty() {
                    errors.extend(kind.strategy.validate(&object));
                    errors.extend(kind.strategy.validate_create(&object));
                }
                invalid_if_any(kind, &object.metadata.name, errors)?;
                validator.validate(Some(&object), None).await?;
                if object.metadata.resource_version.parse::<u64>().is_ok_and(|version| version != 0) {
                    return Err(Status::failure(
                        500,
                        "",
                        "resourceVersion should not be set on objects to be created",
                    ));
                }
                let exists = |present: Option<&Entry>| {
                    let mut status = Status::already_exists(&kind.resource(), &name);
                    if present.is_some_and(|present| present.object().metadata.is_being_deleted()) {
                        status.message.insert_str(0, "object is being deleted: ");
                    }
                    status
                };
                if dry_run {
                    return match self.get_latest(kind, &key).await? {
                        Some(present) => Err(exists(Some(&present))),
                        None => Ok(Arc::new(Entry::unstored(*object))),
                    };
                }
                if kind.custom.is_some() {
                    *object = Box::pin(self.convert_to_stored(kind, *object)).await?;
                }
                let lease = self.lease(kind).await?;
                let related_keys = match &mut allocation {
                    Some(allocation) => allocation.related_keys(&object, None),
                    None => RelatedKeys::default(),
                };
                match self.store.write(&self.cache(kind), &key, 0, object, lease, related_keys).await? {
                    WriteResult::Swap(SwapResult::Done(entry)) => {
                        if let Some(allocation) = &mut allocation {
                            allocation.record_success(entry.revision);
                        }
                        validator.committed(Committed { kind, key: &key, revision: entry.revision });
                        return self.convert_entry(kind, entry).await;
                    }
                    WriteResult::Swap(SwapResult::Conflict(present)) => {
                        return Err(exists(present.as_deref()));
                    }
                    WriteResult::Conflict(conflict) => {
                        let (allocation, asked) =
                            allocation.as_mut().zip(asked.clone()).expect(CONFLICT_WITHOUT_ALLOCATION);
                        allocation.resolve_conflict(conflict).await?;
                        object = asked;
                    }
                }
            }
        })
    }

    fn fill_metadata(&self, object: &mut Object) {
        let meta = &mut object.metadata;
        meta.creation_timestamp = Some(Time::new(self.world.clock().now()));
        meta.deletion_timestamp = None;
        meta.deletion_grace_period_seconds = None;
    }
}

fn uid_series(kind: &Kind, key: &str) -> String {
    format!("uid/{}{key}", prefix(kind))
}

/// Returns 422 Invalid if there are errors.
pub(crate) fn invalid_if_any(kind: &Kind, name: &str, errors: Vec<StatusCause>) -> Result<(), Status> {
    if errors.is_empty() { Ok(()) } else { Err(Status::invalid(&kind.gvk(), name, errors)) }
}
