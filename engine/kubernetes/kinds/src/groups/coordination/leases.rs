//! Leases of coordination.k8s.io, for node heartbeats and leader election. They are unrelated to etcd leases.
//! Counterpart: `pkg/registry/coordination/lease`.

use jiff::Timestamp;
use k8s_openapi::api::coordination::v1::{self, Lease};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_object};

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
    /// Removes the fields that need the feature gate CoordinatedLeaderElection.
    fn set_defaults(&self, object: &mut Object) {
        object.remove_at(&["spec", "strategy"]);
        object.remove_at(&["spec", "preferredHolder"]);
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |lease: Field<Lease>| {
            let spec = at!(lease.spec);
            fields!(spec: v1::LeaseSpec {
                lease_duration_seconds, lease_transitions;
                acquire_time, holder_identity, preferred_holder, renew_time, strategy
            });
            lease_duration_seconds.within(1.., "must be greater than 0");
            lease_transitions.nonnegative();
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(object.str_at(&["spec", "holderIdentity"]).unwrap_or_default()), table::age(object, now)]
    }
}
