//! A cache that contains the controller's own writes before their watch events arrive. Otherwise the controller could give
//! the same volume to two claims. Counterpart: `storeVolumeUpdate` and `storeClaimUpdate`.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_api::ObjectKey;
use labkit_client::{Kind, Store};
use parking_lot::Mutex;

use crate::objects::{key, resource_version};

pub(super) struct Latest<K> {
    store: Store<K>,
    written: Mutex<BTreeMap<ObjectKey, Arc<K>>>,
}

impl<K: Kind> Latest<K> {
    pub fn new(store: Store<K>) -> Latest<K> {
        Latest { store, written: Mutex::default() }
    }

    pub fn get(&self, key: &ObjectKey) -> Option<Arc<K>> {
        let cached = self.store.get(key);
        if cached.is_none() {
            // Only existing objects are written, so the object has been deleted.
            self.written.lock().remove(key);
        }
        cached.map(|cached| self.latest(key, cached))
    }

    pub fn list(&self) -> Vec<Arc<K>> {
        self.store.list().into_iter().map(|cached| self.latest(&key(&*cached), cached)).collect()
    }

    /// Records the answer to a write, and returns it.
    pub fn record(&self, object: K) -> Arc<K> {
        let object = Arc::new(object);
        self.written.lock().insert(key(&*object), object.clone());
        object
    }

    fn latest(&self, key: &ObjectKey, cached: Arc<K>) -> Arc<K> {
        let mut written = self.written.lock();
        match written.get(key) {
            Some(own) if resource_version(&**own) > resource_version(&*cached) => own.clone(),
            _ => {
                written.remove(key);
                cached
            }
        }
    }
}
