//! Exceptions to a decision about a field: one value is right although others are mistakes, or the reverse.

use labkit_api::json::Json;
use labkit_text::{Language, Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Exception {
    /// The id of a fact with the verb `has`.
    pub of: String,
    pub is_right: bool,
    /// The value, as a pattern in place of the fact's.
    pub fields: Value,
    /// The value, for a title.
    pub shown: String,
}

/// Returns the check that also allows these values.
pub(super) fn allowing(fact: &Value, values: &[&Exception]) -> Value {
    let mut check = fact.clone();
    let mut patterns = vec![&fact["has"]["fields"]];
    patterns.extend(values.iter().map(|value| &value.fields));
    check["has"]["fields"] = at_common_field(&patterns, &|patterns| json!({"$oneOf": patterns}));
    check["title"] = retitled(fact, |title| text!("{title}, or {values}", values = listed(values)));
    check
}

/// Returns the check that allows anything but these values.
pub(super) fn forbidding(fact: &Value, values: &[&Exception]) -> Value {
    let mut check = fact.clone();
    let patterns = Vec::from_iter(values.iter().map(|value| &value.fields));
    check["has"]["fields"] = at_common_field(&patterns, &|patterns| match patterns {
        [only] => json!({"$not": only}),
        _ => json!({"$not": {"$oneOf": patterns}}),
    });
    check["title"] =
        retitled(fact, |title| text!("{title}, or anything else but {values}", values = listed(values)));
    check
}

/// Combines patterns below the fields that all of them begin with, so that a finding names the field.
fn at_common_field(patterns: &[&Value], combine: &dyn Fn(&[&Value]) -> Value) -> Value {
    let only_field = |pattern: &Value| match pattern.entries()[..] {
        [(name, _)] if !name.starts_with('$') => Some(name.to_owned()),
        _ => None,
    };
    match only_field(patterns[0]) {
        Some(name) if patterns.iter().all(|pattern| only_field(pattern).as_ref() == Some(&name)) => {
            let inner = Vec::from_iter(patterns.iter().map(|pattern| &pattern[&name]));
            json!({name: at_common_field(&inner, combine)})
        }
        _ => combine(patterns),
    }
}

fn listed(values: &[&Exception]) -> String {
    Vec::from_iter(values.iter().map(|value| value.shown.as_str())).join(", ")
}

/// Changes the title in each of its languages.
fn retitled(fact: &Value, change: impl Fn(&str) -> Text) -> Value {
    let title = &fact["title"];
    if let Some(english) = title.as_str() {
        return change(english).en.into();
    }
    let translated = |(code, title): (&str, &Value)| {
        let language = Language::of_tag(code);
        (code.to_owned(), Value::from(change(title.text()).in_language(language)))
    };
    Value::Object(title.entries().into_iter().map(translated).collect())
}
