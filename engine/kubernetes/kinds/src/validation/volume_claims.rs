//! Defaults and validation of the spec of a PersistentVolumeClaim, which pods and StatefulSets also have as a template.

use k8s_openapi::api::core::v1;
use labkit_api::validation::is_dns1123_subdomain;
use serde_json::json;

use super::cursor::{Field, at, fields};
use super::resources::is_fraction;
use super::selectors::label_selector;

const ACCESS_MODES: &[&str] = &["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
pub(crate) const VOLUME_MODES: &[&str] = &["Block", "Filesystem"];

pub(crate) fn validate(spec: Field<v1::PersistentVolumeClaimSpec>) {
    fields!(spec: v1::PersistentVolumeClaimSpec {
        access_modes, selector, resources, storage_class_name, volume_mode, data_source, data_source_ref,
        volume_attributes_class_name;
        volume_name
    });
    access_modes.require_with("at least 1 access mode is required");
    label_selector(selector);
    validate_access_modes(access_modes);
    fields!(resources: v1::VolumeResourceRequirements { requests; limits });
    let storage = requests.entry("storage").reported_at(&resources.key("storage"));
    storage.require().above_zero("must be greater than zero");
    storage_class_name.nonempty().check(is_dns1123_subdomain);
    volume_mode.one_of(VOLUME_MODES);
    data_source.if_set(validate_source);
    // `namespace` needs the feature gate CrossNamespaceVolumeDataSource.
    fields!(data_source_ref: v1::TypedObjectReference { ; api_group, kind, name, namespace });
    data_source_ref.cast().if_set(validate_source);
    if data_source.is_set() && data_source_ref.is_set() && data_source.value != data_source_ref.value {
        spec.invalid_as(&json!({}), "must match dataSourceRef");
    }
    volume_attributes_class_name.nonempty().check(is_dns1123_subdomain);
}

pub(crate) fn validate_access_modes(modes: Field<Vec<String>>) {
    modes.each(|mode| mode.reported_at(&modes).one_of(ACCESS_MODES));
    let given = modes.texts();
    let is_mixed =
        given.contains(&"ReadWriteOncePod") && ACCESS_MODES[..3].iter().any(|mode| given.contains(mode));
    modes.forbidden_if(is_mixed, "may not use ReadWriteOncePod with other access modes");
}

fn validate_source(source: Field<v1::TypedLocalObjectReference>) {
    fields!(source: v1::TypedLocalObjectReference { name, kind, api_group });
    name.require();
    kind.require();
    if api_group.is_empty() && !kind.is("PersistentVolumeClaim") {
        source
            .invalid_as(kind.text(), "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
    }
    api_group.nonempty().check(is_dns1123_subdomain);
}

pub(crate) fn warn(spec: Field<v1::PersistentVolumeClaimSpec>) {
    for amounts in [at!(spec.resources.requests), at!(spec.resources.limits)] {
        warn_of_fraction(amounts.entry("storage"));
    }
}

pub(crate) fn warn_of_fraction(bytes: Field<k8s_openapi::apimachinery::pkg::api::resource::Quantity>) {
    if is_fraction(bytes) {
        bytes.warn(&format!("fractional byte value {} is invalid, must be an integer", bytes.value));
    }
}
