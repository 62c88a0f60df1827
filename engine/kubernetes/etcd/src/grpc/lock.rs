//! The Lock service. Counterpart of `v3lock`.

use tonic::{Request, Response, Status};

use super::session::{self, Session, first_key, to_status};
use super::v3lockpb::{LockRequest, LockResponse, UnlockRequest, UnlockResponse};
use super::{Endpoint, expect_response};
use crate::api::{self, Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest};

impl Endpoint {
    /// Responds when the client holds the lock. If the client disconnects earlier, it stops waiting for the lock.
    pub(super) async fn lock(&self, request: Request<LockRequest>) -> Result<Response<LockResponse>, Status> {
        let session = Session::begin(self, &request, request.get_ref().lease).await?;
        let prefix = session::key_prefix(&request.get_ref().name);
        let key = session.key(&prefix);
        let oldest_key = RequestOp::Range(session::oldest_key(&prefix));
        let put = PutRequest { lease: session.lease, ..PutRequest::new(key.clone(), "") };
        let candidacy = session.candidacy(TxnRequest {
            success: vec![RequestOp::DeleteRange(DeleteRangeRequest::key(key.clone()))],
            ..TxnRequest::default()
        });
        let entry = TxnRequest {
            compare: vec![Compare::create_revision(key.clone(), 0)],
            success: vec![RequestOp::Put(put), oldest_key.clone()],
            failure: vec![RequestOp::Range(RangeRequest::key(key.clone())), oldest_key],
        };
        let entry = session.client.txn(entry).await.map_err(to_status)?;
        // A lock is reentrant under the same lease.
        let own = first_key(entry.responses.first()).map_or(entry.header.revision, |kv| kv.create_revision);
        let is_won = first_key(entry.responses.get(1)).is_none_or(|kv| kv.create_revision == own);
        let mut header = entry.header;
        if !is_won {
            session.wait_deletes(&prefix, own - 1).await.map_err(to_status)?;
            let still = session.client.range(RangeRequest::key(key.clone())).await.map_err(to_status)?;
            if still.kvs.is_empty() {
                return Err(Status::unknown("mutex: session is expired"));
            }
            header = still.header;
        }
        candidacy.confirm();
        Ok(Response::new(LockResponse { header: Some(header.into()), key }))
    }

    pub(super) async fn unlock(
        &self,
        request: Request<UnlockRequest>,
    ) -> Result<Response<UnlockResponse>, Status> {
        let delete = DeleteRangeRequest::key(request.get_ref().key.clone());
        let answer = self.call(&request, api::Request::DeleteRange(delete)).await;
        let deleted: Result<Response<super::etcdserverpb::DeleteRangeResponse>, Status> =
            expect_response!(answer, DeleteRange);
        let deleted = deleted.map_err(|status| Status::unknown(status.message()))?;
        Ok(Response::new(UnlockResponse { header: deleted.into_inner().header }))
    }
}
