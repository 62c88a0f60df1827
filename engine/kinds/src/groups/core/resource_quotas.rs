//! ResourceQuotas. Counterpart: `pkg/registry/core/resourcequota`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::ResourceQuota;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{spec_of, string_map};
use crate::kind::{AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::{field, quota};

pub static KIND: Kind = Kind {
    short_names: &["quota"],
    columns: &[
        Column::text("Request", "The used and the allowed requests and object counts."),
        Column::text("Limit", "The used and the allowed limits."),
        AGE,
    ],
    subresources: &[Subresource::Status],
    is_eager: true,
    returns_deleted_object: true,
    ..Kind::defaults_for::<ResourceQuota>(&ResourceQuotas)
};

struct ResourceQuotas;

impl Strategy for ResourceQuotas {
    fn new_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let hard = object.at(&["spec", "hard"]).and_then(Value::as_object).into_iter().flatten();
        let mut errors: Vec<StatusCause> =
            hard.flat_map(|(name, quantity)| quota::validate_hard(name, quantity)).collect();
        errors.extend(quota::validate(spec_of(object)));
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let scopes = |object: &Object| object.at(&["spec", "scopes"]).unwrap_or(&Value::Null).clone();
        field::validate_immutable_field("spec.scopes", &scopes(object), &scopes(old)).into_iter().collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let used = string_map(object.at(&["status", "used"]));
        let hard = string_map(object.at(&["status", "hard"]));
        let part = |limits: bool| {
            let of_part = hard.iter().filter(|(name, _)| name.starts_with("limits") == limits);
            let line = |(name, hard): (&String, &String)| {
                format!("{name}: {}/{hard}", used.get(name).map_or("0", String::as_str))
            };
            json!(of_part.map(line).collect::<Vec<_>>().join(", "))
        };
        vec![part(false), part(true), table::age(object, now)]
    }
}
