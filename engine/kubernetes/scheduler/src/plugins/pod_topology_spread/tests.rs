use std::sync::Arc;

use serde_json::{Value, json};

use super::PodTopologySpread;
use crate::cache::{NodeInfo, PodInfo};
use crate::framework::Scores;
use crate::testing::{State, node, node_info, pod};

const ZONE: &str = "topology.kubernetes.io/zone";

/// Returns a node in a zone with this number of pods `app=web`.
fn in_zone(name: &str, zone: &str, pods: usize) -> NodeInfo {
    let web = |number: usize| {
        let mut pod = pod(&format!("{name}-{number}"), json!({"containers": []}));
        pod.metadata.labels = Some([("app".to_owned(), "web".to_owned())].into());
        pod
    };
    let labels = json!({"metadata": {"labels": {ZONE: zone}}});
    node_info(node(name, labels), &(0..pods).map(web).collect::<Vec<_>>())
}

/// Returns a pod `app=web` with a constraint for zones, into which the JSON is merged.
fn web(constraint: Value) -> PodInfo {
    let mut full = json!({"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule",
        "labelSelector": {"matchLabels": {"app": "web"}}});
    labkit_api::patch::merge_patch(&mut full, &constraint);
    let mut pod = pod("new", json!({"containers": [], "topologySpreadConstraints": [full]}));
    pod.metadata.labels = Some([("app".to_owned(), "web".to_owned())].into());
    PodInfo::new(Arc::new(pod))
}

#[track_caller]
fn check(constraint: Value, nodes: &[NodeInfo], feasible: &[&str]) {
    let verdicts = State::of(nodes).filter(&PodTopologySpread, &web(constraint));
    let passed: Vec<String> = verdicts.into_iter().filter_map(Result::ok).collect();
    assert_eq!(passed, feasible);
}

#[test]
fn the_fullest_zone_is_rejected() {
    let nodes = [in_zone("n1", "a", 2), in_zone("n2", "a", 0), in_zone("n3", "b", 1)];
    check(json!({}), &nodes, &["n3"]);
    check(json!({"maxSkew": 2}), &nodes, &["n1", "n2", "n3"]);
    check(json!({"whenUnsatisfiable": "ScheduleAnyway"}), &nodes, &["n1", "n2", "n3"]);
    check(json!({"labelSelector": {"matchLabels": {"app": "db"}}}), &nodes, &["n1", "n2", "n3"]);
}

#[test]
fn a_node_without_the_label_is_rejected_for_good() {
    let nodes = [in_zone("n1", "a", 0), node_info(node("n2", json!({})), &[])];
    let verdicts = State::of(nodes).filter(&PodTopologySpread, &web(json!({})));
    let reason = "node(s) didn't match pod topology spread constraints (missing required label)";
    assert_eq!(verdicts, [Ok("n1".to_owned()), Err(reason.to_owned())]);
}

#[test]
fn a_missing_domain_counts_as_empty() {
    let nodes = [in_zone("n1", "a", 1), in_zone("n2", "b", 1)];
    check(json!({}), &nodes, &["n1", "n2"]);
    check(json!({"minDomains": 3}), &nodes, &[]);
}

#[test]
fn policies_decide_which_nodes_are_counted() {
    let mut tainted = node("n2", json!({"metadata": {"labels": {ZONE: "b"}}}));
    tainted.spec = serde_json::from_value(json!({"taints": [{"key": "k", "effect": "NoSchedule"}]})).unwrap();
    let nodes = [in_zone("n1", "a", 1), node_info(tainted, &[])];
    check(json!({}), &nodes, &["n2"]);
    check(json!({"nodeTaintsPolicy": "Honor"}), &nodes, &["n1", "n2"]);
}

#[test]
fn the_emptiest_zone_scores_highest() {
    let nodes = [in_zone("n1", "a", 2), in_zone("n2", "b", 1), node_info(node("n3", json!({})), &[])];
    let soft = web(json!({"whenUnsatisfiable": "ScheduleAnyway"}));
    let scores = State::of(nodes).scores(&PodTopologySpread, &soft).unwrap();
    // 2 and 1 times ln(2 + 2), rounded.
    assert_eq!(scores, Scores { raw: vec![3, 1, 0], normalized: vec![33, 100, 0] });
}

#[test]
fn pods_of_a_service_are_spread_without_constraints() {
    let nodes = [in_zone("n1", "a", 4), in_zone("n2", "a", 0), in_zone("n3", "b", 0)];
    let mut pod = pod("new", json!({"containers": []}));
    pod.metadata.labels = Some([("app".to_owned(), "web".to_owned())].into());
    let pod = PodInfo::new(Arc::new(pod));
    let mut state = State::of(nodes);
    assert_eq!(state.scores(&PodTopologySpread, &pod), None, "nothing to spread");
    let service = json!({"metadata": {"name": "web"}, "spec": {"selector": {"app": "web"}}});
    let key = labkit_api::ObjectKey::new("default", "web");
    state.objects.services.insert(key, Arc::new(serde_json::from_value(service).unwrap()));
    let scores = state.scores(&PodTopologySpread, &pod).unwrap();
    // Host names: 4, 0 and 0 times ln(3 + 2), plus 2. Zones: 4, 4 and 0 times ln(2 + 2), plus 4.
    assert_eq!(scores, Scores { raw: vec![18, 12, 6], normalized: vec![33, 66, 100] });
}
