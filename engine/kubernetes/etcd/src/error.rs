//! etcd's errors with upstream's gRPC codes and texts. Counterpart of `api/v3rpc/rpctypes/error.go`.

/// gRPC status codes that etcd returns. The values are the numbers on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Code {
    Unknown = 2,
    InvalidArgument = 3,
    DeadlineExceeded = 4,
    NotFound = 5,
    PermissionDenied = 7,
    ResourceExhausted = 8,
    FailedPrecondition = 9,
    OutOfRange = 11,
    Unavailable = 14,
    DataLoss = 15,
    Unauthenticated = 16,
}

#[cfg(feature = "grpc")]
impl Code {
    /// Returns the code for a number on the wire, or `Unknown` for a code that etcd does not return.
    fn from_number(number: i32) -> Code {
        use Code::*;
        let codes = [
            InvalidArgument,
            DeadlineExceeded,
            NotFound,
            PermissionDenied,
            ResourceExhausted,
            FailedPrecondition,
            OutOfRange,
            Unavailable,
            DataLoss,
            Unauthenticated,
        ];
        codes.into_iter().find(|code| *code as i32 == number).unwrap_or(Unknown)
    }
}

/// Reason why a request failed. `Display` returns the text that etcdctl prints after `Error: `.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize, thiserror::Error)]
pub enum EtcdError {
    #[error("etcdserver: key is not provided")]
    EmptyKey,
    #[error("etcdserver: key not found")]
    KeyNotFound,
    #[error("etcdserver: value is provided")]
    ValueProvided,
    #[error("etcdserver: lease is provided")]
    LeaseProvided,
    #[error("etcdserver: too many operations in txn request")]
    TooManyOps,
    #[error("etcdserver: duplicate key given in txn request")]
    DuplicateKey,
    #[error("etcdserver: invalid sort option")]
    InvalidSortOption,
    #[error("etcdserver: request is too large")]
    RequestTooLarge,
    #[error("etcdserver: mvcc: required revision has been compacted")]
    Compacted,
    #[error("etcdserver: mvcc: required revision is a future revision")]
    FutureRevision,
    #[error("etcdserver: too large lease TTL")]
    LeaseTtlTooLarge,
    #[error("etcdserver: requested lease not found")]
    LeaseNotFound,
    #[error("etcdserver: lease already exists")]
    LeaseExists,
    #[error("etcdserver: mvcc: database space exceeded")]
    NoSpace,
    #[error("etcdserver: corrupt cluster")]
    Corrupt,
    #[error("etcdserver: member not found")]
    MemberNotFound,
    #[error("etcdserver: Peer URLs already exists")]
    PeerUrlExists,
    #[error("etcdserver: given member URLs are invalid")]
    MemberBadUrls,
    /// After the change, too few members would be started to form a quorum.
    #[error("etcdserver: re-configuration failed due to not enough started members")]
    MemberNotEnoughStarted,
    /// Some voter was not connected during the last few seconds.
    #[error("etcdserver: unhealthy cluster")]
    Unhealthy,
    #[error("etcdserver: can only promote a learner member")]
    MemberNotLearner,
    #[error("etcdserver: can only promote a learner member which is in sync with leader")]
    LearnerNotReady,
    #[error("etcdserver: too many learner members in cluster")]
    TooManyLearners,
    #[error("etcdserver: rpc not supported for learner")]
    NotSupportedForLearner,
    #[error("etcdserver: not leader")]
    NotLeader,
    #[error("etcdserver: bad leader transferee")]
    BadLeaderTransferee,
    #[error("etcdserver: root user does not exist")]
    RootUserNotExist,
    #[error("etcdserver: root user does not have root role")]
    RootRoleNotExist,
    #[error("etcdserver: user name already exists")]
    UserAlreadyExist,
    #[error("etcdserver: user name is empty")]
    UserEmpty,
    #[error("etcdserver: user name not found")]
    UserNotFound,
    #[error("etcdserver: role name already exists")]
    RoleAlreadyExist,
    #[error("etcdserver: role name not found")]
    RoleNotFound,
    #[error("etcdserver: role name is empty")]
    RoleEmpty,
    #[error("etcdserver: authentication failed, invalid user ID or password")]
    AuthFailed,
    #[error("etcdserver: permission denied")]
    PermissionDenied,
    #[error("etcdserver: role is not granted to the user")]
    RoleNotGranted,
    #[error("etcdserver: permission is not granted to the role")]
    PermissionNotGranted,
    #[error("etcdserver: authentication is not enabled")]
    AuthNotEnabled,
    #[error("etcdserver: invalid auth token")]
    InvalidAuthToken,
    #[error("etcdserver: invalid auth management")]
    InvalidAuthManagement,
    #[error("etcdserver: revision of auth store is old")]
    AuthOldRevision,
    /// The member does not know a leader.
    #[error("etcdserver: no leader")]
    NoLeader,
    /// The leader changed while the request was in progress.
    #[error("etcdserver: leader changed")]
    LeaderChanged,
    /// The member stopped waiting. The write may still be committed later.
    #[error("etcdserver: request timed out")]
    TimedOut,
    /// Like [`EtcdError::TimedOut`], but the leader was also lost while the member waited.
    #[error("etcdserver: request timed out, possibly due to previous leader failure")]
    TimedOutDueToLeaderFailure,
    /// The member found no leader before its deadline, so the change was never proposed.
    #[error("context deadline exceeded")]
    NotProposed,
    /// The connection failed, so nothing was sent.
    #[error(
        "connection error: desc = \"transport: Error while dialing: dial {member}: connect: connection refused\""
    )]
    Refused { member: String },
    /// The certificates of the connection were refused, so nothing was sent.
    #[error("connection error: desc = \"transport: authentication handshake failed: {why}\"")]
    Handshake { why: String },
    /// The connection broke during the request. A write may have been applied.
    #[error("error reading from server: EOF")]
    ConnectionLost,
    /// The client's own deadline passed. A write may still be committed later.
    #[error("context deadline exceeded")]
    DeadlineExceeded,
    /// Any other error from a remote server. No caller needs to tell these errors apart.
    #[error("{message}")]
    Other { code: Code, message: String },
    #[error("mvcc: watcher range is empty")]
    EmptyWatchRange,
    #[error("mvcc: duplicate watch ID provided on the WatchStream")]
    DuplicateWatchId,
}

