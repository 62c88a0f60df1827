//! Finds the bindings through which a policy applies to a request, and the values of its variables.

use labkit_api::{Object, Status};
use labkit_kinds::groups::core::namespaces;
use labkit_kinds::kind::Kind;
use serde_json::Value;

use super::evaluation::Inputs;
use super::policy::{Binding, Policy};
use crate::admission::plugin::Attributes;
use crate::admission::webhooks::configuration::FailurePolicy;
use crate::admission::webhooks::evaluator::Authorizer;
use crate::admission::webhooks::{matching, review, versions};

/// Returns the bindings, and the kind that the policy expects. There is at least one binding.
pub(super) async fn bindings_of<'a>(
    policy: &Policy,
    bindings: &'a [Binding],
    attributes: &Attributes<'_>,
    object: Option<&Object>,
) -> Result<Option<(&'static Kind, Vec<&'a Binding>)>, Status> {
    let ignores_errors = policy.failure_policy == FailurePolicy::Ignore;
    let mut bindings: Vec<&Binding> =
        bindings.iter().filter(|binding| binding.policy_name == policy.name).collect();
    bindings.retain(|binding| !ignores_errors || binding.match_resources.error.is_none());
    if bindings.is_empty() {
        return Ok(None);
    }
    let Some(kind) = matching::selected_kind(&policy.match_constraints, attributes, object).await? else {
        return Ok(None);
    };
    let mut selected = Vec::new();
    for binding in bindings {
        if matching::selected_kind(&binding.match_resources, attributes, object).await?.is_some() {
            selected.push(binding);
        }
    }
    Ok((!selected.is_empty()).then_some((kind, selected)))
}

/// Returns the values of the variables that do not depend on the binding.
pub(super) async fn inputs<'a>(
    attributes: &Attributes<'a>,
    kind: &'static Kind,
    object: Option<&Object>,
) -> Result<Inputs<'a>, Status> {
    let object = versions::to_version(attributes, kind, object).await?;
    let old = versions::to_version(attributes, kind, attributes.old).await?;
    let mut request = review::request(attributes, kind, object.as_ref(), old.as_ref())?;
    let namespace = match attributes.namespace() {
        "" => Value::Null,
        name => attributes.registry().get(&namespaces::KIND, "", name, 0).await?.object().to_value(),
    };
    let [object, old_object] = ["object", "oldObject"].map(|name| request[name].take());
    let variables = [
        ("object", &object),
        ("oldObject", &old_object),
        ("request", &request),
        ("namespaceObject", &namespace),
    ];
    let variables = variables.map(|(name, value)| (name, value.into())).into();
    Ok(Inputs { object, variables, authorizer: Some(Authorizer::new(attributes, &request)) })
}
