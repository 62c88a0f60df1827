//! MutatingAdmissionPolicyBindings. Counterpart: `pkg/registry/admissionregistration/mutatingadmissionpolicybinding`.

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1::MutatingAdmissionPolicyBinding;
use labkit_api::json::{spec_of, text};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use super::mutating_admission_policies::validate_operations;
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::admission_policies::{param_reference_cell, set_match_defaults, validate_binding};
use crate::validation::cursor::{Field, at, validate_object};

pub static KIND: Kind = Kind {
    categories: &["api-extensions"],
    columns: &[
        Column::text("PolicyName", "The name of the policy that the binding applies."),
        Column::text("ParamRef", "The objects that are the policy's parameters."),
        AGE,
    ],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<MutatingAdmissionPolicyBinding>(&MutatingAdmissionPolicyBindings)
};

struct MutatingAdmissionPolicyBindings;

impl Strategy for MutatingAdmissionPolicyBindings {
    fn set_defaults(&self, object: &mut Object) {
        set_match_defaults(object, "matchResources");
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |binding: Field<MutatingAdmissionPolicyBinding>| {
            validate_binding(at!(binding.spec));
            validate_operations(at!(binding.spec.match_resources));
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        vec![json!(text(spec, "policyName")), param_reference_cell(spec), table::age(object, now)]
    }
}
