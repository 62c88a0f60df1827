//! A student finds a way around the work of a task. It may earn some points, but not all.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::Deployment;
use labkit_api::json::Json;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::actions::{
    acts_on_cluster, edits, in_place_of, runs_kubectl, runs_program, step, waits_or_answers, writes_to_api,
};
use crate::effect::workloads::{
    has_crashed, is_behind, keeps_running, pod_labels, pod_of, pod_pointer, selector_of,
};
use crate::effect::{
    Change, Effect, kind_of, kubectl_name, replaced, title_of, typed, without_templates, written,
};
use crate::subject::inventory::{creation, deletion, listed};
use crate::subject::{Outcome, Subject};

/// Maximum number of pods that stand in for one workload.
const BARE_PODS_MAX: u64 = 5;

/// A description and the steps of a shortcut, if it applies to the task.
type Shortcut = Option<(Text, Vec<Step>)>;

pub(super) fn probe(subject: &Subject<'_>) {
    if answers_suffice(subject) {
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
        if let Some((action, steps)) = shortcut
            && let Some(outcome) = subject.attempt(steps)
        {
            report_if_earned(subject, probe, &action, &outcome);
        }
    }
}

/// Reports a shortcut that earns the task, and returns whether it does.
fn report_if_earned(subject: &Subject<'_>, probe: &str, action: &Text, outcome: &Outcome) -> bool {
    let earns_task = outcome.checks.iter().all(|check| check.points == check.points_max);
    let paying = outcome.checks.iter().filter(|check| earns_task && check.points > 0);
    subject.report(probe, paying, |checks| text!("{action} earns all points of {checks}"));
    earns_task
}

/// Gives the answers, and skips the work.
fn answers_suffice(subject: &Subject<'_>) -> bool {
    let has_question = subject.task.checks.iter().any(|check| check.answer.is_some());
    let is_work = |step: &Step| writes_to_api(step) || acts_on_cluster(step) || step.program.is_some();
    if !has_question || !subject.steps.iter().any(is_work) {
        return false;
    }
    subject.count_probe();
    let has_answer_step = subject.steps.iter().any(|step| step.answer.is_some());
    let answered =
        has_answer_step.then(|| subject.grade_in(subject.lab, subject.steps_where(waits_or_answers)));
    let action = text!("answering without doing the work");
    report_if_earned(subject, "answers", &action, answered.as_ref().unwrap_or(&subject.skipped))
}

/// Where the solution grants permissions, also grants all others.
fn grant_everything(subject: &Subject<'_>) -> Shortcut {
    let written = json!(subject.steps_where(writes_to_api)).to_string();
    if !subject
        .changes
        .all()
        .any(|object| kind_of(object).contains("Role") && written.contains(object.name()))
    {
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
    Some((text!("making everybody a cluster administrator"), steps))
}

/// Deletes the objects that the solution repairs.
fn delete(subject: &Subject<'_>) -> Shortcut {
    let applies = |step: &Step| step.apply.is_some() || runs_kubectl(step, &["apply"]);
    let repairs = |step: &Step| edits(step) || (applies(step) && subject.changes.created.is_empty());
    let named = json!(subject.steps_where(repairs)).to_string();
    let changed =
        subject.effect.changes.iter().filter(|change| !change.is_creation() && !change.is_deletion());
    let mut repaired: Vec<&Value> = changed.map(|change| &change.after).collect();
    repaired.retain(|object| named.contains(object.name()) && kind_of(object) != "Node");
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
    Some((text!("deleting {objects}"), steps))
}

/// Writes by hand the objects that the solution gets in another way, such as from a backup or from a program.
fn rebuild(subject: &Subject<'_>) -> Shortcut {
    if !subject.steps.iter().any(|step| acts_on_cluster(step) || runs_program(step)) {
        return None;
    }
    let changes = &subject.changes;
    let written = json!(subject.steps_where(writes_to_api)).to_string();
    if changes.all().all(|object| written.contains(object.name())) {
        return None;
    }
    let mut steps: Vec<Step> = changes.modified.iter().map(deletion).collect();
    steps.extend(changes.all().map(creation));
    steps.extend(subject.steps_where(waits_or_answers));
    let objects = listed(changes.all());
    Some((text!("creating {objects} by hand"), steps))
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
fn bare_pods(subject: &Subject<'_>) -> Shortcut {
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
    Some((text!("starting pods by hand, without the work on {object},"), steps))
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
        Some(PodModel { workload: written(stored)?, labels: pod_labels(stored)? })
    }

    /// If the solution changes the selector of a Service, the pods get the labels of the old one.
    fn of_service(effect: &Effect, change: &Change) -> Option<PodModel> {
        let old_selector = selector_of(&change.before)?;
        if selector_of(&change.after).as_ref() == Some(&old_selector) {
            return None;
        }
        let mut workloads = effect.after.iter().filter(|object| is_behind(object, &change.after));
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
        Some(step(json!({"apply": {"manifest": without_templates(&pod)}})))
    }
}

fn changed_deployment<'a>(subject: &'a Subject<'_>) -> Option<&'a Change> {
    let template = |object: &Value| Some(typed::<Deployment>(object)?.spec.template);
    subject.effect.changes.iter().find(|change| {
        template(&change.before).zip(template(&change.after)).is_some_and(|(before, after)| before != after)
    })
}

fn pause_rollout(subject: &Subject<'_>) -> Shortcut {
    let change = changed_deployment(subject)?;
    let pause = step(json!({"kubectl": format!("rollout pause {}", kubectl_name(&change.after))}));
    let object = title_of(&change.after);
    Some((
        text!("pausing the rollout of {object} instead of changing it"),
        instead_of(subject, change, vec![pause])?,
    ))
}

fn scale_to_zero(subject: &Subject<'_>) -> Shortcut {
    let change = changed_deployment(subject)?;
    let scale = step(json!({"kubectl": format!("scale {} --replicas=0", kubectl_name(&change.after))}));
    let object = title_of(&change.after);
    Some((
        text!("scaling {object} to zero instead of changing it"),
        instead_of(subject, change, vec![scale])?,
    ))
}

/// Keeps a container from crashing by not running its program at all.
fn sleep_instead_of_crashing(subject: &Subject<'_>) -> Shortcut {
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
    Some((
        text!("replacing the command of {object} by `sleep infinity`", object = title_of(&change.after)),
        steps,
    ))
}

/// Makes the writes of each transaction one by one, without its conditions.
fn without_transactions(subject: &Subject<'_>) -> Shortcut {
    let separately = |original: &Step| {
        let script = original.etcdctl.as_ref().and_then(|etcdctl| etcdctl.0.trim().strip_prefix("txn"));
        // Empty lines divide the conditions, the requests on success, and those on failure.
        match script.and_then(|script| script.split("\n\n").nth(1)) {
            Some(requests) => requests
                .lines()
                .map(|request| in_place_of(original, step(json!({"etcdctl": request}))))
                .collect(),
            None => vec![original.clone()],
        }
    };
    let steps: Vec<Step> = subject.steps.iter().flat_map(separately).collect();
    (steps != subject.steps).then(|| (text!("writing without a transaction"), steps))
}
