//! PersistentVolumes. Counterpart: `pkg/registry/core/persistentvolume`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{self, PersistentVolume};
use labkit_api::json::{list, spec_of, text};
use labkit_api::{Object, StatusCause};
use serde_json::{Map, Value, json};

use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::pod_spec::warnings::of_node_selector_term;
use crate::table;
use crate::validation::cursor::{Field, Union, at, fields, validate_change, validate_object, warnings_of};
use crate::validation::field;
use crate::validation::volume_drivers::{self as drivers, has_no_backsteps};
use crate::validation::{selectors, volume_claims};
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};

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
        if let Some(Value::Object(spec)) = object.rest.get_mut("spec") {
            drivers::set_defaults(spec);
        }
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({"phase": "Pending"}))
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |volume: Field<PersistentVolume>| validate_spec(at!(volume.spec), false))
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let [after, before] = [object, old].map(|volume| {
            let mut source = source(volume);
            drivers::set_defaults(&mut source);
            Value::Object(source)
        });
        validate_change::<PersistentVolume>(object, old, |new, old| {
            if after != before {
                let changes = field::diff("core.v1.PersistentVolumeSource", &before, &after);
                let detail = format!("spec.persistentvolumesource is immutable after creation\n{changes}");
                new.below("spec.persistentvolumesource").forbidden(&detail);
            }
            at!(new.spec.volume_mode)
                .reported_at(&new.below("volumeMode"))
                .immutable(at!(old.spec.volume_mode));
            let (affinity, before) = (at!(new.spec.node_affinity), at!(old.spec.node_affinity));
            let detail = "field is immutable, except for updating from beta label to GA";
            let is_changed = before.is_set() && affinity.value != before.value;
            affinity.reported_at(&new.below("nodeAffinity")).invalid_if(is_changed, detail);
            let class = at!(new.spec.volume_attributes_class_name);
            let is_removed = at!(old.spec.volume_attributes_class_name).is_set() && !class.is_set();
            class.forbidden_if(is_removed, "update from non-nil value to nil is forbidden");
        })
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
        warnings_of::<PersistentVolume>(object, |volume| warn(volume, object))
    }
}

/// Deprecated annotation for the storage class.
pub const CLASS_ANNOTATION: &str = "volume.beta.kubernetes.io/storage-class";
/// Names a group that upstream's kubelet adds to the pods that use the volume.
const GROUP_ANNOTATION: &str = "pv.beta.kubernetes.io/gid";

fn warn(volume: Field<PersistentVolume>, object: &Object) {
    let annotations = [
        (CLASS_ANNOTATION, "deprecated since v1.8; use \"storageClassName\" attribute instead"),
        (
            "volume.beta.kubernetes.io/mount-options",
            "deprecated since v1.31; use \"mountOptions\" attribute instead",
        ),
    ];
    for (name, why) in
        annotations.into_iter().filter(|(name, _)| object.metadata.annotations.contains_key(*name))
    {
        at!(volume.metadata.annotations).key(name).warn(why);
    }
    if object.metadata.annotations.contains_key(GROUP_ANNOTATION) {
        volume.warn_verbatim(format!(
            "labkit: the annotation {GROUP_ANNOTATION} has no effect. Set supplementalGroups in the pod instead."
        ));
    }
    let spec = at!(volume.spec);
    if at!(spec.persistent_volume_reclaim_policy).is("Recycle") {
        at!(spec.persistent_volume_reclaim_policy).warn(
            "The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic \
             provisioning.",
        );
    }
    at!(spec.node_affinity.required.node_selector_terms).each(of_node_selector_term);
    for (source, why) in drivers::REMOVED.into_iter().filter(|(source, _)| spec.value.get(source).is_some()) {
        spec.below(source).warn(why);
    }
}

/// `is_inline` is true for the spec in a VolumeAttachment, which describes only a CSI volume.
pub(crate) fn validate_spec(spec: Field<v1::PersistentVolumeSpec>, is_inline: bool) {
    const INLINE: &str = "may not be specified in the context of inline volumes";
    let (capacity, modes, affinity) = (at!(spec.capacity), at!(spec.access_modes), at!(spec.node_affinity));
    let (policy, class) = (at!(spec.persistent_volume_reclaim_policy), at!(spec.storage_class_name));
    let csi = at!(spec.csi);
    if is_inline {
        [*at!(spec.claim_ref), *capacity, *affinity, *class]
            .iter()
            .for_each(|field| field.forbidden_if_set(INLINE));
        csi.required_if(!csi.is_set(), "has to be specified in the context of inline volumes");
    }
    volume_claims::validate_access_modes(modes.require());
    if !is_inline && (capacity.require().entries().len() != 1 || !capacity.entry("storage").is_set()) {
        capacity.unsupported(&["storage"]);
    }
    for (_, size) in capacity.entries() {
        if let Some(negative) = size.amount().map(|size| size.value() as i64).filter(|size| *size < 0) {
            size.invalid_as(negative, "must be a valid resource quantity");
        }
        size.above_zero("must be greater than zero");
    }
    policy.one_of(&["Delete", "Recycle", "Retain"]);
    if affinity.is_set() {
        fields!(affinity: v1::VolumeNodeAffinity { required });
        required.required_if(!required.is_set(), "must specify required node constraints");
        required.if_set(selectors::node_selector);
    }
    validate_source(spec);
    let recycles_root = at!(spec.host_path.path).is("/") && policy.is("Recycle");
    policy.forbidden_if(recycles_root, "may not be 'recycle' for a hostPath mount of '/'");
    class.check(is_dns1123_subdomain);
    at!(spec.volume_mode).one_of(volume_claims::VOLUME_MODES);
    at!(spec.volume_attributes_class_name).if_set(|name| {
        name.require_with("an empty string is disallowed").check(is_dns1123_subdomain);
        csi.required_if(!csi.is_set(), "has to be specified when using volumeAttributesClassName");
    });
}

