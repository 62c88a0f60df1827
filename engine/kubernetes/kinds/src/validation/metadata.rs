//! Validation of `metadata`. Counterpart: `k8s.io/apimachinery/pkg/api/validation/objectmeta.go`.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::validation::{is_dns1123_subdomain, is_qualified_name, is_valid_label_value};
use labkit_api::{Object, StatusCause};
use serde_json::json;

use super::cursor::{Field, Place, at};
use super::field::{self, invalid_all};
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
    }
    if STANDARD_FINALIZERS[1..].iter().all(|name| meta.finalizers.iter().any(|finalizer| finalizer == name)) {
        let detail = "finalizer orphan and foregroundDeletion cannot be both set";
        errors.push(field::invalid("metadata.finalizers", &json!(meta.finalizers), detail));
    }
    // For custom resources and definitions, upstream only warns about other finalizers.
    if kind.custom.is_none() && !std::ptr::eq(kind, &custom_resource_definitions::KIND) {
        for (index, finalizer) in meta.finalizers.iter().enumerate() {
            let path = format!("metadata.finalizers[{index}]");
            errors.extend(invalid_all(&path, finalizer, is_known_finalizer(finalizer)));
        }
    }
    errors
}

pub(crate) fn is_known_finalizer(name: &str) -> Vec<String> {
    if name.contains('/') || STANDARD_FINALIZERS.contains(&name) {
        return Vec::new();
    }
    vec!["name is neither a standard finalizer name nor is it fully qualified".to_owned()]
}

/// Validates the labels of a template or a selector.
pub(crate) fn check_labels(labels: Field<BTreeMap<String, String>>) {
    labels.if_set(|labels| labels.add(validate_labels(&labels.to_map(), &labels.path())));
}

/// Validates the labels and annotations of a template. Upstream reports them below `place`.
pub(crate) fn check_template_metadata(metadata: Field<ObjectMeta>, place: &Place<'_>) {
    check_labels(at!(metadata.labels).reported_at(&place.below("labels")));
    at!(metadata.annotations).if_set(|annotations| {
        place.add(validate_annotations(&annotations.to_map(), &place.below("annotations").path()));
    });
}

/// Validates a name such as `example.com/controller`.
pub(crate) fn check_domain_prefixed_path(name: Field<String>) {
    const PATH: &str = r"[A-Za-z0-9/\-._~%!$&'()*+,;=:]+";
    if !name.require().is_set() {
        return;
    }
    match name.text().split_once('/') {
        Some((domain, path)) if !domain.is_empty() && !path.is_empty() => {
            name.check_as(domain, is_dns1123_subdomain);
            if !path.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"/-._~%!$&'()*+,;=:".contains(&byte))
            {
                name.invalid_as(path, &format!("Invalid path (regex used for validation is '{PATH}')"));
            }
        }
        _ => name.invalid("must be a domain-prefixed path (such as \"acme.io/foo\")"),
    }
}

/// Validates a domain with at least two or three segments.
pub(crate) fn check_domain(name: Field<String>, segments_min: usize) {
    let errors = is_dns1123_subdomain(name.text());
    if !name.require().is_set() {
        return;
    }
    if !errors.is_empty() {
        name.invalid(&errors.join(","));
    } else if name.text().split('.').count() < segments_min {
        let count = if segments_min == 2 { "two" } else { "three" };
        name.invalid(&format!("should be a domain with at least {count} segments separated by dots"));
    }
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
        errors.push(field::invalid("metadata.resourceVersion", 0, "must be specified for an update"));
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
                errors.push(field::invalid(format!("{OWNERS}.{name}"), "", "must not be empty"));
            }
        }
        if owner.api_version == "v1" && owner.kind == "Event" {
            let detail = "/v1, Kind=Event is disallowed from being an owner";
            errors.push(field::invalid(OWNERS, &json!(owner), detail));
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
        errors.push(field::invalid(OWNERS, &json!(owners), &detail));
    }
    errors
}
