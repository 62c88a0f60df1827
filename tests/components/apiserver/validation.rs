//! Validation against the answers of a real kube-apiserver. `just differential --record` writes them.

use std::collections::BTreeMap;

use labkit_kinds::groups::KINDS;
use serde::Deserialize;

use super::*;

const SEEDS: &str = include_str!("../../differential/seeds.yaml");
const REFUSALS: &str = include_str!("../../differential/refusals.jsonl");

/// The path of a field and its new value. `null` removes it.
type Change = (Vec<Value>, Value);

fn apply(object: &mut Value, (path, value): Change) {
    let (last, parents) = path.split_last().unwrap();
    let parent = parents.iter().fold(object, |parent, step| match step.as_str() {
        Some(key) => &mut parent[key],
        None => &mut parent[step.as_u64().unwrap() as usize],
    });
    match (last.as_str(), value) {
        (Some(key), Value::Null) => drop(parent.as_object_mut().unwrap().remove(key)),
        (Some(key), value) => parent[key] = value,
        (None, Value::Null) => drop(parent.as_array_mut().unwrap().remove(last.as_u64().unwrap() as usize)),
        (None, value) => parent[last.as_u64().unwrap() as usize] = value,
    }
}

fn collection(seed: &Value) -> String {
    let version = seed["apiVersion"].as_str().unwrap();
    let group = version.split_once('/').map_or("", |(group, _)| group);
    let kind = KINDS.iter().find(|kind| kind.group == group && seed["kind"] == kind.kind).unwrap();
    let root = if group.is_empty() { "api" } else { "apis" };
    let namespace = if kind.is_namespaced() { "/namespaces/default" } else { "" };
    format!("/{root}/{version}{namespace}/{}", kind.plural)
}

#[test]
fn mistakes_get_the_messages_of_kube_apiserver() {
    let seeds = serde_yaml::Deserializer::from_str(SEEDS).map(|document| {
        let mut seed = serde_yaml::Value::deserialize(document).unwrap();
        seed.apply_merge().unwrap();
        let seed = serde_json::to_value(seed).unwrap();
        (format!("{}/{}", seed["kind"].as_str().unwrap(), seed["metadata"]["name"].as_str().unwrap()), seed)
    });
    let seeds: BTreeMap<String, Value> = seeds.collect();
    run_test(|cluster| async move {
        let mut differences = Vec::new();
        for line in REFUSALS.lines() {
            let (name, is_update, changes, expected): (String, bool, Vec<Change>, String) =
                serde_json::from_str(line).unwrap();
            let (mut method, mut path, mut object) =
                ("POST", collection(&seeds[&name]), seeds[&name].clone());
            if is_update {
                let own = format!("{path}/{}", name.split_once('/').unwrap().1);
                cluster.json("POST", &path, object).await;
                (method, object, path) = ("PUT", cluster.get(&own).await, own);
            }
            changes.into_iter().for_each(|change| apply(&mut object, change));
            let (code, status) = cluster.json(method, &format!("{path}?dryRun=All"), object).await;
            let message = status["message"].as_str().unwrap_or_default();
            if code != 422 || !message.lines().next().unwrap().ends_with(&expected) {
                differences.push(format!("{line}\n  {code} {message}"));
            }
        }
        assert!(differences.is_empty(), "{}", differences.join("\n"));
    });
}

#[test]
fn a_stored_object_that_is_invalid_can_be_read_changed_in_other_fields_and_deleted() {
    run_test(|cluster| async move {
        let path = format!("{DEPLOYMENTS}/web");
        cluster.post(DEPLOYMENTS, deployment("web")).await;
        let term = json!({"weight": 500, "podAffinityTerm": {"topologyKey": ""}});
        let affinity = json!({"podAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [term]}});
        let change = |stored: &mut Value| stored["spec"]["template"]["spec"]["affinity"] = affinity.clone();
        cluster.change_stored("/registry/deployments/default/web", change).await;

        assert_eq!(cluster.get(&path).await["spec"]["template"]["spec"]["affinity"], affinity);
        let changed = cluster.patch(&path, json!({"spec": {"replicas": 3}})).await;
        assert_eq!(changed["spec"]["replicas"], 3);
        let message = "Deployment.apps \"web\" is invalid: \
                       spec.minReadySeconds: Invalid value: -1: must be greater than or equal to 0";
        cluster.refused("PATCH", &path, json!({"spec": {"minReadySeconds": -1}}), 422, message).await;
        assert_eq!(cluster.json("DELETE", &path, Value::Null).await.0, 200);
    });
}

#[test]
fn an_invalid_timeout_is_refused_for_resources_and_other_paths() {
    run_test(|cluster| async move {
        for path in ["/version", PODS] {
            let (code, status) = cluster.json("GET", &format!("{path}?timeout=soon"), Value::Null).await;
            assert_eq!(code, 400, "{status}");
        }
    });
}
