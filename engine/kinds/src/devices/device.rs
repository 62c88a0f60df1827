//! Validation of the devices in a ResourceSlice.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use labkit_api::StatusCause;
use labkit_api::validation::{is_dns1123_subdomain, is_qualified_name};
use regex::Regex;
use serde_json::Value;

use super::{capacity, taints, validate_label, validate_list, validate_qualified_name, validate_set};
use crate::json::{list, text};
use crate::validation::field::{self, FormattedValue, invalid_all};
use crate::validation::selectors::validate_node_selector;

const ATTRIBUTES_AND_CAPACITIES_MAX: usize = 32;
const ATTRIBUTE_BYTES_MAX: usize = 64;
const TAINTS_MAX: usize = 16;
const COUNTER_SETS_MAX: usize = 2;
const COUNTERS_MAX: usize = 32;
const BINDING_CONDITIONS_MAX: usize = 4;

/// A version as defined by <https://semver.org>, 2.0.0.
static VERSION: LazyLock<Regex> = LazyLock::new(|| {
    let number = r"(0|[1-9]\d*)";
    let word = r"(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)";
    let build = "[0-9a-zA-Z-]+";
    let pattern = format!(r"^{number}\.{number}\.{number}(-{word}(\.{word})*)?(\+{build}(\.{build})*)?$");
    Regex::new(&pattern).expect("the pattern is fixed")
});

/// Returns the entries of a map, sorted by name. Upstream validates them in a random order.
fn entries<'a>(of: &'a Value, field: &str) -> BTreeMap<&'a String, &'a Value> {
    of.get(field).and_then(Value::as_object).into_iter().flatten().collect()
}

/// Removes fields whose feature gates are off by default: DRANodeAllocatableResources, DRAListTypeAttributes.
pub(crate) fn drop_disabled_fields(device: &mut Value) {
    let Some(fields) = device.as_object_mut() else { return };
    fields.shift_remove("nodeAllocatableResourceMappings");
    let attributes = fields.get_mut("attributes").and_then(Value::as_object_mut).into_iter().flatten();
    for attribute in attributes.filter_map(|(_, attribute)| attribute.as_object_mut()) {
        for name in ["bools", "ints", "strings", "versions"] {
            attribute.shift_remove(name);
        }
    }
}

/// Validates one device. `selects_nodes` is the slice's `perDeviceNodeSelection`.
pub(crate) fn validate(device: &Value, selects_nodes: bool, path: &str) -> Vec<StatusCause> {
    let at = |field: &str| format!("{path}.{field}");
    let (attributes, capacities) = (entries(device, "attributes"), entries(device, "capacity"));
    let mut errors = validate_label(text(device, "name"), &at("name"));
    let count = attributes.len() + capacities.len();
    if count > ATTRIBUTES_AND_CAPACITIES_MAX {
        let detail = format!(
            "the total number of attributes and capacities must not exceed {ATTRIBUTES_AND_CAPACITIES_MAX}"
        );
        errors.push(field::invalid(path, FormattedValue::literal(count.to_string()), &detail));
    }
    for (name, attribute) in attributes {
        errors.extend(validate_qualified_name(name, &at("attributes")));
        errors.extend(validate_attribute(attribute, &format!("{path}.attributes[{name}]")));
    }
    let is_shared = device.get("allowMultipleAllocations") == Some(&Value::Bool(true));
    for (name, capacity) in capacities {
        errors.extend(validate_qualified_name(name, &at("capacity")));
        errors.extend(capacity::validate(capacity, is_shared, &format!("{path}.capacity[{name}]")));
    }
    errors.extend(validate_list(list(device, "taints"), TAINTS_MAX, &at("taints"), taints::validate_taint));
    let counters = list(device, "consumesCounters");
    let set = |counters: &Value| text(counters, "counterSet").to_owned();
    errors.extend(validate_set(
        counters,
        COUNTER_SETS_MAX,
        &at("consumesCounters"),
        set,
        |counters, path| validate_counters(counters, "counterSet", path),
    ));
    errors.extend(validate_nodes(device, selects_nodes, path));
    errors.extend(validate_binding(device, path));
    errors
}

/// Validates a set of counters. `name` is the field that contains the name of the set.
pub(crate) fn validate_counters(counters: &Value, name: &str, path: &str) -> Vec<StatusCause> {
    let at = format!("{path}.{name}");
    let mut errors = match text(counters, name) {
        "" => vec![field::required(at, "")],
        set => validate_label(set, &at),
    };
    let (counters, at) = (entries(counters, "counters"), format!("{path}.counters"));
    match counters.len() {
        0 => errors.push(field::required(at, "")),
        count if count > COUNTERS_MAX => errors.push(field::too_many(at, count, COUNTERS_MAX as u64)),
        _ => errors.extend(counters.keys().flat_map(|counter| validate_label(counter, &at))),
    }
    errors
}

fn validate_attribute(attribute: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let too_long = |name: &str| {
        let is_long = text(attribute, name).len() > ATTRIBUTE_BYTES_MAX;
        is_long.then(|| field::too_long(format!("{path}.{name}"), ATTRIBUTE_BYTES_MAX))
    };
    errors.extend(too_long("string"));
    if let Some(version) = attribute.get("version").and_then(Value::as_str) {
        if !VERSION.is_match(version) {
            let detail = "must be a string compatible with semver.org spec 2.0.0";
            errors.push(field::invalid(format!("{path}.version"), version, detail));
        }
        errors.extend(too_long("version"));
    }
    match attribute.as_object().map_or(0, serde_json::Map::len) {
        0 => errors.push(field::invalid(path, "", "exactly one value must be specified")),
        1 => {}
        _ => {
            let shown = labkit_api::protobuf::internal_json("resource.v1.DeviceAttribute", attribute);
            errors.push(field::invalid(
                path,
                FormattedValue::literal(shown),
                "exactly one value must be specified",
            ));
        }
    }
    errors
}

