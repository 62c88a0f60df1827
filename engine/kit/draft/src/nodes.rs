//! The workers of an assignment's cluster: those of its kind configuration, or those that its pods ask for.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_notation::document::{parse_manifest, to_text};
use labkit_objects::{OrEmpty, node_affinity};
use serde_json::{Value, json};

use crate::objects::Object;

/// The labels of a worker, apart from those that every node has.
pub type Labels = BTreeMap<String, String>;

const KIND_GROUP: &str = "kind.x-k8s.io/";
const WORKERS_MAX: usize = 12;

/// The number of workers of a preset.
const PLAIN_WORKERS: usize = 2;

/// Replicas that avoid each other need a node each.
const WORKERS_PER_WORKLOAD_MAX: u64 = 3;

/// The beginnings of the labels that Kubernetes gives to nodes.
const BUILT_IN_LABELS: [&str; 2] = ["kubernetes.io/", "node-role.kubernetes.io/"];

/// Returns the workers of a file that configures kind, or `None` for any other file.
pub fn workers_of_kind_config(content: &[u8]) -> Option<Vec<Labels>> {
    let documents = parse_manifest(&to_text(content).text).ok()?;
    let config = documents.iter().find(|document| document["apiVersion"].text().starts_with(KIND_GROUP))?;
    let workers = config["nodes"].items().iter().filter(|node| node["role"] == "worker");
    Some(workers.take(WORKERS_MAX).map(|worker| worker["labels"].string_map()).collect())
}

/// Returns the workers without which some pods could not be scheduled, after those of a preset. Empty if there are none.
pub(crate) fn workers_for(objects: &[Object]) -> Vec<Labels> {
    let mut labelled: Vec<Labels> = Vec::new();
    for workload in objects {
        let labels = required_labels(workload);
        if !labels.is_empty() && !labelled.contains(&labels) {
            let replicas = workload.manifest["spec"]["replicas"].as_u64().unwrap_or(1);
            labelled.extend((0..replicas.clamp(1, WORKERS_PER_WORKLOAD_MAX)).map(|_| labels.clone()));
        }
    }
    if labelled.is_empty() {
        return labelled;
    }
    vec![Labels::new(); PLAIN_WORKERS].into_iter().chain(labelled).take(WORKERS_MAX).collect()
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

/// Returns the steps of a setup that label the workers.
pub(crate) fn labelling(workers: &[Labels]) -> Vec<Value> {
    let mut names_by_labels: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (index, labels) in workers.iter().enumerate().filter(|(_, labels)| !labels.is_empty()) {
        let pairs: Vec<String> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
        names_by_labels.entry(pairs.join(" ")).or_default().push(worker_name(index));
    }
    let step = |(labels, names): (String, Vec<String>)| json!({"kubectl": format!("label nodes {} {labels}", names.join(" "))});
    names_by_labels.into_iter().map(step).collect()
}
