//! The workers of an assignment's cluster: those of its kind configuration, or those that its pods ask for.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_notation::document::{parse_manifest, to_text};
use labkit_objects::{OrEmpty, node_affinity};
use serde_json::{Value, json};

use crate::objects::Object;

/// The labels of a worker, apart from those that every node has.
pub type Labels = BTreeMap<String, String>;

/// What sets a worker apart from those of a preset.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Worker {
    pub labels: Labels,
    /// As kubectl writes them: `KEY=VALUE:EFFECT`.
    pub taints: Vec<String>,
}

const KIND_GROUP: &str = "kind.x-k8s.io/";
const WORKERS_MAX: usize = 12;

/// The number of workers of a preset.
const PLAIN_WORKERS: usize = 2;

/// Replicas that avoid each other need a node each.
const WORKERS_PER_WORKLOAD_MAX: u64 = 3;

/// The beginnings of the labels that Kubernetes gives to nodes.
const BUILT_IN_LABELS: [&str; 2] = ["kubernetes.io/", "node-role.kubernetes.io/"];

/// Returns the workers of a file that configures kind, or `None` for any other file.
pub fn workers_of_kind_config(content: &[u8]) -> Option<Vec<Worker>> {
    let documents = parse_manifest(&to_text(content).text).ok()?;
    let config = documents.iter().find(|document| document["apiVersion"].text().starts_with(KIND_GROUP))?;
    let workers = config["nodes"].items().iter().filter(|node| node["role"] == "worker");
    Some(workers.take(WORKERS_MAX).map(worker_of_kind).collect())
}

/// A node gets its taints, and further labels, from patches of kubeadm's configuration.
fn worker_of_kind(node: &Value) -> Worker {
    let mut worker = Worker { labels: node["labels"].string_map(), taints: Vec::new() };
    let patches =
        node["kubeadmConfigPatches"].items().iter().filter_map(|patch| parse_manifest(patch.text()).ok());
    for patch in patches.flatten() {
        let registration = &patch["nodeRegistration"];
        for taint in registration["taints"].items() {
            let [key, value, effect] = ["key", "value", "effect"].map(|field| taint[field].text());
            worker.taints.push(format!("{key}={value}:{effect}"));
        }
        let arguments = &registration["kubeletExtraArgs"];
        worker.taints.extend(flag_items(arguments, "register-with-taints").map(str::to_owned));
        let labels = flag_items(arguments, "node-labels").filter_map(|label| label.split_once('='));
        worker.labels.extend(labels.map(|(key, value)| (key.to_owned(), value.to_owned())));
    }
    worker
}

/// Splits the value of a flag at its commas. The flags are a mapping up to kubeadm's v1beta3, and a list from v1beta4 on.
fn flag_items<'a>(arguments: &'a Value, name: &str) -> impl Iterator<Item = &'a str> {
    let listed = arguments.items().iter().find(|argument| argument["name"] == name);
    let value = listed.map_or(&arguments[name], |argument| &argument["value"]);
    value.text().split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// Returns the workers without which some pods could not be scheduled, after those of a preset. Empty if there are none.
pub(crate) fn workers_for(objects: &[Object]) -> Vec<Worker> {
    let mut labelled: Vec<Labels> = Vec::new();
    for workload in objects {
        let labels = required_labels(workload);
        if !labels.is_empty() && !labelled.contains(&labels) {
            let replicas = workload.manifest["spec"]["replicas"].as_u64().unwrap_or(1);
            labelled.extend((0..replicas.clamp(1, WORKERS_PER_WORKLOAD_MAX)).map(|_| labels.clone()));
        }
    }
    if labelled.is_empty() {
        return Vec::new();
    }
    let labelled = labelled.into_iter().map(|labels| Worker { labels, taints: Vec::new() });
    vec![Worker::default(); PLAIN_WORKERS].into_iter().chain(labelled).take(WORKERS_MAX).collect()
}

fn required_labels(workload: &Object) -> Labels {
    let Some(spec) = workload.pod_spec() else { return Labels::new() };
    let mut labels = spec.node_selector.clone().unwrap_or_default();
    for expression in node_affinity(spec).first().iter().flat_map(|term| term.match_expressions.or_empty()) {
        if matches!(expression.operator.as_str(), "In" | "Exists") {
            labels.insert(
                expression.key.clone(),
                expression.values.or_empty().first().cloned().unwrap_or_default(),
            );
        }
    }
    labels.retain(|key, _| !BUILT_IN_LABELS.iter().any(|built_in| key.starts_with(built_in)));
    labels
}

pub(crate) fn worker_name(index: usize) -> String {
    format!("worker{}", index + 1)
}

/// Returns the steps of a setup that label and taint the workers. Equal workers share a step.
pub(crate) fn setup(workers: &[Worker]) -> Vec<Value> {
    let mut names_by_change: BTreeMap<(&str, String), Vec<String>> = BTreeMap::new();
    for (index, Worker { labels, taints }) in workers.iter().enumerate() {
        let pairs: Vec<String> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
        for (verb, arguments) in [("label", &pairs), ("taint", taints)] {
            if !arguments.is_empty() {
                names_by_change.entry((verb, arguments.join(" "))).or_default().push(worker_name(index));
            }
        }
    }
    let step = |((verb, arguments), names): ((&str, String), Vec<String>)| json!({"kubectl": format!("{verb} nodes {} {arguments}", names.join(" "))});
    names_by_change.into_iter().map(step).collect()
}
