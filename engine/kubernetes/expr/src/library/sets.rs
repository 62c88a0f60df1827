//! Lists as sets. Counterpart: cel-go's `ext/sets.go`.

use crate::failure::Failure;
use crate::value::{List, Value};

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    let [Value::List(left), Value::List(right)] = arguments else { return Err(Failure::NotInLibrary) };
    let has = |list: &List, item: &Value| list.items.iter().any(|own| own.equals(item));
    let contains = |list: &List, part: &List| part.items.iter().all(|item| has(list, item));
    Ok(Value::Bool(match name {
        "sets.contains" => contains(left, right),
        "sets.equivalent" => contains(left, right) && contains(right, left),
        "sets.intersects" => left.items.iter().any(|item| has(right, item)),
        _ => return Err(Failure::NotInLibrary),
    }))
}

#[cfg(test)]
mod tests {
    use crate::examples::holds;

    #[test]
    fn order_and_repetition_are_ignored() {
        holds("sets.contains([1, 2], [2, 2]) && sets.contains([1], []) && !sets.contains([1], [2])");
        holds("sets.equivalent([1, 2, 1], [2, 1]) && !sets.equivalent([1, 2], [1])");
        holds("sets.intersects([1, 2], [2, 3]) && !sets.intersects([1], [])");
        holds("[[1, 2]].all(sets, sets.size() == 2)");
    }
}