impl EtcdError {
    pub fn code(&self) -> Code {
        use EtcdError::*;
        match self {
            EmptyKey
            | KeyNotFound
            | ValueProvided
            | LeaseProvided
            | TooManyOps
            | DuplicateKey
            | InvalidSortOption
            | RequestTooLarge
            | MemberBadUrls
            | UserEmpty
            | RoleEmpty
            | AuthFailed
            | InvalidAuthManagement
            | AuthOldRevision => Code::InvalidArgument,
            Compacted | FutureRevision | LeaseTtlTooLarge => Code::OutOfRange,
            LeaseNotFound | MemberNotFound => Code::NotFound,
            LeaseExists
            | PeerUrlExists
            | MemberNotEnoughStarted
            | MemberNotLearner
            | LearnerNotReady
            | TooManyLearners
            | NotLeader
            | BadLeaderTransferee
            | RootUserNotExist
            | RootRoleNotExist
            | UserAlreadyExist
            | UserNotFound
            | RoleAlreadyExist
            | RoleNotFound
            | RoleNotGranted
            | PermissionNotGranted
            | AuthNotEnabled => Code::FailedPrecondition,
            NoSpace => Code::ResourceExhausted,
            Corrupt => Code::DataLoss,
            PermissionDenied => Code::PermissionDenied,
            InvalidAuthToken => Code::Unauthenticated,
            NotProposed | EmptyWatchRange | DuplicateWatchId => Code::Unknown,
            Unhealthy
            | NotSupportedForLearner
            | NoLeader
            | LeaderChanged
            | TimedOut
            | TimedOutDueToLeaderFailure
            | Refused { .. }
            | Handshake { .. }
            | ConnectionLost => Code::Unavailable,
            DeadlineExceeded => Code::DeadlineExceeded,
            Other { code, .. } => *code,
        }
    }

    /// Converts the gRPC status that a remote server returned.
    #[cfg(feature = "grpc")]
    pub(crate) fn from_status(code: i32, message: &str) -> EtcdError {
        use EtcdError::*;
        let known = [
            RequestTooLarge,
            Compacted,
            FutureRevision,
            LeaseNotFound,
            LeaseExists,
            NoSpace,
            Corrupt,
            NoLeader,
            LeaderChanged,
            TimedOut,
            TimedOutDueToLeaderFailure,
        ];
        let known = known.into_iter().find(|error| error.to_string() == message);
        known.unwrap_or_else(|| Other { code: Code::from_number(code), message: message.to_owned() })
    }

    /// Whether a write that failed with this error may have been committed, or may still be.
    pub fn is_ambiguous(&self) -> bool {
        use EtcdError::*;
        matches!(
            self,
            LeaderChanged
                | TimedOut
                | TimedOutDueToLeaderFailure
                | ConnectionLost
                | DeadlineExceeded
                | Other { code: Code::Unavailable | Code::DeadlineExceeded | Code::Unknown, .. }
        )
    }
}

/// No member has this name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("there is no etcd member {0:?}")]
pub struct UnknownMember(pub String);
