//! Client for components in the same process. Counterpart of `clientv3`. A client uses one member until that member
//! fails. It retries reads at other members, but retries writes only if nothing was sent.

use std::fmt::Debug;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures::future::BoxFuture;

use crate::admin::*;
use crate::api::*;
use crate::cluster::shared::Cluster;
use crate::error::{Code, EtcdError, UnknownMember};
use crate::server::{self, Credentials, NoLeaderPolicy};
use crate::watch::Watcher;

/// Default of etcdctl's `--command-timeout`.
pub(crate) const DEADLINE: Duration = Duration::from_secs(5);
/// Initial delay before the client reconnects to members that refused a connection. It doubles each time, up to
/// [`BACK_OFF_MAX`]. gRPC's initial delay is at most one second.
const BACK_OFF: Duration = Duration::from_millis(100);
const BACK_OFF_MAX: Duration = Duration::from_secs(1);

/// Checks the certificates of a client's connections.
pub trait Handshake: Debug + Send + Sync {
    /// Checks the connection to a member. The error says why it is refused.
    fn check(&self, member: &str) -> Result<(), String>;
}

/// A client of the store. Clones share the selected member.
#[derive(Debug, Clone)]
pub struct Client {
    cluster: Arc<Cluster>,
    from: Arc<str>,
    endpoints: Arc<[u64]>,
    /// Number of times the client switched to another endpoint.
    switches: Arc<AtomicUsize>,
    deadline: Duration,
    credentials: Credentials,
    /// `None` for clients without certificates.
    handshake: Option<Arc<dyn Handshake>>,
}

/// Exponential back-off.
#[derive(Debug)]
pub(crate) struct BackOff {
    next: Duration,
    /// Number of endpoints that failed since the last wait.
    failures: usize,
}

impl Default for BackOff {
    fn default() -> BackOff {
        BackOff { next: BACK_OFF, failures: 0 }
    }
}

impl BackOff {
    /// Waits, then doubles the next wait.
    pub(crate) async fn wait(&mut self) {
        tokio::time::sleep(self.next).await;
        *self = BackOff { next: (self.next * 2).min(BACK_OFF_MAX), failures: 0 };
    }
}

/// Unwraps a result with `Response::$variant`. Panics if the response is another variant.
macro_rules! expect_response {
    ($answer:expr, $variant:ident) => {
        match $answer? {
            Response::$variant(response) => Ok(response),
            other => unreachable!("the answer fits the request: {other:?}"),
        }
    };
}
pub(crate) use expect_response;

impl Client {
    pub(crate) fn new(cluster: Arc<Cluster>, from: &str, endpoints: Vec<u64>) -> Client {
        let switches = Arc::new(AtomicUsize::new(0));
        Client {
            cluster,
            from: from.into(),
            endpoints: endpoints.into(),
            switches,
            deadline: DEADLINE,
            credentials: Credentials::default(),
            handshake: None,
        }
    }

    /// Returns the client with certificates, which are checked when it connects to a member.
    pub fn with_handshake(self, handshake: Arc<dyn Handshake>) -> Client {
        Client { handshake: Some(handshake), ..self }
    }

    /// Opens a connection to a member, unless there is one.
    pub(crate) fn connect(&self, endpoint: u64) -> Result<(), EtcdError> {
        let Some(handshake) = &self.handshake else { return Ok(()) };
        handshake.check(&self.cluster.name_of(endpoint)).map_err(|why| EtcdError::Handshake { why })
    }

    /// Returns the client with another deadline per request.
    pub fn with_deadline(self, deadline: Duration) -> Client {
        Client { deadline, ..self }
    }

    /// Returns the client with other credentials.
    #[cfg(feature = "grpc")]
    pub(crate) fn with_credentials(self, credentials: Credentials) -> Client {
        Client { credentials, ..self }
    }

    /// Returns the client with a certificate for this user, as with `etcdctl --cert`.
    pub fn with_common_name(self, user: &str) -> Client {
        Client { credentials: Credentials { token: None, common_name: Some(user.into()) }, ..self }
    }

    /// Returns the client with these members as its endpoints. An empty list keeps the current ones.
    pub fn with_members(self, members: &[String]) -> Result<Client, UnknownMember> {
        let ids = members.iter().map(|member| self.cluster.peer(member).map(|peer| peer.id));
        let ids = ids.collect::<Result<Vec<u64>, UnknownMember>>()?;
        Ok(if ids.is_empty() { self } else { self.at(ids) })
    }

