//! The parameters of a policy: the objects that a binding names or selects. Counterpart: `CollectParams` in
//! `plugin/policy/generic/policy_matcher.go`.

use labkit_api::{LabelSelector, Object};
use labkit_kinds::kind::Kind;
use serde_json::Value;

use super::policy::{Binding, ParameterKind, Policy};
use crate::admission::plugin::Attributes;

/// Returns the value of `params` for each evaluation, which is null for a policy without parameters.
pub(super) async fn of(
    attributes: &Attributes<'_>,
    policy: &Policy,
    binding: &Binding,
) -> Result<Vec<Value>, String> {
    let Some((wanted, reference)) = policy.param_kind.as_ref().zip(binding.param_ref.as_ref()) else {
        return Ok(vec![Value::Null]);
    };
    let kind = kind_of(attributes, wanted).await.ok_or_else(|| {
        let name = format!("{}, Kind={}", wanted.api_version, wanted.kind);
        format!("failed to find resource referenced by paramKind: '{name}'")
    })?;
    let namespace = match (kind.is_namespaced(), reference.namespace.as_str()) {
        (false, "") => "",
        (false, _) => {
            return Err("paramRef.namespace must not be provided for a cluster-scoped `paramKind`".to_owned());
        }
        (true, "") if attributes.namespace().is_empty() => {
            return Err(
                "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources"
                    .to_owned(),
            );
        }
        (true, "") => attributes.namespace(),
        (true, own) => own,
    };
    let registry = attributes.registry();
    let found = match &reference.selector {
        Some(selector) => {
            let selector = LabelSelector::from_value(selector)?;
            let mut entries = registry.list_cached(kind, namespace).await.entries;
            entries.retain(|entry| selector.matches(&entry.object().metadata.labels));
            registry.convert_entries(kind, entries).await.map_err(|status| status.message)?
        }
        None => match registry.get(kind, namespace, &reference.name, -1).await {
            Ok(entry) => vec![entry],
            Err(status) if status.is_not_found() => Vec::new(),
            Err(status) => return Err(status.message),
        },
    };
    if found.is_empty() && reference.parameter_not_found_action == "Deny" {
        return Err("no params found for policy binding with `Deny` parameterNotFoundAction".to_owned());
    }
    let served =
        |object| if kind.needs_conversion() { kind.strategy.to_served_version(object) } else { object };
    Ok(found.iter().map(|entry| served(Object::clone(&entry.object())).to_value()).collect())
}

/// Finds a built-in or a custom kind. A request for a built-in kind does not know the custom ones.
async fn kind_of(attributes: &Attributes<'_>, wanted: &ParameterKind) -> Option<&'static Kind> {
    let (prefix, (group, version)) = match wanted.api_version.split_once('/') {
        Some(parts) => ("apis", parts),
        None => ("api", ("", wanted.api_version.as_str())),
    };
    let path = format!("/{prefix}/{}", wanted.api_version);
    let served = Box::pin(attributes.request.server.extensions.served_kinds(&path)).await;
    served.kinds_of(group, version).into_iter().find(|kind| kind.kind == wanted.kind && kind.is_stored())
}
