//! Namespaces. The finalizer `kubernetes` in their spec blocks the deletion until their content is deleted.
//! Counterpart: `pkg/registry/core/namespace`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{self, Namespace};
use labkit_api::Object;
use labkit_api::json::items_of;
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource, restore_field};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::metadata::is_known_finalizer;
use labkit_api::StatusCause;
use labkit_api::validation::{is_dns1123_label, is_qualified_name};

pub static KIND: Kind = Kind {
    short_names: &["ns"],
    columns: &[Column::text("Status", "The status of the namespace"), AGE],
    subresources: &[Subresource::Finalize, Subresource::Status],
    selectable_fields: &["status.phase"],
    is_eager: true,
    deletes_collections: false,
    ..Kind::defaults_for::<Namespace>(&Namespaces)
};

/// Namespaces that cannot be deleted.
pub const UNDELETABLE: &[&str] = &["default", "kube-system", "kube-public"];

struct Namespaces;

impl Strategy for Namespaces {
    fn set_defaults(&self, object: &mut Object) {
        // This label lets namespace selectors match a single namespace.
        let name = object.metadata.name.clone();
        if !name.is_empty() {
            object.metadata.labels.insert("kubernetes.io/metadata.name".to_owned(), name);
        }
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.rest.insert("status".to_owned(), json!({"phase": "Active"}));
        let finalizers = items_of(object.at(&["spec", "finalizers"])).to_vec();
        let kubernetes = json!("kubernetes");
        if !finalizers.contains(&kubernetes) {
            let all: Vec<Value> = finalizers.into_iter().chain([kubernetes]).collect();
            object.set_at(&["spec", "finalizers"], Value::Array(all));
        }
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        restore_field(object, old, "spec");
        restore_field(object, old, "status");
    }

    fn prepare_for_status_update(&self, object: &mut Object, old: &Object) {
        restore_field(object, old, "spec");
    }

    fn validate_name(&self, name: &str) -> Vec<String> {
        is_dns1123_label(name)
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |namespace: Field<Namespace>| {
            let spec = at!(namespace.spec);
            fields!(spec: v1::NamespaceSpec { finalizers });
            for name in finalizers.items() {
                name.reported_at(&finalizers).check(is_qualified_name).check(is_known_finalizer);
            }
        })
    }

    fn has_spec_finalizers(&self, object: &Object) -> bool {
        object
            .at(&["spec", "finalizers"])
            .and_then(Value::as_array)
            .is_some_and(|finalizers| !finalizers.is_empty())
    }

    fn begin_deletion(&self, object: &mut Object) {
        object.set_at(&["status", "phase"], json!("Terminating"));
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(object.str_at(&["status", "phase"]).unwrap_or_default()), table::age(object, now)]
    }
}
