//! The volumes of `rancher.io/local-path`: a directory on the node of the claim's first pod. The real provisioner is a
//! Deployment. Here the controller manager does its work, with `--enable-hostpath-provisioner`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{
    HostPathVolumeSource, NodeSelector, NodeSelectorRequirement, NodeSelectorTerm, PersistentVolume,
    PersistentVolumeClaim, PersistentVolumeSpec, VolumeNodeAffinity,
};
use k8s_openapi::api::storage::v1::StorageClass;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_client::reference;

use super::{PROVISIONED_BY, SELECTED_NODE, annotation};
use crate::objects::{name, uid};

pub(super) const LOCAL_PATH: &str = "rancher.io/local-path";

/// Returns the volume for a claim, or the message of the event `ProvisioningFailed`.
pub(super) fn volume(
    claim: &PersistentVolumeClaim,
    class: &StorageClass,
) -> Result<PersistentVolume, String> {
    let failed = |why: &str| format!("failed to provision volume with StorageClass {:?}: {why}", name(class));
    let spec = claim.spec.clone().unwrap_or_default();
    if spec.volume_mode.as_deref() == Some("Block") {
        return Err(failed("rancher.io/local-path does not support block volume provisioning"));
    }
    if spec.access_modes.iter().flatten().any(|mode| !mode.starts_with("ReadWriteOnce")) {
        return Err(failed("NodePath only supports ReadWriteOnce and ReadWriteOncePod access modes"));
    }
    let node = annotation(claim, SELECTED_NODE).ok_or_else(|| failed("no node was specified"))?;
    let volume_name = format!("pvc-{}", uid(claim));
    let namespace = claim.metadata.namespace.as_deref().unwrap_or_default();
    let path = format!("/opt/local-path-provisioner/{volume_name}_{namespace}_{}", name(claim));
    let storage = spec.resources.and_then(|resources| resources.requests?.remove("storage"));
    let policy = class.reclaim_policy.clone().unwrap_or_else(|| "Delete".to_owned());
    Ok(PersistentVolume {
        metadata: ObjectMeta {
            name: Some(volume_name),
            annotations: Some(BTreeMap::from([(PROVISIONED_BY.to_owned(), LOCAL_PATH.to_owned())])),
            ..Default::default()
        },
        spec: Some(PersistentVolumeSpec {
            access_modes: spec.access_modes,
            capacity: Some(BTreeMap::from([("storage".to_owned(), storage.unwrap_or_default())])),
            claim_ref: Some(reference(claim)),
            host_path: Some(HostPathVolumeSource { path, type_: Some("DirectoryOrCreate".to_owned()) }),
            node_affinity: Some(affinity(node)),
            persistent_volume_reclaim_policy: Some(policy),
            storage_class_name: Some(name(class).to_owned()),
            ..Default::default()
        }),
        status: None,
    })
}

fn affinity(node: &str) -> VolumeNodeAffinity {
    let requirement = NodeSelectorRequirement {
        key: "kubernetes.io/hostname".to_owned(),
        operator: "In".to_owned(),
        values: Some(vec![node.to_owned()]),
    };
    let term = NodeSelectorTerm { match_expressions: Some(vec![requirement]), match_fields: None };
    VolumeNodeAffinity { required: Some(NodeSelector { node_selector_terms: vec![term] }) }
}
