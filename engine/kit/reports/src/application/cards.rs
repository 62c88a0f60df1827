//! The facts that the graph shows of an object. They are close to the columns of `kubectl get -o wide`.

use k8s_openapi::api::core::v1::{Container, ServicePort};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_objects::kinds::{Claim, CronJob, DaemonSet, Ingress, Job, Pod, Service};
use labkit_objects::{Object, OrEmpty, as_selector};

use super::inventory::Inventory;
use super::{Card, CardPod, containers};
use crate::picture::status_label;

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
        pods.sort_by(|one, other| one.id.name.cmp(&other.id.name));
    }
    Card {
        summary: summary(object),
        fields: fields(object).into_iter().filter(|(_, value)| !value.is_empty()).collect(),
        pods: pods.into_iter().map(|pod| describe_pod(pod, object)).collect(),
        pod_count,
        contents: containers::describe(object, inventory.pods_of(object)),
        ..Card::of(object)
    }
}

fn describe_pod(pod: &Pod, workload: &Object) -> CardPod {
    let owner = match pod.metadata.controller() {
        Some(owner) if workload.id.kind != "Pod" && owner.kind != workload.id.kind => {
            Some(format!("{} {}", owner.kind, owner.name))
        }
        _ => None,
    };
    CardPod { name: pod.id.name.clone(), status: status_label(pod), node: pod.node().to_owned(), owner }
}

/// For a workload, it is the actual and the desired number of pods, such as `1/2`.
fn summary(object: &Object) -> String {
    let ratio = |actual: Option<i32>, desired: i32| format!("{}/{desired}", actual.unwrap_or(0));
    let workload = object.workload();
    if let Some(service) = object.typed::<Service>() {
        joined(service.ports().iter().map(port_mapping))
    } else if let Some(claim) = object.typed::<Claim>() {
        claim.status().phase.or_empty().to_owned()
    } else if let Some(set) = object.typed::<DaemonSet>() {
        ratio(workload.ready_pods, set.status().desired_number_scheduled)
    } else if let Some(job) = object.typed::<Job>() {
        ratio(job.status().succeeded, job.spec().completions.unwrap_or(1))
    } else {
        workload.replicas.map_or_else(String::new, |replicas| ratio(workload.ready_pods, replicas))
    }
}

fn fields(object: &Object) -> Vec<Field> {
    let text = |field: &Option<String>| field.or_empty().to_owned();
    if let Some(ingress) = object.typed::<Ingress>() {
        vec![
            ("host", joined(ingress.rules().iter().map(|rule| text(&rule.host)))),
            ("ingressClassName", text(&ingress.spec().ingress_class_name)),
        ]
    } else if let Some(service) = object.typed::<Service>() {
        vec![
            ("selector", as_selector(service.selector())),
            ("type", text(&service.spec().type_)),
            ("clusterIP", text(&service.spec().cluster_ip)),
            ("externalName", text(&service.spec().external_name)),
        ]
    } else if let Some(claim) = object.typed::<Claim>() {
        let resources = claim.spec().resources.as_ref();
        let storage = resources.and_then(|resources| resources.requests.or_empty().get("storage"));
        vec![
            ("storage", storage.map_or_else(String::new, |amount| amount.0.clone())),
            ("storageClassName", text(&claim.spec().storage_class_name)),
            ("volumeName", text(&claim.spec().volume_name)),
        ]
    } else if let Some(spec) = object.pod_spec() {
        // The main containers come first, because a card may have room for only one image.
        let containers: Vec<&Container> =
            spec.containers.iter().chain(spec.init_containers.or_empty()).collect();
        let ports = containers.iter().flat_map(|container| container.ports.or_empty());
        vec![
            ("labels", object.pod_labels().map_or_else(String::new, as_selector)),
            ("image", joined(containers.iter().map(|container| text(&container.image)))),
            ("containerPort", joined(ports.map(|port| port.container_port.to_string()))),
            (
                "schedule",
                object.typed::<CronJob>().map_or_else(String::new, |job| job.spec().schedule.clone()),
            ),
        ]
    } else {
        vec![("keys", joined(object.data().into_keys().map(str::to_owned)))]
    }
}

/// Such as `80→8080`.
fn port_mapping(port: &ServicePort) -> String {
    match &port.target_port {
        Some(IntOrString::Int(number)) if *number != port.port => format!("{}→{number}", port.port),
        Some(IntOrString::String(name)) => format!("{}→{name}", port.port),
        _ => port.port.to_string(),
    }
}

fn joined(items: impl Iterator<Item = String>) -> String {
    let items: Vec<String> = items.filter(|item| !item.is_empty()).collect();
    items.join(", ")
}
