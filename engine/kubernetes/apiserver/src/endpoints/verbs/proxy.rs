//! `pods/proxy`, `services/proxy` and `nodes/proxy`: forwards an HTTP request to a pod or a kubelet.
//! Counterpart: `ResourceLocation` of these kinds in `pkg/registry/core`, `k8s.io/apimachinery/pkg/util/proxy`.

use std::net::IpAddr;

use futures::future::BoxFuture;
use http::header::{AUTHORIZATION, CONNECTION, LOCATION, TE, TRANSFER_ENCODING, UPGRADE};
use http::{HeaderValue, Method, StatusCode};
use labkit_api::json::{items_of, list, spec_of, status_of, text};
use labkit_api::{Object, Status};
use labkit_client::{Request, Response};
use labkit_kinds::groups::core::{endpoints, nodes, pods, services};
use labkit_kinds::kind::Subresource;
use labkit_sim::seed::index_below;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

use super::html_links;
use crate::admission::plugin::Operation;
use crate::codec::respond;
use crate::codec::response_options::Unchanged;
use crate::endpoints::request_info::ForwardedRequest;
use crate::endpoints::resource_request::ResourceRequest;
use crate::outbound::kubelets::KubeletError;

/// Headers that the pod does not get: the client's credentials, and those about the client's connection.
const DROPPED_HEADERS: [http::HeaderName; 5] = [AUTHORIZATION, CONNECTION, TE, TRANSFER_ENCODING, UPGRADE];
/// Characters that Go encodes in a path.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'~')
    .remove(b'$')
    .remove(b'&')
    .remove(b'+')
    .remove(b',')
    .remove(b'/')
    .remove(b':')
    .remove(b';')
    .remove(b'=')
    .remove(b'@');

pub(super) fn proxy(mut request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let Some(forwarded) = request.info.forwarded.take() else {
            return Err(Status::internal("a request for a proxy has a path"));
        };
        let gvk = Subresource::Proxy.gvk(request.info.kind);
        let mut options = Object::new(&gvk, &request.info.namespace, &request.info.name);
        options.rest.insert("path".to_owned(), json!(forwarded.path));
        request.admit_and_validate(Operation::Connect, &mut options).await?;
        let destination = if std::ptr::eq(request.info.kind, &nodes::KIND) {
            node_port(&request).await?
        } else if std::ptr::eq(request.info.kind, &pods::KIND) {
            Destination::Port(pod_port(&request).await?)
        } else {
            Destination::Port(service_port(&request).await?)
        };
        if forwarded.path.is_empty() && matches!(forwarded.method, Method::GET | Method::HEAD) {
            return Ok(redirect_to_root(&request));
        }
        let path = request.http.uri().path();
        let prefix = path.strip_suffix(&forwarded.path).unwrap_or(path).to_owned();
        let (backends, kubelets) =
            (request.server.registry.backends.clone(), request.server.kubelets.clone());
        let sent = forwarded_request(request, forwarded)?;
        let answer = match destination {
            Destination::Port((address, port)) => backends.request(address, port, sent).await,
            Destination::Kubelet(node) => match kubelets.request(&node, sent).await {
                Err(KubeletError::Refused { code: 401, message }) => {
                    return Err(Status::failure(401, "Unauthorized", message));
                }
                answer => answer.map_err(|error| error.to_string()),
            },
        };
        let response =
            answer.map_err(|error| unavailable(format!("error trying to reach service: {error}")))?;
        let mut response = html_links::rewrite(response, &prefix);
        response.extensions_mut().insert(Unchanged);
        Ok(response)
    })
}

enum Destination {
    Port((IpAddr, u16)),
    /// The kubelet of the node with this name.
    Kubelet(String),
}

/// The parts of a name such as `web`, `web:80` or `https:web:80`. The scheme has no effect.
struct Target<'a> {
    name: &'a str,
    /// Number or name; empty if the request does not contain it.
    port: &'a str,
}

impl Target<'_> {
    fn parse(id: &str) -> Option<Target<'_>> {
        let (scheme, name, port) = match id.split(':').collect::<Vec<_>>()[..] {
            [name] => ("", name, ""),
            [name, port] => ("", name, port),
            [scheme, name, port] => (scheme, name, port),
            _ => return None,
        };
        (!name.is_empty() && matches!(scheme, "" | "http" | "https")).then_some(Target { name, port })
    }
}

/// Returns the requested port of a node. The default is that of its kubelet.
async fn node_port(request: &ResourceRequest) -> Result<Destination, Status> {
    let id = &request.info.name;
    let invalid = || Status::bad_request(format!("invalid node request {id:?}"));
    let Target { name, port } = Target::parse(id).ok_or_else(invalid)?;
    let node = request.registry().get(&nodes::KIND, "", name, -1).await?.object();
    let of_kubelet = node.i64_at(&["status", "daemonEndpoints", "kubeletEndpoint", "Port"]);
    if port.is_empty() || of_kubelet.is_some_and(|own| own.to_string() == port) {
        return Ok(Destination::Kubelet(name.to_owned()));
    }
    let addresses = list(status_of(&node), "addresses");
    let internal = addresses.iter().find(|address| text(address, "type") == "InternalIP");
    let address = internal.and_then(|address| text(address, "address").parse().ok());
    let address = address.ok_or_else(|| Status::bad_request("address not allowed"))?;
    Ok(Destination::Port((address, port.parse().map_err(|_| invalid())?)))
}

