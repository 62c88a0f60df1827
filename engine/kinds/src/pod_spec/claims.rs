//! Validation of resource claims in pod specs.

use std::collections::BTreeSet;

use labkit_api::StatusCause;
use labkit_api::protobuf::internal_json;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};
use serde_json::Value;

use crate::json::{list, text};
use crate::validation::field::{self, FormattedValue, invalid_all};

/// Validates `resourceClaims`, and `resources.claims` of the containers.
pub(crate) fn validate(spec: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let mut names = BTreeSet::new();
    for (index, claim) in list(spec, "resourceClaims").iter().enumerate() {
        let at = format!("{path}.resourceClaims[{index}]");
        match text(claim, "name") {
            "" => errors.push(field::required(format!("{at}.name"), "")),
            name if !names.insert(name) => errors.push(field::duplicate(format!("{at}.name"), name)),
            name => errors.extend(invalid_all(&format!("{at}.name"), name, is_dns1123_label(name))),
        }
        errors.extend(validate_source(claim, &at));
    }
    for field in ["containers", "initContainers"] {
        for (index, container) in list(spec, field).iter().enumerate() {
            let claims = container.get("resources").map_or(&[][..], |resources| list(resources, "claims"));
            errors.extend(validate_uses(
                claims,
                &names,
                &format!("{path}.{field}[{index}].resources.claims"),
            ));
        }
    }
    errors
}

/// Checks that a claim names either a ResourceClaim or a ResourceClaimTemplate.
fn validate_source(claim: &Value, path: &str) -> Vec<StatusCause> {
    const FIELDS: [&str; 2] = ["resourceClaimName", "resourceClaimTemplateName"];
    let sources: Vec<(&str, &str)> =
        FIELDS.into_iter().filter_map(|field| Some((field, claim.get(field)?.as_str()?))).collect();
    let detail = match sources.len() {
        0 => Some("must specify one of: `resourceClaimName`, `resourceClaimTemplateName`"),
        1 => None,
        _ => Some("at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified"),
    };
    let shown = || FormattedValue::literal(internal_json("core.v1.PodResourceClaim", claim));
    let mut errors: Vec<StatusCause> =
        detail.map(|detail| field::invalid(path, shown(), detail)).into_iter().collect();
    for (field, name) in sources {
        errors.extend(invalid_all(&format!("{path}.{field}"), name, is_dns1123_subdomain(name)));
    }
    errors
}

/// Validates `resources.claims` of one container. `names` are the claims of the pod.
fn validate_uses(claims: &[Value], names: &BTreeSet<&str>, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let mut used: BTreeSet<String> = BTreeSet::new();
    for (index, claim) in claims.iter().enumerate() {
        let at = format!("{path}[{index}]");
        let (name, request) = (text(claim, "name"), text(claim, "request"));
        if name.is_empty() {
            errors.push(field::required(at, ""));
            continue;
        }
        let key = if request.is_empty() { name.to_owned() } else { format!("{name}/{request}") };
        if used.contains(name) {
            errors.push(field::duplicate(at.as_str(), name));
        } else {
            if !request.is_empty() {
                errors.extend(invalid_all(&format!("{at}.request"), request, is_dns1123_label(request)));
            }
            if used.contains(&key) {
                errors.push(field::duplicate(at.as_str(), &key));
            } else if request.is_empty() {
                let overlapping = used.iter().filter(|used| used.starts_with(&format!("{name}/")));
                errors.extend(overlapping.map(|_| field::duplicate(at.as_str(), name)));
            }
            used.insert(key);
        }
        if !names.contains(name) {
            let mut error = field::not_found(at, name);
            error.message += ": must be one of the names in pod.spec.resourceClaims";
            error.message += &if names.is_empty() {
                " which is empty".to_owned()
            } else {
                format!(": {}", names.iter().copied().collect::<Vec<_>>().join(", "))
            };
            errors.push(error);
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::field::check;
    use serde_json::json;

    #[test]
    fn claims_and_their_uses_are_validated() {
        let uses = |claims: Value| json!([{"name": "c", "resources": {"claims": claims}}]);
        let claims = json!([{"name": "gpu", "resourceClaimTemplateName": "gpu"}]);
        let spec =
            json!({"resourceClaims": claims, "containers": uses(json!([{"name": "gpu", "request": "a"}]))});
        check(validate(&spec, "spec"), &[]);
        let spec = json!({
            "resourceClaims": [{"name": "gpu"}, {"name": "gpu", "resourceClaimName": "Bad"}],
            "containers": uses(json!([{"name": "gpu"}, {"name": "gpu"}, {"name": "nic"}])),
        });
        let errors = validate(&spec, "spec");
        check(
            errors[..2].to_vec(),
            &[
                "spec.resourceClaims[0]: Invalid value: {\"Name\":\"gpu\",\"ResourceClaimName\":null,\
                 \"ResourceClaimTemplateName\":null}: must specify one of: `resourceClaimName`, \
                 `resourceClaimTemplateName`",
                "spec.resourceClaims[1].name: Duplicate value: \"gpu\"",
            ],
        );
        check(
            errors[3..].to_vec(),
            &[
                "spec.containers[0].resources.claims[1]: Duplicate value: \"gpu\"",
                "spec.containers[0].resources.claims[2]: Not found: \"nic\": must be one of the names in \
                 pod.spec.resourceClaims: gpu",
            ],
        );
    }
}
