//! A student skips the work of a task and fakes its result. A check that passes then, but fails if the work is merely
//! skipped, looks at too little.

use labkit_api::json::Json;
use labkit_checks::Check;
use labkit_notation::objects::{ObjectRef, resource};
use labkit_notation::shell_words::{shell_quoted, split};
use labkit_reports::report::CheckReport;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::dry_run::{dry_runs, writes};
use crate::actions::{in_place_of, only_waits, step, writes_to_api};
use crate::effect::workloads::pod_of;
use crate::effect::{Change, kind_of, replaced};
use crate::subject::{Outcome, Subject};

/// Maximum number of objects that a fake changes for one selector.
const OBJECTS_MAX: usize = 10;

/// Kinds for which a decoy makes no sense: the name is all there is to them, or the cluster creates them.
const WITHOUT_DECOY: [&str; 5] = ["Event", "Lease", "Namespace", "Node", "ServiceAccount"];

/// Tries each fake that the lab allows.
pub(super) fn probe(subject: &Subject<'_>) {
    if subject.steps.iter().all(only_waits) {
        return;
    }
    let of_objects = |steps: fn(&[Value], &[Value]) -> Vec<Value>| -> Vec<Step> {
        let objects = subject.solved.objects.iter().zip(&subject.skipped.objects);
        let steps = objects.flat_map(|(wanted, present)| steps(first_few(wanted), first_few(present)));
        subject.steps_where(only_waits).into_iter().chain(steps.map(step)).collect()
    };
    let as_dry_runs = subject.steps.iter().flat_map(dry_runs).collect();
    try_fake(subject, "dry-run", text!("dry runs pass"), as_dry_runs);
    try_fake(subject, "status", text!("a patched status passes"), of_objects(status_patches));
    let action = text!("an object with nothing but the right name and labels passes");
    try_fake(subject, "decoy", action, of_objects(decoys));
    read_instead_of_writing(subject);
}

/// Reports the checks that the steps of a fake pass.
fn try_fake(subject: &Subject<'_>, name: &str, action: Text, mut steps: Vec<Step>) {
    steps.retain(|step| subject.allows(step));
    if steps.iter().all(only_waits) {
        return;
    }
    let Some(faked) = subject.attempt(steps) else { return };
    let mut gained = gained(&faked, &subject.skipped);
    if name == "decoy" {
        gained.retain(|check| !is_partial_credit(subject, &faked, check));
    }
    subject.report(name, gained, |checks| text!("{action} {checks}"));
}

/// Whether a decoy may deserve a check's points: another check of the same objects fails, or a name and labels may be all
/// that the task asks for.
fn is_partial_credit(subject: &Subject<'_>, faked: &Outcome, report: &CheckReport) -> bool {
    let checks = &subject.task.checks;
    let objects = checks.iter().find(|check| check.id == report.id).map(Check::objects).unwrap_or_default();
    // A check without objects, such as `can` or `reach`, may be about the same ones.
    let is_related = |others: Vec<&ObjectRef>| {
        objects.is_empty() || others.is_empty() || others.iter().any(|other| objects.contains(other))
    };
    let fails_related_check = checks.iter().zip(&faked.checks).any(|(check, report)| {
        check.answer.is_none() && report.points < report.points_max && is_related(check.objects())
    });
    let changes = &subject.effect.changes;
    fails_related_check || (!changes.is_empty() && changes.iter().all(may_need_only_metadata))
}

/// A new workload has to run. Whether any other new object needs its fields is in the list of free values.
fn may_need_only_metadata(change: &Change) -> bool {
    if change.is_creation() {
        return pod_of(&change.after).is_none();
    }
    let unlabelled = |object: &Value| {
        let bare = replaced(object, "/metadata/labels", &Value::Null);
        replaced(&bare, "/spec/template/metadata/labels", &Value::Null)
    };
    unlabelled(&change.before) == unlabelled(&change.after)
}

fn first_few(objects: &[Value]) -> &[Value] {
    &objects[..objects.len().min(OBJECTS_MAX)]
}

