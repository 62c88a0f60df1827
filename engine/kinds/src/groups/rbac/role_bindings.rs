//! RoleBindings. Counterpart: `pkg/registry/rbac/rolebinding`, `pkg/apis/rbac/validation`.

use jiff::Timestamp;
use k8s_openapi::api::rbac::v1::RoleBinding;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{items_mut, items_of, text};
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::field::{self, FormattedValue};

pub static KIND: Kind = Kind {
    columns: COLUMNS,
    allows_create_on_update: true,
    ..Kind::defaults_for::<RoleBinding>(&RoleBindings)
};

pub(crate) const COLUMNS: &[Column] = &[
    Column::text("Role", "The role that is granted."),
    AGE,
    Column::wide("Users", "The users that the role is granted to."),
    Column::wide("Groups", "The groups that the role is granted to."),
    Column::wide("ServiceAccounts", "The service accounts that the role is granted to."),
];

const GROUP: &str = "rbac.authorization.k8s.io";
const SUBJECTS: &[&str] = &["ServiceAccount", "User", "Group"];

struct RoleBindings;

impl Strategy for RoleBindings {
    fn set_defaults(&self, object: &mut Object) {
        set_defaults(object);
    }

    fn validate_name(&self, name: &str) -> Vec<String> {
        labkit_api::validation::is_path_segment_name(name)
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate(object, &["Role", "ClusterRole"], true)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_update(object, old)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        cells(object, now)
    }
}

fn subjects(object: &Object) -> &[Value] {
    items_of(object.rest.get("subjects"))
}

pub(crate) fn set_defaults(object: &mut Object) {
    if let Some(role) = object.rest.entry("roleRef").or_insert_with(|| json!({})).as_object_mut()
        && role.get("apiGroup").is_none_or(|group| group == "")
    {
        role.insert("apiGroup".to_owned(), json!(GROUP));
    }
    for subject in items_mut(object.rest.get_mut("subjects")) {
        if matches!(text(subject, "kind"), "User" | "Group") && text(subject, "apiGroup").is_empty() {
            subject["apiGroup"] = json!(GROUP);
        }
    }
}

/// With `has_namespace`, a service account without a namespace is in the namespace of the binding.
pub(crate) fn validate(object: &Object, roles: &[&str], has_namespace: bool) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let role = |name: &str| object.str_at(&["roleRef", name]).unwrap_or_default();
    if role("apiGroup") != GROUP {
        errors.push(field::not_supported("roleRef.apiGroup", role("apiGroup"), &[GROUP]));
    }
    if !roles.contains(&role("kind")) {
        errors.push(field::not_supported("roleRef.kind", role("kind"), roles));
    }
    match role("name") {
        "" => errors.push(field::required("roleRef.name", "")),
        name => {
            let complaints = labkit_api::validation::is_path_segment_name(name);
            errors.extend(field::invalid_all("roleRef.name", name, complaints));
        }
    }
    for (index, subject) in subjects(object).iter().enumerate() {
        let path = |name: &str| format!("subjects[{index}].{name}");
        if text(subject, "name").is_empty() {
            errors.push(field::required(path("name"), ""));
        }
        let group = text(subject, "apiGroup");
        match text(subject, "kind") {
            "ServiceAccount" => {
                if !group.is_empty() {
                    errors.push(field::not_supported(path("apiGroup"), group, &[""]));
                }
                if !has_namespace && text(subject, "namespace").is_empty() {
                    errors.push(field::required(path("namespace"), ""));
                }
            }
            "User" | "Group" => {
                if group != GROUP {
                    errors.push(field::not_supported(path("apiGroup"), group, &[GROUP]));
                }
            }
            other => errors.push(field::not_supported(path("kind"), other, SUBJECTS)),
        }
    }
    errors
}

/// `roleRef` is immutable.
pub(crate) fn validate_update(object: &Object, old: &Object) -> Vec<StatusCause> {
    if object.rest.get("roleRef") == old.rest.get("roleRef") {
        return Vec::new();
    }
    let role = |name: &str| field::quoted(object.str_at(&["roleRef", name]).unwrap_or_default());
    let shown = format!(
        "rbac.RoleRef{{APIGroup:{}, Kind:{}, Name:{}}}",
        role("apiGroup"),
        role("kind"),
        role("name")
    );
    vec![field::invalid("roleRef", FormattedValue::literal(shown), "cannot change roleRef")]
}

pub(crate) fn cells(object: &Object, now: Timestamp) -> Vec<Value> {
    let role = |name: &str| object.str_at(&["roleRef", name]).unwrap_or_default();
    let named = |kind: &str| {
        let of_kind = subjects(object).iter().filter(|subject| text(subject, "kind") == kind);
        let name = |subject: &Value| match (kind, text(subject, "namespace"), text(subject, "name")) {
            ("ServiceAccount", namespace, name) => format!("{namespace}/{name}"),
            (_, _, name) => name.to_owned(),
        };
        json!(of_kind.map(name).collect::<Vec<_>>().join(", "))
    };
    vec![
        json!(format!("{}/{}", role("kind"), role("name"))),
        table::age(object, now),
        named("User"),
        named("Group"),
        named("ServiceAccount"),
    ]
}
