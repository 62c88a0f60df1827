//! Secrets. Counterpart: `pkg/registry/core/secret`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;
use labkit_api::{Object, StatusCause};
use serde_json::{Map, Value, json};

use super::config_maps::{DATA_BYTES_MAX, count, decoded_len, validate_immutable};
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use labkit_api::validation::is_config_map_key;

pub static KIND: Kind = Kind {
    columns: &[
        Column::text(
            "Type",
            "Used to facilitate programmatic handling of secret data. More info: https://kubernetes.io/docs/concepts/configuration/secret/#secret-types",
        ),
        Column::number(
            "Data",
            "Data contains the secret data. Each key must consist of alphanumeric characters, '-', '_' or '.'.",
        ),
        AGE,
    ],
    selectable_fields: &["type"],
    is_eager: true,
    ..Kind::defaults_for::<Secret>(&Secrets)
};

/// Type of the secrets with a service account's token.
const TOKEN_TYPE: &str = "kubernetes.io/service-account-token";
/// Annotation with the name of a token's service account.
const ACCOUNT_NAME: &str = "kubernetes.io/service-account.name";

struct Secrets;

impl Strategy for Secrets {
    fn set_defaults(&self, object: &mut Object) {
        merge_string_data(object);
        object.rest.entry("type").or_insert(json!("Opaque"));
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |secret| validate(secret, object))
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let of_type =
            validate_change::<Secret>(object, old, |new, old| at!(new.type_).immutable(at!(old.type_)));
        [of_type, validate_immutable(object, old, &["data"]), self.new_errors(object, old)].concat()
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        let lacks_pem = |(key, _): &(&str, &str)| {
            let bytes =
                STANDARD.decode(object.str_at(&["data", key]).unwrap_or_default()).unwrap_or_default();
            object.str_at(&["type"]) == Some("kubernetes.io/tls")
                && !String::from_utf8_lossy(&bytes).contains("-----BEGIN ")
        };
        let first = [("tls.crt", "certificate"), ("tls.key", "key")].into_iter().find(lacks_pem);
        first
            .map(|(_, noun)| format!("tls: failed to find any PEM data in {noun} input"))
            .into_iter()
            .collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let kind = object.str_at(&["type"]).unwrap_or_default();
        vec![json!(kind), json!(count(object, &["data"])), table::age(object, now)]
    }
}

/// Moves the write-only field `stringData` to `data`.
fn merge_string_data(object: &mut Object) {
    let Some(Value::Object(strings)) = object.rest.shift_remove("stringData") else { return };
    let data = object.rest.entry("data").or_insert_with(|| Value::Object(Map::new()));
    let Some(data) = data.as_object_mut() else { return };
    for (key, value) in strings {
        data.insert(key, json!(STANDARD.encode(value.as_str().unwrap_or_default())));
    }
}

fn validate(secret: Field<Secret>, object: &Object) {
    fields!(secret: Secret { data, type_, metadata; immutable, string_data });
    let mut bytes = 0;
    for (key, entry) in data.entries() {
        entry.check_as(key, is_config_map_key);
        bytes += decoded_len(entry.value);
    }
    data.too_long_if_above(bytes, DATA_BYTES_MAX);
    let has = |key: &str| data.key(key).is_set();
    let require = |key: &str| data.key(key).required_if(!has(key), "");
    match type_.text() {
        TOKEN_TYPE => {
            let lacks_account = object.metadata.annotations.get(ACCOUNT_NAME).is_none_or(String::is_empty);
            at!(metadata.annotations).key(ACCOUNT_NAME).required_if(lacks_account, "");
        }
        "kubernetes.io/dockercfg" => validate_json_object(data.key(".dockercfg")),
        "kubernetes.io/dockerconfigjson" => validate_json_object(data.key(".dockerconfigjson")),
        "kubernetes.io/basic-auth" if !has("username") && !has("password") => {
            ["username", "password"].into_iter().for_each(require);
        }
        "kubernetes.io/ssh-auth" => _ = data.key("ssh-privatekey").require(),
        "kubernetes.io/tls" => ["tls.crt", "tls.key"].into_iter().for_each(require),
        _ => {}
    }
}

fn validate_json_object(entry: Field<String>) {
    if !entry.is_set() {
        return entry.required("");
    }
    let bytes = STANDARD.decode(entry.text()).unwrap_or_default();
    let error = match (labkit_api::go_json::check(&bytes), serde_json::from_slice(&bytes)) {
        (Err(error), _) => error,
        (_, Ok(Value::Object(_) | Value::Null) | Err(_)) => return,
        (_, Ok(other)) => {
            let found = labkit_api::protobuf::go_name(&other);
            format!("json: cannot unmarshal {found} into Go value of type map[string]interface {{}}")
        }
    };
    entry.invalid_as("<secret contents redacted>", &error);
}
