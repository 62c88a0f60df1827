//! Merges two versions of `course.yaml` by their values. As texts, they conflict if both add a lab to the same session.

use labkit_notation::document::to_yaml;
use serde_json::{Map, Value};

/// Returns `None` for another kind of file, and if the author's comments would be lost.
pub(crate) fn merge(earlier: &str, present: &str, new: &str) -> Option<String> {
    let has_own_comment = present.lines().any(|line| line.contains('#') && !earlier.contains(line));
    let [old, own, drafted] = [earlier, present, new].map(|text| serde_yaml::from_str::<Value>(text).ok());
    let merged = merge_values(&old?, &own?, &drafted?);
    let header: String = present.split_inclusive('\n').take_while(|line| line.starts_with('#')).collect();
    (merged["kind"] == "Course" && !has_own_comment).then(|| header + &to_yaml(&merged))
}

/// Where both have changed a value, the author's counts.
fn merge_values(old: &Value, own: &Value, new: &Value) -> Value {
    match (own, new) {
        _ if own == old => new.clone(),
        (Value::Object(own_fields), Value::Object(new_fields)) => {
            let keys = own_fields.keys().chain(new_fields.keys());
            let merged = keys.map(|key| (key.clone(), merge_values(&old[key], &own[key], &new[key])));
            merged.filter(|(_, value)| !value.is_null()).collect::<Map<_, _>>().into()
        }
        (Value::Array(own), Value::Array(new)) => {
            merge_lists(old.as_array().map_or(&[], Vec::as_slice), own, new).into()
        }
        _ => own.clone(),
    }
}

/// Keeps the author's order. A new item follows the one that it follows in the draft.
fn merge_lists(old: &[Value], own: &[Value], new: &[Value]) -> Vec<Value> {
    let position =
        |items: &[Value], item: &Value| items.iter().position(|other| name_of(other) == name_of(item));
    let mut merged = Vec::new();
    for item in own {
        match (position(old, item), position(new, item)) {
            (Some(before), Some(after)) => merged.push(merge_values(&old[before], item, &new[after])),
            (Some(before), None) if old[before] == *item => {}
            _ => merged.push(item.clone()),
        }
    }
    let mut next = 0;
    for item in new {
        if let Some(index) = position(&merged, item) {
            next = index + 1;
        } else if position(old, item).is_none() {
            merged.insert(next, item.clone());
            next += 1;
        }
    }
    merged
}

/// What tells a session, a lab or a page from the others.
fn name_of(item: &Value) -> &Value {
    ["id", "lab", "page"].into_iter().find_map(|field| item.get(field)).unwrap_or(item)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_labs_of_both_versions_stay() {
        let course =
            |labs: &str| format!("# schema\nkind: Course\nsessions: [{{id: one, labs: [{labs}]}}]\n");
        let own = course("{lab: a, points: 5}, c, {lab: mine, released: false}");
        let merged = merge(&course("a, b, c"), &own, &course("a, b, new")).unwrap();
        let expected: Value =
            serde_yaml::from_str(&course("{lab: a, points: 5}, new, {lab: mine, released: false}")).unwrap();
        assert_eq!(merged, format!("# schema\n{}", to_yaml(&expected)));
        assert_eq!(merge(&course("a"), &(own + "# Mine\n"), &course("a, new")), None);
    }
}
