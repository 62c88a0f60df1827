//! LimitRanges. Counterpart: `pkg/registry/core/limitrange`, `pkg/apis/core/v1/defaults.go`.

use k8s_openapi::api::core::v1::{self, LimitRange};
use labkit_api::json::{items_mut, text};
use labkit_api::{Object, Quantity, StatusCause};
use serde_json::{Value, json};

use crate::kind::{Kind, Strategy};
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::resources;
use labkit_api::validation::is_qualified_name;
use std::collections::BTreeSet;

pub static KIND: Kind = Kind {
    short_names: &["limits"],
    is_eager: true,
    allows_create_on_update: true,
    ..Kind::defaults_for::<LimitRange>(&LimitRanges)
};

struct LimitRanges;

impl Strategy for LimitRanges {
    fn set_defaults(&self, object: &mut Object) {
        let limits = object.rest.get_mut("spec").and_then(|spec| spec.get_mut("limits"));
        let limits = items_mut(limits);
        for limit in limits.filter(|limit| text(limit, "type") == "Container") {
            // As upstream, a missing default limit is the maximum. A missing default request is the default limit or,
            // without one, the minimum.
            for (from, to) in [("max", "default"), ("default", "defaultRequest"), ("min", "defaultRequest")] {
                let Some(given) = limit.get(from).and_then(Value::as_object).cloned() else { continue };
                if limit.get(to).is_none() {
                    limit[to] = json!({});
                }
                for (name, quantity) in given {
                    if limit[to].get(&name).is_none() {
                        limit[to][name] = quantity;
                    }
                }
            }
        }
    }

    fn prepare_for_create(&self, object: &mut Object) {
        if object.metadata.name.is_empty() {
            object.metadata.name.clone_from(&object.metadata.uid);
        }
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }
}

fn validate(range: Field<LimitRange>) {
    let spec = at!(range.spec);
    fields!(spec: v1::LimitRangeSpec { limits });
    let mut types = BTreeSet::new();
    for limit in limits.items() {
        fields!(limit: v1::LimitRangeItem {
            type_, max, min, default, default_request, max_limit_request_ratio
        });
        type_.or_zero().check(is_type).unique(&mut types);
        let mut names = BTreeSet::new();
        let mut check_names = |amounts: Field<resources::ResourceList>| {
            for (name, amount) in amounts.entries() {
                match type_.text() {
                    "Pod" | "Container" => amount.check_as(name, resources::is_container_resource_name),
                    _ => amount.check_as(name, resources::is_resource_name),
                }
                names.insert(name.to_owned());
            }
        };
        check_names(max);
        check_names(min);
        for defaults in [default, default_request] {
            match type_.text() {
                "Pod" => defaults.forbidden_if_set("may not be specified when `type` is 'Pod'"),
                _ => check_names(defaults),
            }
        }
        let has_storage = min.entry("storage").is_set() || max.entry("storage").is_set();
        let detail = "either minimum or maximum storage value is required, but neither was provided";
        limit.below("limits").required_if(type_.is("PersistentVolumeClaim") && !has_storage, detail);
        check_names(max_limit_request_ratio);
        names.iter().for_each(|name| validate_order(limit, name));
    }
}

fn is_type(name: &str) -> Vec<String> {
    let mut errors = is_qualified_name(name);
    if errors.is_empty()
        && !name.contains('/')
        && !matches!(name, "Pod" | "Container" | "PersistentVolumeClaim")
    {
        errors.push("must be a standard limit type or fully qualified".to_owned());
    }
    errors
}

/// Checks that min ≤ default request ≤ default ≤ max, and that the ratio is possible.
fn validate_order(limit: Field<v1::LimitRangeItem>, name: &str) {
    let [min, request, default, max, ratio] = [
        at!(limit.min),
        at!(limit.default_request),
        at!(limit.default),
        at!(limit.max),
        at!(limit.max_limit_request_ratio),
    ]
    .map(|amounts| amounts.entry(name));
    // The smaller and the larger amount with their names, and the one that the error shows.
    let pairs = [
        (min, "min", max, "max", min),
        (min, "min", request, "default request", request),
        (request, "default request", max, "max", request),
        (request, "default request", default, "default limit", request),
        (min, "min", default, "default", min.reported_at(&default)),
        (default, "default", max, "max", max.reported_at(&default)),
    ];
    for (low, low_name, high, high_name, shown) in pairs {
        if let (Some(low), Some(high)) = (low.amount(), high.amount()) {
            shown.invalid_if(
                low > high,
                &format!("{low_name} value {low} is greater than {high_name} value {high}"),
            );
        }
    }
    if let Some(given) = ratio.amount() {
        ratio.invalid_if(given < Quantity::new(1), &format!("ratio {given} is less than 1"));
        if let (Some(min), Some(max)) = (min.amount(), max.amount()) {
            let possible = max.milli() as f64 / min.milli() as f64;
            let detail = format!("ratio {given} is greater than max/min = {possible:.6}");
            ratio.invalid_if(given.milli() as f64 / 1000.0 > possible, &detail);
        }
    }
    if let (false, Some(default), Some(given)) =
        (resources::allows_overcommit(name), default.amount(), request.amount())
    {
        let detail = format!("default value {default} must equal to defaultRequest value {given} in {name}");
        request.invalid_if(default != given, &detail);
    }
}
