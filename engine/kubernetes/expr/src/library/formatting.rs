//! `'%s has %d'.format([name, count])`. Counterpart: cel-go's `ext/formatting.go`, with the locale `en-US`.

use crate::failure::Failure;
use crate::library::conversions::{shortest, to_string};
use crate::library::strings::quote;
use crate::value::Value;

/// More decimal places are refused, because they cost nothing.
const PRECISION_MAX: usize = 100;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    let ("format", [Value::String(template), Value::List(list)]) = (name, arguments) else {
        return Err(Failure::NotInLibrary);
    };
    let (mut text, mut rest, mut index) = (String::new(), &**template, 0);
    while let Some((before, clause)) = rest.split_once('%') {
        text += before;
        if let Some(after) = clause.strip_prefix('%') {
            text.push('%');
            rest = after;
            continue;
        }
        let value = list.items.get(index).ok_or_else(|| format!("index {index} out of range"))?;
        if clause.is_empty() {
            return Err("unexpected end of string".into());
        }
        let (precision, verb, after) =
            parse_clause(clause).map_err(|why| format!("could not parse formatting clause: {why}"))?;
        text += &format_clause(verb, precision, value)
            .map_err(|why| format!("error during formatting: {why}"))?;
        (rest, index) = (after, index + 1);
    }
    Ok((text + rest).into())
}

/// Returns the precision, the verb and the text after them.
fn parse_clause(clause: &str) -> Result<(usize, char, &str), String> {
    let (mut precision, mut rest) = (6, clause);
    if let Some(number) = clause.strip_prefix('.') {
        let failed = |why: &str| format!("error while parsing precision: {why}");
        let end = number.find(|character: char| !character.is_ascii_digit());
        let digits;
        (digits, rest) =
            number.split_at(end.ok_or_else(|| failed("could not find end of precision specifier"))?);
        precision = digits.parse().ok().filter(|precision| *precision <= PRECISION_MAX).ok_or_else(|| {
            let why = if digits.is_empty() { "invalid syntax" } else { "value out of range" };
            failed(&format!(
                "error while converting precision to integer: strconv.Atoi: parsing {digits:?}: {why}"
            ))
        })?;
    }
    match rest.chars().next().unwrap_or_default() {
        verb @ ('s' | 'd' | 'f' | 'e' | 'b' | 'x' | 'X' | 'o') => Ok((precision, verb, &rest[1..])),
        other => Err(format!("unrecognized formatting clause \"{other}\"")),
    }
}

fn format_clause(verb: char, precision: usize, value: &Value) -> Result<String, String> {
    let hex = |bytes: &[u8]| bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]).map(hex_digit).collect();
    let double = match value {
        Value::Double(number) => Some(*number),
        Value::String(text) if matches!(&**text, "NaN" | "Infinity" | "-Infinity") => text.parse().ok(),
        _ => None,
    };
    let integer = value.integer().map(|number| (if number < 0 { "-" } else { "" }, number.unsigned_abs()));
    let refuse = |why: &str| Err(format!("{why}, was given {}", value.type_name()));
    Ok(match (verb, value, integer, double) {
        ('X', ..) => format_clause('x', precision, value)?.to_ascii_uppercase(),
        ('d', _, Some((sign, number)), _) => format!("{sign}{number}"),
        ('b', _, Some((sign, number)), _) => format!("{sign}{number:b}"),
        ('o', _, Some((sign, number)), _) => format!("{sign}{number:o}"),
        ('x', _, Some((sign, number)), _) => format!("{sign}{number:x}"),
        ('b', Value::Bool(bool), ..) => u8::from(*bool).to_string(),
        ('x', Value::String(text), ..) => hex(text.as_bytes()),
        ('x', Value::Bytes(bytes), ..) => hex(bytes),
        ('f' | 'e', .., Some(number)) if !number.is_finite() => number.to_string().replace("inf", "∞"),
        ('f', .., Some(number)) => fixed(number, precision),
        ('e', .., Some(number)) => scientific(number),
        ('s', Value::List(_) | Value::Map(_) | Value::Null | Value::Type(_), ..) => literal(value)?,
        ('s', ..) => match to_string(value) {
            Ok(text) if !matches!(value, Value::Ip(_) | Value::Cidr(_)) => text,
            Err(Failure::Other(why)) => return Err(why),
            _ => {
                return refuse(
                    "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, \
                     durations, and timestamps",
                );
            }
        },
        ('d', ..) => return refuse("decimal clause can only be used on integers"),
        ('o', ..) => return refuse("octal clause can only be used on integers"),
        ('f', ..) => return refuse("fixed-point clause can only be used on doubles"),
        ('e', ..) => return refuse("scientific clause can only be used on doubles"),
        ('b', ..) => return refuse("only integers and bools can be formatted as binary"),
        _ => return refuse("only integers, byte buffers, and strings can be formatted as hex"),
    })
}