fn validate_source(spec: Field<v1::PersistentVolumeSpec>) {
    fields!(spec: v1::PersistentVolumeSpec {
        host_path, gce_persistent_disk, aws_elastic_block_store, glusterfs, flocker, nfs, rbd, quobyte,
        cephfs, iscsi, cinder, fc, flex_volume, azure_file, vsphere_volume, photon_persistent_disk,
        portworx_volume, azure_disk, scale_io, local, storageos, csi, node_affinity;
        access_modes, capacity, claim_ref, mount_options, persistent_volume_reclaim_policy,
        storage_class_name, volume_attributes_class_name, volume_mode
    });
    let mut sources = Union::new(drivers::ONE_TYPE);
    sources.member(host_path, drivers::host_path);
    sources.member(gce_persistent_disk, |source| {
        drivers::gce_persistent_disk(source.reported_at(&spec.below("persistentDisk")));
    });
    sources.member(aws_elastic_block_store, drivers::aws_elastic_block_store);
    sources.member(glusterfs, |source| {
        drivers::glusterfs(source.cast());
        at!(source.endpoints_namespace).check(is_dns1123_label);
    });
    sources.member(flocker, drivers::flocker);
    sources.member(nfs, drivers::nfs);
    sources.member(rbd.cast(), drivers::rbd);
    sources.member(quobyte, drivers::quobyte);
    sources.member(cephfs.reported_at(&spec.below("cephFS")), |_| drivers::cephfs(cephfs.cast()));
    sources.member(iscsi, |source| {
        drivers::iscsi(source.cast(), "must be valid format");
        at!(source.secret_ref).if_set(|secret| _ = at!(secret.name).require());
    });
    sources.member(cinder, |source| {
        drivers::cinder(source.cast());
        at!(source.secret_ref).if_set(|secret| _ = at!(secret.namespace).require());
    });
    sources.member(fc, drivers::fc);
    sources.member(flex_volume.cast(), drivers::flex_volume);
    sources.member(azure_file, |source| {
        drivers::azure_file(source.cast());
        at!(source.secret_namespace).if_set(|namespace| _ = namespace.require());
    });
    sources.member(vsphere_volume, |source| _ = at!(source.volume_path).require());
    sources.member(photon_persistent_disk, |source| _ = at!(source.pd_id).require());
    sources.member(portworx_volume, |source| _ = at!(source.volume_id).require());
    sources.member(azure_disk, drivers::azure_disk);
    sources.member(scale_io.cast(), drivers::scale_io);
    sources.member(local, |source| {
        fields!(source: v1::LocalVolumeSource { path; fs_type });
        path.require().check(has_no_backsteps);
        node_affinity.required_if(!node_affinity.is_set(), "Local volume requires node affinity");
    });
    sources.member(storageos, |source| {
        drivers::storageos(source.cast());
        at!(source.secret_ref).if_set(|secret| _ = at!(secret.namespace).require());
    });
    sources.member(csi, validate_csi);
    spec.required_if(!sources.is_set, "must specify a volume type");
}

fn validate_csi(source: Field<v1::CSIPersistentVolumeSource>) {
    fields!(source: v1::CSIPersistentVolumeSource {
        driver, volume_handle, controller_publish_secret_ref, controller_expand_secret_ref,
        node_publish_secret_ref, node_expand_secret_ref;
        fs_type, node_stage_secret_ref, read_only, volume_attributes
    });
    drivers::csi_driver_name(driver);
    volume_handle.require();
    let secrets = [
        controller_publish_secret_ref,
        controller_expand_secret_ref,
        node_publish_secret_ref,
        node_expand_secret_ref,
    ];
    for secret in secrets.into_iter().filter(|secret| secret.is_set()) {
        fields!(secret: v1::SecretReference { name, namespace });
        name.require().check(is_dns1123_subdomain);
        namespace.require().check(is_dns1123_label);
    }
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
