//! Validation of label selectors and node selectors in objects. Counterparts: `ValidateLabelSelector`,
//! `ValidateNodeSelector`.

use labkit_api::StatusCause;
use labkit_api::validation::{is_dns1123_subdomain, is_qualified_name, is_valid_label_value};
use serde_json::Value;

use super::field::{self, FormattedValue, invalid_all};
use super::metadata::validate_labels;
use crate::json::{list, string_map, text, texts};

/// Validates a `metav1.LabelSelector`.
pub(crate) fn validate_label_selector(selector: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors =
        validate_labels(&string_map(selector.get("matchLabels")), &format!("{path}.matchLabels"));
    for (index, requirement) in list(selector, "matchExpressions").iter().enumerate() {
        let at = format!("{path}.matchExpressions[{index}]");
        errors.extend(validate_operator(requirement, &at));
        errors.extend(validate_key_and_values(requirement, &at));
    }
    errors
}

/// Validates a `core.NodeSelector`.
pub(crate) fn validate_node_selector(selector: &Value, path: &str) -> Vec<StatusCause> {
    let terms = list(selector, "nodeSelectorTerms");
    if terms.is_empty() {
        let detail = "must have at least one node selector term";
        return vec![field::required(format!("{path}.nodeSelectorTerms"), detail)];
    }
    let mut errors = Vec::new();
    for (index, term) in terms.iter().enumerate() {
        let at = format!("{path}.nodeSelectorTerms[{index}]");
        for (index, requirement) in list(term, "matchExpressions").iter().enumerate() {
            let at = format!("{at}.matchExpressions[{index}]");
            let values = list(requirement, "values");
            match text(requirement, "operator") {
                "Gt" | "Lt" if values.len() == 1 => {}
                "Gt" | "Lt" => {
                    let detail = "must be specified single value when `operator` is 'Lt' or 'Gt'";
                    errors.push(field::required(format!("{at}.values"), detail));
                }
                _ => errors.extend(validate_operator(requirement, &at)),
            }
            errors.extend(validate_key_and_values(requirement, &at));
        }
        for (index, requirement) in list(term, "matchFields").iter().enumerate() {
            errors.extend(validate_field_requirement(requirement, &format!("{at}.matchFields[{index}]")));
        }
    }
    errors
}

/// Returns an error for an unknown operator or the wrong number of values.
fn validate_operator(requirement: &Value, path: &str) -> Option<StatusCause> {
    let has_values = !list(requirement, "values").is_empty();
    match text(requirement, "operator") {
        "In" | "NotIn" => (!has_values).then(|| {
            field::required(format!("{path}.values"), "must be specified when `operator` is 'In' or 'NotIn'")
        }),
        "Exists" | "DoesNotExist" => has_values.then(|| {
            let detail = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
            field::forbidden(format!("{path}.values"), detail)
        }),
        other => Some(field::invalid(format!("{path}.operator"), other, "not a valid selector operator")),
    }
}

fn validate_key_and_values(requirement: &Value, path: &str) -> Vec<StatusCause> {
    let key = text(requirement, "key");
    let mut errors = invalid_all(&format!("{path}.key"), key, is_qualified_name(key));
    for (index, value) in texts(requirement, "values").enumerate() {
        errors.extend(invalid_all(&format!("{path}.values[{index}]"), value, is_valid_label_value(value)));
    }
    errors
}

fn validate_field_requirement(requirement: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let (key, values) = (text(requirement, "key"), list(requirement, "values"));
    match text(requirement, "operator") {
        "In" | "NotIn" if values.len() == 1 => {}
        "In" | "NotIn" => {
            let detail = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
            errors.push(field::required(format!("{path}.values"), detail));
        }
        other => {
            errors.push(field::invalid(format!("{path}.operator"), other, "not a valid selector operator"));
        }
    }
    if key != "metadata.name" {
        errors.push(field::invalid(format!("{path}.key"), key, "not a valid field selector key"));
        return errors;
    }
    for (index, name) in values.iter().filter_map(Value::as_str).enumerate() {
        errors.extend(invalid_all(&format!("{path}.values[{index}]"), name, is_dns1123_subdomain(name)));
    }
    errors
}

/// Formats a `metav1.LabelSelector` as Go does:
/// `&LabelSelector{MatchLabels:map[string]string{a: b,},MatchExpressions:[]LabelSelectorRequirement{},}`.
pub(crate) fn format_label_selector(selector: &Value) -> String {
    let labels: String = string_map(selector.get("matchLabels"))
        .iter()
        .map(|(key, value)| format!("{key}: {value},"))
        .collect();
    let requirement = |requirement: &Value| {
        let values: Vec<&str> = texts(requirement, "values").collect();
        let (key, operator) = (text(requirement, "key"), text(requirement, "operator"));
        format!("LabelSelectorRequirement{{Key:{key},Operator:{operator},Values:[{}],}},", values.join(" "))
    };
    let requirements: String = list(selector, "matchExpressions").iter().map(requirement).collect();
    format!(
        "&LabelSelector{{MatchLabels:map[string]string{{{labels}}},\
         MatchExpressions:[]LabelSelectorRequirement{{{requirements}}},}}"
    )
}

/// Formats a list or an object for an error message.
pub(crate) fn as_json(value: &Value) -> FormattedValue {
    FormattedValue::literal(value.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::field::check;
    use serde_json::json;

    #[test]
    fn each_field_of_a_selector_is_validated() {
        let selector =
            json!({"matchExpressions": [{"key": "a", "operator": "In"}, {"key": "b", "operator": "Is"}]});
        check(
            validate_label_selector(&selector, "s"),
            &[
                "s.matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
                "s.matchExpressions[1].operator: Invalid value: \"Is\": not a valid selector operator",
            ],
        );
        check(
            validate_node_selector(&json!({}), "n"),
            &["n.nodeSelectorTerms: Required value: must have at least one node selector term"],
        );
        let term = json!({
            "matchExpressions": [{"key": "cores", "operator": "Gt", "values": ["4"]}],
            "matchFields": [{"key": "spec.x", "operator": "In", "values": ["a"]}],
        });
        check(
            validate_node_selector(&json!({"nodeSelectorTerms": [term]}), "n"),
            &[
                "n.nodeSelectorTerms[0].matchFields[0].key: Invalid value: \"spec.x\": not a valid field selector key",
            ],
        );
    }

    #[test]
    fn label_selectors_are_formatted_like_in_go() {
        let selector = json!({
            "matchLabels": {"a": "b"}, "matchExpressions": [{"key": "c", "operator": "In", "values": ["d", "e"]}],
        });
        let expected = "&LabelSelector{MatchLabels:map[string]string{a: b,},MatchExpressions:[]LabelSelectorRequirement{\
                        LabelSelectorRequirement{Key:c,Operator:In,Values:[d e],},},}";
        assert_eq!(format_label_selector(&selector), expected);
    }
}