fn hex_digit(number: u8) -> char {
    char::from(b"0123456789abcdef"[usize::from(number)])
}

/// Formats a number with commas between thousands.
fn fixed(number: f64, precision: usize) -> String {
    let mut text = format!("{number:.precision$}");
    let (first, mut end) = (usize::from(text.starts_with('-')), text.find('.').unwrap_or(text.len()));
    while end > first + 3 {
        end -= 3;
        text.insert(end, ',');
    }
    text
}

/// Formats a number as `2.718280 × 10⁰⁰`. Upstream ignores the precision here.
fn scientific(number: f64) -> String {
    let text = format!("{number:.6e}");
    let (digits, exponent) = text.split_once('e').unwrap_or_default();
    let (sign, exponent) = exponent.strip_prefix('-').map_or(("", exponent), |rest| ("⁻", rest));
    let raised = |digit: u8| "⁰¹²³⁴⁵⁶⁷⁸⁹".chars().nth(usize::from(digit - b'0'));
    let exponent: String = format!("{exponent:0>2}").bytes().filter_map(raised).collect();
    format!("{digits}\u{202f}×\u{202f}10{sign}{exponent}")
}

/// Formats a value as it appears in a list or a map.
fn literal(value: &Value) -> Result<String, String> {
    let text = || to_string(value).map_err(|why| why.upstream_message());
    Ok(match value {
        Value::Null => "null".to_owned(),
        Value::Type(name) => (*name).to_owned(),
        Value::Bool(_) | Value::Int(_) | Value::Uint(_) => text()?,
        Value::Double(number) if number.is_finite() => format!("{number:.6}"),
        Value::Double(number) => quote(&shortest(*number)),
        Value::String(text) => quote(text),
        Value::Bytes(_) => format!("b{}", quote(&text()?)),
        Value::Timestamp(..) => format!("timestamp({})", quote(&text()?)),
        Value::Duration(_) => format!("duration({})", quote(&text()?)),
        Value::List(list) => {
            format!("[{}]", list.items.iter().map(literal).collect::<Result<Vec<_>, _>>()?.join(", "))
        }
        Value::Map(map) => {
            let mut entries = Vec::new();
            for (key, value) in &map.entries {
                entries.push((literal(&key.0)?, literal(value)?));
            }
            entries.sort();
            let entries: Vec<String> = entries.iter().map(|(key, value)| format!("{key}:{value}")).collect();
            format!("{{{}}}", entries.join(", "))
        }
        other => return Err(format!("no formatting function for {}", other.type_name())),
    })
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, gives};

    #[test]
    fn clauses_are_replaced_by_values() {
        gives("'%s is %d%% of %s'.format(['a', -5, duration('1m')])", "a is -5% of 60s");
        gives("'%b %o %x %X %x'.format([5, 9, -255, 255u, 'é'])", "101 11 -ff FF c3a9");
        gives(
            "'%f %.1f %e'.format([0.5, -1234567.25, 0.015])",
            "0.500000 -1,234,567.2 1.500000\u{202f}×\u{202f}10⁻⁰²",
        );
        gives("'%s'.format([{'b': dyn([1.5]), 'a': dyn(b'x')}])", r#"{"a":b"x", "b":[1.500000]}"#);
    }

    #[test]
    fn a_wrong_clause_is_reported() {
        fails(
            "('%d' + '').format(['a'])",
            "error during formatting: decimal clause can only be used on integers, was given string",
        );
        fails("('%s %s' + '').format([1])", "index 1 out of range");
        fails(
            "('%é' + '').format([1])",
            "could not parse formatting clause: unrecognized formatting clause \"é\"",
        );
        let why = "could not parse formatting clause: error while parsing precision: error while converting precision to \
                   integer: strconv.Atoi: parsing \"999999\": value out of range";
        fails("('%.' + '999999f').format([1.0])", why);
    }
}
