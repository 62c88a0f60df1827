//! Validation that the kinds of `resource.k8s.io` share. No component allocates devices.
//! Counterpart: `pkg/apis/resource/validation`.

pub(crate) mod allocation;
mod capacity;
pub(crate) mod claim;
pub(crate) mod device;
pub(crate) mod selector;
mod taints;

use std::collections::BTreeSet;

use labkit_api::StatusCause;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};
use serde_json::Value;

use crate::json::text;
use crate::validation::field::{self, invalid_all};

const DRIVER_BYTES_MAX: usize = 63;
const POOL_BYTES_MAX: usize = 253;
const IDENTIFIER_BYTES_MAX: usize = 32;

/// Validates the name of a driver: a DNS subdomain in upper or lower case.
pub(crate) fn validate_driver(name: &str, path: &str) -> Vec<StatusCause> {
    if name.is_empty() {
        return vec![field::required(path, "")];
    }
    let too_long = (name.len() > DRIVER_BYTES_MAX).then(|| field::too_long(path, DRIVER_BYTES_MAX));
    too_long.into_iter().chain(invalid_all(path, name, is_dns1123_subdomain(&name.to_lowercase()))).collect()
}

/// Validates the name of a pool: DNS subdomains separated by slashes.
pub(crate) fn validate_pool(name: &str, path: &str) -> Vec<StatusCause> {
    if name.is_empty() {
        return vec![field::required(path, "")];
    }
    let too_long = (name.len() > POOL_BYTES_MAX).then(|| field::too_long(path, POOL_BYTES_MAX));
    let parts = name.split('/').flat_map(|part| invalid_all(path, part, is_dns1123_subdomain(part)));
    too_long.into_iter().chain(parts).collect()
}

/// Validates the name of a device, a request or a counter.
pub(crate) fn validate_label(name: &str, path: &str) -> Vec<StatusCause> {
    invalid_all(path, name, is_dns1123_label(name))
}

/// Validates the name of an attribute or a capacity: `model` or `gpu.example.com/model`.
pub(crate) fn validate_qualified_name(name: &str, path: &str) -> Vec<StatusCause> {
    match name.split('/').collect::<Vec<_>>().as_slice() {
        [identifier] => validate_identifier(identifier, path),
        [domain, identifier] => {
            let mut errors = match *domain {
                "" => vec![field::invalid(path, "", "the domain must not be empty")],
                domain => validate_driver(domain, path),
            };
            match *identifier {
                "" => errors.push(field::invalid(path, "", "the name must not be empty")),
                identifier => errors.extend(validate_identifier(identifier, path)),
            }
            errors
        }
        // Upstream accepts names with more slashes.
        _ => Vec::new(),
    }
}

/// Validates the name of an attribute in a constraint, which must have a domain.
pub(crate) fn validate_fully_qualified_name(name: &str, path: &str) -> Vec<StatusCause> {
    let mut errors = validate_qualified_name(name, path);
    if !name.contains('/') {
        let detail = "a fully qualified name must be a domain and a name separated by a slash";
        errors.push(field::invalid(path, name, detail));
    }
    errors
}

fn validate_identifier(name: &str, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    if name.len() > IDENTIFIER_BYTES_MAX {
        errors.push(field::too_long(path, IDENTIFIER_BYTES_MAX));
    }
    let is_valid = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && name.bytes().next().is_some_and(|first| !first.is_ascii_digit());
    if !is_valid {
        let detail = "a valid C identifier must start with alphabetic character or '_', followed by a string of \
                      alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for \
                      validation is '[A-Za-z_][A-Za-z0-9_]*')";
        errors.push(field::invalid(path, name, detail));
    }
    errors
}

/// Validates each item of a list. The items of a list that is too long are not validated.
pub(crate) fn validate_list(
    items: &[Value],
    items_max: usize,
    path: &str,
    validate_item: impl Fn(&Value, &str) -> Vec<StatusCause>,
) -> Vec<StatusCause> {
    if items.len() > items_max {
        return vec![field::too_many(path, items.len(), items_max as u64)];
    }
    items
        .iter()
        .enumerate()
        .flat_map(|(index, item)| validate_item(item, &format!("{path}[{index}]")))
        .collect()
}

/// Like [`validate_list`], and refuses items with equal keys.
pub(crate) fn validate_set(
    items: &[Value],
    items_max: usize,
    path: &str,
    key: impl Fn(&Value) -> String,
    validate_item: impl Fn(&Value, &str) -> Vec<StatusCause>,
) -> Vec<StatusCause> {
    let mut errors = validate_list(items, items_max, path, validate_item);
    if items.len() > items_max {
        return errors;
    }
    let mut keys = BTreeSet::new();
    for (index, item) in items.iter().enumerate() {
        let key = key(item);
        if keys.contains(&key) {
            errors.push(field::duplicate(format!("{path}[{index}]"), &key));
        }
        keys.insert(key);
    }
    errors
}

/// Key function for objects with names.
pub(crate) fn name_of(item: &Value) -> String {
    text(item, "name").to_owned()
}

/// Key function for strings.
pub(crate) fn string_of(item: &Value) -> String {
    item.as_str().unwrap_or_default().to_owned()
}

/// Validates a device configuration, which has parameters for a driver.
pub(crate) fn validate_configuration(configuration: &Value, path: &str) -> Vec<StatusCause> {
    const PARAMETERS_BYTES_MAX: usize = 10 * 1024;
    let Some(opaque) = configuration.get("opaque") else {
        return vec![field::required(format!("{path}.opaque"), "")];
    };
    let mut errors = validate_driver(text(opaque, "driver"), &format!("{path}.opaque.driver"));
    let parameters = opaque.get("parameters").unwrap_or(&Value::Null);
    errors.extend(validate_raw(parameters, PARAMETERS_BYTES_MAX, &format!("{path}.opaque.parameters")));
    errors
}

/// Validates a JSON object whose content only the driver knows.
pub(crate) fn validate_raw(value: &Value, bytes_max: usize, path: &str) -> Option<StatusCause> {
    match value {
        Value::Null => Some(field::required(path, "")),
        value if value.to_string().len() > bytes_max => Some(field::too_long(path, bytes_max)),
        Value::Object(_) => None,
        _ => Some(field::invalid(path, "<value omitted>", "must be a valid JSON object")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::field::check;

    #[test]
    fn name_errors_match_upstream() {
        check(validate_driver("GPU.example.com", "d"), &[]);
        check(validate_pool("node-1/slot-2", "p"), &[]);
        check(validate_fully_qualified_name("gpu.example.com/numa_node", "a"), &[]);
        check(
            validate_fully_qualified_name("numa", "a"),
            &[
                "a: Invalid value: \"numa\": a fully qualified name must be a domain and a name separated by a slash",
            ],
        );
        check(
            validate_qualified_name("a.example/numa-node", "a"),
            &[
                "a: Invalid value: \"numa-node\": a valid C identifier must start with alphabetic character or '_', \
               followed by a string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', \
               regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')",
            ],
        );
    }
}
