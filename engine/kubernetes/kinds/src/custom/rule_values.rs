//! Converts a part of an object to the value that its rules see. Counterpart: `UnstructuredToVal` in
//! `k8s.io/apiserver/pkg/cel/common`.

use base64::{DecodeError, Engine};
use labkit_expr::{Identity, Value, parse_duration, parse_timestamp};
use serde_json::Value as Json;

use super::rules::escape_field_name;
use super::schema::{AdditionalProperties, ListType, META_FIELDS, Schema};

/// Units of the format `duration` in nanoseconds. The last name of each may be continued: `sec`, `seconds`.
const UNITS: [(&[&str], i64); 8] = [
    (&["ns", "nano"], 1),
    (&["us", "µs", "micro"], 1_000),
    (&["ms", "milli"], 1_000_000),
    (&["s", "sec"], 1_000_000_000),
    (&["m", "min"], 60_000_000_000),
    (&["h", "hr", "hour"], 3_600_000_000_000),
    (&["d", "day"], 86_400_000_000_000),
    (&["w", "wk", "week"], 604_800_000_000_000),
];

/// Returns only the fields in the schema, with escaped names, and with the types that the schema declares.
pub(super) fn convert(value: &Json, schema: &Schema, is_root: bool) -> Value {
    let part = |value: &Json, inner: &Schema| convert(value, inner, inner.is_embedded);
    match (value, schema.items.as_deref()) {
        (Json::Number(number), _) if schema.kind == "number" => {
            Value::Double(number.as_f64().unwrap_or_default())
        }
        (Json::String(text), _) if !schema.is_int_or_string => {
            formatted(text, &schema.format).unwrap_or_else(|why| Value::Invalid(why.into()))
        }
        (Json::Array(items), Some(inner)) => {
            let identity = match &schema.list {
                ListType::Atomic => Identity::Position,
                ListType::Set => Identity::Value,
                ListType::Map(keys) => {
                    Identity::Fields(keys.iter().map(|key| escape_field_name(key)).collect())
                }
            };
            Value::list_of(items.iter().map(|item| part(item, inner)).collect(), identity)
        }
        (Json::Object(fields), _) if matches!(schema.additional, AdditionalProperties::Of(_)) => {
            let entry = |(name, field): (&String, &Json)| {
                Some((name.as_str().into(), part(field, schema.field(name)?)))
            };
            Value::map(fields.iter().filter_map(entry).collect())
        }
        (Json::Object(_), _) if schema.properties.is_empty() && schema.preserves_unknown && !is_root => {
            value.into()
        }
        (Json::Object(fields), _) => {
            let entry = |(name, field): (&String, &Json)| {
                let is_meta = META_FIELDS.contains(&name.as_str()) && (is_root || schema.is_embedded);
                let converted = match name.as_str() {
                    // A field that is null counts as absent.
                    _ if field.is_null() => return None,
                    "metadata" if is_meta => names_of(field),
                    _ if is_meta => field.into(),
                    name => part(field, schema.field(name)?),
                };
                Some((escape_field_name(name).into(), converted))
            };
            Value::object(fields.iter().filter_map(entry).collect())
        }
        _ => value.into(),
    }
}

fn names_of(metadata: &Json) -> Value {
    let names = ["name", "generateName"].into_iter();
    Value::map(names.filter_map(|name| Some((name.into(), metadata.get(name)?.into()))).collect())
}

fn formatted(text: &str, format: &str) -> Result<Value, String> {
    let invalid_time = || format!("Invalid {format} formatted string {text}: cannot parse {text:?}");
    match format {
        "date" => parse_timestamp(&format!("{text}T00:00:00Z")).ok_or_else(invalid_time),
        "date-time" => {
            parse_timestamp(text).or_else(|| parse_timestamp(&format!("{text}Z"))).ok_or_else(invalid_time)
        }
        "duration" => parse_duration(text)
            .or_else(|| duration_in_words(text))
            .ok_or_else(|| format!("Invalid duration {text}: unable to parse {text} as duration")),
        // Upstream validates with the standard alphabet, but decodes with that for URLs.
        "byte" => match base64::engine::general_purpose::URL_SAFE.decode(text) {
            Ok(bytes) => Ok(Value::Bytes(bytes.into())),
            Err(error) => {
                let at = if let DecodeError::InvalidByte(at, _) = error { at } else { text.len() / 4 * 4 };
                Err(format!("Invalid byte formatted string {text}: illegal base64 data at input byte {at}"))
            }
        },
        _ => Ok(text.into()),
    }
}

