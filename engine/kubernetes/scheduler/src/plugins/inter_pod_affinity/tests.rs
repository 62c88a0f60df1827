use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;
use labkit_api::ObjectKey;
use serde_json::{Value, json};

use super::InterPodAffinity;
use crate::cache::PodInfo;
use crate::framework::Scores;
use crate::testing::{State, node, node_info, pod};

const HOSTNAME: &str = "kubernetes.io/hostname";

/// Returns a pod `app=<app>` in a namespace, with this affinity.
fn labelled(app: &str, namespace: &str, affinity: Value) -> Pod {
    let mut pod = pod(app, json!({"containers": [], "affinity": affinity}));
    pod.metadata.namespace = Some(namespace.to_owned());
    pod.metadata.labels = Some([("app".to_owned(), app.to_owned())].into());
    pod
}

fn term(app: &str) -> Value {
    json!({"topologyKey": HOSTNAME, "labelSelector": {"matchLabels": {"app": app}}})
}

fn required(kind: &str, term: Value) -> Value {
    json!({kind: {"requiredDuringSchedulingIgnoredDuringExecution": [term]}})
}

fn preferred(kind: &str, weight: i64, term: Value) -> Value {
    let terms = json!([{"weight": weight, "podAffinityTerm": term}]);
    json!({kind: {"preferredDuringSchedulingIgnoredDuringExecution": terms}})
}

/// Returns the nodes `n1` with this pod and `n2` without pods, and the namespaces `default` and `team`, which has the label
/// `kind=team`.
fn beside(other: Pod) -> State {
    let mut state =
        State::of([node_info(node("n1", json!({})), &[other]), node_info(node("n2", json!({})), &[])]);
    for (name, labels) in [("default", json!({})), ("team", json!({"kind": "team"}))] {
        let namespace = json!({"metadata": {"name": name, "labels": labels}});
        let namespace = Arc::new(serde_json::from_value(namespace).unwrap());
        state.objects.namespaces.insert(ObjectKey::new("", name), namespace);
    }
    state
}

#[track_caller]
fn check(new: Pod, other: Pod, expected: [Result<&str, &str>; 2]) {
    let verdicts = beside(other).filter(&InterPodAffinity, &PodInfo::new(Arc::new(new)));
    let own = |verdict: Result<&str, &str>| verdict.map(str::to_owned).map_err(str::to_owned);
    assert_eq!(verdicts, expected.map(own));
}

const NOT_NEAR: &str = "node(s) didn't match pod affinity rules";

#[test]
fn a_pod_runs_beside_the_pods_that_it_needs() {
    let db = || labelled("db", "default", json!({}));
    let web = |term| labelled("web", "default", required("podAffinity", term));
    check(web(term("db")), db(), [Ok("n1"), Err(NOT_NEAR)]);
    check(web(term("cache")), db(), [Err(NOT_NEAR), Err(NOT_NEAR)]);
    let zone = json!({"topologyKey": "zone", "labelSelector": {"matchLabels": {"app": "db"}}});
    check(web(zone), db(), [Err(NOT_NEAR), Err(NOT_NEAR)]);
}

#[test]
fn the_first_pod_of_a_group_can_run_anywhere() {
    let web = || labelled("web", "default", required("podAffinity", term("web")));
    check(web(), labelled("db", "default", json!({})), [Ok("n1"), Ok("n2")]);
    check(web(), web(), [Ok("n1"), Err(NOT_NEAR)]);
}

#[test]
fn anti_affinity_holds_in_both_directions() {
    let plain = |app| labelled(app, "default", json!({}));
    let alone = |app, other| labelled(app, "default", required("podAntiAffinity", term(other)));
    let own = "node(s) didn't match pod anti-affinity rules";
    check(alone("web", "db"), plain("db"), [Err(own), Ok("n2")]);
    let of_other = "node(s) didn't satisfy existing pods anti-affinity rules";
    check(plain("web"), alone("db", "web"), [Err(of_other), Ok("n2")]);
}

#[test]
fn a_term_selects_namespaces_by_name_or_by_label() {
    let there = || labelled("db", "team", json!({}));
    let check_term = |more: Value, first: Result<&str, &str>| {
        let mut term = term("db");
        labkit_api::patch::merge_patch(&mut term, &more);
        let web = labelled("web", "default", required("podAffinity", term));
        check(web, there(), [first, Err(NOT_NEAR)]);
    };
    check_term(json!({}), Err(NOT_NEAR));
    check_term(json!({"namespaces": ["team"]}), Ok("n1"));
    check_term(json!({"namespaceSelector": {}}), Ok("n1"));
    check_term(json!({"namespaceSelector": {"matchLabels": {"kind": "team"}}}), Ok("n1"));
    check_term(json!({"namespaceSelector": {"matchLabels": {"kind": "other"}}}), Err(NOT_NEAR));
}

#[track_caller]
fn check_scores(new: Pod, other: Pod, expected: Option<([i64; 2], [i64; 2])>) {
    let scores = beside(other).scores(&InterPodAffinity, &PodInfo::new(Arc::new(new)));
    let expected =
        expected.map(|(raw, normalized)| Scores { raw: raw.into(), normalized: normalized.into() });
    assert_eq!(scores, expected);
}

#[test]
fn preferred_terms_of_both_pods_add_their_weights() {
    let plain = |app| labelled(app, "default", json!({}));
    let of = |app, affinity| labelled(app, "default", affinity);
    check_scores(plain("web"), plain("db"), None);
    let near = of("web", preferred("podAffinity", 30, term("db")));
    check_scores(near, plain("db"), Some(([30, 0], [100, 0])));
    let apart = of("web", preferred("podAntiAffinity", 30, term("db")));
    check_scores(apart, plain("db"), Some(([-30, 0], [0, 100])));
    check_scores(plain("web"), of("db", preferred("podAffinity", 7, term("web"))), Some(([7, 0], [100, 0])));
    check_scores(plain("web"), of("db", required("podAffinity", term("web"))), Some(([1, 0], [100, 0])));
}
