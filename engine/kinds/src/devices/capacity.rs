//! Validation of device capacities and their request policies.

use labkit_api::{Quantity, StatusCause};
use serde_json::Value;

use super::validate_set;
use crate::json::list;
use crate::validation::field;

const OPTIONS_MAX: usize = 10;

/// Validates one capacity. `is_shared` is true if the device allows multiple allocations.
pub(crate) fn validate(capacity: &Value, is_shared: bool, path: &str) -> Vec<StatusCause> {
    let Some(policy) = capacity.get("requestPolicy") else { return Vec::new() };
    let path = format!("{path}.requestPolicy");
    if !is_shared {
        return vec![field::forbidden(path, "allowMultipleAllocations must be true")];
    }
    let (options, range) = (list(policy, "validValues"), policy.get("validRange"));
    let kind = match (options.is_empty(), range) {
        (false, Some(_)) => {
            let detail = "exactly one policy can be specified, cannot specify \"validValues\" and \"validRange\" at the \
                          same time";
            return vec![field::forbidden(path, detail)];
        }
        (false, None) => "validValues",
        (true, Some(_)) => "validRange",
        (true, None) => return Vec::new(),
    };
    let Some(default) = quantity(policy, "default") else {
        return vec![field::required(format!("{path}.default"), &format!("required when {kind} is defined"))];
    };
    let most = quantity(capacity, "value").unwrap_or_else(|| Quantity::new(0));
    let path = format!("{path}.{kind}");
    match range {
        None => validate_options(options, &default, &most, &path),
        Some(range) => validate_range(range, &default, &most, &path),
    }
}

/// Reads a quantity. The decoder has already refused invalid ones.
fn quantity(of: &Value, field: &str) -> Option<Quantity> {
    of.get(field).and_then(|value| Quantity::from_value(value).ok())
}

fn invalid(path: impl Into<String>, value: &Quantity, detail: &str) -> StatusCause {
    field::invalid(path, &value.to_string(), detail)
}

fn validate_options(options: &[Value], default: &Quantity, most: &Quantity, path: &str) -> Vec<StatusCause> {
    let quantities: Vec<Quantity> =
        options.iter().filter_map(|option| Quantity::from_value(option).ok()).collect();
    let pairs = quantities.windows(2).enumerate().filter(|(_, pair)| pair[0] > pair[1]);
    let mut errors: Vec<StatusCause> = pairs
        .map(|(index, pair)| {
            invalid(format!("{path}[{}]", index + 1), &pair[1], "values must be sorted in ascending order")
        })
        .collect();
    let key = |option: &Value| {
        Quantity::from_value(option).map_or_else(|_| String::new(), |option| option.value().to_string())
    };
    errors.extend(validate_set(options, OPTIONS_MAX, path, key, |option, path| {
        let too_large = Quantity::from_value(option).ok().filter(|option| option > most);
        let detail = format!("option is larger than capacity value: {most}");
        too_large.map(|option| invalid(path, &option, &detail)).into_iter().collect()
    }));
    if !quantities.contains(default) {
        errors.push(invalid(path, default, "default value is not valid according to the requestPolicy"));
    }
    errors
}

fn validate_range(range: &Value, default: &Quantity, most: &Quantity, path: &str) -> Vec<StatusCause> {
    let at = |field: &str| format!("{path}.{field}");
    let Some(min) = quantity(range, "min") else {
        return vec![field::required(at("min"), "required when validRange is defined")];
    };
    let mut errors = Vec::new();
    let mut refuse = |is_wrong: bool, field: &str, value: &Quantity, detail: String| {
        if is_wrong {
            errors.push(invalid(at(field), value, &detail));
        }
    };
    let max = quantity(range, "max");
    refuse(min > *most, "min", &min, format!("min is larger than capacity value: {most}"));
    refuse(*default < min, "min", default, format!("default is less than min: {min}"));
    if let Some(max) = &max {
        refuse(min > *max, "max", &min, format!("min is larger than max: {max}"));
        refuse(max > most, "max", max, format!("max is larger than capacity value: {most}"));
        refuse(default > max, "max", default, format!("default is more than max: {max}"));
    }
    if let Some(step) = quantity(range, "step") {
        let first = min + step;
        refuse(
            first > *most,
            "step",
            &step,
            format!("one step {first} is larger than capacity value: {most}"),
        );
        for value in [Some(default), max.as_ref()].into_iter().flatten() {
            let is_off = step.value() != 0 && (value.value() - min.value()) % step.value() != 0;
            let detail = format!("value is not a multiple of a given step ({step}) from ({min})");
            refuse(is_off, "step", value, detail);
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(policy: Value, is_shared: bool, expected: &[&str]) {
        let capacity = json!({"value": "10Gi", "requestPolicy": policy});
        field::check(validate(&capacity, is_shared, "c"), expected);
    }

    #[test]
    fn request_policies_are_validated() {
        check(json!({}), false, &["c.requestPolicy: Forbidden: allowMultipleAllocations must be true"]);
        check(json!({"default": "1Gi", "validValues": ["1Gi", "2Gi"]}), true, &[]);
        check(
            json!({"default": "3Gi", "validValues": ["2Gi", "1Gi", "20Gi"]}),
            true,
            &[
                "c.requestPolicy.validValues[1]: Invalid value: \"1Gi\": values must be sorted in ascending order",
                "c.requestPolicy.validValues[2]: Invalid value: \"20Gi\": option is larger than capacity value: 10Gi",
                "c.requestPolicy.validValues: Invalid value: \"3Gi\": default value is not valid according to the \
                 requestPolicy",
            ],
        );
        check(
            json!({"default": "3Gi", "validRange": {"min": "1Gi", "max": "8Gi", "step": "2Gi"}}),
            true,
            &[
                "c.requestPolicy.validRange.step: Invalid value: \"8Gi\": value is not a multiple of a given step (2Gi) \
               from (1Gi)",
            ],
        );
        check(
            json!({"validRange": {"min": "1Gi"}}),
            true,
            &["c.requestPolicy.default: Required value: required when validRange is defined"],
        );
    }
}
