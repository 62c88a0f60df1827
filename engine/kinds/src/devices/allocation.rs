//! Validation of a claim's status: allocated devices, the pods that use them, and reports of their drivers.

use std::collections::BTreeSet;

use labkit_api::StatusCause;
use labkit_api::protobuf::internal_json;
use serde_json::{Value, json};

use super::claim::{REQUESTS_MAX, RequestNames};
use super::{
    device, validate_configuration, validate_driver, validate_label, validate_list, validate_pool,
    validate_raw, validate_set,
};
use crate::json::{list, text};
use crate::validation::field::{self, FormattedValue};
use crate::validation::selectors::validate_node_selector;

const CONSUMERS_MAX: usize = 256;
const CONFIGURATIONS_MAX: usize = 64;
const CONDITIONS_MAX: usize = 8;
const DATA_BYTES_MAX: usize = 10 * 1024;
const SOURCES: &[&str] = &["FromClaim", "FromClass"];

/// The identity of a device as Go prints a `SharedDeviceID`.
fn identity(device: &Value) -> Value {
    let [driver, pool, name, share] =
        ["driver", "pool", "device", "shareID"].map(|field| text(device, field));
    json!({"Driver": driver, "Pool": pool, "Device": name, "ShareID": share})
}

/// Identities of the allocated devices.
fn allocated(status: &Value) -> BTreeSet<String> {
    let results = status.pointer("/allocation/devices").map_or(&[][..], |devices| list(devices, "results"));
    results.iter().map(|result| identity(result).to_string()).collect()
}

/// Removes the reports about devices that the new status no longer allocates.
pub(crate) fn drop_deallocated(status: &mut Value, old: &Value) {
    let kept = allocated(status);
    let lost: BTreeSet<String> = allocated(old).difference(&kept).cloned().collect();
    let Some(fields) = status.as_object_mut() else { return };
    if let Some(devices) = fields.get_mut("devices").and_then(Value::as_array_mut) {
        devices.retain(|device| !lost.contains(&identity(device).to_string()));
        if devices.is_empty() {
            fields.shift_remove("devices");
        }
    }
}

/// Validates a new status. `spec` is the spec of the same claim.
pub(crate) fn validate(
    status: &Value,
    old: &Value,
    spec: &Value,
    is_being_deleted: bool,
) -> Vec<StatusCause> {
    let consumers = list(status, "reservedFor");
    let at = "status.reservedFor";
    let uid = |consumer: &Value| text(consumer, "uid").to_owned();
    let mut errors = validate_set(consumers, CONSUMERS_MAX, at, uid, |consumer, path| {
        let missing =
            ["resource", "name", "uid"].into_iter().filter(|field| text(consumer, field).is_empty());
        missing.map(|field| field::required(format!("{path}.{field}"), "")).collect()
    });
    let devices = allocated(status);
    let key = |device: &Value| identity(device).to_string();
    errors.extend(validate_set(
        list(status, "devices"),
        usize::MAX,
        "status.devices",
        key,
        |device, path| validate_report(device, &devices, path),
    ));
    let allocation = status.get("allocation");
    if !consumers.is_empty() && allocation.is_none() {
        errors.push(field::forbidden(at, "may not be specified when `allocated` is not set"));
    } else if is_being_deleted && consumers.iter().any(|one| !list(old, "reservedFor").contains(one)) {
        let detail =
            "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set";
        errors.push(field::forbidden(at, detail));
    }
    match (allocation, old.get("allocation")) {
        (Some(new), Some(old)) if new != old => {
            let shown = FormattedValue::literal(internal_json("resource.v1.AllocationResult", new));
            errors.push(field::invalid("status.allocation", shown, "field is immutable"));
        }
        (Some(new), None) => errors.extend(validate_allocation(new, &RequestNames::of(spec))),
        _ => {}
    }
    errors
}

