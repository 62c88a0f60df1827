//! Objects in etcd: keys `/registry/PREFIX/NAMESPACE/NAME`, values in JSON without resourceVersion, which is the key's
//! mod revision. Counterpart: `k8s.io/apiserver/pkg/storage/etcd3`.

pub(crate) mod cache;
pub(crate) mod change_window;
pub(crate) mod encryption;
pub(crate) mod entry;
pub(crate) mod error;
mod etcd;
mod json_layout;
pub(crate) mod lease;
pub(crate) mod subscriptions;

use std::sync::Arc;

use bytes::Bytes;
use labkit_api::{Object, Status};
use labkit_etcd::{
    Compare, DeleteRangeRequest, KeyValue, PutRequest, RangeRequest, RangeResponse, RequestOp, ResponseOp,
    TxnRequest, TxnResponse,
};
use labkit_kinds::kind::Kind;
use tokio::time::Instant;

use crate::metrics::etcd::Operation;
use cache::Cache;
use encryption::{Encrypted, EncryptionConfig};
pub(crate) use entry::{Entry, encode};
pub use etcd::EtcdClient;

/// Reads and writes objects in etcd.
#[derive(Debug, Clone)]
pub(crate) struct Store {
    etcd: Arc<dyn EtcdClient>,
    pub encrypted: Option<Encrypted>,
}

/// Result of a compare-and-swap.
#[derive(Debug)]
pub(crate) enum SwapResult {
    Done(Arc<Entry>),
    /// Another client wrote the key first. Holds the current object, if there is one.
    Conflict(Option<Arc<Entry>>),
}

/// A key that is written together with an object. The transaction fails if the key was written after `revision`.
#[derive(Debug, Clone)]
pub(crate) struct CompareAndPut {
    pub key: Bytes,
    /// 0: the key must not exist.
    pub revision: i64,
    pub value: Bytes,
}

/// Other keys that are written and deleted in an object's transaction.
#[derive(Debug, Clone, Default)]
pub(crate) struct RelatedKeys {
    pub guard: Option<CompareAndPut>,
    /// New keys with their values. The transaction fails if one of them exists.
    pub created: Vec<(Bytes, Bytes)>,
    pub deleted: Vec<Bytes>,
}

/// Result of a compare-and-swap with related keys.
#[derive(Debug)]
pub(crate) enum WriteResult {
    Swap(SwapResult),
    Conflict(Conflict),
}

/// Why related keys could not be written.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Conflict {
    /// Another server wrote the compared key, at this revision.
    GuardChanged(i64),
    /// One of the new keys exists, since this revision.
    KeyExists(i64),
}

/// Returns the key below the kind's prefix: `namespace/name` or `name`. Caches and etcd both sort by it.
pub(crate) fn relative_key(kind: &Kind, namespace: &str, name: &str) -> String {
    if kind.is_namespaced() { [namespace, "/", name].concat() } else { name.to_owned() }
}

/// Returns the key prefix of a kind, such as `/registry/pods/`.
pub(crate) fn prefix(kind: &Kind) -> String {
    ["/registry/", kind.prefix, "/"].concat()
}

impl Store {
    pub fn new(etcd: Arc<dyn EtcdClient>, encryption: Option<EncryptionConfig>) -> Store {
        let encrypted = encryption.map(Encrypted::new);
        Store { etcd: encrypted.as_ref().map_or(etcd.clone(), |encrypted| encrypted.client(etcd)), encrypted }
    }

    /// Whether an update must write the object even without a change, to encrypt it with the current key.
    pub fn is_stale(&self, kind: &Kind, key: &str) -> bool {
        self.encrypted.as_ref().is_some_and(|encrypted| encrypted.is_stale((prefix(kind) + key).as_bytes()))
    }

    pub fn etcd(&self) -> &dyn EtcdClient {
        &*self.etcd
    }

    /// Reads a range of keys.
    pub async fn range(&self, request: RangeRequest) -> Result<RangeResponse, labkit_etcd::EtcdError> {
        self.etcd.range(request).await
    }

    /// Reads objects of the cache's kind from etcd.
    pub async fn read(
        &self,
        cache: &Cache,
        request: RangeRequest,
    ) -> Result<RangeResponse, labkit_etcd::EtcdError> {
        let operation = if request.range_end.is_empty() { Operation::Get } else { Operation::List };
        let began = Instant::now();
        let response = self.etcd.range(request).await;
        cache.etcd_requests.record(operation, began, response.is_err());
        response
    }

    async fn txn(
        &self,
        cache: &Cache,
        operation: Operation,
        request: TxnRequest,
    ) -> Result<TxnResponse, Status> {
        let began = Instant::now();
        let response = self.etcd.txn(request).await;
        cache.etcd_requests.record(operation, began, response.is_err());
        response.map_err(error::status)
    }

