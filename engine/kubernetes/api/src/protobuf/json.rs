//! Converts protobuf messages to the JSON that Kubernetes writes for the same object.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use prost_reflect::{DynamicMessage, FieldDescriptor, MapKey, ReflectMessage, Value as ProtoValue};
use serde_json::{Map, Value, json};

/// Fields whose message is inlined in the JSON object. Upstream embeds these structs.
pub(crate) const INLINE: [&str; 9] = [
    "deviceConfiguration",
    "ephemeralContainerCommon",
    "handler",
    "ingressRuleValue",
    "localObjectReference",
    "persistentVolumeSource",
    "rule",
    "ruleWithOperations",
    "volumeSource",
];

/// Converts a message to a JSON object. Fields are ordered by number, and unset fields are omitted.
pub(super) fn object(message: &DynamicMessage) -> Result<Map<String, Value>, String> {
    let mut fields = Map::new();
    for field in message.descriptor().fields().filter(|field| message.has_field(field)) {
        let value = message.get_field(&field);
        match value.as_ref() {
            ProtoValue::Message(inner) if INLINE.contains(&field.name()) => fields.extend(object(inner)?),
            value => {
                let set = self::value(value)?.filter(|value| is_pointer(&field) || !is_empty(value));
                fields.extend(set.map(|value| (field.json_name().to_owned(), value)));
            }
        }
    }
    Ok(fields)
}

/// Whether the field is a pointer in Go, so that a zero is different from an unset field. See `proto/options.proto`.
pub(super) fn is_pointer(field: &FieldDescriptor) -> bool {
    field.field_descriptor_proto().proto3_optional()
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Object(fields) => fields.is_empty(),
        Value::Number(number) => number.as_i64() == Some(0),
        Value::String(text) => text.is_empty(),
        _ => false,
    }
}

/// Converts a value. Returns `None` for a time that is not set.
fn value(value: &ProtoValue) -> Result<Option<Value>, String> {
    Ok(Some(match value {
        ProtoValue::Bool(flag) => json!(flag),
        ProtoValue::I32(number) => json!(number),
        ProtoValue::I64(number) => json!(number),
        ProtoValue::F64(number) => self::number(*number),
        ProtoValue::String(text) => json!(text),
        ProtoValue::Bytes(bytes) => json!(STANDARD.encode(bytes)),
        ProtoValue::Message(inner) => return message(inner),
        ProtoValue::List(items) => {
            let items = items.iter().map(self::value).collect::<Result<Vec<_>, _>>()?;
            Value::Array(items.into_iter().map(Option::unwrap_or_default).collect())
        }
        ProtoValue::Map(entries) => {
            let mut pairs = Vec::with_capacity(entries.len());
            for (key, entry) in entries {
                let MapKey::String(key) = key else { unreachable!("the maps of proto/ have string keys") };
                pairs.push((key.clone(), self::value(entry)?.unwrap_or_default()));
            }
            pairs.sort_by(|left, right| left.0.cmp(&right.0));
            Value::Object(pairs.into_iter().collect())
        }
        other => unreachable!("no field of proto/ has the type of {other:?}"),
    }))
}

fn message(message: &DynamicMessage) -> Result<Option<Value>, String> {
    let field = |name: &str| message.get_field_by_name(name).expect("the special messages have this field");
    Ok(match message.descriptor().full_name() {
        "meta.v1.Time" => time(message)?.map(|at| json!(at.strftime("%Y-%m-%dT%H:%M:%SZ").to_string())),
        "meta.v1.MicroTime" => {
            time(message)?.map(|at| json!(at.strftime("%Y-%m-%dT%H:%M:%S.%6fZ").to_string()))
        }
        "meta.v1.Quantity" => {
            let text = field("string").as_str().unwrap_or_default().to_owned();
            Some(json!(if text.is_empty() { "0".to_owned() } else { text }))
        }
        "meta.v1.IntOrString" => {
            let is_number = field("type").as_i64() == Some(0);
            value(field(if is_number { "intVal" } else { "strVal" }).as_ref())?
        }
        "meta.v1.FieldsV1" | "meta.v1.RawExtension" | "apiextensions.v1.JSON" => {
            let raw = field("raw");
            match raw.as_bytes().map(AsRef::as_ref).unwrap_or_default() {
                [] => None,
                raw => Some(serde_json::from_slice(raw).map_err(|error| error.to_string())?),
            }
        }
        name if let Some(other) = schema_or(name) => {
            let schema = message.has_field_by_name("schema").then(|| field("schema"));
            match (schema, value(field(other).as_ref())?) {
                (_, Some(Value::Array(others))) if !others.is_empty() => Some(Value::Array(others)),
                (Some(schema), _) => value(schema.as_ref())?,
                (None, Some(Value::Bool(allows))) => Some(json!(allows)),
                (None, _) => Some(Value::Null),
            }
        }
        _ if message.descriptor().name() == "ExtraValue" => value(field("items").as_ref())?,
        _ => Some(Value::Object(object(message)?)),
    })
}

/// Returns the field for the alternative to a schema: `true`, a list of schemas, or a list of names.
pub(super) fn schema_or(message: &str) -> Option<&'static str> {
    match message.strip_prefix("apiextensions.v1.JSONSchemaPropsOr")? {
        "Array" => Some("jSONSchemas"),
        "Bool" => Some("allows"),
        "StringArray" => Some("property"),
        _ => None,
    }
}

/// Go formats a float without a fraction as an integer.
fn number(number: f64) -> Value {
    const EXACT_MAX: f64 = 9_007_199_254_740_992.0;
    if number.fract() == 0.0 && number.abs() <= EXACT_MAX { json!(number as i64) } else { json!(number) }
}

fn time(message: &DynamicMessage) -> Result<Option<Timestamp>, String> {
    let number = |name: &str| message.get_field_by_name(name).map(|value| value.into_owned());
    let seconds = number("seconds").and_then(|value| value.as_i64()).unwrap_or_default();
    let nanos = number("nanos").and_then(|value| value.as_i32()).unwrap_or_default();
    if seconds == 0 && nanos == 0 {
        return Ok(None);
    }
    Timestamp::new(seconds, nanos).map(Some).map_err(|error| error.to_string())
}
