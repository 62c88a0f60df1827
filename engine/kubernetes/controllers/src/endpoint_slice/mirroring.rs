//! endpointslice-mirroring-controller: copies the Endpoints of services without a selector, which users write, to
//! EndpointSlices. Counterpart: `pkg/controller/endpointslicemirroring`.

use std::collections::BTreeMap;
use std::net::IpAddr;

use k8s_openapi::api::core::v1::{self as core, EndpointAddress, EndpointSubset, Endpoints, Service};
use k8s_openapi::api::discovery::v1::{Endpoint, EndpointConditions, EndpointPort};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::ObjectKey;
use labkit_client::{EventType, Store, WorkQueue, reference};

use super::endpoints::{Groups, ports_key, protocol};
use super::reconcile::{self, Changes, SliceTemplate};
use super::writer::SliceWriter;
use super::{MANAGED_BY, SERVICE_NAME};
use crate::context::Context;
use crate::objects::name;
use crate::owners::controller_reference;
use crate::worker::{ReconcileError, for_each_change, run_workers};

const MANAGER: &str = "endpointslicemirroring-controller.k8s.io";
const SKIP: &str = "endpointslice.kubernetes.io/skip-mirror";
/// Annotation of Endpoints that are a lock of a leader election.
const LEADER: &str = "control-plane.alpha.kubernetes.io/leader";
/// Annotations that describe the Endpoints themselves.
const OWN_ANNOTATIONS: [&str; 2] =
    ["kubectl.kubernetes.io/last-applied-configuration", "endpoints.kubernetes.io/last-change-trigger-time"];
/// Maximum number of addresses per subset. Counterpart: `--mirroring-max-endpoints-per-subset`.
const ADDRESSES_MAX: usize = 1000;

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("endpoint-slice-mirroring-controller");
    let informers = context.informers.clone();
    let (endpoints, services, slices) =
        (informers.endpoints(), informers.services(), informers.endpoint_slices());
    let controller = Mirroring {
        endpoints: endpoints.store(),
        services: services.store(),
        slices: SliceWriter::new(&context, MANAGER),
        queue: context.queue("endpoint_slice_mirroring"),
        context,
    };
    let queue = &controller.queue;
    let endpoints_changes =
        for_each_change(endpoints.subscribe(), |change| queue.add(change.key, change.cause));
    let service_changes = for_each_change(services.subscribe(), |change| queue.add(change.key, change.cause));
    let slice_changes = for_each_change(slices.subscribe(), |change| {
        if let Some(service) = controller.slices.service_of(&change) {
            queue.add(service, change.cause);
        }
    });
    let reconciles = async {
        endpoints.synced().await;
        services.synced().await;
        slices.synced().await;
        run_workers(queue, 5, |key| controller.reconcile(key)).await
    };
    futures::join!(endpoints_changes, service_changes, slice_changes, reconciles);
}

struct Mirroring {
    context: Context,
    endpoints: Store<Endpoints>,
    services: Store<Service>,
    slices: SliceWriter,
    queue: WorkQueue<ObjectKey>,
}

/// The endpoints to mirror, by the type of their addresses.
#[derive(Debug, Default)]
struct Mirrored {
    v4: Groups,
    v6: Groups,
    invalid: usize,
    surplus: usize,
}

impl Mirroring {
    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let existing = self.slices.slices_of(&key)?;
        let has_selector =
            |service: &Service| service.spec.as_ref().is_some_and(|spec| spec.selector.is_some());
        let is_mirrored = self.services.get(&key).is_some_and(|service| !has_selector(&service));
        let endpoints = self.endpoints.get(&key).filter(|endpoints| is_mirrored && may_mirror(endpoints));
        let Some(endpoints) = endpoints else {
            return self.slices.write(Changes { delete: existing, ..Changes::default() }).await;
        };
        let mirrored = mirrored(endpoints.subsets.as_deref().unwrap_or_default());
        self.report_skipped(&endpoints, &mirrored);
        let (v6, v4): (Vec<_>, Vec<_>) = existing.into_iter().partition(|slice| slice.address_type == "IPv6");
        let has_placeholder = mirrored.v6.is_empty();
        let template = |address_type, has_placeholder| SliceTemplate {
            metadata: metadata(&endpoints),
            address_type,
            has_placeholder,
        };
        self.slices.write(reconcile::changes(&template("IPv4", has_placeholder), mirrored.v4, &v4)).await?;
        self.slices.write(reconcile::changes(&template("IPv6", false), mirrored.v6, &v6)).await
    }

    fn report_skipped(&self, endpoints: &Endpoints, mirrored: &Mirrored) {
        let warn = |reason, message| {
            self.context.event(reference(endpoints), EventType::Warning, reason, message);
        };
        let Mirrored { invalid, surplus, .. } = mirrored;
        if *invalid > 0 {
            let message = format!("Skipped {invalid} invalid IP addresses when mirroring to EndpointSlices");
            warn("InvalidIPAddress", message);
        }
        if *surplus > 0 {
            let message = format!(
                "A max of {ADDRESSES_MAX} addresses can be mirrored to EndpointSlices per Endpoints subset. {} addresses \
                 were skipped",
                surplus + invalid
            );
            warn("TooManyAddressesToMirror", message);
        }
    }
}