/// Returns the requested port of a pod. The default is the first port that its containers declare, or 80.
async fn pod_port(request: &ResourceRequest) -> Result<(IpAddr, u16), Status> {
    let id = &request.info.name;
    let invalid = || Status::bad_request(format!("invalid pod request {id:?}"));
    let Target { name, port } = Target::parse(id).ok_or_else(invalid)?;
    let pod = request.registry().get(&pods::KIND, &request.info.namespace, name, -1).await?.object();
    let address = pod.str_at(&["status", "podIP"]).and_then(|address| address.parse().ok());
    let address = address.ok_or_else(|| Status::bad_request("address not allowed"))?;
    if !port.is_empty() {
        let number = port.parse().map_err(|_| {
            unavailable(format!("error trying to reach service: dial tcp: lookup tcp/{port}: unknown port"))
        })?;
        return Ok((address, number));
    }
    let containers = list(spec_of(&pod), "containers");
    let declared = containers.iter().find_map(|container| list(container, "ports").first());
    let number = declared.and_then(|port| u16::try_from(port["containerPort"].as_i64()?).ok());
    Ok((address, number.unwrap_or(80)))
}

/// Returns the port of a random ready pod of a service.
async fn service_port(request: &ResourceRequest) -> Result<(IpAddr, u16), Status> {
    let (id, namespace) = (&request.info.name, &request.info.namespace);
    let invalid = || Status::bad_request(format!("invalid service request {id:?}"));
    let Target { name, port } = Target::parse(id).ok_or_else(invalid)?;
    let registry = request.registry();
    let mut port_name = port.to_owned();
    if let Ok(number) = port.parse::<i64>() {
        let service = registry.get(&services::KIND, namespace, name, -1).await?.object();
        let ports = list(spec_of(&service), "ports");
        let found = ports.iter().find(|own| own["port"].as_i64() == Some(number));
        let missing = || unavailable(format!("no service port {number} found for service {name:?}"));
        text(found.ok_or_else(missing)?, "name").clone_into(&mut port_name);
    }
    let endpoints = registry.get(&endpoints::KIND, namespace, name, -1).await?.object();
    let subsets = items_of(endpoints.rest.get("subsets"));
    if subsets.is_empty() {
        return Err(unavailable(format!("no endpoints available for service {name:?}")));
    }
    let mut ready = ready_endpoints(subsets, &port_name);
    while !ready.is_empty() {
        let picked = registry.component.random(|rng| index_below(rng, ready.len()));
        let (endpoint, port) = ready.swap_remove(picked);
        if let Some(address) = address_of_pod(request, endpoint).await {
            return Ok((address, port));
        }
    }
    Err(unavailable(format!("no endpoints available for service {id:?}")))
}

/// Returns the ready endpoints, each with its port of that name.
fn ready_endpoints<'a>(subsets: &'a [Value], port_name: &str) -> Vec<(&'a Value, u16)> {
    let mut found = Vec::new();
    for subset in subsets {
        let port = list(subset, "ports").iter().find(|port| text(port, "name") == port_name);
        let Some(port) = port.and_then(|port| u16::try_from(port["port"].as_i64()?).ok()) else { continue };
        found.extend(list(subset, "addresses").iter().map(|endpoint| (endpoint, port)));
    }
    found
}

/// Returns the address of an endpoint only if it belongs to a pod in the namespace. Without this check, users who can
/// write Endpoints could reach any address through the API server.
async fn address_of_pod(request: &ResourceRequest, endpoint: &Value) -> Option<IpAddr> {
    let (namespace, reference) = (&request.info.namespace, endpoint.get("targetRef")?);
    if text(reference, "namespace") != namespace {
        return None;
    }
    let pod =
        request.registry().get(&pods::KIND, namespace, text(reference, "name"), -1).await.ok()?.object();
    let address = text(endpoint, "ip");
    let is_own = pod.str_at(&["status", "podIP"]) == Some(address);
    address.parse().ok().filter(|_| is_own)
}

/// Redirects `.../proxy` to `.../proxy/`, so that a browser resolves the page's relative links.
fn redirect_to_root(request: &ResourceRequest) -> Response {
    let query = request.http.uri().query().map(|query| format!("?{query}")).unwrap_or_default();
    let mut response = respond::full_response(StatusCode::MOVED_PERMANENTLY, "text/plain", "".into());
    if let Ok(target) = HeaderValue::from_str(&format!("{}/{query}", request.http.uri().path())) {
        response.headers_mut().insert(LOCATION, target);
    }
    response
}

fn forwarded_request(request: ResourceRequest, forwarded: ForwardedRequest) -> Result<Request, Status> {
    let ForwardedRequest { method, path } = forwarded;
    let query = request.http.uri().query().map(|query| format!("?{query}")).unwrap_or_default();
    let path = if path.is_empty() { "/".to_owned() } else { utf8_percent_encode(&path, ENCODED).to_string() };
    let sent = http::Request::builder()
        .method(method)
        .uri(format!("{path}{query}"))
        .body(request.http.body().clone());
    let mut sent = sent.map_err(|error| Status::bad_request(error.to_string()))?;
    let is_kept = |name: &http::HeaderName| {
        !DROPPED_HEADERS.contains(name) && !name.as_str().starts_with("impersonate-")
    };
    let headers = request.http.headers().iter().filter(|(name, _)| is_kept(name));
    sent.headers_mut().extend(headers.map(|(name, value)| (name.clone(), value.clone())));
    Ok(sent)
}

fn unavailable(message: String) -> Status {
    Status::failure(503, "ServiceUnavailable", message)
}
