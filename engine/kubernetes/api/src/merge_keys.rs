//! YAML's merge keys: `<<: *defaults` gives a map the fields of another one.

use serde_json::Value;

const MERGE_KEY: &str = "<<";

/// Replaces the merge keys in a document whose aliases are expanded. A map's own fields win over merged ones, and of
/// several merged maps the first wins. Errors have go-yaml's text.
pub fn apply(value: &mut Value) -> Result<(), &'static str> {
    let fields = match value {
        Value::Array(items) => return items.iter_mut().try_for_each(apply),
        Value::Object(fields) => fields,
        _ => return Ok(()),
    };
    fields.values_mut().try_for_each(apply)?;
    let sources = match fields.shift_remove(MERGE_KEY) {
        None => return Ok(()),
        Some(Value::Array(sources)) => sources,
        Some(source) => vec![source],
    };
    for source in sources {
        let Value::Object(source) = source else {
            return Err("yaml: map merge requires map or sequence of maps as the value");
        };
        for (name, value) in source {
            fields.entry(name).or_insert(value);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(mut value: Value, expected: Result<Value, &str>) {
        let applied = apply(&mut value);
        assert_eq!(
            applied.map(|()| value).map_err(|error| error.contains("map merge")),
            expected.map_err(|_| true)
        );
    }

    #[test]
    fn merge_keys_add_fields() {
        check(json!({"a": 1, "<<": {"a": 2, "b": 3}}), Ok(json!({"a": 1, "b": 3})));
        check(json!({"<<": [{"a": 1}, {"a": 2, "b": 3}]}), Ok(json!({"a": 1, "b": 3})));
        check(json!([{"x": {"<<": {"<<": {"a": 1}, "b": 2}}}]), Ok(json!([{"x": {"b": 2, "a": 1}}])));
        check(json!({"<<": "text"}), Err("refused"));
        check(json!({"<<": [1]}), Err("refused"));
    }
}
