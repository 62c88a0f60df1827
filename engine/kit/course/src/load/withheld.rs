//! Hidden checks: removes them from a lab for students, and refuses a lab that would not work without them.

use std::collections::BTreeSet;

use labkit_api::json::list;
use labkit_checks::{Check, Task, alias_in};
use labkit_notation::template;
use labkit_reports::withheld_checks::WithheldChecks;
use labkit_run::{Validator, exclusive_fields};
use labkit_text::text;
use serde_json::{Value, json};

use super::edits::{items, remove};
use crate::lab::Lab;

impl Lab {
    /// Replaces the hidden checks in the content of `lab.yaml` by their number and their points. Their hints and the usual
    /// names of their aliases go with them.
    pub fn withhold_checks(lab: &mut Value) {
        for task in items(lab, "tasks") {
            let Some(Value::Array(checks)) = task.get_mut("checks") else { continue };
            let withheld: Vec<Value> = checks.extract_if(.., |check| check["withheld"] == true).collect();
            let Some(summary) = summarize(&withheld) else { continue };
            let aliases = aliases_of(checks);
            if let Some(Value::Array(hints)) = task.get_mut("hints") {
                hints.retain(|hint| {
                    withheld.iter().all(|check| hint.get("afterFailed") != Some(&check["id"]))
                });
            }
            if let Some(Value::Object(names)) = task.get_mut("usualNames") {
                names.retain(|alias, _| aliases.contains(alias));
            }
            if list(task, "hints").is_empty() {
                remove(Some(task), &["hints"]);
            }
            task["withheldChecks"] = json!(summary);
        }
    }
}

fn summarize(checks: &[Value]) -> Option<WithheldChecks> {
    let points = |check: &Value| serde_json::from_value(check["points"].clone()).unwrap_or(0);
    checks.iter().map(|check| WithheldChecks::one(points(check))).sum()
}

fn aliases_of(checks: &[Value]) -> BTreeSet<String> {
    let definitions = checks.iter().filter_map(|check| check["some"].as_object());
    definitions.flat_map(|aliases| aliases.keys().cloned()).collect()
}

/// Validates the hidden checks of a task, and the references to them. `written` is the task as its file has it.
pub(super) fn validate(validator: &mut Validator<'_>, at: &str, task: &Task, written: &Value, lab: &Lab) {
    if !task.checks.is_empty() && task.checks.iter().all(|check| check.withheld) {
        let message = text!("a task needs a check that students can see; add one, even without points");
        validator.report(&format!("{at}/checks"), message);
    }
    for (index, check) in task.checks.iter().enumerate() {
        let at = format!("{at}/checks/{index}");
        let written = &written["checks"][index];
        if check.withheld {
            validate_hidden(validator, &at, check);
        } else {
            validate_after(validator, &at, check, task, lab);
            validate_aliases(validator, &at, written, &task.checks[..=index]);
        }
        // All students get the same copy of the lab.
        if written["withheld"].is_string() || (check.withheld && written["points"].is_string()) {
            validator
                .report(&at, text!("neither `withheld` nor the points of a hidden check can be a variant"));
        }
        if check.inner().iter().any(is_withheld_anywhere) {
            report_misplaced(validator, &at);
        }
    }
    for (place, condition) in task.conditions() {
        if is_withheld_anywhere(condition) {
            report_misplaced(validator, &format!("{at}/{place}"));
        }
    }
    for (index, hint) in task.hints.iter().enumerate() {
        if let Some(id) = &hint.until_passed
            && is_withheld(task, id)
            && !hint.after_failed.as_ref().is_some_and(|failed| is_withheld(task, failed))
        {
            let message =
                text!("students do not have the hidden check `{id}`, so their hint cannot wait for it");
            validator.report(&format!("{at}/hints/{index}/untilPassed"), message);
        }
    }
}

/// Refuses a check for which the students' copy would not record enough.
fn validate_hidden(validator: &mut Validator<'_>, at: &str, check: &Check) {
    let at = format!("{at}/withheld");
    let reads_requests = check.expects_messages() || !check.as_verb().patterns().is_empty();
    if check.answer.is_some() {
        validator.report(&at, text!("a question cannot be hidden, because students have to answer it"));
    } else if reads_requests && check.when.is_empty() {
        let message = text!(
            "`{name}` cannot be hidden, because a live lab needs the check to know which requests to record",
            name = check.verb_name()
        );
        validator.report(&at, message);
    }
    // The version of a lab does not tell which hidden checks it had.
    if !check.waived_for.is_empty() {
        validator.report(&at, exclusive_fields("withheld", "waivedFor"));
    }
}

fn validate_after(validator: &mut Validator<'_>, at: &str, check: &Check, task: &Task, lab: &Lab) {
    for (index, name) in check.after.iter().enumerate() {
        let is_hidden = match name.split_once('/') {
            Some((earlier, id)) => lab.task(earlier).is_some_and(|earlier| is_withheld(earlier, id)),
            None => is_withheld(task, name),
        };
        if is_hidden {
            let message =
                text!("`{name}` is a hidden check, so only another hidden check can have it in `after`");
            validator.report(&format!("{at}/after/{index}"), message);
        }
    }
}

/// Validates the aliases in a visible check. `so_far` are the checks of its task, up to and including it.
fn validate_aliases(validator: &mut Validator<'_>, at: &str, written: &Value, so_far: &[Check]) {
    let mut templates = Vec::new();
    template::expressions(written, at, &mut templates);
    for (pointer, expression) in templates {
        let alias = alias_in(&expression);
        let definers: Vec<&Check> = so_far.iter().filter(|check| check.some.contains_key(alias)).collect();
        if !definers.is_empty() && definers.iter().all(|check| check.withheld) {
            let message = text!("only a hidden check defines `{alias}`; repeat its `some` in this check");
            validator.report(&pointer, message);
        }
    }
}

fn is_withheld(task: &Task, id: &str) -> bool {
    task.checks.iter().any(|check| check.withheld && check.id == id)
}

fn is_withheld_anywhere(check: &Check) -> bool {
    check.withheld || check.inner().iter().any(is_withheld_anywhere)
}

fn report_misplaced(validator: &mut Validator<'_>, at: &str) {
    validator.report(at, text!("only a whole check in the task's `checks` can have `withheld`"));
}
