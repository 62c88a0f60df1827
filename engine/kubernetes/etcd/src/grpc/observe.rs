//! HTTP endpoints for monitoring: `/health`, `/version` and `/metrics`. Counterpart of `etcdhttp`, with the same metric
//! names.

use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::{Method, Request, Response, StatusCode, Version};
use tonic::body::Body;

use super::Endpoint;
use crate::api::{RangeRequest, Request as Call};
use crate::server::{self, Credentials, NoLeaderPolicy, VERSION};

/// Timeout of the read that `/health` performs.
const HEALTH_TIMEOUT: Duration = Duration::from_secs(5);

/// Answers a plain HTTP request. Returns `None` for a gRPC call.
pub(super) async fn answer<B>(endpoint: &Endpoint, request: &Request<B>) -> Option<Response<Body>> {
    let json = "application/json";
    if *request.method() != Method::GET {
        return not_found_unless_grpc(request);
    }
    let query = request.uri().query().unwrap_or_default();
    match request.uri().path() {
        "/health" => {
            let reason = unhealthy(endpoint, query).await;
            let counters = &endpoint.member.counters;
            let (status, health) = match &reason {
                None => (StatusCode::OK, "true"),
                Some(_) => (StatusCode::SERVICE_UNAVAILABLE, "false"),
            };
            if reason.is_none() {
                counters.health_success.add()
            } else {
                counters.health_failures.add()
            }
            let reason = reason.unwrap_or_default();
            let body = format!("{{\"health\":\"{health}\",\"reason\":\"{reason}\"}}");
            Some(response(status, json, body))
        }
        "/version" => {
            let minor = VERSION.rsplit_once('.').map_or(VERSION, |(minor, _)| minor);
            let body = format!("{{\"etcdserver\":\"{VERSION}\",\"etcdcluster\":\"{minor}.0\"}}");
            Some(response(StatusCode::OK, json, body))
        }
        "/metrics" => Some(response(
            StatusCode::OK,
            "text/plain; version=0.0.4; charset=utf-8",
            super::metrics::text(endpoint),
        )),
        _ => not_found_unless_grpc(request),
    }
}

/// Returns 404 for requests over HTTP/1, because gRPC needs HTTP/2.
fn not_found_unless_grpc<B>(request: &Request<B>) -> Option<Response<Body>> {
    let kind = "text/plain; charset=utf-8";
    (request.version() < Version::HTTP_2)
        .then(|| response(StatusCode::NOT_FOUND, kind, "404 page not found\n".to_owned()))
}

fn response(status: StatusCode, kind: &'static str, body: String) -> Response<Body> {
    let body = Body::new(Full::new(Bytes::from(body)));
    let built: Result<Response<Body>, Infallible> = Ok(Response::new(body));
    let Ok(mut response) = built;
    *response.status_mut() = status;
    response.headers_mut().insert(hyper::header::CONTENT_TYPE, hyper::header::HeaderValue::from_static(kind));
    response
}

/// Returns the reason why the member is unhealthy, with etcd's text.
async fn unhealthy(endpoint: &Endpoint, query: &str) -> Option<String> {
    let Endpoint { cluster, member, .. } = endpoint;
    let set = |name: &str, value: &str| {
        query.split('&').filter_map(|pair| pair.split_once('=')).any(|pair| pair == (name, value))
    };
    let alarms = member.locked().store.admin.alarms.clone();
    if let Some(alarm) = alarms.iter().find(|alarm| !set("exclude", alarm.kind.name())) {
        return Some(format!("ALARM {}", alarm.kind.name()));
    }
    let serializable = set("serializable", "true");
    if !serializable && member.leader().id.is_none() {
        return Some("RAFT NO LEADER".to_owned());
    }
    let read = Call::Range(RangeRequest { serializable, limit: 1, ..RangeRequest::key("\0") });
    let read = server::call(
        cluster,
        super::CLIENT,
        member.id,
        read,
        NoLeaderPolicy::WaitForDeadline,
        Credentials::default(),
    );
    match tokio::time::timeout(HEALTH_TIMEOUT, read).await {
        Err(_elapsed) => Some("QGET ERROR:context deadline exceeded".to_owned()),
        // A member that rejects the read for lack of permission is still healthy.
        Ok(Err(crate::EtcdError::UserEmpty) | Ok(_)) => None,
        Ok(Err(error)) => Some(format!("QGET ERROR:{error}")),
    }
}
