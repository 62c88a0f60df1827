//! Handles client requests at a member. Counterpart of `etcdserver/v3_server.go`.
//!
//! - [`consensus`]: changes and linearizable reads, for which the member needs the leader.
//! - [`auth`], [`leases`], [`maintenance`], [`members`]: handling of these groups of requests.
//! - [`watch`]: the member's end of a watch stream.
//! - [`compactor`], [`clock_drift`]: background tasks of a member.
//! - `batching`: batches of requests that arrive together (feature `grpc`).

mod auth;
#[cfg(feature = "grpc")]
pub(crate) mod batching;
mod clock_drift;
mod compactor;
mod consensus;
mod leases;
mod maintenance;
mod members;
pub(crate) mod watch;

use std::sync::Arc;
use std::time::Duration;

use labkit_sim::caused_by;

pub(crate) use auth::Credentials;
#[cfg(feature = "grpc")]
pub(crate) use auth::auth_info;
pub(crate) use clock_drift::monitor_clock_drift;
pub(crate) use compactor::auto_compact;
pub(crate) use consensus::NoLeaderPolicy;
#[cfg(feature = "grpc")]
pub(crate) use consensus::{append, confirmed_commit_index, leader_missing, submit};
#[cfg(feature = "grpc")]
pub(crate) use leases::answer_lease_call;
pub(crate) use leases::expire_leases;
pub use maintenance::VERSION;
pub(crate) use maintenance::status;
#[cfg(feature = "grpc")]
pub(crate) use members::change_as_leader;
pub(crate) use members::publish;

use crate::admin::AuthRequest;
use crate::api::{Answer, MemberListResponse, RangeRequest, Request, Response, ResponseHeader, TxnRequest};
use crate::change::PendingWrite;
use crate::cluster::shared::Cluster;
use crate::command_line::is_change;
use crate::error::EtcdError;
use crate::member::Member;
use crate::mvcc::txn::{check_key, check_put, check_txn, is_read_only};
use crate::payload::{self, DeliveryError, deliver};
use crate::proposal::Command;
use consensus::Server;

/// Interval of progress notifications for watches that asked for them
/// (`--experimental-watch-progress-notify-interval`).
const PROGRESS_INTERVAL: Duration = Duration::from_secs(600);

/// Sends a client's request to a member and returns the response.
pub(crate) async fn call(
    cluster: &Arc<Cluster>,
    from: &str,
    endpoint: u64,
    request: Request,
    no_leader_policy: NoLeaderPolicy,
    credentials: Credentials,
) -> Answer {
    if cluster.is_distributed() && is_cancel_safe(&request) {
        // The request came over a real connection, and nobody reads the trace.
        let member = cluster.running(endpoint).ok_or(EtcdError::ConnectionLost)?;
        let server = Server { cluster: cluster.clone(), member, no_leader_policy, auth_info: None };
        return server.handle(request, credentials).await;
    }
    // Boxed like all rare cases, so that the future of a common request stays small.
    Box::pin(call_over_link(cluster, from, endpoint, request, no_leader_policy, credentials)).await
}

async fn call_over_link(
    cluster: &Arc<Cluster>,
    from: &str,
    endpoint: u64,
    request: Request,
    no_leader_policy: NoLeaderPolicy,
    credentials: Credentials,
) -> Answer {
    if cluster.sleep_policy.get().is_some_and(|policy| policy.before_request(from, &request)) {
        cluster.world.sleep().catch_up().await;
    }
    let network = cluster.world.network();
    let name = cluster.name_of(endpoint);
    let refused = || EtcdError::Refused { member: name.to_string() };
    let (_, response) = payload::names(&request);
    let is_external = || cluster.world.find(from).is_none();
    let is_kept = cluster.world.trace().keeps_bodies() && is_external();
    let is_manual_compaction = matches!(request, Request::Compact { .. }) && is_external();
    let message = if is_kept { payload::request_with_body(&request) } else { payload::request(&request) };
    let sent = deliver(network, from, &name, &message).await.map_err(|error| match error {
        DeliveryError::Refused => refused(),
        DeliveryError::TimedOut => EtcdError::ConnectionLost,
    })?;
    let member = cluster.running(endpoint).ok_or_else(refused)?;
    let server =
        Server { cluster: cluster.clone(), member: member.clone(), no_leader_policy, auth_info: None };
    let (world, from) = (cluster.world.clone(), from.to_owned());
    let is_write = is_change(&request);
    let write = is_write.then(PendingWrite::begin);
    // The member completes the request even if the client has gone.
    let handled = member.component.spawn(caused_by(Some(sent), async move {
        let answer = match request {
            Request::Compact { revision } if is_manual_compaction => {
                Box::pin(compactor::compact_manually(server, revision, credentials)).await
            }
            request => server.handle(request, credentials).await,
        };
        let message = payload::answer(response, is_write, &answer);
        deliver(world.network(), &name, &from, &message).await.map_err(|_| EtcdError::ConnectionLost)?;
        answer
    }));
    // If the member is killed during the request, its connections break.
    let answer = handled.await.unwrap_or(Err(EtcdError::ConnectionLost));
    if let Some(write) = write {
        write.finish(&answer);
    }
    answer
}

