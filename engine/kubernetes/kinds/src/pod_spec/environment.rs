//! Validation of environment variables, and of the downward API, which volumes use, too.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1;
use labkit_api::validation::{
    is_config_map_key, is_dns1123_label, is_dns1123_subdomain, is_qualified_name, is_relaxed_env_var_name,
};

use super::containers;
use crate::validation::cursor::{Field, at, fields};
use crate::validation::field;
use crate::validation::volume_drivers::has_no_backsteps;

const VARIABLE_FIELDS: &[&str] = &[
    "metadata.name",
    "metadata.namespace",
    "metadata.uid",
    "spec.nodeName",
    "spec.serviceAccountName",
    "status.hostIP",
    "status.hostIPs",
    "status.podIP",
    "status.podIPs",
];
pub(super) const VOLUME_FIELDS: &[&str] =
    &["metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid"];
/// Fields that upstream knows, but that the downward API does not offer.
const OTHER_FIELDS: &[&str] = &["spec.restartPolicy", "spec.schedulerName", "status.phase"];
const RESOURCES: &[&str] = &[
    "limits.cpu",
    "limits.ephemeral-storage",
    "limits.memory",
    "requests.cpu",
    "requests.ephemeral-storage",
    "requests.memory",
];
const BYTE_DIVISORS: &str = "1, 1k, 1M, 1G, 1T, 1P, 1E, 1Ki, 1Mi, 1Gi, 1Ti, 1Pi, 1Ei";
const ONLY_ONE: &str = "may not have more than one field specified at a time";

pub(super) fn variable(variable: Field<v1::EnvVar>) {
    fields!(variable: v1::EnvVar { name, value, value_from });
    name.require().check(is_relaxed_env_var_name);
    if !value_from.is_set() {
        return;
    }
    fields!(value_from: v1::EnvVarSource {
        field_ref, resource_field_ref, config_map_key_ref, secret_key_ref, file_key_ref
    });
    field_ref.if_set(|selector| field_selector(selector, VARIABLE_FIELDS));
    resource_field_ref.if_set(|selector| resource_selector(selector, false));
    fields!(secret_key_ref: v1::SecretKeySelector { ; name, key, optional });
    for selector in
        [config_map_key_ref, secret_key_ref.cast()].into_iter().filter(|selector| selector.is_set())
    {
        fields!(selector: v1::ConfigMapKeySelector { name, key; optional });
        name.or_zero().check(is_dns1123_subdomain);
        key.require().check(is_config_map_key);
    }
    if file_key_ref.is_set() {
        fields!(file_key_ref: v1::FileKeySelector { key, volume_name, path; optional });
        key.require().check(is_relaxed_env_var_name);
        volume_name.require().check(is_dns1123_label);
        path.require().check(has_no_backsteps);
    }
    let detail = match value_from.value.as_object().map_or(0, |sources| sources.len()) {
        0 => {
            "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`"
        }
        _ if value.is_set() => "may not be specified when `value` is not empty",
        1 => return,
        _ => ONLY_ONE,
    };
    value_from.invalid_as("", detail);
}

pub(super) fn sources(sources: Field<Vec<v1::EnvFromSource>>) {
    for source in sources.items() {
        fields!(source: v1::EnvFromSource { prefix, config_map_ref, secret_ref });
        prefix.check(is_relaxed_env_var_name);
        fields!(secret_ref: v1::SecretEnvSource { ; name, optional });
        for reference in
            [config_map_ref, secret_ref.cast()].into_iter().filter(|reference| reference.is_set())
        {
            fields!(reference: v1::ConfigMapEnvSource { name; optional });
            name.require().check(is_dns1123_subdomain);
        }
        match (config_map_ref.is_set(), secret_ref.is_set()) {
            (false, false) => sources.invalid_as("", "must specify one of: `configMapRef` or `secretRef`"),
            (true, true) => sources.invalid_as("", ONLY_ONE),
            _ => {}
        }
    }
}

pub(super) fn field_selector(selector: Field<v1::ObjectFieldSelector>, supported: &[&str]) {
    fields!(selector: v1::ObjectFieldSelector { api_version, field_path });
    if !api_version.require().is_set() || !field_path.require().is_set() {
        return;
    }
    let path = field_path.text();
    let subscript =
        path.strip_suffix("']").and_then(|path| path.split_once("['")).filter(|(map, _)| !map.is_empty());
    let is_known = [VARIABLE_FIELDS, VOLUME_FIELDS, OTHER_FIELDS].iter().any(|known| known.contains(&path));
    let error = match subscript {
        _ if !api_version.is("v1") => format!("unsupported pod version: {}", api_version.text()),
        Some(("metadata.annotations", key)) => {
            return selector.check_as(&key.to_lowercase(), is_qualified_name);
        }
        Some(("metadata.labels", key)) => return selector.check_as(key, is_qualified_name),
        Some(_) => format!("field label does not support subscript: {path}"),
        None if is_known => return field_path.one_of(supported),
        // The old name of `spec.nodeName`.
        None if path == "spec.host" && supported.contains(&"spec.nodeName") => return,
        None => format!("field label not supported: {path}"),
    };
    field_path.invalid(&format!("error converting fieldPath: {error}"));
}

pub(super) fn resource_selector(selector: Field<v1::ResourceFieldSelector>, needs_container: bool) {
    fields!(selector: v1::ResourceFieldSelector { container_name, resource, divisor });
    let name = resource.text().strip_prefix("limits.").or(resource.text().strip_prefix("requests."));
    let (noun, divisors) = match name {
        Some("cpu") => ("cpu", "1m and 1"),
        Some("memory") => ("memory", BYTE_DIVISORS),
        Some("ephemeral-storage") => ("local ephemeral storage", BYTE_DIVISORS),
        Some(name) if name.starts_with("hugepages-") => ("hugepages", BYTE_DIVISORS),
        _ => ("", ""),
    };
    if needs_container && container_name.is_empty() {
        container_name.required("");
    } else if noun.is_empty() {
        resource.require().one_of(RESOURCES);
    }
    let given = divisor.amount().filter(|amount| !amount.is_zero()).map(|amount| amount.to_string());
    if !noun.is_empty() && given.is_some_and(|given| !divisors.split([',', ' ']).any(|known| known == given))
    {
        let detail = format!("only divisor's values {divisors} are supported with the {noun} resource");
        divisor.add([field::invalid(divisor.path(), resource.text(), &detail)]);
    }
}

/// Files with variables must be in `emptyDir` volumes.
pub(super) fn file_volumes(spec: Field<v1::PodSpec>) {
    let volumes = at!(spec.volumes).items().into_iter();
    let volumes: BTreeMap<_, _> =
        volumes.map(|own| (at!(own.name).text(), at!(own.empty_dir).is_set())).collect();
    for variable in containers::all(spec).into_iter().flat_map(|container| at!(container.env).items()) {
        at!(variable.value_from.file_key_ref).if_set(|selector| {
            let name = at!(selector.volume_name);
            let is_empty_dir = volumes.get(name.text());
            name.not_found_if(is_empty_dir.is_none());
            name.invalid_if(is_empty_dir == Some(&false), "referenced volume must be of type emptyDir");
        });
    }
}
