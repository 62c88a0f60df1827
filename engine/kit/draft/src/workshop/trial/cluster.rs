//! The cluster that a lesson expects: one like minikube or kind, with the parts and the nodes that the lesson names.

use std::sync::LazyLock;

use labkit_api::patch::merge_patch;
use regex::Regex;
use serde_json::{Value, json};

use crate::markup::pattern;
use crate::scenario::backend::CONTROL_PLANE;
use crate::workshop::lesson::Lesson;

const USUAL_NODES: [&str; 2] = ["node01", "node02"];
const NODES_MAX: usize = 5;

static MISSING_NODE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"nodes "([a-z0-9](?:[a-z0-9.-]{0,60}[a-z0-9])?)" not found"#));

/// `named` are the nodes that the lesson's commands name.
pub(super) fn for_lesson(lesson: &Lesson, named: &[String]) -> Value {
    let usual = USUAL_NODES.into_iter().filter(|usual| named.iter().all(|name| name != usual));
    let names: Vec<&str> =
        named.iter().map(String::as_str).chain(usual).take(named.len().max(USUAL_NODES.len())).collect();
    let mut cluster = json!({"preset": "local", "nodes": {"count": names.len(), "names": names}});
    if ["top ", "autoscal", "hpa", "metrics"].into_iter().any(|word| lesson.mentions(word)) {
        cluster["metricsServer"] = json!({});
    }
    if lesson.commands().any(|command| command.text.contains("kube-system"))
        && !names.contains(&CONTROL_PLANE)
    {
        cluster["controlPlane"] = json!({"name": CONTROL_PLANE});
    }
    if lesson.mentions("gateway.networking.k8s.io") {
        cluster["gatewayController"] = json!({});
    }
    if let Some(chosen) = &lesson.settings.cluster {
        if chosen.get("nodes").is_some() {
            cluster["nodes"] = json!({});
        }
        merge_patch(&mut cluster, chosen);
    }
    cluster
}

/// Adds the nodes that commands have not found. Returns whether there are new ones.
pub(super) fn add_missing_nodes(nodes: &mut Vec<String>, errors: &[String]) -> bool {
    let count = nodes.len();
    for missing in errors.iter().filter_map(|error| MISSING_NODE.captures(error)) {
        if nodes.len() < NODES_MAX && !nodes.iter().any(|node| *node == missing[1]) {
            nodes.push(missing[1].to_owned());
        }
    }
    nodes.len() > count
}
