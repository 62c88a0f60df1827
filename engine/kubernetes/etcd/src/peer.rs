//! Calls between members that run in separate processes. Members in one process send the same requests over simulated
//! links instead.

use std::fmt::Debug;
use std::time::Duration;

use futures::future::BoxFuture;
use openraft::error::InstallSnapshotError;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use serde::{Deserialize, Serialize};

use crate::admin::MemberChange;
use crate::entry::{LogId, TypeConfig};
use crate::error::EtcdError;
use crate::proposal::Proposal;

/// A request to another member.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Call {
    AppendEntries(AppendEntriesRequest<TypeConfig>),
    InstallSnapshot(InstallSnapshotRequest<TypeConfig>),
    Vote(VoteRequest<u64>),
    /// A vote request from the candidate that the leader has selected for a leadership transfer.
    TransferVote(VoteRequest<u64>),
    PreVote {
        term: u64,
        last_log_id: Option<LogId>,
    },
    TimeoutNow,
    Propose(Vec<Proposal>),
    /// A proposal that a former leader has forwarded. The receiver appends it and does not forward it again.
    Append(Proposal),
    ReadIndex,
    Change(MemberChange),
    /// Renews a lease, or returns its remaining time and, with `keys`, its keys.
    Lease {
        id: i64,
        renew: bool,
        keys: bool,
    },
    Ping,
    /// Asks for the cluster's members. A member that joins uses it to find its own id.
    Members,
    /// Asks whether a member has ever joined the cluster. A member with an empty data directory uses it.
    HasStarted {
        id: u64,
    },
}

/// The response to the [`Call`] of the same name.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Reply {
    AppendEntries(AppendEntriesResponse<u64>),
    InstallSnapshot(Result<InstallSnapshotResponse<u64>, InstallSnapshotError>),
    Vote(VoteResponse<u64>),
    PreVote(bool),
    Accepted,
    ReadIndex(Option<u64>),
    Change(Option<Result<(u64, u64), EtcdError>>),
    Lease(Option<LeaseReply>),
    /// How long the member has been running.
    Pong(Duration),
    /// Response to every call from a member that was removed from the cluster.
    Removed,
    Members {
        cluster_id: u64,
        members: Vec<(u64, Vec<String>)>,
    },
    HasStarted(bool),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct LeaseReply {
    pub ttl: i64,
    pub granted_ttl: i64,
    pub keys: Vec<bytes::Bytes>,
}

/// Transport to members in other processes.
pub(crate) trait PeerTransport: Debug + Send + Sync {
    /// Sends a call to the member `to`, which listens on `urls`. Returns `None` if there is no response.
    fn ask(&self, from: u64, to: u64, urls: Vec<String>, call: Call) -> BoxFuture<'_, Option<Reply>>;
}

/// Checks the certificates of connections between simulated members.
pub trait PeerHandshake: Debug + Send + Sync {
    /// Whether the members with these names are connected, or can connect now.
    fn succeeds(&self, from: &str, to: &str) -> bool;
}
