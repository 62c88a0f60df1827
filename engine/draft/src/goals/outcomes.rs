//! Proposes what runs, what has finished, and what is gone.

use labkit_api::json::Json;
use labkit_lint::demands::Demands;
use labkit_lint::effect::workloads::{has_crashed, is_behind, keeps_running, pod_of, references};
use labkit_lint::effect::{Change, Effect, decoded, is_same, kubectl_name, written};
use serde_json::{Value, json};

use super::{Goal, ingress, is_named_in_text, stem};
use crate::cluster::repository;

pub(super) fn propose(effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let objects = Vec::from_iter(effect.after.iter().filter_map(written));
    let mut goals = Vec::new();
    for object in &objects {
        let change = effect.changes.iter().find(|change| is_same(&change.after, object));
        let of_object = of_object(object, change, &objects, effect, demands);
        goals.extend(of_object.into_iter().map(|goal| goal.naming(object, effect)));
    }
    for change in &effect.changes {
        goals.extend(new_variables(change, &objects, effect, demands));
        let object = &change.before;
        let is_in_deleted_namespace = effect.changes.iter().any(|other| {
            other.is_deletion() && other.kind() == "Namespace" && other.before.name() == object.namespace()
        });
        if change.is_deletion() && !is_in_deleted_namespace {
            goals.push(Goal::new(
                &format!("{}-gone", stem(object, effect)),
                json!({"gone": kubectl_name(object)}),
            ));
        }
    }
    goals
}

fn of_object(
    object: &Value,
    change: Option<&Change>,
    objects: &[Value],
    effect: &Effect,
    demands: &Demands,
) -> Vec<Goal> {
    let of = kubectl_name(object);
    let goal = |aspect: &str, check: Value| Goal::new(&format!("{}-{aspect}", stem(object, effect)), check);
    let is_new = change.is_some_and(Change::is_creation);
    match object["kind"].text() {
        "Job" => vec![goal("completes", json!({"condition": {"of": of, "type": "Complete"}}))],
        "PersistentVolumeClaim" => {
            vec![goal("bound", json!({"has": {"of": of, "fields": {"status": {"phase": "Bound"}}}}))]
        }
        "Service" if change.is_some() && !ingress::is_free_link(object, effect, demands) => {
            let mut behind = objects.iter().filter(|workload| is_behind(workload, object));
            let only = behind.next().filter(|_| behind.next().is_none());
            Vec::from_iter(only.map(|workload| {
                let selects = goal("selects", json!({"runs": {"of": of, "ownedBy": kubectl_name(workload)}}));
                Goal { is_unsaid: !is_named_in_text(object, effect, demands), ..selects }
            }))
        }
        // Its pods show on which nodes it runs.
        "DaemonSet" => {
            let stored = effect.find("DaemonSet", object.namespace(), object.name()).unwrap_or(object);
            let mut runs = if is_new { json!({"of": of}) } else { as_it_was(object, effect) };
            runs["pods"] = stored["status"]["desiredNumberScheduled"].clone();
            vec![goal("runs", json!({"runs": runs}))]
        }
        _ if keeps_running(object) => {
            let mut goals = vec![goal(
                "runs",
                json!({"runs": if is_new { json!({"of": of}) } else { as_it_was(object, effect) }}),
            )];
            if object["spec"]["restartPolicy"].as_str().is_some_and(|policy| policy != "Always") {
                goals.push(goal("completes", json!({"pods": {"of": of, "are": "Succeeded"}})));
            }
            let mut parts = change.into_iter().flat_map(Change::parts);
            let is_about_hangs = ["hang", "hangs", "responding", "unresponsive", "응답"]
                .iter()
                .any(|word| demands.mention(word));
            if is_about_hangs && parts.any(|part| part.key() == "livenessProbe") {
                goals.push(goal(
                    "recovers",
                    json!({"when": ["hang"], "eventually": "5m", "pods": {"of": of, "are": "Restarted"}}),
                ));
            }
            goals
        }
        _ => Vec::new(),
    }
}

/// A repair keeps the application: another image, fewer pods or a command that only sleeps would be a way around it.
fn as_it_was(workload: &Value, effect: &Effect) -> Value {
    let mut runs = json!({"of": kubectl_name(workload)});
    if let Some(container) = pod_of(workload).and_then(|pod| pod["spec"]["containers"].get(0)) {
        runs["image"] = repository(container["image"].text()).into();
        if has_crashed(workload, &effect.before) && !container["command"].to_string().contains("sleep") {
            runs["container"] = json!({"command": {"$not": {"$contains": "sleep"}}});
        }
    }
    if let Some(replicas) = workload["spec"]["replicas"].as_u64().filter(|replicas| *replicas > 1) {
        runs["pods"] = json!({"atLeast": replicas});
    }
    runs
}

/// A container gets the new value of a ConfigMap or a Secret only when it starts again.
fn new_variables(change: &Change, objects: &[Value], effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let source = &change.after;
    let is_source = |part: &Value| {
        references(part).iter().any(|used| source["kind"] == used.kind && source.name() == used.name)
    };
    let mut goals = Vec::new();
    for part in change
        .parts()
        .iter()
        .filter(|part| !change.is_creation() && part.parent() == "data" && demands.ask_for(part))
    {
        let value =
            if part.is_encoded() { decoded(part.after.text()) } else { Some(part.after.text().to_owned()) };
        for workload in
            objects.iter().filter(|object| keeps_running(object) && object.namespace() == source.namespace())
        {
            let containers = pod_of(workload).map_or(&[][..], |pod| pod["spec"]["containers"].items());
            let has_key = |variable: &&Value| {
                is_source(variable)
                    && variable["valueFrom"].entries().iter().any(|(_, from)| from["key"] == part.key())
            };
            let named = containers.iter().flat_map(|container| container["env"].items()).find(has_key);
            let has_all = containers.iter().any(|container| is_source(&container["envFrom"]));
            if let Some(name) =
                named.map(|variable| variable["name"].text()).or(has_all.then_some(part.key()))
            {
                let check = json!({"runs": {"of": kubectl_name(workload), "env": {name: value}}});
                goals.push(Goal::new(&format!("{}-{}", stem(workload, effect), name.to_lowercase()), check));
            }
        }
    }
    goals
}
