//! Writes the goals of a task as the checks of `lab.yaml`. The optional ones follow as comments, one on each line.

use labkit_notation::document::to_flow_yaml;
use labkit_text::text;
use serde_json::{Value, json};

use crate::goals::{Goal, GoalKind, SolvedTask};
use crate::written_check::WrittenCheck;

const OUTCOME_POINTS: u32 = 2;
const OTHER_POINTS: u32 = 1;

pub(crate) fn write(task: SolvedTask<'_>, goals: &[Goal], optional: &[Goal]) -> Vec<WrittenCheck> {
    let mut checks = Vec::new();
    for (index, goal) in goals.iter().enumerate() {
        checks.push(WrittenCheck::new(check(task, goal, &goals[..index])));
    }
    let language = task.bench.demonstration.language;
    let mut last = checks.pop().unwrap_or_else(WrittenCheck::placeholder);
    if !optional.is_empty() {
        let advice =
            text!("Students may choose the following. To require one, remove the `# ` before its check.");
        last.comment.extend([String::new(), advice.in_language(language)]);
    }
    for of_object in optional.chunk_by(|one, other| one.subject == other.subject) {
        last.comment.push(String::new());
        for goal in of_object {
            last.comment.push(format!("- {}", to_flow_yaml(&check(task, goal, goals))));
        }
    }
    checks.push(last);
    checks
}

/// Converts a goal to a check. `earlier` are the required goals before it. A required check defines all its aliases, so
/// that the author can delete any other one.
fn check(task: SolvedTask<'_>, goal: &Goal, earlier: &[Goal]) -> Value {
    let mut check = json!({
        "id": goal.id,
        "title": task.bench.title_of(&goal.title),
        "points": if goal.kind == GoalKind::Outcome { OUTCOME_POINTS } else { OTHER_POINTS },
    });
    // A guard earns nothing by itself. The goals that hold at the start come last.
    if goal.holds_at_start {
        let work = earlier.iter().find(|work| !work.holds_at_start && work.subject == goal.subject);
        check["after"] = json!([work.unwrap_or(&earlier[0]).id]);
    }
    for object in task.objects.iter().filter(|object| goal.uses_alias_of(object)) {
        if !goal.is_optional || !earlier.iter().any(|other| other.uses_alias_of(object)) {
            check["some"][&object.id] = object.selection();
        }
    }
    for (key, value) in goal.check().as_object().into_iter().flatten() {
        check[key] = value.clone();
    }
    check
}
