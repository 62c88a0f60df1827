//! Roles. Counterpart: `pkg/registry/rbac/role`, `pkg/apis/rbac/validation`.

use k8s_openapi::api::rbac::v1::{self, Role};
use labkit_api::{Object, StatusCause};

use crate::kind::{Kind, Strategy};
use crate::validation::cursor::{Field, fields, validate_object};

pub static KIND: Kind = Kind { allows_create_on_update: true, ..Kind::defaults_for::<Role>(&Roles) };

struct Roles;

impl Strategy for Roles {
    fn validate_name(&self, name: &str) -> Vec<String> {
        labkit_api::validation::is_path_segment_name(name)
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |role: Field<Role>| {
            fields!(role: Role { rules; metadata });
            rules.each(|rule| validate_rule(rule, true));
        })
    }
}

/// A rule has verbs, and either groups and resources or, in a ClusterRole, URLs.
pub(super) fn validate_rule(rule: Field<v1::PolicyRule>, is_namespaced: bool) {
    fields!(rule: v1::PolicyRule { verbs, non_resource_urls, api_groups, resources, resource_names });
    verbs.require_with("verbs must contain at least one value");
    if non_resource_urls.is_empty() {
        api_groups.require_with("resource rules must supply at least one api group");
        resources.require_with("resource rules must supply at least one resource");
    } else {
        non_resource_urls.invalid_if(is_namespaced, "namespaced rules cannot apply to non-resource URLs");
        let has_resources = [api_groups, resources, resource_names].iter().any(|list| !list.is_empty());
        non_resource_urls
            .invalid_if(has_resources, "rules cannot apply to both regular resources and non-resource URLs");
    }
}
