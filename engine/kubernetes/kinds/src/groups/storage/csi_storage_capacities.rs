//! CSIStorageCapacities. Counterpart: `pkg/registry/storage/csistoragecapacity`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::CSIStorageCapacity;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{Column, Kind, Strategy};
use crate::pod_spec::warnings::{deprecated_label, of_label_key};
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object, warnings_of};
use crate::validation::selectors::label_selector;
use labkit_api::validation::is_dns1123_subdomain;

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
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<CSIStorageCapacity>(object, old, |new, old| {
            at!(new.node_topology).immutable(at!(old.node_topology));
            at!(new.storage_class_name).immutable(at!(old.storage_class_name));
        })
    }

    fn cells(&self, object: &Object, _now: Timestamp) -> Vec<Value> {
        let text = |name: &str| json!(object.str_at(&[name]).unwrap_or_default());
        vec![text("storageClassName"), text("capacity")]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings_of::<CSIStorageCapacity>(object, |capacity| {
            let topology = at!(capacity.node_topology);
            at!(topology.match_expressions).each(|requirement| of_label_key(at!(requirement.key)));
            for (label, entry) in at!(topology.match_labels).entries() {
                deprecated_label(label).inspect(|warning| entry.warn(warning));
            }
        })
    }
}

fn validate(storage: Field<CSIStorageCapacity>) {
    fields!(storage: CSIStorageCapacity {
        node_topology, storage_class_name, capacity;
        maximum_volume_size, metadata
    });
    label_selector(node_topology);
    storage_class_name.or_zero().check(is_dns1123_subdomain);
    capacity.at_least_zero();
}
