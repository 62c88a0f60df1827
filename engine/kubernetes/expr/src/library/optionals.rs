//! Optional values. Counterpart: `OptionalTypes` in cel-go's `cel/library.go`. The interpreter evaluates `or`,
//! `orValue`, `.?` and `[?]`, and the parser expands `optMap` and `optFlatMap`.

use crate::failure::Failure;
use crate::value::Value;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    Ok(match (name, arguments) {
        ("optional.none", []) => Value::Optional(None),
        ("optional.of", [value]) => Value::optional(Some(value.clone())),
        ("optional.ofNonZeroValue", [value]) => Value::optional((!is_zero(value)).then(|| value.clone())),
        ("hasValue", [Value::Optional(value)]) => Value::Bool(value.is_some()),
        ("value", [Value::Optional(value)]) => value.as_deref().ok_or("optional.none() dereference")?.clone(),
        ("first", [Value::List(list)]) => Value::optional(list.items.first().cloned()),
        ("last", [Value::List(list)]) => Value::optional(list.items.last().cloned()),
        ("optional.unwrap" | "unwrapOpt", [Value::List(list)]) => {
            let mut present = Vec::new();
            for item in &list.items {
                let Value::Optional(value) = item else {
                    return Err(format!("value {} is not optional", item.to_text()).into());
                };
                present.extend(value.as_deref().cloned());
            }
            Value::list(present)
        }
        _ => return Err(Failure::NotInLibrary),
    })
}

fn is_zero(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) | Value::Duration(0) => true,
        Value::String(text) => text.is_empty(),
        Value::Bytes(bytes) => bytes.is_empty(),
        Value::List(list) => list.items.is_empty(),
        Value::Map(map) => map.entries.is_empty(),
        other => other.double() == Some(0.0),
    }
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn optional_values_may_be_missing() {
        holds("{'a': {'b': 1}}.?a.b.value() == 1 && !{'a': {}}.?a.b.c.hasValue() && [1][?3].orValue(7) == 7");
        holds("optional.none().or(optional.of(1)) == optional.of(1) && optional.of(1).orValue(1 / 0) == 1");
        holds("optional.ofNonZeroValue('') == optional.none() && optional.ofNonZeroValue([0]).hasValue()");
        holds("[1, 2].last().optMap(n, n + 1).value() == 3 && ![].first().optFlatMap(n, n).hasValue()");
        holds("[?optional.none(), ?optional.of(1)] == [1] && {?'a': optional.none()} == {}");
        holds("[optional.of(1), optional.none()].unwrapOpt() == optional.unwrap([optional.of(1)])");
        fails("optional.none().value()", "optional.none() dereference");
    }
}
