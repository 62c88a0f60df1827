//! MutatingAdmissionPolicies. Counterpart: `pkg/registry/admissionregistration/mutatingadmissionpolicy`.

use std::sync::LazyLock;

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1::MutatingAdmissionPolicy;
use labkit_api::{Object, StatusCause};
use labkit_expr::{Dialect, Environment, ExprError, Expression};
use serde_json::{Value, json};

use crate::custom::rule_costs::compilation_failed;
use crate::json::{list, spec_of, text};
use crate::kind::{self, AGE, Column, Kind, Strategy};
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
        Column::number("Mutations", "Number of mutations in the policy."),
        Column::text("ParamKind", "Kind of the objects that are the policy's parameters."),
        AGE,
    ],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<MutatingAdmissionPolicy>(&MutatingAdmissionPolicies)
};

/// Operations that can be mutated: all but deletions.
const OPERATIONS: &[&str] = &["*", "CONNECT", "CREATE", "UPDATE"];

static APPLY_CONFIGURATIONS: LazyLock<Environment> = LazyLock::new(Environment::apply_configurations);
static JSON_PATCHES: LazyLock<Environment> = LazyLock::new(Environment::json_patches);

/// How a mutation changes an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PatchType {
    ApplyConfiguration,
    JsonPatch,
}

impl PatchType {
    const ALL: [PatchType; 2] = [PatchType::ApplyConfiguration, PatchType::JsonPatch];

    /// Returns the type that `patchType` names.
    pub fn of(mutation: &Value) -> Option<PatchType> {
        PatchType::ALL.into_iter().find(|patch_type| patch_type.name() == text(mutation, "patchType"))
    }

    fn name(self) -> &'static str {
        match self {
            PatchType::ApplyConfiguration => "ApplyConfiguration",
            PatchType::JsonPatch => "JSONPatch",
        }
    }

    /// The type that the expression must have.
    fn result(self) -> &'static str {
        match self {
            PatchType::ApplyConfiguration => "Object",
            PatchType::JsonPatch => "list(JSONPatch)",
        }
    }

    /// The field with the expression.
    pub fn field(self) -> &'static str {
        match self {
            PatchType::ApplyConfiguration => "applyConfiguration",
            PatchType::JsonPatch => "jsonPatch",
        }
    }

    pub fn compile(self, source: &str) -> Result<Expression, String> {
        let environment = match self {
            PatchType::ApplyConfiguration => &APPLY_CONFIGURATIONS,
            PatchType::JsonPatch => &JSON_PATCHES,
        };
        environment.compile(source).map_err(|error| explain(source, &error))
    }
}

fn explain(source: &str, error: &ExprError) -> String {
    match error {
        ExprError::ResultType(why) => why.clone(),
        error => compilation_failed(source, error),
    }
}

struct MutatingAdmissionPolicies;

impl Strategy for MutatingAdmissionPolicies {
    fn set_defaults(&self, object: &mut Object) {
        kind::set_missing_fields(object, &["spec"], json!({"failurePolicy": "Fail"}));
        set_match_defaults(object, "matchConstraints");
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let (mut errors, mut scope) = (validate_policy(spec), Scope::of(spec));
        errors.extend(scope.add_variables(spec));
        scope.dialect = Dialect::Mutations;
        errors.extend(validate_operations(spec, "matchConstraints"));
        let mutations = list(spec, "mutations");
        if mutations.is_empty() {
            errors.push(field::required("spec.mutations", "mutations must contain at least one item"));
        }
        for (index, mutation) in mutations.iter().enumerate() {
            errors.extend(validate_mutation(mutation, &scope, &format!("spec.mutations[{index}]")));
        }
        match text(spec, "reinvocationPolicy") {
            "" => errors.push(field::required("spec.reinvocationPolicy", "")),
            policy => {
                let at = "spec.reinvocationPolicy".to_owned();
                errors.extend(supported(at, policy, &["IfNeeded", "Never"]));
            }
        }
        errors
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_if_changed(self, object, old)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        vec![json!(list(spec, "mutations").len()), param_kind_cell(spec), table::age(object, now)]
    }
}

/// Refuses rules for deletions. `field` is `matchConstraints` or `matchResources`.
pub(crate) fn validate_operations(spec: &Value, field: &str) -> Vec<StatusCause> {
    let rules = spec.get(field).map_or(&[][..], |matches| list(matches, "resourceRules"));
    let operations = rules.iter().flat_map(|rule| list(rule, "operations")).filter_map(Value::as_str);
    let path = format!("spec.{field}.resourceRules.operations");
    operations
        .filter(|operation| !OPERATIONS.contains(operation))
        .map(|operation| field::not_supported(path.as_str(), operation, OPERATIONS))
        .collect()
}

fn validate_mutation(mutation: &Value, scope: &Scope, path: &str) -> Vec<StatusCause> {
    let Some(patch_type) = PatchType::of(mutation) else {
        let path = format!("{path}.patchType");
        return vec![match text(mutation, "patchType") {
            "" => field::required(path, ""),
            other => field::not_supported(path, other, &PatchType::ALL.map(PatchType::name)),
        }];
    };
    let (own, name) = (patch_type.field(), patch_type.name());
    let mut errors = Vec::new();
    match mutation.get(own) {
        None => {
            let detail = format!("must be specified when patchType is {name}");
            errors.push(field::required(format!("{path}.{own}"), &detail));
        }
        Some(patch) => {
            let path = format!("{path}.{own}.expression");
            errors.extend(match text(patch, "expression").trim() {
                "" => Some(field::required(path, "")),
                source => scope.validate(path.clone(), source, &[patch_type.result()]).or_else(|| {
                    patch_type.compile(source).err().map(|why| field::invalid(path, source, &why))
                }),
            });
        }
    }
    for other in PatchType::ALL.map(PatchType::field).into_iter().filter(|other| *other != own) {
        if mutation.get(other).is_some() {
            let detail = format!("must not be specified when patchType is {name}");
            errors.push(field::invalid(format!("{path}.{other}"), &format!("{{{other}}}"), &detail));
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(mutation: Value, expected: &[&str]) {
        let scope = Scope { dialect: Dialect::Mutations, ..Scope::of(&Value::Null) };
        field::check(validate_mutation(&mutation, &scope, "m"), expected);
    }

    #[test]
    fn mutations_have_one_valid_expression() {
        let apply = |source: &str| json!({"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": source}});
        check(apply("Object{spec: Object.spec{replicas: object.spec.replicas + 1}}"), &[]);
        check(apply(" "), &["m.applyConfiguration.expression: Required value"]);
        check(
            apply("{'a': 1}"),
            &[
                "m.applyConfiguration.expression: Invalid value: \"{'a': 1}\": must evaluate to Object but got map(string, int)",
            ],
        );
        check(
            apply("Object{spec: params}"),
            &[
                "m.applyConfiguration.expression: Invalid value: \"Object{spec: params}\": compilation failed: ERROR: \
               <input>:1:14: undeclared reference to 'params' (in container '')\n | Object{spec: params}\n | .............^",
            ],
        );
        check(
            json!({"patchType": "Merge"}),
            &[
                "m.patchType: Unsupported value: \"Merge\": supported values: \"ApplyConfiguration\", \"JSONPatch\"",
            ],
        );
        check(
            json!({"patchType": "JSONPatch", "applyConfiguration": {}}),
            &[
                "m.jsonPatch: Required value: must be specified when patchType is JSONPatch",
                "m.applyConfiguration: Invalid value: \"{applyConfiguration}\": must not be specified when patchType is JSONPatch",
            ],
        );
    }
}
