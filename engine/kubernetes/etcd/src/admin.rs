//! Cluster administration: members, alarms, users and roles. Contains the requests and responses as plain values, and
//! the replicated state.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::api::{MemberInfo, ResponseHeader};
use crate::auth::Auth;

/// A change of the cluster's membership.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberChange {
    /// The new member starts as a learner if `learner` is set, otherwise as a voter.
    Add {
        peer_urls: Vec<String>,
        learner: bool,
    },
    /// Makes a learner a voter, if it has caught up.
    Promote {
        id: u64,
    },
    Remove {
        id: u64,
    },
    Update {
        id: u64,
        peer_urls: Vec<String>,
    },
}

/// The cluster's members after a change.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemberChangeResponse {
    pub header: ResponseHeader,
    /// Id of the changed member.
    pub id: u64,
    /// Sorted by id.
    pub members: Vec<MemberInfo>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AlarmKind {
    /// The store has reached its quota and accepts no more puts.
    NoSpace,
    /// The members' data differs.
    Corrupt,
}

impl AlarmKind {
    /// Name in etcd's output.
    pub fn name(self) -> &'static str {
        match self {
            AlarmKind::NoSpace => "NOSPACE",
            AlarmKind::Corrupt => "CORRUPT",
        }
    }
}

/// An alarm of a member. It stays active until it is disarmed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Alarm {
    pub member_id: u64,
    pub kind: AlarmKind,
}

impl std::fmt::Display for Alarm {
    /// Formats the alarm in protobuf's text format, like etcdctl.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "memberID:{} alarm:{} ", self.member_id, self.kind.name())
    }
}

/// A request about alarms. Without a `kind` it applies to all kinds, and with `member_id` 0 to all members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AlarmRequest {
    List { member_id: u64, kind: Option<AlarmKind> },
    Activate { member_id: u64, kind: AlarmKind },
    Disarm { member_id: u64, kind: Option<AlarmKind> },
}

/// Alarms that were listed, activated or disarmed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AlarmResponse {
    pub header: ResponseHeader,
    pub alarms: Vec<Alarm>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct HashKvResponse {
    pub header: ResponseHeader,
    /// Hash of all versions from the compacted revision up to the requested one.
    pub hash: u32,
    pub compact_revision: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Access {
    Read,
    Write,
    ReadWrite,
}

/// A role's access to a key or a range of keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Permission {
    pub access: Access,
    pub key: Bytes,
    /// As in [`crate::RangeRequest`].
    pub range_end: Bytes,
}

/// A request about users and roles.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuthRequest {
    Enable,
    Disable,
    Status,
    /// Exchanges a password for a token. In the log, `secret` contains the new token.
    Authenticate {
        name: String,
        secret: String,
    },
    /// In the log, `secret` contains a hash. Without it, the user cannot log in with a password.
    UserAdd {
        name: String,
        secret: Option<String>,
    },
    UserGet {
        name: String,
    },
    UserList,
    UserDelete {
        name: String,
    },
    UserChangePassword {
        name: String,
        secret: String,
    },
    UserGrantRole {
        user: String,
        role: String,
    },
    UserRevokeRole {
        user: String,
        role: String,
    },
    RoleAdd {
        name: String,
    },
    RoleGet {
        name: String,
    },
    RoleList,
    RoleDelete {
        name: String,
    },
    RoleGrantPermission {
        role: String,
        permission: Permission,
    },
    RoleRevokePermission {
        role: String,
        key: Bytes,
        range_end: Bytes,
    },
}

/// Result of an [`AuthRequest`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AuthOutcome {
    Done,
    Status {
        enabled: bool,
        revision: u64,
    },
    Token(String),
    /// Names of users or roles.
    Names(Vec<String>),
    Permissions(Vec<Permission>),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuthResponse {
    pub header: ResponseHeader,
    pub outcome: AuthOutcome,
}

/// Replicated state of alarms, users, roles and member attributes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Admin {
    pub alarms: BTreeSet<Alarm>,
    pub auth: Auth,
    /// Attributes that the members published when they started, by member id.
    pub published: BTreeMap<u64, Attributes>,
    /// Ids of removed members, which are never used again.
    pub removed: BTreeSet<u64>,
}

/// Attributes of a member (`membership.Attributes`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Attributes {
    pub name: String,
    pub client_urls: Vec<String>,
}

impl Admin {
    pub fn alarm(&mut self, request: AlarmRequest) -> Vec<Alarm> {
        let matching = |member: u64, wanted: Option<AlarmKind>| {
            move |alarm: &Alarm| {
                (member == 0 || alarm.member_id == member) && wanted.is_none_or(|kind| alarm.kind == kind)
            }
        };
        match request {
            AlarmRequest::List { member_id, kind } => {
                self.alarms.iter().copied().filter(matching(member_id, kind)).collect()
            }
            AlarmRequest::Activate { member_id, kind } => {
                let alarm = Alarm { member_id, kind };
                self.alarms.insert(alarm);
                vec![alarm]
            }
            AlarmRequest::Disarm { member_id, kind } => {
                let gone: Vec<Alarm> =
                    self.alarms.iter().copied().filter(matching(member_id, kind)).collect();
                self.alarms.retain(|alarm| !gone.contains(alarm));
                gone
            }
        }
    }

    pub fn is_alarmed(&self, kind: AlarmKind) -> bool {
        self.alarms.iter().any(|alarm| alarm.kind == kind)
    }
}
