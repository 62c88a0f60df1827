//! Validation that the kinds of `resource.k8s.io` share. No component allocates devices.
//! Counterpart: `pkg/apis/resource/validation`.

pub(crate) mod allocation;
mod capacity;
pub(crate) mod claim;
pub(crate) mod device;
pub(crate) mod selector;

use std::collections::BTreeSet;

use k8s_openapi::api::resource::v1;
use k8s_openapi::apimachinery::pkg::runtime::RawExtension;
use labkit_api::validation::is_dns1123_subdomain;
use serde_json::json;

use crate::validation::cursor::{Field, Place, fields};

const EFFECTS: &[&str] = &["NoExecute", "NoSchedule", "None"];

/// A DNS subdomain in upper or lower case.
pub(crate) fn driver_name(name: Field<String>) {
    name.require().at_most_bytes(63).check(|name| is_dns1123_subdomain(&name.to_lowercase()));
}

/// DNS subdomains separated by slashes.
pub(crate) fn pool_name(name: Field<String>) {
    if name.require().at_most_bytes(253).is_set() {
        name.text().split('/').for_each(|part| name.check_as(part, is_dns1123_subdomain));
    }
}

/// The name of an attribute or a capacity: `model` or `gpu.example.com/model`.
fn qualified_name(name: &str, place: &Place<'_>) {
    let identifier = match name.split('/').collect::<Vec<_>>()[..] {
        [identifier] => identifier,
        [domain, identifier] => {
            match domain {
                "" => place.invalid_as("", "the domain must not be empty"),
                domain => driver_name(place.cast().with_value(&json!(domain))),
            }
            if identifier.is_empty() {
                return place.invalid_as("", "the name must not be empty");
            }
            identifier
        }
        // Upstream accepts names with more slashes.
        _ => return,
    };
    place.too_long_if_above(identifier.len(), 32);
    let is_valid = identifier.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && identifier.bytes().next().is_some_and(|first| !first.is_ascii_digit());
    if !is_valid {
        let detail = "a valid C identifier must start with alphabetic character or '_', followed by a string of \
                      alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for \
                      validation is '[A-Za-z_][A-Za-z0-9_]*')";
        place.invalid_as(identifier, detail);
    }
}

/// Validates each item of a list. `validate` returns the item's key, which must be unique.
pub(crate) fn set<'a, T, K: Into<String>>(
    list: Field<'a, Vec<T>>,
    items_max: usize,
    validate: impl FnMut(Field<'a, T>) -> K,
) {
    let keys: Vec<String> = list.at_most(items_max).items().into_iter().map(validate).map(K::into).collect();
    let mut seen = BTreeSet::new();
    for (index, key) in keys.iter().enumerate().filter(|(_, key)| !seen.insert(*key)) {
        list.item(index).with_value(&json!(key)).duplicate_if(true);
    }
}

/// The parameters for a driver.
pub(crate) fn configuration(opaque: Field<v1::OpaqueDeviceConfiguration>) {
    if !opaque.is_set() {
        return opaque.required("");
    }
    fields!(opaque: v1::OpaqueDeviceConfiguration { driver, parameters });
    driver_name(driver);
    parameters.required_if(!parameters.is_set(), "");
    parameters.if_set(raw_object);
}

fn raw_object(raw: Field<RawExtension>) {
    raw.too_long_if_above(raw.value.to_string().len(), 10 * 1024);
    if !raw.value.is_object() {
        raw.invalid_as("<value omitted>", "must be a valid JSON object");
    }
}
