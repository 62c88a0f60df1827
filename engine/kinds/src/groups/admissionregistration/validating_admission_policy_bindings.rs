//! ValidatingAdmissionPolicyBindings. Counterpart:
//! `pkg/registry/admissionregistration/validatingadmissionpolicybinding`.

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1::ValidatingAdmissionPolicyBinding;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{list, spec_of, text};
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::admission_policies::{param_reference_cell, set_match_defaults, validate_binding};
use crate::validation::field;

pub static KIND: Kind = Kind {
    categories: &["api-extensions"],
    columns: &[
        Column::text(
            "PolicyName",
            "PolicyName indicates the policy definition which the policy binding binded to",
        ),
        Column::text("ParamRef", "ParamRef indicates the param resource which sets the configuration param"),
        AGE,
    ],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<ValidatingAdmissionPolicyBinding>(&ValidatingAdmissionPolicyBindings)
};

const ACTIONS: &[&str] = &["Audit", "Deny", "Warn"];

struct ValidatingAdmissionPolicyBindings;

impl Strategy for ValidatingAdmissionPolicyBindings {
    fn set_defaults(&self, object: &mut Object) {
        set_match_defaults(object, "matchResources");
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let mut errors = validate_binding(spec);
        let actions = list(spec, "validationActions");
        if actions.is_empty() {
            errors.push(field::required(
                "spec.validationActions",
                "at least one validation action is required",
            ));
        }
        let has = |action: &str| actions.iter().any(|own| own == action);
        for (index, action) in actions.iter().filter_map(Value::as_str).enumerate() {
            let path = format!("spec.validationActions[{index}]");
            if !ACTIONS.contains(&action) {
                errors.push(field::not_supported(path, action, ACTIONS));
            } else if actions[..index].iter().any(|earlier| earlier == action) {
                errors.push(field::duplicate(path, action));
            }
        }
        if has("Deny") && has("Warn") {
            let shown = field::FormattedValue::literal(json!(actions).to_string());
            let why = "must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)";
            errors.push(field::invalid("spec.validationActions", shown, why));
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        vec![json!(text(spec, "policyName")), param_reference_cell(spec), table::age(object, now)]
    }
}