    /// Sends any request, and discards its response.
    pub fn send(&self, request: Request) -> BoxFuture<'_, Result<(), EtcdError>> {
        Box::pin(async move { self.call(request).await.map(drop) })
    }

    pub async fn range(&self, r: RangeRequest) -> Result<RangeResponse, EtcdError> {
        expect_response!(self.call(Request::Range(r)).await, Range)
    }

    pub async fn put(&self, r: PutRequest) -> Result<PutResponse, EtcdError> {
        expect_response!(self.call(Request::Put(r)).await, Put)
    }

    pub async fn delete_range(&self, r: DeleteRangeRequest) -> Result<DeleteRangeResponse, EtcdError> {
        expect_response!(self.call(Request::DeleteRange(r)).await, DeleteRange)
    }

    pub async fn txn(&self, r: TxnRequest) -> Result<TxnResponse, EtcdError> {
        expect_response!(self.call(Request::Txn(r)).await, Txn)
    }

    pub async fn compact(&self, revision: i64) -> Result<(), EtcdError> {
        self.compaction(revision).await.map(drop)
    }

    /// Compacts the store and returns the whole response.
    pub async fn compaction(&self, revision: i64) -> Result<CompactionResponse, EtcdError> {
        expect_response!(self.call(Request::Compact { revision }).await, Compact)
    }

    /// Grants a lease of `ttl` seconds. If `id` is 0, the member chooses an id.
    pub async fn lease_grant(&self, id: i64, ttl: i64) -> Result<LeaseGrantResponse, EtcdError> {
        expect_response!(self.call(Request::LeaseGrant { id, ttl }).await, LeaseGrant)
    }

    /// Revokes a lease and deletes its keys.
    pub async fn lease_revoke(&self, id: i64) -> Result<LeaseRevokeResponse, EtcdError> {
        expect_response!(self.call(Request::LeaseRevoke { id }).await, LeaseRevoke)
    }

    /// Renews a lease. The response has TTL 0 if the lease does not exist.
    pub async fn lease_keep_alive(&self, id: i64) -> Result<LeaseKeepAliveResponse, EtcdError> {
        expect_response!(self.call(Request::LeaseKeepAlive { id }).await, LeaseKeepAlive)
    }

    /// Returns the remaining time of a lease and, with `keys`, its keys.
    pub async fn lease_time_to_live(
        &self,
        id: i64,
        keys: bool,
    ) -> Result<LeaseTimeToLiveResponse, EtcdError> {
        expect_response!(self.call(Request::LeaseTimeToLive { id, keys }).await, LeaseTimeToLive)
    }

    pub async fn leases(&self) -> Result<LeaseLeasesResponse, EtcdError> {
        expect_response!(self.call(Request::LeaseLeases).await, LeaseLeases)
    }

    /// Returns the status of the member that this client uses.
    pub async fn status(&self) -> Result<StatusResponse, EtcdError> {
        expect_response!(self.call(Request::Status).await, Status)
    }

    pub async fn member_list(&self) -> Result<MemberListResponse, EtcdError> {
        expect_response!(self.call(Request::MemberList { linearizable: false }).await, MemberList)
    }

    /// Adds, promotes, removes or updates a member. An added member must then be started with [`crate::Etcd::start`].
    pub async fn change_members(&self, change: MemberChange) -> Result<MemberChangeResponse, EtcdError> {
        expect_response!(self.call(Request::Member(change)).await, Member)
    }

    /// Transfers leadership to the member with the id `target`. Only the leader accepts this request.
    pub async fn move_leader(&self, target: u64) -> Result<ResponseHeader, EtcdError> {
        expect_response!(self.call(Request::MoveLeader { target }).await, Done)
    }

    /// Lists, raises or disarms alarms.
    pub async fn alarm(&self, r: AlarmRequest) -> Result<AlarmResponse, EtcdError> {
        expect_response!(self.call(Request::Alarm(r)).await, Alarm)
    }

    /// Defragments the member's store, which releases the space freed by compaction.
    pub async fn defragment(&self) -> Result<ResponseHeader, EtcdError> {
        expect_response!(self.call(Request::Defragment).await, Done)
    }

    /// Returns the hash of the member's key-value history up to `revision`, or of the whole history if it is 0.
    pub async fn hash_kv(&self, revision: i64) -> Result<HashKvResponse, EtcdError> {
        expect_response!(self.call(Request::HashKv { revision }).await, HashKv)
    }

    /// Returns the member's store as a file that etcdctl and etcd can read.
    pub async fn snapshot(&self) -> Result<SnapshotResponse, EtcdError> {
        expect_response!(self.call(Request::Snapshot).await, Snapshot)
    }

    /// Creates a watch. Returns when the member has created it; the first response has `created` set.
    pub fn watch(&self, r: WatchRequest) -> BoxFuture<'_, Result<Watcher, EtcdError>> {
        Box::pin(async move {
            r.check_range()?;
            let begun = tokio::time::timeout(self.deadline, Watcher::begin(self.clone(), r)).await;
            begun.map_err(|_elapsed| EtcdError::DeadlineExceeded)
        })
    }

    pub(crate) fn cluster(&self) -> &Arc<Cluster> {
        &self.cluster
    }

    /// Returns the client with other endpoints.
    pub(crate) fn at(&self, endpoints: Vec<u64>) -> Client {
        let switches = Arc::new(AtomicUsize::new(0));
        Client { endpoints: endpoints.into(), switches, ..self.clone() }
    }

    pub(crate) fn now(&self) -> Duration {
        self.cluster.world.clock().elapsed()
    }

    pub(crate) fn endpoints(&self) -> &[u64] {
        &self.endpoints
    }

    pub(crate) fn from(&self) -> &Arc<str> {
        &self.from
    }

    /// Returns the number of endpoint switches so far, and the current endpoint.
    pub(crate) fn endpoint(&self) -> (usize, u64) {
        let switches = self.switches.load(Ordering::Relaxed);
        (switches, self.endpoints[switches % self.endpoints.len()])
    }

    /// Switches to the next endpoint, unless a clone has already done so since `switches` was read. After the last
    /// endpoint the client waits for `back_off`.
    pub(crate) async fn next_endpoint(&self, switches: usize, back_off: &mut BackOff) {
        let _ = self.switches.compare_exchange(switches, switches + 1, Ordering::Relaxed, Ordering::Relaxed);
        // While clones switch, too, a caller may never get to the last endpoint.
        back_off.failures += 1;
        if (switches + 1).is_multiple_of(self.endpoints.len()) || back_off.failures >= self.endpoints.len() {
            back_off.wait().await;
        }
    }

    pub(crate) fn call(&self, request: Request) -> BoxFuture<'_, Answer> {
        Box::pin(async move {
            let attempts = self.attempts(request);
            match tokio::time::timeout(self.deadline, attempts).await {
                Ok(answer) => answer,
                Err(_elapsed) => {
                    self.switches.fetch_add(1, Ordering::Relaxed);
                    Err(EtcdError::DeadlineExceeded)
                }
            }
        })
    }

    async fn attempts(&self, request: Request) -> Answer {
        let repeatable = is_repeatable(&request);
        let no_leader_policy = if self.endpoints.len() > 1 {
            NoLeaderPolicy::WaitForElection
        } else {
            NoLeaderPolicy::WaitForDeadline
        };
        let mut back_off = BackOff::default();
        loop {
            let (switches, endpoint) = self.endpoint();
            let call = async {
                self.connect(endpoint)?;
                let (request, credentials) = (request.clone(), self.credentials.clone());
                server::call(&self.cluster, &self.from, endpoint, request, no_leader_policy, credentials)
                    .await
            };
            let error = match call.await {
                Err(error) if error.code() == Code::Unavailable => error,
                answer => return answer,
            };
            self.next_endpoint(switches, &mut back_off).await;
            // A write is retried only if nothing was sent.
            if !repeatable
                && !matches!(
                    error,
                    EtcdError::Refused { .. }
                        | EtcdError::Handshake { .. }
                        | EtcdError::NoLeader
                        | EtcdError::NotProposed
                )
            {
                return Err(error);
            }
        }
    }
}

/// Whether a request can be sent twice without harm.
pub(crate) fn is_repeatable(request: &Request) -> bool {
    match request {
        Request::Range(_)
        | Request::LeaseKeepAlive { .. }
        | Request::LeaseTimeToLive { .. }
        | Request::LeaseLeases
        | Request::Status
        | Request::HashKv { .. }
        | Request::Snapshot
        | Request::MemberList { .. } => true,
        Request::Put(_)
        | Request::DeleteRange(_)
        | Request::Txn(_)
        | Request::Compact { .. }
        | Request::LeaseGrant { .. }
        | Request::LeaseRevoke { .. }
        | Request::Member(_)
        | Request::MoveLeader { .. }
        | Request::Alarm(_)
        | Request::Defragment
        | Request::Auth(_) => false,
    }
}
