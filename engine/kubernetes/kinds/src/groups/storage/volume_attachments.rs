//! VolumeAttachments. Counterpart: `pkg/registry/storage/volumeattachment`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::{self, VolumeAttachment};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::groups::core::persistent_volumes;
use crate::kind::{AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use crate::validation::volume_drivers::csi_driver_name;
use labkit_api::validation::is_dns1123_subdomain;

pub static KIND: Kind = Kind {
    columns: &[
        Column::text("Attacher", "The driver that attaches the volume."),
        Column::text("PV", "The volume."),
        Column::text("Node", "The node that the volume is attached to."),
        Column::text("Attached", "Whether the volume is attached."),
        AGE,
    ],
    subresources: &[Subresource::Status],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<VolumeAttachment>(&VolumeAttachments)
};

struct VolumeAttachments;

impl Strategy for VolumeAttachments {
    fn new_status(&self) -> Option<Value> {
        Some(json!({"attached": false}))
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<VolumeAttachment>(object, old, |new, old| at!(new.spec).immutable(at!(old.spec)))
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let text = |path: &[&str]| json!(object.str_at(path).unwrap_or_default());
        let attached = object.at(&["status", "attached"]) == Some(&json!(true));
        vec![
            text(&["spec", "attacher"]),
            text(&["spec", "source", "persistentVolumeName"]),
            text(&["spec", "nodeName"]),
            json!(attached.to_string()),
            table::age(object, now),
        ]
    }
}

fn validate(attachment: Field<VolumeAttachment>) {
    const EXACTLY_ONE: &str = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
    let spec = at!(attachment.spec);
    fields!(spec: v1::VolumeAttachmentSpec { attacher, source, node_name });
    fields!(source: v1::VolumeAttachmentSource { inline_volume_spec, persistent_volume_name });
    csi_driver_name(attacher);
    match (inline_volume_spec.is_set(), persistent_volume_name.is_set()) {
        (false, false) => source.required(EXACTLY_ONE),
        (true, true) => source.forbidden(EXACTLY_ONE),
        (true, false) => persistent_volumes::validate_spec(inline_volume_spec, true),
        (false, true) => {
            _ = persistent_volume_name.require_with("must specify non empty persistentVolumeName")
        }
    }
    node_name.or_zero().check(is_dns1123_subdomain);
    persistent_volume_name.check(is_dns1123_subdomain);
}
