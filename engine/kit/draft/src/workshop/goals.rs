//! Chooses the checks of a lesson from what its commands have changed. A section with a check becomes a task.
//!
//! A reader may undo a step in the next one, so each check has to hold at some moment of its task. Reading and deleting earn
//! no points.

use std::cmp::Reverse;

use labkit_api::json::Json;
use labkit_lint::effect::workloads::{keeps_running, pod_of, pod_pointer};
use labkit_lint::effect::{Change, is_same, kind_of, kubectl_name, title_of};
use labkit_notation::objects::is_built_in;
use labkit_run::pattern::compare;
use labkit_text::{Text, text};
use serde_json::{Map, Value, json};

use super::lesson::Lesson;
use super::report::Finding;
use super::trial::state::State;
use super::trial::{Disturbed, Step, Trial};
use crate::names::{id_of_title, slug};

const CHECKS_MAX: usize = 3;

/// Maximum number of values in the pattern of a change, and of characters in each.
const VALUES_MAX: usize = 2;
const VALUE_LENGTH_MAX: usize = 60;

/// kubectl writes its own path into this annotation.
const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

pub(super) struct Task {
    pub id: String,
    pub section: usize,
    pub goals: Vec<Goal>,
}

pub(super) struct Goal {
    pub id: String,
    pub title: Text,
    /// The verb of the check, with its time window.
    pub check: Value,
    /// The index of the step that achieves it.
    pub step: usize,
    /// The object as it was written, and the fields that the check wants. A goal that counts changes has none.
    state: Option<(Value, Value)>,
}

/// A value that a change has set, or removed.
struct Edit {
    field: String,
    value: Value,
}

pub(super) fn tasks(lesson: &Lesson, trial: &Trial) -> Vec<Task> {
    let mut tasks: Vec<Task> = Vec::new();
    let steps: Vec<(usize, &Step)> = trial.steps.iter().enumerate().collect();
    for of_section in steps.chunk_by(|(_, one), (_, other)| one.section == other.section) {
        let section = of_section[0].1.section;
        let goals = of_section.iter().map(|(index, _)| goals_of_step(trial, *index)).collect();
        let id = Some(id_of_title(
            lesson.sections[section].title.trim_start_matches(|letter: char| !letter.is_alphabetic()),
        ));
        let id = id.filter(|id| id.starts_with(char::is_alphabetic) && !id.starts_with("task"));
        let task = Task {
            id: id.unwrap_or_else(|| format!("task-{}", tasks.len() + 1)),
            section,
            goals: most_telling(goals),
        };
        if !task.goals.is_empty() {
            tasks.push(Task { id: unique(&task.id, tasks.iter().map(|task| &task.id)), ..task });
        }
    }
    require_running(&mut tasks, &trial.end);
    tasks
}

/// Takes the first goal of each step, from the last step on, then the second ones, and so on.
fn most_telling(goals_by_step: Vec<Vec<Goal>>) -> Vec<Goal> {
    let mut ranked: Vec<(usize, Goal)> =
        goals_by_step.into_iter().flat_map(|goals| goals.into_iter().enumerate()).collect();
    ranked.sort_by_key(|(rank, goal)| (*rank, Reverse(goal.step)));
    let mut goals: Vec<Goal> = Vec::new();
    for (_, goal) in ranked {
        if goals.len() < CHECKS_MAX && goals.iter().all(|other| other.title != goal.title) {
            goals.push(goal);
        }
    }
    goals.sort_by_key(|goal| goal.step);
    for index in 0..goals.len() {
        goals[index].id = unique(&goals[index].id, goals[..index].iter().map(|goal| &goal.id));
    }
    goals
}

fn unique<'a>(id: &str, taken: impl Iterator<Item = &'a String> + Clone) -> String {
    let mut spellings =
        (1..).map(|number| if number == 1 { id.to_owned() } else { format!("{id}-{number}") });
    spellings.find(|id| taken.clone().all(|other| other != id)).expect("the numbers do not end")
}

