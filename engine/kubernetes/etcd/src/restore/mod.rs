//! Creates a member's data directory from a backup. Counterpart of `etcdutl/snapshot/v3_snapshot.go`.
//!
//! - [`backup`]: reads a snapshot file.
//! - [`directory`]: creates a data directory, or converts one that the real etcdctl created.

pub(crate) mod backup;
#[cfg(feature = "grpc")]
pub(crate) mod directory;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::entry::{LogId, Membership, Node};
use crate::mvcc::store::Dump;
use crate::raft::log::Log;
use crate::wal::snapshot::{self, Meta, Snapshots, Source};
use crate::wal::{Disk, Identity, WalError};

/// Creates the files of a new member: a log that contains only the membership, and a snapshot of the store at that
/// entry.
pub(crate) async fn create_member(
    disk: Disk,
    identity: Identity,
    members: &BTreeMap<u64, Node>,
    dump: &Dump,
) -> Result<(), WalError> {
    Log::open(disk.clone(), identity, Some(members.clone())).await?;
    let first = LogId::new(openraft::CommittedLeaderId::new(1, 0), 0);
    let voters: BTreeSet<u64> = members.keys().copied().collect();
    let membership = openraft::Membership::new(vec![voters], members.clone());
    let meta = Meta {
        snapshot_id: snapshot::id(Some(first), identity.cluster_id),
        last_log_id: Some(first),
        last_membership: Membership::new(Some(first), membership),
    };
    let data = postcard::to_vec(dump).expect("our own types can be written");
    let (snapshots, _) = Snapshots::open(disk).await?;
    snapshots.store(&meta, Source::Bytes(Arc::new(data))).await
}
