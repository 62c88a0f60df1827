//! ValidatingAdmissionPolicies. Counterpart: `pkg/registry/admissionregistration/validatingadmissionpolicy`.

use std::collections::BTreeSet;

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1::ValidatingAdmissionPolicy;
use labkit_api::validation::is_qualified_name;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{list, spec_of, text};
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::admission_expressions::Scope;
use crate::validation::admission_policies::{
    param_kind_cell, set_match_defaults, validate_if_changed, validate_policy,
};
use crate::validation::field;
use crate::validation::webhooks::supported;

pub static KIND: Kind = Kind {
    categories: &["api-extensions"],
    columns: &[
        Column::number(
            "Validations",
            "Validations indicates the number of validation rules defined in this configuration",
        ),
        Column::text(
            "ParamKind",
            "ParamKind specifies the kind of resources used to parameterize this policy",
        ),
        AGE,
    ],
    subresources: &[Subresource::Status],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<ValidatingAdmissionPolicy>(&ValidatingAdmissionPolicies)
};

const REASONS: &[&str] = &["Forbidden", "Invalid", "RequestEntityTooLarge"];
const ANNOTATION_EXPRESSION_BYTES_MAX: usize = 5 * 1024;

struct ValidatingAdmissionPolicies;

impl Strategy for ValidatingAdmissionPolicies {
    fn set_defaults(&self, object: &mut Object) {
        kind::set_missing_fields(object, &["spec"], json!({"failurePolicy": "Fail"}));
        set_match_defaults(object, "matchConstraints");
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let (mut errors, mut scope) = (validate_policy(spec), Scope::of(spec));
        errors.extend(scope.add_variables(spec));
        if list(spec, "validations").is_empty() && list(spec, "auditAnnotations").is_empty() {
            let why = "validations or auditAnnotations must contain at least one item";
            errors.push(field::required("spec.validations", why));
        }
        for (index, validation) in list(spec, "validations").iter().enumerate() {
            errors.extend(validate_validation(validation, &scope, &format!("spec.validations[{index}]")));
        }
        errors.extend(validate_annotations(list(spec, "auditAnnotations"), &scope, &object.metadata.name));
        errors
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_if_changed(self, object, old)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        vec![json!(list(spec, "validations").len()), param_kind_cell(spec), table::age(object, now)]
    }
}

fn validate_validation(validation: &Value, scope: &Scope, path: &str) -> Vec<StatusCause> {
    let at = |name: &str| format!("{path}.{name}");
    let mut errors = Vec::from_iter(match text(validation, "expression") {
        source if source.trim().is_empty() => {
            Some(field::required(at("expression"), "expression is not specified"))
        }
        source => scope.validate(at("expression"), source, &["bool"]),
    });
    for name in ["messageExpression", "message"] {
        errors.extend(match text(validation, name) {
            "" => None,
            blank if blank.trim().is_empty() => {
                Some(field::invalid(at(name), blank, "must be non-empty if specified"))
            }
            message if name == "message" => {
                let has_lines = message.trim().contains(['\n', '\r']);
                has_lines.then(|| field::invalid(at(name), message, "must not contain line breaks"))
            }
            source => {
                Scope { has_authorizer: false, ..scope.clone() }.validate(at(name), source, &["string"])
            }
        });
    }
    errors.extend(supported(at("reason"), text(validation, "reason"), REASONS));
    errors
}

fn validate_annotations(annotations: &[Value], scope: &Scope, policy: &str) -> Vec<StatusCause> {
    let (mut errors, mut keys) = (Vec::new(), BTreeSet::new());
    for (index, annotation) in annotations.iter().enumerate() {
        let at = |name: &str| format!("spec.auditAnnotations[{index}].{name}");
        let (key, path) = (text(annotation, "key"), at("valueExpression"));
        let name = format!("{policy}/{key}");
        errors.extend(field::invalid_all(&at("key"), &name, is_qualified_name(&name)));
        errors.extend(match text(annotation, "valueExpression").trim() {
            "" => Some(field::required(path, "valueExpression is not specified")),
            source if source.len() > ANNOTATION_EXPRESSION_BYTES_MAX => {
                let detail = format!("must not exceed {ANNOTATION_EXPRESSION_BYTES_MAX} bytes in length");
                Some(field::required(path, &detail))
            }
            source => scope.validate(path, source, &["string", "null_type"]),
        });
        if !keys.insert(key) {
            errors.push(field::duplicate(at("key"), key));
        }
    }
    errors
}
