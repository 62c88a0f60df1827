//! Encryption at rest: an etcd client that encrypts the values of some resources. Counterpart:
//! `k8s.io/apiserver/pkg/storage/value`.

mod configuration;
mod provider;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{FutureExt, TryFutureExt};
use labkit_api::Status;
use labkit_etcd::{
    EtcdError, EventKind, KeyValue, LeaseGrantResponse, LeaseKeepAliveResponse, PutRequest, PutResponse,
    RangeRequest, RangeResponse, RequestOp, ResponseOp, TxnRequest, TxnResponse, WatchRequest, WatchResponse,
};
use labkit_kinds::kind::Kind;
use parking_lot::Mutex;

pub use self::configuration::EncryptionConfig;
use super::etcd::{EtcdClient, EtcdWatcher, Reply};

/// A configuration, and the values in etcd that it would not write as they are. Clones share this state.
#[derive(Debug, Clone)]
pub(crate) struct Encrypted {
    config: Arc<EncryptionConfig>,
    unusual: Arc<Mutex<BTreeMap<Bytes, Unusual>>>,
}

#[derive(Debug, Clone, PartialEq)]
enum Unusual {
    /// Another provider or key than the first one wrote the value. An update writes it again, even without a change.
    Stale,
    Unreadable(&'static str),
}

impl Encrypted {
    pub fn new(config: EncryptionConfig) -> Encrypted {
        Encrypted { config: Arc::new(config), unusual: Arc::default() }
    }

    pub fn client(&self, etcd: Arc<dyn EtcdClient>) -> Arc<dyn EtcdClient> {
        Arc::new(Client { etcd, encrypted: self.clone() })
    }

    pub fn is_stale(&self, key: &[u8]) -> bool {
        self.unusual.lock().get(key) == Some(&Unusual::Stale)
    }

    /// Fails if the object cannot be decrypted. Without a name, checks all objects of the namespace or the cluster.
    pub fn check_readable(&self, kind: &'static Kind, namespace: &str, name: &str) -> Result<(), Status> {
        let kind = kind.storage_kind();
        let below =
            if namespace.is_empty() { name.to_owned() } else { super::relative_key(kind, namespace, name) };
        let start = Bytes::from(super::prefix(kind) + &below);
        let is_meant = |key: &Bytes| if name.is_empty() { key.starts_with(&start) } else { *key == start };
        for (key, unusual) in self.unusual.lock().range(start.clone()..).take_while(|(key, _)| is_meant(key))
        {
            if let Unusual::Unreadable(why) = unusual {
                let key = String::from_utf8_lossy(key);
                return Err(Status::internal(format!("unable to transform key {key:?}: {why}")));
            }
        }
        Ok(())
    }

    fn encrypt(&self, put: &mut PutRequest) {
        if let Some(provider) = self.config.providers(&put.key).first() {
            put.value = provider.encrypt(&put.key, &put.value);
        }
    }

    /// A value that cannot be decrypted stays as it is, and the cache skips it.
    fn decrypt(&self, stored: &mut KeyValue) {
        let providers = self.config.providers(&stored.key);
        let unusual = match provider::decrypt(providers, &stored.key, &stored.value) {
            Ok((value, index)) => {
                stored.value = value;
                (index > 0).then_some(Unusual::Stale)
            }
            Err(why) => Some(Unusual::Unreadable(why)),
        };
        match unusual {
            Some(unusual) => self.unusual.lock().insert(stored.key.clone(), unusual),
            None => self.unusual.lock().remove(&stored.key),
        };
    }
}

#[derive(Debug)]
struct Client {
    etcd: Arc<dyn EtcdClient>,
    encrypted: Encrypted,
}

impl EtcdClient for Client {
    fn with_deadline(&self, deadline: Duration) -> Arc<dyn EtcdClient> {
        self.encrypted.client(self.etcd.with_deadline(deadline))
    }

    fn range(&self, request: RangeRequest) -> Reply<'_, RangeResponse> {
        let has_values = !request.keys_only;
        let decrypt = move |mut response: RangeResponse| {
            response.kvs.iter_mut().filter(|_| has_values).for_each(|stored| self.encrypted.decrypt(stored));
            response
        };
        self.etcd.range(request).map_ok(decrypt).boxed()
    }

    fn put(&self, mut request: PutRequest) -> Reply<'_, PutResponse> {
        self.encrypted.encrypt(&mut request);
        self.etcd.put(request)
    }

    fn txn(&self, mut request: TxnRequest) -> Reply<'_, TxnResponse> {
        for operation in &mut request.success {
            if let RequestOp::Put(put) = operation {
                self.encrypted.encrypt(put);
            }
        }
        let decrypt = |mut response: TxnResponse| {
            for operation in &mut response.responses {
                if let ResponseOp::Range(range) = operation {
                    range.kvs.iter_mut().for_each(|stored| self.encrypted.decrypt(stored));
                }
            }
            response
        };
        self.etcd.txn(request).map_ok(decrypt).boxed()
    }

    fn compact(&self, revision: i64) -> Reply<'_, ()> {
        self.etcd.compact(revision)
    }

    fn lease_grant(&self, ttl: i64) -> Reply<'_, LeaseGrantResponse> {
        self.etcd.lease_grant(ttl)
    }

    fn lease_keep_alive(&self, id: i64) -> Reply<'_, LeaseKeepAliveResponse> {
        self.etcd.lease_keep_alive(id)
    }

    fn watch(&self, request: WatchRequest) -> Reply<'_, Box<dyn EtcdWatcher>> {
        let wrap = |watcher| Box::new(Watcher { watcher, encrypted: self.encrypted.clone() }) as _;
        self.etcd.watch(request).map_ok(wrap).boxed()
    }

    fn database_size(&self) -> BoxFuture<'_, Option<i64>> {
        self.etcd.database_size()
    }
}

struct Watcher {
    watcher: Box<dyn EtcdWatcher>,
    encrypted: Encrypted,
}

impl EtcdWatcher for Watcher {
    fn next(&mut self) -> BoxFuture<'_, Option<Result<WatchResponse, EtcdError>>> {
        Box::pin(async move {
            let mut next = self.watcher.next().await;
            for event in next.iter_mut().flatten().flat_map(|response| &mut response.events) {
                match event.kind {
                    EventKind::Put => self.encrypted.decrypt(&mut event.kv),
                    EventKind::Delete => drop(self.encrypted.unusual.lock().remove(&event.kv.key)),
                }
            }
            next
        })
    }
}
