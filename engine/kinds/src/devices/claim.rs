//! Defaults and validation of the spec of ResourceClaims and their templates.

use std::collections::{BTreeMap, BTreeSet};

use labkit_api::StatusCause;
use labkit_api::validation::is_dns1123_subdomain;
use serde_json::{Value, json};

use super::{
    name_of, selector, string_of, taints, validate_configuration, validate_fully_qualified_name,
    validate_label, validate_list, validate_set,
};
use crate::json::{items_mut, list, text};
use crate::validation::field::{self, FormattedValue, invalid_all};

/// `AllocationResultsMaxSize`: maximum number of devices in one claim.
pub(crate) const REQUESTS_MAX: usize = 32;
const ALTERNATIVES_MAX: usize = 8;
const CONSTRAINTS_MAX: usize = 32;
const CONFIGURATIONS_MAX: usize = 32;
const MODES: &[&str] = &["All", "ExactCount"];
const REQUEST_RULE: &str =
    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

/// Sets the default allocation mode, count and toleration operator of each request.
pub(crate) fn set_defaults(spec: &mut Value) {
    let requests = spec.pointer_mut("/devices/requests").and_then(Value::as_array_mut);
    for request in requests.into_iter().flatten().filter_map(Value::as_object_mut) {
        request.get_mut("exactly").into_iter().for_each(set_request_defaults);
        let alternatives = request.get_mut("firstAvailable").and_then(Value::as_array_mut);
        alternatives.into_iter().flatten().for_each(set_request_defaults);
    }
}

fn set_request_defaults(request: &mut Value) {
    let Some(fields) = request.as_object_mut() else { return };
    if fields.get("allocationMode").and_then(Value::as_str).unwrap_or_default().is_empty() {
        fields.insert("allocationMode".to_owned(), json!("ExactCount"));
    }
    if fields["allocationMode"] == "ExactCount" && fields.get("count").is_none_or(|count| count == 0) {
        fields.insert("count".to_owned(), json!(1));
    }
    for toleration in items_mut(fields.get_mut("tolerations")) {
        if let Some(toleration) = toleration.as_object_mut()
            && toleration.get("operator").and_then(Value::as_str).unwrap_or_default().is_empty()
        {
            toleration.insert("operator".to_owned(), json!("Equal"));
        }
    }
}

/// Names of the requests in a claim, with the names of their subrequests.
pub(crate) struct RequestNames<'a>(BTreeMap<&'a str, BTreeSet<&'a str>>);

impl<'a> RequestNames<'a> {
    pub(crate) fn of(spec: &'a Value) -> RequestNames<'a> {
        let requests = spec.get("devices").map_or(&[][..], |devices| list(devices, "requests"));
        let alternatives = |request: &'a Value| {
            list(request, "firstAvailable").iter().map(|alternative| text(alternative, "name")).collect()
        };
        RequestNames(requests.iter().map(|request| (text(request, "name"), alternatives(request))).collect())
    }

    /// Validates a reference to a request: `request` or `request/subrequest`.
    pub(crate) fn validate(&self, reference: &str, path: &str) -> Vec<StatusCause> {
        let unknown = || field::invalid(path, reference, REQUEST_RULE);
        let parts: Vec<&str> = reference.split('/').collect();
        let is_known = match parts.as_slice() {
            [request] => self.0.contains_key(request),
            [request, alternative] => self.0.get(request).is_some_and(|names| names.contains(alternative)),
            _ => return vec![unknown()],
        };
        let mut errors: Vec<StatusCause> = parts.iter().flat_map(|part| validate_label(part, path)).collect();
        if !is_known {
            errors.push(unknown());
        }
        errors
    }

    /// Validates the references in the field `requests`.
    pub(crate) fn validate_all(&self, of: &Value, path: &str) -> Vec<StatusCause> {
        validate_set(
            list(of, "requests"),
            REQUESTS_MAX,
            &format!("{path}.requests"),
            string_of,
            |name, path| self.validate(name.as_str().unwrap_or_default(), path),
        )
    }
}

pub(crate) fn validate(spec: &Value, path: &str) -> Vec<StatusCause> {
    let (names, devices) = (RequestNames::of(spec), spec.get("devices").unwrap_or(&Value::Null));
    let at = |field: &str| format!("{path}.devices.{field}");
    let mut errors =
        validate_set(list(devices, "requests"), REQUESTS_MAX, &at("requests"), name_of, validate_request);
    let constraints = list(devices, "constraints");
    errors.extend(validate_list(constraints, CONSTRAINTS_MAX, &at("constraints"), |constraint, path| {
        let mut errors = names.validate_all(constraint, path);
        errors.extend(validate_constraint(constraint, path));
        errors
    }));
    let configurations = list(devices, "config");
    errors.extend(validate_list(configurations, CONFIGURATIONS_MAX, &at("config"), |configuration, path| {
        let mut errors = names.validate_all(configuration, path);
        errors.extend(validate_configuration(configuration, path));
        errors
    }));
    errors
}

fn validate_constraint(constraint: &Value, path: &str) -> Vec<StatusCause> {
    let attribute = ["matchAttribute", "distinctAttribute"]
        .into_iter()
        .find_map(|name| Some((name, constraint.get(name)?.as_str()?)));
    match attribute {
        Some((name, attribute)) => validate_fully_qualified_name(attribute, &format!("{path}.{name}")),
        None => {
            let detail = "exactly one of \"matchAttribute\" or \"distinctAttribute\" is required, but multiple fields \
                          are set";
            vec![field::required(path, detail)]
        }
    }
}

