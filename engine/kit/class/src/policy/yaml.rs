//! Changes one entry of a YAML file, and leaves the other lines and their comments as they are. If the file has a layout in
//! which that does not work, the entry's section is written again, or else the whole file.

use std::ops::Range;

use labkit_notation::document::{Document, Part, to_compact_yaml};
use labkit_notation::template::escaped;
use serde_json::{Value, json};

/// A change of a policy file. A value of null removes the field, the entry or the section.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Edit {
    /// Sets a field at the top of the file.
    Section(&'static str, Value),
    /// Sets some fields of an entry in a mapping.
    Entry { section: &'static str, key: String, fields: Value },
    /// Sets some fields of an item in a list, which is appended if it has no index.
    Item { section: &'static str, index: Option<usize>, fields: Value },
}

impl Edit {
    /// Returns the text of the file after the edit. `source` must be valid YAML with a mapping; other text is left alone.
    pub fn apply(&self, source: &str) -> String {
        let Ok(document) = Document::parse("", source) else { return source.to_owned() };
        let mut expected = content(&document);
        let entry = self.apply_to_value(&mut expected);
        let lines = Lines { document: &document, lines: source.lines().collect() };
        // Replacing lines can go wrong in an unusual layout, so each result is parsed again.
        let is_correct =
            |text: &String| Document::parse("", text).is_ok_and(|read| content(&read) == expected);
        let candidates = [self.rewrite_entry(&lines, &entry), self.rewrite_section(&lines, &expected)];
        candidates.into_iter().flatten().find(is_correct).unwrap_or_else(|| to_compact_yaml(&expected))
    }

    fn section(&self) -> &'static str {
        match self {
            Edit::Section(section, _) | Edit::Entry { section, .. } | Edit::Item { section, .. } => section,
        }
    }

    /// Makes the edit in the content of a file. Returns the new entry or item, which is null for a whole section.
    fn apply_to_value(&self, file: &mut Value) -> Value {
        let section = &mut file[self.section()];
        let entry = match self {
            Edit::Section(_, value) => {
                *section = value.clone();
                Value::Null
            }
            Edit::Entry { key, fields, .. } => {
                let entry = with_fields(&section[key], fields);
                *section = with_fields(section, &json!({key: entry}));
                entry
            }
            Edit::Item { index, fields, .. } => set_item(section, *index, fields),
        };
        // This removes a section that has become null.
        *file = with_fields(file, &json!({}));
        entry
    }

    /// Returns the file with new lines for only the changed entry or item.
    fn rewrite_entry(&self, lines: &Lines<'_>, entry: &Value) -> Option<String> {
        let (pointer, text) = match self {
            Edit::Section(..) => return None,
            Edit::Entry { section, key, .. } => {
                (format!("/{section}/{}", escaped(key)), to_compact_yaml(&json!({key: entry})))
            }
            Edit::Item { section, index, .. } => {
                // In a JSON pointer, `-` is the place after the last item.
                let position = index.map_or_else(|| "-".to_owned(), |index| index.to_string());
                (format!("/{section}/{position}"), list_item(entry))
            }
        };
        lines.with_entry(&pointer, if entry.is_null() { "" } else { &text })
    }

    /// Returns the file with new lines for the whole section, which loses the comments between its entries.
    fn rewrite_section(&self, lines: &Lines<'_>, file: &Value) -> Option<String> {
        let section = self.section();
        let text = match &file[section] {
            Value::Null => String::new(),
            value => to_compact_yaml(&json!({section: value})),
        };
        lines.with_entry(&format!("/{section}"), &text)
    }
}

/// Sets fields in an item of a list, or in a new one at its end. Returns the item. An empty list becomes null.
fn set_item(list: &mut Value, index: Option<usize>, fields: &Value) -> Value {
    let mut items = list.as_array().cloned().unwrap_or_default();
    let index = index.unwrap_or(items.len());
    items.resize(items.len().max(index + 1), Value::Null);
    let item = with_fields(&items[index], fields);
    items[index] = item.clone();
    items.retain(|item| !item.is_null());
    *list = if items.is_empty() { Value::Null } else { items.into() };
    item
}

/// Formats a value as an item of a block list. It is written under a key first, because a short list would get brackets.
fn list_item(value: &Value) -> String {
    to_compact_yaml(&json!({"x": value})).replacen("x:", "-", 1)
}

/// Returns a mapping with these fields set, and without null fields. The result is null if it is empty or `fields` is null.
fn with_fields(mapping: &Value, fields: &Value) -> Value {
    let Some(fields) = fields.as_object() else { return Value::Null };
    let mut all = mapping.as_object().cloned().unwrap_or_default();
    all.extend(fields.clone());
    all.retain(|_, value| !value.is_null());
    if all.is_empty() { Value::Null } else { all.into() }
}

/// Returns the value of a policy. A lab's number such as 2.10 and an ID such as 0104 keep their spelling, as strings.
fn content(document: &Document) -> Value {
    let mut value = document.value();
    let spellings = document.spellings();
    let Some(Value::Array(overrides)) = value.get_mut("overrides") else { return value };
    for (index, item) in overrides.iter_mut().enumerate() {
        for field in ["student", "lab"] {
            if let spelling @ Value::String(_) = &spellings["overrides"][index][field] {
                item[field] = spelling.clone();
            }
        }
    }
    value
}

/// The lines of a parsed file.
struct Lines<'a> {
    document: &'a Document,
    lines: Vec<&'a str>,
}

