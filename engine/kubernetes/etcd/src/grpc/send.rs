//! Sends one request of [`super::client`] to one member: the gRPC method and the messages for each kind of request.

use bytes::BytesMut;
use futures::StreamExt;
use tonic::Status;
use tonic::transport::Channel;

use super::client::{streaming, unary};
use super::codec::{decode, encode};
use super::etcdserverpb::{self as pb, alarm_request::AlarmAction};
use crate::admin::{Alarm, AlarmKind, AlarmRequest, AlarmResponse, MemberChange, MemberChangeResponse};
use crate::api::{LeaseLeasesResponse, MemberInfo, MemberListResponse, Request, Response, SnapshotResponse};

/// Calls a method that has one request and one response.
macro_rules! ask {
    ($channel:ident, $method:literal, $request:expr, $response:ident) => {{
        let request = encode(&$request);
        let response = unary($channel.clone(), concat!("/etcdserverpb.", $method), request).await?;
        decode::<pb::$response>(response)?
    }};
}

pub(super) async fn send(to: Channel, request: Request) -> Result<Response, Status> {
    Ok(match request {
        Request::Range(r) => {
            Response::Range(ask!(to, "KV/Range", pb::RangeRequest::from(r), RangeResponse).into())
        }
        Request::Put(r) => Response::Put(ask!(to, "KV/Put", pb::PutRequest::from(r), PutResponse).into()),
        Request::DeleteRange(r) => {
            let request = pb::DeleteRangeRequest::from(r);
            Response::DeleteRange(ask!(to, "KV/DeleteRange", request, DeleteRangeResponse).into())
        }
        Request::Txn(r) => Response::Txn(ask!(to, "KV/Txn", pb::TxnRequest::from(r), TxnResponse).into()),
        Request::Compact { revision } => {
            let request = pb::CompactionRequest { revision, physical: false };
            Response::Compact(ask!(to, "KV/Compact", request, CompactionResponse).into())
        }
        Request::LeaseGrant { id, ttl } => {
            let request = pb::LeaseGrantRequest { id, ttl };
            Response::LeaseGrant(ask!(to, "Lease/LeaseGrant", request, LeaseGrantResponse).into())
        }
        Request::LeaseRevoke { id } => {
            let request = pb::LeaseRevokeRequest { id };
            Response::LeaseRevoke(ask!(to, "Lease/LeaseRevoke", request, LeaseRevokeResponse).into())
        }
        Request::LeaseKeepAlive { id } => Response::LeaseKeepAlive(keep_alive(to, id).await?.into()),
        Request::LeaseTimeToLive { id, keys } => {
            let request = pb::LeaseTimeToLiveRequest { id, keys };
            Response::LeaseTimeToLive(
                ask!(to, "Lease/LeaseTimeToLive", request, LeaseTimeToLiveResponse).into(),
            )
        }
        Request::LeaseLeases => {
            let list = ask!(to, "Lease/LeaseLeases", pb::LeaseLeasesRequest {}, LeaseLeasesResponse);
            let leases = list.leases.iter().map(|lease| lease.id).collect();
            Response::LeaseLeases(LeaseLeasesResponse { header: list.header.into(), leases })
        }
        Request::Status => {
            Response::Status(ask!(to, "Maintenance/Status", pb::StatusRequest {}, StatusResponse).into())
        }
        Request::MemberList { linearizable } => {
            let list =
                ask!(to, "Cluster/MemberList", pb::MemberListRequest { linearizable }, MemberListResponse);
            Response::MemberList(MemberListResponse {
                header: list.header.into(),
                members: members(list.members),
            })
        }
        Request::Member(change) => Response::Member(change_members(to, change).await?),
        Request::MoveLeader { target } => {
            let request = pb::MoveLeaderRequest { target_id: target };
            Response::Done(ask!(to, "Maintenance/MoveLeader", request, MoveLeaderResponse).header.into())
        }
        Request::Alarm(r) => Response::Alarm(alarms(to, r).await?),
        Request::Defragment => {
            let done = ask!(to, "Maintenance/Defragment", pb::DefragmentRequest {}, DefragmentResponse);
            Response::Done(done.header.into())
        }
        Request::HashKv { revision } => Response::HashKv(
            ask!(to, "Maintenance/HashKV", pb::HashKvRequest { revision }, HashKvResponse).into(),
        ),
        Request::Snapshot => Response::Snapshot(snapshot(to).await?),
        Request::Auth(_) => unreachable!("this client has no method for users and roles"),
    })
}

