//! ServiceAccounts. Counterpart: `pkg/registry/core/serviceaccount`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::ServiceAccount;
use labkit_api::Object;
use serde_json::Value;

use crate::kind::{AGE, Kind, Strategy, Subresource};
use crate::table;

pub static KIND: Kind = Kind {
    short_names: &["sa"],
    columns: &[AGE],
    subresources: &[Subresource::Token],
    is_eager: true,
    returns_deleted_object: true,
    ..Kind::defaults_for::<ServiceAccount>(&ServiceAccounts)
};

struct ServiceAccounts;

impl Strategy for ServiceAccounts {
    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![table::age(object, now)]
    }
}
