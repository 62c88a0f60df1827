//! Sends a request to a webhook behind a service of the cluster. Counterpart: `ResolveCluster` of
//! `k8s.io/apiserver/pkg/util/proxy`.

use std::net::IpAddr;

use labkit_client::Request;
use labkit_kinds::groups::core::services;
use labkit_kinds::validation::client_config::ServiceReference;

use super::{WebhookResponse, certificates};
use crate::extensions::aggregation::endpoint;
use crate::registry::Registry;

/// Returns the service with this address and port, if `host` is the cluster IP of one.
pub(super) async fn with_cluster_ip(registry: &Registry, host: &str, port: u16) -> Option<ServiceReference> {
    let address: IpAddr = host.parse().ok().filter(|address: &IpAddr| !address.is_loopback())?;
    let services = registry.synced_cache(&services::KIND).await.snapshot("").0;
    let found = services.iter().map(|entry| entry.object()).find(|service| {
        let own = service.str_at(&["spec", "clusterIP"]).and_then(|own| own.parse::<IpAddr>().ok());
        own == Some(address)
    })?;
    let (namespace, name) = (found.metadata.namespace.clone(), found.metadata.name.clone());
    Some(ServiceReference { namespace, name, path: None, port: Some(port) })
}

/// Sends the request to the service's first ready pod, if it has a valid certificate for `host`. Errors have Go's text.
pub(super) async fn send(
    registry: &Registry,
    service: &ServiceReference,
    host: &str,
    ca_bundle: &[u8],
    request: Request,
) -> Result<WebhookResponse, String> {
    let ServiceReference { namespace, name, .. } = service;
    let reference = crate::extensions::aggregation::ServiceReference {
        namespace: namespace.clone(),
        name: name.clone(),
        port: service.port().into(),
    };
    let found = endpoint::find(registry, &reference).await.map_err(|error| match error.reason {
        "ServiceNotFound" => format!("service {name:?} not found"),
        "ServicePortError" => format!("no service port {} found for service {name:?}", service.port()),
        // kube-proxy refuses connections to a service without endpoints.
        _ => format!("dial tcp {}: connect: connection refused", error.authority),
    })?;
    let (address, port) =
        found.pod.ok_or_else(|| format!("dial tcp {}: connect: no route to host", found.authority))?;
    let backends = &registry.backends;
    // Upstream connects to the address of the service, so errors name that address and not the pod's.
    let of_service = |error: String| error.replace(&format!("{address}:{port}"), &found.authority);
    let presented = backends.certificates(address, port).await.map_err(of_service)?;
    let now = registry.world.clock().now();
    certificates::verify(&certificates::parse(&presented), ca_bundle, host, now)?;
    WebhookResponse::of(backends.request(address, port, request).await.map_err(of_service)?)
}
