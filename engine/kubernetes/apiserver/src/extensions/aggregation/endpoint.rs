//! Resolves an APIService to a port of a pod. Errors have upstream's text.
//! Counterparts: `kube-aggregator/pkg/controllers/status/remote`, `k8s.io/apiserver/pkg/util/proxy`.

use std::net::IpAddr;

use labkit_api::Object;
use labkit_api::json::items_of;
use labkit_kinds::groups::core::services;
use labkit_kinds::groups::discovery::endpoint_slices;
use serde_json::Value;

use super::ServiceReference;
use crate::registry::Registry;

const SERVICE_NAME: &str = "kubernetes.io/service-name";

/// The endpoint that requests are sent to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Endpoint {
    /// Host and port of the service, for messages.
    pub authority: String,
    /// Address and port of the pod; `None` if no pod backs the service.
    pub pod: Option<(IpAddr, u16)>,
}

/// Why an APIService is unavailable: reason and message of its condition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Unavailable {
    pub reason: &'static str,
    pub message: String,
    /// Host and port of the service; empty if they are unknown.
    pub authority: String,
}

pub(crate) async fn find(registry: &Registry, reference: &ServiceReference) -> Result<Endpoint, Unavailable> {
    let ServiceReference { namespace, name, port } = reference;
    let key = format!("{namespace}/{name}");
    let Some(service) = registry.synced_cache(&services::KIND).await.get(&key) else {
        let message = format!("service/{name} in {namespace:?} is not present");
        return Err(Unavailable { reason: "ServiceNotFound", message, authority: String::new() });
    };
    let service = service.object();
    let kind = service.str_at(&["spec", "type"]).unwrap_or("ClusterIP");
    let named =
        items_of(service.at(&["spec", "ports"])).iter().find(|own| own["port"].as_i64() == Some(*port));
    let host = match kind {
        "ExternalName" => service.str_at(&["spec", "externalName"]),
        _ => service.str_at(&["spec", "clusterIP"]),
    };
    let authority = format!("{}:{port}", host.unwrap_or_default());
    let Some(named) = named else {
        if kind != "ClusterIP" {
            return Ok(Endpoint { authority, pod: None });
        }
        let message = format!("service/{name} in {namespace:?} is not listening on port {port}");
        return Err(Unavailable { reason: "ServicePortError", message, authority });
    };
    let port_name = named["name"].as_str().unwrap_or_default();
    let slices = registry.synced_cache(&endpoint_slices::KIND).await.snapshot(&format!("{namespace}/")).0;
    let mut own = slices
        .iter()
        .map(|entry| entry.object())
        .filter(|slice| slice.metadata.labels.get(SERVICE_NAME).is_some_and(|owner| owner == name))
        .peekable();
    if own.peek().is_none() && kind == "ClusterIP" {
        let message = format!("cannot find endpointslices for service/{name} in {namespace:?}");
        return Err(Unavailable { reason: "EndpointsNotFound", message, authority });
    }
    let pod = own.find_map(|slice| ready(&slice, port_name));
    if pod.is_none() && kind == "ClusterIP" {
        let message = format!(
            "endpointslices for service/{name} in {namespace:?} have no addresses with port name {port_name:?}"
        );
        return Err(Unavailable { reason: "MissingEndpoints", message, authority });
    }
    Ok(Endpoint { authority, pod })
}

/// Whether a port is that of an API server of this cluster: an endpoint of the service `default/kubernetes`.
pub(super) async fn is_api_server(registry: &Registry, (address, port): (IpAddr, u16)) -> bool {
    let Some(slice) = registry.synced_cache(&endpoint_slices::KIND).await.get("default/kubernetes") else {
        return false;
    };
    let (slice, address) = (slice.object(), address.to_string());
    let list = |name: &str| items_of(slice.rest.get(name)).iter();
    list("ports").any(|own| own["port"] == port)
        && list("endpoints").any(|own| own["addresses"][0] == *address)
}

/// Returns the first ready endpoint of a slice, with the port of that name.
fn ready(slice: &Object, port_name: &str) -> Option<(IpAddr, u16)> {
    let list = |name: &str| items_of(slice.rest.get(name)).iter();
    let port = list("ports").find(|port| port["name"].as_str().unwrap_or_default() == port_name)?;
    let port = u16::try_from(port["port"].as_i64()?).ok()?;
    let is_ready = |endpoint: &&Value| endpoint["conditions"]["ready"] != Value::Bool(false);
    list("endpoints")
        .filter(is_ready)
        .find_map(|endpoint| endpoint["addresses"][0].as_str()?.parse().ok())
        .map(|address| (address, port))
}
