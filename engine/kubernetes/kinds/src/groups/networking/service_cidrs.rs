//! ServiceCIDRs: the ranges that ClusterIPs are allocated from.
//! Counterpart: `pkg/registry/networking/servicecidr`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::{self, ServiceCIDR};
use labkit_api::json::list;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::field::{self, FormattedValue};
use crate::validation::ip::validate_cidr;

pub static KIND: Kind = Kind {
    columns: &[Column::text("CIDRs", "The ranges in CIDR notation, at most one of each IP family."), AGE],
    subresources: &[Subresource::Status],
    is_eager: true,
    ..Kind::defaults_for::<ServiceCIDR>(&ServiceCidrs)
};

const IMMUTABLE: &str = "field is immutable";

struct ServiceCidrs;

impl Strategy for ServiceCidrs {
    fn new_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    /// Existing ranges are immutable, but a range of the other IP family can be added.
    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let (new, before) = (cidrs(object), cidrs(old));
        let changed = |(index, (new, before)): (usize, (&&str, &&str))| {
            (new != before).then(|| field::invalid(format!("spec.cidrs[{index}]"), *new, IMMUTABLE))
        };
        let mut errors: Vec<StatusCause> = new.iter().zip(&before).enumerate().filter_map(changed).collect();
        match (before.len(), new.len()) {
            (1, 2) => errors.extend(self.validate(object)),
            (old, new) if old == new => {}
            _ => errors = vec![field::invalid("spec.cidrs", shown(&new), IMMUTABLE)],
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(cidrs(object).join(",")), table::age(object, now)]
    }
}

fn cidrs(object: &Object) -> Vec<&str> {
    object
        .rest
        .get("spec")
        .map_or(&[][..], |spec| list(spec, "cidrs"))
        .iter()
        .filter_map(Value::as_str)
        .collect()
}

fn shown(cidrs: &[&str]) -> FormattedValue {
    FormattedValue::literal(json!(cidrs).to_string())
}

fn validate(range: Field<ServiceCIDR>) {
    let spec = at!(range.spec);
    fields!(spec: v1::ServiceCIDRSpec { cidrs });
    if cidrs.require_with("at least one CIDR required").len() > 2 {
        return cidrs.invalid("may only hold up to 2 values");
    }
    cidrs.each(|cidr| _ = cidr.check(|cidr| validate_cidr(cidr).into_iter().collect()));
    if let ([first, second], 0) = (&cidrs.texts()[..], cidrs.error_count()) {
        let detail =
            "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
        cidrs.invalid_if(first.contains(':') == second.contains(':'), detail);
    }
}
