//! Resources and scopes that a quota supports. Counterpart: `ValidateResourceQuotaSpec`.

use k8s_openapi::api::core::v1;

use super::cursor::{Field, fields};
use super::resources::{self, COMPUTE_RESOURCES, ResourceList, is_standard_for_quota};

/// Scopes of pods that have no values.
const PLAIN_SCOPES: &[&str] =
    &["BestEffort", "CrossNamespacePodAffinity", "NotBestEffort", "NotTerminating", "Terminating"];
const CONFLICTS: [[&str; 2]; 2] = [["BestEffort", "NotBestEffort"], ["Terminating", "NotTerminating"]];
const MISFIT: &str = "unsupported scope applied to resource";

pub(crate) fn validate(spec: Field<v1::ResourceQuotaSpec>) {
    fields!(spec: v1::ResourceQuotaSpec { hard, scopes, scope_selector });
    for (name, amount) in hard.entries() {
        amount.check_as(name, resources::is_resource_name);
        if !name.contains('/') && !is_standard_for_quota(name) {
            amount.invalid_as(name, "must be a standard resource for quota");
        }
        resources::amount(name, amount);
    }
    for scope in scopes.texts() {
        scopes.invalid_if(!is_known(scope), "unsupported scope");
        scopes.invalid_if(!fits(scope, hard), MISFIT);
    }
    scopes.invalid_if(conflict(&scopes.texts()), "conflicting scopes");

    fields!(scope_selector: v1::ScopeSelector { match_expressions });
    let mut selected = Vec::new();
    for requirement in match_expressions.items() {
        let requirement = requirement.reported_at(&match_expressions);
        fields!(requirement: v1::ScopedResourceSelectorRequirement { scope_name, operator, values });
        scope_name.invalid_if(!is_known(scope_name.text()), "unsupported scope");
        scope_selector.reported_at(&match_expressions).invalid_if(!fits(scope_name.text(), hard), MISFIT);
        validate_operator(scope_name.text(), operator, values);
        selected.push(scope_name.text());
    }
    scopes.reported_at(&match_expressions).invalid_if(conflict(&selected), "conflicting scopes");
}

fn is_known(scope: &str) -> bool {
    PLAIN_SCOPES.contains(&scope) || matches!(scope, "PriorityClass" | "VolumeAttributesClass")
}

/// Whether the scope applies to all standard resources of the quota.
fn fits(scope: &str, hard: Field<ResourceList>) -> bool {
    let applies = |name: &str| match scope {
        "BestEffort" => name == "pods",
        "VolumeAttributesClass" => matches!(name, "persistentvolumeclaims" | "requests.storage"),
        _ => name == "pods" || COMPUTE_RESOURCES.contains(&name),
    };
    !is_known(scope) || hard.entries().iter().all(|(name, _)| !is_standard_for_quota(name) || applies(name))
}

fn conflict(scopes: &[&str]) -> bool {
    CONFLICTS.iter().any(|pair| pair.iter().all(|scope| scopes.contains(scope)))
}

fn validate_operator(scope: &str, operator: Field<String>, values: Field<Vec<String>>) {
    let detail = "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, \
                  ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or \
                  ResourceQuotaScopeCrossNamespacePodAffinity";
    operator.invalid_if(PLAIN_SCOPES.contains(&scope) && !operator.is("Exists"), detail);
    match operator.text() {
        "In" | "NotIn" => {
            values.require_with(
                "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector",
            );
        }
        "Exists" | "DoesNotExist" => {
            let detail = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
            values.invalid_if(!values.is_empty(), detail);
        }
        _ => operator.invalid("not a valid selector operator"),
    }
}
