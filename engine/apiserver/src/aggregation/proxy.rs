//! Forwards a request to an aggregated API server, after its authorization.
//! Counterpart: `kube-aggregator/pkg/apiserver/handler_proxy.go`.

use futures::future::BoxFuture;
use http::{Method, StatusCode};
use labkit_api::{Status, UserInfo};
use labkit_client::{Request, Response};

use super::{AggregatedApi, connection, endpoint};
use crate::access_control::AccessControl;
use crate::audit::Audit;
use crate::authz::Attributes;
use crate::extensions::Extensions;
use crate::query::Query;
use crate::respond;

pub(crate) fn forward<'a>(
    access: &'a AccessControl,
    extensions: &'a Extensions,
    api: &'a AggregatedApi,
    (request, user): (Request, UserInfo),
    query: &'a Query,
    audit: &'a Audit,
) -> BoxFuture<'a, Result<Response, Status>> {
    Box::pin(async move {
        access.authorize_request(audit, || attributes(&user, &request, query)).await?;
        let registry = &extensions.registry;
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
    let path = request.uri().path();
    let mut attributes = Attributes::of_path(user, request.method(), path);
    let segments: Vec<&str> = path.split('/').filter(|segment| !segment.is_empty()).collect();
    let ["apis", group, version, rest @ ..] = segments.as_slice() else { return attributes };
    let (namespace, rest) = match rest {
        [] => return attributes,
        ["namespaces", namespace, rest @ ..] if !rest.is_empty() => (*namespace, rest),
        rest => ("", rest),
    };
    let place = |index: usize| rest.get(index).copied().unwrap_or_default().to_owned();
    let is_collection = rest.len() < 2;
    let verb = match *request.method() {
        Method::GET | Method::HEAD if is_collection && query.is_true("watch") => "watch",
        Method::GET | Method::HEAD if is_collection => "list",
        Method::GET | Method::HEAD => "get",
        Method::POST => "create",
        Method::PUT => "update",
        Method::PATCH => "patch",
        Method::DELETE if is_collection => "deletecollection",
        Method::DELETE => "delete",
        _ => attributes.verb.as_str(),
    };
    attributes.verb = verb.to_owned();
    (attributes.group, attributes.version) = ((*group).to_owned(), (*version).to_owned());
    attributes.namespace = namespace.to_owned();
    (attributes.resource, attributes.name, attributes.subresource) = (place(0), place(1), place(2));
    attributes.path = None;
    attributes
}
