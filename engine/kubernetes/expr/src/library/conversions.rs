//! Types, and conversions between them. Counterpart: `ConvertToType` in cel-go's `common/types`.

use crate::failure::Failure;
use crate::library::operators::{int, uint};
use crate::library::time;
use crate::value::Value;

const TYPES: [&str; 19] = [
    "bool",
    "bytes",
    "double",
    "int",
    "list",
    "map",
    "null_type",
    "optional_type",
    "string",
    "type",
    "uint",
    "google.protobuf.Duration",
    "google.protobuf.Timestamp",
    "kubernetes.NamedFormat",
    "kubernetes.Quantity",
    "kubernetes.Semver",
    "kubernetes.URL",
    "net.CIDR",
    "net.IP",
];

pub(crate) fn type_named(name: &str) -> Option<Value> {
    TYPES.into_iter().find(|own| *own == name).map(Value::Type)
}

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Bool, Bytes, Double, Duration, Int, String, Timestamp, Uint};
    let [value] = arguments else { return Err(Failure::NotInLibrary) };
    let converted = match (name, value) {
        ("type", _) => Some(Value::Type(value.type_name())),
        ("dyn", _)
        | ("bool", Bool(_))
        | ("bytes", Bytes(_))
        | ("int", Int(_))
        | ("uint", Uint(_))
        | ("duration", Duration(_))
        | ("timestamp", Timestamp(..)) => Some(value.clone()),
        ("int", Uint(number)) => Some(int((*number).into())?),
        ("uint", Int(number)) => Some(uint((*number).into())?),
        ("int", Double(number)) if number.abs() < i64::MAX as f64 => Some(Int(*number as i64)),
        ("uint", Double(number)) if (0.0..u64::MAX as f64).contains(number) => Some(Uint(*number as u64)),
        ("int", Double(_)) => return Err("integer overflow".into()),
        ("uint", Double(_)) => return Err("unsigned integer overflow".into()),
        ("int", Duration(nanos)) => Some(Int(*nanos)),
        ("int", Timestamp(time, _)) => Some(int(time.as_nanos().div_euclid(1_000_000_000))?),
        ("double", Int(_) | Uint(_) | Double(_)) => value.double().map(Double),
        ("int", String(text)) => text.parse().ok().map(Int),
        ("uint", String(text)) => text.parse().ok().filter(|_| !text.starts_with('+')).map(Uint),
        ("double", String(text)) => text.parse().ok().map(Double),
        ("bytes", String(text)) => Some(Bytes(text.as_bytes().into())),
        ("bool", String(text)) => match &**text {
            "1" | "t" | "T" | "true" | "TRUE" | "True" => Some(Bool(true)),
            "0" | "f" | "F" | "false" | "FALSE" | "False" => Some(Bool(false)),
            _ => None,
        },
        ("duration", String(text)) => time::parse_duration(text),
        ("timestamp", String(text)) => time::parse_timestamp(text).map(time::in_range).transpose()?,
        ("timestamp", Int(seconds)) => {
            Some(time::in_range(Timestamp(jiff::SignedDuration::from_secs(*seconds), 0))?)
        }
        ("string", _) => Some(to_string(value)?.into()),
        _ => return Err(Failure::NotInLibrary),
    };
    converted.ok_or_else(|| {
        let wanted = match name {
            "duration" => "google.protobuf.Duration",
            "timestamp" => "google.protobuf.Timestamp",
            name => name,
        };
        format!("type conversion error from 'string' to '{wanted}'").into()
    })
}

/// CEL's `string`.
pub(super) fn to_string(value: &Value) -> Result<String, Failure> {
    Ok(match value {
        Value::String(_) | Value::Bool(_) | Value::Int(_) | Value::Uint(_) => value.to_text(),
        Value::Timestamp(time, offset) => time::format_timestamp(*time, *offset),
        Value::Double(number) => shortest(*number),
        Value::Bytes(bytes) => String::from_utf8(bytes.to_vec())
            .map_err(|_| "invalid UTF-8 in bytes, cannot convert to string")?,
        Value::Duration(nanos) => format!("{}s", *nanos as f64 / 1e9),
        Value::Ip(address) => address.to_string(),
        Value::Cidr(cidr) => cidr.to_string(),
        _ => return Err(Failure::NotInLibrary),
    })
}

/// Formats a number like Go's `%g`: `0.25`, `1e+06`.
pub(super) fn shortest(number: f64) -> String {
    if number.is_infinite() {
        return if number > 0.0 { "+Inf" } else { "-Inf" }.to_owned();
    }
    let scientific = format!("{number:e}");
    match scientific.split_once('e').map(|(digits, exponent)| (digits, exponent.parse::<i32>())) {
        Some((digits, Ok(exponent))) if !(-4..6).contains(&exponent) => format!("{digits}e{exponent:+03}"),
        _ => number.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, gives, holds};

    #[test]
    fn values_are_converted() {
        holds("int('-3') == -3 && int(2.9) == 2 && uint(3) == 3u && double('1e3') == 1000.0 && bool('T')");
        holds("type(1) == int && type(type(1)) == type && type(ip('::1')) == net.IP");
        holds("type(duration('1s')) == google.protobuf.Duration && string(bytes('é')) == 'é'");
        gives(
            "[0.25, 100000.0, 1234567.0, 0.00001].map(n, string(n)).join(' ')",
            "0.25 100000 1.234567e+06 1e-05",
        );
        fails("int('a')", "type conversion error from 'string' to 'int'");
        fails("int(1e19)", "integer overflow");
        fails("uint(-1)", "unsigned integer overflow");
    }
}