fn may_mirror(endpoints: &Endpoints) -> bool {
    let ObjectMeta { labels, annotations, .. } = &endpoints.metadata;
    let skips = labels.as_ref().and_then(|labels| labels.get(SKIP)).is_some_and(|skips| skips == "true");
    !skips && !annotations.as_ref().is_some_and(|annotations| annotations.contains_key(LEADER))
}

fn mirrored(subsets: &[EndpointSubset]) -> Mirrored {
    let mut mirrored = Mirrored::default();
    for subset in subsets {
        let ports: Vec<EndpointPort> = subset.ports.iter().flatten().map(port).collect();
        let ready = subset.addresses.iter().flatten().map(|address| (address, true));
        let addresses =
            ready.chain(subset.not_ready_addresses.iter().flatten().map(|address| (address, false)));
        let mut added = 0;
        for (address, is_ready) in addresses {
            let Ok(ip) = address.ip.parse::<IpAddr>() else {
                mirrored.invalid += 1;
                continue;
            };
            if added == ADDRESSES_MAX {
                mirrored.surplus += 1;
                continue;
            }
            added += 1;
            let groups = if ip.is_ipv4() { &mut mirrored.v4 } else { &mut mirrored.v6 };
            let group = groups.entry(ports_key(&ports)).or_insert_with(|| (ports.clone(), Vec::new()));
            group.1.push(endpoint(address, is_ready));
        }
    }
    mirrored
}

fn port(port: &core::EndpointPort) -> EndpointPort {
    EndpointPort {
        name: Some(port.name.clone().unwrap_or_default()),
        port: Some(port.port),
        protocol: Some(protocol(&port.protocol).to_owned()),
        app_protocol: port.app_protocol.clone(),
    }
}

fn endpoint(address: &EndpointAddress, is_ready: bool) -> Endpoint {
    Endpoint {
        addresses: vec![address.ip.clone()],
        conditions: Some(EndpointConditions { ready: Some(is_ready), ..Default::default() }),
        hostname: address.hostname.clone(),
        node_name: address.node_name.clone(),
        target_ref: address.target_ref.clone(),
        ..Default::default()
    }
}

/// Returns the metadata of the slices: the labels and annotations of the Endpoints, which own them.
fn metadata(endpoints: &Endpoints) -> ObjectMeta {
    let mut labels = endpoints.metadata.labels.clone().unwrap_or_default();
    labels.insert(SERVICE_NAME.to_owned(), name(endpoints).to_owned());
    labels.insert(MANAGED_BY.to_owned(), MANAGER.to_owned());
    let mut annotations: BTreeMap<String, String> =
        endpoints.metadata.annotations.clone().unwrap_or_default();
    annotations.retain(|name, _| !OWN_ANNOTATIONS.contains(&name.as_str()));
    ObjectMeta {
        generate_name: Some(format!("{}-", name(endpoints))),
        namespace: endpoints.metadata.namespace.clone(),
        labels: Some(labels),
        annotations: Some(annotations).filter(|annotations| !annotations.is_empty()),
        owner_references: Some(vec![controller_reference(endpoints)]),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn addresses_are_grouped_by_ports_and_type() {
        let subset = json!({
            "addresses": [{"ip": "192.0.2.1", "hostname": "db"}, {"ip": "2001:db8::1"}],
            "notReadyAddresses": [{"ip": "192.0.2.2"}, {"ip": "nowhere"}], "ports": [{"port": 5432}],
        });
        let mirrored = mirrored(&[serde_json::from_value(subset).unwrap()]);
        let endpoints = |groups: &Groups| groups.values().next().unwrap().1.clone();
        let ready = |endpoint: &Endpoint| endpoint.conditions.as_ref().unwrap().ready.unwrap();
        assert_eq!(endpoints(&mirrored.v4).iter().map(ready).collect::<Vec<_>>(), [true, false]);
        assert_eq!(endpoints(&mirrored.v6)[0].addresses, ["2001:db8::1"]);
        assert_eq!((mirrored.invalid, mirrored.surplus), (1, 0));
    }
}
