//! PersistentVolumeClaims. Counterpart: `pkg/registry/core/persistentvolumeclaim`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use super::persistent_volumes::{
    CLASS_ANNOTATION, access_modes, or_unset, validate_access_modes, validate_positive,
};
use crate::json::{spec_of, text};
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::field;
use labkit_api::Quantity;

pub static KIND: Kind = Kind {
    short_names: &["pvc"],
    columns: &[
        Column::text("Status", "The phase of the claim."),
        Column::text("Volume", "The volume that the claim is bound to."),
        Column::text("Capacity", "The size of that volume."),
        Column::text("Access Modes", "How nodes may mount that volume."),
        Column::text("StorageClass", "The class of storage that is claimed."),
        Column::text("VolumeAttributesClass", "The class of the volume's attributes."),
        AGE,
        Column::wide("VolumeMode", "Whether the volume is a file system or a block device."),
    ],
    subresources: &[Subresource::Status],
    returns_deleted_object: true,
    ..Kind::defaults_for::<PersistentVolumeClaim>(&PersistentVolumeClaims)
};

struct PersistentVolumeClaims;

impl Strategy for PersistentVolumeClaims {
    fn set_defaults(&self, object: &mut Object) {
        kind::set_missing_fields(object, &["spec"], json!({"volumeMode": "Filesystem"}));
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({"phase": "Pending"}))
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let mut errors = validate_access_modes(spec, "spec.accessModes");
        match object.at(&["spec", "resources", "requests", "storage"]) {
            None => errors.push(field::required("spec.resources[storage]", "")),
            Some(storage) => errors.extend(validate_positive(storage, "spec.resources[storage]")),
        }
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let is_bound = old.str_at(&["status", "phase"]) == Some("Bound");
        let frozen = |object: &Object| {
            let mut object = object.clone();
            // The binder sets the volume's name, and a bound claim may request more storage.
            if old.str_at(&["spec", "volumeName"]).unwrap_or_default().is_empty() {
                object.remove_at(&["spec", "volumeName"]);
            }
            if old.at(&["spec", "storageClassName"]).is_none() {
                object.remove_at(&["spec", "storageClassName"]);
            }
            if is_bound {
                object.remove_at(&["spec", "resources", "requests"]);
                object.remove_at(&["spec", "volumeAttributesClassName"]);
            }
            object.rest.remove("spec")
        };
        if frozen(object) == frozen(old) {
            return Vec::new();
        }
        let detail = "spec is immutable after creation except resources.requests and volumeAttributesClassName for \
                      bound claims";
        vec![field::forbidden("spec", detail)]
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        let volume = text(spec, "volumeName");
        let status = object.rest.get("status").filter(|_| !volume.is_empty()).unwrap_or(&Value::Null);
        let capacity = status.get("capacity").and_then(|capacity| capacity.get("storage")?.as_str());
        let phase = object.str_at(&["status", "phase"]).unwrap_or_default();
        vec![
            json!(if object.metadata.is_being_deleted() { "Terminating" } else { phase }),
            json!(volume),
            json!(capacity.unwrap_or_default()),
            json!(access_modes(status)),
            json!(text(spec, "storageClassName")),
            json!(or_unset(text(spec, "volumeAttributesClassName"))),
            table::age(object, now),
            json!(or_unset(text(spec, "volumeMode"))),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

fn warnings(claim: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    if claim.metadata.annotations.contains_key(CLASS_ANNOTATION) {
        let why = "deprecated since v1.8; use \"storageClassName\" attribute instead";
        warnings.push(format!("metadata.annotations[{CLASS_ANNOTATION}]: {why}"));
    }
    for part in ["requests", "limits"] {
        let amount = claim.at(&["spec", "resources", part, "storage"]).map(Quantity::from_value);
        if let Some(Ok(amount)) = amount
            && amount.milli() % 1_000 != 0
        {
            let amount = amount.to_string();
            warnings.push(format!(
                "spec.resources.{part}[storage]: fractional byte value {amount:?} is invalid, must be an integer"
            ));
        }
    }
    warnings
}