/// The lines that an entry occupies.
struct Block {
    range: Range<usize>,
    indent: usize,
}

impl Lines<'_> {
    /// Replaces the lines of the entry at a pointer, or adds them after the last entry beside it.
    fn with_entry(&self, pointer: &str, text: &str) -> Option<String> {
        let value = self.document.value();
        let Block { range, indent } = if value.pointer(pointer).is_some() {
            self.block_of(pointer)
        } else {
            let (parent, _) = pointer.rsplit_once('/')?;
            let last = match value.pointer(parent)? {
                Value::Array(items) => items.len().checked_sub(1)?.to_string(),
                mapping => escaped(mapping.as_object()?.keys().next_back()?),
            };
            let sibling = self.block_of(&format!("{parent}/{last}"));
            Block { range: sibling.range.end..sibling.range.end, indent: sibling.indent }
        };
        let mut new: Vec<_> = text.lines().map(|line| format!("{:indent$}{line}", "")).collect();
        let comments = self.lines[range.clone()].iter().filter_map(|line| comment_of(line));
        // The comments at the ends of the replaced lines move to the first new one.
        if let Some(first) = new.first_mut() {
            first.extend(comments.map(|comment| format!(" {comment}")));
        }
        let lines = self.lines[..range.start].iter().copied().chain(new.iter().map(String::as_str));
        Some(lines.chain(self.lines[range.end..].iter().copied()).flat_map(|line| [line, "\n"]).collect())
    }

    /// Finds the lines of an entry, without the comments and the empty lines after it.
    fn block_of(&self, pointer: &str) -> Block {
        let key_offset = self.document.locate(pointer, Part::Key).start;
        let start = self.document.source[..key_offset].matches('\n').count();
        let indent_of = |line: &str| line.len() - line.trim_start().len();
        let is_item = |line: &str| line.trim_start().starts_with("- ");
        let first = self.lines[start];
        let mut end = start + 1;
        for (index, line) in self.lines.iter().enumerate().skip(end) {
            if line.trim().is_empty() || line.trim_start().starts_with('#') {
                continue;
            }
            // The items of a list may be as far left as its key.
            let is_unindented_item = indent_of(line) == indent_of(first) && is_item(line) && !is_item(first);
            if indent_of(line) <= indent_of(first) && !is_unindented_item {
                break;
            }
            end = index + 1;
        }
        Block { range: start..end, indent: indent_of(first) }
    }
}

/// Returns the comment at the end of a line, with its `#`.
fn comment_of(line: &str) -> Option<&str> {
    let (code, _) = line.rsplit_once(" #")?;
    let is_quoted = ['"', '\''].iter().any(|quote| code.matches(*quote).count() % 2 == 1);
    (!is_quoted).then(|| &line[code.len() + 1..])
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLICY: &str = "\
# Fall
labs:
  web: {due: 2027-03-01, teams: true} # moved once
  # The hard one
  dns:
    weight: 2

overrides:
- {student: 0104, lab: 2.10, excused: true}
- student: 7
  lab: web
  points: 1
# End
";

    #[track_caller]
    fn check(source: &str, edit: Edit, old: &str, new: &str) {
        assert_eq!(edit.apply(source), source.replacen(old, new, 1));
    }

    fn lab(key: &str, fields: Value) -> Edit {
        Edit::Entry { section: "labs", key: key.to_owned(), fields }
    }

    fn exception(index: Option<usize>, fields: Value) -> Edit {
        Edit::Item { section: "overrides", index, fields }
    }

    #[test]
    fn only_the_lines_of_the_entry_change() {
        check(
            POLICY,
            lab("web", json!({"due": null, "weight": 3})),
            "due: 2027-03-01, teams: true",
            "teams: true, weight: 3",
        );
        check(POLICY, lab("dns", json!({"weight": null})), "  dns:\n    weight: 2\n", "");
        check(
            POLICY,
            lab("new", json!({"weight": 0})),
            "    weight: 2\n",
            "    weight: 2\n  new: {weight: 0}\n",
        );
        check(
            POLICY,
            exception(Some(1), json!({"points": 2})),
            "student: 7\n  lab: web\n  points: 1",
            "{student: 7, lab: web, points: 2}",
        );
        check(POLICY, exception(None, json!({"lab": "a"})), "# End", "- {lab: a}\n# End");
        check(POLICY, exception(Some(1), Value::Null), "- student: 7\n  lab: web\n  points: 1\n", "");
        check(POLICY, Edit::Section("timeZone", json!("UTC")), "# End", "timeZone: UTC\n# End");
    }

    #[test]
    fn a_section_on_one_line_is_written_again() {
        let source = "a: 1 # mine\noverrides: [{student: 0104, lab: 2.10}]\n";
        let new = r#"[{student: "0104", lab: "2.10"}, {lab: a}]"#;
        check(source, exception(None, json!({"lab": "a"})), "[{student: 0104, lab: 2.10}]", new);
        check("{a: 1}\n", lab("web", json!({"weight": 2})), "{a: 1}", "a: 1\nlabs: {web: {weight: 2}}");
    }
}
