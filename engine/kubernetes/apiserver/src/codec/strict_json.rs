//! Parses JSON and YAML, and reports duplicate fields. The last value of a duplicate field is used.
//! Counterpart: `UnmarshalStrict` in `sigs.k8s.io/json`.

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt;

use labkit_api::{go_json, merge_keys};
use serde::de::{DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Number, Value};

use super::yaml_duplicates;

/// Maximum number of duplicate fields reported.
const REPORTED_MAX: usize = 100;

/// Maximum nesting depth of serde_json.
const LEVELS_MAX: usize = 127;

/// Findings of the parser, apart from the value.
#[derive(Debug, Clone, Default)]
pub(crate) struct ParseReport {
    /// Warnings in the order of the document: `duplicate field "spec.replicas"`, or
    /// `line 9: key "replicas" already set in map` for YAML.
    pub duplicates: Vec<String>,
    pub is_yaml: bool,
    /// Whether parts that were nested too deeply were removed. [`go_json::is_truncated`] finds the places.
    pub is_truncated: bool,
}

/// Parses JSON. Errors have Go's text. Like in Go, invalid UTF-8 is replaced by U+FFFD.
pub(crate) fn from_json(text: &[u8]) -> Result<(Value, ParseReport), String> {
    let text = replace_invalid_utf8(text);
    if let Ok((value, duplicates)) = parse(&text) {
        return Ok((value, ParseReport { duplicates, ..ParseReport::default() }));
    }
    go_json::check(text.as_bytes())?;
    let (value, duplicates) =
        parse(&go_json::truncate_depth(&text, LEVELS_MAX)).map_err(|error| format!("json: {error}"))?;
    Ok((value, ParseReport { duplicates, is_truncated: true, ..ParseReport::default() }))
}

fn parse(text: &str) -> Result<(Value, Vec<String>), serde_json::Error> {
    read(|seed| {
        let mut json = serde_json::Deserializer::from_str(text);
        let value = seed.deserialize(&mut json)?;
        json.end().map(|()| value)
    })
}

/// Parses YAML.
pub(crate) fn from_yaml(text: &[u8]) -> Result<(Value, ParseReport), serde_yaml::Error> {
    let found = RefCell::default();
    let mut value = Reader::new(None, &found).deserialize(serde_yaml::Deserializer::from_slice(text))?;
    merge_keys::apply(&mut value).map_err(serde_yaml::Error::custom)?;
    let duplicates = if found.into_inner().is_empty() {
        Vec::new()
    } else {
        yaml_duplicates::find(&replace_invalid_utf8(text), REPORTED_MAX)
    };
    Ok((value, ParseReport { duplicates, is_yaml: true, ..ParseReport::default() }))
}

/// Returns the duplicate and the unknown fields of JSON in the order of the document. An unknown field is reported
/// once, and duplicates of it or inside it are not reported. `unknown` has messages such as `unknown field "spec.foo"`.
pub(crate) fn with_unknown(text: &[u8], unknown: &[String]) -> Vec<String> {
    let (found, unknown) = (RefCell::default(), unknown.iter().map(String::as_str).collect());
    let reader = Reader { unknown: Some(&unknown), ..Reader::new(Some(String::new()), &found) };
    let text = replace_invalid_utf8(text);
    let parsed = reader.deserialize(&mut serde_json::Deserializer::from_str(&text));
    debug_assert!(parsed.is_ok(), "it was parsed before");
    found.into_inner()
}

/// Replaces each invalid byte by U+FFFD.
fn replace_invalid_utf8(text: &[u8]) -> Cow<'_, str> {
    if let Ok(text) = std::str::from_utf8(text) {
        return Cow::Borrowed(text);
    }
    let mut replaced = String::with_capacity(text.len());
    for chunk in text.utf8_chunks() {
        replaced.push_str(chunk.valid());
        replaced.extend(chunk.invalid().iter().map(|_| '\u{fffd}'));
    }
    Cow::Owned(replaced)
}

/// Parses without tracking paths first, which is faster. If there are duplicate fields, parses again to find their
/// paths.
fn read<E>(parse: impl Fn(Reader<'_>) -> Result<Value, E>) -> Result<(Value, Vec<String>), E> {
    let found = RefCell::new(Vec::new());
    let value = parse(Reader::new(None, &found))?;
    if !found.take().is_empty() {
        parse(Reader::new(Some(String::new()), &found))?;
    }
    Ok((value, found.into_inner()))
}

struct Reader<'a> {
    /// Path of the value; `None` in the first pass.
    path: Option<String>,
    depth: usize,
    found: &'a RefCell<Vec<String>>,
    /// Messages about unknown fields. Each is added to `found` when the parser reaches its field.
    unknown: Option<&'a BTreeSet<&'a str>>,
}

impl<'a> Reader<'a> {
    fn new(path: Option<String>, found: &'a RefCell<Vec<String>>) -> Reader<'a> {
        Reader { path, depth: 0, found, unknown: None }
    }

    fn field(&self, name: &str) -> Reader<'a> {
        let join = |path: &String| if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
        Reader { path: self.path.as_ref().map(join), depth: self.depth + 1, ..*self }
    }

