//! CSIStorageCapacities. Counterpart: `pkg/registry/storage/csistoragecapacity`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::CSIStorageCapacity;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::list;
use crate::kind::{Column, Kind, Strategy};
use crate::pod_spec::warnings::{deprecated_label, warnings_about_labels};
use crate::validation::field;

pub(crate) static KIND: Kind = Kind {
    columns: &[
        Column::text("StorageClassName", "The storage class that the capacity is for."),
        Column::text("Capacity", "The amount of free storage."),
    ],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<CSIStorageCapacity>(&CsiStorageCapacities)
};

struct CsiStorageCapacities;

impl Strategy for CsiStorageCapacities {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        match object.str_at(&["storageClassName"]).unwrap_or_default() {
            "" => vec![field::required("storageClassName", "")],
            _ => Vec::new(),
        }
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let value = |object: &Object, name: &str| object.rest.get(name).unwrap_or(&Value::Null).clone();
        let fields = ["nodeTopology", "storageClassName"];
        fields
            .iter()
            .filter_map(|name| field::validate_immutable_field(name, &value(object, name), &value(old, name)))
            .collect()
    }

    fn cells(&self, object: &Object, _now: Timestamp) -> Vec<Value> {
        let text = |name: &str| json!(object.str_at(&[name]).unwrap_or_default());
        vec![text("storageClassName"), text("capacity")]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

fn warnings(capacity: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    let topology = capacity.rest.get("nodeTopology").unwrap_or(&Value::Null);
    warnings_about_labels(list(topology, "matchExpressions"), "nodeTopology.matchExpressions", &mut warnings);
    for label in topology["matchLabels"].as_object().into_iter().flatten().map(|(label, _)| label) {
        let why = deprecated_label(label);
        warnings.extend(why.map(|why| format!("nodeTopology.matchLabels[{label}]: {why}")));
    }
    warnings
}
