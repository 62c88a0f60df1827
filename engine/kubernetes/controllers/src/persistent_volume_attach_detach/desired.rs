//! The attachments that pods need. Counterpart: `DesiredStateOfWorld`.

use std::collections::BTreeMap;
use std::sync::Arc;

use base16ct::HexDisplay;
use k8s_openapi::api::core::v1::{Node, PersistentVolume, Pod};
use labkit_api::{Object, ObjectKey};
use labkit_client::Store;
use labkit_client::pods::has_ended;
use labkit_client::volume_matching::{claims, is_bound_to};
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::context::Informers;
use crate::objects::{is_being_deleted, key};
use crate::persistent_volume_binder::{claim_phase, volume_name};
use crate::pods::node_name;

/// Annotation with which a kubelet leaves the attaching to the controller.
const MANAGED: &str = "volumes.kubernetes.io/controller-managed-attach-detach";

/// A CSI volume on a node.
#[derive(Debug, Clone)]
pub(super) struct Attachment {
    /// Name of the VolumeAttachment.
    pub name: String,
    /// Name of the volume in the status of a node. Two PersistentVolumes for the same disk have the same one.
    pub unique_name: String,
    pub driver: String,
    pub node: String,
    pub volume: Arc<PersistentVolume>,
}

impl Attachment {
    /// Returns `None` if the volume is not a CSI volume.
    pub fn new(volume: Arc<PersistentVolume>, node: &str) -> Option<Attachment> {
        let csi = volume.spec.as_ref()?.csi.as_ref()?;
        let (driver, handle) = (csi.driver.clone(), &csi.volume_handle);
        let name = format!("csi-{:x}", HexDisplay(&Sha256::digest(format!("{handle}{driver}{node}"))));
        let unique_name = format!("kubernetes.io/csi/{driver}^{handle}");
        Some(Attachment { name, unique_name, driver, node: node.to_owned(), volume })
    }

    /// Whether the volume can be attached to only one node at a time.
    pub fn is_exclusive(&self) -> bool {
        let mut modes = self.volume.spec.iter().flat_map(|spec| spec.access_modes.iter().flatten());
        !modes.any(|mode| mode == "ReadWriteMany" || mode == "ReadOnlyMany")
    }
}

/// The attachments by name, each with the pods that need it.
pub(super) type Desired = BTreeMap<String, (Attachment, Vec<Arc<Pod>>)>;

/// An attachment that exists stays while a pod needs it, even if its CSIDriver is deleted.
pub(super) fn desired(
    informers: &Informers,
    drivers: &Store<Object>,
    attachments: &Store<Object>,
) -> Desired {
    let mut desired = Desired::new();
    if drivers.is_empty() && attachments.is_empty() {
        return desired;
    }
    let nodes = informers.nodes().store();
    for pod in informers.pods().store().list().into_iter().filter(|pod| needs_volumes(pod)) {
        for claim in claims(&pod) {
            let volume = bound_volume(informers, &ObjectKey::new(&key(&*pod).namespace, &claim));
            if let Some(attachment) = volume.and_then(|volume| Attachment::new(volume, node_name(&pod)))
                && (requires_attaching(drivers, &attachment.driver)
                    || attachments.get(&ObjectKey::new("", &attachment.name)).is_some())
                && nodes.get(&ObjectKey::new("", &attachment.node)).is_some_and(|node| is_managed(&node))
            {
                let (_, pods) = desired.entry(attachment.name.clone()).or_insert((attachment, Vec::new()));
                pods.push(pod.clone());
            }
        }
    }
    desired
}

fn bound_volume(informers: &Informers, claim: &ObjectKey) -> Option<Arc<PersistentVolume>> {
    let claim = informers.persistent_volume_claims().store().get(claim)?;
    let volume = informers.persistent_volumes().store().get(&ObjectKey::new("", volume_name(&claim)))?;
    (claim_phase(&claim) == "Bound" && is_bound_to(&volume, &claim)).then_some(volume)
}

/// Upstream also attaches the volumes of a driver without a CSIDriver object. Here their pods would wait forever.
fn requires_attaching(drivers: &Store<Object>, driver: &str) -> bool {
    let driver = drivers.get(&ObjectKey::new("", driver));
    driver.is_some_and(|driver| driver.at(&["spec", "attachRequired"]) != Some(&Value::Bool(false)))
}

pub(super) fn is_managed(node: &Node) -> bool {
    node.metadata.annotations.as_ref().is_some_and(|annotations| annotations.contains_key(MANAGED))
}

/// Whether the pod has a node and has not ended. A deleted pod has ended when none of its containers runs.
pub(super) fn needs_volumes(pod: &Pod) -> bool {
    let lists = pod.status.iter().flat_map(|status| {
        [&status.init_container_statuses, &status.container_statuses, &status.ephemeral_container_statuses]
    });
    let mut states = lists.flatten().flatten().filter_map(|container| container.state.as_ref());
    let has_stopped =
        has_ended(pod) || (is_being_deleted(pod) && states.all(|state| state.running.is_none()));
    !node_name(pod).is_empty() && !has_stopped
}
