//! Links Ingresses to their Services, and Services to the workloads whose pods they select.

use labkit_api::LabelSelector;

use super::inventory::Inventory;
use super::object::{BackendPort, Body, IngressBackend, IngressSpec, Object, ServiceSpec};
use super::{Breakage, Draft, RelationKind};
use crate::pod::Pod;

pub(super) fn link(inventory: &Inventory<'_>, draft: &mut Draft) {
    let workloads = inventory.workloads();
    for (service, spec) in inventory.services() {
        link_service(service, spec, &workloads, inventory, draft);
    }
    for (ingress, spec) in inventory.ingresses() {
        link_ingress(ingress, spec, inventory, draft);
    }
}

fn link_ingress(ingress: &Object, spec: &IngressSpec, inventory: &Inventory<'_>, draft: &mut Draft) {
    for (address, backend) in backends_of(spec) {
        let Some(backend) = &backend.service else { continue };
        let problem = match inventory.find(ingress.namespace(), "Service", &backend.name) {
            Some(Object { body: Body::Service(service), .. }) => missing_service_port(service, &backend.port),
            _ => Some(Breakage::NotFound),
        };
        let service = draft.require(ingress.namespace(), "Service", &backend.name);
        draft.relate(ingress.id(), RelationKind::Routes, service, problem).insert(address);
    }
}

/// Returns the host and the path of each rule, with its backend.
fn backends_of(ingress: &IngressSpec) -> Vec<(String, &IngressBackend)> {
    let mut backends = vec![("*".to_owned(), &ingress.default_backend)];
    for rule in &ingress.rules {
        for path in &rule.http.paths {
            let address = format!("{}{}", rule.host, path.path.as_deref().unwrap_or("/"));
            backends.push((address, &path.backend));
        }
    }
    backends
}

fn missing_service_port(service: &ServiceSpec, wanted: &BackendPort) -> Option<Breakage> {
    if service.is_external_name() {
        return None;
    }
    if wanted.name.is_empty() {
        let exists = service.ports.iter().any(|port| port.port == wanted.number);
        (!exists).then(|| Breakage::NoPort { port: wanted.number.to_string() })
    } else {
        let exists = service.ports.iter().any(|port| port.name == wanted.name);
        (!exists).then(|| Breakage::NoPort { port: wanted.name.clone() })
    }
}

/// Links a Service to each workload whose pods or template it selects, or else to a card for the missing pods.
fn link_service(
    service: &Object,
    spec: &ServiceSpec,
    workloads: &[&Object],
    inventory: &Inventory<'_>,
    draft: &mut Draft,
) {
    if spec.selector.is_empty() || spec.is_external_name() {
        return;
    }
    let selector = LabelSelector::from_labels(&spec.selector);
    let selects = |pod: &Pod| pod.is_active() && selector.matches(&pod.metadata.labels);
    let mut selected = Vec::new();
    for workload in workloads.iter().filter(|workload| workload.namespace() == service.namespace()) {
        let pods: Vec<&Pod> =
            inventory.pods_of(workload).iter().copied().filter(|pod| selects(pod)).collect();
        if !pods.is_empty() || workload.template().is_some_and(selects) {
            selected.push((workload.id(), pods));
        }
    }
    if selected.is_empty() {
        selected.push((draft.require(service.namespace(), "Pod", &selector.to_string()), Vec::new()));
    }
    // A workload that is scaled to zero breaks nothing while another one has pods.
    if selected.iter().any(|(_, pods)| !pods.is_empty()) {
        selected.retain(|(_, pods)| !pods.is_empty());
    }
    for (workload, pods) in selected {
        let problem = missing_endpoints(spec, &pods);
        let names = draft.relate(service.id(), RelationKind::Selects, workload, problem);
        names.extend(pods.iter().map(|pod| pod.metadata.name.clone()));
    }
}

/// Returns why a Service has no endpoints among these pods. A container can listen on a port that it does not
/// declare, so only a named port is known to be missing.
fn missing_endpoints(service: &ServiceSpec, pods: &[&Pod]) -> Option<Breakage> {
    if pods.is_empty() {
        return Some(Breakage::NoPod);
    }
    let declared: Vec<&str> =
        pods.iter().flat_map(|pod| pod.ports()).map(|port| port.name.as_str()).collect();
    let mut targets = service.ports.iter().filter_map(|port| port.target_port.as_str());
    if let Some(port) = targets.find(|name| !declared.contains(name)) {
        return Some(Breakage::NoPort { port: port.to_owned() });
    }
    let is_served = service.publish_not_ready_addresses || pods.iter().any(|pod| pod.is_ready());
    (!is_served).then_some(Breakage::NoReadyPod)
}
