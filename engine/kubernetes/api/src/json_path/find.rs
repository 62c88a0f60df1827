//! Runs a template on a value.

use std::cmp::Ordering;

use serde_json::Value;

use super::{MissingKeys, Step};
use crate::canonical::go_text;

/// The limit for ranges within ranges. Each range without an `end` doubles the work.
const MAX_DEPTH: usize = 12;

static NULL: Value = Value::Null;

type Found<'a> = Result<Vec<&'a Value>, String>;

/// Runs `parts` up to the `end` of the range that they are in. Returns the position of that `end`.
pub(super) fn block<'a>(
    parts: &'a [Vec<Step>],
    root: &'a Value,
    missing: MissingKeys,
    depth: usize,
    found: &mut Vec<Vec<&'a Value>>,
) -> Result<Option<usize>, String> {
    if depth > MAX_DEPTH {
        return Err(format!("more than {MAX_DEPTH} nested ranges"));
    }
    let mut at = 0;
    while let Some(steps) = parts.get(at) {
        let has = |name: &str| steps.iter().any(|step| matches!(step, Step::Word(word) if word == name));
        let values = follow(steps, vec![root], missing)?;
        if has("end") {
            return if depth == 0 { Err("not in range, nothing to end".into()) } else { Ok(Some(at)) };
        }
        at += 1;
        if !has("range") {
            found.push(values);
            continue;
        }
        let mut end = None;
        // The body of an empty range runs once without output, which finds its end and its mistakes.
        if values.is_empty() {
            end = block(&parts[at..], &NULL, missing, depth + 1, &mut Vec::new())?;
        }
        for value in values {
            end = block(&parts[at..], value, missing, depth + 1, found)?;
        }
        at += end.map_or(0, |end| end + 1);
    }
    Ok(None)
}

fn follow<'a>(steps: &'a [Step], start: Vec<&'a Value>, missing: MissingKeys) -> Found<'a> {
    steps.iter().try_fold(start, |values, step| apply(step, values, missing))
}

fn apply<'a>(step: &'a Step, values: Vec<&'a Value>, missing: MissingKeys) -> Found<'a> {
    let mut found = Vec::new();
    match step {
        Step::Text(text) => found.push(text),
        Step::Constant(constant) => found = vec![constant; values.len()],
        Step::Word(word) if word == "range" || word == "end" => found = values,
        Step::Word(word) => return Err(format!("unrecognized identifier {word}")),
        Step::Field(name) => {
            found.extend(values.iter().copied().filter_map(|value| value.get(name)));
            if found.is_empty() && !values.is_empty() && missing == MissingKeys::Refuse {
                return Err(format!("{name} is not found"));
            }
        }
        Step::Children => found.extend(values.into_iter().flat_map(children)),
        Step::Descendants => values.into_iter().for_each(|value| descend(value, &mut found)),
        Step::Index(index) => {
            let end = (*index != -1).then(|| index.saturating_add(1));
            found = slices(values, Some(*index), end, None)?;
        }
        Step::Slice { start, end, step } => found = slices(values, *start, *end, *step)?,
        Step::Union(members) => {
            for member in members {
                found.extend(follow(member, values.clone(), missing)?);
            }
        }
        Step::Having(path) => {
            // As upstream, an index that is out of bounds counts as present.
            let is_absent = |item| follow(path, vec![item], MissingKeys::Allow).is_ok_and(|at| at.is_empty());
            found = filter(values, |item| Ok(!is_absent(item)))?;
        }
        Step::Where { left, operator, right } => {
            found = filter(values, |item| {
                let Some(left) = operand(left, item, missing)? else { return Ok(false) };
                operand(right, item, missing)?.map_or(Ok(false), |right| compare(left, operator, right))
            })?;
        }
    }
    Ok(found)
}

fn children(value: &Value) -> Vec<&Value> {
    match value {
        Value::Object(fields) => fields.values().collect(),
        Value::Array(items) => items.iter().collect(),
        _ => Vec::new(),
    }
}

