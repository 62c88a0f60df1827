//! Looks up and compares the fields of JSON values. `serde_json` computes a SipHash for each lookup, which costs more
//! than reading all names of a typical object.

use serde_json::{Map, Value};

/// Objects with more fields are searched by hash.
const SCANNED_FIELDS_MAX: usize = 24;

/// Faster equivalents of `get`, `get_mut` and `==`.
pub trait Fields {
    fn field(&self, name: &str) -> Option<&Value>;
    fn field_mut(&mut self, name: &str) -> Option<&mut Value>;
    fn equals(&self, other: &Self) -> bool;
}

impl Fields for Map<String, Value> {
    fn field(&self, name: &str) -> Option<&Value> {
        if self.len() > SCANNED_FIELDS_MAX {
            return self.get(name);
        }
        for (own, value) in self {
            if own == name {
                return Some(value);
            }
        }
        None
    }

    fn field_mut(&mut self, name: &str) -> Option<&mut Value> {
        if self.len() > SCANNED_FIELDS_MAX {
            return self.get_mut(name);
        }
        self.iter_mut().find(|(own, _)| *own == name).map(|(_, value)| value)
    }

    fn equals(&self, other: &Self) -> bool {
        self.len() == other.len()
            && self.iter().zip(other).all(|((name, value), (other_name, other_value))| {
                equal(Some(value), if name == other_name { Some(other_value) } else { other.field(name) })
            })
    }
}

impl Fields for Value {
    fn field(&self, name: &str) -> Option<&Value> {
        if let Value::Object(fields) = self { fields.field(name) } else { None }
    }

    fn field_mut(&mut self, name: &str) -> Option<&mut Value> {
        if let Value::Object(fields) = self { fields.field_mut(name) } else { None }
    }

    fn equals(&self, other: &Value) -> bool {
        match (self, other) {
            (Value::String(left), Value::String(right)) => left == right,
            (Value::Object(left), Value::Object(right)) => left.equals(right),
            (Value::Array(left), Value::Array(right)) => {
                left.len() == right.len() && left.iter().zip(right).all(|(left, right)| left.equals(right))
            }
            (left, right) => left == right,
        }
    }
}

/// Whether two fields are both missing or have equal values.
pub fn equal(left: Option<&Value>, right: Option<&Value>) -> bool {
    match (left, right) {
        (Some(left), Some(right)) => left.equals(right),
        (left, right) => left.is_none() && right.is_none(),
    }
}

/// Removes null fields. In built-in kinds, they are equal to missing ones.
pub fn drop_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            let mut has_null = false;
            for field in fields.values_mut() {
                match field {
                    Value::Null => has_null = true,
                    Value::Object(_) | Value::Array(_) => drop_nulls(field),
                    _ => {}
                }
            }
            if has_null {
                fields.retain(|_, field| !field.is_null());
            }
        }
        Value::Array(items) => items.iter_mut().for_each(drop_nulls),
        _ => {}
    }
}

/// Whether two values have the same JSON text: they are equal, and so is the order of their fields.
pub fn is_identical(left: &Value, right: &Value) -> bool {
    match (left, right) {
        (Value::Object(left), Value::Object(right)) => {
            left.len() == right.len()
                && left
                    .iter()
                    .zip(right)
                    .all(|(left, right)| left.0 == right.0 && is_identical(left.1, right.1))
        }
        (Value::Array(left), Value::Array(right)) => {
            left.len() == right.len() && left.iter().zip(right).all(|(left, right)| is_identical(left, right))
        }
        (left, right) => left == right,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_results_are_those_of_serde_json() {
        let numbered = || (0..2 * SCANNED_FIELDS_MAX).map(|number| (number.to_string(), number));
        let values = [
            json!({"1": [1, {"a": null}], "b": "x"}),
            json!({"b": "x", "1": [1, {"a": null}]}),
            json!({"b": "x", "1": [1, {"c": null}]}),
            json!({"b": "x", "1": [1]}),
            json!({"b": "x"}),
            json!("b"),
            numbered().collect(),
            numbered().rev().collect(),
        ];
        for value in &values {
            for other in &values {
                assert_eq!(value.equals(other), value == other, "{value} {other}");
                assert_eq!(is_identical(value, other), std::ptr::eq(value, other), "{value} {other}");
            }
            for name in ["1", "b", "missing"] {
                assert_eq!(value.field(name), value.get(name));
                assert_eq!(value.clone().field_mut(name).as_deref(), value.get(name));
            }
        }
    }
}
