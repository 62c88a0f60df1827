//! VolumeAttributesClasses. Counterpart: `pkg/registry/storage/volumeattributesclass`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::VolumeAttributesClass;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use super::storage_classes::validate_driver;
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, fields, validate_object};
use crate::validation::field;

pub(crate) static KIND: Kind = Kind {
    short_names: &["vac"],
    columns: &[Column::text("DriverName", "Name of the CSI driver."), AGE],
    ..Kind::defaults_for::<VolumeAttributesClass>(&VolumeAttributesClasses)
};

struct VolumeAttributesClasses;

impl Strategy for VolumeAttributesClasses {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |class: Field<VolumeAttributesClass>| {
            fields!(class: VolumeAttributesClass { driver_name, parameters; metadata });
            validate_driver(driver_name, parameters);
            parameters.require_with("must contain at least one key/value pair");
        })
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let is_changed = |name: &&str| object.rest.get(*name) != old.rest.get(*name);
        let changed = ["driverName", "parameters"].into_iter().filter(is_changed);
        changed.map(|name| field::forbidden(name, &format!("updates to {name} are forbidden."))).collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(object.str_at(&["driverName"]).unwrap_or_default()), table::age(object, now)]
    }
}
