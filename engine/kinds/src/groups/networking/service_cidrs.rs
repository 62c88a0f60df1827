//! ServiceCIDRs: the ranges that ClusterIPs are allocated from.
//! Counterpart: `pkg/registry/networking/servicecidr`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::ServiceCIDR;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::list;
use crate::kind::{AGE, Column, Kind, Strategy, Subresource};
use crate::table;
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
        let path = "spec.cidrs";
        let all = cidrs(object);
        match all.as_slice() {
            [] => return vec![field::required(path, "at least one CIDR required")],
            [_] | [_, _] => {}
            more => return vec![field::invalid(path, shown(more), "may only hold up to 2 values")],
        }
        let complaint = |(index, cidr): (usize, &&str)| {
            Some(field::invalid(format!("{path}[{index}]"), *cidr, &validate_cidr(cidr)?))
        };
        let mut errors: Vec<StatusCause> = all.iter().enumerate().filter_map(complaint).collect();
        if let [first, second] = all.as_slice()
            && errors.is_empty()
            && first.contains(':') == second.contains(':')
        {
            let detail =
                "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
            errors.push(field::invalid(path, shown(&all), detail));
        }
        errors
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
