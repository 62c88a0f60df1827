//! Forwards a request to an aggregated API server, after its authorization.
//! Counterpart: `kube-aggregator/pkg/apiserver/handler_proxy.go`.

use futures::future::BoxFuture;
use http::StatusCode;
use labkit_api::{Status, UserInfo};
use labkit_client::{Request, Response};

use super::{AggregatedApi, connection, endpoint};
use crate::audit::Target;
use crate::auth::authz::Attributes;
use crate::codec::respond;
use crate::endpoints::query::Query;
use crate::registry::Registry;

pub(crate) fn forward<'a>(
    registry: &'a Registry,
    api: &'a AggregatedApi,
    request: Request,
    user: UserInfo,
) -> BoxFuture<'a, Result<Response, Status>> {
    Box::pin(async move {
        let found = endpoint::find(registry, &api.service).await.ok().and_then(|endpoint| endpoint.pod);
        let Some(pod) = found else { return Ok(unavailable("service unavailable")) };
        if endpoint::is_api_server(registry, pod).await {
            // The request would come back here, again and again.
            let AggregatedApi { group, version, .. } = api;
            let why = format!("the APIService {version}.{group} refers to the API server itself");
            return Err(Status::failure(503, "ServiceUnavailable", why));
        }
        if !api.is_available {
            return Ok(unavailable("service unavailable"));
        }
        let answer = connection::send(registry, &api.trust, pod, &user, request).await;
        Ok(answer.unwrap_or_else(|error| unavailable(&format!("error trying to reach service: {error}"))))
    })
}

/// Returns 503 in plain text, as upstream does. Clients convert it to a Status.
fn unavailable(why: &str) -> Response {
    let body = format!("{why}\n").into();
    respond::full_response(StatusCode::SERVICE_UNAVAILABLE, "text/plain; charset=utf-8", body)
}

/// Authorization attributes, derived from the path, because the kinds of the other server are unknown.
pub(crate) fn attributes(user: &UserInfo, request: &Request, query: &Query) -> Attributes {
    let Target { verb, path, object } = Target::of(request.method(), request.uri().path(), query);
    let attributes = Attributes::of_path(user, request.method(), &path);
    let Some(object) = object else { return attributes };
    Attributes {
        verb,
        group: object.api_group,
        version: object.api_version,
        namespace: object.namespace,
        resource: object.resource,
        name: object.name,
        subresource: object.subresource,
        path: None,
        ..attributes
    }
}
