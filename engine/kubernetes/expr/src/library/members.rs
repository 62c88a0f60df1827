//! Fields, entries of maps and elements of lists. Counterpart: cel-go's `interpreter/attributes.go`.

use crate::failure::Failure;
use crate::library::authorizer::Stage;
use crate::value::{Map, Value};

/// Returns `operand[key]`, if there is one.
pub(crate) fn find(operand: &Value, key: &Value) -> Result<Option<Value>, Failure> {
    Ok(match (operand, key) {
        (Value::Map(map), Value::String(name)) if map.is_escaped => {
            map.get(key).or_else(|| map.get(&format!("__{name}__").into())).cloned()
        }
        (Value::Map(map), _) => map.get(key).cloned(),
        (Value::List(list), _) => {
            let index = match key {
                Value::Double(index) if index.fract() == 0.0 => *index as i128,
                Value::Double(index) => return Err(format!("unsupported index value {index} in list").into()),
                key => key
                    .integer()
                    .ok_or_else(|| format!("unsupported index type '{}' in list", key.type_name()))?,
            };
            usize::try_from(index).ok().and_then(|index| list.items.get(index)).cloned()
        }
        (Value::Authorizer(Stage::Authorizer, request), Value::String(name))
            if &**name == "requestResource" =>
        {
            Some(Value::Authorizer(Stage::Resource, request.clone()))
        }
        _ => None,
    })
}

/// Returns the failure for a key that [`find`] does not find.
pub(crate) fn missing(operand: &Value, key: &Value) -> Failure {
    match operand {
        Value::List(_) => format!("index out of bounds: {}", key.to_text()).into(),
        _ => Failure::NoSuchKey(key.to_text()),
    }
}

/// Returns the value if it can be the key of a map.
pub(crate) fn key(value: &Value) -> Result<Value, Failure> {
    match value {
        Value::Bool(_) | Value::Int(_) | Value::Uint(_) | Value::String(_) => Ok(value.clone()),
        Value::Numeral(numeral) => key(&numeral.given),
        other => Err(format!("unsupported key type: {}", other.type_name()).into()),
    }
}

pub(crate) fn insert_new(map: &mut Map, name: &Value, value: &Value) -> Result<(), Failure> {
    if map.insert(key(name)?, value.clone()) {
        Ok(())
    } else {
        Err(format!("insert failed: key {} already exists", name.to_text()).into())
    }
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn members_are_found_by_key() {
        holds("{'a': [1, 2]}.a[1] == 2 && {1: 'a'}[1u] == 'a' && has({'a': 1}.a) && !has(dyn(null).a)");
        fails("[1][1]", "index out of bounds: 1");
        fails("{'a': 1}['b']", "no such key: b");
        fails("dyn(null).a", "no such key: a");
    }
}
