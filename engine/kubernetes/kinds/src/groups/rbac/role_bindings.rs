//! RoleBindings. Counterpart: `pkg/registry/rbac/rolebinding`, `pkg/apis/rbac/validation`.

use jiff::Timestamp;
use k8s_openapi::api::rbac::v1::{self, RoleBinding};
use labkit_api::json::{items_mut, items_of, text};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use labkit_api::validation::{is_dns1123_subdomain, is_path_segment_name};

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

struct RoleBindings;

impl Strategy for RoleBindings {
    fn set_defaults(&self, object: &mut Object) {
        set_defaults(object);
    }

    fn validate_name(&self, name: &str) -> Vec<String> {
        labkit_api::validation::is_path_segment_name(name)
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |binding| validate(binding, true))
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

/// A service account without a namespace is in the namespace of the binding, if that has one.
pub(super) fn validate(binding: Field<RoleBinding>, is_namespaced: bool) {
    fields!(binding: RoleBinding { role_ref, subjects; metadata });
    fields!(role_ref: v1::RoleRef { api_group, kind, name });
    api_group.one_of(&[GROUP]);
    kind.or_zero().one_of(if is_namespaced { &["Role", "ClusterRole"] } else { &["ClusterRole"] });
    name.require().check(is_path_segment_name);
    for subject in subjects.items() {
        fields!(subject: v1::Subject { name, kind, api_group, namespace });
        let name = name.require();
        match kind.text() {
            "ServiceAccount" => {
                name.check(is_dns1123_subdomain);
                api_group.one_of(&[""]);
                namespace.required_if(!is_namespaced && namespace.is_empty(), "");
            }
            "User" | "Group" => api_group.one_of(&[GROUP]),
            _ => kind.unsupported(&["ServiceAccount", "User", "Group"]),
        }
    }
}

pub(super) fn validate_update(object: &Object, old: &Object) -> Vec<StatusCause> {
    validate_change::<RoleBinding>(object, old, |new, old| {
        at!(new.role_ref)
            .invalid_if(at!(new.role_ref).value != at!(old.role_ref).value, "cannot change roleRef");
    })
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
