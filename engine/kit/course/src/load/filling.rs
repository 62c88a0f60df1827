//! Fills the values of variants and inputs into the content of `lab.yaml`.

use std::collections::BTreeMap;

use labkit_notation::template::{self, Pass};
use serde_json::Value;

use super::aliases;
use crate::variants;

/// Fills variant values and the first inputs into a lab or a task.
pub(super) fn with_variants(document: &Value, values: &BTreeMap<String, Value>) -> Value {
    let mut value = document.clone();
    aliases::write_out(&mut value);
    if document["inputs"].is_object()
        && let Some(tasks) = value.get_mut("tasks")
    {
        let inputs = variants::draw_inputs(&variants::parse_field(document, "inputs"), 0);
        template::substitute(tasks, &variants::template_values(&inputs), Pass::First);
    }
    let templates = variants::template_values(values);
    for (name, field) in value.as_object_mut().into_iter().flatten() {
        match (name.as_str(), field) {
            // The expressions in a setup step are evaluated when the step runs.
            ("setup", steps) => template::substitute(steps, &templates, Pass::First),
            ("tasks", Value::Array(tasks)) => {
                for task in tasks {
                    *task = with_variants(task, values);
                }
            }
            ("checks", Value::Array(checks)) => {
                for check in checks {
                    fill_in_check(check, &templates);
                }
            }
            (_, field) => template::substitute(field, &templates, Pass::Only),
        }
    }
    value
}

/// Fills variant values into a check. Its steps keep their escapes, because their expressions are evaluated when they run.
pub(super) fn fill_in_check(check: &mut Value, templates: &BTreeMap<String, Value>) {
    const STEPS: [&str; 3] = ["/when", "/trial/setup", "/trial/steps"];
    const PARTS: [&str; 2] = ["/all", "/any"];
    // These lists are taken out meanwhile, so that the pass over the rest of the check skips them.
    let mut taken = Vec::new();
    for list in STEPS.into_iter().chain(PARTS) {
        if let Some(entries) = check.pointer_mut(list) {
            taken.push((list, entries.take()));
        }
    }
    template::substitute(check, templates, Pass::Only);
    for (list, mut entries) in taken {
        for entry in entries.as_array_mut().into_iter().flatten() {
            if PARTS.contains(&list) {
                fill_in_check(entry, templates);
            } else {
                // A step that loads a program has no expressions.
                let pass = if entry.get("program").is_some() { Pass::Only } else { Pass::First };
                template::substitute(entry, templates, pass);
            }
        }
        *check.pointer_mut(list).expect("the list was taken from there") = entries;
    }
}
