//! Links Ingresses to their Services, and Services to the workloads whose pods they select.

use labkit_api::LabelSelector;
use labkit_api::json::Json;
use serde_json::Value;

use super::inventory::{Inventory, containers_of, is_active, template_of};
use super::{Breakage, Draft, RelationKind, id_of};
use crate::picture::is_ready;

pub(super) fn link(inventory: &Inventory<'_>, draft: &mut Draft) {
    let workloads = inventory.workloads();
    for service in inventory.list("Service") {
        link_service(service, &workloads, inventory, draft);
    }
    for ingress in inventory.list("Ingress") {
        for (path, backend) in backends_of(ingress) {
            let Some(name) = backend["name"].as_str() else { continue };
            let problem = match inventory.find(ingress.namespace(), "Service", name) {
                Some(service) => missing_service_port(service, &backend["port"]),
                None => Some(Breakage::NotFound),
            };
            let service = draft.require(ingress.namespace(), "Service", name);
            draft.relate(id_of(ingress), RelationKind::Routes, service, problem).insert(path);
        }
    }
}

/// Returns the host and the path of each rule, with its reference to a Service.
fn backends_of(ingress: &Value) -> Vec<(String, &Value)> {
    let mut backends = vec![("*".to_owned(), &ingress["spec"]["defaultBackend"]["service"])];
    for rule in ingress["spec"]["rules"].items() {
        for path in rule["http"]["paths"].items() {
            let address = format!("{}{}", rule["host"].text(), path["path"].as_str().unwrap_or("/"));
            backends.push((address, &path["backend"]["service"]));
        }
    }
    backends
}

fn missing_service_port(service: &Value, wanted: &Value) -> Option<Breakage> {
    if service["spec"]["type"] == "ExternalName" {
        return None;
    }
    let mut ports = service["spec"]["ports"].items().iter();
    let (exists, port) = match wanted["name"].text() {
        "" => (ports.any(|port| port["port"] == wanted["number"]), wanted["number"].to_string()),
        name => (ports.any(|port| port["name"] == name), name.to_owned()),
    };
    (!exists).then_some(Breakage::NoPort { port })
}

fn link_service(service: &Value, workloads: &[&Value], inventory: &Inventory<'_>, draft: &mut Draft) {
    let labels = service["spec"]["selector"].string_map();
    if labels.is_empty() || service["spec"]["type"] == "ExternalName" {
        return;
    }
    let selector = LabelSelector::from_labels(&labels);
    let selects = |pod: &Value| is_active(pod) && selector.matches(&pod["metadata"]["labels"].string_map());
    let mut selected = Vec::new();
    for workload in workloads.iter().filter(|workload| workload.namespace() == service.namespace()) {
        let pods = Vec::from_iter(inventory.pods_of(workload).iter().copied().filter(|pod| selects(pod)));
        if !pods.is_empty() || selects(template_of(workload)) {
            selected.push((id_of(workload), pods));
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
        let names =
            draft.relate(id_of(service), RelationKind::Selects, workload, missing_endpoints(service, &pods));
        names.extend(pods.iter().map(|pod| pod.name().to_owned()));
    }
}

/// A container can listen on a port that it does not declare, so only a named port is known to be missing.
fn missing_endpoints(service: &Value, pods: &[&Value]) -> Option<Breakage> {
    if pods.is_empty() {
        return Some(Breakage::NoPod);
    }
    let containers = pods.iter().flat_map(|pod| containers_of(pod));
    let ports = containers.flat_map(|container| container["ports"].items());
    let declared = Vec::from_iter(ports.map(|port| port["name"].text()));
    let mut targets = service["spec"]["ports"].items().iter().filter_map(|port| port["targetPort"].as_str());
    if let Some(port) = targets.find(|name| !declared.contains(name)) {
        return Some(Breakage::NoPort { port: port.to_owned() });
    }
    let is_served =
        service["spec"]["publishNotReadyAddresses"] == true || pods.iter().any(|pod| is_ready(pod));
    (!is_served).then_some(Breakage::NoReadyPod)
}
