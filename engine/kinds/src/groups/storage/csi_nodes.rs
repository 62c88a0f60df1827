//! CSINodes. Counterpart: `pkg/registry/storage/csinode`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::CSINode;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{list, spec_of, text};
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::field;

pub static KIND: Kind = Kind {
    columns: &[
        Column::number("Drivers", "Drivers indicates the number of CSI drivers registered on the node"),
        AGE,
    ],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<CSINode>(&CsiNodes)
};

struct CsiNodes;

impl Strategy for CsiNodes {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let mut errors = Vec::new();
        for (index, driver) in list(spec, "drivers").iter().enumerate() {
            for field in ["name", "nodeID"] {
                if text(driver, field).is_empty() {
                    errors.push(field::required(format!("spec.drivers[{index}].{field}"), ""));
                }
            }
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let drivers = list(spec_of(object), "drivers");
        vec![json!(drivers.len()), table::age(object, now)]
    }
}
