//! PersistentVolumes. Counterpart: `pkg/registry/core/persistentvolume`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::PersistentVolume;
use labkit_api::{Object, Quantity, StatusCause};
use serde_json::{Map, Value, json};

use crate::json::{list, spec_of, text};
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::pod_spec::warnings::warnings_about_labels;
use crate::table;
use crate::validation::field;

pub static KIND: Kind = Kind {
    short_names: &["pv"],
    columns: &[
        Column::text("Capacity", "The size of the volume."),
        Column::text("Access Modes", "How nodes may mount the volume."),
        Column::text("Reclaim Policy", "What happens to the volume after its claim is deleted."),
        Column::text("Status", "The phase of the volume."),
        Column::text("Claim", "The claim that the volume is bound to."),
        Column::text("StorageClass", "The class of the volume."),
        Column::text("VolumeAttributesClass", "The class of the volume's attributes."),
        Column::text("Reason", "Why the volume is in its phase."),
        AGE,
        Column::wide("VolumeMode", "Whether the volume is a file system or a block device."),
    ],
    subresources: &[Subresource::Status],
    returns_deleted_object: true,
    ..Kind::defaults_for::<PersistentVolume>(&PersistentVolumes)
};

pub(crate) const ACCESS_MODES: &[&str] =
    &["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
const RECLAIM_POLICIES: &[&str] = &["Delete", "Recycle", "Retain"];

/// Spec fields that are not volume sources.
const COMMON: [&str; 9] = [
    "capacity",
    "accessModes",
    "claimRef",
    "persistentVolumeReclaimPolicy",
    "storageClassName",
    "mountOptions",
    "volumeMode",
    "nodeAffinity",
    "volumeAttributesClassName",
];

struct PersistentVolumes;

impl Strategy for PersistentVolumes {
    fn set_defaults(&self, object: &mut Object) {
        kind::set_missing_fields(
            object,
            &["spec"],
            json!({"persistentVolumeReclaimPolicy": "Retain", "volumeMode": "Filesystem"}),
        );
        kind::set_missing_fields(object, &["spec", "hostPath"], json!({"type": ""}));
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({"phase": "Pending"}))
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let mut errors = validate_access_modes(spec, "spec.accessModes");
        match spec.get("capacity").and_then(|capacity| capacity.get("storage")) {
            None if spec.get("capacity").is_none() => errors.push(field::required("spec.capacity", "")),
            None => errors.push(field::not_supported(
                "spec.capacity",
                spec["capacity"].to_string().as_str(),
                &["storage"],
            )),
            Some(storage) => errors.extend(validate_positive(storage, "spec.capacity[storage]")),
        }
        let policy = text(spec, "persistentVolumeReclaimPolicy");
        if !RECLAIM_POLICIES.contains(&policy) {
            errors.push(field::not_supported("spec.persistentVolumeReclaimPolicy", policy, RECLAIM_POLICIES));
        }
        let sources: Vec<String> = source(object).keys().cloned().collect();
        if sources.is_empty() {
            errors.push(field::required("spec", "must specify a volume type"));
        }
        for extra in sources.iter().skip(1) {
            errors.push(field::forbidden(format!("spec.{extra}"), "may not specify more than 1 volume type"));
        }
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let mut errors = Vec::new();
        if source(object) != source(old) {
            let detail = "spec.persistentvolumesource is immutable after creation";
            errors.push(field::forbidden("spec.persistentvolumesource", detail));
        }
        let mode = |object: &Object| object.at(&["spec", "volumeMode"]).unwrap_or(&Value::Null).clone();
        errors.extend(field::validate_immutable_field("spec.volumeMode", &mode(object), &mode(old)));
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        let claim =
            spec.get("claimRef").map(|claim| format!("{}/{}", text(claim, "namespace"), text(claim, "name")));
        let phase = object.str_at(&["status", "phase"]).unwrap_or_default();
        vec![
            json!(object.str_at(&["spec", "capacity", "storage"]).unwrap_or("0")),
            json!(access_modes(spec)),
            json!(text(spec, "persistentVolumeReclaimPolicy")),
            json!(if object.metadata.is_being_deleted() { "Terminating" } else { phase }),
            json!(claim.unwrap_or_default()),
            json!(text(spec, "storageClassName")),
            json!(or_unset(text(spec, "volumeAttributesClassName"))),
            json!(object.str_at(&["status", "reason"]).unwrap_or_default()),
            table::age(object, now),
            json!(or_unset(text(spec, "volumeMode"))),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

/// Volume sources that are no longer supported, with their warnings.
const OLD_SOURCES: [(&str, &str); 6] = [
    ("cephfs", "deprecated in v1.28, non-functional in v1.31+"),
    ("photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"),
    ("scaleIO", "deprecated in v1.16, non-functional in v1.22+"),
    ("storageos", "deprecated in v1.22, non-functional in v1.25+"),
    ("glusterfs", "deprecated in v1.25, non-functional in v1.26+"),
    ("rbd", "deprecated in v1.28, non-functional in v1.31+"),
];

/// Deprecated annotation for the storage class.
pub const CLASS_ANNOTATION: &str = "volume.beta.kubernetes.io/storage-class";

fn warnings(volume: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    for (name, why) in [
        (CLASS_ANNOTATION, "deprecated since v1.8; use \"storageClassName\" attribute instead"),
        (
            "volume.beta.kubernetes.io/mount-options",
            "deprecated since v1.31; use \"mountOptions\" attribute instead",
        ),
    ] {
        if volume.metadata.annotations.contains_key(name) {
            warnings.push(format!("metadata.annotations[{name}]: {why}"));
        }
    }
    let spec = spec_of(volume);
    if text(spec, "persistentVolumeReclaimPolicy") == "Recycle" {
        let why = "The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic \
                   provisioning.";
        warnings.push(format!("spec.persistentVolumeReclaimPolicy: {why}"));
    }
    for (index, term) in list(&spec["nodeAffinity"]["required"], "nodeSelectorTerms").iter().enumerate() {
        let path = format!("spec.nodeAffinity.required.nodeSelectorTerms[{index}].matchExpressions");
        warnings_about_labels(list(term, "matchExpressions"), &path, &mut warnings);
    }
    let old = OLD_SOURCES.iter().filter(|(source, _)| spec.get(source).is_some());
    warnings.extend(old.map(|(source, why)| format!("spec.{source}: {why}")));
    warnings
}

pub(crate) fn or_unset(text: &str) -> &str {
    if text.is_empty() { "<unset>" } else { text }
}

/// Returns the volume source.
fn source(object: &Object) -> Map<String, Value> {
    let mut spec = object.rest.get("spec").and_then(Value::as_object).cloned().unwrap_or_default();
    spec.retain(|name, _| !COMMON.contains(&name.as_str()));
    spec
}

/// The cell ACCESS MODES, such as `RWO,ROX`.
pub(crate) fn access_modes(spec: &Value) -> String {
    let short = |mode: &Value| match mode.as_str().unwrap_or_default() {
        "ReadWriteOnce" => "RWO",
        "ReadOnlyMany" => "ROX",
        "ReadWriteMany" => "RWX",
        "ReadWriteOncePod" => "RWOP",
        _ => "",
    };
    list(spec, "accessModes").iter().map(short).collect::<Vec<_>>().join(",")
}

pub(crate) fn validate_access_modes(spec: &Value, path: &str) -> Vec<StatusCause> {
    let modes = list(spec, "accessModes");
    if modes.is_empty() {
        return vec![field::required(path, "at least 1 access mode is required")];
    }
    let modes = modes.iter().filter_map(Value::as_str).filter(|mode| !ACCESS_MODES.contains(mode));
    modes.map(|mode| field::not_supported(path, mode, ACCESS_MODES)).collect()
}

/// Checks that a storage quantity is greater than zero.
pub(crate) fn validate_positive(quantity: &Value, path: &str) -> Option<StatusCause> {
    match Quantity::from_value(quantity) {
        Ok(amount) if amount.milli() > 0 => None,
        Ok(_) => Some(field::invalid(path, quantity, "must be greater than zero")),
        Err(error) => Some(field::invalid(path, quantity, &error)),
    }
}
