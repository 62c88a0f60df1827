//! Reads what a student's object has in the fields that a fact is about.

use labkit_api::json::Json;
use labkit_lint::effect::without_templates;
use labkit_notation::template::plain_text;
use labkit_reports::report::OwnValue;
use serde_json::{Map, Value, json};

/// In characters.
const SHOWN_LENGTH_MAX: usize = 80;

/// Returns `None` if the pattern names another object, because each student has another name for it.
pub(super) fn of(pattern: &Value, object: &Value) -> Option<OwnValue> {
    if !pattern.is_object() || pattern.to_string().replace("$${", "").contains("${") {
        return None;
    }
    let mut words = Vec::new();
    let fields = without_templates(&project(&[pattern], object, &mut words));
    let text = words.join(" ").split_whitespace().collect::<Vec<_>>().join(" ");
    let mut shown: String = text.chars().take(SHOWN_LENGTH_MAX).collect();
    if shown.len() < text.len() {
        shown.push('…');
    }
    Some(OwnValue { fields, shown: (!words.is_empty()).then(|| shown.replace("${", "$ {")) })
}

/// Returns the parts of a value that any of the patterns looks at. `words` gets its scalars.
fn project(patterns: &[&Value], value: &Value, words: &mut Vec<String>) -> Value {
    let mut names: Vec<&str> =
        patterns.iter().flat_map(|pattern| pattern.entries()).map(|(name, _)| name).collect();
    names.retain(|name| !name.starts_with('$'));
    match value {
        Value::Array(items) => {
            let patterns = Vec::from_iter(patterns.iter().flat_map(|pattern| pattern.items()));
            json!({"$exactly": Vec::from_iter(items.iter().map(|item| project(&patterns, item, words)))})
        }
        Value::Object(fields) => {
            // A mapping that a pattern does not go into counts as a whole, unless it is only counted.
            let is_only_counted =
                !patterns.is_empty() && patterns.iter().all(|pattern| **pattern == json!({}));
            if names.is_empty() && !is_only_counted {
                names.extend(fields.keys().map(String::as_str));
            }
            let mut projected = Map::new();
            for name in names {
                if !projected.contains_key(name) {
                    let inner = Vec::from_iter(patterns.iter().filter_map(|pattern| pattern.get(name)));
                    projected.insert(name.to_owned(), project(&inner, &value[name], words));
                }
            }
            projected.into()
        }
        Value::Null => Value::Null,
        scalar => {
            words.push(plain_text(scalar));
            scalar.clone()
        }
    }
}

#[cfg(test)]
mod tests {
    use labkit_run::pattern::compare;

    use super::*;

    #[test]
    fn the_pattern_matches_the_value_whatever_else_the_object_has() {
        let pod = |name: &str, commands: &[Value]| {
            let container = |command: &Value| json!({"name": name, "command": command});
            json!({"spec": {"containers": Vec::from_iter(commands.iter().map(container))}})
        };
        let pattern = json!({"spec": {"containers": [{"command": ["sleep", "5"]}]}});
        let commands = [json!(["sleep", "3"]), Value::Null];
        let value = of(&pattern, &pod("one", &commands)).unwrap();
        assert_eq!(value.shown.as_deref(), Some("sleep 3"));
        assert_eq!(of(&pattern, &pod("other", &commands)).unwrap(), value);
        assert!(compare(&value.fields, &pod("other", &commands)).is_match());
        assert!(!compare(&value.fields, &pod("one", &[json!(["sleep", "3", "4"]), Value::Null])).is_match());
        assert_eq!(of(&pattern, &pod("one", &[Value::Null])).unwrap().shown, None);
        assert_eq!(
            of(&json!({"spec": {"containers": [{}, {}]}}), &pod("one", &commands[..1])).unwrap().shown,
            None
        );
    }
}
