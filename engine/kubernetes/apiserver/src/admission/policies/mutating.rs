//! MutatingAdmissionPolicy: changes objects by the expressions of a policy. Counterpart: `plugin/policy/mutating`.

use labkit_api::{Object, Status, StatusCause};
use labkit_kinds::groups::admissionregistration::{
    mutating_admission_policies, mutating_admission_policy_bindings as bindings,
};
use labkit_kinds::kind::Kind;
use serde_json::Value;

use super::policy::{self, Binding, Policy};
use super::{evaluation, mutation, parameters, selection};
use crate::admission::plugin::{Attributes, Operation, Plugin};
use crate::admission::webhooks::configuration::{Configurations, FailurePolicy};
use crate::admission::webhooks::versions;

#[derive(Debug, Default)]
pub(in crate::admission) struct MutatingAdmissionPolicy {
    policies: Configurations<Policy>,
    bindings: Configurations<Binding>,
}

/// A policy that applies to a request through a binding, with one value of `params`.
struct Invocation<'a> {
    policy: &'a Policy,
    binding: &'a Binding,
    /// The kind that the policy expects.
    kind: &'static Kind,
    params: Value,
}

/// Why a policy could not change the object. The request is refused, unless the policy ignores failures.
struct PolicyError {
    message: String,
    reason: &'static str,
}

#[async_trait::async_trait]
impl Plugin for MutatingAdmissionPolicy {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        let registry = attributes.registry();
        attributes.operation != Operation::Delete
            && attributes.kind.group != bindings::KIND.group
            && registry.cache(&bindings::KIND).may_have_objects()
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(object) = object else { return Ok(()) };
        let registry = attributes.registry();
        let bindings = self.bindings.read(registry, &bindings::KIND, policy::binding).await;
        if bindings.is_empty() {
            return Ok(());
        }
        let policies = self.policies.read(registry, &mutating_admission_policies::KIND, policy::policy).await;
        let (mut invocations, mut errors) = (Vec::new(), Vec::new());
        for policy in policies.iter() {
            let selected = selection::bindings_of(policy, &bindings, attributes, Some(object)).await?;
            let Some((kind, selected)) = selected else { continue };
            for binding in selected {
                match parameters::of(attributes, policy, binding).await {
                    Ok(all) => invocations.extend(all.into_iter().map(|params| Invocation {
                        policy,
                        binding,
                        kind,
                        params,
                    })),
                    Err(why) => {
                        let why = format!("failed to configure binding: {why}");
                        errors.extend(PolicyError::new(policy, binding, &why, "Forbidden"));
                    }
                }
            }
        }
        if !invocations.is_empty() {
            attributes.reinvocation.begin_calls(object);
            for invocation in &invocations {
                errors.extend(invocation.run(attributes, object).await?);
            }
            attributes.reinvocation.end_calls(object);
        }
        refuse(attributes, object, &errors)
    }
}

impl PolicyError {
    /// Returns `None` if the policy ignores failures.
    fn new(policy: &Policy, binding: &Binding, why: &str, reason: &'static str) -> Option<PolicyError> {
        let message =
            format!("policy '{}' with binding '{}' denied request: {why}", policy.name, binding.name);
        (policy.failure_policy == FailurePolicy::Fail).then_some(PolicyError { message, reason })
    }
}

impl Invocation<'_> {
    /// Applies the mutations one after the other. One that fails does not stop the others.
    async fn run(
        &self,
        attributes: &Attributes<'_>,
        object: &mut Object,
    ) -> Result<Vec<PolicyError>, Status> {
        let Invocation { policy, binding, kind, ref params } = *self;
        let failed = |why: String| PolicyError::new(policy, binding, &why, "Invalid");
        let mut inputs = selection::inputs(attributes, kind, Some(object)).await?;
        match evaluation::is_selected(policy, &inputs, params).await {
            Ok(true) => {}
            Ok(false) => return Ok(Vec::new()),
            Err(why) => return Ok(failed(why).into_iter().collect()),
        }
        let id = self.id();
        if !attributes.reinvocation.allows(&id) {
            return Ok(Vec::new());
        }
        let (before, mut is_applied, mut errors) = (object.clone(), false, Vec::new());
        for mutation in &policy.mutations {
            let authorizer = inputs.authorizer.as_ref();
            let value =
                evaluation::evaluator(policy, &inputs, params, authorizer).run(&mutation.expression).await;
            match value.and_then(|value| {
                mutation::apply(mutation, value, kind, attributes.subresource, &inputs.object)
            }) {
                Ok(changed) => {
                    *object = versions::from_changed(attributes, kind, changed).await?;
                    inputs = selection::inputs(attributes, kind, Some(object)).await?;
                    is_applied = true;
                }
                Err(why) => errors.extend(failed(why)),
            }
        }
        attributes.reinvocation.record_call(&id, before != *object, policy.is_repeatable());
        if is_applied {
            attributes.reinvocation.repeat_all();
        }
        Ok(errors)
    }

    /// Identifies the invocation among the mutators of a request.
    fn id(&self) -> String {
        let metadata = &self.params["metadata"];
        let [namespace, name] =
            ["namespace", "name"].map(|field| metadata[field].as_str().unwrap_or_default());
        format!("policy/{}/{}/{namespace}/{name}", self.policy.name, self.binding.name)
    }
}

/// Returns a 403 response if there are errors. The first error is its message, and each error is one of its causes.
fn refuse(attributes: &Attributes<'_>, object: &Object, errors: &[PolicyError]) -> Result<(), Status> {
    let Some(first) = errors.first() else { return Ok(()) };
    let mut status = attributes.forbidden(Some(object), "");
    status.message.clone_from(&first.message);
    first.reason.clone_into(&mut status.reason);
    if let Some(details) = &mut status.details {
        let cause =
            |error: &PolicyError| StatusCause { message: error.message.clone(), ..StatusCause::default() };
        details.causes.extend(errors.iter().map(cause));
    }
    Err(status)
}
