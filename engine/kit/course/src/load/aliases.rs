//! the selected objects, so that students can choose its name.

use std::collections::BTreeMap;

use labkit_checks::{Check, Input, Task, Timing, alias_in, object_of_alias};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::{self, Pass, escaped};
use labkit_run::Validator;
use labkit_text::text;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::edits::items;
use crate::lab::Lab;

/// The fields of a check that are shown before labkit knows the objects.
const TEXT_FIELDS: [&str; 2] = ["title", "hint"];

/// Replaces each `${ALIAS}` in the checks of a lab. A check with one alias and no `of` is about that object.
pub(super) fn write_out(lab: &mut Value) {
    for task in items(lab, "tasks") {
        let mut objects = BTreeMap::new();
        for check in items(task, "checks") {
            // The schema reports a definition that cannot be read.
            let defined =
                check.get("some").and_then(|some| BTreeMap::<String, ObjectRef>::deserialize(some).ok());
            for (alias, selected) in defined.iter().flatten() {
                objects.insert(alias.clone(), object_of_alias(alias, selected));
            }
            if let Some(defined) = defined
                && let [alias] = defined.keys().collect::<Vec<_>>()[..]
                && check.get("of").is_none()
            {
                check["of"] = objects[alias].clone();
            }
            if !objects.is_empty() {
                template::substitute(check, &objects, Pass::First);
            }
        }
    }
}

/// Like [`write_out`], and names each object after its alias, so that the checks can be validated like any others.
pub(super) fn fill_in_samples(lab: &mut Value) {
    write_out(lab);
    for task in items(lab, "tasks") {
        let mut samples = BTreeMap::new();
        for check in items(task, "checks") {
            for alias in check.get("some").and_then(Value::as_object).into_iter().flat_map(Map::keys) {
                samples.insert(format!("{alias}.name"), Value::from(alias.to_lowercase()));
                samples.insert(format!("{alias}.namespace"), Value::from("default"));
            }
            if !samples.is_empty() {
                template::substitute(check, &samples, Pass::First);
            }
        }
    }
}

/// Whether a template is one of an alias that its check or an earlier one has defined.
pub(super) fn is_template_of_alias(lab: &Lab, pointer: &str, expression: &str) -> bool {
    let segments: Vec<&str> = pointer.split('/').collect();
    let [_, "tasks", task, "checks", check, field, ..] = segments[..] else { return false };
    let Ok(task) = task.parse::<usize>() else { return false };
    let Ok(check) = check.parse::<usize>() else { return false };
    let mut so_far = lab.tasks[task].checks.iter().take(check + 1);
    !TEXT_FIELDS.contains(&field) && so_far.any(|check| check.some.contains_key(alias_in(expression)))
}

/// Validates the definitions and the uses of aliases in a task. `written` is the task as its file has it.
pub(super) fn validate(validator: &mut Validator<'_>, at: &str, task: &Task, written: &Value, lab: &Lab) {
    for (index, check) in task.checks.iter().enumerate() {
        let at = format!("{at}/checks/{index}");
        validate_definitions(validator, &at, check, &task.checks[..index], lab);
        if defines_alias_inside(check) {
            validator.report(&at, text!("`some` belongs to a check of the task, not to a part or a trial"));
        }
        let mut templates = Vec::new();
        template::expressions(&written["checks"][index], &at, &mut templates);
        let has_alias = !check.some.is_empty()
            || templates.iter().any(|(pointer, expression)| is_template_of_alias(lab, pointer, expression));
        if has_alias && !is_about_the_present(check) {
            let message =
                text!("a check with an alias from `some` must be about the present state of the cluster");
            validator.report(&at, message);
        }
    }
}

/// Validates the `some` of a check, which follows the `earlier` checks of its task.
fn validate_definitions(
    validator: &mut Validator<'_>,
    at: &str,
    check: &Check,
    earlier: &[Check],
    lab: &Lab,
) {
    for (alias, objects) in &check.some {
        let at = format!("{at}/some/{}", escaped(alias));
        let is_taken = lab.variants.contains_key(alias)
            || lab.inputs.contains_key(alias)
            || earlier.iter().any(|check| check.some.contains_key(alias));
        // Checks that an author turns on and off can each have the same definition.
        let is_repeated = earlier.iter().any(|check| check.some.get(alias) == Some(objects));
        if is_taken && !is_repeated {
            validator.report(&at, text!("duplicate `{name}`", name = alias));
        }
        if alias.is_empty() || !alias.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '-') {
            validator.report(&at, text!("an alias consists of letters, digits and hyphens"));
        }
        validator.object(&at, objects);
    }
}

/// Whether a check's verb looks at the cluster as it is, and not at its history.
pub(super) fn reads_present_state(check: &Check) -> bool {
    matches!(check.as_verb().input(), Input::State | Input::Clock | Input::Containers)
}

fn defines_alias_inside(check: &Check) -> bool {
    check.inner().iter().any(|inner| !inner.some.is_empty() || defines_alias_inside(inner))
}

/// Whether a check needs no history. An alias has none, because it can stand for another object at each moment.
fn is_about_the_present(check: &Check) -> bool {
    let reads_state = reads_present_state(check);
    let is_watched = matches!(check.timing(), Timing::Never(_) | Timing::Sometime | Timing::Throughout);
    check.answer.is_none() && (!check.when.is_empty() || (reads_state && !is_watched))
}
