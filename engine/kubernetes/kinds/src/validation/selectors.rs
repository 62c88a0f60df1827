//! Validation of label selectors and node selectors in objects. Counterparts: `ValidateLabelSelector`,
//! `ValidateNodeSelector`.

use k8s_openapi::api::core::v1;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{LabelSelector, LabelSelectorRequirement};
use labkit_api::validation::{is_dns1123_subdomain, is_qualified_name, is_valid_label_value};

use super::cursor::{Field, fields};
use super::metadata::check_labels;

const UNKNOWN_OPERATOR: &str = "not a valid selector operator";

pub(crate) fn label_selector(selector: Field<LabelSelector>) {
    fields!(selector: LabelSelector { match_labels, match_expressions });
    check_labels(match_labels);
    for requirement in match_expressions.items() {
        fields!(requirement: LabelSelectorRequirement { key, operator, values });
        operator_and_values(operator, values);
        key.or_zero().check(is_qualified_name);
        values.each(|value| _ = value.check(is_valid_label_value));
    }
}

pub(crate) fn node_selector(selector: Field<v1::NodeSelector>) {
    fields!(selector: v1::NodeSelector { node_selector_terms });
    let terms = node_selector_terms.require_with("must have at least one node selector term");
    terms.each(|term| node_selector_term(term, true));
}

/// The values of a term that is only preferred can be any strings.
pub(crate) fn node_selector_term(term: Field<v1::NodeSelectorTerm>, is_required: bool) {
    fields!(term: v1::NodeSelectorTerm { match_expressions, match_fields });
    for requirement in match_expressions.items() {
        fields!(requirement: v1::NodeSelectorRequirement { key, operator, values });
        if matches!(operator.text(), "Gt" | "Lt") {
            values.required_if(
                values.len() != 1,
                "must be specified single value when `operator` is 'Lt' or 'Gt'",
            );
        } else {
            operator_and_values(operator, values);
        }
        key.or_zero().check(is_qualified_name);
        if is_required {
            values.each(|value| _ = value.check(is_valid_label_value));
        }
    }
    for requirement in match_fields.items() {
        fields!(requirement: v1::NodeSelectorRequirement { key, operator, values });
        if matches!(operator.text(), "In" | "NotIn") {
            let detail = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
            values.required_if(values.len() != 1, detail);
        } else {
            operator.invalid(UNKNOWN_OPERATOR);
        }
        if key.is("metadata.name") {
            values.each(|name| _ = name.check(is_dns1123_subdomain));
        } else {
            key.invalid("not a valid field selector key");
        }
    }
}

fn operator_and_values(operator: Field<String>, values: Field<Vec<String>>) {
    match operator.text() {
        "In" | "NotIn" => _ = values.require_with("must be specified when `operator` is 'In' or 'NotIn'"),
        "Exists" | "DoesNotExist" => {
            let detail = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
            values.forbidden_if(!values.is_empty(), detail);
        }
        _ => operator.invalid(UNKNOWN_OPERATOR),
    }
}