/// Workloads come first.
fn goals_of_step(trial: &Trial, index: usize) -> Vec<Goal> {
    let step = &trial.steps[index];
    let mut changes: Vec<&Change> =
        step.effect.changes.iter().filter(|change| !change.is_deletion() && !is_of_helm(change)).collect();
    changes.sort_by_key(|change| (pod_pointer(&change.after).is_none(), change.kind() != "Service"));
    let mut goals: Vec<Goal> =
        changes.into_iter().map(|change| goal_of_change(trial, index, change)).collect();
    if let Some(Disturbed { workload, selector }) = &step.disturbed {
        let pods = json!({"kind": "Pod", "namespace": workload.namespace(), "labelSelector": selector});
        goals.push(Goal {
            id: slug(&format!("{}-pod-deleted", workload.name())),
            title: text!("A pod of {workload} was deleted", workload = title_of(workload)),
            check: json!({"changed": {"of": pods, "how": "deleted", "through": "api"}}),
            step: index,
            state: None,
        });
    }
    goals
}

/// Whether a change is Helm's record of a release.
pub(super) fn is_of_helm(change: &Change) -> bool {
    change.object()["type"] == "helm.sh/release.v1"
}

fn goal_of_change(trial: &Trial, step: usize, change: &Change) -> Goal {
    let object = title_of(&change.after);
    let (title, fields) = if change.is_creation() {
        (text!("{object} exists"), essentials(&change.after))
    } else {
        let mut edits = Vec::new();
        let fields = pattern_of_edits("", &change.before, &change.after, &mut edits)
            .filter(|_| change.kind() != "Secret");
        match fields {
            Some(fields) => (title_of_edits(&object, &edits), fields),
            None => (text!("{object} has changed"), json!({})),
        }
    };
    let id = slug(&format!("{} {}", change.kind(), change.after.name()));
    let with_fields = |mut verb: Value, key: &str| {
        if fields != json!({}) {
            verb[key] = fields.clone();
        }
        verb
    };
    let of = reference(&change.after);
    if has_held_before(trial, step, &change.after, &fields) {
        let check = json!({"changed": with_fields(json!({"of": of, "through": "api"}), "to")});
        return Goal { id, title, check, step, state: None };
    }
    let has = if fields == json!({}) { of } else { with_fields(json!({"of": of}), "fields") };
    let check = json!({"sometime": "task", "has": has});
    Goal { id, title, check, step, state: Some((change.after.clone(), fields)) }
}

/// Whether an object had these fields at the start of the lab, or earlier in the section. Then only a write shows the step.
fn has_held_before(trial: &Trial, step: usize, object: &Value, fields: &Value) -> bool {
    let versions = trial.steps[..=step].iter().flat_map(|earlier| {
        let changes = earlier.effect.changes.iter().filter(|change| is_same(change.object(), object));
        changes.map(|change| (earlier.section, &change.before))
    });
    let mut relevant = versions
        .enumerate()
        .filter(|(number, (section, _))| *number == 0 || *section == trial.steps[step].section);
    relevant.any(|(_, (_, version))| !version.is_null() && compare(fields, version).differences.is_empty())
}

/// An object as a check names it.
fn reference(object: &Value) -> Value {
    if is_built_in(object["apiVersion"].text()) {
        return kubectl_name(object).into();
    }
    let mut reference =
        json!({"apiVersion": object["apiVersion"], "kind": object["kind"], "name": object.name()});
    if !object.namespace().is_empty() {
        reference["namespace"] = object.namespace().into();
    }
    reference
}

/// The fields that tell a new object from one that only has its name.
fn essentials(object: &Value) -> Value {
    let nested = |pointer: &str, value: Value| {
        pointer.rsplit('/').filter(|key| !key.is_empty()).fold(value, |inner, key| json!({key: inner}))
    };
    if let (Some(pointer), Some(pod)) = (pod_pointer(object), pod_of(object)) {
        return nested(
            pointer,
            json!({"spec": {"containers": [{"image": pod["spec"]["containers"][0]["image"]}]}}),
        );
    }
    match kind_of(object) {
        "Service" if object["spec"]["type"].is_string() => json!({"spec": {"type": object["spec"]["type"]}}),
        _ => json!({}),
    }
}