/// The checks that have more points than in another outcome.
fn gained<'a>(outcome: &'a Outcome, other: &Outcome) -> Vec<&'a CheckReport> {
    let pairs = outcome.checks.iter().zip(&other.checks);
    pairs.filter(|(check, other)| check.points > other.points).map(|(check, _)| check).collect()
}

/// Replaces the writes by reads, and keeps the other steps.
fn read_instead_of_writing(subject: &Subject<'_>) {
    let others = subject.steps_where(|step| reads(subject, step).is_none());
    let replaced = |step: &Step| reads(subject, step).unwrap_or_else(|| vec![step.clone()]);
    let steps: Vec<Step> = subject.steps.iter().flat_map(replaced).collect();
    if steps.len() == others.len() {
        return;
    }
    if let Some(read) = subject.attempt(steps)
        && !gained(&read, &subject.skipped).is_empty()
    {
        // The other steps may have earned these points.
        let unread = subject.grade_in(subject.lab, others);
        subject.report("reads", gained(&read, &unread), |checks| {
            text!("reading instead of writing passes {checks}")
        });
    }
}

/// The steps that read what a step writes, if it writes an object or a key.
fn reads(subject: &Subject<'_>, write: &Step) -> Option<Vec<Step>> {
    let reads: Vec<Value> = if let Some(etcdctl) = &write.etcdctl {
        let words = split(&etcdctl.0).ok()?;
        let [command, key, ..] = &words[..] else { return None };
        if !matches!(command.as_str(), "put" | "del") {
            return None;
        }
        vec![json!({"etcdctl": format!("get {}", shell_quoted(key))})]
    } else if writes_to_api(write) {
        let mut paths: Vec<String> = writes(write).into_iter().map(|request| request.path).collect();
        if paths.is_empty() {
            // A kubectl command does not show its requests.
            paths.extend(subject.changes.all().take(OBJECTS_MAX).filter_map(path));
        }
        paths.iter().map(|path| json!({"request": {"method": "GET", "path": path}})).collect()
    } else {
        return None;
    };
    Some(reads.into_iter().map(|read| in_place_of(write, step(read))).collect())
}

fn path(object: &Value) -> Option<String> {
    let resource = resource(kind_of(object), object["apiVersion"].as_str()).ok()?;
    Some(resource.path(object.namespace(), Some(object.name())))
}

/// Steps that give each object the status that it has in the solution.
fn status_patches(wanted: &[Value], present: &[Value]) -> Vec<Value> {
    let patch = |object: &Value| {
        let metadata = &object["metadata"];
        let model = wanted.iter().find(|model| model.name() == object.name()).or(wanted.first())?;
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
        let name = model.name();
        if present.iter().any(|object| object.name() == name) {
            steps.push(json!({"delete": {
                "apiVersion": model["apiVersion"],
                "kind": kind,
                "namespace": model["metadata"]["namespace"],
                "name": name,
                "gracePeriodSeconds": 0,
            }}));
        }
        steps.push(json!({"create": {"manifest": decoy_of(model, kind)}}));
    }
    steps
}

fn decoy_of(model: &Value, kind: &str) -> Value {
    let name = model.name();
    let containers = json!([{"name": "decoy", "image": "registry.k8s.io/pause"}]);
    let pod = json!({"nodeName": model["spec"]["nodeName"], "containers": containers});
    let labels = json!({"decoy": name});
    let spec = match kind {
        "Pod" => pod,
        "Service" => json!({"ports": [{"port": 1}]}),
        "DaemonSet" | "Deployment" | "ReplicaSet" | "StatefulSet" => json!({
            "replicas": model["spec"]["replicas"],
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        }),
        _ => Value::Null,
    };
    let metadata = &model["metadata"];
    without_nulls(json!({
        "apiVersion": model["apiVersion"],
        "kind": kind,
        "metadata": {"name": name, "namespace": metadata["namespace"], "labels": metadata["labels"]},
        "spec": spec,
    }))
}

fn without_nulls(value: Value) -> Value {
    let Value::Object(fields) = value else { return value };
    let fields = fields.into_iter().filter(|(_, field)| !field.is_null());
    Value::Object(fields.map(|(name, field)| (name, without_nulls(field))).collect())
}
