//! Which fields of `lab.yaml` count for the digest and the version of a lab.

use serde_json::Value;

use super::edits::{items, remove};
use super::scalars;
use crate::lab::Lab;

/// Removes the fields of `lab.yaml` that only decide what labkit shows, so that saved work outlasts a change of them.
pub(super) fn remove_presentation(lab: &mut Value) {
    remove(Some(lab), &["picture", "files", "guided"]);
    for task in items(lab, "tasks") {
        remove(Some(task), &["deletes", "showsSetup", "needs", "endsWith"]);
        // A live lab depends only on whether a task has hidden checks.
        if let Some(withheld) = task.get_mut("withheldChecks") {
            *withheld = Value::Bool(true);
        }
    }
}

/// Computes [`LabFolder::version`] from the content of `lab.yaml`.
pub(super) fn version_of(mut played: Value) -> String {
    Lab::withhold_checks(&mut played);
    remove_presentation(&mut played);
    remove(Some(&mut played), &["metadata", "title", "minutes", "objectives", "anyOrder", "allowUndo"]);
    for pointer in scalars::check_pointers(&played) {
        remove(played.pointer_mut(&pointer), &["hide"]);
    }
    for task in items(&mut played, "tasks") {
        for check in items(task, "checks") {
            remove(check.get_mut("answer"), &["equals", "oneOf", "measuredWhen", "form"]);
            remove(Some(check), &["title", "points", "says"]);
        }
        remove(Some(task), &["title", "hints", "explanation", "puzzle"]);
    }
    format!("{:016x}", labkit_sim::seed::fnv1a(played.to_string().as_bytes()))
}