/// Returns a pattern with the first values that differ, and adds these to `edits`.
fn pattern_of_edits(field: &str, before: &Value, after: &Value, edits: &mut Vec<Edit>) -> Option<Value> {
    if before == after || edits.len() == VALUES_MAX || field == CHANGE_CAUSE {
        return None;
    }
    match (before, after) {
        (_, Value::Object(fields)) => {
            // What a command is about is in the spec, if it has changed.
            let mut keys: Vec<&str> = fields.keys().map(String::as_str).collect();
            keys.extend(
                before.entries().into_iter().map(|(key, _)| key).filter(|key| !fields.contains_key(*key)),
            );
            keys.sort_by_key(|key| (after[key].is_null(), *key == "metadata"));
            let patterns = keys.into_iter().filter_map(|key| {
                Some((key.to_owned(), pattern_of_edits(key, &before[key], &after[key], edits)?))
            });
            let pattern: Map<String, Value> = patterns.collect();
            (!pattern.is_empty()).then(|| pattern.into())
        }
        (_, Value::Array(items)) => {
            let old = before.items();
            let item = items.iter().find(|item| !old.contains(item))?;
            let earlier = old
                .iter()
                .find(|earlier| earlier.get("name") == item.get("name") && old.len() == items.len());
            let mut pattern = pattern_of_edits(field, earlier.unwrap_or_default(), item, edits)?;
            if let Some(name) = item.get("name") {
                pattern["name"] = name.clone();
            }
            Some(json!([pattern]))
        }
        // The cluster adds labels and annotations of its own.
        (Value::Object(_), Value::Null) if ["annotations", "labels", "metadata", "spec"].contains(&field) => {
            pattern_of_edits(field, before, &json!({}), edits)
        }
        (_, Value::String(text)) if text.len() > VALUE_LENGTH_MAX || text.contains('\n') => None,
        _ => {
            edits.push(Edit { field: field.to_owned(), value: after.clone() });
            Some(if after.is_null() { json!({"$oneOf": [null]}) } else { after.clone() })
        }
    }
}

fn title_of_edits(object: &str, edits: &[Edit]) -> Text {
    let written = |edit: &Edit| {
        format!(
            "{}: {}",
            edit.field,
            edit.value.as_str().map_or_else(|| edit.value.to_string(), str::to_owned)
        )
    };
    let values: Vec<String> = edits.iter().filter(|edit| !edit.value.is_null()).map(written).collect();
    match edits.first() {
        Some(Edit { field, .. }) if values.is_empty() => text!("{object} no longer has {field}"),
        _ => text!("{object} has {values}", values = values.join(", ")),
    }
}

/// Asks for more than the existence of a workload where that cannot make a fast reader miss a later goal. That is so if the
/// workload stays, and the later goals do as well.
fn require_running(tasks: &mut [Task], end: &State) {
    for goal in tasks.iter_mut().rev().flat_map(|task| task.goals.iter_mut().rev()) {
        let Some((object, fields)) = &goal.state else { return };
        let is_lasting =
            |stored: &&Value| is_same(stored, object) && compare(fields, stored).differences.is_empty();
        let Some(stored) = end.objects().find(is_lasting) else { return };
        if *fields == essentials(object)
            && keeps_running(stored)
            && obstacle(stored, end).is_none()
            && end.pods_of(stored).next().is_some()
        {
            goal.title = text!("{workload} runs", workload = title_of(stored));
            goal.check = json!({"sometime": "task", "runs": reference(stored)});
        }
    }
}

/// Names the workloads that a lesson has created, and that do not run at its end.
pub(super) fn stalled_workloads(trial: &Trial) -> Vec<Finding> {
    let mut findings = Vec::new();
    for workload in trial.end.objects().filter(|object| keeps_running(object)) {
        let has_written =
            |step: &&Step| step.effect.changes.iter().any(|change| is_same(&change.after, workload));
        if let Some(step) = trial.steps.iter().rfind(has_written)
            && let Some(reason) = obstacle(workload, &trial.end).filter(|reason| *reason != "Succeeded")
        {
            let text = text!(
                "{workload} does not run at the end of the lesson: {reason}",
                workload = title_of(workload)
            );
            findings.push(Finding { line: step.line, text });
        }
    }
    findings
}

/// The status of a pod of a workload that is not ready.
fn obstacle<'a>(workload: &'a Value, state: &'a State) -> Option<&'a str> {
    let is_ready = |condition: &Value| condition["type"] == "Ready" && condition["status"] == "True";
    let pod =
        state.pods_of(workload).find(|pod| !pod["status"]["conditions"].items().iter().any(is_ready))?;
    let waiting = pod["status"]["containerStatuses"]
        .items()
        .iter()
        .find_map(|container| container["state"]["waiting"]["reason"].as_str());
    Some(match pod["status"]["phase"].text() {
        "Running" => waiting.unwrap_or("NotReady"),
        phase => waiting.unwrap_or(phase),
    })
}
