//! Requests and responses of etcd's v3 API as plain values. Counterpart of `api/etcdserverpb/rpc.proto`, with the same
//! field names. Only `grpc` contains the wire types.

use bytes::Bytes;
use labkit_sim::RecordId;
use serde::{Deserialize, Serialize};

use crate::admin::{
    AlarmRequest, AlarmResponse, AuthRequest, AuthResponse, HashKvResponse, MemberChange,
    MemberChangeResponse,
};
use crate::error::EtcdError;

/// A key and its value at some revision.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyValue {
    pub key: Bytes,
    /// Revision of the key's last creation.
    pub create_revision: i64,
    pub mod_revision: i64,
    /// Number of writes since the key was last created; 1 after the first put.
    pub version: i64,
    pub value: Bytes,
    /// Lease that the key is attached to; 0 for none.
    pub lease: i64,
}

/// Header of every response: the member that answered, and the state of its store.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ResponseHeader {
    pub cluster_id: u64,
    pub member_id: u64,
    pub revision: i64,
    pub raft_term: u64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SortOrder {
    #[default]
    None,
    Ascend,
    Descend,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SortTarget {
    #[default]
    Key,
    Version,
    Create,
    Mod,
    Value,
}

/// Reads a key or a range of keys.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RangeRequest {
    pub key: Bytes,
    /// Empty: only `key`. `\0`: every key from `key` on. Otherwise: the end of the range, exclusive.
    pub range_end: Bytes,
    /// Maximum number of keys; 0 for no limit.
    pub limit: i64,
    /// Revision to read; 0 for the current one.
    pub revision: i64,
    pub sort_order: SortOrder,
    pub sort_target: SortTarget,
    /// Reads the member's own store, which may be stale. Without this, the read is linearizable.
    pub serializable: bool,
    pub keys_only: bool,
    pub count_only: bool,
    pub min_mod_revision: i64,
    pub max_mod_revision: i64,
    pub min_create_revision: i64,
    pub max_create_revision: i64,
}

impl RangeRequest {
    /// Reads a single key.
    pub fn key(key: impl Into<Bytes>) -> RangeRequest {
        RangeRequest { key: key.into(), ..RangeRequest::default() }
    }

    /// Reads every key with this prefix. An empty prefix selects every key.
    pub fn prefix(prefix: impl Into<Bytes>) -> RangeRequest {
        let (key, range_end) = prefix_range(prefix.into());
        RangeRequest { key, range_end, ..RangeRequest::default() }
    }
}

/// Returns the `key` and `range_end` that select all keys with a prefix: `/a` gives `/a` and `/b`. The empty prefix
/// gives `\0` and `\0`, which select every key.
pub fn prefix_range(prefix: Bytes) -> (Bytes, Bytes) {
    let everything = Bytes::from_static(b"\0");
    if prefix.is_empty() {
        return (everything.clone(), everything);
    }
    let end = match prefix.iter().rposition(|byte| *byte < 0xff) {
        None => everything,
        Some(last) => {
            let mut end = prefix[..=last].to_vec();
            end[last] += 1;
            end.into()
        }
    };
    (prefix, end)
}

