//! The facts that the graph shows of an object. They are close to the columns of `kubectl get -o wide`.

use std::collections::BTreeMap;

use labkit_api::LabelSelector;
use labkit_api::json::Json;
use serde_json::Value;

use super::inventory::Inventory;
use super::object::{Body, Controller, Object, ServicePort};
use super::{Card, CardPod, containers};
use crate::picture::status_label;
use crate::pod::Pod;

/// Further pods of a workload are only counted.
const PODS_MAX: usize = 30;

/// The name of a field, and its value.
type Field = (&'static str, String);

pub(super) fn describe(object: &Object, inventory: &Inventory<'_>) -> Card {
    let mut pods = inventory.pods_of(object).to_vec();
    let pod_count = pods.len();
    if pod_count > PODS_MAX {
        // The pods that are not ready matter most.
        pods.sort_by_key(|pod| pod.is_ready());
        pods.truncate(PODS_MAX);
        pods.sort_by(|one, other| one.metadata.name.cmp(&other.metadata.name));
    }
    Card {
        summary: summary(object),
        fields: fields(object).into_iter().filter(|(_, value)| !value.is_empty()).collect(),
        pods: pods.into_iter().map(|pod| describe_pod(pod, object)).collect(),
        pod_count,
        contents: containers::describe(object, inventory.pods_of(object)),
        ..Card::new(object.namespace(), &object.kind, object.name())
    }
}

fn describe_pod(pod: &Pod, workload: &Object) -> CardPod {
    let owner = match pod.metadata.controller() {
        Some(owner) if workload.kind != "Pod" && owner.kind != workload.kind => {
            Some(format!("{} {}", owner.kind, owner.name))
        }
        _ => None,
    };
    CardPod {
        name: pod.metadata.name.clone(),
        status: status_label(pod),
        node: pod.spec.node_name.clone(),
        owner,
    }
}

fn summary(object: &Object) -> String {
    match &object.body {
        Body::Controller(controller) => progress(&object.kind, controller),
        Body::Service(service) => joined(service.ports.iter().map(port_mapping)),
        Body::Claim(claim) => claim.status.phase.clone(),
        _ => String::new(),
    }
}

/// Returns the actual and the desired number of pods, such as `1/2`.
fn progress(kind: &str, controller: &Controller) -> String {
    let Controller { spec, status } = controller;
    let ratio = |actual: i64, desired: Option<i64>| format!("{actual}/{}", desired.unwrap_or(1));
    match kind {
        "CronJob" => String::new(),
        "DaemonSet" => ratio(status.number_ready, status.desired_number_scheduled),
        "Job" => ratio(status.succeeded, spec.completions),
        _ => ratio(status.ready_replicas, spec.replicas),
    }
}

fn fields(object: &Object) -> Vec<Field> {
    match &object.body {
        Body::Ingress(ingress) => vec![
            ("host", joined(ingress.rules.iter().map(|rule| rule.host.clone()))),
            ("ingressClassName", ingress.ingress_class_name.clone()),
        ],
        Body::Service(service) => vec![
            ("selector", format_labels(&service.selector)),
            ("type", service.service_type.clone()),
            ("clusterIP", service.cluster_ip.clone()),
            ("externalName", service.external_name.clone()),
        ],
        Body::Data(data) => vec![("keys", joined(data.keys().map(str::to_owned)))],
        Body::Claim(claim) => vec![
            ("storage", claim.spec.resources.requests.get("storage").map_or_else(String::new, format_scalar)),
            ("storageClassName", claim.spec.storage_class_name.clone()),
            ("volumeName", claim.spec.volume_name.clone()),
        ],
        Body::Pod(pod) => template_fields(pod),
        Body::Controller(controller) => {
            let mut fields = template_fields(controller.template());
            fields.push(("schedule", controller.spec.schedule.clone()));
            fields
        }
        Body::Other => Vec::new(),
    }
}

fn template_fields(template: &Pod) -> Vec<Field> {
    vec![
        ("labels", format_labels(&template.metadata.labels)),
        ("image", joined(template.all_containers().map(|container| container.image.clone()))),
        ("containerPort", joined(template.ports().map(|port| port.container_port.to_string()))),
    ]
}

/// Such as `80→8080`.
fn port_mapping(port: &ServicePort) -> String {
    if port.target_port.is_null() || port.target_port == port.port {
        port.port.to_string()
    } else {
        format!("{}→{}", port.port, format_scalar(&port.target_port))
    }
}

fn format_labels(labels: &BTreeMap<String, String>) -> String {
    LabelSelector::from_labels(labels).to_string()
}

/// Formats a number or a string.
fn format_scalar(value: &Value) -> String {
    if value.is_number() { value.to_string() } else { value.text().to_owned() }
}

fn joined(items: impl Iterator<Item = String>) -> String {
    let items: Vec<String> = items.filter(|item| !item.is_empty()).collect();
    items.join(", ")
}
