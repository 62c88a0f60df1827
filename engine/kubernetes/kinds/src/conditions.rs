//! The conditions in the status of an object. Counterpart: `apiextensions-apiserver/pkg/apihelpers`.

use labkit_api::json::{items_of, list, status_of};
use labkit_api::{Object, Time};
use serde_json::{Value, json};

/// Whether the condition has the status `True`.
pub fn is_true(object: &Object, name: &str) -> bool {
    find(object, name).is_some_and(|condition| condition["status"] == "True")
}

pub fn find<'a>(object: &'a Object, name: &str) -> Option<&'a Value> {
    list(status_of(object), "conditions").iter().find(|condition| condition["type"] == name)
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
pub fn set(object: &mut Object, condition: Condition<'_>, now: Time) {
    let status = if condition.is_true { "True" } else { "False" };
    let mut next = json!({
        "type": condition.name, "status": status, "lastTransitionTime": now, "reason": condition.reason,
        "message": condition.message,
    });
    let mut conditions = items_of(object.at(&["status", "conditions"])).to_vec();
    match conditions.iter_mut().find(|found| found["type"] == condition.name) {
        Some(found) => {
            if found["status"] == status {
                next["lastTransitionTime"] = found["lastTransitionTime"].clone();
            }
            *found = next;
        }
        None => conditions.push(next),
    }
    object.set_at(&["status", "conditions"], Value::Array(conditions));
}
