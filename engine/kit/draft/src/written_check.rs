//! An entry in the list of a task's checks in `lab.yaml`.

use labkit_notation::document::to_compact_yaml;
use serde_json::{Value, json};

/// A check, and the lines of the comment that follows it.
#[derive(Debug, Clone)]
pub(crate) struct WrittenCheck {
    pub check: Value,
    pub comment: Vec<String>,
}

impl WrittenCheck {
    pub fn new(check: Value) -> WrittenCheck {
        WrittenCheck { check, comment: Vec::new() }
    }

    /// A check that always passes, for a task that has no other. The loader refuses a task without checks.
    pub fn placeholder() -> WrittenCheck {
        WrittenCheck::new(json!({"id": "placeholder", "points": 1, "has": "namespace/default"}))
    }

    /// Like [`WrittenCheck::placeholder`], for the draft's own runs, which need not wait to see that it lasts.
    pub fn passing_at_once() -> WrittenCheck {
        let mut placeholder = WrittenCheck::placeholder();
        placeholder.check["atRest"] = json!(false);
        placeholder
    }

    pub fn id(&self) -> Option<&str> {
        self.check.get("id")?.as_str()
    }

    /// The comment is indented like the item, so that a line of it can become the next one.
    pub fn to_yaml(&self) -> String {
        let mut yaml = list_item(&to_compact_yaml(&self.check));
        for line in &self.comment {
            // YAML also ends a line at the separators of Unicode.
            let ends_line = |letter: char| letter.is_control() || matches!(letter, '\u{2028}' | '\u{2029}');
            yaml += format!("  # {}", line.replace(ends_line, " ")).trim_end();
            yaml.push('\n');
        }
        yaml
    }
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
