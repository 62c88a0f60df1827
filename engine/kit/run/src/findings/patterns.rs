//! Puts a pattern into words. It keeps the notation of YAML, with each operator as a phrase:
//! `{cpu: at least "500m", memory: any value}`.

use labkit_api::json::Json;
use labkit_notation::document::to_flow_yaml;
use labkit_reports::finding::{Datum, Literal};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::pattern::{Operator, has_operator};

/// A pattern without operators stays a value, so that the part that differs can be marked.
pub fn datum_of_pattern(pattern: &Value) -> Datum {
    if has_operator(pattern) { in_words(pattern).into() } else { pattern.clone().into() }
}

pub(super) fn in_words(pattern: &Value) -> Text {
    match pattern {
        Value::Null => Datum::Nothing.text(),
        Value::Array(items) if has_operator(pattern) => {
            let items: Vec<Text> = items.iter().map(inner).collect();
            Text::joined(&items, ", ").map(|items| format!("[{items}]"))
        }
        Value::Object(_) if has_operator(pattern) => mapping(pattern),
        plain => Text::plain(Literal::of(plain).text),
    }
}

/// A value in a mapping or a list, where a text needs no quotes.
fn inner(pattern: &Value) -> Text {
    if pattern.is_string() { Text::plain(to_flow_yaml(pattern)) } else { in_words(pattern) }
}

fn mapping(pattern: &Value) -> Text {
    let mut conditions = Vec::new();
    let mut fields = Vec::new();
    for (name, value) in pattern.entries() {
        match Operator::named(name) {
            Some(operator) => conditions.push(condition(operator, value)),
            None => fields.push(inner(value).map(|value| format!("{name}: {value}"))),
        }
    }
    if !fields.is_empty() {
        conditions.insert(0, Text::joined(&fields, ", ").map(|fields| format!("{{{fields}}}")));
    }
    both(conditions)
}

fn condition(operator: Operator, operand: &Value) -> Text {
    let shown = in_words(operand);
    match operator {
        Operator::Exactly => text!("exactly {shown}"),
        Operator::Contains => text!("a text with {shown}", shown = both(parts(operand))),
        Operator::Each => text!("only items like {shown}"),
        Operator::AtLeast => text!("at least {least}", least = shown),
        Operator::AtMost => text!("at most {most}", most = shown),
        Operator::OneOf => either(parts(operand)),
        Operator::Not => negation(operand),
    }
}

fn negation(operand: &Value) -> Text {
    match operand.entries().as_slice() {
        _ if operand.is_null() => text!("any value"),
        [(name, part)] if Operator::named(name) == Some(Operator::Contains) && !part.is_array() => {
            text!("a text without {shown}", shown = in_words(part))
        }
        _ => text!("anything but {shown}", shown = in_words(operand)),
    }
}

/// The items of a list, or else the one value.
fn parts(operand: &Value) -> Vec<Text> {
    operand.as_array().map_or(std::slice::from_ref(operand), Vec::as_slice).iter().map(in_words).collect()
}

fn both(parts: Vec<Text>) -> Text {
    parts
        .into_iter()
        .reduce(|one, other| text!("{one} and {other}", context = "conditions"))
        .unwrap_or_default()
}

fn either(parts: Vec<Text>) -> Text {
    parts
        .into_iter()
        .reduce(|one, other| text!("{one} or {other}", context = "conditions"))
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(pattern: Value, expected: &str) {
        assert_eq!(in_words(&pattern).en, expected);
    }

    #[test]
    fn no_operator_is_left_at_any_depth() {
        check(json!({"$oneOf": ["a", null]}), r#""a" or nothing"#);
        check(json!({"$contains": ["a", "b"]}), r#"a text with "a" and "b""#);
        check(json!({"$not": {"$contains": "a"}}), r#"a text without "a""#);
        check(json!([{"name": "a", "port": {"$atLeast": 2}}]), "[{name: a, port: at least 2}]");
        check(json!({"$each": {"limits": {"$not": null}}}), "only items like {limits: any value}");
        check(json!({"$not": {"a": 1}, "b": 2}), "{b: 2} and anything but {a: 1}");
    }
}
