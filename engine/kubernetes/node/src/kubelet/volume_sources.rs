//! Checks the sources of volumes that the kubelet does not write: paths of the node, and storage drivers. Counterpart:
//! the plugins in `pkg/volume`.

use k8s_openapi::api::core::v1::HostPathVolumeSource;
use labkit_gaps::Gap;
use labkit_shell::absolute;
use labkit_sim::Difference;
use labkit_text::{Language, text};
use serde_json::Value;

use super::attachment::csi_drivers;
use super::pod_worker::PodWorker;
use crate::machine::{CallError, CsiVolume, VolumeContent, digest};
use crate::plugin::{CSI_DRIVER, Plugin};
use crate::reasons::MountError;

/// Sources that the kubelet mounts itself, from a server or with a program of the node.
const IN_TREE: [&str; 4] = ["fc", "flexVolume", "iscsi", "nfs"];
/// Sources that no kubelet supports any longer.
const REMOVED: [&str; 9] = [
    "cephfs",
    "flocker",
    "gitRepo",
    "glusterfs",
    "photonPersistentDisk",
    "quobyte",
    "rbd",
    "scaleIO",
    "storageos",
];
/// Sources that a CSI driver has taken over.
const MIGRATED: [(&str, &str); 7] = [
    ("awsElasticBlockStore", "ebs.csi.aws.com"),
    ("azureDisk", "disk.csi.azure.com"),
    ("azureFile", "file.csi.azure.com"),
    ("cinder", "cinder.csi.openstack.org"),
    ("gcePersistentDisk", "pd.csi.storage.gke.io"),
    ("portworxVolume", "pxd.portworx.com"),
    ("vsphereVolume", "csi.vsphere.vmware.com"),
];
/// Trees and files that a real node has and a simulated one lacks.
const SYSTEM_PATHS: [&str; 15] = [
    "/boot",
    "/dev",
    "/etc/cni",
    "/etc/localtime",
    "/etc/machine-id",
    "/etc/os-release",
    "/etc/ssl",
    "/lib",
    "/proc",
    "/run",
    "/sys",
    "/usr",
    "/var/lib/containerd",
    "/var/lib/kubelet",
    "/var/run",
];

impl PodWorker {
    /// Checks the type of a `hostPath`, and creates the file of the type `FileOrCreate`.
    pub(super) fn host_path(&mut self, source: &HostPathVolumeSource) -> Result<VolumeContent, MountError> {
        let (path, machine) = (absolute("/", &source.path), self.kubelet.machine.clone());
        let type_ = source.type_.as_deref().unwrap_or_default();
        let expected = match type_ {
            "" | "Directory" | "DirectoryOrCreate" => "directory",
            "File" | "FileOrCreate" => "file",
            "Socket" => "socket file",
            "CharDevice" => "character device",
            _ => "block device",
        };
        // `/proc` has only the few settings that kubeadm reads.
        let is_empty = machine.has_nothing_at(&path) || path.starts_with("/proc");
        let is_missing = !self.id.is_static && is_system_path(&path) && is_empty;
        match (machine.is_host_directory(&path), type_) {
            (_, "" | "Directory") if is_missing => self.say_placeholder(&path),
            (_, "") => {}
            (Some(true), _) if expected == "directory" => {}
            (Some(false), _) if expected == "file" => {}
            (None, "DirectoryOrCreate") => {}
            // The directory of a socket or a device is the placeholder that an earlier pod left.
            (None | Some(true), _) if is_system_path(&path) => {
                // A real kubelet creates an empty file, too.
                if type_ != "FileOrCreate" {
                    self.say_placeholder(&path);
                } else if !machine.world().edition().has(Difference::QuietPlaceholderFiles) {
                    self.warn_once("Simulated", placeholder(&path).line(Language::En));
                }
                if expected == "file" {
                    // The disk may be full.
                    let _ = machine.write_file(&path, "");
                }
            }
            (None, "FileOrCreate") => machine.create_host_file(&path)?,
            _ => return Err(MountError::HostPath { path: source.path.clone(), expected }),
        }
        Ok(VolumeContent::Host(path))
    }

