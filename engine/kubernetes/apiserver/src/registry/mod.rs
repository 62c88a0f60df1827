//! The generic registry: create, read, update and delete for objects of any kind.
//! Counterpart: `k8s.io/apiserver/pkg/registry/generic/registry/store.go`.

pub(crate) mod address_range;
pub(crate) mod before_delete;
pub(crate) mod bind;
mod continue_token;
mod conversion;
mod create;
pub(crate) mod delete;
pub(crate) mod list;
pub(crate) mod scale;
pub(crate) mod service_allocator;
pub(crate) mod status;
pub(crate) mod update;
pub(crate) mod write;

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::Status;
use labkit_kinds::groups::KINDS;
use labkit_kinds::kind::Kind;
use labkit_sim::{Component, LookupMap, Rng, World};
use parking_lot::Mutex;
use rand::RngCore;

use crate::outbound::backends::Backends;
use crate::registry::write::{Allocation, Allocator};
use crate::storage::cache::Cache;
use crate::storage::lease::LeaseManager;
use crate::storage::{Entry, Store, prefix, relative_key};

/// State of one server, shared by all requests.
#[derive(Debug)]
pub(crate) struct Registry {
    pub world: World,
    /// The server's component, which provides its randomness and runs its tasks.
    pub component: Component,
    pub store: Store,
    pub backends: Arc<dyn Backends>,
    caches: LookupMap<&'static str, Arc<Cache>>,
    /// Caches of custom resources, added and removed with their definitions.
    custom_caches: Mutex<BTreeMap<&'static str, Arc<Cache>>>,
    allocators: Vec<Box<dyn Allocator>>,
    event_leases: LeaseManager,
}

/// Generates a version-4 UUID.
pub(crate) fn random_uid(rng: &mut Rng) -> String {
    let mut bytes = [0; 16];
    rng.fill_bytes(&mut bytes);
    uuid::Builder::from_random_bytes(bytes).into_uuid().to_string()
}

impl Registry {
    pub fn new(
        world: &World,
        component: Component,
        store: Store,
        backends: Arc<dyn Backends>,
        allocators: Vec<Box<dyn Allocator>>,
        event_leases: LeaseManager,
    ) -> Registry {
        let cache =
            |kind: &&'static Kind| (kind.prefix, Arc::new(Cache::new(prefix(kind), world.clock().clone())));
        let caches = KINDS.iter().filter(|kind| kind.is_stored()).map(cache).collect();
        Registry {
            world: world.clone(),
            component,
            store,
            backends,
            caches,
            custom_caches: Mutex::default(),
            allocators,
            event_leases,
        }
    }

    /// Begins an allocation, for the kinds that have one.
    async fn begin_allocation(&self, kind: &Kind) -> Result<Option<Box<dyn Allocation + '_>>, Status> {
        match self.allocators.iter().find(|allocator| allocator.handles(kind)) {
            Some(allocator) => allocator.begin(self).await.map(Some),
            None => Ok(None),
        }
    }

    pub fn cache(&self, kind: &Kind) -> Arc<Cache> {
        if kind.custom.is_none() {
            return self.caches[kind.prefix].clone();
        }
        let made = || Arc::new(Cache::new(prefix(kind), self.world.clock().clone()));
        self.custom_caches.lock().entry(kind.prefix).or_insert_with(made).clone()
    }

    /// Drops the cache of a removed custom resource and ends its watches.
    pub fn drop_cache(&self, prefix: &str) {
        if let Some(cache) = self.custom_caches.lock().remove(prefix) {
            cache.close();
        }
    }

    /// Returns the cache of the kind. The first call starts its watch on etcd.
    pub fn start_cache(&self, kind: &Kind) -> Arc<Cache> {
        let cache = self.cache(kind);
        if cache.try_start() {
            let (running, store) = (cache.clone(), self.store.clone());
            self.component.spawn(async move { running.run(store).await });
        }
        cache
    }

    /// Returns the cache of the kind after its initial list. The first call starts the cache.
    pub async fn synced_cache(&self, kind: &Kind) -> Arc<Cache> {
        let cache = self.start_cache(kind);
        cache.wait_for_sync().await;
        cache
    }

    /// Starts the caches of the kinds marked `is_eager` and waits for their initial lists.
    pub async fn start_eager_caches(&self) {
        let eager: BTreeMap<&str, &&Kind> =
            KINDS.iter().filter(|kind| kind.is_eager).map(|kind| (kind.prefix, kind)).collect();
        for kind in eager.values() {
            self.start_cache(kind);
        }
        for kind in eager.values() {
            self.synced_cache(kind).await;
        }
    }

    /// Returns an object. A negative `version` reads the latest revision, 0 accepts any cached revision, and a positive
    /// one accepts that revision or a newer one.
    pub async fn get(
        &self,
        kind: &Kind,
        namespace: &str,
        name: &str,
        version: i64,
    ) -> Result<Arc<Entry>, Status> {
        let key = relative_key(kind, namespace, name);
        let cache = self.cache(kind);
        let is_new_enough = version == 0 || version > 0 && cache.revision() >= version;
        let cached = if is_new_enough { cache.get(&key) } else { None };
        let entry =
            if cached.is_some() { cached } else { self.get_not_older_than(kind, &key, version).await? };
        let entry = entry.ok_or_else(|| Status::not_found(&kind.resource(), name))?;
        self.convert_entry(kind, entry).await
    }

    /// Reads the latest version from etcd. It is decoded only if the cache does not have it.
    pub async fn get_latest(&self, kind: &Kind, key: &str) -> Result<Option<Arc<Entry>>, Status> {
        self.get_not_older_than(kind, key, 0).await
    }

    fn get_not_older_than<'a>(
        &'a self,
        kind: &'a Kind,
        key: &'a str,
        version: i64,
    ) -> BoxFuture<'a, Result<Option<Arc<Entry>>, Status>> {
        Box::pin(async move {
            let cache = self.cache(kind);
            let request = labkit_etcd::RangeRequest::key(cache.full_key(key));
            let response = self.store.read(&cache, request).await.map_err(crate::storage::error::status)?;
            if response.header.revision < version {
                let cache = self.synced_cache(kind).await;
                cache.wait_for_revision(version).await?;
                return Ok(cache.get(key));
            }
            response.kvs.first().map(|kv| cache.decode(kv)).transpose()
        })
    }

    /// Generates a version-4 UUID from the server's randomness.
    pub fn uid(&self) -> String {
        self.component.random(random_uid)
    }

    /// The etcd lease that new objects are written under; 0 for kinds that do not expire.
    pub async fn lease(&self, kind: &Kind) -> Result<i64, Status> {
        if kind.has_ttl { self.event_leases.lease(self.store.etcd()).await } else { Ok(0) }
    }
}