fn validate_allocation(allocation: &Value, names: &RequestNames<'_>) -> Vec<StatusCause> {
    let devices = allocation.get("devices").unwrap_or(&Value::Null);
    let at = |field: &str| format!("status.allocation.{field}");
    let mut errors =
        validate_list(list(devices, "results"), REQUESTS_MAX, &at("devices.results"), |result, path| {
            let mut errors = names.validate(text(result, "request"), &format!("{path}.request"));
            errors.extend(validate_device_reference(result, path));
            errors.extend(device::validate_binding(result, path));
            errors
        });
    let configurations = list(devices, "config");
    errors.extend(validate_list(configurations, CONFIGURATIONS_MAX, &at("devices.config"), |one, path| {
        let mut errors = match text(one, "source") {
            "" => vec![field::required(format!("{path}.source"), "")],
            source if !SOURCES.contains(&source) => {
                vec![field::not_supported(format!("{path}.source"), source, SOURCES)]
            }
            _ => Vec::new(),
        };
        errors.extend(names.validate_all(one, path));
        errors.extend(validate_configuration(one, path));
        errors
    }));
    if let Some(selector) = allocation.get("nodeSelector") {
        errors.extend(validate_node_selector(selector, &at("nodeSelector")));
    }
    errors
}

/// Validates the driver, the pool and the name of a device.
fn validate_device_reference(device: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = validate_driver(text(device, "driver"), &format!("{path}.driver"));
    errors.extend(validate_pool(text(device, "pool"), &format!("{path}.pool")));
    errors.extend(validate_label(text(device, "device"), &format!("{path}.device")));
    errors
}

/// Validates a driver's report about one device.
fn validate_report(device: &Value, allocated: &BTreeSet<String>, path: &str) -> Vec<StatusCause> {
    let mut errors = validate_device_reference(device, path);
    let identity = identity(device).to_string();
    if !allocated.contains(&identity) {
        let detail = "must be an allocated device in the claim";
        errors.push(field::invalid(path, FormattedValue::literal(identity), detail));
    }
    let conditions = list(device, "conditions").len();
    if conditions > CONDITIONS_MAX {
        errors.push(field::too_many(format!("{path}.conditions"), conditions, CONDITIONS_MAX as u64));
    }
    let data = device.get("data");
    errors.extend(data.and_then(|data| validate_raw(data, DATA_BYTES_MAX, &format!("{path}.data"))));
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::field::check;

    fn result(device: &str) -> Value {
        json!({"request": "gpu", "driver": "a.example", "pool": "node1", "device": device})
    }

    #[test]
    fn an_allocation_is_immutable() {
        let spec = json!({"devices": {"requests": [{"name": "gpu", "exactly": {}}]}});
        let status = json!({"allocation": {"devices": {"results": [result("gpu-0")]}}});
        check(validate(&status, &json!({}), &spec, false), &[]);
        let other = json!({"allocation": {"devices": {"results": [result("gpu-1")]}}});
        let errors = validate(&other, &status, &spec, false);
        assert!(errors[0].message.ends_with("field is immutable"), "{errors:?}");
        let user = json!({"resource": "pods", "name": "p", "uid": "u"});
        check(
            validate(&json!({"reservedFor": [user]}), &json!({}), &spec, false),
            &["status.reservedFor: Forbidden: may not be specified when `allocated` is not set"],
        );
        let report = json!({"driver": "a.example", "pool": "node1", "device": "gpu-9"});
        check(
            validate(&json!({"devices": [report]}), &json!({}), &spec, false),
            &[
                "status.devices[0]: Invalid value: {\"Driver\":\"a.example\",\"Pool\":\"node1\",\"Device\":\"gpu-9\",\
               \"ShareID\":\"\"}: must be an allocated device in the claim",
            ],
        );
    }

    #[test]
    fn reports_of_deallocated_devices_are_dropped() {
        let report = json!({"driver": "a.example", "pool": "node1", "device": "gpu-0"});
        let old = json!({"allocation": {"devices": {"results": [result("gpu-0")]}}, "devices": [report]});
        let mut status = json!({"devices": [report]});
        drop_deallocated(&mut status, &old);
        assert_eq!(status, json!({}));
    }
}
