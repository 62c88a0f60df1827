//! CEL's operators, and `size`. Counterpart: cel-go's `common/types`.

use std::collections::BTreeMap;

use cel::common::ast::operators::{
    ADD, DIVIDE, EQUALS, GREATER, GREATER_EQUALS, IN, LESS, LESS_EQUALS, LOGICAL_NOT, MODULO, MULTIPLY,
    NEGATE, NOT_EQUALS, SUBSTRACT,
};

use crate::failure::Failure;
use crate::value::{Identity, Key, List, Value};

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Bool, Bytes, Double, Int, Map, String, Uint};
    Ok(match (name, arguments) {
        (EQUALS, [left, right]) => Bool(left.equals(right)),
        (NOT_EQUALS, [left, right]) => Bool(!left.equals(right)),
        (LESS, [left, right]) => Bool(order(left, right)?.is_lt()),
        (LESS_EQUALS, [left, right]) => Bool(order(left, right)?.is_le()),
        (GREATER, [left, right]) => Bool(order(left, right)?.is_gt()),
        (GREATER_EQUALS, [left, right]) => Bool(order(left, right)?.is_ge()),
        (LOGICAL_NOT, [Bool(bool)]) => Bool(!bool),
        (NEGATE, [Int(number)]) => int(-i128::from(*number))?,
        (NEGATE, [Double(number)]) => Double(-number),
        (IN, [item, Value::List(list)]) => Bool(list.items.iter().any(|own| item.equals(own))),
        (IN, [key, Map(map)]) => Bool(map.get(key).is_some()),
        (ADD | SUBSTRACT | MULTIPLY | DIVIDE | MODULO, [Int(left), Int(right)]) => {
            int(calculate(name, (*left).into(), (*right).into())?)?
        }
        (ADD | SUBSTRACT | MULTIPLY | DIVIDE | MODULO, [Uint(left), Uint(right)]) => {
            uint(calculate(name, (*left).into(), (*right).into())?)?
        }
        (ADD, [Double(left), Double(right)]) => Double(left + right),
        (SUBSTRACT, [Double(left), Double(right)]) => Double(left - right),
        (MULTIPLY, [Double(left), Double(right)]) => Double(left * right),
        (DIVIDE, [Double(left), Double(right)]) => Double(left / right),
        (ADD, [String(left), String(right)]) => format!("{left}{right}").into(),
        (ADD, [Bytes(left), Bytes(right)]) => Bytes([&**left, &**right].concat().into()),
        (ADD, [Value::List(left), Value::List(right)]) => concatenate(left, right),
        (ADD | SUBSTRACT, [Value::Duration(left), Value::Duration(right)]) => {
            let nanos = calculate(name, (*left).into(), (*right).into())?;
            Value::Duration(nanos.try_into().map_err(|_| "integer overflow")?)
        }
        ("size", [String(text)]) => Int(text.chars().count() as i64),
        ("size", [Bytes(bytes)]) => Int(bytes.len() as i64),
        ("size", [Value::List(list)]) => Int(list.items.len() as i64),
        ("size", [Map(map)]) => Int(map.entries.len() as i64),
        _ => return Err(Failure::NotInLibrary),
    })
}

pub(super) fn order(left: &Value, right: &Value) -> Result<std::cmp::Ordering, Failure> {
    left.compare(right).ok_or_else(|| match left.double().zip(right.double()) {
        Some(_) => "NaN values cannot be ordered".into(),
        None => Failure::NotInLibrary,
    })
}

pub(super) fn int(number: i128) -> Result<Value, Failure> {
    number.try_into().map(Value::Int).map_err(|_| "integer overflow".into())
}

pub(super) fn uint(number: i128) -> Result<Value, Failure> {
    number.try_into().map(Value::Uint).map_err(|_| "unsigned integer overflow".into())
}

fn calculate(operator: &str, left: i128, right: i128) -> Result<i128, Failure> {
    Ok(match operator {
        ADD => left + right,
        SUBSTRACT => left - right,
        MULTIPLY => left.saturating_mul(right),
        DIVIDE => left.checked_div(right).ok_or("division by zero")?,
        _ => left.checked_rem(right).ok_or("modulus by zero")?,
    })
}

/// In a set or a map list, an element replaces the one with its identity.
fn concatenate(left: &List, right: &List) -> Value {
    if matches!(left.identity, Identity::Position) {
        return Value::list([&left.items[..], &right.items[..]].concat());
    }
    let mut items = left.items.clone();
    let mut places: BTreeMap<Key, usize> = items.iter().map(|item| left.key_of(item)).zip(0..).collect();
    for item in &right.items {
        let place = *places.entry(left.key_of(item)).or_insert(items.len());
        match items.get_mut(place) {
            Some(own) => *own = item.clone(),
            None => items.push(item.clone()),
        }
    }
    Value::list_of(items, left.identity.clone())
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn operators_follow_the_language_definition() {
        holds("7 / -2 == -3 && 7 % -2 == 1 && 2u * 3u == 6u && 1.0 / 4.0 == 0.25 && -(1 - 2) == 1");
        holds("1 < 1.5 && 2u > -1 && dyn(1) == 1.0 && dyn('1') != 1 && 'a' < 'b' && false < true");
        holds("'é' + 'a' == 'éa' && size('éa') == 2 && size(b'a' + b'b') == 2 && [1] + [2] == [1, 2]");
        holds("2 in [1, 2] && 'a' in {'a': 1} && {'a': [1]} == {'a': [1]} && [1, 2] != [2, 1]");
        holds("(1 / 0 == 1 || true) && !(1 / 0 == 1 && false)");
    }

    #[test]
    fn operators_fail_with_upstreams_messages() {
        fails("9223372036854775807 + 1", "integer overflow");
        fails("18446744073709551615u * 18446744073709551615u", "unsigned integer overflow");
        fails("1 % 0", "modulus by zero");
        fails("0.0 / 0.0 < 1.0", "NaN values cannot be ordered");
        fails("dyn(1) + 'a'", "no such overload");
    }
}
