//! Validation of resource claims in pod specs.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};

use crate::validation::cursor::{Field, fields};
use crate::validation::field;

/// Validates `resourceClaims`, and returns their names.
pub(super) fn validate<'a>(claims: Field<'a, Vec<v1::PodResourceClaim>>) -> BTreeSet<&'a str> {
    let mut names = BTreeSet::new();
    for claim in claims.items() {
        fields!(claim: v1::PodResourceClaim { name, resource_claim_name, resource_claim_template_name });
        name.require().check(is_dns1123_label).unique(&mut names);
        match (resource_claim_name.is_set(), resource_claim_template_name.is_set()) {
            (true, true) => {
                claim.invalid(
                    "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified",
                );
            }
            (false, false) => {
                claim.invalid("must specify one of: `resourceClaimName`, `resourceClaimTemplateName`")
            }
            _ => {}
        }
        resource_claim_name.check(is_dns1123_subdomain);
        resource_claim_template_name.check(is_dns1123_subdomain);
    }
    names
}

/// Validates `resources.claims` of a container. `names` are the claims of the pod.
pub(super) fn validate_uses(claims: Field<Vec<v1::ResourceClaim>>, names: &BTreeSet<&str>) {
    let mut used = BTreeSet::new();
    for claim in claims.items() {
        fields!(claim: v1::ResourceClaim { name, request });
        if !name.reported_at(&claim).require().is_set() {
            continue;
        }
        let (name, whole) = (name.text(), (name.text(), ""));
        let is_used = used.range(whole..).next().is_some_and(|(used, _)| *used == name);
        if used.contains(&whole) || is_used && request.is_empty() {
            claim.add([field::duplicate(claim.path(), name)]);
        } else if !used.insert((name, request.check(is_dns1123_label).text())) {
            claim.add([field::duplicate(claim.path(), &format!("{name}/{}", request.text()))]);
        }
        if !names.contains(name) {
            let mut error = field::not_found(claim.path(), name);
            error.message += ": must be one of the names in pod.spec.resourceClaims";
            error.message += if names.is_empty() { " which is empty" } else { ": " };
            error.message += &names.iter().copied().collect::<Vec<_>>().join(", ");
            claim.add([error]);
        }
    }
}
