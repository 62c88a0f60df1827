//! Writes a replacement's value into the fields at a path. Counterpart: `PathMatcher` of kyaml.

use labkit_api::yaml_scalar;
use serde_json::{Value, json};

use super::embedded::Embedded;
use super::path::{self, Step};
use crate::error::{Error, Result, invalid};
use crate::kustomization::FieldOptions;
use crate::limits::{Usage, VALUE_BYTES};
use crate::yaml::scalar_text;

pub(super) fn write(
    object: &mut Value,
    field_path: &str,
    value: &Value,
    options: &FieldOptions,
    usage: &mut Usage,
) -> Result {
    let action = if options.creates { "find or create" } else { "find" };
    let not_found = format!("unable to {action} field {field_path:?} in replacement target");
    usage.add_bytes(field_path.len())?;
    let steps = path::parse(field_path).map_err(|error| error.during(&not_found))?;
    let is_annotation = matches!(&steps[..], [Step::Field(first), Step::Field(second), _] if first == "metadata" && second == "annotations");
    let mut writer =
        Writer { value, options, usage, not_found: &not_found, depth: steps.len(), is_annotation, count: 0 };
    writer.descend(object, &steps)?;
    if writer.count == 0 {
        return Err(invalid!("{not_found}"));
    }
    Ok(())
}

struct Writer<'a> {
    value: &'a Value,
    options: &'a FieldOptions,
    usage: &'a mut Usage,
    /// The start of the message if the path does not fit the object.
    not_found: &'a str,
    depth: usize,
    /// Annotations are always text.
    is_annotation: bool,
    /// The number of fields that have been written.
    count: usize,
}

impl Writer<'_> {
    fn descend(&mut self, current: &mut Value, steps: &[Step]) -> Result {
        let Some((step, rest)) = steps.split_first() else { return self.replace(current) };
        self.usage.add_bytes(VALUE_BYTES)?;
        match (step, current) {
            (_, Value::Null) if !self.options.creates => Ok(()),
            (_, Value::String(text)) => {
                let Some(mut embedded) = Embedded::parse(text, self.usage)? else {
                    return Err(path::mismatch(step).during(self.not_found));
                };
                self.descend(&mut embedded.value, steps)?;
                *text = embedded.to_text();
                Ok(())
            }
            (Step::Field(name), Value::Object(fields)) => {
                if let Some(field) = fields.get_mut(name) {
                    return self.descend(field, rest);
                }
                if self.options.creates {
                    fields.insert(name.clone(), self.create(rest)?);
                }
                Ok(())
            }
            (Step::Index(index), Value::Array(items)) => {
                if let Some(item) = items.get_mut(*index) {
                    return self.descend(item, rest);
                }
                if !self.options.creates || *index > items.len() {
                    let error = invalid!("index {index} specified but only {} elements found", items.len());
                    return Err(error.during(self.not_found));
                }
                items.push(self.create(rest)?);
                Ok(())
            }
            (Step::Every, Value::Array(items)) => {
                items.iter_mut().try_for_each(|item| self.descend(item, rest))
            }
            (Step::Match { field, value }, Value::Array(items)) => {
                self.descend_matching(items, field, value, rest)
            }
            _ => Err(path::mismatch(step).during(self.not_found)),
        }
    }

    /// The pattern is a regular expression without anchors, so `[name=web]` also selects `web-cache`.
    fn descend_matching(
        &mut self,
        items: &mut Vec<Value>,
        field: &str,
        pattern: &str,
        rest: &[Step],
    ) -> Result {
        let regex =
            labkit_go_regex::compile(pattern).map_err(|error| invalid!("{error}").during(self.not_found))?;
        let is_selected = |item: &Value| {
            path::compared(item, field).is_some_and(|found| regex.is_match(&scalar_text(found)))
        };
        // Kustomize ignores the steps after an item that is no map.
        let rest = if field.is_empty() { &[] } else { rest };
        if self.options.creates && !items.iter().any(is_selected) {
            let mut item = if field.is_empty() { pattern.into() } else { json!({field: plain(pattern)}) };
            self.descend(&mut item, rest)?;
            items.push(item);
            return Ok(());
        }
        items.iter_mut().filter(|item| is_selected(item)).try_for_each(|item| self.descend(item, rest))
    }

    /// Returns a new field, which has the value at these steps.
    fn create(&mut self, steps: &[Step]) -> Result<Value> {
        let mut field = match steps.first() {
            Some(Step::Field(_) | Step::Every) => json!({}),
            Some(Step::Index(_) | Step::Match { .. }) => json!([]),
            None if is_scalar(self.value) => json!(""),
            None => json!({}),
        };
        self.descend(&mut field, steps)?;
        // A new scalar has no quotes, so the text `8080` becomes a number.
        Ok(match field {
            Value::String(text) if !self.is_annotation && !text.is_empty() => plain(&text),
            _ => field,
        })
    }

    /// A scalar keeps its type. A map or a list is replaced as a whole.
    fn replace(&mut self, field: &mut Value) -> Result {
        self.count += 1;
        self.usage.add_value(self.value, self.depth)?;
        let has_delimiter = !self.options.delimiter.is_empty();
        if !is_scalar(field) {
            if has_delimiter {
                return Err(invalid!("delimiter option can only be used with scalar nodes"));
            }
            field.clone_from(self.value);
            return Ok(());
        }
        let mut text = if is_scalar(self.value) { scalar_text(self.value) } else { String::new() };
        if has_delimiter {
            text = with_part(&scalar_text(field), &text, self.options);
            self.usage.add_bytes(text.len())?;
        }
        *field = if field.is_string() { text.into() } else { converted(&text, field)? };
        Ok(())
    }
}

fn is_scalar(value: &Value) -> bool {
    !value.is_array() && !value.is_object()
}

/// Returns the value that a text has in an object without quotes.
fn plain(text: &str) -> Value {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" => true.into(),
        "false" | "False" | "FALSE" => false.into(),
        _ => yaml_scalar::resolve(text).filter(Value::is_number).unwrap_or_else(|| text.into()),
    }
}

/// Reads a text as a value with the type of `old`.
fn converted(text: &str, old: &Value) -> Result<Value, Error> {
    let new = plain(text);
    if tag(&new) == tag(old) || (old.is_f64() && new.is_number()) {
        return Ok(new);
    }
    Err(invalid!(
        "map[string]interface {{}}(nil): yaml: cannot decode !!{} `{text}` as a !!{}",
        tag(&new),
        tag(old)
    ))
}

fn tag(scalar: &Value) -> &'static str {
    match scalar {
        Value::Null => "null",
        Value::Bool(_) => "bool",
        Value::Number(number) if number.is_f64() => "float",
        Value::Number(_) => "int",
        _ => "str",
    }
}

/// An index before the first part or after the last one adds a part.
fn with_part(text: &str, part: &str, options: &FieldOptions) -> String {
    let mut parts: Vec<&str> = text.split(&options.delimiter).collect();
    match usize::try_from(options.index) {
        _ if options.index < 0 => parts.insert(0, part),
        Ok(index) if index < parts.len() => parts[index] = part,
        _ => parts.push(part),
    }
    parts.join(&options.delimiter)
}
