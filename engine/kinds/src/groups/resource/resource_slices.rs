//! ResourceSlices: the devices that a driver offers. Counterpart: `pkg/registry/resource/resourceslice`.

use jiff::Timestamp;
use k8s_openapi::api::resource::v1::ResourceSlice;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::devices::{device, name_of, validate_driver, validate_pool, validate_set};
use crate::json::{items_mut, list, spec_of, text};
use crate::kind::{self, AGE, Column, Kind, Strategy, update_generation};
use crate::table;
use crate::validation::field;
use crate::validation::selectors::as_json;

pub static KIND: Kind = Kind {
    columns: &[
        Column::text("Node", "Name of the node that has the devices."),
        Column::text("Driver", "Name of the driver that offers the devices."),
        Column::text("Pool", "Name of the pool that the devices belong to."),
        AGE,
    ],
    selectable_fields: &["spec.nodeName", "spec.driver"],
    ..Kind::defaults_for::<ResourceSlice>(&ResourceSlices)
};

const DEVICES_MAX: usize = 128;
/// Maximum number of devices in a slice with taints or counters.
const ADVANCED_DEVICES_MAX: usize = 64;
const COUNTER_SETS_MAX: usize = 8;

struct ResourceSlices;

fn drop_disabled_fields(object: &mut Object) {
    let spec = object.rest.get_mut("spec").and_then(|spec| spec.get_mut("devices"));
    items_mut(spec).for_each(device::drop_disabled_fields);
}

impl Strategy for ResourceSlices {
    fn set_defaults(&self, object: &mut Object) {
        kind::set_missing_fields(object, &["spec", "pool"], json!({"generation": 0}));
    }

    fn prepare_for_create(&self, object: &mut Object) {
        drop_disabled_fields(object);
        object.metadata.generation = 1;
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        drop_disabled_fields(object);
        update_generation(object, old);
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let mut errors = validate_driver(text(spec, "driver"), "spec.driver");
        errors.extend(validate_resource_pool(spec.get("pool").unwrap_or(&Value::Null)));
        errors.extend(validate_nodes(spec));
        let (devices, counters) = (list(spec, "devices"), list(spec, "sharedCounters"));
        if !devices.is_empty() && !counters.is_empty() {
            let detail = "only one of `sharedCounters` or `devices` is allowed";
            errors.push(field::invalid("spec", "", detail));
        }
        let is_advanced =
            |device: &Value| ["taints", "consumesCounters"].iter().any(|name| !list(device, name).is_empty());
        let most = if devices.iter().any(is_advanced) { ADVANCED_DEVICES_MAX } else { DEVICES_MAX };
        let selects_nodes = spec.get("perDeviceNodeSelection") == Some(&json!(true));
        errors.extend(validate_set(devices, most, "spec.devices", name_of, |device, path| {
            device::validate(device, selects_nodes, path)
        }));
        let at = "spec.sharedCounters";
        errors.extend(validate_set(counters, COUNTER_SETS_MAX, at, name_of, |counters, path| {
            device::validate_counters(counters, "name", path)
        }));
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let paths: [&[&str]; 3] = [&["spec", "pool", "name"], &["spec", "driver"], &["spec", "nodeName"]];
        let changed = paths.into_iter().filter_map(|path| {
            let value = |object: &Object| object.at(path).cloned().unwrap_or_default();
            field::validate_immutable_field(&path.join("."), &value(object), &value(old))
        });
        changed.collect()
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        let driver = object.str_at(&["spec", "driver"]).unwrap_or_default();
        let warning = format!(
            "spec.driver: driver names should be lowercase; {} contains uppercase characters",
            field::quoted(driver)
        );
        driver.chars().any(char::is_uppercase).then_some(warning).into_iter().collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let cell = |path: &[&str]| json!(object.str_at(path).unwrap_or_default());
        vec![
            cell(&["spec", "nodeName"]),
            cell(&["spec", "driver"]),
            cell(&["spec", "pool", "name"]),
            table::age(object, now),
        ]
    }
}

fn validate_resource_pool(pool: &Value) -> Vec<StatusCause> {
    let mut errors = validate_pool(text(pool, "name"), "spec.pool.name");
    let number = |field: &str| pool.get(field).and_then(Value::as_i64).unwrap_or_default();
    let (slices, generation) = (number("resourceSliceCount"), number("generation"));
    if slices <= 0 {
        errors.push(field::invalid("spec.pool.resourceSliceCount", slices, "must be greater than zero"));
    }
    if generation < 0 {
        let detail = "must be greater than or equal to zero";
        errors.push(field::invalid("spec.pool.generation", generation, detail));
    }
    errors
}

fn validate_nodes(spec: &Value) -> Vec<StatusCause> {
    let given: Vec<&str> = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"]
        .into_iter()
        .filter(|name| spec.get(*name).is_some())
        .collect();
    let empty = "must be either unset or set to a non-empty string";
    let (chosen, mut errors) = device::validate_choice(spec, &given, empty, "spec");
    let terms = spec.pointer("/nodeSelector/nodeSelectorTerms");
    if let Some(terms) = terms.filter(|terms| terms.as_array().is_some_and(|terms| terms.len() > 1)) {
        let detail = "must have exactly one node selector term";
        errors.push(field::invalid("spec.nodeSelector.nodeSelectorTerms", as_json(terms), detail));
    }
    let rule = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";
    match chosen.len() {
        0 => errors.push(field::required("spec", rule)),
        1 => {}
        _ => {
            let detail = format!("{rule}, but multiple fields are set");
            errors.push(field::invalid("spec", &format!("{{{}}}", chosen.join(", ")), &detail));
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_driver_in_upper_case_causes_a_warning() {
        let slice = |driver: &str| Object::from_value(json!({"spec": {"driver": driver}})).unwrap();
        assert_eq!(ResourceSlices.warnings(&slice("gpu.example.com")), [""; 0]);
        let warning = "spec.driver: driver names should be lowercase; \"GPU.example.com\" contains uppercase characters";
        assert_eq!(ResourceSlices.warnings(&slice("GPU.example.com")), [warning]);
    }
}
