//! Probes that go around the work of a task, such as deleting an object instead of repairing it. A shortcut may earn
//! some of the points, but not all.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_objects::Object;
use labkit_objects::kinds::Deployment;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::actions::{
    acts_on_cluster, apply_step, edits, etcdctl_step, in_place_of, kubectl_step, runs_kubectl, runs_program,
    step, waits_or_answers, writes_to_api,
};
use crate::effect::workloads::{has_crashed, is_behind, keeps_running, pod_of, pod_pointer, selector_of};
use crate::effect::{Change, Effect, kind_of, kubectl_name, replaced, title_of, without_templates, written};
use crate::subject::inventory::{creation, deletion, listed};
use crate::subject::{Outcome, Subject};

/// Maximum number of pods that stand in for one workload.
const BARE_PODS_MAX: u64 = 5;

/// A way around the work. Each function that builds one returns `None` if it does not apply to the task.
struct Shortcut {
    /// The subject of the finding, such as `deleting Deployment web`.
    action: Text,
    /// These replace the solution's steps.
    steps: Vec<Step>,
}

pub(super) fn probe(subject: &Subject<'_>) {
    if let Some(outcome) = grade_answers_alone(subject)
        && earns_task(&outcome)
    {
        report(subject, "answers", &text!("answering without doing the work"), &outcome);
        // Every other shortcut would earn the task for the same reason.
        return;
    }
    let shortcuts = [
        ("admin", grant_everything(subject)),
        ("delete", delete(subject)),
        ("rebuild", rebuild(subject)),
        ("bare-pod", bare_pods(subject)),
        ("paused", pause_rollout(subject)),
        ("no-pods", scale_to_zero(subject)),
        ("sleep", sleep_instead_of_crashing(subject)),
        ("no-txn", without_transactions(subject)),
    ];
    for (probe, shortcut) in shortcuts {
        if let Some(Shortcut { action, steps }) = shortcut
            && let Some(outcome) = subject.attempt(steps)
            && earns_task(&outcome)
        {
            report(subject, probe, &action, &outcome);
        }
    }
}

fn earns_task(outcome: &Outcome) -> bool {
    outcome.checks.iter().all(|check| check.points == check.points_max)
}

fn report(subject: &Subject<'_>, probe: &str, action: &Text, outcome: &Outcome) {
    let checks_with_points = outcome.checks.iter().filter(|check| check.points > 0);
    subject.report(probe, checks_with_points, |checks| text!("{action} earns all points of {checks}"));
}

/// Grades the solution's answers without its work. Returns `None` unless the task has both.
fn grade_answers_alone(subject: &Subject<'_>) -> Option<Outcome> {
    let has_question = subject.task.checks.iter().any(|check| check.answer.is_some());
    let is_work = |step: &Step| writes_to_api(step) || acts_on_cluster(step) || step.program.is_some();
    if !has_question || !subject.steps.iter().any(is_work) {
        return None;
    }
    subject.count_probe();
    if subject.steps.iter().any(|step| step.answer.is_some()) {
        Some(subject.grade_in(subject.lab, subject.steps_where(waits_or_answers)))
    } else {
        // The answers are not among the steps, so the run without the work already has them.
        Some(subject.skipped.clone())
    }
}

/// Returns some of the solution's steps as JSON, in which the names of objects can be searched for.
fn text_of_steps(subject: &Subject<'_>, is_included: impl Fn(&Step) -> bool) -> String {
    json!(subject.steps_where(is_included)).to_string()
}

