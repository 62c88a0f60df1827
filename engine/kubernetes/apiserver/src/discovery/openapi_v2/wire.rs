//! Encodes the document as gnostic's protobuf message `openapi.v2.Document`. The tables map JSON fields to field
//! numbers. Maps are encoded as lists of named values, and extensions (`x-`) as YAML.

use prost::encoding::{WireType, encode_key, encode_varint};
use serde_json::{Map, Value};

/// Fields of a message, and the field number of its extensions.
struct Table {
    fields: &'static [(&'static str, u32, FieldEncoding)],
    extensions: u32,
}

/// Encoding of a field. The `&[u32]` are field numbers of messages that wrap the value, outermost first.
enum FieldEncoding {
    Text,
    Texts,
    Flag,
    Integer,
    Double,
    /// Any JSON value, as YAML.
    Any,
    Anys,
    /// A string in a message of its own.
    TextWithin(u32),
    Message(&'static [u32], &'static Table),
    /// An object as a list of named values.
    Named(u32, &'static [u32], &'static Table),
    /// A schema or a boolean.
    SchemaOrFlag,
    Parameters,
    /// A list of security requirements.
    Security,
}

static DOCUMENT: Table = Table {
    fields: &[
        ("swagger", 1, FieldEncoding::Text),
        ("info", 2, FieldEncoding::Message(&[], &INFO)),
        ("paths", 8, FieldEncoding::Named(2, &[], &PATH)),
        ("definitions", 9, FieldEncoding::Named(1, &[], &SCHEMA)),
        ("parameters", 10, FieldEncoding::Named(1, &[2, 3], &QUERY_PARAMETER)),
        ("security", 12, FieldEncoding::Security),
        ("securityDefinitions", 13, FieldEncoding::Named(1, &[2], &API_KEY)),
    ],
    extensions: 16,
};

static INFO: Table = Table {
    fields: &[("title", 1, FieldEncoding::Text), ("version", 2, FieldEncoding::Text)],
    extensions: 7,
};

static API_KEY: Table = Table {
    fields: &[
        ("type", 1, FieldEncoding::Text),
        ("name", 2, FieldEncoding::Text),
        ("in", 3, FieldEncoding::Text),
        ("description", 4, FieldEncoding::Text),
    ],
    extensions: 5,
};

static PATH: Table = Table {
    fields: &[
        ("get", 2, FieldEncoding::Message(&[], &OPERATION)),
        ("put", 3, FieldEncoding::Message(&[], &OPERATION)),
        ("post", 4, FieldEncoding::Message(&[], &OPERATION)),
        ("delete", 5, FieldEncoding::Message(&[], &OPERATION)),
        ("options", 6, FieldEncoding::Message(&[], &OPERATION)),
        ("head", 7, FieldEncoding::Message(&[], &OPERATION)),
        ("patch", 8, FieldEncoding::Message(&[], &OPERATION)),
        ("parameters", 9, FieldEncoding::Parameters),
    ],
    extensions: 10,
};

static OPERATION: Table = Table {
    fields: &[
        ("description", 3, FieldEncoding::Text),
        ("operationId", 5, FieldEncoding::Text),
        ("produces", 6, FieldEncoding::Texts),
        ("consumes", 7, FieldEncoding::Texts),
        ("parameters", 8, FieldEncoding::Parameters),
        ("responses", 9, FieldEncoding::Named(1, &[1], &RESPONSE)),
        ("schemes", 10, FieldEncoding::Texts),
    ],
    extensions: 13,
};

static RESPONSE: Table = Table {
    fields: &[("description", 1, FieldEncoding::Text), ("schema", 2, FieldEncoding::Message(&[1], &SCHEMA))],
    extensions: 5,
};

static BODY_PARAMETER: Table = Table {
    fields: &[
        ("description", 1, FieldEncoding::Text),
        ("name", 2, FieldEncoding::Text),
        ("in", 3, FieldEncoding::Text),
        ("required", 4, FieldEncoding::Flag),
        ("schema", 5, FieldEncoding::Message(&[], &SCHEMA)),
    ],
    extensions: 6,
};

static QUERY_PARAMETER: Table = Table {
    fields: &[
        ("required", 1, FieldEncoding::Flag),
        ("in", 2, FieldEncoding::Text),
        ("description", 3, FieldEncoding::Text),
        ("name", 4, FieldEncoding::Text),
        ("type", 6, FieldEncoding::Text),
        ("uniqueItems", 20, FieldEncoding::Flag),
    ],
    extensions: 23,
};

