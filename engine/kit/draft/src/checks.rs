//! Writes the goals of a task as the checks of `lab.yaml`, and those of an assignment as its facts.

use labkit_course::{Facts, PART_OF};
use serde_json::{Value, json};

use crate::goals::{Goal, GoalKind, SolvedTask};
use crate::written_check::placeholder;

const OUTCOME_POINTS: u32 = 2;
const OTHER_POINTS: u32 = 1;

pub(crate) fn write(task: SolvedTask<'_>, required: &[Goal]) -> Vec<Value> {
    if required.is_empty() {
        return vec![placeholder()];
    }
    required.iter().map(|goal| check(task, goal, required)).collect()
}

/// The facts include the checks, because a decision can take one out of `lab.yaml`.
pub(crate) fn facts(task: SolvedTask<'_>, required: &[Goal], optional: &[Goal]) -> Facts {
    let fact = |goal: &Goal| {
        let mut fact = check(task, goal, required);
        if let Some(whole) = &goal.part_of {
            fact[PART_OF] = json!(whole);
        }
        fact
    };
    Facts {
        task: task.bench.tasks[task.index].id.clone(),
        drafted: required.iter().map(|goal| goal.id.clone()).collect(),
        facts: required.iter().chain(optional).map(fact).collect(),
        ..Facts::default()
    }
}

/// Converts a goal to a check. It defines all its aliases, so that any other check can be deleted.
fn check(task: SolvedTask<'_>, goal: &Goal, required: &[Goal]) -> Value {
    let mut check = json!({
        "id": goal.id,
        "title": task.bench.title_of(&goal.title),
        "points": if goal.kind == GoalKind::Outcome { OUTCOME_POINTS } else { OTHER_POINTS },
    });
    // A guard earns nothing by itself. The goals that hold at the start come last.
    if goal.holds_at_start {
        let work = required.iter().find(|work| !work.holds_at_start && work.subject == goal.subject);
        check["after"] = json!([work.unwrap_or(&required[0]).id]);
    }
    for object in task.objects.iter().filter(|object| goal.uses_alias_of(object)) {
        check["some"][&object.id] = object.selection();
    }
    for (key, value) in goal.check().as_object().into_iter().flatten() {
        check[key] = value.clone();
    }
    check
}
