//! Compares two versions of an object.

use std::collections::BTreeSet;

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
    let mut changes = Vec::new();
    compare(String::new(), before, after, &mut changes);
    // A condition's status and reason say enough.
    changes.retain(|FieldChange { path, .. }| {
        !(path.starts_with("status.conditions") && (path.ends_with(".type") || path.ends_with(".message")))
    });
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

/// Whether a path contains `part` as whole names: `spec.template.spec.containers[web].image` has `template.spec` and
/// `image`.
pub(crate) fn has_part(path: &str, part: &str) -> bool {
    const BORDERS: [char; 3] = ['.', '[', ']'];
    path.match_indices(part).any(|(start, _)| {
        let before = &path[..start];
        let after = &path[start + part.len()..];
        (before.is_empty() || before.ends_with(BORDERS)) && (after.is_empty() || after.starts_with(BORDERS))
    })
}

/// Adds the differences between two values at `path`, descending into maps and lists of objects.
fn compare(path: String, before: &Value, after: &Value, changes: &mut Vec<FieldChange>) {
    if before == after {
        return;
    }
    let is_mapping = |value: &Value| value.is_object() || value.is_null();
    if is_mapping(before) && is_mapping(after) {
        let keys = [before, after].into_iter().filter_map(Value::as_object).flat_map(|fields| fields.keys());
        let keys: BTreeSet<&String> = keys.collect();
        for key in keys.into_iter().filter(|key| !BOOKKEEPING.contains(&key.as_str())) {
            let path = if path.is_empty() { quote(key) } else { format!("{path}.{}", quote(key)) };
            compare(path, &before[key], &after[key], changes);
        }
    } else if let Some((before, after)) = named_items(before).zip(named_items(after)) {
        let find = |items: &[(String, &'_ Value)], name: &str| {
            items.iter().find(|(item, _)| item == name).map_or(Value::Null, |(_, item)| (*item).clone())
        };
        let names: BTreeSet<&String> = before.iter().chain(&after).map(|(name, _)| name).collect();
        for name in names {
            compare(format!("{path}[{name}]"), &find(&before, name), &find(&after, name), changes);
        }
    } else {
        let show = |value: &Value| match value {
            Value::Null => None,
            Value::String(text) => Some(quote(text)),
            other => Some(quote(&other.to_string())),
        };
        changes.push(FieldChange { path, before: show(before), after: show(after) });
    }
}

/// Names the objects in a list by the field that identifies them, or else by their positions.
fn named_items(list: &Value) -> Option<Vec<(String, &Value)>> {
    let items = if list.is_null() { &[] } else { list.as_array()?.as_slice() };
    let mut named = Vec::new();
    for (index, item) in items.iter().enumerate() {
        let fields = item.as_object()?;
        let name = ["name", "type", "key"].iter().find_map(|key| fields.get(*key)?.as_str());
        named.push((name.map_or_else(|| index.to_string(), quote), item));
    }
    let names: BTreeSet<&String> = named.iter().map(|(name, _)| name).collect();
    let has_duplicates = names.len() < named.len();
    if has_duplicates {
        for (index, (name, _)) in named.iter_mut().enumerate() {
            *name = index.to_string();
        }
    }
    Some(named)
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
        let expected =
            [r#"args: ["x"] > ["y"]"#, "containers[log].name:  > log", "containers[web].image: a > b"];
        check(changed_fields(&before, &after), &expected);
    }

    #[test]
    fn only_whole_names_are_parts_of_a_path() {
        let has = |part| has_part("spec.containers[web].resources.limits.cpu", part);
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
