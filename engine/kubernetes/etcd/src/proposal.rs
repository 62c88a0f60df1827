//! Changes that go through the Raft log. Every member applies them in the same order.

use labkit_sim::RecordId;
use serde::{Deserialize, Serialize};

use crate::admin::{AlarmRequest, AuthRequest};
use crate::api::{DeleteRangeRequest, PutRequest, RequestOp, TxnRequest};
use crate::auth::AuthInfo;

/// A change that every member applies. The member that received the request recognizes the proposal by its `id`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Proposal {
    pub id: u64,
    pub command: Command,
    /// The authenticated user. `None` if authentication is disabled, and for changes that members propose themselves.
    pub auth_info: Option<AuthInfo>,
    /// Trace record that caused the proposal. It is not written to the log.
    #[serde(skip)]
    pub cause: Option<RecordId>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum Command {
    Put(PutRequest),
    DeleteRange(DeleteRangeRequest),
    Txn(TxnRequest),
    Compact {
        revision: i64,
    },
    LeaseGrant {
        id: i64,
        ttl: i64,
    },
    LeaseRevoke {
        id: i64,
    },
    Alarm(AlarmRequest),
    Auth(AuthRequest),
    /// Attributes of a member that has started. Added members and members with their own process publish them.
    Publish {
        id: u64,
        name: String,
        client_urls: Vec<String>,
    },
    /// See [`crate::DeferredPut`].
    DeferredPut {
        gap: i64,
        mod_revision: i64,
        put: PutRequest,
    },
}

impl Command {
    /// Returns the total size of the keys and values.
    pub fn size(&self) -> usize {
        fn of_operation(operation: &RequestOp) -> usize {
            match operation {
                RequestOp::Range(range) => range.key.len() + range.range_end.len(),
                RequestOp::Put(put) => put.key.len() + put.value.len(),
                RequestOp::DeleteRange(delete) => delete.key.len() + delete.range_end.len(),
                RequestOp::Txn(txn) => of_txn(txn),
            }
        }
        fn of_txn(txn: &TxnRequest) -> usize {
            let compares: usize = txn.compare.iter().map(|compare| compare.key.len()).sum();
            compares + txn.success.iter().chain(&txn.failure).map(of_operation).sum::<usize>()
        }
        match self {
            Command::Put(put) | Command::DeferredPut { put, .. } => put.key.len() + put.value.len(),
            Command::DeleteRange(delete) => delete.key.len() + delete.range_end.len(),
            Command::Txn(txn) => of_txn(txn),
            Command::Compact { .. }
            | Command::LeaseGrant { .. }
            | Command::LeaseRevoke { .. }
            | Command::Alarm(_)
            | Command::Auth(_)
            | Command::Publish { .. } => 0,
        }
    }
}
