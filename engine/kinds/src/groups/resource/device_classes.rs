//! DeviceClasses. Counterpart: `pkg/registry/resource/deviceclass`.

use jiff::Timestamp;
use k8s_openapi::api::resource::v1::DeviceClass;
use labkit_api::validation::is_qualified_name;
use labkit_api::{Object, StatusCause};
use serde_json::Value;

use crate::devices::{selector, validate_configuration, validate_list};
use crate::json::{list, spec_of};
use crate::kind::{AGE, Kind, Strategy};
use crate::table;
use crate::validation::field;

pub(crate) static KIND: Kind = Kind { columns: &[AGE], ..Kind::defaults_for::<DeviceClass>(&DeviceClasses) };

const CONFIGURATIONS_MAX: usize = 32;

struct DeviceClasses;

impl Strategy for DeviceClasses {
    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let mut errors = selector::validate_all(list(spec, "selectors"), "spec.selectors");
        let configurations = list(spec, "config");
        errors.extend(validate_list(
            configurations,
            CONFIGURATIONS_MAX,
            "spec.config",
            validate_configuration,
        ));
        let resource = object.str_at(&["spec", "extendedResourceName"]);
        errors.extend(resource.filter(|name| !is_extended_resource(name)).map(|name| {
            field::invalid("spec.extendedResourceName", name, "must be a valid extended resource name")
        }));
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![table::age(object, now)]
    }
}

/// Whether the name has a domain other than Kubernetes' own, as in `example.com/gpu`.
fn is_extended_resource(name: &str) -> bool {
    let is_native = !name.contains('/') || name.contains("kubernetes.io/");
    !is_native && !name.starts_with("requests.") && is_qualified_name(&format!("requests.{name}")).is_empty()
}
