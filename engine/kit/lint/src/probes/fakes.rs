//! Probes that fake the result of a task instead of doing its work. If a check passes with a fake, but fails when the
//! work is merely skipped, it looks at too little.

use labkit_api::json::Json;
use labkit_checks::Check;
use labkit_notation::objects::{ObjectRef, resource};
use labkit_notation::shell_words::{shell_quoted, split};
use labkit_reports::report::CheckReport;
use labkit_steps::{RequestMethod, Step};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::dry_run::{dry_runs, plain_request, writes};
use crate::actions::{etcdctl_step, in_place_of, only_waits, step, writes_to_api};
use crate::effect::workloads::pod_of;
use crate::effect::{Change, kind_of, replaced};
use crate::subject::inventory::deletion;
use crate::subject::{Outcome, Subject};

/// Maximum number of objects that a fake changes for one selector.
const OBJECTS_MAX: usize = 10;

/// Kinds for which a decoy makes no sense: the name is all there is to them, or the cluster creates them.
const WITHOUT_DECOY: [&str; 5] = ["Event", "Lease", "Namespace", "Node", "ServiceAccount"];

/// A way to imitate the work of a task.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fake {
    /// The solution's writes are sent as dry runs.
    DryRun,
    /// The existing objects get the status that they have after the solution.
    Status,
    /// Objects that do nothing get the names and labels of the solution's objects.
    Decoy,
}

impl Fake {
    /// The name of the probe in a finding.
    fn name(self) -> &'static str {
        match self {
            Fake::DryRun => "dry-run",
            Fake::Status => "status",
            Fake::Decoy => "decoy",
        }
    }

    /// The beginning of a finding, which the names of the checks follow.
    fn description(self) -> Text {
        match self {
            Fake::DryRun => text!("dry runs pass"),
            Fake::Status => text!("a patched status passes"),
            Fake::Decoy => text!("an object with nothing but the right name and labels passes"),
        }
    }

    fn steps(self, subject: &Subject<'_>) -> Vec<Step> {
        let steps_for_objects = match self {
            Fake::DryRun => return subject.steps.iter().flat_map(dry_runs).collect(),
            Fake::Status => status_patches,
            Fake::Decoy => decoys,
        };
        let mut steps = subject.steps_where(only_waits);
        for (wanted, present) in subject.solved.objects.iter().zip(&subject.skipped.objects) {
            steps.extend(steps_for_objects(first_few(wanted), first_few(present)));
        }
        steps
    }
}

/// Tries each fake that the lab allows.
pub(super) fn probe(subject: &Subject<'_>) {
    if subject.steps.iter().all(only_waits) {
        return;
    }
    for fake in [Fake::DryRun, Fake::Status, Fake::Decoy] {
        try_fake(subject, fake);
    }
    read_instead_of_writing(subject);
}

/// Reports the checks that a fake passes.
fn try_fake(subject: &Subject<'_>, fake: Fake) {
    let mut steps = fake.steps(subject);
    steps.retain(|step| subject.allows(step));
    if steps.iter().all(only_waits) {
        return;
    }
    let Some(outcome) = subject.attempt(steps) else { return };
    let mut fooled_checks = improved_checks(&outcome, &subject.skipped);
    if fake == Fake::Decoy {
        fooled_checks.retain(|check| !is_partial_credit(subject, &outcome, check));
    }
    let action = fake.description();
    subject.report(fake.name(), fooled_checks, |checks| text!("{action} {checks}"));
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

/// Whether the right name and labels may be all that a task asks of a change. A new workload also has to run. For any
/// other new object, the list of free values shows whether its fields are needed.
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
fn improved_checks<'a>(outcome: &'a Outcome, other: &Outcome) -> Vec<&'a CheckReport> {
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
        && !improved_checks(&read, &subject.skipped).is_empty()
    {
        // The other steps may have earned these points.
        let unread = subject.grade_in(subject.lab, others);
        subject.report("reads", improved_checks(&read, &unread), |checks| {
            text!("reading instead of writing passes {checks}")
        });
    }
}

/// Returns the steps that read what a step writes, or `None` if it writes neither an object nor a key.
fn reads(subject: &Subject<'_>, write: &Step) -> Option<Vec<Step>> {
    let steps = if let Some(etcdctl) = &write.etcdctl {
        vec![read_of_key(&etcdctl.0)?]
    } else if writes_to_api(write) {
        reads_of_objects(subject, write)
    } else {
        return None;
    };
    Some(steps.into_iter().map(|read| in_place_of(write, read)).collect())
}

/// Returns the `get` for the key of a `put` or a `del`. A command with unbalanced quotes writes no key.
fn read_of_key(etcdctl_arguments: &str) -> Option<Step> {
    let words = split(etcdctl_arguments).ok()?;
    let [command, key, ..] = &words[..] else { return None };
    matches!(command.as_str(), "put" | "del").then(|| etcdctl_step(format!("get {}", shell_quoted(key))))
}

fn reads_of_objects(subject: &Subject<'_>, write: &Step) -> Vec<Step> {
    let mut paths: Vec<String> = writes(write).into_iter().map(|request| request.path).collect();
    if paths.is_empty() {
        // A kubectl command does not show its requests.
        paths.extend(subject.changes.all().take(OBJECTS_MAX).filter_map(path));
    }
    let get = |path| Step { request: Some(plain_request(RequestMethod::Get, path)), ..Step::default() };
    paths.into_iter().map(get).collect()
}

/// Returns the path of an object in the API, unless labkit cannot resolve its kind.
fn path(object: &Value) -> Option<String> {
    let resource = resource(kind_of(object), object["apiVersion"].as_str()).ok()?;
    Some(resource.path(object.namespace(), Some(object.name())))
}

/// Steps that give each object the status that it has in the solution.
fn status_patches(wanted: &[Value], present: &[Value]) -> Vec<Step> {
    let patch = |object: &Value| {
        let metadata = &object["metadata"];
        let model = wanted.iter().find(|model| model.name() == object.name()).or(wanted.first())?;
        let mut status = model.get("status").filter(|status| status.is_object())?.clone();
        if let Some(generation) = status.get_mut("observedGeneration") {
            generation.clone_from(&metadata["generation"]);
        }
        let patch = json!({
            "apiVersion": object["apiVersion"],
            "kind": object["kind"].as_str()?,
            "namespace": metadata["namespace"],
            "name": metadata["name"],
            "subresource": "status",
            "type": "merge",
            "patch": {"status": status},
        });
        Some(step(json!({"patch": patch})))
    };
    present.iter().filter_map(patch).collect()
}

/// Steps that replace each object of the solution by one with the same name and labels that does nothing.
fn decoys(wanted: &[Value], present: &[Value]) -> Vec<Step> {
    let mut steps = Vec::new();
    for model in wanted {
        let Some(kind) = model["kind"].as_str().filter(|kind| !WITHOUT_DECOY.contains(kind)) else {
            continue;
        };
        let name = model.name();
        if present.iter().any(|object| object.name() == name) {
            steps.push(deletion(model));
        }
        steps.push(step(json!({"create": {"manifest": decoy_of(model, kind)}})));
    }
    steps
}

/// Returns the smallest valid object with the name and the labels of `model`.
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
