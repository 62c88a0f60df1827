//! Conditions in place of a value, such as `{$atLeast: 500m}`.

use std::cmp::Ordering;

use labkit_api::Quantity;
use labkit_api::json::Json;
use labkit_notation::template::plain_text;
use labkit_text::{Text, text};
use serde_json::Value;

use super::fields::means_absent;
use super::matches_at;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operator {
    Exactly,
    Contains,
    Each,
    AtLeast,
    AtMost,
    OneOf,
    Not,
}

pub(crate) const OPERATORS: [(&str, Operator); 7] = [
    ("$exactly", Operator::Exactly),
    ("$contains", Operator::Contains),
    ("$each", Operator::Each),
    ("$atLeast", Operator::AtLeast),
    ("$atMost", Operator::AtMost),
    ("$oneOf", Operator::OneOf),
    ("$not", Operator::Not),
];

impl Operator {
    pub fn named(name: &str) -> Option<Operator> {
        OPERATORS.iter().find(|(known, _)| *known == name).map(|(_, operator)| *operator)
    }

    /// Whether the condition holds for the value at a path, which may be absent.
    pub(super) fn holds(self, path: &str, operand: &Value, actual: Option<&Value>) -> bool {
        let found = actual.unwrap_or(&Value::Null);
        let fits = |pattern: &Value| matches_at(path, pattern, actual);
        match self {
            Operator::Exactly => {
                size(operand) == size(found) && (fits(operand) || is_absent_mapping(operand, found))
            }
            Operator::Contains => {
                let parts = operand.as_array().map_or(std::slice::from_ref(operand), Vec::as_slice);
                parts.iter().all(|part| contains(path, found, &plain_text(part)))
            }
            Operator::Each => {
                (found.is_array() || found.is_null())
                    && found.items().iter().all(|item| matches_at(&format!("{path}[0]"), operand, Some(item)))
            }
            Operator::AtLeast => compare_quantity(path, actual, operand).is_some_and(Ordering::is_ge),
            Operator::AtMost => compare_quantity(path, actual, operand).is_some_and(Ordering::is_le),
            Operator::OneOf => operand.items().iter().any(fits),
            Operator::Not => !fits(operand),
        }
    }

    /// Returns the message for an operand that this operator cannot take.
    pub(crate) fn mistake(self, operand: &Value) -> Option<Text> {
        match self {
            Operator::AtLeast | Operator::AtMost if Quantity::from_value(operand).is_err() => {
                Some(text!("write a number or a quantity, such as 3 or 500m"))
            }
            Operator::OneOf if operand.items().is_empty() => Some(text!("write a list of alternatives")),
            Operator::Contains
                if operand.is_object() || (operand.is_array() && !is_list_of_texts(operand)) =>
            {
                Some(text!("write texts; a plain list already means that it contains these items"))
            }
            _ => None,
        }
    }
}

/// Compares a value with a bound, if both are quantities. A counter that the API omits is 0.
fn compare_quantity(path: &str, actual: Option<&Value>, bound: &Value) -> Option<Ordering> {
    let zero = Value::from(0);
    let number = match actual {
        Some(number) => number,
        None if means_absent(path, &zero) => &zero,
        None => &Value::Null,
    };
    Some(Quantity::from_value(number).ok()?.cmp(&Quantity::from_value(bound).ok()?))
}

/// Whether a string, or one in a list, contains `part`.
///
/// A command is one text, whichever way it is quoted and divided into words.
fn contains(path: &str, found: &Value, part: &str) -> bool {
    let texts: Vec<_> = [found].into_iter().chain(found.items()).filter_map(Value::as_str).collect();
    if path.rsplit('.').next() == Some("command") {
        let line = without_quotes(&texts.join(" "));
        let part = without_quotes(part);
        // `sleep 600` is not a part of `sleep 6000`.
        let number_continues =
            |end: usize| part.ends_with(char::is_numeric) && line[end..].starts_with(char::is_numeric);
        return line.match_indices(&part).any(|(start, _)| !number_continues(start + part.len()));
    }
    texts.iter().any(|text| text.contains(part))
}

/// Removes the quotes from a command line, and leaves one space between its words.
fn without_quotes(line: &str) -> String {
    let unquoted = line.replace(['"', '\''], "");
    let words: Vec<&str> = unquoted.split_whitespace().collect();
    words.join(" ")
}

/// Whether a pattern looks for a text, or rules one out.
pub(super) fn searches_text(pattern: &Value) -> bool {
    pattern.get("$contains").is_some()
        || pattern.get("$not").is_some_and(searches_text)
        || pattern["$oneOf"].items().iter().any(searches_text)
}

fn is_list_of_texts(operand: &Value) -> bool {
    !operand.items().is_empty() && !operand.items().iter().any(|item| item.is_object() || item.is_array())
}

fn size(value: &Value) -> usize {
    value.as_object().map_or(value.items().len(), |fields| fields.len())
}

fn is_absent_mapping(operand: &Value, found: &Value) -> bool {
    operand.is_object() && found.is_null()
}
