//! The conditions in the status of a GatewayClass, a Gateway, a listener or a route.

use labkit_api::json::Json;
use labkit_api::{Object, Time};
use serde_json::{Value, json};

/// Why a condition is false.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Problem {
    /// One of the reasons that the Gateway API defines.
    pub reason: &'static str,
    pub message: String,
}

impl Problem {
    pub fn new(reason: &'static str, message: impl Into<String>) -> Problem {
        Problem { reason, message: message.into() }
    }
}

pub(super) struct Condition {
    pub name: &'static str,
    pub holds: bool,
    pub reason: &'static str,
    pub message: String,
}

impl Condition {
    /// Returns a condition that is true unless there is a problem. Its reason is then its name.
    pub fn unless(problem: Option<&Problem>, name: &'static str, message: &str) -> Condition {
        match problem.cloned() {
            Some(Problem { reason, message }) => Condition { name, holds: false, reason, message },
            None => Condition { name, holds: true, reason: name, message: message.to_owned() },
        }
    }
}

/// Returns the field `conditions` for an object. A condition whose status is as `before` keeps its time.
pub(super) fn written(conditions: &[Condition], object: &Object, before: &Value, now: Time) -> Value {
    let entry = |condition: &Condition| {
        let status = if condition.holds { "True" } else { "False" };
        let same = before.items().iter().find(|old| old["type"] == condition.name && old["status"] == status);
        json!({
            "type": condition.name, "status": status, "reason": condition.reason, "message": condition.message,
            "observedGeneration": object.metadata.generation,
            "lastTransitionTime": same.map_or_else(|| json!(now), |old| old["lastTransitionTime"].clone()),
        })
    };
    conditions.iter().map(entry).collect()
}
