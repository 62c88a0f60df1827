//! StorageClasses. Counterpart: `pkg/registry/storage/storageclass`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{items_of, list};
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::pod_spec::warnings::warnings_about_labels;
use crate::table;
use crate::validation::field;

pub static KIND: Kind = Kind {
    short_names: &["sc"],
    columns: &[
        Column::text("Provisioner", "The provisioner of the volumes."),
        Column::text("ReclaimPolicy", "What happens to a volume after its claim is deleted."),
        Column::text("VolumeBindingMode", "When a claim is bound to a volume."),
        Column {
            format: "boolean",
            ..Column::text("AllowVolumeExpansion", "Whether volumes can be expanded.")
        },
        AGE,
    ],
    ..Kind::defaults_for::<StorageClass>(&StorageClasses)
};

const BINDING_MODES: &[&str] = &["Immediate", "WaitForFirstConsumer"];
const RECLAIM_POLICIES: &[&str] = &["Delete", "Retain"];

/// Annotations of the default class, for claims that name none. The second one is deprecated.
const IS_DEFAULT_ANNOTATIONS: [&str; 2] =
    ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];

pub fn is_default(class: &Object) -> bool {
    let annotations = &class.metadata.annotations;
    IS_DEFAULT_ANNOTATIONS.iter().any(|name| annotations.get(*name).is_some_and(|value| value == "true"))
}

struct StorageClasses;

impl Strategy for StorageClasses {
    fn set_defaults(&self, object: &mut Object) {
        object.rest.entry("reclaimPolicy").or_insert(json!("Delete"));
        object.rest.entry("volumeBindingMode").or_insert(json!("Immediate"));
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let text = |name: &str| object.str_at(&[name]).unwrap_or_default();
        let mut errors = Vec::new();
        if text("provisioner").is_empty() {
            errors.push(field::required("provisioner", ""));
        }
        for (name, known) in [("reclaimPolicy", RECLAIM_POLICIES), ("volumeBindingMode", BINDING_MODES)] {
            if !known.contains(&text(name)) {
                errors.push(field::not_supported(name, text(name), known));
            }
        }
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let of = |object: &Object, name: &str| object.rest.get(name).unwrap_or(&Value::Null).clone();
        let mut errors = Vec::new();
        for name in ["parameters", "provisioner", "reclaimPolicy"] {
            if of(object, name) != of(old, name) {
                errors.push(field::forbidden(name, &format!("updates to {name} are forbidden.")));
            }
        }
        let name = "volumeBindingMode";
        errors.extend(field::validate_immutable_field(name, &of(object, name), &of(old, name)));
        errors
    }

    fn name_cell(&self, object: &Object) -> String {
        let name = object.metadata.name.clone();
        if is_default(object) { name + " (default)" } else { name }
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let text = |name: &str| json!(object.str_at(&[name]).unwrap_or_default());
        vec![
            text("provisioner"),
            text("reclaimPolicy"),
            text("volumeBindingMode"),
            json!(object.at(&["allowVolumeExpansion"]) == Some(&json!(true))),
            table::age(object, now),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

fn warnings(class: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    let topologies = items_of(class.rest.get("allowedTopologies")).iter();
    for (index, topology) in topologies.enumerate() {
        let path = format!("allowedTopologies[{index}].matchLabelExpressions");
        warnings_about_labels(list(topology, "matchLabelExpressions"), &path, &mut warnings);
    }
    warnings
}
