//! ValidatingAdmissionPolicies. Counterpart: `pkg/registry/admissionregistration/validatingadmissionpolicy`.

use std::collections::BTreeSet;

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1::{self, ValidatingAdmissionPolicy};
use labkit_api::json::{list, spec_of};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::admission_expressions::Scope;
use crate::validation::admission_policies::{param_kind_cell, set_match_defaults, validate_policy};
use crate::validation::cursor::{Field, at, fields, validate_object};
use labkit_api::validation::is_qualified_name;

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
        validate_object(object, |policy| validate(policy, &object.metadata.name))
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        vec![json!(list(spec, "validations").len()), param_kind_cell(spec), table::age(object, now)]
    }
}

fn validate(policy: Field<ValidatingAdmissionPolicy>, name: &str) {
    let spec = at!(policy.spec);
    fields!(spec: v1::ValidatingAdmissionPolicySpec {
        validations, audit_annotations;
        failure_policy, match_conditions, match_constraints, param_kind, variables
    });
    let scope = validate_policy(spec);
    for list in [*validations, *audit_annotations] {
        let detail = "validations or auditAnnotations must contain at least one item";
        list.required_if(validations.is_empty() && audit_annotations.is_empty(), detail);
    }
    validations.each(|validation| validate_validation(validation, &scope));
    let mut keys = BTreeSet::new();
    for annotation in audit_annotations.items() {
        fields!(annotation: v1::AuditAnnotation { key, value_expression });
        key.check_as(&format!("{name}/{}", key.text()), is_qualified_name);
        match value_expression.text().trim() {
            "" => value_expression.required("valueExpression is not specified"),
            source if source.len() > ANNOTATION_EXPRESSION_BYTES_MAX => {
                value_expression
                    .required(&format!("must not exceed {ANNOTATION_EXPRESSION_BYTES_MAX} bytes in length"));
            }
            source => {
                annotation.add(scope.validate(value_expression.path(), source, &["string", "null_type"]))
            }
        }
        key.or_zero().unique(&mut keys);
    }
}

fn validate_validation(validation: Field<v1::Validation>, scope: &Scope) {
    const BLANK: &str = "must be non-empty if specified";
    fields!(validation: v1::Validation { expression, message_expression, message, reason });
    match expression.text().trim() {
        "" => expression.required("expression is not specified"),
        _ => validation.add(scope.validate(expression.path(), expression.text(), &["bool"])),
    }
    if message_expression.text().trim().is_empty() {
        message_expression.invalid_if(message_expression.is_set(), BLANK);
    } else {
        let scope = Scope { has_authorizer: false, ..scope.clone() };
        validation.add(scope.validate(message_expression.path(), message_expression.text(), &["string"]));
    }
    message.invalid_if(message.is_set() && message.text().trim().is_empty(), BLANK);
    message.invalid_if(message.text().trim().contains(['\n', '\r']), "must not contain line breaks");
    reason.one_of(REASONS);
}
