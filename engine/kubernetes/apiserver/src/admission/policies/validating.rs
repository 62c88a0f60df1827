//! ValidatingAdmissionPolicy: refuses requests that break the expressions of a policy. Counterpart:
//! `plugin/policy/validating`.

use std::collections::BTreeMap;

use labkit_api::{Object, Status};
use labkit_kinds::groups::admissionregistration::{
    validating_admission_policies, validating_admission_policy_bindings as bindings,
};
use serde_json::json;

use super::evaluation::{self, Denial, Inputs, Outcome};
use super::policy::{self, Binding, Policy};
use super::{parameters, selection};
use crate::admission::plugin::{Attributes, Plugin};
use crate::admission::refusal::Refusal;
use crate::admission::webhooks::configuration::{Configurations, FailurePolicy};

#[derive(Debug, Default)]
pub(in crate::admission) struct ValidatingAdmissionPolicy {
    policies: Configurations<Policy>,
    bindings: Configurations<Binding>,
}

#[async_trait::async_trait]
impl Plugin for ValidatingAdmissionPolicy {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        let registry = attributes.registry();
        attributes.kind.group != bindings::KIND.group && registry.cache(&bindings::KIND).may_have_objects()
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let registry = attributes.registry();
        let bindings = self.bindings.read(registry, &bindings::KIND, policy::binding).await;
        if bindings.is_empty() {
            return Ok(());
        }
        let policies =
            self.policies.read(registry, &validating_admission_policies::KIND, policy::policy).await;
        let mut refusal = None;
        for policy in policies.iter() {
            let selected = selection::bindings_of(policy, &bindings, attributes, object).await?;
            let Some((kind, selected)) = selected else { continue };
            let inputs = selection::inputs(attributes, kind, object).await?;
            let mut annotations: BTreeMap<String, Vec<String>> = BTreeMap::new();
            for binding in selected {
                for outcome in outcomes(attributes, policy, binding, &inputs).await {
                    for (key, value) in outcome.annotations {
                        let values = annotations.entry(key).or_default();
                        if !values.contains(&value) {
                            values.push(value);
                        }
                    }
                    let enforced =
                        outcome.denials.into_iter().filter(|denial| apply(attributes, binding, denial));
                    let denials: Vec<Denial> = enforced.chain(outcome.annotation_errors).collect();
                    let refused =
                        denials.into_iter().next().map(|first| refuse(attributes, object, binding, first));
                    refusal = refusal.or(refused);
                }
            }
            for (key, values) in annotations {
                attributes.add_audit_annotation(&format!("{}/{key}", policy.name), || values.join(", "));
            }
        }
        refusal.map_or(Ok(()), Err)
    }
}

/// Evaluates a policy for each parameter of a binding.
async fn outcomes(
    attributes: &Attributes<'_>,
    policy: &Policy,
    binding: &Binding,
    inputs: &Inputs<'_>,
) -> Vec<Outcome> {
    match parameters::of(attributes, policy, binding).await {
        Ok(parameters) => {
            let mut outcomes = Vec::new();
            for parameter in &parameters {
                outcomes.push(evaluation::evaluate(policy, inputs, parameter).await);
            }
            outcomes
        }
        Err(_) if policy.failure_policy == FailurePolicy::Ignore => Vec::new(),
        Err(why) => {
            let denial = Denial::of_error(format!("failed to configure binding: {why}"));
            vec![Outcome { denials: vec![denial], ..Outcome::default() }]
        }
    }
}

/// Carries out the actions of a binding except for `Deny`. Returns whether the binding refuses the request.
fn apply(attributes: &Attributes<'_>, binding: &Binding, denial: &Denial) -> bool {
    let Binding { name, policy_name: policy, validation_actions: actions, .. } = binding;
    let (message, has) = (&denial.message, |action: &str| actions.iter().any(|own| own == action));
    if has("Audit") {
        attributes.add_audit_annotation("validation.policy.admission.k8s.io/validation_failure", || {
            let failure = json!({
                "message": message, "policy": policy, "binding": name, "expressionIndex": denial.index,
                "validationActions": actions,
            });
            json!([failure]).to_string()
        });
    }
    if has("Warn") {
        let why = format!(
            "Validation failed for ValidatingAdmissionPolicy '{policy}' with binding '{name}': {message}"
        );
        attributes.request.warnings.add(&why);
    }
    has("Deny")
}

fn refuse(attributes: &Attributes<'_>, object: Option<&Object>, binding: &Binding, denial: Denial) -> Status {
    let refusal = Refusal::Policy {
        policy: binding.policy_name.clone(),
        binding: binding.name.clone(),
        message: denial.message,
    };
    let why = refusal.to_string();
    let mut status = attributes.refuse(object, refusal);
    status.code = match denial.reason.as_str() {
        "Unauthorized" => 401,
        "Forbidden" => 403,
        "RequestEntityTooLarge" => 413,
        _ => 422,
    };
    status.reason = denial.reason;
    // For an invalid object, kubectl prints the causes and not the message.
    status
        .details
        .get_or_insert_default()
        .causes
        .push(labkit_api::StatusCause { message: why, ..Default::default() });
    status
}
