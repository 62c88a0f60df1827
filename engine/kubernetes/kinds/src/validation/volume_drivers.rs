//! Defaults and validation of the volume sources that both pods and PersistentVolumes have.
//!
//! The types of the in-tree drivers for clouds and storage systems are frozen, so their validators name only the fields
//! that have rules. Where a PersistentVolume has its own variant of a type, it is validated as the pod's.

use std::sync::LazyLock;

use k8s_openapi::api::core::v1;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};
use regex::Regex;
use serde_json::{Map, Value, json};

use super::cursor::{Field, at, fields};

pub(crate) const ONE_TYPE: &str = "may not specify more than 1 volume type";
const HOST_PATH_TYPES: &[&str] =
    &["", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate", "File", "FileOrCreate", "Socket"];

/// Sources that no longer work, with their warnings.
pub(crate) const REMOVED: [(&str, &str); 8] = [
    ("photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"),
    ("scaleIO", "deprecated in v1.16, non-functional in v1.22+"),
    ("flocker", "deprecated in v1.22, non-functional in v1.25+"),
    ("storageos", "deprecated in v1.22, non-functional in v1.25+"),
    ("quobyte", "deprecated in v1.22, non-functional in v1.25+"),
    ("glusterfs", "deprecated in v1.25, non-functional in v1.26+"),
    ("cephfs", "deprecated in v1.28, non-functional in v1.31+"),
    ("rbd", "deprecated in v1.28, non-functional in v1.31+"),
];

/// `volume` is a pod's volume or the spec of a PersistentVolume.
pub(crate) fn set_defaults(volume: &mut Map<String, Value>) {
    for (name, source) in volume {
        let defaults = match name.as_str() {
            "hostPath" => json!({"type": ""}),
            "iscsi" => json!({"iscsiInterface": "default"}),
            "rbd" => json!({"pool": "rbd", "user": "admin", "keyring": "/etc/ceph/keyring"}),
            "azureDisk" => {
                json!({"cachingMode": "ReadWrite", "fsType": "ext4", "readOnly": false, "kind": "Shared"})
            }
            "scaleIO" => json!({"storageMode": "ThinProvisioned", "fsType": "xfs"}),
            _ => continue,
        };
        crate::kind::set_missing(source, defaults);
    }
}

pub(crate) fn has_no_backsteps(path: &str) -> Vec<String> {
    let has_some = path.split('/').any(|part| part == "..");
    has_some.then(|| "must not contain '..'".to_owned()).into_iter().collect()
}

pub(crate) fn host_path(source: Field<v1::HostPathVolumeSource>) {
    fields!(source: v1::HostPathVolumeSource { path, type_ });
    if path.require().check(has_no_backsteps).is_set() {
        type_.one_of(HOST_PATH_TYPES);
    }
}

pub(crate) fn nfs(source: Field<v1::NFSVolumeSource>) {
    fields!(source: v1::NFSVolumeSource { server, path; read_only });
    server.require();
    path.require();
    path.invalid_if(!path.text().starts_with('/'), "must be an absolute path");
}

pub(crate) fn csi_driver_name(name: Field<String>) {
    name.require().at_most_bytes(63).check(|name| is_dns1123_subdomain(&name.to_lowercase()));
}

pub(crate) fn gce_persistent_disk(source: Field<v1::GCEPersistentDiskVolumeSource>) {
    at!(source.pd_name).require();
    at!(source.partition).nonempty().between(1, 255);
}

pub(crate) fn aws_elastic_block_store(source: Field<v1::AWSElasticBlockStoreVolumeSource>) {
    at!(source.volume_id).require();
    at!(source.partition).nonempty().between(1, 255);
}

/// `unknown_prefix` is the message for a name that starts with neither `iqn`, `eui` nor `naa`.
pub(crate) fn iscsi(source: Field<v1::ISCSIVolumeSource>, unknown_prefix: &str) {
    static NAME: LazyLock<Regex> = LazyLock::new(|| {
        let iqn = r"iqn\.\d{4}-\d{2}\.[[:alnum:]\-.]+:[^,;*&$|\s]+$";
        Regex::new(&format!("{iqn}|^eui.[[:alnum:]]{{16}}$|^naa.[[:alnum:]]{{32}}$")).expect("a constant")
    });
    let check_name = |name: Field<String>| match name.text().get(..3) {
        Some("iqn" | "eui" | "naa") => name.invalid_if(!NAME.is_match(name.text()), "must be valid format"),
        _ => name.invalid(unknown_prefix),
    };
    at!(source.target_portal).require();
    at!(source.iqn).require().if_set(check_name);
    at!(source.lun).between(0, 255);
    let secret = at!(source.secret_ref);
    let needs_secret = at!(source.chap_auth_discovery).is_true() || at!(source.chap_auth_session).is_true();
    secret.required_if(needs_secret && !secret.is_set(), "");
    at!(source.initiator_name).reported_at(&source.below("initiatorname")).if_set(check_name);
}

pub(crate) fn fc(source: Field<v1::FCVolumeSource>) {
    let (targets, lun) = (at!(source.target_wwns), at!(source.lun));
    match (targets.is_empty(), at!(source.wwids).is_empty()) {
        (true, true) => targets.required("must specify either targetWWNs or wwids, but not both"),
        (false, false) => targets.invalid("targetWWNs and wwids can not be specified simultaneously"),
        _ => {}
    }
    if !targets.is_empty() {
        lun.required_if(!lun.is_set(), "lun is required if targetWWNs is specified");
        lun.between(0, 255);
    }
}

pub(crate) fn quobyte(source: Field<v1::QuobyteVolumeSource>) {
    const FORM: &str = "must be a host:port pair or multiple pairs separated by commas";
    at!(source.registry).require_with(FORM).if_set(|registry| {
        registry.invalid_if(!registry.text().split(',').all(|pair| pair.contains(':')), FORM);
    });
    at!(source.volume).require();
}

pub(crate) fn glusterfs(source: Field<v1::GlusterfsVolumeSource>) {
    at!(source.endpoints).require();
    at!(source.path).require();
}

pub(crate) fn flocker(source: Field<v1::FlockerVolumeSource>) {
    let name = at!(source.dataset_name);
    match (name.is_empty(), at!(source.dataset_uuid).is_empty()) {
        (true, true) => source.required("one of datasetName and datasetUUID is required"),
        (false, false) => {
            source.invalid_as("resource", "datasetName and datasetUUID can not be specified simultaneously");
        }
        _ => {}
    }
    name.invalid_if(name.text().contains('/'), "must not contain '/'");
}

pub(crate) fn rbd(source: Field<v1::RBDVolumeSource>) {
    at!(source.monitors).require();
    at!(source.image).require();
}

pub(crate) fn cephfs(source: Field<v1::CephFSVolumeSource>) {
    at!(source.monitors).require();
}

pub(crate) fn cinder(source: Field<v1::CinderVolumeSource>) {
    at!(source.volume_id).require();
    at!(source.secret_ref).if_set(|secret| _ = at!(secret.name).require());
}

pub(crate) fn flex_volume(source: Field<v1::FlexVolumeSource>) {
    at!(source.driver).require();
    for (key, option) in at!(source.options).entries() {
        let domain = format!(".{}", key.split('/').next().unwrap_or_default().to_lowercase());
        if domain.ends_with(".kubernetes.io") || domain.ends_with(".k8s.io") {
            option.invalid_as(key, "kubernetes.io and k8s.io namespaces are reserved");
        }
    }
}

pub(crate) fn azure_file(source: Field<v1::AzureFileVolumeSource>) {
    at!(source.secret_name).require();
    at!(source.share_name).require();
}

pub(crate) fn azure_disk(source: Field<v1::AzureDiskVolumeSource>) {
    let (kind, uri) = (at!(source.kind), at!(source.disk_uri));
    at!(source.disk_name).require();
    uri.require();
    at!(source.caching_mode).one_of(&["None", "ReadOnly", "ReadWrite"]);
    kind.one_of(&["Dedicated", "Managed", "Shared"]);
    let (prefix, form) = if kind.is("Managed") {
        (
            "/subscriptions/",
            "{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}",
        )
    } else {
        ("https://", "{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd")
    };
    if !uri.text().starts_with(prefix) {
        uri.unsupported(&[&format!("{prefix}{form}")]);
    }
}

pub(crate) fn scale_io(source: Field<v1::ScaleIOVolumeSource>) {
    at!(source.gateway).require();
    at!(source.system).require();
    at!(source.volume_name).require();
}

pub(crate) fn storageos(source: Field<v1::StorageOSVolumeSource>) {
    at!(source.volume_name).require().check(is_dns1123_label);
    at!(source.volume_namespace).check(is_dns1123_label);
    at!(source.secret_ref).if_set(|secret| _ = at!(secret.name).require());
}
