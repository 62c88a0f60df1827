//! The values of flags in Go's formats. Counterparts: `strconv`, and pflag's implementations of `Value`.

use std::fmt;
use std::num::IntErrorKind;

use labkit_sim::duration::parse_duration;

use crate::flag::Kind;

/// The reason why a text is not a value of its kind. The message is Go's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ValueError {
    NotBool { text: String },
    NotInt { text: String },
    OutOfRange { text: String },
    NotDuration { message: String },
}

impl fmt::Display for ValueError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ValueError::NotBool { text } => write!(f, "strconv.ParseBool: parsing {text:?}: invalid syntax"),
            ValueError::NotInt { text } => write!(f, "strconv.ParseInt: parsing {text:?}: invalid syntax"),
            ValueError::OutOfRange { text } => {
                write!(f, "strconv.ParseInt: parsing {text:?}: value out of range")
            }
            ValueError::NotDuration { message } => f.write_str(message),
        }
    }
}

impl std::error::Error for ValueError {}

/// Parses a boolean like `strconv.ParseBool`.
pub fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "1" | "t" | "T" | "true" | "True" | "TRUE" => Some(true),
        "0" | "f" | "F" | "false" | "False" | "FALSE" => Some(false),
        _ => None,
    }
}

/// Parses an integer like `strconv.ParseInt`, in which a prefix selects the base. Underscores are not supported.
pub fn parse_int(text: &str) -> Result<i64, ValueError> {
    let sign = if text.starts_with('-') { '-' } else { '+' };
    let magnitude = text.strip_prefix(sign).unwrap_or(text);
    let (digits, radix) = match magnitude.as_bytes() {
        [b'0', b'x' | b'X', ..] => (&magnitude[2..], 16),
        [b'0', b'o' | b'O', ..] => (&magnitude[2..], 8),
        [b'0', b'b' | b'B', ..] => (&magnitude[2..], 2),
        [b'0', ..] => (magnitude, 8),
        _ => (magnitude, 10),
    };
    i64::from_str_radix(&format!("{sign}{digits}"), radix).map_err(|error| match error.kind() {
        IntErrorKind::PosOverflow | IntErrorKind::NegOverflow => {
            ValueError::OutOfRange { text: text.to_owned() }
        }
        _ => ValueError::NotInt { text: text.to_owned() },
    })
}

pub(crate) fn validate(kind: Kind, text: &str) -> Result<(), ValueError> {
    match kind {
        Kind::Bool if parse_bool(text).is_none() => Err(ValueError::NotBool { text: text.to_owned() }),
        Kind::Int => parse_int(text).map(drop),
        Kind::Int32 => {
            let number = parse_int(text)?;
            i32::try_from(number).map(drop).map_err(|_| ValueError::OutOfRange { text: text.to_owned() })
        }
        Kind::Duration => {
            let magnitude = text.strip_prefix('-').unwrap_or(text);
            parse_duration(magnitude).map(drop).map_err(|message| ValueError::NotDuration { message })
        }
        Kind::Bool | Kind::String | Kind::Slice | Kind::Refused => Ok(()),
    }
}

/// Splits at the commas outside of double quotes.
pub(crate) fn split_csv(text: &str) -> Vec<String> {
    if text.is_empty() {
        return Vec::new();
    }
    let mut is_quoted = false;
    let fields = text.split(|character| {
        is_quoted ^= character == '"';
        character == ',' && !is_quoted
    });
    let unquote = |field: &str| match field.strip_prefix('"').and_then(|field| field.strip_suffix('"')) {
        Some(inner) => inner.replace("\"\"", "\""),
        None => field.to_owned(),
    };
    fields.map(unquote).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_after_the_sign_selects_the_base() {
        for (text, number) in [("0", 0), ("+10", 10), ("010", 8), ("0o10", 8), ("0b10", 2), ("-0X10", -16)] {
            assert_eq!(parse_int(text), Ok(number), "{text}");
        }
        for text in ["", "-", "09", "0x", "0-5", "0x-5", "--5", "1.0"] {
            assert_eq!(parse_int(text), Err(ValueError::NotInt { text: text.to_owned() }));
        }
    }

    #[test]
    fn an_integer_has_64_bits() {
        assert_eq!(parse_int("-9223372036854775808"), Ok(i64::MIN));
        assert!(matches!(parse_int("9223372036854775808"), Err(ValueError::OutOfRange { .. })));
    }
}
