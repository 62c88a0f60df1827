//! Validation of device capacities and their request policies.

use k8s_openapi::api::resource::v1;
use k8s_openapi::apimachinery::pkg::api::resource;
use labkit_api::Quantity;

use super::set;
use crate::validation::cursor::{Field, Place, fields};

/// `is_shared` is true if the device allows multiple allocations.
pub(super) fn validate(capacity: Field<v1::DeviceCapacity>, is_shared: bool) {
    fields!(capacity: v1::DeviceCapacity { value, request_policy });
    if !is_shared {
        return request_policy.forbidden_if_set("allowMultipleAllocations must be true");
    }
    fields!(request_policy: v1::CapacityRequestPolicy { default, valid_values, valid_range });
    let most = value.amount().unwrap_or_else(|| Quantity::new(0));
    match (valid_values.is_empty(), valid_range.is_set(), default.amount()) {
        (true, false, _) => {}
        (false, true, _) => request_policy.forbidden(
            "exactly one policy can be specified, cannot specify \"validValues\" and \"validRange\" at the same time",
        ),
        (false, false, None) => default.required("required when validValues is defined"),
        (true, true, None) => default.required("required when validRange is defined"),
        (false, false, Some(default)) => options(valid_values, default, most),
        (true, true, Some(default)) => range(valid_range, default, most),
    }
}

fn options(options: Field<Vec<resource::Quantity>>, default: Quantity, most: Quantity) {
    for pair in options.items().windows(2) {
        pair[1].invalid_if(pair[0].amount() > pair[1].amount(), "values must be sorted in ascending order");
    }
    set(options, 10, |option| {
        option.invalid_if(
            option.amount() > Some(most),
            &format!("option is larger than capacity value: {most}"),
        );
        option.amount().map_or(0, |amount| amount.value()).to_string()
    });
    if !options.items().iter().any(|option| option.amount() == Some(default)) {
        options.invalid_as(&default.to_string(), "default value is not valid according to the requestPolicy");
    }
}

fn range(range: Field<v1::CapacityRequestPolicyRange>, default: Quantity, most: Quantity) {
    fields!(range: v1::CapacityRequestPolicyRange { min, max, step });
    let Some(low) = min.amount() else { return min.required("required when validRange is defined") };
    let refuse = |is_wrong: bool, field: &Place<'_>, value: Quantity, detail: String| {
        if is_wrong {
            field.invalid_as(&value.to_string(), &detail);
        }
    };
    refuse(low > most, &min, low, format!("min is larger than capacity value: {most}"));
    refuse(default < low, &min, default, format!("default is less than min: {low}"));
    if let Some(high) = max.amount() {
        refuse(low > high, &max, low, format!("min is larger than max: {high}"));
        refuse(high > most, &max, high, format!("max is larger than capacity value: {most}"));
        refuse(default > high, &max, default, format!("default is more than max: {high}"));
    }
    if let Some(size) = step.amount() {
        let first = low + size;
        refuse(first > most, &step, size, format!("one step {first} is larger than capacity value: {most}"));
        for value in [Some(default), max.amount()].into_iter().flatten() {
            let is_off = size.value() != 0 && (value.value() - low.value()) % size.value() != 0;
            refuse(
                is_off,
                &step,
                value,
                format!("value is not a multiple of a given step ({size}) from ({low})"),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::{cursor::validate_value, field};
    use serde_json::{Value, json};

    #[track_caller]
    fn check(policy: Value, is_shared: bool, expected: &[&str]) {
        let capacity = json!({"value": "10Gi", "requestPolicy": policy});
        field::check(validate_value(&capacity, "c", |own| validate(own, is_shared)), expected);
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