    /// Whether the field is unknown. If so, adds its message to `found`, unless it is there already.
    fn is_unknown(&self) -> bool {
        let Some((path, unknown)) = self.path.as_ref().zip(self.unknown) else { return false };
        let text = format!("unknown field {path:?}");
        let is_unknown = unknown.contains(text.as_str());
        let mut found = self.found.borrow_mut();
        if is_unknown && !found.contains(&text) {
            found.push(text);
        }
        is_unknown
    }

    fn index(&self, index: usize) -> Reader<'a> {
        Reader {
            path: self.path.as_ref().map(|path| format!("{path}[{index}]")),
            depth: self.depth + 1,
            ..*self
        }
    }
}

impl<'de> DeserializeSeed<'de> for Reader<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Reader<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any valid JSON value")
    }

    fn visit_bool<E>(self, flag: bool) -> Result<Value, E> {
        Ok(Value::Bool(flag))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Value, E> {
        Ok(Value::from(number))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Value, E> {
        Ok(Value::from(number))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        Ok(Number::from_f64(number).map_or(Value::Null, Value::Number))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Value, E> {
        Ok(Value::String(text.to_owned()))
    }

    fn visit_string<E>(self, text: String) -> Result<Value, E> {
        Ok(Value::String(text))
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_none<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element_seed(self.index(list.len()))? {
            list.push(item);
        }
        Ok(Value::Array(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Value, A::Error> {
        // Growing a map costs as much as filling it. Most objects near the root have more than the first three fields.
        let mut map = Map::with_capacity([14, 7].get(self.depth).copied().unwrap_or(0));
        while let Some(name) = fields.next_key::<String>()? {
            let inner = self.field(&name);
            if inner.is_unknown() {
                fields.next_value::<IgnoredAny>()?;
                continue;
            }
            let is_named = self.found.borrow().len() < REPORTED_MAX;
            if let Some(path) = inner.path.as_ref().filter(|_| is_named && map.contains_key(&name)) {
                self.found.borrow_mut().push(format!("duplicate field {path:?}"));
            }
            let value = fields.next_value_seed(inner)?;
            if map.insert(name, value).is_some() && self.path.is_none() {
                self.found.borrow_mut().push(String::new());
            }
        }
        Ok(Value::Object(map))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn duplicates_are_reported_and_the_last_value_is_used() {
        let text = br#"{"a": 1, "b": {"c": [{"d": 1, "d": 2}], "a": null}, "a": 3.5}"#;
        let (value, ParseReport { duplicates, .. }) = from_json(text).unwrap();
        assert_eq!(value, json!({"a": 3.5, "b": {"c": [{"d": 2}], "a": null}}));
        assert_eq!(duplicates, ["duplicate field \"b.c[0].d\"", "duplicate field \"a\""]);
        let (value, ParseReport { duplicates, .. }) = from_yaml(b"a: {b: x}\nc: [1, -2, true, ~]\n").unwrap();
        assert_eq!((value, duplicates.len()), (json!({"a": {"b": "x"}, "c": [1, -2, true, null]}), 0));
        assert_eq!(
            from_yaml(b"a: 1\na: 2\n").unwrap().1.duplicates,
            ["line 2: key \"a\" already set in map"]
        );
    }

    #[test]
    fn unknown_and_duplicate_fields_are_in_document_order() {
        let text = br#"{"a": 1, "x": {"b": 1, "b": 2}, "c": [{"y": 1, "d": 1, "d": 2}], "a": 3, "x": 4}"#;
        let unknown = ["x", "c[0].y"].map(|path| format!("unknown field {path:?}"));
        let expected = [
            "unknown field \"x\"",
            "unknown field \"c[0].y\"",
            "duplicate field \"c[0].d\"",
            "duplicate field \"a\"",
        ];
        assert_eq!(with_unknown(text, &unknown), expected);
    }

    #[test]
    fn invalid_utf8_bytes_are_replaced() {
        let (value, _) = from_json(b"{\"a\": \"x\xff\xe2\x82y\"}").unwrap();
        assert_eq!(value, json!({"a": "x\u{fffd}\u{fffd}\u{fffd}y"}));
        assert!(from_json(b"{\xff}").is_err());
    }

    #[test]
    fn at_most_a_hundred_duplicates_are_reported() {
        let text = format!("{{{}\"a\": 1}}", "\"a\": 1,".repeat(100_000));
        assert_eq!(from_json(text.as_bytes()).unwrap().1.duplicates.len(), 100);
    }

    #[test]
    fn json_errors_match_go() {
        let error = |text: &str| from_json(text.as_bytes()).unwrap_err();
        assert_eq!(error("{\"a\": 1} x"), "invalid character 'x' after top-level value");
        assert_eq!(error(&"[".repeat(10_000)), "unexpected end of JSON input");
        assert_eq!(error(&"[".repeat(10_001)), "invalid character '[' exceeded max depth");
    }

    #[test]
    fn deeply_nested_values_are_truncated() {
        let nested = |levels: usize| format!("{}1{}", "{\"a\":".repeat(levels), "}".repeat(levels));
        for (levels, is_cut) in [(1, false), (127, false), (128, true), (10_000, true)] {
            let (value, report) = from_json(nested(levels).as_bytes()).unwrap();
            assert_eq!((report.is_truncated, go_json::is_truncated(&value)), (is_cut, is_cut), "{levels}");
        }
    }
}