static PATH_PARAMETER: Table = Table {
    fields: &[
        ("required", 1, FieldEncoding::Flag),
        ("in", 2, FieldEncoding::Text),
        ("description", 3, FieldEncoding::Text),
        ("name", 4, FieldEncoding::Text),
        ("type", 5, FieldEncoding::Text),
        ("uniqueItems", 19, FieldEncoding::Flag),
    ],
    extensions: 22,
};

/// A reference to a parameter in another part of the document.
static REFERENCE: Table = Table { fields: &[("$ref", 1, FieldEncoding::Text)], extensions: 0 };

static SCHEMA: Table = Table {
    fields: &[
        ("$ref", 1, FieldEncoding::Text),
        ("format", 2, FieldEncoding::Text),
        ("title", 3, FieldEncoding::Text),
        ("description", 4, FieldEncoding::Text),
        ("default", 5, FieldEncoding::Any),
        ("multipleOf", 6, FieldEncoding::Double),
        ("maximum", 7, FieldEncoding::Double),
        ("exclusiveMaximum", 8, FieldEncoding::Flag),
        ("minimum", 9, FieldEncoding::Double),
        ("exclusiveMinimum", 10, FieldEncoding::Flag),
        ("maxLength", 11, FieldEncoding::Integer),
        ("minLength", 12, FieldEncoding::Integer),
        ("pattern", 13, FieldEncoding::Text),
        ("maxItems", 14, FieldEncoding::Integer),
        ("minItems", 15, FieldEncoding::Integer),
        ("uniqueItems", 16, FieldEncoding::Flag),
        ("maxProperties", 17, FieldEncoding::Integer),
        ("minProperties", 18, FieldEncoding::Integer),
        ("required", 19, FieldEncoding::Texts),
        ("enum", 20, FieldEncoding::Anys),
        ("additionalProperties", 21, FieldEncoding::SchemaOrFlag),
        ("type", 22, FieldEncoding::TextWithin(1)),
        ("items", 23, FieldEncoding::Message(&[1], &SCHEMA)),
        ("properties", 25, FieldEncoding::Named(1, &[], &SCHEMA)),
        ("example", 30, FieldEncoding::Any),
    ],
    extensions: 31,
};

/// Encodes the document.
pub(super) fn encode(document: &Value) -> Vec<u8> {
    message(&DOCUMENT, document)
}

fn message(table: &Table, value: &Value) -> Vec<u8> {
    let mut bytes = Vec::new();
    let Some(fields) = value.as_object() else { return bytes };
    for (name, number, wire) in table.fields {
        if let Some(value) = fields.get(*name).filter(|value| !value.is_null()) {
            field(&mut bytes, *number, wire, value);
        }
    }
    for (name, value) in fields.iter().filter(|(name, _)| name.starts_with("x-")) {
        put(&mut bytes, table.extensions, &named(name, &any(value)));
    }
    bytes
}

