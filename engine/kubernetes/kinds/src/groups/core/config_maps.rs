//! ConfigMaps. Counterpart: `pkg/registry/core/configmap`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::ConfigMap;
use labkit_api::{Object, StatusCause};
use serde_json::{Map, Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, fields, validate_object};
use crate::validation::field;
use labkit_api::validation::is_config_map_key;

pub static KIND: Kind = Kind {
    short_names: &["cm"],
    columns: &[
        Column::number(
            "Data",
            "Data contains the configuration data. Each key must consist of alphanumeric characters, '-', '_' or '.'.",
        ),
        AGE,
    ],
    is_eager: true,
    ..Kind::defaults_for::<ConfigMap>(&ConfigMaps)
};

/// Upstream's `v1.MaxSecretSize`, which also limits ConfigMaps.
pub(crate) const DATA_BYTES_MAX: usize = 1024 * 1024;

struct ConfigMaps;

impl Strategy for ConfigMaps {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_immutable(object, old, &["data", "binaryData"])
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(count(object, &["data", "binaryData"])), table::age(object, now)]
    }
}

/// The data of an immutable ConfigMap or Secret cannot change, and neither can `immutable`.
pub(crate) fn validate_immutable(object: &Object, old: &Object, fields: &[&str]) -> Vec<StatusCause> {
    let is_immutable = |object: &Object| object.rest.get("immutable") == Some(&json!(true));
    if !is_immutable(old) {
        return Vec::new();
    }
    let refusal = |field: &str| field::forbidden(field, "field is immutable when `immutable` is set");
    let mut errors = Vec::new();
    if !is_immutable(object) {
        errors.push(refusal("immutable"));
    }
    errors.extend(
        fields
            .iter()
            .filter(|field| object.rest.get(**field) != old.rest.get(**field))
            .map(|field| refusal(field)),
    );
    errors
}

pub(crate) fn entries<'a>(object: &'a Object, field: &str) -> Option<&'a Map<String, Value>> {
    object.rest.get(field).and_then(Value::as_object)
}

/// Total number of entries in the fields.
pub(crate) fn count(object: &Object, fields: &[&str]) -> usize {
    fields.iter().filter_map(|field| entries(object, field)).map(Map::len).sum()
}

fn validate(config_map: Field<ConfigMap>) {
    fields!(config_map: ConfigMap { data, binary_data; immutable, metadata });
    let mut bytes = 0;
    for (key, entry) in data.entries() {
        entry.check_as(key, is_config_map_key);
        if binary_data.entry(key).is_set() {
            entry.invalid_as(key, "duplicate of key present in binaryData");
        }
        bytes += entry.text().len();
    }
    for (key, entry) in binary_data.entries() {
        entry.check_as(key, is_config_map_key);
        bytes += decoded_len(entry.value);
    }
    config_map.key("").too_long_if_above(bytes, DATA_BYTES_MAX);
}

/// The number of bytes in a string of base64.
pub(crate) fn decoded_len(value: &Value) -> usize {
    value.as_str().map_or(0, |text| text.trim_end_matches('=').len() * 3 / 4)
}
