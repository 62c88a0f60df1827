//! Decodes request bodies from JSON, YAML and protobuf. Unknown fields are errors, warnings or ignored.
//! Counterpart: the decoding in `endpoints/handlers/create.go` and `patch.go`.

use bytes::Bytes;
use http::HeaderMap;
use labkit_api::json::Fields;
use labkit_api::protobuf::TypeError;
use labkit_api::{GroupVersionKind, Object, Status, go_json};
use labkit_kinds::kind::Strategy;
use serde_json::Value;

use super::strict_errors::{self, StrictErrors};
use super::strict_json::{self, ParseReport};
use crate::endpoints::query::Query;

/// Maximum size of a request body: 3 MiB.
pub(crate) const BODY_BYTES_MAX: usize = 3 * 1024 * 1024;

const BODY_TYPES: &[&str] = &["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];

/// How to treat unknown and duplicate fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FieldValidation {
    Ignore,
    Warn,
    Strict,
}

impl FieldValidation {
    /// Parses `fieldValidation`; the default is `Warn`. `options` is the kind in error messages, such as
    /// `CreateOptions`.
    pub fn parse(query: &Query, options: &str) -> Result<FieldValidation, Status> {
        match query.get("fieldValidation") {
            "Ignore" => Ok(FieldValidation::Ignore),
            "" | "Warn" => Ok(FieldValidation::Warn),
            "Strict" => Ok(FieldValidation::Strict),
            other => {
                let cause = labkit_kinds::validation::field::not_supported(
                    "fieldValidation",
                    other,
                    &["", "Ignore", "Strict", "Warn"],
                );
                let gvk = GroupVersionKind::new("meta.k8s.io", "v1", options);
                Err(Status::invalid(&gvk, "", vec![cause]))
            }
        }
    }
}

/// Returns 413 if the body exceeds the limit.
pub(crate) fn check_size(body: &Bytes) -> Result<(), Status> {
    if body.len() <= BODY_BYTES_MAX { Ok(()) } else { Err(too_large()) }
}

pub(crate) fn too_large() -> Status {
    let message = format!("Request entity too large: limit is {BODY_BYTES_MAX}");
    Status::failure(413, "RequestEntityTooLarge", message)
}

