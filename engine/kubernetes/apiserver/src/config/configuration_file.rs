//! What the configuration files of the server have in common: their kind, and the form of their errors.

use labkit_api::StatusCause;
use labkit_kinds::validation::field;
use serde_json::Value;

/// Checks `kind` and `apiVersion` of a document, and returns its other fields. The first version is the current one.
pub(crate) fn fields_of(document: &Value, kind: &str, api_versions: &[&str]) -> Result<Value, String> {
    let mut fields = document.as_object().cloned().unwrap_or_default();
    let mut take = |name: &str| fields.shift_remove(name).as_ref().and_then(Value::as_str).map(str::to_owned);
    let (found, version) = (take("kind").unwrap_or_default(), take("apiVersion").unwrap_or_default());
    if found != kind || !api_versions.contains(&version.as_str()) {
        let current = api_versions[0];
        return Err(format!(
            "no kind {found:?} is registered for version {version:?}; {kind} of {current} is"
        ));
    }
    fields.retain(|_, value| !value.is_null());
    Ok(Value::Object(fields))
}

/// Joins errors like upstream's `utilerrors.Aggregate`.
pub(crate) fn aggregate(errors: &[String]) -> String {
    match errors {
        [one] => one.clone(),
        all => format!("[{}]", all.join(", ")),
    }
}

/// Fails with all errors, if there are any.
pub(crate) fn ensure_valid(errors: &[StatusCause]) -> Result<(), String> {
    let errors = field::messages(errors);
    if errors.is_empty() { Ok(()) } else { Err(aggregate(&errors)) }
}
