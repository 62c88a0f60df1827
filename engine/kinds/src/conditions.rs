//! Conditions of definitions and APIServices. Counterpart: `apiextensions-apiserver/pkg/apihelpers`.

use labkit_api::{Object, Time};
use serde_json::{Value, json};

use crate::json::items_of;

/// Whether the condition has the status `True`.
pub fn is_true(definition: &Object, name: &str) -> bool {
    find(definition, name).is_some_and(|condition| condition["status"] == "True")
}

pub fn find<'a>(definition: &'a Object, name: &str) -> Option<&'a Value> {
    let conditions = definition.at(&["status", "conditions"]).and_then(Value::as_array);
    conditions.into_iter().flatten().find(|condition| condition["type"] == name)
}

/// A condition to set.
#[derive(Debug, Clone, Copy)]
pub struct Condition<'a> {
    pub name: &'a str,
    pub is_true: bool,
    pub reason: &'a str,
    pub message: &'a str,
}

/// Adds or replaces a condition. `lastTransitionTime` changes only when the status changes.
pub fn set(definition: &mut Object, condition: Condition<'_>, now: Time) {
    let status = if condition.is_true { "True" } else { "False" };
    let mut next = json!({
        "type": condition.name, "status": status, "lastTransitionTime": now, "reason": condition.reason,
        "message": condition.message,
    });
    let mut conditions = items_of(definition.at(&["status", "conditions"])).to_vec();
    match conditions.iter_mut().find(|found| found["type"] == condition.name) {
        Some(found) => {
            if found["status"] == status {
                next["lastTransitionTime"] = found["lastTransitionTime"].clone();
            }
            *found = next;
        }
        None => conditions.push(next),
    }
    definition.set_at(&["status", "conditions"], Value::Array(conditions));
}
