//! Validation of `metadata`. Counterpart: `k8s.io/apimachinery/pkg/api/validation/objectmeta.go`.

use std::collections::BTreeMap;

use labkit_api::validation::{is_qualified_name, is_valid_label_value};
use labkit_api::{Object, OwnerReference, StatusCause};

use super::field::{self, FormattedValue, invalid_all};
use crate::groups::apiextensions::custom_resource_definitions;
use crate::kind::Kind;

const OWNERS: &str = "metadata.ownerReferences";
const ANNOTATION_BYTES_MAX: usize = 256 * 1024;
const STANDARD_FINALIZERS: &[&str] = &["kubernetes", "orphan", "foregroundDeletion"];

/// Validates the metadata of a new object.
pub fn validate(kind: &Kind, object: &Object) -> Vec<StatusCause> {
    let meta = &object.metadata;
    let mut errors = Vec::new();
    if !meta.generate_name.is_empty() {
        let base = meta.generate_name.trim_end_matches('-');
        errors.extend(invalid_all(
            "metadata.generateName",
            &meta.generate_name,
            kind.strategy.validate_name(base),
        ));
    }
    if meta.name.is_empty() {
        errors.push(field::required("metadata.name", "name or generateName is required"));
    } else {
        errors.extend(invalid_all("metadata.name", &meta.name, kind.strategy.validate_name(&meta.name)));
    }
    errors.extend(validate_labels(&meta.labels, "metadata.labels"));
    errors.extend(validate_annotations(&meta.annotations, "metadata.annotations"));
    errors.extend(validate_owners(object));
    for finalizer in &meta.finalizers {
        errors.extend(invalid_all("metadata.finalizers", finalizer, is_qualified_name(finalizer)));
        // For custom resources and definitions, upstream only warns about such finalizers.
        let is_own = kind.custom.is_none() && !std::ptr::eq(kind, &custom_resource_definitions::KIND);
        if is_own && !finalizer.contains('/') && !STANDARD_FINALIZERS.contains(&finalizer.as_str()) {
            let detail = "name is neither a standard finalizer name nor is it fully qualified";
            errors.push(field::invalid("metadata.finalizers", finalizer, detail));
        }
    }
    errors
}

/// Validates the metadata of an update.
pub fn validate_update(kind: &Kind, object: &Object, old: &Object) -> Vec<StatusCause> {
    let mut errors = validate(kind, object);
    let (meta, before) = (&object.metadata, &old.metadata);
    if before.is_being_deleted() {
        let added: Vec<String> = meta
            .finalizers
            .iter()
            .filter(|finalizer| !before.finalizers.contains(finalizer))
            .map(|f| field::quoted(f))
            .collect();
        if !added.is_empty() {
            let detail = format!(
                "no new finalizers can be added if the object is being deleted, found new finalizers []string{{{}}}",
                added.join(", ")
            );
            errors.push(field::forbidden("metadata.finalizers", &detail));
        }
    }
    for (name, new, old) in
        [("name", &meta.name, &before.name), ("namespace", &meta.namespace, &before.namespace)]
    {
        if new != old {
            errors.push(field::invalid(format!("metadata.{name}"), new, "field is immutable"));
        }
    }
    if meta.resource_version.is_empty() {
        errors.push(field::invalid(
            "metadata.resourceVersion",
            FormattedValue::literal("0x0"),
            "must be specified for an update",
        ));
    }
    errors
}

pub fn validate_labels(labels: &BTreeMap<String, String>, path: &str) -> Vec<StatusCause> {
    let keys = labels.keys().flat_map(|key| invalid_all(path, key, is_qualified_name(key)));
    let values = labels.values().flat_map(|value| invalid_all(path, value, is_valid_label_value(value)));
    keys.chain(values).collect()
}

pub fn validate_annotations(annotations: &BTreeMap<String, String>, path: &str) -> Vec<StatusCause> {
    let keys =
        annotations.keys().flat_map(|key| invalid_all(path, key, is_qualified_name(&key.to_lowercase())));
    let mut errors: Vec<StatusCause> = keys.collect();
    if annotations.iter().map(|(key, value)| key.len() + value.len()).sum::<usize>() > ANNOTATION_BYTES_MAX {
        errors.push(field::too_long(path, ANNOTATION_BYTES_MAX));
    }
    errors
}

fn validate_owners(object: &Object) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let mut controller: Option<String> = None;
    let owners = &object.metadata.owner_references;
    for owner in owners {
        // `apiVersion` must have a version after the slash.
        let version = owner.api_version.rsplit('/').next().unwrap_or_default();
        if version.is_empty() {
            let detail = "version must not be empty";
            errors.push(field::invalid(format!("{OWNERS}.apiVersion"), &owner.api_version, detail));
        }
        for (name, value) in [("kind", &owner.kind), ("name", &owner.name), ("uid", &owner.uid)] {
            if value.is_empty() {
                let detail = format!("{name} must not be empty");
                errors.push(field::invalid(format!("{OWNERS}.{name}"), "", &detail));
            }
        }
        if owner.api_version == "v1" && owner.kind == "Event" {
            let detail = "/v1, Kind=Event is disallowed from being an owner";
            errors.push(field::invalid(
                OWNERS,
                FormattedValue::literal(format_owner_reference(owner)),
                detail,
            ));
        }
        if owner.controller != Some(true) {
            continue;
        }
        let name = format!("{}/{}", owner.kind, owner.name);
        let Some(first) = &controller else {
            controller = Some(name);
            continue;
        };
        let detail = format!(
            "Only one reference can have Controller set to true. Found \"true\" in references for {first} and {name}"
        );
        let all: Vec<String> = owners.iter().map(format_owner_reference).collect();
        let shown = FormattedValue::literal(format!("[]v1.OwnerReference{{{}}}", all.join(", ")));
        errors.push(field::invalid(OWNERS, shown, &detail));
    }
    errors
}

/// Formats an owner reference like Go's `%#v`. Pointers have a fixed address.
fn format_owner_reference(owner: &OwnerReference) -> String {
    let flag = |flag: Option<bool>| flag.map_or("(*bool)(nil)", |_| "(*bool)(0xc000012345)");
    format!(
        "v1.OwnerReference{{APIVersion:{}, Kind:{}, Name:{}, UID:{}, Controller:{}, BlockOwnerDeletion:{}}}",
        field::quoted(&owner.api_version),
        field::quoted(&owner.kind),
        field::quoted(&owner.name),
        field::quoted(&owner.uid),
        flag(owner.controller),
        flag(owner.block_owner_deletion),
    )
}
