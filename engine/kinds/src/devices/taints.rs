//! Validation of device taints and tolerations.

use labkit_api::StatusCause;
use labkit_api::validation::{is_qualified_name, is_valid_label_value};
use serde_json::Value;

use crate::json::text;
use crate::validation::field::{self, invalid_all};

const EFFECTS: &[&str] = &["NoExecute", "NoSchedule", "None"];
const OPERATORS: &[&str] = &["Equal", "Exists"];

pub(crate) fn validate_taint(taint: &Value, path: &str) -> Vec<StatusCause> {
    let (key, value, effect) = (text(taint, "key"), text(taint, "value"), text(taint, "effect"));
    let mut errors = invalid_all(&format!("{path}.key"), key, is_qualified_name(key));
    errors.extend(invalid_all(&format!("{path}.value"), value, is_valid_label_value(value)));
    match effect {
        "" => errors.push(field::required(format!("{path}.effect"), "")),
        effect => errors.extend(validate_effect(effect, path)),
    }
    errors
}

pub(crate) fn validate_toleration(toleration: &Value, path: &str) -> Vec<StatusCause> {
    let (key, value) = (text(toleration, "key"), text(toleration, "value"));
    let mut errors = Vec::new();
    if !key.is_empty() {
        errors.extend(invalid_all(&format!("{path}.key"), key, is_qualified_name(key)));
    }
    match text(toleration, "operator") {
        "Exists" if value.is_empty() => {}
        "Exists" => {
            let detail = "must be empty for operator `Exists`";
            errors.push(field::invalid(format!("{path}.value"), value, detail));
        }
        "Equal" => errors.extend(invalid_all(&format!("{path}.value"), value, is_valid_label_value(value))),
        "" => errors.push(field::required(format!("{path}.operator"), "")),
        other => errors.push(field::not_supported(format!("{path}.operator"), other, OPERATORS)),
    }
    match text(toleration, "effect") {
        "" => {}
        effect => errors.extend(validate_effect(effect, path)),
    }
    errors
}

fn validate_effect(effect: &str, path: &str) -> Option<StatusCause> {
    (!EFFECTS.contains(&effect)).then(|| field::not_supported(format!("{path}.effect"), effect, EFFECTS))
}
