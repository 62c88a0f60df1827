//! ClusterRoles. Counterpart: `pkg/registry/rbac/clusterrole`.

use k8s_openapi::api::rbac::v1::{self, ClusterRole};
use labkit_api::{Object, StatusCause};

use super::roles;
use crate::kind::{Kind, Strategy};
use crate::validation::cursor::{Field, fields, validate_object};
use crate::validation::selectors::label_selector;
use labkit_api::LabelSelector;

pub static KIND: Kind =
    Kind { allows_create_on_update: true, ..Kind::defaults_for::<ClusterRole>(&ClusterRoles) };

struct ClusterRoles;

impl Strategy for ClusterRoles {
    fn validate_name(&self, name: &str) -> Vec<String> {
        labkit_api::validation::is_path_segment_name(name)
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }
}

fn validate(role: Field<ClusterRole>) {
    fields!(role: ClusterRole { rules, aggregation_rule; metadata });
    rules.each(|rule| roles::validate_rule(rule, false));
    if aggregation_rule.is_set() {
        fields!(aggregation_rule: v1::AggregationRule { cluster_role_selectors });
        let detail = "at least one clusterRoleSelector required if aggregationRule is non-nil";
        for selector in cluster_role_selectors.require_with(detail).items() {
            label_selector(selector);
            if LabelSelector::from_value(selector.value).is_err() {
                selector.invalid_as(&serde_json::Value::Null, "invalid label selector.");
            }
        }
    }
}
