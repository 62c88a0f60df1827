//! The values of a template, and Go's formats for them.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use serde_json::Value;

#[derive(Clone)]
pub(super) enum Data {
    /// A null or a missing field.
    Nil,
    Bool(bool),
    /// The number and its Go type: `int64` in an object, and `int` for a literal, an index or a length.
    Int(i64, &'static str),
    Float(f64),
    /// Bytes, because `base64decode` can return a binary key.
    Text(Arc<[u8]>),
    List(Arc<[Data]>),
    Map(Arc<BTreeMap<String, Data>>),
}

impl From<&Value> for Data {
    fn from(value: &Value) -> Data {
        match value {
            Value::Null => Data::Nil,
            Value::Bool(value) => Data::Bool(*value),
            Value::Number(number) => match number.as_i64() {
                Some(number) => Data::Int(number, "int64"),
                None => Data::Float(number.as_f64().unwrap_or_default()),
            },
            Value::String(text) => Data::text(text),
            Value::Array(items) => Data::List(items.iter().map(Data::from).collect()),
            Value::Object(fields) => {
                Data::Map(Arc::new(fields.iter().map(|(key, field)| (key.clone(), field.into())).collect()))
            }
        }
    }
}

impl Data {
    pub(super) fn int(number: i64) -> Data {
        Data::Int(number, "int")
    }

    pub(super) fn text(text: impl AsRef<[u8]>) -> Data {
        Data::Text(text.as_ref().into())
    }

    pub(super) fn length(&self) -> Option<usize> {
        match self {
            Data::Text(text) => Some(text.len()),
            Data::List(items) => Some(items.len()),
            Data::Map(fields) => Some(fields.len()),
            _ => None,
        }
    }

    pub(super) fn is_true(&self) -> bool {
        match self {
            Data::Bool(value) => *value,
            Data::Int(number, _) => *number != 0,
            Data::Float(number) => *number != 0.0,
            _ => self.length().is_some_and(|length| length > 0),
        }
    }

    pub(super) fn type_name(&self) -> &'static str {
        match self {
            Data::Nil => "nil",
            Data::Bool(_) => "bool",
            Data::Int(_, name) => name,
            Data::Float(_) => "float64",
            Data::Text(_) => "string",
            Data::List(_) => "[]interface {}",
            Data::Map(_) => "map[string]interface {}",
        }
    }

    pub(super) fn bytes(&self) -> Vec<u8> {
        match self {
            Data::Text(text) => text.to_vec(),
            _ => self.to_string().into_bytes(),
        }
    }

    /// Formats the value for a verb of `printf`, which applies to each element of a list or a map.
    pub(super) fn format(&self, verb: char, precision: Option<usize>) -> String {
        let element = |element: &Data| element.format(verb, precision);
        match (self, verb) {
            (Data::List(items), _) => {
                format!("[{}]", items.iter().map(element).collect::<Vec<_>>().join(" "))
            }
            (Data::Map(fields), _) => {
                let pair = |(key, field)| format!("{}:{}", element(&Data::text(key)), element(field));
                format!("map[{}]", fields.iter().map(pair).collect::<Vec<_>>().join(" "))
            }
            (Data::Nil, 'v') => "<nil>".to_owned(),
            (Data::Nil, _) => format!("%!{verb}(<nil>)"),
            (Data::Bool(value), 'v' | 't') => value.to_string(),
            (Data::Int(number, _), 'v' | 'd') => number.to_string(),
            (Data::Float(number), 'f') => format!("{number:.*}", precision.unwrap_or(6)),
            (Data::Float(number), 'v') => match format!("{number:e}").split_once('e') {
                Some((digits, exponent)) if *number != 0.0 && !(1e-4..1e6).contains(&number.abs()) => {
                    format!("{digits}e{:+03}", exponent.parse::<i32>().unwrap_or_default())
                }
                _ => number.to_string(),
            },
            (Data::Text(text), 'v' | 's' | 'q') => {
                let text: String =
                    String::from_utf8_lossy(text).chars().take(precision.unwrap_or(usize::MAX)).collect();
                if verb == 'q' { format!("{text:?}") } else { text }
            }
            _ => format!("%!{verb}({}={self})", self.type_name()),
        }
    }
}

impl fmt::Display for Data {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.format('v', None))
    }
}
