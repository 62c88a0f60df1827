//! The etcd client: over simulated links to members in this process, or over sockets to an external cluster.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::{FutureExt, TryFutureExt};
use labkit_etcd::{
    EtcdError, LeaseGrantResponse, LeaseKeepAliveResponse, PutRequest, PutResponse, RangeRequest,
    RangeResponse, TxnRequest, TxnResponse, WatchRequest, WatchResponse,
};

pub(super) type Reply<'a, T> = BoxFuture<'a, Result<T, EtcdError>>;

/// A client of an etcd cluster. An external cluster runs in real time, so its lab must run at wall pace.
///
/// The server holds it as a trait object. With the concrete types, the compiler would prove again for each of the
/// server's futures that all of etcd is `Send`.
pub trait EtcdClient: Debug + Send + Sync {
    /// Returns a client with another deadline per request.
    fn with_deadline(&self, deadline: Duration) -> Arc<dyn EtcdClient>;

    fn range(&self, request: RangeRequest) -> Reply<'_, RangeResponse>;

    fn put(&self, request: PutRequest) -> Reply<'_, PutResponse>;

    fn txn(&self, request: TxnRequest) -> Reply<'_, TxnResponse>;

    /// Compacts the history before `revision`.
    fn compact(&self, revision: i64) -> Reply<'_, ()>;

    /// Grants a lease of `ttl` seconds.
    fn lease_grant(&self, ttl: i64) -> Reply<'_, LeaseGrantResponse>;

    /// Renews a lease once.
    fn lease_keep_alive(&self, id: i64) -> Reply<'_, LeaseKeepAliveResponse>;

    fn watch(&self, request: WatchRequest) -> Reply<'_, Box<dyn EtcdWatcher>>;

    /// The size of a member's database in bytes. `None` for an external cluster, and after an error.
    fn database_size(&self) -> BoxFuture<'_, Option<i64>>;
}

/// Receives watch responses. Dropping it cancels the watch.
pub trait EtcdWatcher: Send {
    fn next(&mut self) -> BoxFuture<'_, Option<Result<WatchResponse, EtcdError>>>;
}

/// Implements both traits. The two clients of `labkit_etcd` have methods of the same names.
macro_rules! forward {
    ($client:ty, $watcher:ty, $size:expr) => {
        impl EtcdClient for $client {
            fn with_deadline(&self, deadline: Duration) -> Arc<dyn EtcdClient> {
                Arc::new(<$client>::with_deadline(self.clone(), deadline))
            }

            fn range(&self, request: RangeRequest) -> Reply<'_, RangeResponse> {
                <$client>::range(self, request).boxed()
            }

            fn put(&self, request: PutRequest) -> Reply<'_, PutResponse> {
                <$client>::put(self, request).boxed()
            }

            fn txn(&self, request: TxnRequest) -> Reply<'_, TxnResponse> {
                <$client>::txn(self, request).boxed()
            }

            fn compact(&self, revision: i64) -> Reply<'_, ()> {
                <$client>::compact(self, revision).map_ok(drop).boxed()
            }

            fn lease_grant(&self, ttl: i64) -> Reply<'_, LeaseGrantResponse> {
                <$client>::lease_grant(self, 0, ttl).boxed()
            }

            fn lease_keep_alive(&self, id: i64) -> Reply<'_, LeaseKeepAliveResponse> {
                <$client>::lease_keep_alive(self, id).boxed()
            }

            fn watch(&self, request: WatchRequest) -> Reply<'_, Box<dyn EtcdWatcher>> {
                <$client>::watch(self, request).map_ok(|watcher| Box::new(watcher) as _).boxed()
            }

            fn database_size(&self) -> BoxFuture<'_, Option<i64>> {
                $size(self).boxed()
            }
        }

        impl EtcdWatcher for $watcher {
            fn next(&mut self) -> BoxFuture<'_, Option<Result<WatchResponse, EtcdError>>> {
                <$watcher>::next(self).boxed()
            }
        }
    };
}

async fn size_in_process(client: &labkit_etcd::Client) -> Option<i64> {
    client.status().await.ok().map(|status| status.db_size)
}

#[cfg(feature = "edge")]
async fn size_unknown(_: &labkit_etcd::grpc::Client) -> Option<i64> {
    None
}

forward!(labkit_etcd::Client, labkit_etcd::Watcher, size_in_process);
#[cfg(feature = "edge")]
forward!(labkit_etcd::grpc::Client, labkit_etcd::grpc::Watcher, size_unknown);