/// Whether a range ends at or before its start, so that it contains no key.
pub(crate) fn is_empty_range(key: &Bytes, range_end: &Bytes) -> bool {
    !matches!(range_end.as_ref(), b"" | b"\0") && key >= range_end
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RangeResponse {
    pub header: ResponseHeader,
    pub kvs: Vec<KeyValue>,
    /// Whether `limit` cut off the response.
    pub more: bool,
    /// Number of keys in the range, regardless of `limit`.
    pub count: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PutRequest {
    pub key: Bytes,
    pub value: Bytes,
    pub lease: i64,
    pub prev_kv: bool,
    /// Keeps the current value. The key must exist.
    pub ignore_value: bool,
    /// Keeps the current lease. The key must exist.
    pub ignore_lease: bool,
}

impl PutRequest {
    pub fn new(key: impl Into<Bytes>, value: impl Into<Bytes>) -> PutRequest {
        PutRequest { key: key.into(), value: value.into(), ..PutRequest::default() }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PutResponse {
    pub header: ResponseHeader,
    pub prev_kv: Option<KeyValue>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DeleteRangeRequest {
    pub key: Bytes,
    /// As in [`RangeRequest`].
    pub range_end: Bytes,
    pub prev_kv: bool,
}

impl DeleteRangeRequest {
    /// Deletes a single key.
    pub fn key(key: impl Into<Bytes>) -> DeleteRangeRequest {
        DeleteRangeRequest { key: key.into(), ..DeleteRangeRequest::default() }
    }

    /// Deletes every key with this prefix.
    pub fn prefix(prefix: impl Into<Bytes>) -> DeleteRangeRequest {
        let (key, range_end) = prefix_range(prefix.into());
        DeleteRangeRequest { key, range_end, prev_kv: false }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DeleteRangeResponse {
    pub header: ResponseHeader,
    pub deleted: i64,
    pub prev_kvs: Vec<KeyValue>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CompareResult {
    #[default]
    Equal,
    Greater,
    Less,
    NotEqual,
}

/// Field of a key that is compared, and the expected value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CompareTarget {
    Version(i64),
    Create(i64),
    Mod(i64),
    Value(Bytes),
    Lease(i64),
}

/// A condition of a transaction. For a missing key, the version, the revisions and the lease are 0, and a comparison of
/// the value always fails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Compare {
    pub key: Bytes,
    /// As in [`RangeRequest`]. The condition must hold for every key in the range.
    pub range_end: Bytes,
    pub result: CompareResult,
    pub target: CompareTarget,
}

impl Compare {
    pub fn new(key: impl Into<Bytes>, result: CompareResult, target: CompareTarget) -> Compare {
        Compare { key: key.into(), range_end: Bytes::new(), result, target }
    }

    /// `mod(key) = revision`; revision 0 means that the key does not exist.
    pub fn mod_revision(key: impl Into<Bytes>, revision: i64) -> Compare {
        Compare::new(key, CompareResult::Equal, CompareTarget::Mod(revision))
    }

    /// `create(key) = revision`; revision 0 means that the key does not exist.
    pub fn create_revision(key: impl Into<Bytes>, revision: i64) -> Compare {
        Compare::new(key, CompareResult::Equal, CompareTarget::Create(revision))
    }

    /// `value(key) = value`.
    pub fn value(key: impl Into<Bytes>, value: impl Into<Bytes>) -> Compare {
        Compare::new(key, CompareResult::Equal, CompareTarget::Value(value.into()))
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RequestOp {
    Range(RangeRequest),
    Put(PutRequest),
    DeleteRange(DeleteRangeRequest),
    Txn(TxnRequest),
}

/// Executes `success` if every comparison holds, otherwise `failure`. All changes get the same revision.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TxnRequest {
    pub compare: Vec<Compare>,
    pub success: Vec<RequestOp>,
    pub failure: Vec<RequestOp>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ResponseOp {
    Range(RangeResponse),
    Put(PutResponse),
    DeleteRange(DeleteRangeResponse),
    Txn(TxnResponse),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TxnResponse {
    pub header: ResponseHeader,
    /// Whether all comparisons held.
    pub succeeded: bool,
    pub responses: Vec<ResponseOp>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CompactionResponse {
    pub header: ResponseHeader,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LeaseGrantResponse {
    pub header: ResponseHeader,
    pub id: i64,
    /// TTL in seconds. It is at least the cluster's minimum, which is 2 s at the default election timeout.
    pub ttl: i64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LeaseRevokeResponse {
    pub header: ResponseHeader,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LeaseKeepAliveResponse {
    pub header: ResponseHeader,
    pub id: i64,
    /// TTL in seconds; 0 if the lease does not exist.
    pub ttl: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeaseTimeToLiveResponse {
    pub header: ResponseHeader,
    pub id: i64,
    /// Remaining TTL in whole seconds; -1 if the lease does not exist.
    pub ttl: i64,
    pub granted_ttl: i64,
    /// Attached keys, if the request asked for them.
    pub keys: Vec<Bytes>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeaseLeasesResponse {
    pub header: ResponseHeader,
    pub leases: Vec<i64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WatchFilter {
    NoPut,
    NoDelete,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WatchRequest {
    pub key: Bytes,
    /// As in [`RangeRequest`].
    pub range_end: Bytes,
    /// First revision to watch, which may be in the past; 0 for new events only.
    pub start_revision: i64,
    pub prev_kv: bool,
    /// Sends an empty response after every ten minutes without events.
    pub progress_notify: bool,
    pub filters: Vec<WatchFilter>,
}

impl WatchRequest {
    /// Watches a single key.
    pub fn key(key: impl Into<Bytes>) -> WatchRequest {
        WatchRequest { key: key.into(), ..WatchRequest::default() }
    }

    /// Watches every key with this prefix.
    pub fn prefix(prefix: impl Into<Bytes>) -> WatchRequest {
        let (key, range_end) = prefix_range(prefix.into());
        WatchRequest { key, range_end, ..WatchRequest::default() }
    }

    /// Rejects an empty range, which would never produce an event.
    pub(crate) fn check_range(&self) -> Result<(), EtcdError> {
        if is_empty_range(&self.key, &self.range_end) { Err(EtcdError::EmptyWatchRange) } else { Ok(()) }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventKind {
    Put,
    Delete,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    pub kind: EventKind,
    /// For a deletion: only the key, and the revision of the deletion.
    pub kv: KeyValue,
    pub prev_kv: Option<KeyValue>,
    /// Trace record of the message that caused this revision. It is not part of the protocol, and a member loses it
    /// when it restarts.
    pub cause: Option<RecordId>,
}

/// Events of complete revisions, in order. The first response of a watch has `created` set and contains no events.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WatchResponse {
    pub header: ResponseHeader,
    /// Identifies a watch on its stream; 0 in a [`crate::Watcher`]. A response to a progress request has -1, which
    /// means that all watches of the stream have reached the revision in the header.
    pub watch_id: i64,
    pub events: Vec<Event>,
    /// Oldest available revision, if the requested one was compacted; otherwise 0.
    pub compact_revision: i64,
    pub canceled: bool,
    pub created: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemberInfo {
    pub id: u64,
    pub name: String,
    pub peer_urls: Vec<String>,
    pub client_urls: Vec<String>,
    pub is_learner: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemberListResponse {
    pub header: ResponseHeader,
    /// Sorted by id.
    pub members: Vec<MemberInfo>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StatusResponse {
    pub header: ResponseHeader,
    pub version: String,
    pub db_size: i64,
    pub db_size_in_use: i64,
    /// Id of the leader; 0 if the member does not know one.
    pub leader: u64,
    pub raft_index: u64,
    pub raft_term: u64,
    pub raft_applied_index: u64,
    pub errors: Vec<String>,
    pub is_learner: bool,
}

/// The store as a backend file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SnapshotResponse {
    pub header: ResponseHeader,
    /// A bbolt file, followed by its SHA-256.
    pub file: Bytes,
}

/// A request to a member, from a client in the same process or over gRPC. Submissions contain it in serialized form.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    Range(RangeRequest),
    Put(PutRequest),
    DeleteRange(DeleteRangeRequest),
    Txn(TxnRequest),
    Compact { revision: i64 },
    LeaseGrant { id: i64, ttl: i64 },
    LeaseRevoke { id: i64 },
    LeaseKeepAlive { id: i64 },
    LeaseTimeToLive { id: i64, keys: bool },
    LeaseLeases,
    Status,
    MemberList { linearizable: bool },
    Member(MemberChange),
    MoveLeader { target: u64 },
    Alarm(AlarmRequest),
    Defragment,
    HashKv { revision: i64 },
    Snapshot,
    Auth(AuthRequest),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Response {
    Range(RangeResponse),
    Put(PutResponse),
    DeleteRange(DeleteRangeResponse),
    Txn(TxnResponse),
    Compact(CompactionResponse),
    LeaseGrant(LeaseGrantResponse),
    LeaseRevoke(LeaseRevokeResponse),
    LeaseKeepAlive(LeaseKeepAliveResponse),
    LeaseTimeToLive(LeaseTimeToLiveResponse),
    LeaseLeases(LeaseLeasesResponse),
    Status(StatusResponse),
    MemberList(MemberListResponse),
    Member(MemberChangeResponse),
    Alarm(AlarmResponse),
    HashKv(HashKvResponse),
    Snapshot(SnapshotResponse),
    Auth(AuthResponse),
    /// A response with nothing but a header.
    Done(ResponseHeader),
}

pub(crate) type Answer = Result<Response, EtcdError>;

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check_prefix(prefix: &'static [u8], key: &'static [u8], end: &'static [u8]) {
        let range = prefix_range(Bytes::from_static(prefix));
        assert_eq!(range, (Bytes::from_static(key), Bytes::from_static(end)));
    }

    #[track_caller]
    fn check_watch(key: &'static str, range_end: &'static str, is_allowed: bool) {
        let request =
            WatchRequest { key: key.into(), range_end: range_end.into(), ..WatchRequest::default() };
        assert_eq!(request.check_range().is_ok(), is_allowed, "{key:?} to {range_end:?}");
    }

    #[test]
    fn a_watch_needs_a_nonempty_range() {
        check_watch("a", "", true);
        check_watch("a", "b", true);
        check_watch("z", "\0", true);
        check_watch("", "a", true);
        check_watch("z", "a", false);
        check_watch("a", "a", false);
    }

    #[test]
    fn a_prefix_is_converted_to_a_range() {
        check_prefix(b"/a/", b"/a/", b"/a0");
        check_prefix(b"a\xff", b"a\xff", b"b");
        check_prefix(b"\xff\xff", b"\xff\xff", b"\0");
        check_prefix(b"", b"\0", b"\0");
    }
}
