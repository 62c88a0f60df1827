//! Links Ingresses to their Services, and Services to the workloads whose pods they select.

use k8s_openapi::api::core::v1::ContainerPort;
use k8s_openapi::api::networking::v1::{IngressBackend, IngressServiceBackend};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_objects::kinds::{Ingress, Pod, Service};
use labkit_objects::{OrEmpty, as_selector, containers_in};

use super::inventory::{Inventory, card_id};
use super::{Breakage, Draft, RelationKind};

pub(super) fn link(inventory: &Inventory<'_>, draft: &mut Draft) {
    for service in inventory.objects.list::<Service>("") {
        link_service(service, inventory, draft);
    }
    for ingress in inventory.objects.list::<Ingress>("") {
        link_ingress(ingress, inventory, draft);
    }
}

fn link_ingress(ingress: &Ingress, inventory: &Inventory<'_>, draft: &mut Draft) {
    let namespace = &ingress.id.namespace;
    for (address, backend) in backends_of(ingress) {
        let Some(backend) = &backend.service else { continue };
        let problem = match inventory.objects.find::<Service>(namespace, &backend.name) {
            Some(service) => missing_service_port(service, backend),
            None => Some(Breakage::NotFound),
        };
        let service = draft.require(namespace, "Service", &backend.name);
        draft.relate(card_id(ingress), RelationKind::Routes, service, problem).insert(address);
    }
}

/// Returns the host and the path of each rule, with its backend.
fn backends_of(ingress: &Ingress) -> Vec<(String, &IngressBackend)> {
    let default = ingress.spec().default_backend.as_ref();
    let mut backends = Vec::from_iter(default.map(|backend| ("*".to_owned(), backend)));
    for rule in ingress.rules() {
        for path in rule.http.iter().flat_map(|http| &http.paths) {
            let address = format!("{}{}", rule.host.or_empty(), path.path.as_deref().unwrap_or("/"));
            backends.push((address, &path.backend));
        }
    }
    backends
}

fn missing_service_port(service: &Service, backend: &IngressServiceBackend) -> Option<Breakage> {
    if service.has_type("ExternalName") {
        return None;
    }
    let wanted = backend.port.as_ref()?;
    if let Some(number) = wanted.number {
        let exists = service.ports().iter().any(|port| port.port == number);
        (!exists).then(|| Breakage::NoPort { port: number.to_string() })
    } else {
        let exists = service.ports().iter().any(|port| port.name == wanted.name);
        (!exists).then(|| Breakage::NoPort { port: wanted.name.or_empty().to_owned() })
    }
}

/// Links a Service to each workload whose pods or template it selects, or else to a card for the missing pods.
fn link_service(service: &Service, inventory: &Inventory<'_>, draft: &mut Draft) {
    if service.selector().is_empty() || service.has_type("ExternalName") {
        return;
    }
    let namespace = &service.id.namespace;
    let mut selected = Vec::new();
    for workload in inventory.workloads().filter(|workload| workload.id.namespace == *namespace) {
        let mut pods = inventory.pods_of(workload).to_vec();
        pods.retain(|pod| pod.is_active() && service.has_pod(pod));
        if !pods.is_empty() || workload.workload().pod_labels().is_some_and(|labels| service.selects(labels))
        {
            selected.push((card_id(workload), pods));
        }
    }
    if selected.is_empty() {
        selected.push((draft.require(namespace, "Pod", &as_selector(service.selector())), Vec::new()));
    }
    // A workload that is scaled to zero breaks nothing while another one has pods.
    if selected.iter().any(|(_, pods)| !pods.is_empty()) {
        selected.retain(|(_, pods)| !pods.is_empty());
    }
    for (workload, pods) in selected {
        let problem = missing_endpoints(service, &pods);
        let names = draft.relate(card_id(service), RelationKind::Selects, workload, problem);
        names.extend(pods.iter().map(|pod| pod.id.name.clone()));
    }
}

/// Returns why a Service has no endpoints among these pods. A container can listen on a port that it does not
/// declare, so only a named port is known to be missing.
fn missing_endpoints(service: &Service, pods: &[&Pod]) -> Option<Breakage> {
    if pods.is_empty() {
        return Some(Breakage::NoPod);
    }
    let containers = pods.iter().flat_map(|pod| containers_in(pod.spec()));
    let declared: Vec<&ContainerPort> =
        containers.flat_map(|(container, _)| container.ports.or_empty()).collect();
    for port in service.ports() {
        if let Some(IntOrString::String(name)) = &port.target_port
            && !declared.iter().any(|port| port.name.or_empty() == name)
        {
            return Some(Breakage::NoPort { port: name.clone() });
        }
    }
    let is_served =
        service.spec().publish_not_ready_addresses == Some(true) || pods.iter().any(|pod| pod.is_ready());
    (!is_served).then_some(Breakage::NoReadyPod)
}
