//! Compares two versions of an object that the solution edits.

use labkit_lint::effect::without_templates;
use labkit_notation::template::escaped;
use serde_json::{Map, Value, json};

use super::values::{Freedom, Path, PatternBuilder};

/// The JSON pointers of the smallest parts that differ. A list counts as a whole if its length has changed.
pub(super) fn edited_parts(pointer: &str, before: &Value, after: &Value) -> Vec<String> {
    let mut parts = Vec::new();
    match (before, after) {
        _ if before == after => {}
        (Value::Object(old), Value::Object(new)) => {
            let removed = old.keys().filter(|name| !new.contains_key(*name));
            for name in new.keys().chain(removed) {
                parts.extend(edited_parts(
                    &format!("{pointer}/{}", escaped(name)),
                    &before[name],
                    &after[name],
                ));
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            for (index, (old, new)) in old.iter().zip(new).enumerate() {
                parts.extend(edited_parts(&format!("{pointer}/{index}"), old, new));
            }
        }
        _ => parts.push(pointer.to_owned()),
    }
    parts
}

/// What both versions have in common.
pub(super) fn unchanged(before: &Value, after: &Value) -> Option<Value> {
    match (before, after) {
        _ if before == after => Some(after.clone()),
        (Value::Object(_), Value::Object(fields)) => {
            let mut kept = Map::new();
            for (name, field) in fields {
                if let Some(common) = unchanged(&before[name], field) {
                    kept.insert(name.clone(), common);
                }
            }
            (!kept.is_empty()).then(|| kept.into())
        }
        (Value::Array(old), Value::Array(new)) => {
            let mut kept = Vec::new();
            for (index, item) in new.iter().enumerate() {
                if let Some(earlier) = earlier_item(old, new, index) {
                    kept.extend(unchanged(earlier, item));
                }
            }
            (!kept.is_empty()).then(|| kept.into())
        }
        _ => None,
    }
}

/// The item of `old` that has become the item of `new` with this index.
fn earlier_item<'a>(old: &'a [Value], new: &[Value], index: usize) -> Option<&'a Value> {
    let item = &new[index];
    if let Some(name) = item.get("name") {
        return old.iter().find(|earlier| earlier.get("name") == Some(name));
    }
    let same = old.iter().find(|earlier| *earlier == item);
    if same.is_none() && old.len() == new.len() && item.is_object() { old.get(index) } else { same }
}

impl PatternBuilder<'_> {
    /// A pattern for what differs between two versions of a value.
    pub(super) fn pattern_of_edit<'a>(
        &self,
        path: &Path<'a>,
        before: &Value,
        after: &'a Value,
    ) -> Option<Value> {
        if before == after {
            return None;
        }
        if self.replaced.contains(&path.pointer) {
            return None;
        }
        match (before, after) {
            (Value::Object(old), Value::Object(new)) => {
                let mut pattern = Map::new();
                for (name, field) in new {
                    let path = path.field(name);
                    let edit = match old.get(name) {
                        Some(earlier) if field.is_object() || field.is_array() => {
                            self.pattern_of_edit(&path, earlier, field)
                        }
                        Some(earlier) if earlier == field => None,
                        _ => self.field_pattern(&path, after, Freedom::Edited),
                    };
                    if let Some(edit) = edit {
                        pattern.insert(name.clone(), edit);
                    }
                }
                for name in old.keys().filter(|name| !new.contains_key(*name)) {
                    if !self.replaced.contains(&path.field(name).pointer) {
                        pattern.insert(name.clone(), json!({"$oneOf": [null]}));
                    }
                }
                (!pattern.is_empty()).then(|| pattern.into())
            }
            (Value::Array(old), Value::Array(new)) => self.pattern_of_edited_list(path, old, new),
            _ => self.pattern(path, after, Freedom::Edited),
        }
    }

    fn pattern_of_edited_list<'a>(&self, path: &Path<'a>, old: &[Value], new: &'a [Value]) -> Option<Value> {
        let mut patterns = Vec::new();
        let mut kept_count = 0;
        for (index, item) in new.iter().enumerate() {
            let path = path.item(index);
            let Some(earlier) = earlier_item(old, new, index) else {
                patterns.push(self.pattern(&path, item, Freedom::New));
                continue;
            };
            kept_count += 1;
            let mut pattern = self.pattern_of_edit(&path, earlier, item);
            if let (Some(pattern), Some(name)) = (&mut pattern, item.get("name")) {
                pattern["name"] = name.clone();
            }
            patterns.push(pattern);
        }
        if kept_count < old.len() {
            // Only the whole list shows that an item is gone.
            let whole = |(pattern, item): (Option<Value>, &Value)| match item.get("name") {
                Some(name) if old.contains(item) => json!({"name": name}),
                _ if item.is_object() => pattern.unwrap_or_else(|| json!({})),
                _ => without_templates(item),
            };
            return Some(json!({"$exactly": patterns.into_iter().zip(new).map(whole).collect::<Vec<_>>()}));
        }
        let patterns: Vec<Value> = patterns.into_iter().flatten().collect();
        (!patterns.is_empty()).then(|| patterns.into())
    }
}
