//! The controller that checks whether aggregated API servers are available: their service exists, has endpoints, and
//! answers a discovery request.
//! Counterpart: `kube-aggregator/pkg/controllers/status/remote/remote_available_controller.go`.
//!
//! Like upstream, every server runs this controller; compare-and-swap resolves conflicts.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use labkit_api::{Object, Time, UserInfo};
use labkit_client::{Body, Response};
use labkit_kinds::conditions::{self, Condition};
use labkit_kinds::groups::apiextensions::custom_resource_definitions;
use labkit_kinds::groups::apiregistration::api_services::{AVAILABLE, KIND};
use labkit_kinds::groups::core::services;
use labkit_kinds::groups::discovery::endpoint_slices;
use serde_json::Value;
use tokio::time::Instant;

use super::connection::{self, Trust};
use super::endpoint::{self, Endpoint, Unavailable};
use super::{ServiceReference, registration};
use crate::extensions::Extensions;
use crate::registry::{Registry, status};

/// Interval between checks of an available server.
const RESYNC: Duration = Duration::from_secs(30);

/// Initial interval between checks of an unavailable server. It doubles up to `RESYNC`.
const RETRY: Duration = Duration::from_secs(5);

/// Timeout of a discovery request.
const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(5);

/// Result of the last check.
struct LastCheck {
    endpoint: Endpoint,
    trust: Trust,
    found: Result<(), Unavailable>,
    /// Interval until the next check.
    interval: Duration,
    due: Instant,
}

/// Checks all APIServices. Never returns.
pub(crate) async fn run(extensions: Arc<Extensions>) {
    let registry = &extensions.registry;
    let own = registry.synced_cache(&KIND).await;
    let definitions = registry.start_cache(&custom_resource_definitions::KIND);
    let (services, slices) = (registry.cache(&services::KIND), registry.cache(&endpoint_slices::KIND));
    let mut known: BTreeMap<String, LastCheck> = BTreeMap::new();
    loop {
        let moved = [own.changed(), definitions.changed(), services.changed(), slices.changed()];
        registration::sync_after_change(&extensions).await;
        let entries = own.snapshot("").0;
        known.retain(|name, _| entries.iter().any(|entry| entry.object().metadata.name == *name));
        for entry in entries {
            let object = entry.object();
            if let Some(service) = ServiceReference::of(&object) {
                sync(&extensions, &object, &service, &mut known).await;
            }
        }
        extensions.refresh();
        let any_change = futures::future::select_all(moved.map(Box::pin));
        match known.values().map(|known| known.due).min() {
            None => drop(any_change.await),
            Some(due) => {
                let _ = tokio::time::timeout_at(due, any_change).await;
            }
        }
    }
}

/// Checks one APIService and updates its condition. If the update fails, the next pass repeats it.
async fn sync(
    extensions: &Extensions,
    api_service: &Object,
    service: &ServiceReference,
    known: &mut BTreeMap<String, LastCheck>,
) {
    let (registry, name) = (&extensions.registry, &api_service.metadata.name);
    let found = match endpoint::find(registry, service).await {
        Err(missing) => {
            known.remove(name);
            Err(missing)
        }
        Ok(endpoint) => {
            let (now, trust) = (Instant::now(), Trust::of(api_service));
            let last = known.remove(name).filter(|last| last.endpoint == endpoint && last.trust == trust);
            let last = match last {
                Some(last) if last.due > now => last,
                last => {
                    let found = check(extensions, api_service, &endpoint, &trust).await;
                    let interval = match (&found, last) {
                        (Ok(()), _) => RESYNC,
                        (Err(_), Some(last)) if last.found.is_err() => (last.interval * 2).min(RESYNC),
                        (Err(_), _) => RETRY,
                    };
                    LastCheck { endpoint, trust, found, interval, due: Instant::now() + interval }
                }
            };
            let found = last.found.clone();
            known.insert(name.clone(), last);
            found
        }
    };
    let (reason, message) = match &found {
        Ok(()) => ("Passed", "all checks passed"),
        Err(missing) => (missing.reason, missing.message.as_str()),
    };
    let condition = Condition { name: AVAILABLE, is_true: found.is_ok(), reason, message };
    let now = Time(registry.world.clock().now());
    let wanted = |live: &Object| {
        let mut live = live.clone();
        conditions::set(&mut live, condition, now);
        live
    };
    if wanted(api_service).rest.get("status") != api_service.rest.get("status") {
        // Another server may have written the same status.
        let _ = status::write(registry, &KIND, name, wanted).await;
    }
}

async fn check(
    extensions: &Extensions,
    api_service: &Object,
    endpoint: &Endpoint,
    trust: &Trust,
) -> Result<(), Unavailable> {
    let text = |name: &str| api_service.str_at(&["spec", name]).unwrap_or_default();
    let path = format!("/apis/{}/{}", text("group"), text("version"));
    let url = format!("https://{}{path}", endpoint.authority);
    let failed = |why: String| Unavailable {
        reason: "FailedDiscoveryCheck",
        message: format!("failing or missing response from {url}: {why}"),
        authority: endpoint.authority.clone(),
    };
    let unreachable = |why: &str| failed(format!("Get {url:?}: {why}"));
    let Some(pod) = endpoint.pod else {
        return Err(unreachable(&format!("dial tcp {}: connect: connection refused", endpoint.authority)));
    };
    let Extensions { registry, aggregation, .. } = extensions;
    let bad_status = |code: u16| failed(format!("bad status from {url}: {code}"));
    if endpoint::is_api_server(registry, pod).await {
        // This is what `proxy` answers.
        return Err(bad_status(503));
    }
    let response = get(registry, trust, pod, &path).await.map_err(|error| unreachable(&error))?;
    if !response.status().is_success() {
        return Err(bad_status(response.status().as_u16()));
    }
    let name = &api_service.metadata.name;
    if let Some((_, resources)) = json_of(response)
        && !aggregation.has_resources(name, &resources)
    {
        let open_api = get(registry, trust, pod, &format!("/openapi/v3{path}")).await.ok().and_then(json_of);
        let open_api = open_api.filter(|(_, document)| document["openapi"].is_string());
        aggregation.store_resources(name, resources, open_api.map(|(bytes, _)| bytes));
    }
    Ok(())
}

/// Sends a request of the aggregator itself.
async fn get(registry: &Registry, trust: &Trust, pod: (IpAddr, u16), path: &str) -> Result<Response, String> {
    let request = http::Request::get(path).body(Bytes::new()).map_err(|error| error.to_string())?;
    let user = UserInfo::new("system:kube-aggregator", &["system:masters"]);
    let answer =
        tokio::time::timeout(DISCOVERY_TIMEOUT, connection::send(registry, trust, pod, &user, request));
    answer.await.map_err(|_| "context deadline exceeded (Client.Timeout exceeded while awaiting headers)")?
}

/// Returns the body of a response, if it is JSON.
fn json_of(response: Response) -> Option<(Bytes, Value)> {
    let Body::Full(bytes) = response.into_body().into_full() else { return None };
    let value = serde_json::from_slice(&bytes).ok()?;
    Some((bytes, value))
}
