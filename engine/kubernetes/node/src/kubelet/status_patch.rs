//! Computes the smallest strategic merge patch between two statuses of a pod or a node. Pure. Counterpart:
//! `strategicpatch.CreateTwoWayMergePatch`.

use labkit_api::json::{Fields, equal};
use serde_json::{Map, Value, json};

/// Lists that are merged by a key. All other lists are replaced.
const MERGE_KEYS: &[(&str, &str)] =
    &[("conditions", "type"), ("addresses", "type"), ("podIPs", "ip"), ("hostIPs", "ip")];

/// Returns the patch, or `None` if the statuses are equal.
pub(crate) fn patch(old: &Value, new: Value) -> Option<Value> {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            Some(object(old, new)).filter(|changes| !changes.is_empty()).map(Value::Object)
        }
        (_, new) => Some(new),
    }
}

fn object(old: &Map<String, Value>, new: Map<String, Value>) -> Map<String, Value> {
    let removed: Vec<&String> = old.keys().filter(|field| new.field(field).is_none()).collect();
    let mut changes = Map::with_capacity(new.len());
    for (field, value) in new {
        let key = MERGE_KEYS.iter().find(|(list, _)| *list == field).map(|(_, key)| *key);
        match (old.field(&field), value, key) {
            (Some(before), value, _) if before.equals(&value) => {}
            (Some(Value::Object(before)), Value::Object(value), _) => {
                changes.insert(field, Value::Object(object(before, value)));
            }
            (Some(Value::Array(before)), Value::Array(value), Some(key)) => {
                list(&mut changes, &field, key, before, value)
            }
            (_, value, _) => drop(changes.insert(field, value)),
        }
    }
    changes.extend(removed.into_iter().map(|field| (field.clone(), Value::Null)));
    changes
}

fn list(changes: &mut Map<String, Value>, field: &str, key: &str, old: &[Value], new: Vec<Value>) {
    let is_same = |left: &Value, right: &Value| equal(left.field(key), right.field(key));
    let order: Vec<Value> = new.iter().map(|element| json!({key: element.field(key)})).collect();
    let mut elements = Vec::new();
    for element in new {
        match old.iter().find(|before| is_same(before, &element)) {
            None => elements.push(element),
            Some(before) => {
                if let Some(Value::Object(mut change)) = patch(before, element) {
                    change.insert(key.to_owned(), before[key].clone());
                    elements.push(Value::Object(change));
                }
            }
        }
    }
    for element in old.iter().filter(|element| !order.iter().any(|kept| is_same(kept, element))) {
        elements.push(json!({"$patch": "delete", key: element[key]}));
    }
    changes.insert(format!("$setElementOrder/{field}"), Value::Array(order));
    if !elements.is_empty() {
        changes.insert(field.to_owned(), Value::Array(elements));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(old: Value, new: Value, expected: Option<Value>) {
        assert_eq!(patch(&old, new), expected);
    }

    #[test]
    fn the_patch_contains_only_changes() {
        check(json!({"phase": "Pending"}), json!({"phase": "Pending"}), None);
        check(
            json!({"phase": "Pending", "a": 1}),
            json!({"phase": "Running"}),
            Some(json!({"phase": "Running", "a": null})),
        );
        check(
            json!({"conditions": [{"type": "Ready", "status": "False", "reason": "R"}, {"type": "B", "status": "True"}]}),
            json!({"conditions": [{"type": "A", "status": "True"}, {"type": "Ready", "status": "True"}, {"type": "B", "status": "True"}]}),
            Some(json!({
                "$setElementOrder/conditions": [{"type": "A"}, {"type": "Ready"}, {"type": "B"}],
                "conditions": [{"type": "A", "status": "True"}, {"status": "True", "reason": null, "type": "Ready"}],
            })),
        );
        check(
            json!({"podIPs": [{"ip": "1"}]}),
            json!({"podIPs": [{"ip": "2"}]}),
            Some(json!({
                "$setElementOrder/podIPs": [{"ip": "2"}],
                "podIPs": [{"ip": "2"}, {"$patch": "delete", "ip": "1"}],
            })),
        );
    }
}