async fn keep_alive(to: Channel, id: i64) -> Result<pb::LeaseKeepAliveResponse, Status> {
    let requests = futures::stream::iter([encode(&pb::LeaseKeepAliveRequest { id })]).boxed();
    let mut renewals =
        streaming(to, "/etcdserverpb.Lease/LeaseKeepAlive", tonic::Request::new(requests)).await?;
    let ended = || Status::unavailable("the stream of renewals ended");
    decode(renewals.message().await?.ok_or_else(ended)?)
}

fn members(members: Vec<pb::Member>) -> Vec<MemberInfo> {
    let member = |member: pb::Member| MemberInfo {
        id: member.id,
        name: member.name,
        peer_urls: member.peer_ur_ls,
        client_urls: member.client_ur_ls,
        is_learner: member.is_learner,
    };
    members.into_iter().map(member).collect()
}

async fn change_members(to: Channel, change: MemberChange) -> Result<MemberChangeResponse, Status> {
    let (id, header, list) = match change {
        MemberChange::Add { peer_urls, learner } => {
            let request = pb::MemberAddRequest { peer_ur_ls: peer_urls, is_learner: learner };
            let done = ask!(to, "Cluster/MemberAdd", request, MemberAddResponse);
            (done.member.map_or(0, |member| member.id), done.header, done.members)
        }
        MemberChange::Promote { id } => {
            let done =
                ask!(to, "Cluster/MemberPromote", pb::MemberPromoteRequest { id }, MemberPromoteResponse);
            (id, done.header, done.members)
        }
        MemberChange::Remove { id } => {
            let done = ask!(to, "Cluster/MemberRemove", pb::MemberRemoveRequest { id }, MemberRemoveResponse);
            (id, done.header, done.members)
        }
        MemberChange::Update { id, peer_urls } => {
            let request = pb::MemberUpdateRequest { id, peer_ur_ls: peer_urls };
            let done = ask!(to, "Cluster/MemberUpdate", request, MemberUpdateResponse);
            (id, done.header, done.members)
        }
    };
    Ok(MemberChangeResponse { header: header.into(), id, members: members(list) })
}

/// etcd disarms only one alarm of one member per call. To disarm all, the client lists them first.
async fn alarms(to: Channel, request: AlarmRequest) -> Result<AlarmResponse, Status> {
    if request != (AlarmRequest::Disarm { member_id: 0, kind: None }) {
        return alarm(to, request).await;
    }
    let active = alarm(to.clone(), AlarmRequest::List { member_id: 0, kind: None }).await?;
    for Alarm { member_id, kind } in active.alarms.clone() {
        alarm(to.clone(), AlarmRequest::Disarm { member_id, kind: Some(kind) }).await?;
    }
    Ok(active)
}

async fn alarm(to: Channel, request: AlarmRequest) -> Result<AlarmResponse, Status> {
    let (action, member_id, kind) = match request {
        AlarmRequest::List { member_id, kind } => (AlarmAction::Get, member_id, kind),
        AlarmRequest::Activate { member_id, kind } => (AlarmAction::Activate, member_id, Some(kind)),
        AlarmRequest::Disarm { member_id, kind } => (AlarmAction::Deactivate, member_id, kind),
    };
    let kind = match kind {
        None => pb::AlarmType::None,
        Some(AlarmKind::NoSpace) => pb::AlarmType::Nospace,
        Some(AlarmKind::Corrupt) => pb::AlarmType::Corrupt,
    };
    let request = pb::AlarmRequest { action: action.into(), member_id, alarm: kind.into() };
    let response = ask!(to, "Maintenance/Alarm", request, AlarmResponse);
    let alarms = response.alarms.iter().map(|found| Alarm {
        member_id: found.member_id,
        kind: if found.alarm() == pb::AlarmType::Corrupt { AlarmKind::Corrupt } else { AlarmKind::NoSpace },
    });
    Ok(AlarmResponse { alarms: alarms.collect(), header: response.header.into() })
}

async fn snapshot(to: Channel) -> Result<SnapshotResponse, Status> {
    let request = futures::stream::iter([encode(&pb::SnapshotRequest {})]).boxed();
    let mut chunks =
        streaming(to, "/etcdserverpb.Maintenance/Snapshot", tonic::Request::new(request)).await?;
    let mut header: Option<pb::ResponseHeader> = None;
    let mut file = BytesMut::new();
    while let Some(chunk) = chunks.message().await? {
        let chunk: pb::SnapshotResponse = decode(chunk)?;
        file.extend_from_slice(&chunk.blob);
        header = header.or(chunk.header);
    }
    Ok(SnapshotResponse { header: header.into(), file: file.freeze() })
}
