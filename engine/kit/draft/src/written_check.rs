//! An entry in the list of a task's checks in `lab.yaml`.

use serde_json::{Value, json};

/// A check that always passes, for a task that has no other. The loader refuses a task without checks.
pub(crate) fn placeholder() -> Value {
    json!({"id": "placeholder", "points": 1, "has": "namespace/default"})
}

/// Like [`placeholder`], for the draft's own runs, which need not wait to see that it lasts.
pub(crate) fn passing_at_once() -> Value {
    let mut placeholder = placeholder();
    placeholder["atRest"] = json!(false);
    placeholder
}

/// Indents the YAML of a mapping as an item of a list.
pub(crate) fn list_item(mapping: &str) -> String {
    let mut item = String::new();
    for line in mapping.split_inclusive('\n') {
        let indent = match line {
            "\n" => "",
            _ if item.is_empty() => "  - ",
            _ => "    ",
        };
        item += &format!("{indent}{line}");
    }
    item
}
