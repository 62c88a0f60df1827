//! MutatingAdmissionPolicies. Counterpart: `pkg/registry/admissionregistration/mutatingadmissionpolicy`.

use std::sync::LazyLock;

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1::{self, MutatingAdmissionPolicy};
use labkit_api::json::{list, spec_of, text};
use labkit_api::{Object, StatusCause};
use labkit_expr::{Dialect, Environment, ExprError, Expression};
use serde_json::{Value, json};

use crate::custom::rule_costs::compilation_failed;
use crate::kind::{self, AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::admission_expressions::Scope;
use crate::validation::admission_policies::{param_kind_cell, set_match_defaults, validate_policy};
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::field;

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
        validate_object(object, validate)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        vec![json!(list(spec, "mutations").len()), param_kind_cell(spec), table::age(object, now)]
    }
}

fn validate(policy: Field<MutatingAdmissionPolicy>) {
    let spec = at!(policy.spec);
    fields!(spec: v1::MutatingAdmissionPolicySpec {
        match_constraints, mutations, reinvocation_policy;
        failure_policy, match_conditions, param_kind, variables
    });
    let scope = Scope { dialect: Dialect::Mutations, ..validate_policy(spec.cast()) };
    validate_operations(match_constraints);
    let mutations = mutations.require_with("mutations must contain at least one item");
    mutations.each(|mutation| validate_mutation(mutation, &scope));
    reinvocation_policy.require().one_of(&["IfNeeded", "Never"]);
}

/// Refuses rules for deletions.
pub(super) fn validate_operations(matches: Field<v1::MatchResources>) {
    let rules = at!(matches.resource_rules);
    for operation in rules.items().into_iter().flat_map(|rule| at!(rule.operations).items()) {
        operation.reported_at(&rules.below("operations")).one_of(OPERATIONS);
    }
}

fn validate_mutation(mutation: Field<v1::Mutation>, scope: &Scope) {
    fields!(mutation: v1::Mutation { patch_type, apply_configuration, json_patch });
    patch_type.require().one_of(&PatchType::ALL.map(PatchType::name));
    let Some(patch_type) = PatchType::of(mutation.value) else { return };
    let (own, other) = match patch_type {
        PatchType::ApplyConfiguration => (apply_configuration, json_patch.cast::<v1::ApplyConfiguration>()),
        PatchType::JsonPatch => (json_patch.cast(), apply_configuration),
    };
    let (expression, when) =
        (at!(own.expression), format!("be specified when patchType is {}", patch_type.name()));
    match expression.text().trim() {
        _ if !own.is_set() => own.required(&format!("must {when}")),
        "" => expression.required(""),
        source => own.add(scope.validate(expression.path(), source, &[patch_type.result()]).or_else(|| {
            patch_type.compile(source).err().map(|why| field::invalid(expression.path(), source, &why))
        })),
    }
    if other.is_set() {
        let name = PatchType::ALL.into_iter().find(|other| *other != patch_type).map_or("", PatchType::field);
        other.invalid_as(&format!("{{{name}}}"), &format!("must not {when}"));
    }
}
