use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;
use labkit_api::ObjectKey;
use serde_json::json;

use super::{Candidate, Refusal, preempt};
use crate::algorithm::decide;
use crate::cache::{NodeInfo, PodInfo};
use crate::testing::{State, node, node_info, plugins, pod_requesting};

/// Returns a pod with one label `app=<name>` that requests CPUs.
fn with_priority(name: &str, priority: i32, cpu: &str) -> Pod {
    let mut pod = pod_requesting(name, cpu, "1Mi");
    pod.spec.as_mut().unwrap().priority = Some(priority);
    pod.metadata.labels = Some([("app".to_owned(), name.to_owned())].into());
    pod
}

fn with_pods(name: &str, pods: &[Pod]) -> NodeInfo {
    node_info(node(name, json!({})), pods)
}

fn run(state: &State, pod: Pod) -> Result<Candidate, Refusal> {
    let (pod, cluster) = (PodInfo::new(Arc::new(pod)), state.cluster());
    let outcome = decide(&plugins(), &pod, &cluster, 0, |_| 0);
    assert_eq!(outcome.chosen, None, "the pod needs preemption");
    preempt(&plugins().filters, &pod, &cluster, &outcome)
}

#[track_caller]
fn check(state: &State, pod: Pod, node: &str, victims: &[&str]) {
    let candidate = run(state, pod).unwrap();
    let names: Vec<&str> = candidate.victims.iter().map(|victim| victim.key.name.as_str()).collect();
    assert_eq!((candidate.node.as_str(), &names[..]), (node, victims));
}

#[test]
fn as_few_and_unimportant_pods_as_possible_are_victims() {
    let pods = [with_priority("a", 10, "1"), with_priority("b", 0, "2"), with_priority("c", 20, "1")];
    let state = State::of([with_pods("n1", &pods)]);
    check(&state, with_priority("new", 100, "2"), "n1", &["b"]);
    check(&state, with_priority("new", 100, "3"), "n1", &["a", "b"]);
    check(&state, with_priority("new", 15, "3"), "n1", &["a", "b"]);
}

#[test]
fn the_node_with_the_least_important_victims_is_chosen() {
    let state = State::of([
        with_pods("n1", &[with_priority("a", 10, "4")]),
        with_pods("n2", &[with_priority("b", 5, "2"), with_priority("c", 5, "2")]),
        with_pods("n3", &[with_priority("d", 5, "4")]),
    ]);
    check(&state, with_priority("new", 100, "4"), "n3", &["d"]);
}

#[test]
fn a_disruption_budget_protects_its_pods_if_there_is_another_way() {
    let mut state = State::of([
        with_pods("n1", &[with_priority("a", 0, "4")]),
        with_pods("n2", &[with_priority("b", 10, "4")]),
    ]);
    let budget = json!({"metadata": {"name": "a", "namespace": "default"},
        "spec": {"selector": {"matchLabels": {"app": "a"}}},
        "status": {"disruptionsAllowed": 0, "currentHealthy": 1, "desiredHealthy": 1, "expectedPods": 1}});
    let budget = Arc::new(serde_json::from_value(budget).unwrap());
    state.objects.disruption_budgets.insert(ObjectKey::new("default", "a"), budget);
    check(&state, with_priority("new", 100, "4"), "n2", &["b"]);
    state.nodes.pop();
    check(&state, with_priority("new", 100, "4"), "n1", &["a"]);
}

#[test]
fn other_pods_are_counted_again_after_each_trial() {
    let alone = json!({"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
        {"topologyKey": "zone", "labelSelector": {"matchLabels": {"app": "a"}}}]}});
    let mut new = with_priority("new", 100, "1");
    new.spec.as_mut().unwrap().affinity = serde_json::from_value(alone).unwrap();
    let in_zone = |name, zone: &str, pods: &[Pod]| {
        node_info(node(name, json!({"metadata": {"labels": {"zone": zone}}})), pods)
    };
    let state = State::of([
        in_zone("n1", "z1", &[with_priority("a", 50, "1")]),
        in_zone("n2", "z1", &[with_priority("a", 0, "1")]),
        in_zone("n3", "z2", &[with_priority("a", 70, "1")]),
    ]);
    check(&state, new, "n3", &["a"]);
}

#[test]
fn the_refusal_names_the_reasons() {
    let state = State::of([
        with_pods("n1", &[with_priority("a", 100, "4")]),
        with_pods("n2", &[with_priority("b", 0, "1"), with_priority("c", 100, "3")]),
        node_info(node("n3", json!({"spec": {"unschedulable": true}})), &[]),
    ]);
    let message = "0/3 nodes are available: 1 Insufficient cpu, 1 No preemption victims found for incoming pod, \
                   1 Preemption is not helpful for scheduling.";
    let refusal = run(&state, with_priority("new", 50, "2")).unwrap_err();
    assert_eq!(refusal, Refusal { message: message.to_owned(), ends_nomination: true });
    let mut polite = with_priority("new", 1000, "2");
    polite.spec.as_mut().unwrap().preemption_policy = Some("Never".to_owned());
    let refusal = run(&state, polite).unwrap_err();
    assert_eq!(refusal.message, "not eligible due to preemptionPolicy=Never.");
}

#[test]
fn a_pod_waits_until_its_victims_have_ended() {
    let mut victim = with_priority("a", 0, "4");
    victim.metadata.deletion_timestamp = serde_json::from_value(json!("2026-01-01T00:00:00Z")).unwrap();
    let condition = json!({"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler"});
    victim.status = serde_json::from_value(json!({"conditions": [condition]})).unwrap();
    let mut state = State::of([with_pods("n1", &[victim]), with_pods("n2", &[with_priority("b", 0, "4")])]);
    let new = with_priority("new", 100, "2");
    state.nominations.set(Arc::new(PodInfo::new(Arc::new(new.clone()))), "n1");
    let message = "not eligible due to a terminating pod on the nominated node.".to_owned();
    assert_eq!(run(&state, new).unwrap_err(), Refusal { message, ends_nomination: false });
}

#[test]
fn room_for_a_nominated_pod_stays_free() {
    let mut state = State::of([with_pods("n1", &[])]);
    let nominated = Arc::new(PodInfo::new(Arc::new(with_priority("first", 50, "3"))));
    state.nominations.set(nominated, "n1");
    let chosen = |priority| {
        let pod = PodInfo::new(Arc::new(with_priority("new", priority, "2")));
        decide(&plugins(), &pod, &state.cluster(), 0, |_| 0).chosen
    };
    assert_eq!(chosen(50), None);
    assert_eq!(chosen(51).as_deref(), Some("n1"));
}
