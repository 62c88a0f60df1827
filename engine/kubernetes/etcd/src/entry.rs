//! Log entries, and the other types with which openraft is configured for this store.

use std::io::Cursor;
use std::sync::Arc;

use openraft::EntryPayload;
use serde::{Deserialize, Serialize};

use crate::proposal::Proposal;
use crate::runtime::SimRuntime;

openraft::declare_raft_types!(
    /// openraft's types for this store. A node id is an etcd member id. An entry contains one proposal. If each member
    /// runs in its own process, proposals that arrive together share an entry and its disk sync.
    pub(crate) TypeConfig:
        D = Arc<Vec<Proposal>>,
        R = (),
        NodeId = u64,
        Node = Node,
        Entry = openraft::Entry<TypeConfig>,
        SnapshotData = Cursor<Vec<u8>>,
        AsyncRuntime = SimRuntime,
);

pub(crate) type Raft = openraft::Raft<TypeConfig>;
pub(crate) type Entry = openraft::Entry<TypeConfig>;
pub(crate) type LogId = openraft::LogId<u64>;

pub(crate) type Membership = openraft::StoredMembership<u64, Node>;

/// A member's data in the Raft membership.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Node {
    /// Empty for an added member, which publishes its name when it starts.
    pub name: String,
    pub peer_urls: Vec<String>,
}

/// Last applied log entry, and the membership at that entry.
#[derive(Debug, Default, Clone)]
pub(crate) struct Applied {
    pub log_id: Option<LogId>,
    pub membership: Membership,
}

/// Returns the total size of an entry's keys and values.
pub(crate) fn size_of(entry: &Entry) -> usize {
    match &entry.payload {
        EntryPayload::Normal(proposals) => proposals.iter().map(|proposal| proposal.command.size()).sum(),
        EntryPayload::Blank | EntryPayload::Membership(_) => 0,
    }
}
