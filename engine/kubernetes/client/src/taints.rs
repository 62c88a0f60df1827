//! Taints of nodes and tolerations of pods. Counterpart: `k8s.io/component-helpers/scheduling/corev1`.

use k8s_openapi::api::core::v1::{Taint, Toleration};

/// Whether a toleration matches a taint. An empty effect or key matches every value.
pub fn tolerates(toleration: &Toleration, taint: &Taint) -> bool {
    let empty_or = |field: &Option<String>, value: &str| {
        field.as_deref().is_none_or(|field| field.is_empty() || field == value)
    };
    empty_or(&toleration.effect, &taint.effect)
        && empty_or(&toleration.key, &taint.key)
        && match toleration.operator.as_deref().unwrap_or_default() {
            "Exists" => true,
            "" | "Equal" => {
                toleration.value.as_deref().unwrap_or_default() == taint.value.as_deref().unwrap_or_default()
            }
            _ => false,
        }
}

/// Writes a taint as kubectl does: `dedicated=db:NoSchedule`.
pub fn notation(taint: &Taint) -> String {
    match taint.value.as_deref() {
        None | Some("") => format!("{}:{}", taint.key, taint.effect),
        Some(value) => format!("{}={value}:{}", taint.key, taint.effect),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(toleration: Value, expected: bool) {
        let toleration: Toleration = serde_json::from_value(toleration).unwrap();
        let taint = Taint {
            key: "team".to_owned(),
            value: Some("blue".to_owned()),
            effect: "NoExecute".to_owned(),
            time_added: None,
        };
        assert_eq!(tolerates(&toleration, &taint), expected);
    }

    #[test]
    fn a_toleration_matches_by_key_value_and_effect() {
        check(json!({"operator": "Exists"}), true);
        check(json!({"key": "team", "operator": "Exists", "effect": "NoExecute"}), true);
        check(json!({"key": "team", "value": "blue"}), true);
        check(json!({"key": "team", "value": "red"}), false);
        check(json!({"key": "team", "operator": "Exists", "effect": "NoSchedule"}), false);
        check(json!({"key": "other", "operator": "Exists"}), false);
    }
}
