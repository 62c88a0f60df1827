//! Functions for YAML, JSON, Base64 and checksums. As in Helm, a decoder returns its error as its result.

use base64::prelude::{BASE64_STANDARD, Engine};
use labkit_api::go_yaml::yaml;
use labkit_gaps::Gap;
use labkit_kubectl::formats::go_template::Data;
use labkit_kubectl::formats::{go_json, indented_json, parse_json, parse_yaml};
use serde_json::{Value, json};
use sha1::Sha1;
use sha2::{Digest, Sha256, Sha512};

use super::Parameter::{Any, Text};
use super::{Function, Outcome, function};
use crate::values::{json_type, with_floats, with_integers};

/// The field of a struct that JSON and YAML have in its place.
pub(super) const ENCODED: &str = "MarshalText";

pub(super) const FUNCTIONS: &[Function] = &[
    function("toYaml", &[Any], |given| Ok(to_yaml(&encodable(given.get(0))?))),
    function("toJson", &[Any], |given| Ok(Data::text(go_json(&encodable(given.get(0))?)))),
    function("toRawJson", &[Any], |given| Ok(Data::text(encodable(given.get(0))?.to_string()))),
    function("toPrettyJson", &[Any], |given| Ok(Data::text(indented_json(&encodable(given.get(0))?, 2)))),
    function("fromYaml", &[Text], |given| decoded(read_yaml(&given.text(0)), json!({}))),
    function("fromYamlArray", &[Text], |given| decoded(read_yaml(&given.text(0)), json!([]))),
    function("fromJson", &[Text], |given| decoded(parse_json(&given.text(0)), json!({}))),
    function("fromJsonArray", &[Text], |given| decoded(parse_json(&given.text(0)), json!([]))),
    function("mustFromJson", &[Text], |given| Ok(Data::from(&with_floats(&parse_json(&given.text(0))?)))),
    function("b64enc", &[Text], |given| Ok(Data::text(BASE64_STANDARD.encode(given.get(0).bytes())))),
    function("b64dec", &[Text], |given| {
        let decoded = BASE64_STANDARD.decode(given.text(0).replace(['\r', '\n'], ""));
        Ok(decoded.map_or_else(|_| Data::text("illegal base64 data"), Data::text))
    }),
    function("adler32sum", &[Text], |given| Ok(Data::text(adler32(&given.get(0).bytes()).to_string()))),
    function("sha1sum", &[Text], |given| {
        Ok(Data::text(base16ct::lower::encode_string(&Sha1::digest(given.get(0).bytes()))))
    }),
    function("sha512sum", &[Text], |given| {
        Ok(Data::text(base16ct::lower::encode_string(&Sha512::digest(given.get(0).bytes()))))
    }),
    function("sha256sum", &[Text], |given| {
        Ok(Data::text(base16ct::lower::encode_string(&Sha256::digest(given.get(0).bytes()))))
    }),
];

fn adler32(bytes: &[u8]) -> u32 {
    const MODULUS: u32 = 65_521;
    let mut sum = 1;
    let mut sum_of_sums = 0;
    for byte in bytes {
        sum = (sum + u32::from(*byte)) % MODULUS;
        sum_of_sums = (sum_of_sums + sum) % MODULUS;
    }
    (sum_of_sums << 16) | sum
}

/// Go encodes a struct with other names than a template uses for its fields.
fn encodable(data: &Data) -> Result<Value, String> {
    match data {
        Data::Map(_) if ["Metadata", "Capabilities"].iter().any(|name| data.type_name().contains(name)) => {
            Err(Gap::feature("encoding .Chart or .Capabilities as a whole in a template").message())
        }
        _ => Ok(to_value(data)),
    }
}

pub(super) fn to_value(data: &Data) -> Value {
    match data {
        Data::Nil => Value::Null,
        Data::Bool(value) => (*value).into(),
        Data::Int(number, _) => (*number).into(),
        Data::Float(number) => with_integers(&(*number).into()),
        Data::Text(_) => data.to_string().into(),
        Data::List(items) => items.iter().map(to_value).collect(),
        Data::Map(map)
            if !data.type_name().starts_with("map[")
                && let Some(text) = map.get(ENCODED) =>
        {
            to_value(&text)
        }
        Data::Map(map) => map.entries().into_iter().map(|(key, field)| (key, to_value(&field))).collect(),
    }
}

pub(super) fn to_yaml(value: &Value) -> Data {
    let text = yaml(value);
    Data::text(text.strip_suffix('\n').unwrap_or(&text))
}

fn read_yaml(text: &str) -> Result<Value, String> {
    parse_yaml(text).map_err(|cause| format!("error converting YAML to JSON: {cause}"))
}

/// `empty` is the result for null, and has the expected type.
fn decoded(parsed: Result<Value, String>, empty: Value) -> Outcome {
    let problem = match parsed {
        Ok(Value::Null) => return Ok(Data::from(&empty)),
        Ok(value) if json_type(&value) == json_type(&empty) => return Ok(Data::from(&with_floats(&value))),
        Ok(value) => {
            format!(
                "json: cannot unmarshal {} into Go value of type {}",
                json_type(&value),
                Data::from(&empty).type_name()
            )
        }
        Err(problem) => problem,
    };
    Ok(Data::from(&if empty.is_array() { json!([problem]) } else { json!({"Error": problem}) }))
}
