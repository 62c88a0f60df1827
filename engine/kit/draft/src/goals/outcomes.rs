//! Proposes what runs, what has finished, and what is gone.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_lint::demands::Demands;
use labkit_lint::effect::workloads::{has_crashed, is_behind, is_pod_of, keeps_running, pod_of, references};
use labkit_lint::effect::{Change, Effect, decoded, is_same, kubectl_name, title_of, written};
use labkit_text::text;
use serde_json::{Value, json};

use super::{Goal, Role, ingress, is_named_in_text, stem};
use crate::bench::Bench;
use crate::cluster::repository;

const INSTANTIATE: &str = "cronjob.kubernetes.io/instantiate";

/// Words with which a text asks for a Job that fails.
const FAILURE: [&str; 4] = ["fail", "fails", "failed", "실패"];

pub(super) fn propose(bench: &Bench, effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let objects = Vec::from_iter(effect.after.iter().filter_map(written));
    let mut goals = Vec::new();
    for object in &objects {
        let change = effect.changes.iter().find(|change| is_same(&change.after, object));
        let of_object = of_object(object, change, &objects, effect, demands);
        goals.extend(of_object.into_iter().map(|goal| goal.naming(object, effect)));
    }
    goals.extend(objects.iter().flat_map(|workload| left_nodes(workload, effect, demands)));
    goals.extend(effect.after.iter().filter_map(|job| started_by_hand(bench, job, effect, demands)));
    for change in &effect.changes {
        goals.extend(new_variables(change, &objects, effect, demands));
        goals.extend(covered_pods(bench, change, effect));
        goals.extend(orphans(bench, change, effect));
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
        "Job" => {
            let stored = effect.find("Job", object.namespace(), object.name()).unwrap_or(object);
            let fails = json!({"eventually": "5m", "condition": {"of": of, "type": "Failed"}});
            let may_fail = stored["status"]["failed"].integer() > 0 && demands.mention_any(&FAILURE);
            let mut goals = vec![goal("completes", json!({"condition": {"of": of, "type": "Complete"}}))];
            goals.extend(may_fail.then(|| goal("fails", fails)));
            goals
        }
        "PersistentVolumeClaim" => {
            vec![goal("bound", json!({"has": {"of": of, "fields": {"status": {"phase": "Bound"}}}}))]
        }
        "Service" if change.is_some() && !ingress::is_free_link(object, effect, demands) => {
            let behind = Vec::from_iter(objects.iter().filter(|workload| is_behind(workload, object)));
            let selects = |workload: &&Value| {
                let owner = kubectl_name(workload);
                let selects = match behind.len() {
                    1 => goal("selects", json!({"runs": {"of": of, "ownedBy": owner}})),
                    _ => {
                        let pods = json!({"of": of, "ownedBy": owner, "count": {"atLeast": 1}});
                        goal(&format!("selects-{}", workload.name()), json!({"pods": pods}))
                    }
                };
                Goal { is_unsaid: !is_named_in_text(object, effect, demands), ..selects }
            };
            behind.iter().map(selects).collect()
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

/// A drain changes no workload, but its pods leave a node.
fn left_nodes(workload: &Value, effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let nodes_in = |objects: &[Value]| {
        let pods = objects.iter().filter(|pod| keeps_running(workload) && is_pod_of(pod, workload));
        BTreeSet::from_iter(pods.filter_map(|pod| pod["spec"]["nodeName"].as_str().map(str::to_owned)))
    };
    let is_changed = effect.changes.iter().any(|change| is_same(change.object(), workload));
    let before = nodes_in(&effect.before);
    let after = nodes_in(&effect.after);
    let left = before.difference(&after).filter(|node| !is_changed && demands.mention(node));
    let goal = |node: &String| {
        let pods = json!({"of": kubectl_name(workload), "on": node, "count": 0});
        Goal::new(&format!("{}-left-{node}", stem(workload, effect)), json!({"pods": pods}))
    };
    left.map(goal).collect()
}

/// `kubectl create job --from` gives a Job to its CronJob, so it looks like the work of a controller.
fn started_by_hand(bench: &Bench, job: &Value, effect: &Effect, demands: &Demands) -> Option<Goal> {
    let is_manual = job["metadata"]["annotations"][INSTANTIATE] == "manual";
    if !is_manual || job["kind"] != "Job" {
        return None;
    }
    let owner = job["metadata"]["ownerReferences"][0]["name"].as_str()?;
    let fields =
        json!({"metadata": {"annotations": {INSTANTIATE: "manual"}, "ownerReferences": [{"name": owner}]}});
    let name = kubectl_name(job);
    let of =
        if demands.mention(job.name()) { name } else { name.replacen(&format!("/{}", job.name()), "s", 1) };
    let title = bench.title_of(&text!("A Job was started from CronJob {owner}"));
    let has = json!({"of": of, "count": {"atLeast": 1}, "fields": fields});
    Some(Goal::new(&format!("{}-started", stem(job, effect)), json!({"title": title, "has": has})))
}

/// A budget counts the pods that it selects, whichever way its selector is written.
fn covered_pods(bench: &Bench, change: &Change, effect: &Effect) -> Option<Goal> {
    let budget = effect
        .find("PodDisruptionBudget", change.after.namespace(), change.after.name())
        .filter(|budget| is_same(budget, &change.after))?;
    let count = budget["status"]["expectedPods"].as_u64().filter(|count| *count > 0)?;
    let title = text!("{object} covers the required pods", object = title_of(budget));
    let has = json!({"of": kubectl_name(budget), "fields": {"status": {"expectedPods": count}}});
    let check = json!({"title": bench.title_of(&title), "has": has});
    Some(Goal::new(&format!("{}-covers", stem(budget, effect)), check).naming(budget, effect))
}

/// `--cascade=orphan` deletes a workload, but not its pods.
fn orphans(bench: &Bench, change: &Change, effect: &Effect) -> Option<Goal> {
    let workload = &change.before;
    let is_left =
        |pod: &&Value| is_pod_of(pod, workload) && effect.before.iter().any(|old| is_same(old, pod));
    let count = effect.after.iter().filter(is_left).count();
    let labels = workload["spec"]["selector"]["matchLabels"].entries();
    if !change.is_deletion() || count == 0 {
        return None;
    }
    let (key, value) = labels.first()?;
    let of = format!("pods -l {key}={} -n {}", value.text(), workload.namespace());
    let title = bench.title_of(&text!("The pods of {object} keep running", object = title_of(workload)));
    let check = json!({"title": title, "pods": {"of": of, "are": "Ready", "count": count}, "always": "45s"});
    Some(Goal { role: Role::Guard, ..Goal::new(&format!("{}-pods-stay", stem(workload, effect)), check) })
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