fn field(bytes: &mut Vec<u8>, number: u32, wire: &FieldEncoding, value: &Value) {
    let texts = value.as_array().into_iter().flatten().filter_map(Value::as_str);
    match wire {
        FieldEncoding::Text => put(bytes, number, value.as_str().unwrap_or_default().as_bytes()),
        FieldEncoding::Texts => texts.for_each(|text| put(bytes, number, text.as_bytes())),
        FieldEncoding::Flag => {
            encode_key(number, WireType::Varint, bytes);
            encode_varint(u64::from(value == &Value::Bool(true)), bytes);
        }
        FieldEncoding::Integer => {
            encode_key(number, WireType::Varint, bytes);
            encode_varint(value.as_u64().unwrap_or_default(), bytes);
        }
        FieldEncoding::Double => {
            encode_key(number, WireType::SixtyFourBit, bytes);
            bytes.extend_from_slice(&value.as_f64().unwrap_or_default().to_le_bytes());
        }
        FieldEncoding::Any => put(bytes, number, &any(value)),
        FieldEncoding::Anys => {
            value.as_array().into_iter().flatten().for_each(|value| put(bytes, number, &any(value)))
        }
        FieldEncoding::TextWithin(inner) => {
            put(
                bytes,
                number,
                &wrap_message(&[*inner], value.as_str().unwrap_or_default().as_bytes().to_vec()),
            );
        }
        FieldEncoding::Message(around, table) => {
            put(bytes, number, &wrap_message(around, message(table, value)))
        }
        FieldEncoding::Named(own, around, table) => {
            let mut all = Vec::new();
            for (name, value) in value.as_object().into_iter().flat_map(Map::iter) {
                put(&mut all, *own, &named(name, &wrap_message(around, message(table, value))));
            }
            put(bytes, number, &all);
        }
        FieldEncoding::SchemaOrFlag => {
            let mut item = Vec::new();
            match value {
                Value::Bool(_) => field(&mut item, 2, &FieldEncoding::Flag, value),
                schema => field(&mut item, 1, &FieldEncoding::Message(&[], &SCHEMA), schema),
            }
            put(bytes, number, &item);
        }
        FieldEncoding::Parameters => {
            for parameter in value.as_array().into_iter().flatten() {
                let (around, table): (&[u32], &Table) = match parameter["in"].as_str() {
                    Some("body") => (&[1, 1], &BODY_PARAMETER),
                    Some("path") => (&[1, 2, 4], &PATH_PARAMETER),
                    Some(_) => (&[1, 2, 3], &QUERY_PARAMETER),
                    None => (&[2], &REFERENCE),
                };
                put(bytes, number, &wrap_message(around, message(table, parameter)));
            }
        }
        FieldEncoding::Security => {
            for requirement in value.as_array().into_iter().flatten() {
                let mut all = Vec::new();
                for name in requirement.as_object().into_iter().flat_map(Map::keys) {
                    put(&mut all, 1, &named(name, &[]));
                }
                put(bytes, number, &all);
            }
        }
    }
}

/// Writes a length-delimited field.
fn put(bytes: &mut Vec<u8>, number: u32, content: &[u8]) {
    encode_key(number, WireType::LengthDelimited, bytes);
    encode_varint(content.len() as u64, bytes);
    bytes.extend_from_slice(content);
}

/// Wraps a message in other messages; `around` has their field numbers, outermost first.
fn wrap_message(around: &[u32], content: Vec<u8>) -> Vec<u8> {
    around.iter().rev().fold(content, |content, number| {
        let mut bytes = Vec::new();
        put(&mut bytes, *number, &content);
        bytes
    })
}

fn named(name: &str, value: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    put(&mut bytes, 1, name.as_bytes());
    put(&mut bytes, 2, value);
    bytes
}

fn any(value: &Value) -> Vec<u8> {
    let yaml = serde_yaml::to_string(value).expect("JSON is YAML");
    let mut bytes = Vec::new();
    put(&mut bytes, 2, yaml.as_bytes());
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(table: &Table, value: Value, expected: &[u8]) {
        assert_eq!(message(table, &value), expected, "{value}");
    }

    #[test]
    fn field_numbers_match_gnostic() {
        check(&INFO, json!({"version": "1", "title": "K"}), b"\x0a\x01K\x12\x011");
        check(&SCHEMA, json!({"type": "string"}), b"\xb2\x01\x08\x0a\x06string");
        check(&SCHEMA, json!({"items": {"$ref": "a"}}), b"\xba\x01\x05\x0a\x03\x0a\x01a");
        check(&SCHEMA, json!({"additionalProperties": true}), b"\xaa\x01\x02\x10\x01");
        check(&SCHEMA, json!({"minimum": 1.0}), b"\x49\0\0\0\0\0\0\xf0\x3f");
        check(&SCHEMA, json!({"x-a": "b"}), b"\xfa\x01\x0b\x0a\x03x-a\x12\x04\x12\x02b\n");
        let name = json!({"parameters": [{"in": "path", "name": "n"}]});
        check(&PATH, name, b"\x4a\x0f\x0a\x0d\x12\x0b\x22\x09\x12\x04path\x22\x01n");
        check(&PATH, json!({"parameters": [{"$ref": "a"}]}), b"\x4a\x05\x12\x03\x0a\x01a");
        let options = json!({"parameters": {"n": {"name": "n"}}});
        check(&DOCUMENT, options, b"\x52\x0e\x0a\x0c\x0a\x01n\x12\x07\x12\x05\x1a\x03\x22\x01n");
    }
}
