//! A student skips the work of a task and fakes its result. A check that passes then, but fails if the work is merely
//! skipped, looks at too little.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::dry_run::dry_runs;
use super::{Finding, Probed, SEED, joined, only_waits, solution_by_task};
use crate::files::load::LabFolder;
use crate::files::submission::Submission;
use crate::results::report::CheckReport;
use crate::run::checks::{CelCheck, Check};
use crate::run::grade::{grade, trusted};
use crate::run::steps::{Step, Wait};
use crate::syntax::cel::{Cel, Condition};
use crate::syntax::duration::LabDuration;
use crate::syntax::objects::ObjectRef;
use crate::text::text;

/// Time for a decoy to start, and for a controller to correct a status.
const SETTLE_TIME: LabDuration = LabDuration::seconds(10);

/// Maximum number of objects that a shortcut changes for one selector.
const OBJECTS_MAX: usize = 10;

/// Kinds for which a decoy makes no sense: the name is all there is to them, or the cluster creates them.
const WITHOUT_DECOY: [&str; 5] = ["Event", "Lease", "Namespace", "Node", "ServiceAccount"];

/// The results of a task's checks, and the objects that they look at.
struct Outcome {
    checks: Vec<CheckReport>,
    /// The objects of each reference, at the end of the task.
    objects: Vec<Vec<Value>>,
}

/// Tries each shortcut that the lab allows in a task.
pub(super) fn probe(lab: &LabFolder, index: usize) -> Probed {
    let (task, own) = (&lab.lab.tasks[index], solution_by_task(lab).swap_remove(index));
    if own.iter().all(only_waits) {
        return Probed::default();
    }
    let waits: Vec<Step> = own.iter().filter(|step| only_waits(step)).cloned().collect();
    let (solved, skipped) = (play(lab, index, own.clone()), play(lab, index, waits.clone()));
    let of_objects = |steps: fn(&[Value], &[Value]) -> Vec<Value>| -> Vec<Step> {
        let steps =
            solved.objects.iter().zip(&skipped.objects).flat_map(|(wanted, present)| steps(wanted, present));
        let steps = steps.map(|step| serde_json::from_value::<Step>(step).expect("the step is valid"));
        waits.iter().cloned().chain(steps).collect()
    };
    let shortcuts = [
        ("dry-run", text!("dry runs pass"), own.iter().flat_map(dry_runs).collect()),
        ("status", text!("a patched status passes"), of_objects(status_patches)),
        ("decoy", text!("an object with nothing but the right name and labels passes"), of_objects(decoys)),
    ];
    let mut probed = Probed { runs: 2, ..Probed::default() };
    for (name, action, mut steps) in shortcuts {
        steps.retain(|step| only_waits(step) || step.is_allowed(&lab.lab.submission.allow));
        if steps.iter().all(only_waits) {
            continue;
        }
        (probed.probes, probed.runs) = (probed.probes + 1, probed.runs + 1);
        let faked = play(lab, index, steps).checks;
        let gained =
            faked.iter().zip(&skipped.checks).filter(|(faked, skipped)| faked.points > skipped.points);
        let checks =
            gained.map(|(check, _)| format!("{}/{}", task.id, check.id)).collect::<Vec<_>>().join(", ");
        if !checks.is_empty() {
            let what = text!("{action} {checks}");
            probed.findings.push(Finding { probe: format!("{name}.{}", task.id), what });
        }
    }
    probed
}

