//! Writes compact YAML, in the style of hand-written lab files: a mapping or a list that fits on one line is in flow
//! style, and any other one is in block style.

use labkit_api::yaml_scalar;
use serde::Serialize;
use serde_json::{Map, Value};

use super::to_yaml;

/// The maximum number of characters in a line, including its line break.
const WIDTH: usize = 110;
/// The number of spaces for each level of nesting. It is also the width of `- `.
const INDENT: usize = 2;

/// The fields of lab files whose lists are in block style even if they would fit on one line.
const BLOCK_LISTS: [&str; 5] = ["checks", "setup", "steps", "tasks", "all"];

/// Decides the style of a list, and of the mappings that are its items.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ListStyle {
    FlowIfShort,
    Block,
}

/// Formats a mapping as compact YAML. Any other value is formatted by [`to_yaml`].
///
/// # Panics
/// Panics if the value cannot be represented as JSON.
pub fn to_compact_yaml(value: &impl Serialize) -> String {
    let value = serde_json::to_value(value).expect("the value is plain data");
    let Value::Object(fields) = &value else { return to_yaml(&value) };
    let mut yaml = String::new();
    write_entries(fields, "", 0, &mut yaml);
    // Rare strings, such as those with control characters, need the escapes of the general writer.
    let round_trips = serde_yaml::from_str::<Value>(&yaml).is_ok_and(|parsed| parsed == value);
    if round_trips { yaml } else { to_yaml(&value) }
}

/// Writes a mapping in block style. Its first line begins with `first_margin`, and the others with `indent` spaces.
fn write_entries(fields: &Map<String, Value>, first_margin: &str, indent: usize, yaml: &mut String) {
    let other_margin = spaces(indent);
    for (index, (key, value)) in fields.iter().enumerate() {
        let margin = if index == 0 { first_margin } else { &other_margin };
        let style =
            if BLOCK_LISTS.contains(&key.as_str()) { ListStyle::Block } else { ListStyle::FlowIfShort };
        write_value(&format!("{margin}{}:", flow_text(key)), value, indent, style, yaml);
    }
}

/// Writes a value after `prefix`, which is its indented key or dash.
fn write_value(prefix: &str, value: &Value, indent: usize, style: ListStyle, yaml: &mut String) {
    let inner = indent + INDENT;
    match value {
        Value::Object(fields) if !fields.is_empty() && !fits_on_line(prefix, value) => {
            *yaml += &format!("{prefix}\n");
            write_entries(fields, &spaces(inner), inner, yaml);
        }
        Value::Array(items) if !items.is_empty() && needs_block(prefix, value, style) => {
            *yaml += &format!("{prefix}\n");
            for item in items {
                write_item(item, inner, style, yaml);
            }
        }
        Value::String(text) if suits_literal_block(text) => write_literal_block(prefix, text, inner, yaml),
        Value::String(text) if is_plain(text) => *yaml += &format!("{prefix} {text}\n"),
        _ => *yaml += &flow_line(prefix, value),
    }
}

/// Writes an item of a list in block style.
fn write_item(item: &Value, indent: usize, style: ListStyle, yaml: &mut String) {
    let dash = format!("{}-", spaces(indent));
    if let Value::Object(fields) = item
        && !fields.is_empty()
        && (style == ListStyle::Block || is_too_wide(&flow_line(&dash, item)))
    {
        write_entries(fields, &format!("{dash} "), indent + INDENT, yaml);
    } else {
        write_value(&dash, item, indent, ListStyle::FlowIfShort, yaml);
    }
}

/// Writes a string of several lines after `|`, or after `|-` if it has no final line break.
fn write_literal_block(prefix: &str, text: &str, indent: usize, yaml: &mut String) {
    let header = if text.ends_with('\n') { "|" } else { "|-" };
    *yaml += &format!("{prefix} {header}\n");
    for line in text.lines() {
        if !line.is_empty() {
            *yaml += &spaces(indent);
            *yaml += line;
        }
        yaml.push('\n');
    }
}

/// Whether a string has several lines, and needs neither an indentation indicator nor `|+`.
fn suits_literal_block(text: &str) -> bool {
    text.contains('\n') && !text.starts_with([' ', '\n']) && !text.ends_with("\n\n")
}

fn needs_block(prefix: &str, list: &Value, style: ListStyle) -> bool {
    style == ListStyle::Block || !fits_on_line(prefix, list)
}

/// Whether a collection is readable in flow style: it is short, and would contain no `\n` escape.
fn fits_on_line(prefix: &str, collection: &Value) -> bool {
    let line = flow_line(prefix, collection);
    !is_too_wide(&line) && !line.contains("\\n")
}

fn is_too_wide(line: &str) -> bool {
    line.chars().count() > WIDTH
}

fn flow_line(prefix: &str, value: &Value) -> String {
    format!("{prefix} {}\n", to_flow_yaml(value))
}

fn spaces(count: usize) -> String {
    " ".repeat(count)
}

/// Writes a value on one line, such as `{of: deployment/web, pods: 3}`.
pub fn to_flow_yaml(value: &Value) -> String {
    match value {
        Value::Object(fields) => {
            let entries: Vec<String> = fields
                .iter()
                .map(|(key, field)| format!("{}: {}", flow_text(key), to_flow_yaml(field)))
                .collect();
            format!("{{{}}}", entries.join(", "))
        }
        Value::Array(items) => {
            let items: Vec<String> = items.iter().map(to_flow_yaml).collect();
            format!("[{}]", items.join(", "))
        }
        Value::String(text) => flow_text(text),
        scalar => scalar.to_string(),
    }
}

/// Formats a string for flow style, where more characters need quotes.
fn flow_text(text: &str) -> String {
    if is_plain(text) && !text.contains([',', ':', '[', ']', '{', '}', '?']) {
        text.to_owned()
    } else {
        Value::from(text).to_string()
    }
}

/// Whether a text means itself without quotes, in YAML 1.1 and 1.2.
fn is_plain(text: &str) -> bool {
    text.starts_with(|letter: char| letter.is_alphanumeric() || "/$".contains(letter))
        && !text.ends_with([' ', ':'])
        && !text.contains(": ")
        && !text.contains(" #")
        && !text.contains(char::is_control)
        && yaml_scalar::resolve(text).is_none()
        && serde_yaml::from_str::<Value>(text).is_ok_and(|read| read == text)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn what_fits_is_on_one_line() {
        let check = json!({"id": "web", "runs": {"of": "deployment/web", "image": "nginx:1.27", "env": {"DEBUG": "no"}}});
        let lab = json!({"metadata": {"name": "shop"}, "tasks": [{"checks": [check], "setup": [{"kubectl": "a\nb\n"}]}]});
        let expected = r#"metadata: {name: shop}
tasks:
  - checks:
      - id: web
        runs: {of: deployment/web, image: "nginx:1.27", env: {DEBUG: "no"}}
    setup:
      - kubectl: |
          a
          b
"#;
        assert_eq!(to_compact_yaml(&lab), expected);
    }

    #[test]
    fn every_text_is_read_back() {
        for text in [
            "",
            " a",
            "a: b",
            "a #b",
            "1.20",
            "~",
            "*/5 * * * *",
            "a\n\n",
            "\n a",
            "a\r\nb",
            "\u{2028}",
            "- a",
            "가",
        ] {
            let value = json!({"a": text, "b": [text], "steps": [text, {"c": text}]});
            assert_eq!(serde_yaml::from_str::<Value>(&to_compact_yaml(&value)).unwrap(), value);
        }
    }
}
