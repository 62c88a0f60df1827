//! Functions for lists. Counterparts: `lists.go` in Kubernetes' library, and version 3 of cel-go's `ext/lists.go`.

use std::cmp::Ordering;

use cel::common::ast::operators::ADD;

use crate::failure::{Failure, Stop};
use crate::library::operators::{self, order};
use crate::value::{Key, Value};

/// A longer range is refused also where the cost limit would allow it.
const RANGE_MAX: i64 = 1_000_000;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Int, List};
    let (items, rest) = match (name, arguments) {
        ("lists.range", [Int(length)]) if *length > RANGE_MAX => return Err(Failure::Stopped(Stop::Cost)),
        ("lists.range", [Int(length)]) => return Ok(Value::list((0..*length).map(Int).collect())),
        (_, [List(list), rest @ ..]) => (&list.items, rest),
        _ => return Err(Failure::NotInLibrary),
    };
    let index = |found: Option<usize>| Int(found.map_or(-1, |index| index as i64));
    Ok(match (name, rest) {
        ("isSorted", []) => {
            let orders: Result<Vec<_>, _> = items.windows(2).map(|pair| order(&pair[0], &pair[1])).collect();
            Value::Bool(orders?.into_iter().all(Ordering::is_le))
        }
        ("sum", []) => sum(items)?,
        ("min", []) => extreme(name, items, Ordering::Less)?,
        ("max", []) => extreme(name, items, Ordering::Greater)?,
        ("indexOf", [wanted]) => index(items.iter().position(|item| item.equals(wanted))),
        ("lastIndexOf", [wanted]) => index(items.iter().rposition(|item| item.equals(wanted))),
        ("reverse", []) => Value::list(items.iter().rev().cloned().collect()),
        ("slice", [Int(start), Int(end)]) => slice(items, *start, *end)?,
        ("flatten", []) => Value::list(flatten(items, 1)),
        ("flatten", [Int(..0)]) => return Err("level must be non-negative".into()),
        ("flatten", [Int(depth)]) => Value::list(flatten(items, *depth)),
        ("distinct", []) => {
            let is_first =
                |(index, item): &(usize, &Value)| !items[..*index].iter().any(|own| own.equals(item));
            Value::list(items.iter().enumerate().filter(is_first).map(|(_, item)| item.clone()).collect())
        }
        ("sort", []) => sort(items, items)?,
        ("@sortByAssociatedKeys", [List(keys)]) => sort(items, &keys.items)?,
        _ => return Err(Failure::NotInLibrary),
    })
}

fn sum(items: &[Value]) -> Result<Value, Failure> {
    match items {
        [] => Ok(Value::Int(0)),
        [first @ (Value::Int(_) | Value::Uint(_) | Value::Double(_) | Value::Duration(_)), rest @ ..] => {
            rest.iter().try_fold(first.clone(), |total, item| operators::call(ADD, &[total, item.clone()]))
        }
        _ => Err(Failure::NotInLibrary),
    }
}

fn extreme(name: &str, items: &[Value], wanted: Ordering) -> Result<Value, Failure> {
    let mut best = items.first().ok_or_else(|| format!("{name} called on empty list"))?;
    for item in items {
        if order(item, best)? == wanted {
            best = item;
        }
    }
    Ok(best.clone())
}

fn slice(items: &[Value], start: i64, end: i64) -> Result<Value, Failure> {
    let why = match () {
        () if start < 0 || end < 0 => "negative indexes not supported".to_owned(),
        () if start > end => "start index must be less than or equal to end index".to_owned(),
        () if end > items.len() as i64 => format!("list is length {}", items.len()),
        () => return Ok(Value::list(items[start as usize..end as usize].to_vec())),
    };
    Err(format!("cannot slice({start}, {end}), {why}").into())
}

fn flatten(items: &[Value], depth: i64) -> Vec<Value> {
    let mut flat = Vec::new();
    for item in items {
        match item {
            Value::List(inner) if depth > 0 => flat.extend(flatten(&inner.items, depth - 1)),
            other => flat.push(other.clone()),
        }
    }
    flat
}

fn sort(items: &[Value], keys: &[Value]) -> Result<Value, Failure> {
    if keys.first().is_some_and(|first| first.compare(first).is_none()) {
        return Err("list elements must be comparable".into());
    }
    // Numerals have a total order among themselves, but not among strings.
    let kind = |key: &Value| if matches!(key, Value::Numeral(_)) { "numeral" } else { key.type_name() };
    if keys.iter().any(|key| kind(key) != kind(&keys[0])) {
        return Err("list elements must have the same type".into());
    }
    let places = keys.iter().cloned().map(Key).zip(0_usize..);
    let sorted: std::collections::BTreeMap<_, _> = places.zip(items).collect();
    Ok(Value::list(sorted.into_values().cloned().collect()))
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn lists_are_searched_and_summed() {
        holds("[3, 1, 2].sum() == 6 && [0.5, 1.0].sum() == 1.5 && [].sum() == 0");
        holds("[duration('1s'), duration('1m')].sum() == duration('61s')");
        holds(
            "[3, 1, 2].min() == 1 && ['a', 'b'].max() == 'b' && [1, 1, 2].isSorted() && ![2, 1].isSorted()",
        );
        holds("[1, 2, 1].indexOf(1) == 0 && [1, 2, 1].lastIndexOf(1) == 2 && [1].indexOf(3) == -1");
        fails("[].min()", "min called on empty list");
        fails("[9223372036854775807, 1].sum()", "integer overflow");
    }

    #[test]
    fn lists_are_rearranged() {
        holds("lists.range(4).reverse().slice(1, 3) == [2, 1] && [2, 1, 2].distinct() == [2, 1]");
        holds("[[[1]], [[2], [3]]].flatten() == [[1], [2], [3]] && [[[1]], [[2]]].flatten(2) == [1, 2]");
        holds(
            "[2, 1, 2].sort() == [1, 2, 2] && ['bb', 'a', 'ccc'].sortBy(s, -s.size()) == ['ccc', 'bb', 'a']",
        );
        fails("[1].slice(0, 2)", "cannot slice(0, 2), list is length 1");
        fails("[[1]].flatten(-1)", "level must be non-negative");
        fails("[dyn(1), dyn('a')].sort()", "list elements must have the same type");
    }
}
