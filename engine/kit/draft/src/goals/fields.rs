//! Writes a goal for the values of each object that no outcome makes up for, and lists the values that stay free.

use labkit_lint::effect::{is_same, without_defaults};
use labkit_notation::template::{Pass, substitute};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::changes::{edited_parts, unchanged, with_part_undone};
use super::values::{Freedom, Path, Sorter, Unchecked};
use super::{Goal, GoalKind, SolvedTask};
use crate::DraftError;
use crate::objects::{Object, Origin, own_names};

/// Maximum number of edits of one object that are undone, one in each run. The others are checked.
const UNDONE_MAX: usize = 12;

pub(super) fn of_objects(
    task: SolvedTask<'_>,
    outcomes: &[Goal],
) -> Result<(Vec<Goal>, Vec<Unchecked>), DraftError> {
    let mut proposed = Vec::new();
    let mut unchecked = Vec::new();
    for object in task.objects {
        let places =
            outcomes.iter().flat_map(|goal| &goal.replaces).filter(|place| place.object == object.id);
        let mut sorter = Sorter::new(object, task.objects);
        sorter.replaced.extend(places.map(|place| place.pointer.clone()));
        match &object.origin {
            Origin::Given => continue,
            Origin::Created => proposed.extend(of_new_object(&mut sorter, outcomes)),
            Origin::Changed(before) => {
                sorter.replaced.extend(needed_by_outcomes(task, object, before, outcomes)?);
                let pattern = sorter.pattern_of_edit(&Path::default(), before, &object.manifest);
                proposed.extend(pattern.map(|pattern| having(object, pattern, task.objects)));
                proposed.extend(keeping(object, before, task.objects));
            }
        }
        unchecked.push(sorter.unchecked);
    }
    let goals = task.confirmed(proposed.clone())?;
    // The cluster may have changed a value of the solution.
    let is_lost = |goal: &&Goal| goal.kind == GoalKind::Fields && goals.iter().all(|kept| kept.id != goal.id);
    for lost in proposed.iter().filter(is_lost) {
        let fields = lost.values.iter().filter_map(Value::as_object).flatten();
        let free = fields.map(|(name, value)| (format!(".{name}"), value.clone())).collect();
        unchecked.push(Unchecked { object: lost.subject.clone(), free, indirect: Vec::new() });
    }
    Ok((goals, unchecked))
}

fn of_new_object(sorter: &mut Sorter<'_>, outcomes: &[Goal]) -> Option<Goal> {
    let object = sorter.object;
    if object.has_alias {
        sorter.leave_free(&Path::default().field("metadata").field("name"), &json!(object.name));
    }
    if let Some(pattern) = sorter.pattern(&Path::default(), &object.manifest, Freedom::New) {
        return Some(having(object, pattern, sorter.objects));
    }
    let has_content =
        object.kind == "Namespace" && sorter.objects.iter().any(|other| other.namespace == object.name);
    if has_content || !sorter.replaced.is_empty() || outcomes.iter().any(|goal| goal.subject == object.id) {
        return None;
    }
    let title = text!("{object} exists", object = object.title());
    Some(of_fields(object, "exists", title, json!({"of": object.reference()})))
}

fn having(object: &Object, pattern: Value, objects: &[Object]) -> Goal {
    let title = text!("{object} has the required values", object = object.title());
    let mut values = pattern.clone();
    substitute(&mut values, &own_names(objects), Pass::Only);
    let has = json!({"of": object.reference(), "fields": pattern});
    Goal { values: Some(values), ..of_fields(object, "values", title, has) }
}

/// Removing a probe or a limit is an easy way out of many repairs.
fn keeping(object: &Object, before: &Value, objects: &[Object]) -> Option<Goal> {
    let kept = unchanged(&without_defaults(before), &without_defaults(&object.manifest))?;
    let pattern = Sorter::new(object, objects).pattern(&Path::default(), &kept, Freedom::Kept)?;
    let title = text!("{object} keeps its other values", object = object.title());
    Some(of_fields(object, "intact", title, json!({"of": object.reference(), "fields": pattern})).as_guard())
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
            Some(if is_same(change.object(), &object.stored) { manifest } else { &change.after })
        });
        trial.run(steps).passed
    };
    let with_all = passed_with(&object.manifest);
    let mut parts = edited_parts("", before, &object.manifest);
    parts.truncate(UNDONE_MAX);
    parts.retain(|part| {
        let without = passed_with(&with_part_undone(before, &object.manifest, part));
        with_all.iter().zip(without).any(|(has_passed, passes)| *has_passed && !passes)
    });
    Ok(parts)
}
