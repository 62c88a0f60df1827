//! Named formats of strings: `format.dns1123Label().validate(name)`. Counterpart: `format.go` in Kubernetes' library.

use base64::Engine;
use labkit_api::validation::{
    is_dns1035_label, is_dns1123_label, is_dns1123_subdomain, is_qualified_name, is_valid_label_value,
};

use crate::failure::Failure;
use crate::library::{time, urls};
use crate::value::Value;

#[derive(Debug)]
pub struct Format {
    pub(crate) name: &'static str,
    /// A validation costs as much as a regular expression of this length.
    pub(crate) pattern_length: u64,
    /// Returns the mistakes.
    validate: fn(&str) -> Vec<String>,
}

const fn format(name: &'static str, pattern_length: u64, validate: fn(&str) -> Vec<String>) -> Format {
    Format { name, pattern_length, validate }
}

static FORMATS: [Format; 13] = [
    format("dns1123Label", 30, is_dns1123_label),
    format("dns1123Subdomain", 60, is_dns1123_subdomain),
    format("dns1035Label", 30, is_dns1035_label),
    format("qualifiedName", 60, is_qualified_name),
    format("dns1123LabelPrefix", 30, |text| is_dns1123_label(&completed(text))),
    format("dns1123SubdomainPrefix", 60, |text| is_dns1123_subdomain(&completed(text))),
    format("dns1035LabelPrefix", 30, |text| is_dns1035_label(&completed(text))),
    format("labelValue", 40, is_valid_label_value),
    format("uri", 1103, |text| urls::parse_request_uri(text).err().into_iter().collect()),
    format("uuid", 70, |text| unless(is_uuid(text), "does not match the UUID format")),
    format("byte", 84, |text| unless(is_base64(text), "invalid base64")),
    format("date", 72, |text| unless(is_time(&format!("{text}T00:00:00Z")), "invalid date")),
    format("datetime", 72, |text| unless(is_time(&text.to_ascii_uppercase()), "invalid datetime")),
];

pub(super) fn named(name: &str) -> Option<&'static Format> {
    FORMATS.iter().find(|format| format.name == name)
}

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    match (name, arguments) {
        ("format.named", [Value::String(name)]) => Ok(Value::optional(named(name).map(Value::Format))),
        ("validate", [Value::Format(format), Value::String(text)]) => {
            let mistakes = (format.validate)(text);
            Ok(Value::optional((!mistakes.is_empty()).then(|| Value::strings(&mistakes))))
        }
        (_, []) => {
            name.strip_prefix("format.").and_then(named).map(Value::Format).ok_or(Failure::NotInLibrary)
        }
        _ => Err(Failure::NotInLibrary),
    }
}

/// A prefix may end with a dash. Upstream replaces it, and the character before it, by a letter.
fn completed(prefix: &str) -> String {
    match prefix.strip_suffix('-').filter(|rest| !rest.is_empty()) {
        Some(rest) => format!("{}a", &rest[..rest.floor_char_boundary(rest.len() - 1)]),
        None => prefix.to_owned(),
    }
}

fn unless(is_valid: bool, mistake: &str) -> Vec<String> {
    if is_valid { Vec::new() } else { vec![mistake.to_owned()] }
}

/// The dashes are optional.
fn is_uuid(text: &str) -> bool {
    let rest = [8, 4, 4, 4, 12].into_iter().try_fold(text, |rest, length| {
        let rest = rest.strip_prefix('-').filter(|_| length != 8).unwrap_or(rest);
        let (digits, rest) = rest.split_at_checked(length)?;
        digits.bytes().all(|byte| byte.is_ascii_hexdigit()).then_some(rest)
    });
    rest == Some("")
}

fn is_base64(text: &str) -> bool {
    !text.is_empty() && base64::engine::general_purpose::STANDARD.decode(text).is_ok()
}

fn is_time(text: &str) -> bool {
    time::parse_timestamp(text).is_some()
}

#[cfg(test)]
mod tests {
    use crate::examples::{gives, holds};

    #[track_caller]
    fn check(format: &str, good: &str, bad: &str) {
        holds(&format!("!format.{format}().validate('{good}').hasValue()"));
        holds(&format!("format.named('{format}').value().validate('{bad}').hasValue()"));
    }

    #[test]
    fn formats_accept_only_valid_values() {
        check("dns1123Label", "1-a", "a.b");
        check("dns1123Subdomain", "a.b", "a-");
        check("dns1035Label", "a-1", "1-a");
        check("dns1123LabelPrefix", "web-", "-");
        check("qualifiedName", "a.example/B", "a/b/c");
        check("labelValue", "", "a b");
        check("uri", "https://a/b", "a");
        check("uuid", "a8098c1a-f86e-11da-bd1a00112444BE1E", "a8098c1a");
        check("byte", "aGk=", "%");
        check("date", "2024-02-29", "2026-02-29");
        check("datetime", "2026-01-01t00:00:00z", "2026-01-01");
    }

    #[test]
    fn a_validation_returns_the_mistakes() {
        gives("format.uri().validate('a').value()[0]", "parse \"a\": invalid URI for request");
        holds("!format.named('other').hasValue() && format.named('uuid').value() == format.uuid()");
    }
}
