//! ValidatingAdmissionPolicyBindings. Counterpart:
//! `pkg/registry/admissionregistration/validatingadmissionpolicybinding`.

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1::{self, ValidatingAdmissionPolicyBinding};
use labkit_api::json::{spec_of, text};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::admission_policies::{param_reference_cell, set_match_defaults, validate_binding};
use crate::validation::cursor::{Field, at, fields, validate_object};
use std::collections::BTreeSet;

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
        validate_object(object, validate)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        vec![json!(text(spec, "policyName")), param_reference_cell(spec), table::age(object, now)]
    }
}

fn validate(binding: Field<ValidatingAdmissionPolicyBinding>) {
    let spec = at!(binding.spec);
    fields!(spec: v1::ValidatingAdmissionPolicyBindingSpec {
        validation_actions;
        match_resources, param_ref, policy_name
    });
    validate_binding(spec.cast());
    let mut seen = BTreeSet::new();
    for action in validation_actions.require_with("at least one validation action is required").items() {
        action.one_of(ACTIONS);
        action.unique(&mut seen);
    }
    let detail = "must not contain both Deny and Warn (repeating the same validation failure information in the API \
                  response and headers serves no purpose)";
    validation_actions.invalid_if(seen.contains("Deny") && seen.contains("Warn"), detail);
}
