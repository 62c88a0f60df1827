//! Starts the provisioning of a volume for a claim. An external provisioner creates the volume. The controller itself
//! creates only hostPath volumes, with `--enable-hostpath-provisioner`. Counterparts: `provisionClaim`,
//! `pkg/volume/hostpath`.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{
    HostPathVolumeSource, PersistentVolume, PersistentVolumeClaim, PersistentVolumeSpec,
};
use k8s_openapi::api::storage::v1::StorageClass;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::ObjectKey;
use labkit_client::{EventType, reference};

use super::claims::default_class;
use super::local_path::{self, LOCAL_PATH};
use super::{BOUND_BY_CONTROLLER, Binder, PROVISIONED_BY, annotation, matching};
use crate::objects::{name, uid};
use crate::worker::ReconcileError;

pub(super) const HOST_PATH: &str = "kubernetes.io/host-path";

/// Protects the volume until the controller has deleted its data.
pub(super) const DELETION_FINALIZER: &str = "kubernetes.io/pv-controller";

/// Annotations that tell external provisioners to start. The second one is deprecated.
const PROVISIONER: [&str; 2] =
    ["volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"];

/// Provisioners that were built in once, and the CSI drivers that replace them.
const MIGRATED: [(&str, &str); 7] = [
    ("kubernetes.io/aws-ebs", "ebs.csi.aws.com"),
    ("kubernetes.io/azure-disk", "disk.csi.azure.com"),
    ("kubernetes.io/azure-file", "file.csi.azure.com"),
    ("kubernetes.io/cinder", "cinder.csi.openstack.org"),
    ("kubernetes.io/gce-pd", "pd.csi.storage.gke.io"),
    ("kubernetes.io/portworx-volume", "pxd.portworx.com"),
    ("kubernetes.io/vsphere-volume", "csi.vsphere.vmware.com"),
];

/// Who creates the volumes of a class.
#[derive(Debug, PartialEq, Eq)]
enum Provisioner<'a> {
    HostPath,
    LocalPath,
    External(&'a str),
}

fn provisioner(class: &StorageClass, has_host_path: bool) -> Result<Provisioner<'_>, String> {
    let name = class.provisioner.as_str();
    if let Some((_, driver)) = MIGRATED.iter().find(|(old, _)| *old == name) {
        return Ok(Provisioner::External(driver));
    }
    match name {
        HOST_PATH if has_host_path => Ok(Provisioner::HostPath),
        LOCAL_PATH if has_host_path => Ok(Provisioner::LocalPath),
        _ if name.starts_with("kubernetes.io/") => Err(format!("no volume plugin matched name: {name}")),
        _ => Ok(Provisioner::External(name)),
    }
}

impl Binder {
    pub(super) async fn provision(&self, claim: Arc<PersistentVolumeClaim>) -> Result<(), ReconcileError> {
        let class_name = matching::class_of_claim(&claim);
        let class = self.classes.get(&ObjectKey::new("", class_name));
        let has_host_path = self.context.config.enable_hostpath_provisioner;
        let provisioner = match &class {
            Some(class) => provisioner(class, has_host_path).map(|provisioner| (provisioner, class)),
            None => Err(format!("storageclass.storage.k8s.io {class_name:?} not found")),
        };
        match provisioner {
            Ok((Provisioner::HostPath | Provisioner::LocalPath, class)) => {
                self.create_host_path_volume(claim, class).await
            }
            Ok((Provisioner::External(name), _)) => self.ask_provisioner(claim, name).await,
            Err(why) => {
                self.context.event(reference(&*claim), EventType::Warning, "ProvisioningFailed", why);
                Ok(())
            }
        }
    }

    async fn ask_provisioner(
        &self,
        claim: Arc<PersistentVolumeClaim>,
        provisioner: &str,
    ) -> Result<(), ReconcileError> {
        let claim = self.set_provisioner(claim, provisioner).await?;
        let message = format!(
            "Waiting for a volume to be created either by the external provisioner '{provisioner}' or manually by the \
             system administrator. If volume creation is delayed, please verify that the provisioner is running and \
             correctly registered."
        );
        self.context.event(reference(&*claim), EventType::Normal, "ExternalProvisioning", message);
        Ok(())
    }

    async fn set_provisioner(
        &self,
        claim: Arc<PersistentVolumeClaim>,
        provisioner: &str,
    ) -> Result<Arc<PersistentVolumeClaim>, ReconcileError> {
        if annotation(&*claim, PROVISIONER[0]) == Some(provisioner) {
            return Ok(claim);
        }
        let mut next = PersistentVolumeClaim::clone(&claim);
        let annotations = next.metadata.annotations.get_or_insert_default();
        annotations.extend(PROVISIONER.map(|name| (name.to_owned(), provisioner.to_owned())));
        self.write_claim(&next).await
    }

