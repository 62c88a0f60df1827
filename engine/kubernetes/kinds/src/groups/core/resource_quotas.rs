//! ResourceQuotas. Counterpart: `pkg/registry/core/resourcequota`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::ResourceQuota;
use labkit_api::json::string_map;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::cursor::{Field, at, validate_change, validate_object};
use crate::validation::quota;
use std::collections::BTreeSet;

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
        validate_object(object, |root: Field<ResourceQuota>| quota::validate(at!(root.spec)))
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<ResourceQuota>(object, old, |new, old| {
            let [after, before] = [new, old]
                .map(|own| BTreeSet::from_iter(at!(own.spec.scopes).texts().into_iter().map(str::to_owned)));
            at!(new.spec.scopes).invalid_if(after != before, "field is immutable");
        })
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        let hard = labkit_api::pod_amounts::parse(object.at(&["spec", "hard"]));
        let warning = |name: &str| {
            let short = hard.get_key_value(name).filter(|_| matches!(name, "cpu" | "memory"));
            let (key, request) = hard.get_key_value(&format!("requests.{name}")).or(short)?;
            let limit = hard.get(&format!("limits.{name}")).filter(|limit| request > limit)?;
            Some(format!("ResourceQuota {key} ({request}) should be less than limits.{name} ({limit})"))
        };
        ["cpu", "memory", "storage", "ephemeral-storage"].into_iter().filter_map(warning).collect()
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
