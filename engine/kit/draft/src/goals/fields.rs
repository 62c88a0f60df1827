//! Writes the goals of a strict draft for the values of each object that no outcome covers.

use labkit_lint::effect::{is_same, replaced, without_defaults};
use labkit_notation::template::{Pass, substitute};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::changes::{edited_parts, unchanged};
use super::services::dead_ends;
use super::values::{Freedom, Path, PatternBuilder};
use super::{Goal, GoalKind, SolvedTask};
use crate::DraftError;
use crate::objects::{Object, Origin, solution_names};

/// Maximum number of edits of one object that are undone, one in each run. The others are checked.
const UNDONE_MAX: usize = 12;

/// Returns the goals for the values of all objects that the solution writes. `outcomes` are the task's other goals.
pub(super) fn of_objects(task: SolvedTask<'_>, outcomes: &[Goal]) -> Result<Vec<Goal>, DraftError> {
    let mut proposed = Vec::new();
    for object in task.objects.iter().filter(|object| object.origin != Origin::Given) {
        let replaced = replaced_in(task, object, outcomes)?;
        if let Origin::Changed(before) = &object.origin {
            proposed.extend(edit_goal(object, task.objects, replaced));
            proposed.extend(kept_values_goal(object, before, task.objects));
        } else {
            let mut builder = PatternBuilder { replaced, ..PatternBuilder::new(object, task.objects) };
            proposed.extend(of_new_object(&mut builder, outcomes));
        }
    }
    task.confirmed(proposed)
}

/// Returns the JSON pointers of the values of an object that the outcomes cover.
pub(super) fn replaced_in(
    task: SolvedTask<'_>,
    object: &Object,
    outcomes: &[Goal],
) -> Result<Vec<String>, DraftError> {
    let places = outcomes.iter().flat_map(|goal| &goal.replaces).filter(|place| place.object == object.id);
    let mut pointers: Vec<String> = places.map(|place| place.pointer.clone()).collect();
    if let Origin::Changed(before) = &object.origin {
        let required: Vec<Goal> = outcomes.iter().filter(|goal| !goal.is_optional).cloned().collect();
        pointers.extend(needed_by_outcomes(task, object, before, &required)?);
    }
    Ok(pointers)
}

/// Returns the goal for all edits of an object, apart from those that are `replaced`.
pub(super) fn edit_goal(object: &Object, objects: &[Object], replaced: Vec<String>) -> Option<Goal> {
    let Origin::Changed(before) = &object.origin else { return None };
    let builder = PatternBuilder { replaced, ..PatternBuilder::new(object, objects) };
    let pattern = builder.pattern_of_edit(&Path::default(), before, &object.manifest)?;
    Some(required_values_goal(object, pattern, objects))
}

/// Returns the goal for a new object: its values, or else that it exists, unless other goals imply that.
fn of_new_object(builder: &mut PatternBuilder<'_>, outcomes: &[Goal]) -> Option<Goal> {
    let object = builder.object;
    builder.replaced.extend(dead_ends(object, builder.objects));
    if outcomes.iter().any(|goal| goal.id == format!("{}-shares", object.id)) {
        builder.implied_containers = 2;
    }
    if let Some(pattern) = builder.pattern(&Path::default(), &object.manifest, Freedom::New) {
        return Some(required_values_goal(object, pattern, builder.objects));
    }
    if !builder.replaced.is_empty() || outcomes.iter().any(|goal| goal.subject == object.id) {
        return None;
    }
    exists_goal(object, builder.objects)
}

/// The objects in a namespace imply that it exists.
pub(super) fn exists_goal(object: &Object, objects: &[Object]) -> Option<Goal> {
    if object.kind == "Namespace" && objects.iter().any(|other| other.namespace == object.name) {
        return None;
    }
    let title = text!("{object} exists", object = object.title());
    Some(of_fields(object, "exists", title, json!({"of": object.reference()})))
}

fn required_values_goal(object: &Object, pattern: Value, objects: &[Object]) -> Goal {
    let title = text!("{object} has the required values", object = object.title());
    let mut values = pattern.clone();
    substitute(&mut values, &solution_names(objects), Pass::Only);
    let has = json!({"of": object.reference(), "fields": pattern});
    Goal { values: Some(values), ..of_fields(object, "values", title, has) }
}

/// Returns a guard for the values that the solution leaves alone. Removing a probe or a limit is an easy way out of
/// many repairs.
fn kept_values_goal(object: &Object, before: &Value, objects: &[Object]) -> Option<Goal> {
    let kept = unchanged(&without_defaults(before), &without_defaults(&object.manifest))?;
    let pattern = PatternBuilder::new(object, objects).pattern(&Path::default(), &kept, Freedom::Kept)?;
    let title = text!("{object} keeps its other values", object = object.title());
    let has = json!({"of": object.reference(), "fields": pattern});
    Some(of_fields(object, "intact", title, has).into_guard())
}

fn of_fields(object: &Object, aspect: &str, title: Text, has: Value) -> Goal {
    Goal { kind: GoalKind::Fields, ..Goal::new(object, aspect, title, json!({"has": has})) }
}

/// The JSON pointers of the edits without which an outcome fails. Such a problem can often be solved in another way.
fn needed_by_outcomes(
    task: SolvedTask<'_>,
    object: &Object,
    before: &Value,
    outcomes: &[Goal],
) -> Result<Vec<String>, DraftError> {
    if outcomes.is_empty() {
        return Ok(Vec::new());
    }
    let trial = task.trial(outcomes)?;
    let passed_with = |manifest: &Value| {
        let steps = task.effect.steps(|change| {
            Some(if is_same(change.object(), &object.stored.json) { manifest } else { &change.after })
        });
        trial.run(steps).passed
    };
    let with_all = passed_with(&object.manifest);
    let mut parts = edited_parts("", before, &object.manifest);
    parts.truncate(UNDONE_MAX);
    parts.retain(|part| {
        let old_value = before.pointer(part).unwrap_or(&Value::Null);
        let without = passed_with(&replaced(&object.manifest, part, old_value));
        with_all.iter().zip(without).any(|(has_passed, passes)| *has_passed && !passes)
    });
    Ok(parts)
}