fn validate_nodes(device: &Value, selects_nodes: bool, path: &str) -> Vec<StatusCause> {
    let given: Vec<&str> = ["nodeName", "nodeSelector", "allNodes"]
        .into_iter()
        .filter(|name| device.get(*name).is_some())
        .collect();
    if !selects_nodes {
        let detail = "`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to \
                      true in the ResourceSlice spec";
        let refusal = || field::invalid(path, FormattedValue::literal("null"), detail);
        return (!given.is_empty()).then(refusal).into_iter().collect();
    }
    let (chosen, mut errors) = validate_choice(device, &given, "must not be empty", path);
    let detail = "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is \
                  set to true in the ResourceSlice spec";
    match chosen.len() {
        0 => errors.push(field::required(path, detail)),
        1 => {}
        _ => errors.push(field::invalid(path, &format!("{{{}}}", chosen.join(", ")), detail)),
    }
    errors
}

/// Validates the given node selection fields of a device or a slice. Returns the names of the fields that are set, in
/// backquotes, and the errors. `empty` is the error detail for an empty `nodeName`.
pub(crate) fn validate_choice(
    of: &Value,
    given: &[&str],
    empty: &str,
    path: &str,
) -> (Vec<String>, Vec<StatusCause>) {
    let (mut chosen, mut errors) = (Vec::new(), Vec::new());
    for name in given {
        let at = format!("{path}.{name}");
        match &of[*name] {
            Value::String(node) if node.is_empty() => {
                errors.push(field::invalid(at, "", empty));
                continue;
            }
            Value::String(node) => errors.extend(invalid_all(&at, node, is_dns1123_subdomain(node))),
            Value::Bool(false) => {
                errors.push(field::invalid(at, false, "must be either unset or set to true"));
                continue;
            }
            Value::Object(_) => errors.extend(validate_node_selector(&of[*name], &at)),
            _ => {}
        }
        chosen.push(format!("`{name}`"));
    }
    (chosen, errors)
}

/// Validates `bindingConditions` and `bindingFailureConditions`.
pub(crate) fn validate_binding(device: &Value, path: &str) -> Vec<StatusCause> {
    const FIELDS: [&str; 2] = ["bindingConditions", "bindingFailureConditions"];
    let [conditions, failures] = FIELDS.map(|field| list(device, field));
    let [at_conditions, at_failures] = FIELDS.map(|field| format!("{path}.{field}"));
    let judge = |condition: &Value, path: &str| {
        let condition = condition.as_str().unwrap_or_default();
        invalid_all(path, condition, is_qualified_name(condition))
    };
    let mut errors = validate_list(conditions, BINDING_CONDITIONS_MAX, &at_conditions, judge);
    errors.extend(validate_list(failures, BINDING_CONDITIONS_MAX, &at_failures, judge));
    // Upstream reports duplicates in either list under `bindingConditions`.
    for list in [conditions, failures] {
        for (index, condition) in list.iter().enumerate().filter(|(index, one)| list[..*index].contains(one))
        {
            errors.push(field::duplicate(format!("{at_conditions}[{index}]"), condition));
        }
    }
    for (index, condition) in failures.iter().enumerate().filter(|(_, one)| conditions.contains(one)) {
        let detail = "bindingFailureConditions must not overlap with bindingConditions";
        errors.push(field::invalid(format!("{at_failures}[{index}]"), condition, detail));
    }
    match (conditions.is_empty(), failures.is_empty()) {
        (true, false) => {
            let detail = "bindingConditions are required to use bindingFailureConditions";
            errors.push(field::invalid(at_conditions, FormattedValue::literal("null"), detail));
        }
        (false, true) => {
            let detail = "bindingFailureConditions are required to use bindingConditions";
            errors.push(field::invalid(at_failures, FormattedValue::literal("null"), detail));
        }
        _ => {}
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::field::check;
    use serde_json::json;

    #[test]
    fn devices_are_validated() {
        let attributes = json!({"model": {"string": "a100"}, "a.example/driver": {"version": "1.2.3-rc.1"}});
        let gpu =
            json!({"name": "gpu-0", "attributes": attributes, "capacity": {"memory": {"value": "40Gi"}}});
        check(validate(&gpu, false, "d"), &[]);
        let wrong = json!({
            "name": "GPU", "attributes": {"driver": {"version": "1.2"}, "none": {}}, "nodeName": "n",
            "taints": [{"key": "broken", "effect": "Never"}],
        });
        let errors = validate(&wrong, false, "d");
        assert!(
            errors[0].message.starts_with("Invalid value: \"GPU\": a lowercase RFC 1123 label"),
            "{errors:?}"
        );
        check(
            errors[1..].to_vec(),
            &[
                "d.attributes[driver].version: Invalid value: \"1.2\": must be a string compatible with semver.org spec \
                 2.0.0",
                "d.attributes[none]: Invalid value: \"\": exactly one value must be specified",
                "d.taints[0].effect: Unsupported value: \"Never\": supported values: \"NoExecute\", \"NoSchedule\", \
                 \"None\"",
                "d: Invalid value: null: `nodeName`, `nodeSelector` and `allNodes` can only be set if \
                 `perDeviceNodeSelection` is set to true in the ResourceSlice spec",
            ],
        );
    }
}