/// Parses `2 days 12h`. As upstream, it skips everything that is not a whole number with a unit.
fn duration_in_words(text: &str) -> Option<Value> {
    let (mut total, mut rest) = (None, text);
    while let Some(start) = rest.find(|character: char| character.is_ascii_digit()) {
        let after = rest[start..].trim_start_matches(|character: char| character.is_ascii_digit());
        let count: i64 = rest[start..rest.len() - after.len()].parse().ok()?;
        let word =
            after.trim_start().split(|character: char| !character.is_alphabetic()).next()?.to_lowercase();
        let is_named =
            |names: &[&str]| names.contains(&word.as_str()) || word.starts_with(names[names.len() - 1]);
        if let Some((_, nanos)) = UNITS.iter().find(|(names, _)| is_named(names)) {
            total = Some(count.checked_mul(*nanos)?.checked_add(total.unwrap_or(0))?);
        }
        rest = after;
    }
    total.map(Value::Duration)
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_expr::{Environment, NoValue, Scope};
    use serde_json::json;

    #[track_caller]
    fn check(schema: Json, value: Json, rule: &str, expected: Result<bool, &str>) {
        let mut scope = Scope::new(vec![("self", convert(&value, &Schema::parse(&schema), false))]);
        let found = scope.eval(&Environment::rules().compile(rule).unwrap(), &mut 1e6);
        assert_eq!(found, expected.map(Json::Bool).map_err(|why| NoValue::Failed(why.to_owned())), "{rule}");
    }

    #[test]
    fn strings_have_the_type_of_their_format() {
        let holds = |format: &str, text: &str, rule: &str| {
            check(json!({"type": "string", "format": format}), json!(text), rule, Ok(true));
        };
        holds("date-time", "2026-01-01T09:00:00+09:00", "self == timestamp('2026-01-01T00:00:00Z')");
        holds("date", "2026-03-01", "self.getMonth() == 2");
        holds("duration", "1.5h", "self == duration('90m')");
        holds("duration", "2 days 1hr", "self == duration('49h')");
        holds("byte", "aGk=", "self == b'hi'");
        holds("uuid", "a", "self == 'a'");
    }

    #[test]
    fn a_string_without_its_format_fails_only_the_rules_that_read_it() {
        let schema =
            json!({"type": "object", "properties": {"wait": {"type": "string", "format": "duration"}}});
        check(schema.clone(), json!({"wait": "soon"}), "has(self.wait)", Ok(true));
        let why = "Invalid duration soon: unable to parse soon as duration";
        check(schema, json!({"wait": "soon"}), "self.wait > duration('1s')", Err(why));
    }

    #[test]
    fn sets_and_map_lists_have_no_order() {
        let set = json!({"type": "array", "x-kubernetes-list-type": "set", "items": {"type": "integer"}});
        check(
            set,
            json!([1, 2]),
            "self == [2, 1] && self != [2, 3] && (self + [3, 1]).size() == 3",
            Ok(true),
        );
        let item = json!({"type": "object", "properties": {"name": {"type": "string"}, "size": {"type": "integer"}}});
        let list = json!({
            "type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"], "items": item,
        });
        let [a, b, larger] =
            [("a", 1), ("b", 2), ("a", 3)].map(|(name, size)| json!({"name": name, "size": size}));
        let rule = "self[0] == self[1] && self[0] != self[2] && (self[0] + self[2]).map(e, e.size) == [3, 2]";
        check(json!({"type": "array", "items": list}), json!([[a, b], [b, a], [b, larger]]), rule, Ok(true));
    }

    #[test]
    fn null_fields_are_absent_and_reserved_words_need_no_escape() {
        let text = json!({"type": "string", "nullable": true});
        let schema = json!({"type": "object", "properties": {"namespace": text, "note": text}});
        let rule = "!has(self.note) && self.namespace == self.__namespace__";
        check(schema, json!({"namespace": "a", "note": null}), rule, Ok(true));
    }
}
