//! The fields that a write has changed, as a reader sees them.

use labkit_objects::{Pairing, Versions};
use serde_json::Value;

use crate::answer::{FieldChange, quote};

/// Fields that change with others, or that repeat them.
const BOOKKEEPING: [&str; 9] = [
    "resourceVersion",
    "generation",
    "observedGeneration",
    "managedFields",
    "lastTransitionTime",
    "lastUpdateTime",
    "lastHeartbeatTime",
    "lastProbeTime",
    "kubectl.kubernetes.io/last-applied-configuration",
];

/// Returns the fields that differ.
pub(crate) fn changed_fields(before: &Value, after: &Value) -> Vec<FieldChange> {
    let show = |value: &Value| match value {
        Value::Null => None,
        Value::String(text) => Some(quote(text)),
        other => Some(quote(&other.to_string())),
    };
    let mut changes = Vec::new();
    for Versions { path, before, after } in Versions::new(before, after).differences(Pairing::ByIdentifier) {
        let keys = path.keys();
        // A condition's status and reason say enough.
        let is_detail = matches!(keys[..], ["status", "conditions", "type" | "message"]);
        if !is_detail && !keys.iter().any(|key| BOOKKEEPING.contains(key)) {
            changes.push(FieldChange {
                path: quote(&path.to_string()),
                before: show(before),
                after: show(after),
            });
        }
    }
    changes
}

/// Replaces the values in the changes of a Secret with `...`. Its labels stay readable.
pub(crate) fn mask_values(changes: &mut [FieldChange]) {
    for change in changes.iter_mut().filter(|change| !change.path.starts_with("metadata.labels")) {
        for value in change.before.iter_mut().chain(&mut change.after) {
            *value = "...".into();
        }
    }
}

/// Whether a path contains `part` as whole names: `spec.template.spec.containers[name=web].image` has `template.spec`,
/// `web` and `image`.
pub(crate) fn has_part(path: &str, part: &str) -> bool {
    path.match_indices(part).any(|(start, _)| {
        let before = &path[..start];
        let after = &path[start + part.len()..];
        (before.is_empty() || before.ends_with(['.', '=']))
            && (after.is_empty() || after.starts_with(['.', '[', ']']))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(changes: Vec<FieldChange>, expected: &[&str]) {
        let show = |FieldChange { path, before, after }| {
            format!("{path}: {} > {}", before.unwrap_or_default(), after.unwrap_or_default())
        };
        assert_eq!(changes.into_iter().map(show).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn items_of_lists_are_matched_by_name() {
        let before = json!({"containers": [{"name": "web", "image": "a"}], "args": ["x"], "generation": 1});
        let after = json!({"containers": [{"name": "log"}, {"name": "web", "image": "b"}], "args": ["y"]});
        let expected = [
            r#"args: ["x"] > ["y"]"#,
            "containers[name=log].name:  > log",
            "containers[name=web].image: a > b",
        ];
        check(changed_fields(&before, &after), &expected);
    }

    #[test]
    fn only_whole_names_are_parts_of_a_path() {
        let has = |part| has_part("spec.containers[name=web].resources.limits.cpu", part);
        assert_eq!(
            ["containers", "web", "limits.cpu", "ontainers", "limit"].map(has),
            [true, true, true, false, false]
        );
    }

    #[test]
    fn the_values_of_a_secret_are_left_out() {
        let mut changes = changed_fields(&json!({"data": {"a": "b2xk"}}), &json!({"data": {"a": "bmV3"}}));
        mask_values(&mut changes);
        check(changes, &["data.a: ... > ..."]);
    }
}
