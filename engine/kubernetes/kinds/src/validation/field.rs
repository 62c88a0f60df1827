//! Validation errors of fields, with upstream's messages. Counterpart: `k8s.io/apimachinery/pkg/util/validation/field`.

use labkit_api::StatusCause;
use labkit_api::canonical::escape_html;
use labkit_api::protobuf::internal_value;
use serde::Serialize;
use serde_json::Value;
use serde_json::ser::PrettyFormatter;
use similar::TextDiff;

const DIFF_LINES_MAX: usize = 5_000;

/// A value formatted for an error message: strings with quotes, numbers and booleans without.
#[derive(Debug)]
pub struct FormattedValue(String);

impl FormattedValue {
    /// Text that is already formatted, such as a Go literal.
    pub fn literal(text: impl Into<String>) -> FormattedValue {
        FormattedValue(text.into())
    }
}

impl From<&str> for FormattedValue {
    fn from(text: &str) -> FormattedValue {
        FormattedValue(quoted(text))
    }
}

impl From<&String> for FormattedValue {
    fn from(text: &String) -> FormattedValue {
        FormattedValue(quoted(text))
    }
}

impl From<bool> for FormattedValue {
    fn from(flag: bool) -> FormattedValue {
        FormattedValue(flag.to_string())
    }
}

impl From<i64> for FormattedValue {
    fn from(number: i64) -> FormattedValue {
        FormattedValue(number.to_string())
    }
}

impl From<&Value> for FormattedValue {
    fn from(value: &Value) -> FormattedValue {
        match value {
            Value::String(text) => text.into(),
            other => FormattedValue(escape_html(&other.to_string())),
        }
    }
}

/// Quotes a string like Go's `%q`.
pub fn quoted(text: &str) -> String {
    let mut quoted = String::with_capacity(text.len() + 2);
    quoted.push('"');
    for letter in text.chars() {
        match letter {
            '"' => quoted.push_str("\\\""),
            '\\' => quoted.push_str("\\\\"),
            '\n' => quoted.push_str("\\n"),
            '\t' => quoted.push_str("\\t"),
            '\r' => quoted.push_str("\\r"),
            letter => quoted.push(letter),
        }
    }
    quoted.push('"');
    quoted
}

fn cause(reason: &str, field: impl Into<String>, what: &str, detail: &str) -> StatusCause {
    let message = if detail.is_empty() { what.to_owned() } else { format!("{what}: {detail}") };
    StatusCause { reason: reason.to_owned(), message, field: field.into() }
}

pub fn required(field: impl Into<String>, detail: &str) -> StatusCause {
    cause("FieldValueRequired", field, "Required value", detail)
}

pub fn invalid(field: impl Into<String>, value: impl Into<FormattedValue>, detail: &str) -> StatusCause {
    cause("FieldValueInvalid", field, &format!("Invalid value: {}", value.into().0), detail)
}

/// An invalid value that is too large for the message.
pub fn invalid_without_value(field: impl Into<String>, detail: &str) -> StatusCause {
    cause("FieldValueInvalid", field, "Invalid value", detail)
}

pub fn forbidden(field: impl Into<String>, detail: &str) -> StatusCause {
    cause("FieldValueForbidden", field, "Forbidden", detail)
}

pub fn duplicate(field: impl Into<String>, value: impl Into<FormattedValue>) -> StatusCause {
    cause("FieldValueDuplicate", field, &format!("Duplicate value: {}", value.into().0), "")
}

pub(crate) fn not_found(field: impl Into<String>, value: impl Into<FormattedValue>) -> StatusCause {
    cause("FieldValueNotFound", field, &format!("Not found: {}", value.into().0), "")
}

pub fn not_supported(
    field: impl Into<String>,
    value: impl Into<FormattedValue>,
    supported: &[&str],
) -> StatusCause {
    let supported: Vec<String> = supported.iter().map(|value| quoted(value)).collect();
    let detail = format!("supported values: {}", supported.join(", "));
    cause("FieldValueNotSupported", field, &format!("Unsupported value: {}", value.into().0), &detail)
}

pub fn too_long(field: impl Into<String>, bytes_max: usize) -> StatusCause {
    cause("FieldValueTooLong", field, "Too long", &format!("may not be more than {bytes_max} bytes"))
}

pub fn too_many(field: impl Into<String>, items: usize, items_max: u64) -> StatusCause {
    let what = format!("Too many: {items}");
    cause("FieldValueTooMany", field, &what, &format!("must have at most {items_max} items"))
}

/// The value has the wrong type.
pub(crate) fn type_invalid(
    field: impl Into<String>,
    value: impl Into<FormattedValue>,
    detail: &str,
) -> StatusCause {
    cause("FieldValueTypeInvalid", field, &format!("Invalid value: {}", value.into().0), detail)
}

/// Returns an [`invalid`] error for each message.
pub(crate) fn invalid_all(field: &str, value: &str, complaints: Vec<String>) -> Vec<StatusCause> {
    complaints.iter().map(|complaint| invalid(field, value, complaint)).collect()
}

/// Returns an error if the field changed.
pub(crate) fn validate_immutable_field(field: &str, new: &Value, old: &Value) -> Option<StatusCause> {
    (new != old).then(|| invalid(field, new, "field is immutable"))
}

/// Returns an error if the number is negative.
pub fn validate_nonnegative_field(field: &str, value: Option<i64>) -> Option<StatusCause> {
    let value = value.filter(|value| *value < 0)?;
    Some(invalid(field, value, "must be greater than or equal to 0"))
}

/// Returns the differences between two values as upstream appends them to some errors. `message` is their type.
pub(crate) fn diff(message: &str, old: &Value, new: &Value) -> String {
    let [old, new] = [old, new].map(|value| {
        let mut text = Vec::new();
        let mut serializer =
            serde_json::Serializer::with_formatter(&mut text, PrettyFormatter::with_indent(b" "));
        internal_value(message, value).serialize(&mut serializer).expect("JSON can be written to memory");
        escape_html(&String::from_utf8_lossy(&text)) + "\n"
    });
    // The search for the shortest differences takes quadratic time.
    if old.lines().count().max(new.lines().count()) > DIFF_LINES_MAX {
        return String::new();
    }
    TextDiff::from_lines(&old, &new).unified_diff().to_string()
}

/// Formats errors as clients show them: `spec.replicas: Required value`.
pub fn messages(errors: &[StatusCause]) -> Vec<String> {
    errors.iter().map(|error| format!("{}: {}", error.field, error.message)).collect()
}

#[cfg(test)]
#[track_caller]
pub(crate) fn check(errors: Vec<StatusCause>, expected: &[&str]) {
    assert_eq!(messages(&errors), expected);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_match_upstream() {
        let message = |cause: StatusCause| format!("{}: {}", cause.field, cause.message);
        assert_eq!(
            message(validate_nonnegative_field("spec.replicas", Some(-1)).unwrap()),
            "spec.replicas: Invalid value: -1: must be greater than or equal to 0"
        );
        assert_eq!(message(required("spec.containers", "")), "spec.containers: Required value");
        assert_eq!(
            message(not_supported("spec.type", "X", &["ClusterIP", "NodePort"])),
            "spec.type: Unsupported value: \"X\": supported values: \"ClusterIP\", \"NodePort\""
        );
        assert_eq!(message(duplicate("a[1].name", "c")), "a[1].name: Duplicate value: \"c\"");
    }
}
