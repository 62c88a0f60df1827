//! VolumeAttributesClasses. Counterpart: `pkg/registry/storage/volumeattributesclass`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::VolumeAttributesClass;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::string_map;
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::field;

pub(crate) static KIND: Kind = Kind {
    short_names: &["vac"],
    columns: &[Column::text("DriverName", "Name of the CSI driver."), AGE],
    ..Kind::defaults_for::<VolumeAttributesClass>(&VolumeAttributesClasses)
};

const PARAMETERS_MAX: usize = 512;
const PARAMETERS_BYTES_MAX: usize = 256 * 1024;

struct VolumeAttributesClasses;

impl Strategy for VolumeAttributesClasses {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let mut errors = Vec::new();
        let driver = object.str_at(&["driverName"]).unwrap_or_default();
        if driver.is_empty() {
            errors.push(field::required("driverName", ""));
        } else {
            let complaints = labkit_api::validation::is_qualified_name(&driver.to_lowercase());
            errors.extend(field::invalid_all("driverName", &driver.to_lowercase(), complaints));
        }
        let parameters = string_map(object.at(&["parameters"]));
        let bytes: usize = parameters.iter().map(|(key, value)| key.len() + value.len()).sum();
        if parameters.len() > PARAMETERS_MAX {
            errors.push(field::too_long("parameters", PARAMETERS_MAX));
            return errors;
        }
        if parameters.contains_key("") {
            errors.push(field::invalid("parameters", "", "field can not be empty."));
        }
        if bytes > PARAMETERS_BYTES_MAX {
            errors.push(field::too_long("parameters", PARAMETERS_BYTES_MAX));
        }
        if parameters.is_empty() {
            errors.push(field::required("parameters", "must contain at least one key/value pair"));
        }
        errors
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
