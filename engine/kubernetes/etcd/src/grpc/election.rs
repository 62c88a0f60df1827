//! The Election service. Counterpart of `v3election`.

use bytes::Bytes;
use tonic::{Request, Response, Status};

use super::Endpoint;
use super::codec::Messages;
use super::session::{self, READ_ONLY, Session, first_key, to_status};
use super::v3electionpb::{
    CampaignRequest, CampaignResponse, LeaderKey, LeaderRequest, LeaderResponse, ProclaimRequest,
    ProclaimResponse, ResignRequest, ResignResponse,
};
use crate::api::{
    Compare, DeleteRangeRequest, EventKind, KeyValue, PutRequest, RangeRequest, RequestOp, ResponseHeader,
    TxnRequest, WatchRequest,
};

impl Endpoint {
    /// Responds when the client has won the election. If the client disconnects earlier, its candidacy ends.
    pub(super) async fn campaign(
        &self,
        request: Request<CampaignRequest>,
    ) -> Result<Response<CampaignResponse>, Status> {
        let session = Session::begin(self, &request, request.get_ref().lease).await?;
        let CampaignRequest { name, value, .. } = request.into_inner();
        let prefix = session::key_prefix(&name);
        let key = session.key(&prefix);
        let put = PutRequest { lease: session.lease, ..PutRequest::new(key.clone(), value.clone()) };
        let entry = TxnRequest {
            compare: vec![Compare::create_revision(key.clone(), 0)],
            success: vec![RequestOp::Put(put)],
            failure: vec![RequestOp::Range(RangeRequest::key(key.clone()))],
        };
        let entry = session.client.txn(entry).await.map_err(to_status)?;
        let before = first_key(entry.responses.first());
        let rev = before.map_or(entry.header.revision, |kv| kv.create_revision);
        let leader = LeaderKey { name, key, rev, lease: session.lease };
        let candidacy = session.candidacy(resignation(&leader));
        if before.is_some_and(|kv| kv.value != value) {
            proclaim(&session, &leader, value).await?;
        }
        session.wait_deletes(&prefix, rev - 1).await.map_err(to_status)?;
        candidacy.confirm();
        Ok(Response::new(CampaignResponse { header: Some(entry.header.into()), leader: Some(leader) }))
    }

    pub(super) async fn proclaim(
        &self,
        request: Request<ProclaimRequest>,
    ) -> Result<Response<ProclaimResponse>, Status> {
        let lease = required_leader(&request.get_ref().leader)?.lease;
        let session = Session::begin(self, &request, lease).await?;
        let ProclaimRequest { leader, value } = request.into_inner();
        let header = proclaim(&session, required_leader(&leader)?, value).await?;
        Ok(Response::new(ProclaimResponse { header: Some(header.into()) }))
    }

    pub(super) async fn leader(
        &self,
        request: Request<LeaderRequest>,
    ) -> Result<Response<LeaderResponse>, Status> {
        let session = Session::begin(self, &request, READ_ONLY).await?;
        let oldest_key = session::oldest_key(&session::key_prefix(&request.get_ref().name));
        let answer = session.client.range(oldest_key).await.map_err(to_status)?;
        let kv = answer.kvs.into_iter().next().ok_or_else(|| Status::unknown("election: no leader"))?;
        Ok(Response::new(leader_response(answer.header, kv)))
    }

    /// Streams the current leader's value, then every later change.
    pub(super) async fn observe(
        &self,
        request: Request<LeaderRequest>,
    ) -> Result<Response<Messages<LeaderResponse>>, Status> {
        let session = Session::begin(self, &request, READ_ONLY).await?;
        let prefix = session::key_prefix(&request.get_ref().name);
        Ok(Response::new(Box::pin(async_stream::try_stream! {
            loop {
                let (header, leader) = current_leader(&session, &prefix).await?;
                let (key, start_revision) = (leader.key.clone(), header.revision + 1);
                yield leader_response(header, leader);
                let follow = WatchRequest { start_revision, ..WatchRequest::key(key) };
                let mut events = session.watch(follow).await.map_err(to_status)?;
                loop {
                    let (kind, kv) = events.next().await.map_err(to_status)?;
                    if kind == EventKind::Delete {
                        break;
                    }
                    yield leader_response(ResponseHeader { revision: kv.mod_revision, ..header }, kv);
                }
            }
        })))
    }

    pub(super) async fn resign(
        &self,
        request: Request<ResignRequest>,
    ) -> Result<Response<ResignResponse>, Status> {
        let leader = required_leader(&request.get_ref().leader)?.clone();
        let session = Session::begin(self, &request, leader.lease).await?;
        let answer = session.client.txn(resignation(&leader)).await.map_err(to_status)?;
        Ok(Response::new(ResignResponse { header: Some(answer.header.into()) }))
    }
}

fn required_leader(leader: &Option<LeaderKey>) -> Result<&LeaderKey, Status> {
    leader.as_ref().ok_or_else(|| Status::unknown("\"leader\" field must be provided"))
}

fn leader_response(header: ResponseHeader, kv: KeyValue) -> LeaderResponse {
    LeaderResponse { header: Some(header.into()), kv: Some(kv.into()) }
}

/// Returns a transaction that deletes the candidate's key, unless a later candidacy has created it again.
fn resignation(leader: &LeaderKey) -> TxnRequest {
    TxnRequest {
        compare: vec![Compare::create_revision(leader.key.clone(), leader.rev)],
        success: vec![RequestOp::DeleteRange(DeleteRangeRequest::key(leader.key.clone()))],
        failure: vec![],
    }
}

async fn proclaim(session: &Session, leader: &LeaderKey, value: Bytes) -> Result<ResponseHeader, Status> {
    let put = PutRequest { lease: session.lease, ..PutRequest::new(leader.key.clone(), value) };
    let txn = TxnRequest {
        compare: vec![Compare::create_revision(leader.key.clone(), leader.rev)],
        success: vec![RequestOp::Put(put)],
        failure: vec![],
    };
    let answer = session.client.txn(txn).await.map_err(to_status)?;
    if !answer.succeeded {
        return Err(Status::unknown("election: not leader"));
    }
    Ok(answer.header)
}

/// Returns the current leader. If there is none, waits for the first candidate.
async fn current_leader(session: &Session, prefix: &Bytes) -> Result<(ResponseHeader, KeyValue), Status> {
    let answer = session.client.range(session::oldest_key(prefix)).await.map_err(to_status)?;
    let header = answer.header;
    if let Some(kv) = answer.kvs.into_iter().next() {
        return Ok((header, kv));
    }
    let stand = WatchRequest { start_revision: header.revision, ..WatchRequest::prefix(prefix.clone()) };
    let mut events = session.watch(stand).await.map_err(to_status)?;
    loop {
        let (kind, kv) = events.next().await.map_err(to_status)?;
        if kind == EventKind::Put {
            return Ok((ResponseHeader { revision: kv.mod_revision, ..header }, kv));
        }
    }
}