/// Media type of the body without parameters; JSON by default.
pub(crate) fn content_type(headers: &HeaderMap) -> &str {
    let header =
        headers.get(http::header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    match header.split(';').next().unwrap_or_default().trim() {
        "" => "application/json",
        name => name,
    }
}

/// Returns 415 with the accepted media types.
pub(crate) fn unsupported_media_type(accepted: &[&str]) -> Status {
    let message = format!(
        "the body of the request was in an unknown format - accepted media types include: {}",
        accepted.join(", ")
    );
    Status::failure(415, "UnsupportedMediaType", message)
}

/// Decodes a body to JSON, with warnings. `expected` is the kind in error messages.
fn parse(
    headers: &HeaderMap,
    body: &Bytes,
    expected: &GroupVersionKind,
) -> Result<(Value, ParseReport), Status> {
    let unrecognized = |error: String| {
        let kind = &expected.kind;
        let message = format!(
            "the object provided is unrecognized (must be of type {kind}): {error} ({})",
            summary(body)
        );
        Status::bad_request(message)
    };
    parse_as(headers, body, unrecognized)
}

/// Decodes a body to JSON. `unrecognized` converts a syntax error, which has Go's text.
fn parse_as(
    headers: &HeaderMap,
    body: &Bytes,
    unrecognized: impl Fn(String) -> Status,
) -> Result<(Value, ParseReport), Status> {
    check_size(body)?;
    match content_type(headers) {
        "application/vnd.kubernetes.protobuf" => {
            labkit_api::protobuf::decode(body).map(|value| (value, ParseReport::default()))
        }
        "application/yaml" => {
            strict_json::from_yaml(body).map_err(|error| unrecognized(format!("yaml: {error}")))
        }
        "application/json" => strict_json::from_json(body)
            .and_then(|parsed| check_head(&parsed.0).map(|()| parsed))
            .map_err(|error| unrecognized(format!("couldn't get version/kind; json parse error: {error}"))),
        _ => Err(unsupported_media_type(BODY_TYPES)),
    }
}

/// Upstream decodes `apiVersion` and `kind` first, so errors in them are reported before all others.
fn check_head(value: &Value) -> Result<(), String> {
    let go = labkit_api::protobuf::go_name(value);
    match value {
        Value::Null => Ok(()),
        Value::Object(fields) => match ["apiVersion", "kind"].iter().find_map(|name| {
            let value = fields.field(name).filter(|value| !value.is_string() && !value.is_null())?;
            Some((name, value))
        }) {
            None => Ok(()),
            Some((name, value)) => Err(format!(
                "json: cannot unmarshal {} into Go struct field .{name} of type string",
                labkit_api::protobuf::go_name(value)
            )),
        },
        _ => Err(format!(
            "json: cannot unmarshal {go} into Go value of type struct {{ APIVersion string \
             \"json:\\\"apiVersion,omitempty\\\"\"; Kind string \"json:\\\"kind,omitempty\\\"\" }}"
        )),
    }
}

/// Decodes DeleteOptions; `Null` for an empty body.
pub(crate) fn delete_options(headers: &HeaderMap, body: &Bytes) -> Result<Value, Status> {
    if body.is_empty() {
        return Ok(Value::Null);
    }
    let (mut options, _) = parse_as(headers, body, Status::bad_request)?;
    let kind = options.get("kind").and_then(Value::as_str).unwrap_or_default();
    if !matches!(kind, "" | "DeleteOptions") {
        return Err(Status::bad_request("decoded object cannot be converted to DeleteOptions"));
    }
    let gvk = GroupVersionKind::new("", "v1", "DeleteOptions");
    labkit_api::protobuf::prune_unknown(&gvk, &mut options).map_err(Status::bad_request)?;
    Ok(options)
}

/// The first bytes of a body in hexadecimal, for error messages.
fn summary(body: &[u8]) -> String {
    const SHOWN: usize = 30;
    let hex: String = body.iter().take(SHOWN).map(|byte| format!("{byte:02x}")).collect();
    if body.len() > SHOWN {
        format!("{hex} ...")
    } else if body.is_empty() {
        "empty".to_owned()
    } else {
        hex
    }
}

/// Decodes a body to an object of the expected kind, with warnings.
pub(crate) fn object(
    headers: &HeaderMap,
    body: &Bytes,
    expected: &GroupVersionKind,
    strategy: &dyn Strategy,
    validation: FieldValidation,
) -> Result<(Object, Vec<String>), Status> {
    let (value, report) = parse(headers, body, expected)?;
    let is_typed = labkit_api::protobuf::is_known(expected);
    let source = match content_type(headers) {
        "application/json" if is_typed => strict_errors::Body::Typed(body),
        _ if is_typed => strict_errors::Body::Map,
        _ => strict_errors::Body::Custom,
    };
    convert_object(value, &report, expected, strategy, validation, source)
}

/// Converts JSON to an object of the expected kind. Checks `apiVersion` and `kind`, and handles unknown fields as
/// requested.
fn convert_object(
    value: Value,
    report: &ParseReport,
    expected: &GroupVersionKind,
    strategy: &dyn Strategy,
    validation: FieldValidation,
    source: strict_errors::Body<'_>,
) -> Result<(Object, Vec<String>), Status> {
    let text = |name: &str| value.field(name).and_then(Value::as_str).unwrap_or_default();
    let (api_version, kind) = (text("apiVersion"), text("kind"));
    if !api_version.is_empty() && api_version != expected.api_version() {
        return Err(Status::bad_request(format!(
            "the API version in the data ({api_version}) does not match the expected API version ({})",
            expected.api_version()
        )));
    }
    let cannot = |why: &str| {
        let version = &expected.version;
        Status::bad_request(format!(
            "{0} in version {version:?} cannot be handled as a {0}: {why}",
            expected.kind
        ))
    };
    if !kind.is_empty() && kind != expected.kind {
        let message =
            format!("{kind} in version {:?} cannot be handled as a {}", expected.version, expected.kind);
        return Err(Status::bad_request(message));
    }
    convert_fields(value, report, expected, strategy, validation, source).map_err(|error| cannot(&error.json))
}

/// Converts the fields of an object. Errors have Go's text, or that of strict decoding.
pub(crate) fn convert_fields(
    mut value: Value,
    report: &ParseReport,
    expected: &GroupVersionKind,
    strategy: &dyn Strategy,
    validation: FieldValidation,
    source: strict_errors::Body<'_>,
) -> Result<(Object, Vec<String>), TypeError> {
    let unknown = strategy.normalize(expected, &mut value)?;
    let errors = StrictErrors::new(report, unknown, source);
    if report.is_truncated && go_json::is_truncated(&value) {
        return Err("exceeded max depth".to_owned().into());
    }
    match validation {
        FieldValidation::Strict if !errors.warnings.is_empty() => {
            return Err(format!("strict decoding error: {}", errors.text()).into());
        }
        _ => {}
    }
    let warnings = if validation == FieldValidation::Ignore { Vec::new() } else { errors.warnings };
    let mut object = Object::from_value(value).map_err(|error| format!("json: {error}"))?;
    object.api_version = expected.api_version();
    object.kind = expected.kind.clone();
    object.metadata.other.shift_remove("selfLink");
    Ok((object, warnings))
}
