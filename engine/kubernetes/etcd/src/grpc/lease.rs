//! The Lease service.

use bytes::Bytes;
use tonic::{Request, Response, Status, Streaming};

use super::codec::{Messages, decode};
use super::etcdserverpb::{
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest,
    LeaseLeasesResponse, LeaseRevokeRequest, LeaseRevokeResponse, LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
};
use super::{CLIENT, Endpoint, expect_response};
use crate::api;
use crate::server::{self, NoLeaderPolicy};

impl Endpoint {
    pub(super) async fn lease_grant(
        &self,
        request: Request<LeaseGrantRequest>,
    ) -> Result<Response<LeaseGrantResponse>, Status> {
        let LeaseGrantRequest { id, ttl } = *request.get_ref();
        expect_response!(self.call(&request, api::Request::LeaseGrant { id, ttl }).await, LeaseGrant)
    }

    pub(super) async fn lease_revoke(
        &self,
        request: Request<LeaseRevokeRequest>,
    ) -> Result<Response<LeaseRevokeResponse>, Status> {
        let id = request.get_ref().id;
        expect_response!(self.call(&request, api::Request::LeaseRevoke { id }).await, LeaseRevoke)
    }

    pub(super) async fn lease_keep_alive(
        &self,
        request: Request<Streaming<Bytes>>,
    ) -> Result<Response<Messages<LeaseKeepAliveResponse>>, Status> {
        let (cluster, member) = (self.cluster.clone(), self.member.id);
        let credentials = self.credentials(request.metadata().as_ref());
        let mut requests = request.into_inner();
        Ok(Response::new(Box::pin(async_stream::try_stream! {
            while let Some(message) = requests.message().await? {
                let LeaseKeepAliveRequest { id } = decode(message)?;
                let call = api::Request::LeaseKeepAlive { id };
                let (policy, credentials) = (NoLeaderPolicy::WaitForDeadline, credentials.clone());
                let answer = server::call(&cluster, CLIENT, member, call, policy, credentials).await;
                if let api::Response::LeaseKeepAlive(response) = answer.map_err(super::status)? {
                    yield response.into();
                }
            }
        })))
    }

    pub(super) async fn lease_time_to_live(
        &self,
        request: Request<LeaseTimeToLiveRequest>,
    ) -> Result<Response<LeaseTimeToLiveResponse>, Status> {
        let LeaseTimeToLiveRequest { id, keys } = *request.get_ref();
        expect_response!(
            self.call(&request, api::Request::LeaseTimeToLive { id, keys }).await,
            LeaseTimeToLive
        )
    }

    pub(super) async fn lease_leases(
        &self,
        request: Request<LeaseLeasesRequest>,
    ) -> Result<Response<LeaseLeasesResponse>, Status> {
        expect_response!(self.call(&request, api::Request::LeaseLeases).await, LeaseLeases)
    }
}
