//! The Cluster service: the members of the cluster.

use tonic::{Request, Response, Status};

use super::etcdserverpb::{
    MemberAddRequest, MemberAddResponse, MemberListRequest, MemberListResponse, MemberPromoteRequest,
    MemberPromoteResponse, MemberRemoveRequest, MemberRemoveResponse, MemberUpdateRequest,
    MemberUpdateResponse,
};
use super::{Endpoint, expect_response};
use crate::admin::MemberChange;
use crate::api;

impl Endpoint {
    pub(super) async fn member_add(
        &self,
        request: Request<MemberAddRequest>,
    ) -> Result<Response<MemberAddResponse>, Status> {
        let MemberAddRequest { peer_ur_ls, is_learner } = request.get_ref().clone();
        let change = MemberChange::Add { peer_urls: peer_ur_ls, learner: is_learner };
        expect_response!(self.call(&request, api::Request::Member(change)).await, Member)
    }

    pub(super) async fn member_remove(
        &self,
        request: Request<MemberRemoveRequest>,
    ) -> Result<Response<MemberRemoveResponse>, Status> {
        let change = MemberChange::Remove { id: request.get_ref().id };
        expect_response!(self.call(&request, api::Request::Member(change)).await, Member)
    }

    pub(super) async fn member_update(
        &self,
        request: Request<MemberUpdateRequest>,
    ) -> Result<Response<MemberUpdateResponse>, Status> {
        let MemberUpdateRequest { id, peer_ur_ls } = request.get_ref().clone();
        let change = MemberChange::Update { id, peer_urls: peer_ur_ls };
        expect_response!(self.call(&request, api::Request::Member(change)).await, Member)
    }

    pub(super) async fn member_list(
        &self,
        request: Request<MemberListRequest>,
    ) -> Result<Response<MemberListResponse>, Status> {
        let linearizable = request.get_ref().linearizable;
        expect_response!(self.call(&request, api::Request::MemberList { linearizable }).await, MemberList)
    }

    pub(super) async fn member_promote(
        &self,
        request: Request<MemberPromoteRequest>,
    ) -> Result<Response<MemberPromoteResponse>, Status> {
        let change = MemberChange::Promote { id: request.get_ref().id };
        expect_response!(self.call(&request, api::Request::Member(change)).await, Member)
    }
}
