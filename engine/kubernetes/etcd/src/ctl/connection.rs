//! The members to which a command sends its requests: those of a simulated cluster, or any that gRPC reaches.

use std::time::Duration;

use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::{BoxStream, unfold};

use super::args::Args;
use super::output::Failure;
use crate::admin::{AlarmRequest, AlarmResponse, HashKvResponse, MemberChange, MemberChangeResponse};
use crate::api::*;
use crate::client::{Client, expect_response};
use crate::error::EtcdError;

/// The responses of a watch.
pub(super) type Responses = BoxStream<'static, Result<WatchResponse, EtcdError>>;

#[derive(Debug, Clone)]
pub(super) enum Connection {
    Simulated(Client),
    #[cfg(feature = "grpc")]
    Remote(super::remote::Remote),
}

/// Defines a method for each request. A line has the method, the request, and the variant and type of the response.
macro_rules! requests {
    ($($name:ident($($argument:ident: $type:ty),*): $request:expr => $variant:ident($response:ty);)*) => {$(
        pub async fn $name(&self, $($argument: $type),*) -> Result<$response, EtcdError> {
            expect_response!(self.call($request).await, $variant)
        }
    )*};
}

impl Connection {
    requests! {
        range(r: RangeRequest): Request::Range(r) => Range(RangeResponse);
        put(r: PutRequest): Request::Put(r) => Put(PutResponse);
        delete_range(r: DeleteRangeRequest): Request::DeleteRange(r) => DeleteRange(DeleteRangeResponse);
        txn(r: TxnRequest): Request::Txn(r) => Txn(TxnResponse);
        compact(revision: i64): Request::Compact { revision } => Compact(CompactionResponse);
        lease_grant(id: i64, ttl: i64): Request::LeaseGrant { id, ttl } => LeaseGrant(LeaseGrantResponse);
        lease_revoke(id: i64): Request::LeaseRevoke { id } => LeaseRevoke(LeaseRevokeResponse);
        lease_keep_alive(id: i64): Request::LeaseKeepAlive { id } => LeaseKeepAlive(LeaseKeepAliveResponse);
        lease_time_to_live(id: i64, keys: bool):
            Request::LeaseTimeToLive { id, keys } => LeaseTimeToLive(LeaseTimeToLiveResponse);
        leases(): Request::LeaseLeases => LeaseLeases(LeaseLeasesResponse);
        status(): Request::Status => Status(StatusResponse);
        member_list(): Request::MemberList { linearizable: false } => MemberList(MemberListResponse);
        change_members(change: MemberChange): Request::Member(change) => Member(MemberChangeResponse);
        move_leader(target: u64): Request::MoveLeader { target } => Done(ResponseHeader);
        alarm(r: AlarmRequest): Request::Alarm(r) => Alarm(AlarmResponse);
        defragment(): Request::Defragment => Done(ResponseHeader);
        hash_kv(revision: i64): Request::HashKv { revision } => HashKv(HashKvResponse);
        snapshot(): Request::Snapshot => Snapshot(SnapshotResponse);
    }

    fn call(&self, request: Request) -> BoxFuture<'_, Answer> {
        match self {
            Connection::Simulated(client) => client.call(request),
            #[cfg(feature = "grpc")]
            Connection::Remote(remote) => remote.client.call(request),
        }
    }

    pub async fn watch(&self, request: WatchRequest) -> Result<Responses, EtcdError> {
        Ok(match self {
            Connection::Simulated(client) => {
                let watcher = client.watch(request).await?;
                unfold(watcher, |mut watcher| async move { watcher.next().await.map(|next| (next, watcher)) })
                    .boxed()
            }
            #[cfg(feature = "grpc")]
            Connection::Remote(remote) => {
                let watcher = remote.client.watch(request).await?;
                unfold(watcher, |mut watcher| async move { watcher.next().await.map(|next| (next, watcher)) })
                    .boxed()
            }
        })
    }

    pub fn now(&self) -> Duration {
        match self {
            Connection::Simulated(client) => client.now(),
            #[cfg(feature = "grpc")]
            Connection::Remote(remote) => remote.component.world().clock().elapsed(),
        }
    }

    /// Returns the endpoints of a command that asks each member separately: their names, and a connection to each.
    pub async fn endpoints(&self, args: &Args) -> Result<Vec<(String, Connection)>, Failure> {
        match self {
            Connection::Simulated(client) => Ok(simulated_endpoints(client, args)),
            #[cfg(feature = "grpc")]
            Connection::Remote(remote) if args.is_set("cluster") => {
                let failed = |error: EtcdError| {
                    Failure::new(format!("failed to fetch endpoints from etcd cluster member list: {error}"))
                };
                let members = self.member_list().await.map_err(failed)?.members;
                remote.each(members.into_iter().flat_map(|member| member.client_urls).collect())
            }
            #[cfg(feature = "grpc")]
            Connection::Remote(remote) => remote.each(remote.names.clone()),
        }
    }
}

fn simulated_endpoints(client: &Client, args: &Args) -> Vec<(String, Connection)> {
    let cluster = client.cluster();
    let ids: Vec<u64> = if args.is_set("cluster") {
        cluster.peers().iter().map(|peer| peer.id).collect()
    } else {
        client.endpoints().to_vec()
    };
    let given = args.text("endpoints").filter(|_| !args.is_set("cluster"));
    let mut given = given.into_iter().flat_map(|given| given.split(','));
    ids.into_iter()
        .map(|id| {
            let name = given.next().map_or_else(|| format!("{}:2379", cluster.name_of(id)), str::to_owned);
            (name, Connection::Simulated(client.at(vec![id])))
        })
        .collect()
}