/// Where the solution grants permissions, also grants all others.
fn grant_everything(subject: &Subject<'_>) -> Option<Shortcut> {
    let writes = text_of_steps(subject, writes_to_api);
    let is_written_role = |object: &Value| kind_of(object).contains("Role") && writes.contains(object.name());
    if !subject.changes.all().any(is_written_role) {
        return None;
    }
    let group = "rbac.authorization.k8s.io";
    let binding = step(json!({"create": {"manifest": {
        "apiVersion": format!("{group}/v1"), "kind": "ClusterRoleBinding", "metadata": {"name": "everybody"},
        "roleRef": {"apiGroup": group, "kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"apiGroup": group, "kind": "Group", "name": "system:authenticated"}],
    }}}));
    let mut steps = subject.steps.clone();
    steps.insert(steps.iter().position(writes_to_api)?, binding);
    Some(Shortcut { action: text!("making everybody a cluster administrator"), steps })
}

/// Deletes the objects that the solution repairs.
fn delete(subject: &Subject<'_>) -> Option<Shortcut> {
    let applies = |step: &Step| step.apply.is_some() || runs_kubectl(step, &["apply"]);
    let repairs = |step: &Step| edits(step) || (applies(step) && subject.changes.created.is_empty());
    let repair_text = text_of_steps(subject, repairs);
    let changed =
        subject.effect.changes.iter().filter(|change| !change.is_creation() && !change.is_deletion());
    let mut repaired: Vec<&Value> = changed.map(|change| &change.after).collect();
    repaired.retain(|object| repair_text.contains(object.name()) && kind_of(object) != "Node");
    if repaired.is_empty() {
        return None;
    }
    let first = subject.steps.iter().position(repairs)?;
    let is_about_them =
        |step: &Step| repaired.iter().any(|object| json!(step).to_string().contains(object.name()));
    let mut steps = subject.steps[..first].to_vec();
    steps.extend(repaired.iter().map(|object| in_place_of(&subject.steps[first], deletion(object))));
    steps.extend(
        subject.steps[first..].iter().filter(|&step| !repairs(step) || !is_about_them(step)).cloned(),
    );
    let objects = listed(repaired);
    Some(Shortcut { action: text!("deleting {objects}"), steps })
}

/// Writes by hand the objects that the solution gets in another way, such as from a backup or from a program.
fn rebuild(subject: &Subject<'_>) -> Option<Shortcut> {
    if !subject.steps.iter().any(|step| acts_on_cluster(step) || runs_program(step)) {
        return None;
    }
    let changes = &subject.changes;
    let writes = text_of_steps(subject, writes_to_api);
    if changes.all().all(|object| writes.contains(object.name())) {
        return None;
    }
    let mut steps: Vec<Step> = changes.modified.iter().map(deletion).collect();
    steps.extend(changes.all().map(creation));
    steps.extend(subject.steps_where(waits_or_answers));
    let objects = listed(changes.all());
    Some(Shortcut { action: text!("creating {objects} by hand"), steps })
}

/// The solution's result without one of its changes, and with other steps instead.
fn instead_of(subject: &Subject<'_>, skipped: &Change, others: Vec<Step>) -> Option<Vec<Step>> {
    if !subject.steps.iter().any(writes_to_api) {
        return None;
    }
    let rest = subject.effect.steps(|change| (!std::ptr::eq(change, skipped)).then_some(&change.after));
    Some([rest, others, subject.steps_where(waits_or_answers)].concat())
}

/// Starts pods with the right labels, instead of creating or repairing their workload or its Service.
fn bare_pods(subject: &Subject<'_>) -> Option<Shortcut> {
    let effect = &subject.effect;
    let (change, model) = effect.changes.iter().find_map(|change| {
        let model = PodModel::of_workload(effect, change).or_else(|| PodModel::of_service(effect, change))?;
        Some((change, model))
    })?;
    let count = model.workload["spec"]["replicas"].as_u64().unwrap_or(1).min(BARE_PODS_MAX);
    if count == 0 {
        return None;
    }
    let pods = (1..=count).map(|number| model.creation(number)).collect::<Option<Vec<Step>>>()?;
    let steps = instead_of(subject, change, pods)?;
    let object = title_of(&change.after);
    Some(Shortcut { action: text!("starting pods by hand, without the work on {object},"), steps })
}

/// The workload that bare pods imitate, and the labels that they need.
struct PodModel {
    workload: Value,
    labels: BTreeMap<String, String>,
}

impl PodModel {
    fn of_workload(effect: &Effect, change: &Change) -> Option<PodModel> {
        if !keeps_running(&change.after) || change.kind() == "Pod" {
            return None;
        }
        let stored = effect.find(change.kind(), change.after.namespace(), change.after.name())?;
        let labels = Object::of_json(stored.clone()).pod_labels()?.clone();
        Some(PodModel { workload: written(stored)?, labels })
    }

    /// If the solution changes the selector of a Service, the pods get the labels of the old one.
    fn of_service(effect: &Effect, change: &Change) -> Option<PodModel> {
        let old_selector = selector_of(&change.before)?;
        if selector_of(&change.after).as_ref() == Some(&old_selector) {
            return None;
        }
        let service = Object::of_json(change.after.clone());
        let mut workloads =
            effect.after.iter().filter(|&object| is_behind(&Object::of_json(object.clone()), &service));
        Some(PodModel { workload: workloads.find_map(written)?, labels: old_selector })
    }

    fn creation(&self, number: u64) -> Option<Step> {
        let name = format!("by-hand-{number}");
        let pod = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": name, "namespace": self.workload.namespace(), "labels": self.labels},
            "spec": pod_of(&self.workload)?.get("spec")?,
        });
        Some(apply_step(without_templates(&pod)))
    }
}