fn validate_request(request: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = validate_label(text(request, "name"), &format!("{path}.name"));
    let alternatives = list(request, "firstAvailable");
    match (request.get("exactly"), alternatives.is_empty()) {
        (None, true) => {
            errors.push(field::required(path, "exactly one of `exactly` or `firstAvailable` is required"));
        }
        (Some(_), false) => {
            let detail =
                "exactly one of `exactly` or `firstAvailable` is required, but multiple fields are set";
            errors.push(field::invalid(path, FormattedValue::literal("null"), detail));
        }
        (None, false) => {
            let at = format!("{path}.firstAvailable");
            errors.extend(validate_set(alternatives, ALTERNATIVES_MAX, &at, name_of, |alternative, path| {
                let mut errors = validate_label(text(alternative, "name"), &format!("{path}.name"));
                errors.extend(validate_device_request(alternative, path));
                errors
            }));
        }
        (Some(exactly), true) => errors.extend(validate_device_request(exactly, &format!("{path}.exactly"))),
    }
    errors
}

/// Validates the fields that `exactly` and the subrequests in `firstAvailable` share.
fn validate_device_request(request: &Value, path: &str) -> Vec<StatusCause> {
    let at = format!("{path}.deviceClassName");
    let mut errors = match text(request, "deviceClassName") {
        "" => vec![field::required(at, "")],
        class => invalid_all(&at, class, is_dns1123_subdomain(class)),
    };
    errors.extend(selector::validate_all(list(request, "selectors"), &format!("{path}.selectors")));
    let count = request.get("count").and_then(Value::as_i64).unwrap_or_default();
    match text(request, "allocationMode") {
        "All" if count != 0 => {
            let detail = "must not be specified when allocationMode is 'All'";
            errors.push(field::invalid(format!("{path}.count"), count, detail));
        }
        "All" => {}
        "ExactCount" if count <= 0 => {
            errors.push(field::invalid(format!("{path}.count"), count, "must be greater than zero"));
        }
        "ExactCount" => {}
        mode => errors.push(field::not_supported(format!("{path}.allocationMode"), mode, MODES)),
    }
    for (index, toleration) in list(request, "tolerations").iter().enumerate() {
        errors.extend(taints::validate_toleration(toleration, &format!("{path}.tolerations[{index}]")));
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(devices: Value, expected: &[&str]) {
        let mut spec = json!({"devices": devices});
        set_defaults(&mut spec);
        field::check(validate(&spec, "spec"), expected);
    }

    #[test]
    fn device_requests_are_validated() {
        check(json!({"requests": [{"name": "gpu", "exactly": {"deviceClassName": "gpu.example.com"}}]}), &[]);
        check(
            json!({"requests": [{"name": "gpu"}, {"name": "gpu", "exactly": {"allocationMode": "Some"}}]}),
            &[
                "spec.devices.requests[0]: Required value: exactly one of `exactly` or `firstAvailable` is required",
                "spec.devices.requests[1].exactly.deviceClassName: Required value",
                "spec.devices.requests[1].exactly.allocationMode: Unsupported value: \"Some\": supported values: \
                 \"All\", \"ExactCount\"",
                "spec.devices.requests[1]: Duplicate value: \"gpu\"",
            ],
        );
        let all = json!({"deviceClassName": "a", "allocationMode": "All", "count": 2});
        check(
            json!({"requests": [{"name": "a", "exactly": all, "firstAvailable": [{"name": "b"}]}]}),
            &[
                "spec.devices.requests[0]: Invalid value: null: exactly one of `exactly` or `firstAvailable` is required, \
               but multiple fields are set",
            ],
        );
        check(
            json!({"requests": [{"name": "a", "exactly": all}]}),
            &[
                "spec.devices.requests[0].exactly.count: Invalid value: 2: must not be specified when allocationMode is \
               'All'",
            ],
        );
    }

    #[test]
    fn constraints_and_configurations_name_requests_of_the_claim() {
        let alternatives =
            json!([{"name": "big", "deviceClassName": "a"}, {"name": "small", "deviceClassName": "b"}]);
        let requests = json!([{"name": "gpu", "firstAvailable": alternatives}]);
        let parameters = json!({"driver": "a.example", "parameters": {}});
        check(
            json!({
                "requests": requests,
                "constraints": [{"requests": ["gpu"], "matchAttribute": "a.example/numa"}],
                "config": [{"requests": ["gpu/big"], "opaque": parameters}],
            }),
            &[],
        );
        check(
            json!({"requests": requests, "constraints": [{"requests": ["nic"]}], "config": [{"requests": ["gpu/none"]}]}),
            &[
                "spec.devices.constraints[0].requests[0]: Invalid value: \"nic\": must be the name of a request in the \
                 claim or the name of a request and a subrequest separated by '/'",
                "spec.devices.constraints[0]: Required value: exactly one of \"matchAttribute\" or \"distinctAttribute\" \
                 is required, but multiple fields are set",
                "spec.devices.config[0].requests[0]: Invalid value: \"gpu/none\": must be the name of a request in the \
                 claim or the name of a request and a subrequest separated by '/'",
                "spec.devices.config[0].opaque: Required value",
            ],
        );
    }
}
