//! The JSON that Go writes for a typed object, as in the output of `kubectl create deployment --dry-run=client`.

use serde_json::{Map, Value, json};

use crate::canonical::sorted;
use crate::protobuf::schema::{Cardinality, Element, Field, Struct};
use crate::protobuf::{TypeError, prune_unknown};
use crate::resource::GroupVersionKind;

/// Returns the object as Go encodes it after decoding it: without unknown fields and empty optional fields, with the
/// zero values of all other fields, and in the order of their declaration. Kinds that are not in `proto/` are not changed.
pub fn typed(object: &Value) -> Result<Value, TypeError> {
    let text = |name: &str| object[name].as_str().unwrap_or_default();
    let gvk = GroupVersionKind::parse(text("apiVersion"), text("kind"));
    let Some(kind) = Struct::of_kind(&gvk) else { return Ok(object.clone()) };
    let mut given = object.clone();
    prune_unknown(&gvk, &mut given)?;
    let mut fields = Map::from_iter(["kind", "apiVersion"].map(|name| (name.to_owned(), json!(text(name)))));
    add_fields(kind, &given, &mut fields);
    Ok(Value::Object(fields))
}

fn add_fields(of: &'static Struct, given: &Value, fields: &mut Map<String, Value>) {
    for (&name, declared) in of.fields() {
        // Upstream marks this field with `omitzero`.
        if name != "creationTimestamp" || !given[name].is_null() {
            fields.extend(field(declared, &given[name]).map(|value| (name.to_owned(), value)));
        }
    }
}

fn field(field: &Field, given: &Value) -> Option<Value> {
    Some(match (field.cardinality, given) {
        (_, Value::Null) if field.is_omitted || field.is_pointer => return None,
        (Cardinality::One, _) => element(&field.element, given),
        (Cardinality::List, Value::Array(items)) => {
            items.iter().map(|item| element(&field.element, item)).collect()
        }
        _ => sorted(given),
    })
}

fn element(element: &Element, given: &Value) -> Value {
    match (element, given) {
        (Element::Struct(inner), _) => {
            let mut fields = Map::new();
            add_fields(inner, given, &mut fields);
            Value::Object(fields)
        }
        (Element::Bool, Value::Null) => json!(false),
        (Element::Integer | Element::Number | Element::TextOrNumber, Value::Null) => json!(0),
        (Element::Text, Value::Null) => json!(""),
        (Element::Quantity, Value::Null) => json!("0"),
        _ => given.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zero_values_are_added_and_empty_optional_fields_are_removed() {
        let spec =
            json!({"type": "", "selector": {"b": "1", "a": "2"}, "ports": [{"name": null}], "typo": 1});
        let service = typed(&json!({"apiVersion": "v1", "kind": "Service", "spec": spec})).unwrap();
        let expected = json!({
            "kind": "Service", "apiVersion": "v1", "metadata": {},
            "spec": {"ports": [{"port": 0, "targetPort": 0}], "selector": {"a": "2", "b": "1"}},
            "status": {"loadBalancer": {}},
        });
        assert_eq!(service.to_string(), expected.to_string());
    }
}
