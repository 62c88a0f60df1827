//! Policies and bindings, parsed.

use labkit_api::Object;
use labkit_api::json::{list, spec_of, text};
use labkit_expr::Expression;
use labkit_kinds::groups::admissionregistration::mutating_admission_policies::PatchType;
use serde::Deserialize;
use serde_json::Value;

use crate::admission::webhooks::configuration::{FailurePolicy, MatchCondition, MatchCriteria, expression};

/// A validating policy has `validations`, a mutating one `mutations`.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Policy {
    #[serde(skip)]
    pub name: String,
    #[serde(default)]
    pub match_constraints: MatchCriteria,
    #[serde(default)]
    pub failure_policy: FailurePolicy,
    #[serde(default)]
    pub match_conditions: Vec<MatchCondition>,
    #[serde(default)]
    pub variables: Vec<Variable>,
    #[serde(default)]
    pub validations: Vec<Validation>,
    #[serde(skip)]
    pub mutations: Vec<Mutation>,
    #[serde(default)]
    reinvocation_policy: String,
    #[serde(default)]
    pub audit_annotations: Vec<AuditAnnotation>,
    pub param_kind: Option<ParameterKind>,
}

impl Policy {
    pub fn is_repeatable(&self) -> bool {
        self.reinvocation_policy == "IfNeeded"
    }
}

/// A value that later expressions read as `variables.NAME`.
#[derive(Debug, Deserialize)]
pub(super) struct Variable {
    pub name: String,
    #[serde(deserialize_with = "expression")]
    pub expression: Result<Expression, String>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Validation {
    #[serde(deserialize_with = "expression")]
    pub expression: Result<Expression, String>,
    #[serde(default)]
    pub message: String,
    #[serde(default)]
    pub message_expression: Option<MessageExpression>,
    #[serde(default)]
    pub reason: String,
}

#[derive(Debug)]
pub(super) struct Mutation {
    pub patch_type: PatchType,
    pub expression: Result<Expression, String>,
}

/// An annotation for the audit event of the request.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct AuditAnnotation {
    pub key: String,
    #[serde(deserialize_with = "expression")]
    pub value_expression: Result<Expression, String>,
}

#[derive(Debug, Deserialize)]
#[serde(transparent)]
pub(super) struct MessageExpression(#[serde(deserialize_with = "expression")] pub Result<Expression, String>);

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ParameterKind {
    pub api_version: String,
    pub kind: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Binding {
    #[serde(skip)]
    pub name: String,
    pub policy_name: String,
    #[serde(default)]
    pub match_resources: MatchCriteria,
    #[serde(default)]
    pub validation_actions: Vec<String>,
    pub param_ref: Option<ParameterReference>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct ParameterReference {
    pub name: String,
    pub namespace: String,
    pub selector: Option<Value>,
    pub parameter_not_found_action: String,
}

pub(super) fn policy(object: &Object) -> Vec<Policy> {
    let (name, spec) = (object.metadata.name.clone(), spec_of(object));
    let mutations = || list(spec, "mutations").iter().map(mutation).collect::<Result<_, _>>();
    match Policy::deserialize(spec).and_then(|policy| Ok(Policy { mutations: mutations()?, ..policy })) {
        Ok(policy) => vec![Policy { name, ..policy }],
        Err(_) if text(spec, "failurePolicy") == "Ignore" => Vec::new(),
        Err(error) => {
            let error = format!("invalid policy {name:?}: {error}");
            let match_constraints = MatchCriteria::of_invalid(&spec["matchConstraints"], error);
            vec![Policy { name, match_constraints, ..Policy::default() }]
        }
    }
}

fn mutation(value: &Value) -> Result<Mutation, serde_json::Error> {
    let patch_type = PatchType::of(value).ok_or_else(|| serde::de::Error::custom("unsupported patchType"))?;
    let source = text(&value[patch_type.field()], "expression").trim();
    Ok(Mutation { patch_type, expression: patch_type.compile(source) })
}

pub(super) fn binding(object: &Object) -> Vec<Binding> {
    let (name, spec) = (object.metadata.name.clone(), spec_of(object));
    let mut binding = Binding::deserialize(spec).unwrap_or_else(|error| {
        let error = format!("invalid binding {name:?}: {error}");
        let match_resources = MatchCriteria::of_invalid(&spec["matchResources"], error);
        Binding { policy_name: text(spec, "policyName").to_owned(), match_resources, ..Binding::default() }
    });
    binding.match_resources.select_all_without_rules();
    vec![Binding { name, ..binding }]
}
