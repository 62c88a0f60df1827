//! Writes goals for the values of each object that no outcome covers: a required one, and an optional one for each topic.

use std::collections::BTreeMap;

use labkit_lint::effect::{is_same, replaced, without_defaults};
use labkit_notation::template::{Pass, escaped, substitute};
use labkit_text::{Text, text};
use serde_json::{Map, Value, json};

use super::changes::{edited_parts, unchanged};
use super::services::dead_ends;
use super::values::{Freedom, Path, PatternBuilder, Topic};
use super::{Goal, GoalKind, SolvedTask};
use crate::DraftError;
use crate::objects::{Object, Origin, solution_names};

/// Maximum number of edits of one object that are undone, one in each run. The others are checked.
const UNDONE_MAX: usize = 12;

/// Returns the goals for the values of all objects that the solution writes. `outcomes` are the task's other goals.
pub(super) fn of_objects(task: SolvedTask<'_>, outcomes: &[Goal]) -> Result<Vec<Goal>, DraftError> {
    let required: Vec<Goal> = outcomes.iter().filter(|goal| !goal.is_optional).cloned().collect();
    let mut proposed = Vec::new();
    for object in task.objects {
        let places =
            outcomes.iter().flat_map(|goal| &goal.replaces).filter(|place| place.object == object.id);
        let mut builder = PatternBuilder::new(object, task.objects);
        builder.replaced.extend(places.map(|place| place.pointer.clone()));
        match &object.origin {
            Origin::Given => continue,
            Origin::Created => proposed.extend(of_new_object(&mut builder, outcomes)),
            Origin::Changed(before) => {
                builder.replaced.extend(needed_by_outcomes(task, object, before, &required)?);
                let pattern = builder.pattern_of_edit(&Path::default(), before, &object.manifest);
                proposed.extend(pattern.map(|pattern| required_values_goal(object, pattern, task.objects)));
                proposed.extend(kept_values_goal(object, before, task.objects));
            }
        }
        proposed.extend(optional_goals(&builder));
    }
    let mut goals = task.confirmed(proposed.clone())?;
    // The cluster may have changed a value of the solution. The author then has to adapt the check.
    proposed.retain(|goal| goal.values.is_some() && goals.iter().all(|kept| kept.id != goal.id));
    goals.extend(proposed.into_iter().map(|lost| Goal { is_optional: true, ..lost }));
    Ok(goals)
}

/// Returns the required goal for a new object: its values, or else that it exists, unless other goals imply that.
fn of_new_object(builder: &mut PatternBuilder<'_>, outcomes: &[Goal]) -> Option<Goal> {
    let object = builder.object;
    builder.replaced.extend(dead_ends(object, builder.objects));
    let metadata = Path::default().field("metadata");
    if object.has_alias {
        builder.leave_free(&metadata.field("name"), &json!(object.name));
    }
    if object.has_free_namespace && object.namespace != "default" {
        builder.leave_free(&metadata.field("namespace"), &json!(object.namespace));
    }
    if outcomes.iter().any(|goal| goal.id == format!("{}-shares", object.id)) {
        builder.implied_containers = 2;
    }
    let first_outcome = outcomes.iter().find(|goal| goal.subject == object.id);
    if let Some(pattern) = builder.pattern(&Path::default(), &object.manifest, Freedom::New) {
        let is_optional = first_outcome.is_some_and(|outcome| outcome.is_optional);
        return Some(Goal { is_optional, ..required_values_goal(object, pattern, builder.objects) });
    }
    let has_content =
        object.kind == "Namespace" && builder.objects.iter().any(|other| other.namespace == object.name);
    if has_content || !builder.replaced.is_empty() || first_outcome.is_some() {
        return None;
    }
    let title = text!("{object} exists", object = object.title());
    Some(of_fields(object, "exists", title, json!({"of": object.reference()})))
}

/// Returns one optional goal for each topic. The objects of a namespace share the goal for that namespace.
fn optional_goals(builder: &PatternBuilder<'_>) -> Vec<Goal> {
    let object = builder.object.title();
    let mut goals = Vec::new();
    for (topic, parts) in &builder.optional {
        let Some(pattern) = pattern_of_parts(&builder.object.stored.json, "", parts) else { continue };
        let (aspect, title) = match topic {
            Topic::Keys(field) => {
                (format!("has-{field}-keys"), text!("{object} has the required keys in {field}"))
            }
            Topic::Values(field) => (format!("has-{field}"), text!("{object} has the required {field}")),
            Topic::Wording(field) => {
                (format!("has-exact-{field}"), text!("{object} has exactly the required {field}"))
            }
        };
        let has = json!({"of": builder.object.reference(), "fields": pattern});
        let mut goal = Goal {
            is_optional: true,
            values: Some(pattern),
            ..of_fields(builder.object, &aspect, title, has)
        };
        if parts.contains_key("/metadata/namespace") {
            let namespace = &builder.object.namespace;
            goal.id = format!("in-namespace-{namespace}");
            goal.title = text!("The objects are in the namespace {namespace}");
        }
        goals.push(goal);
    }
    goals
}

/// Puts patterns into their places in a value. `parts` has them by their JSON pointers.
fn pattern_of_parts(value: &Value, pointer: &str, parts: &BTreeMap<String, Value>) -> Option<Value> {
    if let Some(part) = parts.get(pointer) {
        return Some(part.clone());
    }
    let inner =
        |key: &str, value: &Value| pattern_of_parts(value, &format!("{pointer}/{}", escaped(key)), parts);
    if let Value::Array(items) = value {
        let items: Vec<Value> =
            items.iter().enumerate().filter_map(|(index, item)| inner(&index.to_string(), item)).collect();
        return (!items.is_empty()).then(|| items.into());
    }
    let fields = value.as_object()?.iter().filter_map(|(key, field)| Some((key.clone(), inner(key, field)?)));
    let fields: Map<String, Value> = fields.collect();
    (!fields.is_empty()).then(|| fields.into())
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
