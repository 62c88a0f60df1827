//! Behaviour of a kind. Counterparts: `rest.RESTCreateStrategy`, `rest.RESTUpdateStrategy`, `registry/*/strategy.go`.

use std::collections::BTreeSet;

use jiff::Timestamp;
use labkit_api::managed_fields::FieldSchema;
use labkit_api::protobuf::TypeError;
use labkit_api::{GroupVersionKind, Object, StatusCause, UserInfo};
use serde_json::{Value, json};

use super::custom::ScalePaths;
use super::prepare::{field_text, restore_all_except, restore_field, update_generation};

/// Behaviour of a kind. The default methods suit a kind without status.
pub trait Strategy: Sync {
    /// Sets defaults for missing fields.
    fn set_defaults(&self, _object: &mut Object) {}

    /// Initial status of a new object, if the kind has the subresource `status`.
    fn new_status(&self) -> Option<Value> {
        None
    }

    /// Whether `metadata.generation` increases with every change of `spec`.
    fn has_generation(&self) -> bool {
        false
    }

    /// Stores the user who creates the object, for kinds that record it.
    fn set_requester(&self, _object: &mut Object, _user: &UserInfo) {}

    /// Removes unknown fields from a request body of kind `gvk` and returns a warning for each, such as `unknown field
    /// "spec.foo"`. Fails with Go's error message if a field has the wrong type.
    fn normalize(&self, gvk: &GroupVersionKind, value: &mut Value) -> Result<Vec<String>, TypeError> {
        super::normalize::normalize_built_in(gvk, value)
    }

    /// Resets fields that clients cannot set on create.
    fn prepare_for_create(&self, object: &mut Object) {
        if let Some(status) = self.new_status() {
            object.rest.insert("status".to_owned(), status);
        }
        if self.has_generation() {
            object.metadata.generation = 1;
        }
    }

    /// Restores fields from `old` that an update cannot change.
    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        if self.new_status().is_some() {
            restore_field(object, old, "status");
        }
        if self.has_generation() {
            update_generation(object, old);
        }
    }

    /// Restores everything but the status, for an update of the subresource `status`.
    fn prepare_for_status_update(&self, object: &mut Object, old: &Object) {
        restore_all_except(object, old, "status");
        object.metadata.labels = old.metadata.labels.clone();
        object.metadata.owner_references = old.metadata.owner_references.clone();
    }

    /// Restores everything but the conditions, for an update of the subresource `approval`.
    fn prepare_for_approval(&self, object: &mut Object, old: &Object) {
        let conditions = object.at(&["status", "conditions"]).cloned();
        object.rest = old.rest.clone();
        if let Some(conditions) = conditions {
            object.set_at(&["status", "conditions"], conditions);
        }
    }

    /// Restores everything but the ephemeral containers, for an update of the subresource `ephemeralcontainers`.
    fn prepare_for_ephemeral_containers(&self, object: &mut Object, old: &Object) {
        *object = old.clone();
    }

    /// Restores everything but the resources of the containers, for an update of the subresource `resize`.
    fn prepare_for_resize(&self, object: &mut Object, old: &Object) {
        *object = old.clone();
    }

    fn validate_name(&self, name: &str) -> Vec<String> {
        labkit_api::validation::is_dns1123_subdomain(name)
    }

    fn validate(&self, _object: &Object) -> Vec<StatusCause> {
        Vec::new()
    }

    /// Validates which fields changed, in addition to [`Strategy::validate`].
    fn validate_update(&self, _object: &Object, _old: &Object) -> Vec<StatusCause> {
        Vec::new()
    }

    /// Validates an update of the subresource `approval`.
    fn validate_approval(&self, _object: &Object, _old: &Object) -> Vec<StatusCause> {
        Vec::new()
    }

    /// Validates a new object, in addition to [`Strategy::validate`].
    fn validate_create(&self, _object: &Object) -> Vec<StatusCause> {
        Vec::new()
    }

    /// Validates an update of the subresource `ephemeralcontainers`.
    fn validate_ephemeral_containers(&self, _object: &Object, _old: &Object) -> Vec<StatusCause> {
        Vec::new()
    }

    /// Validates an update of the subresource `resize`.
    fn validate_resize(&self, _object: &Object, _old: &Object) -> Vec<StatusCause> {
        Vec::new()
    }

    /// Validates an update: the new object, and which fields changed.
    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let mut errors = self.new_errors(object, old);
        errors.extend(self.validate_update(object, old));
        errors
    }

    /// Returns the errors of [`Strategy::validate`] that `old` does not have. An object that was stored under weaker
    /// rules can therefore still be changed in its other fields.
    fn new_errors(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        errors_not_in(old, object, &|object| self.validate(object))
    }

    /// Validates an update of the subresource `status`.
    fn validate_status_update(&self, _object: &Object, _old: &Object) -> Vec<StatusCause> {
        Vec::new()
    }

    /// Warnings that clients get when they create the object. Counterpart: `WarningsOnCreate`.
    fn warnings(&self, _object: &Object) -> Vec<String> {
        Vec::new()
    }

    /// Warnings for an update. Counterpart: `WarningsOnUpdate`.
    fn update_warnings(&self, object: &Object, old: &Object) -> Vec<String> {
        if object.rest == old.rest { Vec::new() } else { self.warnings(object) }
    }

    /// Warnings for an update of the subresource `status`.
    fn status_warnings(&self, _object: &Object, _old: &Object) -> Vec<String> {
        Vec::new()
    }

    /// Field ownership for server-side apply, for kinds that are not built in.
    fn field_schema(&self) -> Option<FieldSchema> {
        None
    }

    /// Paths of the scale subresource of a custom resource.
    fn scale_paths(&self) -> Option<&ScalePaths> {
        None
    }

    /// Grace period of a deletion in seconds; `None` for kinds that are deleted immediately.
    fn grace_period_seconds(&self, _object: &Object, _requested: Option<i64>) -> Option<i64> {
        None
    }

    /// Whether finalizers outside metadata, such as a namespace's `spec.finalizers`, block the deletion.
    fn has_spec_finalizers(&self, _object: &Object) -> bool {
        false
    }

    /// Adds finalizers when the object is deleted.
    fn add_deletion_finalizers(&self, _object: &mut Object) {}

    /// Changes the object when its deletion begins.
    fn begin_deletion(&self, _object: &mut Object) {}

    /// Returns the value of a selectable field.
    fn field(&self, object: &Object, path: &str) -> String {
        field_text(object, path)
    }

    /// Returns the cell NAME.
    fn name_cell(&self, object: &Object) -> String {
        object.metadata.name.clone()
    }

    /// Returns the cells after NAME.
    fn cells(&self, object: &Object, _now: Timestamp) -> Vec<Value> {
        vec![json!(object.metadata.creation_timestamp)]
    }

    /// Converts an object to its storage version.
    fn to_storage_version(&self, object: Object) -> Object {
        object
    }

    /// Converts a stored object to this version.
    fn to_served_version(&self, object: Object) -> Object {
        object
    }
}

/// Returns the errors that `validate` finds in `object` and not in `old`.
pub(crate) fn errors_not_in(
    old: &Object,
    object: &Object,
    validate: &dyn Fn(&Object) -> Vec<StatusCause>,
) -> Vec<StatusCause> {
    let mut errors = validate(object);
    if !errors.is_empty() {
        let known: BTreeSet<_> =
            validate(old).into_iter().map(|error| (error.field, error.message)).collect();
        errors.retain(|error| !known.contains(&(error.field.clone(), error.message.clone())));
    }
    errors
}