    async fn create_host_path_volume(
        &self,
        claim: Arc<PersistentVolumeClaim>,
        class: &StorageClass,
    ) -> Result<(), ReconcileError> {
        let provisioner = class.provisioner.as_str();
        let claim = self.set_provisioner(claim, provisioner).await?;
        let volume_for = if provisioner == LOCAL_PATH { local_path::volume } else { host_path_volume };
        let volume = match volume_for(&claim, class) {
            Ok(volume) => volume,
            Err(why) => {
                self.context.event(reference(&*claim), EventType::Warning, "ProvisioningFailed", why);
                return Ok(());
            }
        };
        match self.context.client.api().create(&volume).await {
            Ok(volume) => {
                let message =
                    format!("Successfully provisioned volume {} using {provisioner}", name(&volume));
                self.context.event(reference(&*claim), EventType::Normal, "ProvisioningSucceeded", message);
                self.report_bypassed_volume(&claim, class);
                Ok(())
            }
            Err(error) if error.is_already_exists() => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    /// Explains why a claim of the default class did not get a fitting volume without a class. Exercises that bind volumes
    /// by hand assume kubeadm's cluster, which has no default class.
    fn report_bypassed_volume(&self, claim: &PersistentVolumeClaim, class: &StorageClass) {
        if default_class(&self.classes.list()).map(name) != Some(name(class)) {
            return;
        }
        let mut classless = claim.clone();
        classless.spec.get_or_insert_default().storage_class_name = Some(String::new());
        let Some(free) = matching::best_match(&classless, &self.volumes.list(), matching::Candidates::All)
        else {
            return;
        };
        let message = format!(
            "labkit: the default storage class {} created a volume, so the volume {} was not considered. kubeadm installs \
             no default class. To use volumes without a class, set storageClassName: \"\" in the claim, or delete the class",
            name(class),
            name(&*free)
        );
        self.context.event(reference(claim), EventType::Warning, "Simulated", message);
    }
}

/// Returns the volume for a claim. It already refers to the claim, so that no other claim can take it.
fn host_path_volume(claim: &PersistentVolumeClaim, class: &StorageClass) -> Result<PersistentVolume, String> {
    let spec = claim.spec.clone().unwrap_or_default();
    if class.mount_options.as_ref().is_some_and(|options| !options.is_empty()) {
        let options = class.mount_options.clone().unwrap_or_default().join(" ");
        return Err(format!(
            "Mount options are not supported by the provisioner but StorageClass {:?} has mount options [{options}]",
            name(class)
        ));
    }
    if spec.volume_mode.as_deref() == Some("Block") {
        return Err(format!(
            "Failed to provision volume with StorageClass {:?}: {HOST_PATH} does not support block volume provisioning",
            name(class)
        ));
    }
    let policy = class.reclaim_policy.clone().unwrap_or_else(|| "Delete".to_owned());
    let storage =
        spec.resources.and_then(|resources| resources.requests?.remove("storage")).unwrap_or_default();
    let annotations = [
        ("kubernetes.io/createdby", "hostpath-dynamic-provisioner"),
        (BOUND_BY_CONTROLLER, "yes"),
        (PROVISIONED_BY, HOST_PATH),
    ];
    Ok(PersistentVolume {
        metadata: ObjectMeta {
            name: Some(format!("pvc-{}", uid(claim))),
            annotations: Some(annotations.map(|(name, value)| (name.to_owned(), value.to_owned())).into()),
            finalizers: (policy == "Delete").then(|| vec![DELETION_FINALIZER.to_owned()]),
            ..Default::default()
        },
        spec: Some(PersistentVolumeSpec {
            access_modes: spec.access_modes,
            capacity: Some(BTreeMap::from([("storage".to_owned(), storage)])),
            claim_ref: Some(reference(claim)),
            // Upstream's path ends with a random UUID.
            host_path: Some(HostPathVolumeSource {
                path: format!("/tmp/hostpath_pv/{}", uid(claim)),
                type_: None,
            }),
            persistent_volume_reclaim_policy: Some(policy),
            storage_class_name: Some(name(class).to_owned()),
            ..Default::default()
        }),
        status: None,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(name: &str, has_host_path: bool, expected: Result<Provisioner<'_>, &str>) {
        let class = serde_json::from_value(json!({"metadata": {}, "provisioner": name})).unwrap();
        assert_eq!(provisioner(&class, has_host_path), expected.map_err(str::to_owned));
    }

    #[test]
    fn only_host_path_volumes_are_created_by_the_controller() {
        check("kubernetes.io/host-path", true, Ok(Provisioner::HostPath));
        check("rancher.io/local-path", true, Ok(Provisioner::LocalPath));
        check("rancher.io/local-path", false, Ok(Provisioner::External("rancher.io/local-path")));
        check("kubernetes.io/aws-ebs", false, Ok(Provisioner::External("ebs.csi.aws.com")));
        let why = "no volume plugin matched name: kubernetes.io/no-provisioner";
        check("kubernetes.io/no-provisioner", true, Err(why));
        check(
            "kubernetes.io/host-path",
            false,
            Err("no volume plugin matched name: kubernetes.io/host-path"),
        );
    }
}