    /// Replaces the object if its revision is still `revision`.
    pub async fn update(
        &self,
        cache: &Cache,
        key: &str,
        revision: i64,
        object: Object,
        lease: i64,
    ) -> Result<SwapResult, Status> {
        match self.write(cache, key, revision, Box::new(object), lease, RelatedKeys::default()).await? {
            WriteResult::Swap(swap) => Ok(swap),
            WriteResult::Conflict(_) => unreachable!("it has no related keys"),
        }
    }

    /// Writes an object and its related keys if the object's revision is still `revision`; 0 creates it.
    pub async fn write(
        &self,
        cache: &Cache,
        key: &str,
        revision: i64,
        mut object: Box<Object>,
        lease: i64,
        related_keys: RelatedKeys,
    ) -> Result<WriteResult, Status> {
        let RelatedKeys { guard, created, deleted } = related_keys;
        let full = cache.full_key(key);
        object.metadata.resource_version.clear();
        let value = entry::encode(&object);
        let range = |key: &Bytes| RequestOp::Range(RangeRequest::key(key.clone()));
        let mut request = TxnRequest {
            compare: vec![Compare::mod_revision(full.clone(), revision)],
            success: vec![RequestOp::Put(PutRequest {
                lease,
                ..PutRequest::new(full.clone(), value.clone())
            })],
            failure: vec![range(&full)],
        };
        if let Some(guard) = &guard {
            request.compare.push(Compare::mod_revision(guard.key.clone(), guard.revision));
            request.success.push(RequestOp::Put(PutRequest::new(guard.key.clone(), guard.value.clone())));
            request.failure.push(range(&guard.key));
        }
        for (key, value) in created {
            request.compare.push(Compare::mod_revision(key.clone(), 0));
            request.failure.push(range(&key));
            request.success.push(RequestOp::Put(PutRequest::new(key, value)));
        }
        request.success.extend(delete_requests(deleted));
        cache.begin_write(key, value.clone(), *object);
        // After an error the outcome is unknown. The pending write stays in the cache, because the watch may still
        // report it.
        let operation = if revision == 0 { Operation::Create } else { Operation::Update };
        let response = self.txn(cache, operation, request).await?;
        if response.succeeded {
            let entry = cache.finish_write(key, &value, response.header.revision)?;
            return Ok(WriteResult::Swap(SwapResult::Done(entry)));
        }
        cache.abort_write(key, &value);
        let stands_at = |response: &ResponseOp| match response {
            ResponseOp::Range(range) => range.kvs.first().map_or(0, |kv| kv.mod_revision),
            _ => 0,
        };
        let mut others = response.responses.iter().skip(1).map(stands_at);
        if let Some(guard) = guard
            && let Some(stands_at) = others.next().filter(|revision| *revision != guard.revision)
        {
            return Ok(WriteResult::Conflict(Conflict::GuardChanged(stands_at)));
        }
        if let Some(exists) = others.find(|revision| *revision != 0) {
            return Ok(WriteResult::Conflict(Conflict::KeyExists(exists)));
        }
        conflict(response).map(WriteResult::Swap)
    }

    /// Creates a key if it does not exist.
    pub async fn put_new(&self, key: Bytes, value: Bytes) -> Result<(), Status> {
        let request = TxnRequest {
            compare: vec![Compare::mod_revision(key.clone(), 0)],
            success: vec![RequestOp::Put(PutRequest::new(key, value))],
            failure: Vec::new(),
        };
        self.etcd.txn(request).await.map(drop).map_err(error::status)
    }

    /// Deletes the object if its revision is unchanged, together with the keys `with`. Returns it with the revision of
    /// its deletion.
    pub async fn delete(
        &self,
        cache: &Cache,
        key: &str,
        entry: &Entry,
        with: Vec<Bytes>,
    ) -> Result<SwapResult, Status> {
        let full = cache.full_key(key);
        let request = TxnRequest {
            compare: vec![Compare::mod_revision(full.clone(), entry.revision)],
            success: delete_requests([full.clone()].into_iter().chain(with)).collect(),
            failure: vec![RequestOp::Range(RangeRequest::key(full))],
        };
        let response = self.txn(cache, Operation::Delete, request).await?;
        if response.succeeded {
            return Ok(SwapResult::Done(Arc::new(entry.with_revision(response.header.revision))));
        }
        conflict(response)
    }
}

fn delete_requests(keys: impl IntoIterator<Item = Bytes>) -> impl Iterator<Item = RequestOp> {
    keys.into_iter().map(|key| RequestOp::DeleteRange(DeleteRangeRequest::key(key)))
}

fn conflict(response: TxnResponse) -> Result<SwapResult, Status> {
    let found: Option<KeyValue> = response.responses.into_iter().find_map(|response| match response {
        ResponseOp::Range(range) => range.kvs.into_iter().next(),
        _ => None,
    });
    Ok(SwapResult::Conflict(found.as_ref().map(Entry::decode).transpose()?))
}