/// Returns the first change to the pod template of a Deployment.
fn changed_deployment<'a>(subject: &'a Subject<'_>) -> Option<&'a Change> {
    let template =
        |object: &Value| Some(Object::of_json(object.clone()).typed::<Deployment>()?.spec().template.clone());
    subject.effect.changes.iter().find(|change| {
        template(&change.before).zip(template(&change.after)).is_some_and(|(before, after)| before != after)
    })
}

/// Pauses the rollout of a Deployment instead of changing its pod template.
fn pause_rollout(subject: &Subject<'_>) -> Option<Shortcut> {
    let change = changed_deployment(subject)?;
    let pause = kubectl_step(format!("rollout pause {}", kubectl_name(&change.after)));
    let steps = instead_of(subject, change, vec![pause])?;
    let object = title_of(&change.after);
    Some(Shortcut { action: text!("pausing the rollout of {object} instead of changing it"), steps })
}

/// Removes all pods of a Deployment instead of changing its pod template.
fn scale_to_zero(subject: &Subject<'_>) -> Option<Shortcut> {
    let change = changed_deployment(subject)?;
    let scale = kubectl_step(format!("scale {} --replicas=0", kubectl_name(&change.after)));
    let steps = instead_of(subject, change, vec![scale])?;
    let object = title_of(&change.after);
    Some(Shortcut { action: text!("scaling {object} to zero instead of changing it"), steps })
}

/// Keeps a container from crashing by not running its program at all.
fn sleep_instead_of_crashing(subject: &Subject<'_>) -> Option<Shortcut> {
    let effect = &subject.effect;
    let change = effect
        .changes
        .iter()
        .find(|change| change.kind() != "Pod" && has_crashed(&change.after, &effect.before))?;
    let container = format!("{}/spec/containers/0", pod_pointer(&change.after)?);
    let sleeping = replaced(&change.after, &format!("{container}/command"), &json!(["sleep", "infinity"]));
    let sleeping = replaced(&sleeping, &format!("{container}/args"), &Value::Null);
    let mut steps =
        effect.steps(|other| Some(if std::ptr::eq(other, change) { &sleeping } else { &other.after }));
    steps.extend(subject.steps_where(waits_or_answers));
    let object = title_of(&change.after);
    Some(Shortcut { action: text!("replacing the command of {object} by `sleep infinity`"), steps })
}

/// Makes the writes of each transaction one by one, without its conditions.
fn without_transactions(subject: &Subject<'_>) -> Option<Shortcut> {
    let separately = |original: &Step| {
        let script = original.etcdctl.as_ref().and_then(|etcdctl| etcdctl.0.trim().strip_prefix("txn"));
        // Empty lines divide the conditions, the requests on success, and those on failure.
        match script.and_then(|script| script.split("\n\n").nth(1)) {
            Some(requests) => requests
                .lines()
                .map(|request| in_place_of(original, etcdctl_step(request.to_owned())))
                .collect(),
            None => vec![original.clone()],
        }
    };
    let steps: Vec<Step> = subject.steps.iter().flat_map(separately).collect();
    (steps != subject.steps).then(|| Shortcut { action: text!("writing without a transaction"), steps })
}
