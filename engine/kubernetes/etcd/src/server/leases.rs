//! Lease requests that only the leader can answer, because only it tracks expiry times, and the revocation of expired
//! leases.

use std::sync::Arc;

use labkit_sim::caused_by;

use super::consensus::{NoLeaderPolicy, Server};
use crate::api::{
    Answer, LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseTimeToLiveResponse, Request, Response,
    ResponseHeader,
};
use crate::cluster::shared::Cluster;
use crate::command_line::is_change;
use crate::lease::EXPIRY_SCAN;
use crate::member::Member;
use crate::payload::{self, deliver};
use crate::peer::{Call, LeaseReply, Reply};
use crate::proposal::Command;

impl Server {
    pub(super) fn leases(&self) -> Response {
        let leases = self.member.locked().store.leases.iter().map(|(id, _)| id).collect();
        Response::LeaseLeases(LeaseLeasesResponse { header: ResponseHeader::default(), leases })
    }

    /// Asks the leader to renew a lease or to return its remaining time.
    pub(super) async fn forward_lease_request(&self, request: Request) -> Answer {
        self.with_request_timeout(async {
            loop {
                let leader = self.leader().await?;
                if let Some(answer) = self.call_leader(leader, &request).await {
                    return answer;
                }
                tokio::time::sleep(self.cluster.config.heartbeat_interval / 2).await;
            }
        })
        .await
    }

    async fn call_leader(&self, leader: u64, request: &Request) -> Option<Answer> {
        if leader == self.member.id {
            return answer_at_leader(&self.member, request);
        }
        if self.cluster.is_distributed() {
            return self.call_remote_leader(leader, request).await;
        }
        let network = self.cluster.world.network();
        let name = self.cluster.name_of(leader);
        let (_, response) = payload::names(request);
        let sent = deliver(network, &self.member.name, &name, &payload::request(request)).await.ok()?;
        let leader = self.cluster.running(leader)?;
        let (at_leader, asked) = (leader.clone(), request.clone());
        let answer =
            leader.component.spawn(async move { answer_at_leader(&at_leader, &asked) }).await.ok()??;
        let message = payload::answer(response, is_change(request), &answer);
        caused_by(Some(sent), deliver(network, &name, &self.member.name, &message)).await.ok()?;
        Some(answer)
    }

    async fn call_remote_leader(&self, leader: u64, request: &Request) -> Option<Answer> {
        let header = ResponseHeader::default();
        let (id, renew, with_keys) = match request {
            Request::LeaseKeepAlive { id } => (*id, true, false),
            Request::LeaseTimeToLive { id, keys } => (*id, false, *keys),
            _ => return None,
        };
        let call = Call::Lease { id, renew, keys: with_keys };
        let Some(Reply::Lease(reply)) = self.cluster.ask(&self.member, leader, call).await else {
            return None;
        };
        let LeaseReply { ttl, granted_ttl, keys } = reply?;
        Some(Ok(if renew {
            Response::LeaseKeepAlive(LeaseKeepAliveResponse { header, id, ttl })
        } else {
            Response::LeaseTimeToLive(LeaseTimeToLiveResponse { header, id, ttl, granted_ttl, keys })
        }))
    }
}

/// Handles a lease request from a member in another process.
#[cfg(feature = "grpc")]
pub(crate) fn answer_lease_call(member: &Member, id: i64, renew: bool, keys: bool) -> Option<LeaseReply> {
    let request = if renew { Request::LeaseKeepAlive { id } } else { Request::LeaseTimeToLive { id, keys } };
    match answer_at_leader(member, &request)?.ok()? {
        Response::LeaseKeepAlive(r) => Some(LeaseReply { ttl: r.ttl, granted_ttl: 0, keys: Vec::new() }),
        Response::LeaseTimeToLive(r) => {
            Some(LeaseReply { ttl: r.ttl, granted_ttl: r.granted_ttl, keys: r.keys })
        }
        _ => None,
    }
}

/// Answers a lease request at the leader. Returns `None` if this member does not lead.
fn answer_at_leader(member: &Member, request: &Request) -> Option<Answer> {
    if member.leader().id != Some(member.id) {
        return None;
    }
    let now = member.now();
    let header = ResponseHeader::default();
    let mut guard = member.locked();
    let state = &mut *guard;
    match request {
        Request::LeaseKeepAlive { id } => {
            // An expired lease cannot be renewed, because its revocation has started.
            let alive = state.lease_timers.remaining(*id, now).is_some_and(|left| !left.is_zero());
            let ttl = state.store.leases.get(*id).filter(|_| alive).map_or(0, |lease| lease.ttl);
            if alive {
                state.lease_timers.renew(*id, ttl, now);
            }
            Some(Ok(Response::LeaseKeepAlive(LeaseKeepAliveResponse { header, id: *id, ttl })))
        }
        Request::LeaseTimeToLive { id, keys } => {
            let mut response =
                LeaseTimeToLiveResponse { header, id: *id, ttl: -1, granted_ttl: 0, keys: Vec::new() };
            if let Some(lease) = state.store.leases.get(*id) {
                let left = state.lease_timers.remaining(*id, now).unwrap_or_default().as_secs();
                response.ttl = i64::try_from(left).unwrap_or(i64::MAX);
                response.granted_ttl = lease.ttl;
                response.keys.extend(lease.keys.iter().filter(|_| *keys).cloned());
            }
            Some(Ok(Response::LeaseTimeToLive(response)))
        }
        _ => None,
    }
}

/// Revokes expired leases at the leader. The revocations go through the log like any other change.
pub(crate) async fn expire_leases(cluster: Arc<Cluster>, member: Arc<Member>) {
    let server =
        Server { cluster, member, no_leader_policy: NoLeaderPolicy::WaitForDeadline, auth_info: None };
    loop {
        tokio::time::sleep(EXPIRY_SCAN).await;
        if server.cluster.is_asleep() {
            let spare = server.member.locked().lease_timers.time_without_expiry(server.member.now());
            server.cluster.world.sleep().skip_rounds(EXPIRY_SCAN, spare).await;
        }
        let now = server.member.now();
        let expired = server.member.locked().lease_timers.take_expired(now);
        for id in expired {
            let server = server.clone();
            // A client may have revoked the lease already. After any other error, the revocation is tried again later.
            labkit_sim::spawn(async move { server.propose(Command::LeaseRevoke { id }).await });
        }
    }
}