/// Grades the solution up to a task, with other steps in that task.
fn play(lab: &LabFolder, index: usize, mut steps: Vec<Step>) -> Outcome {
    let mut lab = lab.clone();
    let mut by_task = solution_by_task(&lab);
    steps.push(Step { wait: Some(Wait::For(SETTLE_TIME)), ..Step::default() });
    by_task[index] = steps;
    lab.lab.tasks.truncate(index + 1);
    let checks = &mut lab.lab.tasks[index].checks;
    let own = checks.len();
    checks.extend(references(checks).into_iter().map(observer));
    let submission = Submission { steps: joined(&lab, by_task), ..lab.solution.clone() };
    let mut checks = grade(&lab, &submission, &trusted("shortcut", SEED)).tasks.swap_remove(index).checks;
    let observed = |check: CheckReport| match &check.evidence["observed"] {
        Value::Array(items) => items.iter().take(OBJECTS_MAX).cloned().collect(),
        Value::Null => Vec::new(),
        object => vec![object.clone()],
    };
    let objects = checks.split_off(own).into_iter().map(observed).collect();
    Outcome { checks, objects }
}

/// The objects that checks look at, each once.
fn references(checks: &[Check]) -> Vec<ObjectRef> {
    let mut references = Vec::new();
    for reference in checks.iter().flat_map(|check| check.verb().1.objects()) {
        if !references.contains(reference) {
            references.push(reference.clone());
        }
    }
    references
}

/// A check without points whose evidence contains the objects.
fn observer(reference: ObjectRef) -> Check {
    let cel = Cel::compile("observed == observed").expect("the expression is valid");
    let objects = BTreeMap::from([("observed".to_owned(), reference)]);
    Check { cel: Some(CelCheck(Condition { objects, ..Condition::alone(cel) })), ..Check::default() }
}

/// Steps that give each object the status that it has in the solution.
fn status_patches(wanted: &[Value], present: &[Value]) -> Vec<Value> {
    let patch = |object: &Value| {
        let metadata = &object["metadata"];
        let model =
            wanted.iter().find(|model| model["metadata"]["name"] == metadata["name"]).or(wanted.first())?;
        let mut status = model.get("status").filter(|status| status.is_object())?.clone();
        if let Some(generation) = status.get_mut("observedGeneration") {
            generation.clone_from(&metadata["generation"]);
        }
        Some(json!({"patch": {
            "apiVersion": object["apiVersion"], "kind": object["kind"].as_str()?, "namespace": metadata["namespace"],
            "name": metadata["name"], "subresource": "status", "type": "merge", "patch": {"status": status},
        }}))
    };
    present.iter().filter_map(patch).collect()
}

/// Steps that replace each object of the solution by one with the same name and labels that does nothing.
fn decoys(wanted: &[Value], present: &[Value]) -> Vec<Value> {
    let mut steps = Vec::new();
    for model in wanted {
        let Some(kind) = model["kind"].as_str().filter(|kind| !WITHOUT_DECOY.contains(kind)) else {
            continue;
        };
        let (version, name, namespace) =
            (&model["apiVersion"], &model["metadata"]["name"], &model["metadata"]["namespace"]);
        if present.iter().any(|object| object["metadata"]["name"] == *name) {
            steps.push(json!({"delete": {
                "apiVersion": version, "kind": kind, "namespace": namespace, "name": name, "gracePeriodSeconds": 0,
            }}));
        }
        let pod = json!({"nodeName": model["spec"]["nodeName"], "containers": [{"name": "decoy", "image": "registry.k8s.io/pause"}]});
        let labels = json!({"decoy": name});
        let spec = match kind {
            "Pod" => pod,
            "Service" => json!({"ports": [{"port": 1}]}),
            "DaemonSet" | "Deployment" | "ReplicaSet" | "StatefulSet" => json!({
                "replicas": model["spec"]["replicas"], "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": pod},
            }),
            _ => Value::Null,
        };
        let metadata = json!({"name": name, "namespace": namespace, "labels": model["metadata"]["labels"]});
        let decoy = json!({"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec});
        steps.push(json!({"create": {"manifest": without_nulls(decoy)}}));
    }
    steps
}

fn without_nulls(value: Value) -> Value {
    let Value::Object(fields) = value else { return value };
    let fields = fields.into_iter().filter(|(_, field)| !field.is_null());
    Value::Object(fields.map(|(name, field)| (name, without_nulls(field))).collect())
}
