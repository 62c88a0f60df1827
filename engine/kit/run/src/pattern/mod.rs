//! Compares an object with a pattern. The book's page on goals states what a pattern means.
//!
//! `lists` pairs the items of lists, `operators` has conditions such as `$atLeast`, and `fields` knows Kubernetes' fields.

mod fields;
mod lists;
pub(crate) mod operators;
#[cfg(test)]
mod tests;

use labkit_api::json::Json;
use serde_json::{Map, Value};

use fields::{empty_selects_all, means_absent, only_groups_fields, respelled_selector, scalars_equal};
pub(crate) use operators::Operator;
use operators::searches_text;

/// A field that differs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Difference {
    /// For example `spec.containers[name=web].image`.
    pub path: String,
    pub expected: Value,
    /// The value at the path, or the whole list if it lacks the item that the path ends with.
    pub actual: Option<Value>,
}

impl Difference {
    /// The path of the list, if the difference is a missing item.
    pub fn list_path(&self) -> Option<&str> {
        let is_list = self.actual.as_ref().is_some_and(Value::is_array) && !self.expected.is_array();
        if !is_list {
            return None;
        }
        Some(self.path.strip_suffix(']')?.rsplit_once('[')?.0)
    }
}

/// Compares `actual` with the pattern `expected`.
pub fn compare(expected: &Value, actual: &Value) -> Comparison {
    let mut comparison = Comparison::default();
    comparison.value("", expected, Some(actual));
    comparison
}

fn matches_at(path: &str, expected: &Value, actual: Option<&Value>) -> bool {
    let mut comparison = Comparison::default();
    comparison.value(path, expected, actual);
    comparison.is_match()
}

/// The result of comparing a value with a pattern.
#[derive(Default)]
pub struct Comparison {
    pub differences: Vec<Difference>,
    /// The number of values that were compared.
    pub value_count: u32,
}

impl Comparison {
    pub fn is_match(&self) -> bool {
        self.differences.is_empty()
    }

    /// Compares the value at a path, which may be absent, with its pattern.
    fn value(&mut self, path: &str, expected: &Value, actual: Option<&Value>) {
        let actual = actual.filter(|actual| !actual.is_null());
        let holds = match (expected, actual) {
            (Value::Object(fields), _) if fields.keys().any(|name| Operator::named(name).is_some()) => {
                conditions_hold(path, fields, actual)
            }
            (Value::Object(fields), Some(Value::Object(found))) => {
                if let Some(respelled) = respelled_selector(found)
                    && fields
                        .iter()
                        .all(|(name, field)| matches_at(&child_path(path, name), field, respelled.get(name)))
                    && !fields.is_empty()
                {
                    return self.fields(path, fields, &respelled);
                }
                if !(fields.is_empty() && empty_selects_all(path)) {
                    return self.fields(path, fields, found);
                }
                found.iter().all(|(name, value)| means_absent(&child_path(path, name), value))
            }
            (Value::Object(fields), None) if applies_to_absent_mapping(path, expected) => {
                conditions_hold(path, fields, None)
            }
            (Value::Array(items), Some(Value::Array(found))) => return self.list(path, items, found),
            (_, None) => means_absent(path, expected),
            (Value::Null, Some(actual)) => means_absent(path, actual),
            (_, Some(actual)) => scalars_equal(path, expected, actual),
        };
        if holds {
            self.value_count += 1;
        } else {
            self.add_difference(path, expected, actual);
        }
    }

    fn fields(&mut self, path: &str, expected: &Map<String, Value>, actual: &Map<String, Value>) {
        for (name, field) in expected {
            if name == "command" && searches_text(field) {
                self.command_line(&child_path(path, name), field, actual);
            } else {
                self.value(&child_path(path, name), field, actual.get(name));
            }
        }
    }

    /// Searches `command` and `args` as one text. `["sleep 60"]` has the text, but names a program that does not exist.
    fn command_line(&mut self, path: &str, search: &Value, actual: &Map<String, Value>) {
        let command = actual.get("command");
        // A custom resource can have any meaning for `command`.
        let is_executed = actual.contains_key("image") || path.ends_with("exec.command");
        if is_executed
            && let Some(first) = command.and_then(|command| command.get(0))
            && let Some((program, _)) = first.text().split_once(' ')
        {
            self.add_difference(&format!("{path}[0]"), &program.into(), Some(first));
        } else if let Some(arguments) = actual.get("args") {
            let words = command.into_iter().chain([arguments]).flat_map(Json::items);
            self.value(path, search, Some(&words.cloned().collect()));
        } else {
            self.value(path, search, command);
        }
    }

    fn add_difference(&mut self, path: &str, expected: &Value, actual: Option<&Value>) {
        self.value_count += 1;
        self.differences.push(Difference {
            path: path.to_owned(),
            expected: expected.clone(),
            actual: actual.cloned(),
        });
    }
}

/// Whether all operators and all fields of a mapping in a pattern hold. They count as one value.
fn conditions_hold(path: &str, conditions: &Map<String, Value>, actual: Option<&Value>) -> bool {
    conditions.iter().all(|(name, operand)| match Operator::named(name) {
        Some(operator) => operator.holds(path, operand, actual),
        None => matches_at(&child_path(path, name), operand, actual.and_then(|actual| actual.get(name))),
    })
}

/// Whether the fields of a pattern are compared one by one, although the object lacks their whole mapping.
fn applies_to_absent_mapping(path: &str, pattern: &Value) -> bool {
    let has_fields = pattern.as_object().is_some_and(|fields| !fields.is_empty());
    has_fields && (only_groups_fields(path) || leads_to_operator(pattern))
}

/// Whether an operator is reached through mappings alone. It also applies if they are absent.
fn leads_to_operator(pattern: &Value) -> bool {
    let mut fields = pattern.as_object().into_iter().flatten();
    fields.any(|(name, field)| Operator::named(name).is_some() || leads_to_operator(field))
}

pub(crate) fn has_operator(pattern: &Value) -> bool {
    let mut fields = pattern.as_object().into_iter().flatten();
    fields.any(|(name, field)| Operator::named(name).is_some() || has_operator(field))
        || pattern.items().iter().any(has_operator)
}

fn child_path(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}
