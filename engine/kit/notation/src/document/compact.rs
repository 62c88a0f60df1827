//! Writes YAML as the course's own files have it: a mapping or a list that fits on its line is in flow style.

use labkit_api::yaml_scalar;
use serde::Serialize;
use serde_json::Value;

use super::to_yaml;

const WIDTH: usize = 110;

/// Lists whose items are always on lines of their own.
const LONG_LISTS: [&str; 5] = ["checks", "setup", "steps", "tasks", "all"];

pub fn to_compact_yaml(value: &impl Serialize) -> String {
    let value = serde_json::to_value(value).expect("the value is plain data");
    let mut yaml = String::new();
    write_block(&value, 0, &mut yaml);
    // Rare texts, such as those with control characters, need the general form.
    if serde_yaml::from_str::<Value>(&yaml).is_ok_and(|read| read == value) { yaml } else { to_yaml(&value) }
}

/// Writes the entries of a mapping, each on a line of its own.
fn write_block(mapping: &Value, indent: usize, yaml: &mut String) {
    for (key, value) in mapping.as_object().into_iter().flatten() {
        let start = format!("{:indent$}{}:", "", flow_text(key));
        write_value(&start, value, indent, LONG_LISTS.contains(&key.as_str()), yaml);
    }
}

fn write_value(start: &str, value: &Value, indent: usize, is_long_list: bool, yaml: &mut String) {
    let line = match value {
        Value::String(text) if is_plain(text) => format!("{start} {text}\n"),
        _ => format!("{start} {}\n", to_flow_yaml(value)),
    };
    let fits = line.chars().count() <= WIDTH && !line.contains("\\n");
    let inner = indent + 2;
    match value {
        Value::Object(fields) if !fits && !fields.is_empty() => {
            *yaml += &format!("{start}\n");
            write_block(value, inner, yaml);
        }
        Value::Array(items) if (!fits || is_long_list) && !items.is_empty() => {
            *yaml += &format!("{start}\n");
            for item in items {
                write_item(item, inner, is_long_list, yaml);
            }
        }
        Value::String(text)
            if text.contains('\n') && !text.starts_with([' ', '\n']) && !text.ends_with("\n\n") =>
        {
            *yaml += &format!("{start} |{}\n", if text.ends_with('\n') { "" } else { "-" });
            for line in text.lines() {
                if !line.is_empty() {
                    *yaml += &format!("{:inner$}{line}", "");
                }
                yaml.push('\n');
            }
        }
        _ => *yaml += &line,
    }
}

fn write_item(item: &Value, indent: usize, is_long_list: bool, yaml: &mut String) {
    let start = format!("{:indent$}-", "");
    let is_short = !is_long_list && indent + 2 + to_flow_yaml(item).chars().count() < WIDTH;
    if is_short || item.as_object().is_none_or(|fields| fields.is_empty()) {
        return write_value(&start, item, indent, false, yaml);
    }
    let mut block = String::new();
    write_block(item, indent + 2, &mut block);
    // The dash replaces the beginning of the first line's indentation.
    *yaml += &format!("{start}{}", &block[indent + 1..]);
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
