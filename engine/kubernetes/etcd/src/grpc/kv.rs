//! The KV service.

use tonic::{Request, Response, Status};

use super::etcdserverpb::{
    CompactionRequest, CompactionResponse, DeleteRangeRequest, DeleteRangeResponse, PutRequest, PutResponse,
    RangeRequest, RangeResponse, TxnRequest, TxnResponse,
};
use super::{Endpoint, expect_response, wire};
use crate::api;

impl Endpoint {
    pub(super) async fn range(
        &self,
        request: Request<RangeRequest>,
    ) -> Result<Response<RangeResponse>, Status> {
        let range = wire::range(request.get_ref().clone()).map_err(super::status)?;
        expect_response!(self.call(&request, api::Request::Range(range)).await, Range)
    }

    pub(super) async fn put(&self, request: Request<PutRequest>) -> Result<Response<PutResponse>, Status> {
        let put = request.get_ref().clone().into();
        expect_response!(self.call(&request, api::Request::Put(put)).await, Put)
    }

    pub(super) async fn delete_range(
        &self,
        request: Request<DeleteRangeRequest>,
    ) -> Result<Response<DeleteRangeResponse>, Status> {
        let delete = request.get_ref().clone().into();
        expect_response!(self.call(&request, api::Request::DeleteRange(delete)).await, DeleteRange)
    }

    pub(super) async fn txn(&self, request: Request<TxnRequest>) -> Result<Response<TxnResponse>, Status> {
        let txn = wire::txn(request.get_ref().clone()).map_err(super::status)?;
        expect_response!(self.call(&request, api::Request::Txn(txn)).await, Txn)
    }

    pub(super) async fn compact(
        &self,
        request: Request<CompactionRequest>,
    ) -> Result<Response<CompactionResponse>, Status> {
        let revision = request.get_ref().revision;
        expect_response!(self.call(&request, api::Request::Compact { revision }).await, Compact)
    }
}
