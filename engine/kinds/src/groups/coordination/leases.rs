//! Leases of coordination.k8s.io, for node heartbeats and leader election. They are unrelated to etcd leases.
//! Counterpart: `pkg/registry/coordination/lease`.

use jiff::Timestamp;
use k8s_openapi::api::coordination::v1::Lease;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::field;

pub static KIND: Kind = Kind {
    columns: &[
        Column::text("Holder", "holderIdentity contains the identity of the holder of a current lease."),
        AGE,
    ],
    is_eager: true,
    allows_unconditional_update: false,
    allows_create_on_update: true,
    ..Kind::defaults_for::<Lease>(&Leases)
};

struct Leases;

impl Strategy for Leases {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let mut errors = Vec::new();
        let duration = object.i64_at(&["spec", "leaseDurationSeconds"]);
        if let Some(seconds) = duration.filter(|seconds| *seconds <= 0) {
            errors.push(field::invalid("spec.leaseDurationSeconds", seconds, "must be greater than 0"));
        }
        errors.extend(field::validate_nonnegative_field(
            "spec.leaseTransitions",
            object.i64_at(&["spec", "leaseTransitions"]),
        ));
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(object.str_at(&["spec", "holderIdentity"]).unwrap_or_default()), table::age(object, now)]
    }
}