/// Collects all objects, arrays and strings that are not empty, parents first.
fn descend<'a>(value: &'a Value, found: &mut Vec<&'a Value>) {
    let children = children(value);
    if !children.is_empty() || value.as_str().is_some_and(|text| !text.is_empty()) {
        found.push(value);
    }
    children.into_iter().for_each(|child| descend(child, found));
}

fn slices(values: Vec<&Value>, start: Option<i64>, end: Option<i64>, step: Option<i64>) -> Found<'_> {
    let mut found = Vec::new();
    for value in values {
        let items = match value {
            Value::Null => continue,
            Value::Array(items) => items,
            Value::Object(_) => return Err("map[string]interface {} is not array or slice".into()),
            scalar => return Err(format!("{} is not array or slice", scalar_type(scalar)?)),
        };
        let length = items.len() as i64;
        let from_front = |index: i64| if index < 0 { index + length } else { index };
        let (start, end) = (start.map_or(0, from_front), end.map_or(length, from_front));
        let outside = |index: i64| format!("array index out of bounds: index {index}, length {length}");
        if start == end {
            // As upstream, an empty slice also skips the arrays that follow.
            break;
        } else if !(0..length).contains(&start) {
            return Err(outside(start));
        } else if !(0..=length).contains(&end) {
            return Err(outside(end.saturating_sub(1)));
        } else if start > end {
            return Err(format!("starting index {start} is greater than ending index {end}"));
        }
        let step = usize::try_from(step.unwrap_or(1)).ok().filter(|step| *step > 0);
        found.extend(items[start as usize..end as usize].iter().step_by(step.ok_or("step must be > 0")?));
    }
    Ok(found)
}

fn filter<'a>(values: Vec<&'a Value>, keeps: impl Fn(&'a Value) -> Result<bool, String>) -> Found<'a> {
    let mut found = Vec::new();
    for value in values {
        let Value::Array(items) = value else {
            return Err(format!("{} is not array or slice and cannot be filtered", go_text(value)));
        };
        for item in items {
            if keeps(item)? {
                found.push(item);
            }
        }
    }
    Ok(found)
}

fn operand<'a>(path: &'a [Step], item: &'a Value, missing: MissingKeys) -> Result<Option<&'a Value>, String> {
    match follow(path, vec![item], missing)?[..] {
        [] => Ok(None),
        [value] => Ok(Some(value)),
        _ => Err("can only compare one element at a time".into()),
    }
}

/// Returns the Go type of a value that can be compared.
fn scalar_type(value: &Value) -> Result<&'static str, String> {
    match value {
        Value::Bool(_) => Ok("bool"),
        Value::String(_) => Ok("string"),
        Value::Number(number) if number.is_i64() => Ok("int64"),
        Value::Number(_) => Ok("float64"),
        _ => Err("invalid type for comparison".into()),
    }
}

fn compare(left: &Value, operator: &str, right: &Value) -> Result<bool, String> {
    let holds: fn(Ordering) -> bool = match operator {
        "==" => Ordering::is_eq,
        "!=" => Ordering::is_ne,
        "<" => Ordering::is_lt,
        "<=" => Ordering::is_le,
        ">" => Ordering::is_gt,
        ">=" => Ordering::is_ge,
        _ => return Err(format!("unrecognized filter operator {operator}")),
    };
    if scalar_type(left)? != scalar_type(right)? {
        return Err("incompatible types for comparison".into());
    }
    let order = match (left, right) {
        (Value::String(left), Value::String(right)) => Some(left.cmp(right)),
        (Value::Bool(left), Value::Bool(right)) => matches!(operator, "==" | "!=").then(|| left.cmp(right)),
        _ if left.is_i64() => Some(left.as_i64().cmp(&right.as_i64())),
        _ => left.as_f64().partial_cmp(&right.as_f64()),
    };
    order.map(holds).ok_or_else(|| "invalid type for comparison".into())
}
