//! Turns the differences between an object and a pattern into facts.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::{Datum, Fact, Finding};
use labkit_text::text;
use serde_json::{Map, Value, json};

use super::objects::about;
use super::patterns::datum_of_pattern;
use crate::pattern::{Difference, Operator, compare, has_operator};

/// Describes where an object differs from a pattern. If only its status differs, the object is marked as stuck, so that
/// the report looks for the cause.
pub fn differences(object: &Value, differences: &[Difference]) -> Finding {
    let is_waiting = differences.iter().all(|difference| difference.path.starts_with("status"));
    let finding = about(object, facts_of_differences(object, differences));
    Finding { stuck: is_waiting.then(|| ObjectRef::of(object)), ..finding }
}

pub fn facts_of_differences(object: &Value, differences: &[Difference]) -> Vec<Fact> {
    differences.iter().flat_map(|difference| facts(object, difference)).collect()
}

/// States a field beside its wanted value, if that is known. The data of a Secret is decoded.
pub fn field_fact(object: &Value, path: &str, found: Option<&Value>, wanted: Option<&Value>) -> Fact {
    let label = if path.is_empty() { String::new() } else { format!(".{path}") };
    // If an author has forgotten to encode the wanted value, the decoded one would seem to equal it.
    let is_plain = wanted.and_then(Value::as_str).is_some_and(|text| BASE64_STANDARD.decode(text).is_err());
    if object["kind"] == "Secret" && path.starts_with("data.") && !is_plain {
        let label = text!("{label} (decoded)");
        return Fact { wanted: wanted.map(decoded), ..Fact::of_field(label, found.map(decoded)) };
    }
    Fact { wanted: wanted.map(datum_of_pattern), ..Fact::of_field(label, found.cloned()) }
}

/// Describes one difference. That of an absent mapping is split into its fields where this is easier to read.
fn facts(object: &Value, difference: &Difference) -> Vec<Fact> {
    let Difference { path, expected, actual } = difference;
    if let Some(list) = difference.list_path() {
        let found = actual.as_ref().map(|items| narrowed(items, expected));
        let wanted = text!("an item {item}", item = datum_of_pattern(expected).text());
        return vec![field_fact(object, list, found.as_ref(), None).wanting(wanted)];
    }
    // A Secret without any data has a fact for each key, so that each is decoded.
    if let (None, "data", Some(keys)) = (actual, path.as_str(), plain_fields(expected)) {
        let mut facts = Vec::new();
        for (key, wanted) in keys {
            facts.push(field_fact(object, &format!("data.{key}"), None, Some(wanted)));
        }
        return facts;
    }
    if actual.is_none()
        && has_operator(expected)
        && let Some(fields) = plain_fields(expected)
    {
        let missing = facts_of_missing_fields(object, path, fields);
        if !missing.is_empty() {
            return missing;
        }
    }
    if let (Some(items), Some(of_each)) = (actual, expected.get("$each")) {
        return vec![field_fact(object, path, Some(&narrowed(items, of_each)), Some(expected))];
    }
    vec![field_fact(object, path, actual.as_ref(), Some(expected))]
}

/// Describes each field that an absent mapping would need.
fn facts_of_missing_fields(object: &Value, path: &str, fields: &Map<String, Value>) -> Vec<Fact> {
    let mut missing = Vec::new();
    for (name, expected) in fields {
        if !compare(&json!({name: expected}), &json!({})).is_match() {
            let field =
                Difference { path: format!("{path}.{name}"), expected: expected.clone(), actual: None };
            missing.extend(facts(object, &field));
        }
    }
    missing
}

/// The fields of a pattern that has some, and no operator.
fn plain_fields(pattern: &Value) -> Option<&Map<String, Value>> {
    pattern
        .as_object()
        .filter(|fields| !fields.is_empty() && fields.keys().all(|name| Operator::named(name).is_none()))
}

/// Keeps the fields that a pattern mentions, in its order, so that those that matter fit into the finding.
fn narrowed(found: &Value, pattern: &Value) -> Value {
    match (found, plain_fields(pattern)) {
        (Value::Array(items), _) => {
            let of_item = pattern.get(0).unwrap_or(pattern);
            items.iter().map(|item| narrowed(item, of_item)).collect()
        }
        (Value::Object(fields), Some(wanted)) if fields.keys().any(|name| wanted.contains_key(name)) => {
            let mut kept = Map::new();
            // The name identifies the item, so it stays even if the pattern does not mention it.
            if let Some(name) = fields.get("name") {
                kept.insert("name".to_owned(), name.clone());
            }
            for (name, pattern) in wanted {
                if let Some(field) = fields.get(name) {
                    kept.insert(name.clone(), narrowed(field, pattern));
                }
            }
            Value::Object(kept)
        }
        _ => found.clone(),
    }
}

/// Decodes a value of a Secret. A pattern, or anything else that is not base64, stays as it is.
fn decoded(value: &Value) -> Datum {
    let Some(bytes) = value.as_str().and_then(|text| BASE64_STANDARD.decode(text).ok()) else {
        return datum_of_pattern(value);
    };
    match std::str::from_utf8(&bytes) {
        Ok(text) => text.into(),
        Err(_) => {
            text!("{count} byte of binary data" | "{count} bytes of binary data", count = bytes.len()).into()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(kind: &str, pattern: Value, mut object: Value, expected: &str) {
        object["kind"] = json!(kind);
        let facts = facts_of_differences(&object, &compare(&pattern, &object).differences);
        assert_eq!(Finding::about("it", facts).finished().summary().en, format!("it: {expected}"));
    }

    #[test]
    fn a_secret_is_decoded() {
        let wanted = || json!({"data": {"word": "dGVh"}});
        check(
            "Secret",
            wanted(),
            json!({"data": {"word": "dGVhCg=="}}),
            r#".data.word (decoded): "tea\n" (wanted "tea")"#,
        );
        check("Secret", json!({"data": {"word": "tea"}}), wanted(), r#".data.word: "dGVh" (wanted "tea")"#);
        check("Secret", wanted(), json!({}), r#".data.word (decoded): nothing (wanted "tea")"#);
        check(
            "Secret",
            wanted(),
            json!({"data": {"word": "/w=="}}),
            r#".data.word (decoded): 1 byte of binary data (wanted "tea")"#,
        );
    }

    #[test]
    fn operators_are_put_into_words() {
        let limits = |memory: Value| json!({"limits": {"memory": memory}});
        let range = json!({"$atLeast": "64Mi", "$atMost": "1Gi"});
        check(
            "Pod",
            limits(range),
            limits(json!("16Mi")),
            r#".limits.memory: "16Mi" (wanted at least "64Mi" and at most "1Gi")"#,
        );
        check("Pod", json!({"a": {"$not": null}}), json!({}), ".a: nothing (wanted any value)");
    }

    #[test]
    fn a_list_that_lacks_an_item_shows_the_fields_of_that_item() {
        let ports = json!({"ports": [{"port": 80, "protocol": "TCP", "targetPort": 8080}]});
        check(
            "Service",
            json!({"ports": [{"port": 443}]}),
            ports,
            ".ports: [{port: 80}] (wanted an item {port: 443})",
        );
        check(
            "Pod",
            json!({"ports": [{"port": 443, "protocol": "TCP"}]}),
            json!({"ports": [{"protocol": "TCP", "port": 80}]}),
            ".ports: [{port: 80, protocol: TCP}] (wanted an item {port: 443, protocol: TCP})",
        );
    }
}
