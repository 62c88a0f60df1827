//! DeviceClasses. Counterpart: `pkg/registry/resource/deviceclass`.

use jiff::Timestamp;
use k8s_openapi::api::resource::v1::{self, DeviceClass};
use labkit_api::{Object, StatusCause};
use serde_json::Value;

use crate::devices::{configuration, selector};
use crate::kind::{AGE, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::resources::is_extended;

pub(crate) static KIND: Kind = Kind { columns: &[AGE], ..Kind::defaults_for::<DeviceClass>(&DeviceClasses) };

struct DeviceClasses;

impl Strategy for DeviceClasses {
    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |class: Field<DeviceClass>| {
            let spec = at!(class.spec);
            fields!(spec: v1::DeviceClassSpec { selectors, config, extended_resource_name });
            selector::validate_all(selectors);
            for config in config.at_most(32).items() {
                fields!(config: v1::DeviceClassConfiguration { opaque });
                configuration(opaque);
            }
            let name = extended_resource_name;
            name.invalid_if(
                name.is_set() && !is_extended(name.text()),
                "must be a valid extended resource name",
            );
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![table::age(object, now)]
    }
}