/// Whether the client can disconnect at any time without leaving the request half done.
fn is_cancel_safe(request: &Request) -> bool {
    matches!(
        request,
        Request::Range(_)
            | Request::Put(_)
            | Request::DeleteRange(_)
            | Request::Txn(_)
            | Request::Compact { .. }
    )
}

impl Server {
    /// Answers a request. Runs in the member's scope.
    async fn handle(mut self, request: Request, credentials: Credentials) -> Answer {
        if self.member.is_learner() && !is_allowed_on_learner(&request) {
            return Err(EtcdError::NotSupportedForLearner);
        }
        if !matches!(request, Request::Auth(AuthRequest::Authenticate { .. })) {
            self.auth_info = auth::auth_info(&self.member, &credentials)?;
        }
        self.count(&request);
        self.check_quota(&request).await?;
        let answer = match request {
            Request::Range(range) => self.read(range).await,
            Request::Put(put) => {
                check_put(&put)?;
                self.propose(Command::Put(put)).await
            }
            Request::Txn(txn) => self.txn(txn).await,
            other => Box::pin(self.handle_rare(other)).await,
        };
        answer.map(|response| response.with_header(self.member.header()))
    }

    /// Answers the less frequent requests.
    async fn handle_rare(&self, request: Request) -> Answer {
        match request {
            Request::Range(_) | Request::Put(_) | Request::Txn(_) => unreachable!("these are not rare"),
            Request::DeleteRange(delete) => {
                check_key(&delete.key)?;
                self.propose(Command::DeleteRange(delete)).await
            }
            Request::Compact { revision } => self.propose(Command::Compact { revision }).await,
            Request::LeaseGrant { id, ttl } => {
                let chosen =
                    i64::try_from(self.member.next_request_id() & (u64::MAX >> 1)).unwrap_or(i64::MAX);
                let id = if id == 0 { chosen } else { id };
                self.propose(Command::LeaseGrant { id, ttl }).await
            }
            Request::LeaseRevoke { id } => {
                self.check_lease(id)?;
                self.propose(Command::LeaseRevoke { id }).await
            }
            Request::LeaseTimeToLive { id, keys } => {
                if keys {
                    self.check_lease(id)?;
                }
                self.forward_lease_request(request).await
            }
            Request::LeaseKeepAlive { .. } => self.forward_lease_request(request).await,
            Request::LeaseLeases => Ok(self.leases()),
            Request::Status => Ok(Response::Status(status(&self.member))),
            Request::MemberList { linearizable } => {
                if linearizable {
                    self.linearize().await?;
                }
                let (header, members) = (ResponseHeader::default(), self.member_infos());
                Ok(Response::MemberList(MemberListResponse { header, members }))
            }
            Request::Member(change) => {
                self.check_admin()?;
                self.change_members(change).await
            }
            Request::MoveLeader { target } => self.move_leader(target).await,
            Request::Alarm(request) => self.alarm(request).await,
            Request::Defragment => self.check_admin().and_then(|()| self.defragment()),
            Request::HashKv { revision } => self.check_admin().and_then(|()| self.hash_kv(revision)),
            Request::Snapshot => self.check_admin().and_then(|()| self.snapshot()),
            Request::Auth(request) => self.auth(request).await,
        }
    }

    fn count(&self, request: &Request) {
        let counters = &self.member.counters;
        match request {
            Request::Range(_) => counters.ranges.add(),
            Request::Txn(_) => counters.txns.add(),
            _ => {}
        }
    }

    fn check_admin(&self) -> Result<(), EtcdError> {
        self.member.locked().store.admin.auth.check_admin(self.auth_info.as_ref())
    }

    fn check_lease(&self, id: i64) -> Result<(), EtcdError> {
        let state = self.member.locked();
        let keys = state.store.leases.get(id).into_iter().flat_map(|lease| &lease.keys);
        state.store.admin.auth.check_lease(self.auth_info.as_ref(), keys)
    }

    async fn read(&self, range: RangeRequest) -> Answer {
        check_key(&range.key)?;
        if !range.serializable {
            Box::pin(self.linearize()).await?;
        }
        let state = self.member.locked();
        state.store.admin.auth.check_range(self.auth_info.as_ref(), &range)?;
        state.store.range_response(&range).map(Response::Range)
    }

    async fn txn(&self, txn: TxnRequest) -> Answer {
        check_txn(&txn)?;
        if !is_read_only(&txn) {
            return self.propose(Command::Txn(txn)).await;
        }
        Box::pin(self.linearize()).await?;
        let mut state = self.member.locked();
        state.store.admin.auth.check_txn(self.auth_info.as_ref(), &txn)?;
        let response = state.store.write(None).txn_request(txn)?;
        Ok(Response::Txn(response))
    }
}

/// Whether a learner can answer the request: only its status and reads of its own store.
fn is_allowed_on_learner(request: &Request) -> bool {
    matches!(request, Request::Status | Request::Range(RangeRequest { serializable: true, .. }))
}

/// Sends progress notifications to watches without recent events.
pub(crate) async fn notify_progress(member: Arc<Member>) {
    loop {
        tokio::time::sleep(PROGRESS_INTERVAL).await;
        let header = member.header();
        member.locked().watchers.notify_progress(header);
    }
}