    fn say_placeholder(&mut self, path: &str) {
        self.report_gap(placeholder(path));
    }

    /// Checks that the path of a `local` volume exists.
    pub(super) fn local_path(&self, path: &str) -> Result<VolumeContent, MountError> {
        match self.kubelet.machine.is_host_directory(&absolute("/", path)) {
            Some(_) => Ok(VolumeContent::Disk(path.to_owned())),
            None => Err(MountError::LocalPath { path: path.to_owned() }),
        }
    }

    /// Checks the driver of a pod's volume, or of the spec of a persistent volume. `placeholder` stands in for storage
    /// that labkit cannot reach.
    pub(super) async fn mount_with_driver(
        &mut self,
        volume: &str,
        source: &Value,
        placeholder: VolumeContent,
    ) -> Result<VolumeContent, MountError> {
        let has = |field: &str| source.get(field).is_some();
        if REMOVED.into_iter().any(has) {
            return Err(MountError::NoPlugin);
        }
        let migrated = MIGRATED.into_iter().find(|(field, _)| has(field)).map(|(_, driver)| driver);
        let handle = source["csi"]["volumeHandle"].as_str();
        let driver = match source["csi"]["driver"].as_str().or(migrated) {
            Some(CSI_DRIVER) if self.kubelet.machine.has_plugin(Plugin::Csi) => {
                return self.publish(volume, handle).await;
            }
            Some(driver) => {
                // The object shows that somebody has installed the driver, whose program labkit cannot run.
                if self.kubelet.client.get(&csi_drivers(), "", driver).await.is_err() {
                    return Err(csi_error(driver, handle.is_some(), CallError::Refused));
                }
                Some(driver)
            }
            None => IN_TREE.into_iter().find(|field| has(field)),
        };
        if let Some(driver) = driver {
            self.report_gap(Gap::Difference(text!(
                "the volume driver {driver} does not run here, so the volume {volume} is a directory of this node that is empty at first"
            )));
        }
        Ok(placeholder)
    }

    /// Asks the CSI plugin to mount a volume. An inline volume has no handle.
    async fn publish(&self, name: &str, handle: Option<&str>) -> Result<VolumeContent, MountError> {
        let inline = || format!("csi-{}", digest(&format!("{}{name}", self.id.uid)));
        let volume =
            CsiVolume { handle: handle.map_or_else(inline, str::to_owned), is_inline: handle.is_none() };
        let published = self.kubelet.machine.publish_volume(&self.id, name, &volume).await;
        published.map_err(|error| csi_error(CSI_DRIVER, handle.is_some(), error))?;
        Ok(if volume.is_inline { VolumeContent::Empty } else { VolumeContent::Disk(volume.directory()) })
    }
}

fn csi_error(driver: &str, is_persistent: bool, error: CallError) -> MountError {
    let (operation, step) = match is_persistent {
        true => ("MountDevice", "attacher.MountDevice failed to create newCsiDriverClient"),
        false => ("SetUp", "mounter.SetUpAt failed to get CSI client"),
    };
    let why = format!("driver name {driver} not found in the list of registered CSI drivers");
    let why = error.message(&format!("kubernetes.io/csi: {step}: {why}"));
    MountError::Driver { driver: driver.to_owned(), operation, why }
}

/// A node with containerd has no files of Docker.
fn is_system_path(path: &str) -> bool {
    let is_below =
        |top: &str| path.strip_prefix(top).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
    SYSTEM_PATHS.into_iter().any(is_below) && !path.contains("docker")
}

fn placeholder(path: &str) -> Gap {
    Gap::Difference(text!("a simulated node has no {path}, so the pod mounts an empty placeholder"))
}
