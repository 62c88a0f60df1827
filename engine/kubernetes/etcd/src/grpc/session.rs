//! Common parts of locks and elections. Each contender creates a key with its own lease, whose id is part of the key.
//! The oldest key wins, and every other contender waits until all older keys are deleted. Counterpart of
//! `client/v3/concurrency`.

use std::collections::VecDeque;
use std::fmt::Write as _;

use bytes::{Bytes, BytesMut};
use tokio::sync::oneshot;
use tonic::{Request, Status};

use super::{CLIENT, Endpoint};
use crate::api::{
    Event, EventKind, KeyValue, RangeRequest, ResponseOp, SortOrder, SortTarget, TxnRequest, WatchRequest,
};
use crate::client::Client;
use crate::error::EtcdError;
use crate::watch::Watcher;

/// TTL in seconds of the lease for a contender that has none (`defaultSessionTTL`).
const SESSION_TTL: i64 = 60;

/// Lease id of a session that only reads and needs no lease.
pub(super) const READ_ONLY: i64 = -1;

/// A contender's client, and the lease of its key.
#[derive(Debug, Clone)]
pub(super) struct Session {
    pub client: Client,
    pub lease: i64,
}

/// Removes a contender's key when it is dropped before [`Candidacy::confirm`], which happens if the client disconnects.
#[derive(Debug)]
pub(super) struct Candidacy(oneshot::Sender<()>);

impl Session {
    /// Creates a session for the client that sent `request`. If `lease` is 0, the session gets a new lease, which
    /// nobody renews.
    pub async fn begin<T>(endpoint: &Endpoint, request: &Request<T>, lease: i64) -> Result<Session, Status> {
        let Endpoint { cluster, member, .. } = endpoint;
        let client = Client::new(cluster.clone(), CLIENT, vec![member.id])
            .with_credentials(endpoint.credentials(request.metadata().as_ref()));
        // The member times out first.
        let client = client.with_deadline(2 * cluster.request_timeout());
        let lease = match lease {
            0 => client.lease_grant(0, SESSION_TTL).await.map_err(to_status)?.id,
            lease => lease,
        };
        Ok(Session { client, lease })
    }

    /// Returns the contender's key under `prefix`.
    pub fn key(&self, prefix: &Bytes) -> Bytes {
        let mut lease = String::new();
        write!(lease, "{:x}", self.lease).expect("a string takes everything");
        concatenated(prefix, lease.as_bytes())
    }

    /// Registers the transaction `undo`, which runs if the client disconnects before the response.
    pub fn candidacy(&self, undo: TxnRequest) -> Candidacy {
        let (confirm, decided) = oneshot::channel();
        let client = self.client.clone();
        labkit_sim::spawn(async move {
            if decided.await.is_err() {
                // If this fails, the key is deleted when the lease expires.
                let _ = client.txn(undo).await;
            }
        });
        Candidacy(confirm)
    }

    pub async fn watch(&self, request: WatchRequest) -> Result<Events, EtcdError> {
        Ok(Events { watcher: self.client.watch(request).await?, pending: VecDeque::new() })
    }

    /// Waits until all keys under `prefix` that were created at or before `revision` are deleted.
    pub async fn wait_deletes(&self, prefix: &Bytes, revision: i64) -> Result<(), EtcdError> {
        let youngest = RangeRequest {
            limit: 1,
            sort_order: SortOrder::Descend,
            sort_target: SortTarget::Create,
            max_create_revision: revision,
            ..RangeRequest::prefix(prefix.clone())
        };
        loop {
            let found = self.client.range(youngest.clone()).await?;
            let Some(kv) = found.kvs.into_iter().next() else { return Ok(()) };
            let start_revision = found.header.revision;
            let mut events = self.watch(WatchRequest { start_revision, ..WatchRequest::key(kv.key) }).await?;
            while events.next().await?.0 != EventKind::Delete {}
        }
    }
}

impl Candidacy {
    /// Keeps the contender's key, because the response is on its way. From now on, the key exists as long as its lease.
    pub fn confirm(self) {
        // This ends the task that would run `undo`.
        let _ = self.0.send(());
    }
}

/// The events of a watch, one at a time.
pub(super) struct Events {
    watcher: Watcher,
    pending: VecDeque<Event>,
}

impl Events {
    pub async fn next(&mut self) -> Result<(EventKind, KeyValue), EtcdError> {
        loop {
            if let Some(Event { kind, kv, .. }) = self.pending.pop_front() {
                return Ok((kind, kv));
            }
            let response = self.watcher.next().await.ok_or(EtcdError::Compacted)??;
            if response.canceled {
                return Err(EtcdError::Compacted);
            }
            self.pending.extend(response.events);
        }
    }
}

/// Returns a request for the oldest key under `prefix`, which belongs to the winner.
pub(super) fn oldest_key(prefix: &Bytes) -> RangeRequest {
    RangeRequest {
        limit: 1,
        sort_order: SortOrder::Ascend,
        sort_target: SortTarget::Create,
        ..RangeRequest::prefix(prefix.clone())
    }
}

/// Returns the prefix of the keys under a name.
pub(super) fn key_prefix(name: &Bytes) -> Bytes {
    concatenated(name, b"/")
}

fn concatenated(head: &Bytes, tail: &[u8]) -> Bytes {
    let mut concatenated = BytesMut::from(&head[..]);
    concatenated.extend_from_slice(tail);
    concatenated.freeze()
}

/// Returns the first key in the response to a read within a transaction.
pub(super) fn first_key(response: Option<&ResponseOp>) -> Option<&KeyValue> {
    match response {
        Some(ResponseOp::Range(range)) => range.kvs.first(),
        _ => None,
    }
}

/// Converts an error. Upstream, these services are clients of their own member and lose the error's code.
pub(super) fn to_status(error: EtcdError) -> Status {
    Status::unknown(error.to_string())
}
