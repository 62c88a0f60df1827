//! Applies the defaults and the validation of a built-in kind to an edited manifest, which saves the runs that the API
//! server would end with a refusal. Only a run can judge a custom kind.

use labkit_api::{Object, StatusCause};
use labkit_notation::objects::built_in_kind;
use labkit_notation::written::{resource_name, with_defaults};
use serde_json::Value;

use crate::effect::Change;

/// Whether the API server would accept a manifest in place of the change's own, and store something else.
pub(super) fn is_valid_edit(change: &Change, manifest: &Value) -> bool {
    let is_different = match with_defaults(manifest) {
        Some(whole) => Some(whole) != with_defaults(&change.after),
        None => *manifest != change.after,
    };
    is_different && new_errors(change, manifest).is_empty()
}

/// The constants that the API server suggests for an unsupported one in a manifest.
pub(super) fn supported_values(change: &Change, manifest: &Value) -> Vec<Value> {
    let errors = new_errors(change, manifest);
    let lists = errors.iter().filter_map(|error| error.message.split_once("supported values: "));
    lists.flat_map(|(_, list)| serde_json::from_str::<Vec<Value>>(&format!("[{list}]"))).flatten().collect()
}

/// Returns the errors of a manifest that the solution's own does not have. That one can have errors too, because it
/// lacks what the API server adds, such as the selector of a Job.
fn new_errors(change: &Change, manifest: &Value) -> Vec<StatusCause> {
    let mut found = errors(change, manifest);
    if !found.is_empty() {
        let known = errors(change, &change.after);
        found.retain(|error| known.iter().all(|earlier| earlier.field != error.field));
    }
    found
}

/// Validates a manifest. It has no errors if its kind is custom or it does not decode, so that a run decides about it.
fn errors(change: &Change, manifest: &Value) -> Vec<StatusCause> {
    let object_of = |manifest: &Value| Object::from_value(with_defaults(manifest)?).ok();
    let Some(kind) = built_in_kind(&resource_name(manifest)) else { return Vec::new() };
    let Some(object) = object_of(manifest) else { return Vec::new() };
    let mut errors = kind.strategy.validate(&object);
    if change.is_creation() || change.is_replaced {
        errors.extend(kind.strategy.validate_create(&object));
    } else if let Some(old) = object_of(&change.before) {
        errors.extend(kind.strategy.validate_update(&object, &old));
    }
    errors
}
