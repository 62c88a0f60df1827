//! Adapts the goals of a task to an assignment, for which students submit the whole starter. Its objects earn no points, and
//! an edit of them costs nothing unless it breaks them.

use labkit_text::text;
use serde_json::json;

use super::fields::{edit_goal, exists_goal, replaced_in};
use super::services::{INGRESS_CLASS, dead_ends};
use super::{Goal, GoalKind, SolvedTask, details, outcomes};
use crate::DraftError;
use crate::objects::{Object, Origin};

/// Whether a goal is about something that students write. That a workload runs can depend on any of their objects.
pub(super) fn is_about_work(goal: &Goal, objects: &[Object]) -> bool {
    let Some(subject) = objects.iter().find(|object| object.id == goal.subject) else { return true };
    let is_edited = |pointer: &str| match &subject.origin {
        Origin::Changed(before) => before.pointer(pointer) != subject.manifest.pointer(pointer),
        Origin::Given | Origin::Created => false,
    };
    let is_link_of_workload = subject.pod_spec().is_some() && !goal.replaces.is_empty();
    objects.iter().any(|object| goal.uses_alias_of(object))
        || goal.is_running_of(subject)
        || goal.replaces.iter().any(|place| is_edited(&place.pointer))
        || (subject.origin != Origin::Given && !is_link_of_workload)
}

/// Refuses a solution with a workload that neither runs nor completes. Work like it would earn full marks.
pub(super) fn require_running(task: SolvedTask<'_>, goals: &[Goal]) -> Result<(), DraftError> {
    let is_stalled = |workload: &&Object| {
        workload.origin != Origin::Given
            && workload.keeps_running()
            && !goals.iter().any(|goal| goal.is_running_of(workload))
    };
    let Some(workload) = task.objects.iter().find(is_stalled) else { return Ok(()) };
    let run = task.trial(&[outcomes::runs(workload, false)])?.run_solution();
    let cause = run.report.tasks[task.index].checks[0].finding.summary();
    Err(DraftError::Other(text!(
        "{workload} does not run with your solution: {cause}\nCorrect the solution, add the objects that it needs with --setup, or choose another cluster with --cluster.",
        workload = format!("{} {}", workload.kind, workload.name)
    )))
}

/// Returns the goals for the values of all objects that the solution writes. `outcomes` are the task's other goals.
pub(super) fn of_values(task: SolvedTask<'_>, outcomes: &[Goal]) -> Result<Vec<Goal>, DraftError> {
    let mut proposed = Vec::new();
    for object in task.objects.iter().filter(|object| object.origin != Origin::Given) {
        let mut replaced = replaced_in(task, object, outcomes)?;
        let own: Vec<&Goal> = outcomes.iter().filter(|goal| goal.subject == object.id).collect();
        if object.kind == "Service" && !own.is_empty() {
            replaced.push("/spec/selector".to_owned());
        }
        // The controller of an assignment serves any class, so the routes do not show it.
        replaced.retain(|pointer| pointer != INGRESS_CLASS);
        let mut goals = details::of_object(object, task.objects, &replaced);
        let is_helper = object.origin == Origin::Created
            && own.iter().any(|goal| goal.is_optional && goal.is_running_of(object));
        let is_implied = outcomes.iter().any(|goal| !goal.is_optional && goal.uses_alias_of(object));
        if is_helper || !dead_ends(object, task.objects).is_empty() || !task.is_lenient() {
            goals = goals.into_iter().map(Goal::into_fact).collect();
        } else if replaced.is_empty() && !is_implied && goals.iter().all(|goal| goal.is_optional) {
            let is_new = object.origin == Origin::Created;
            goals.extend(if is_new {
                exists_goal(object, task.objects)
            } else {
                edit_goal(object, task.objects, Vec::new())
            });
        }
        proposed.extend(goals);
        proposed.extend(namespace(object));
    }
    task.confirmed(proposed)
}

/// The objects of a namespace share this goal.
fn namespace(object: &Object) -> Option<Goal> {
    let namespace = &object.namespace;
    if !object.has_free_namespace || namespace == "default" {
        return None;
    }
    let has = json!({"has": {"of": object.reference(), "fields": {"metadata": {"namespace": namespace}}}});
    let goal = Goal::without_subject(
        &format!("in-namespace-{namespace}"),
        text!("The objects are in the namespace {namespace}"),
        has,
    );
    Some(Goal { subject: object.id.clone(), kind: GoalKind::Fields, ..goal.into_fact() })
}
