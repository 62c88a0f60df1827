//! persistentvolume-attach-detach-controller: creates a VolumeAttachment for each CSI volume that a node's pods need,
//! deletes it after the last pod, and lists the attached volumes in the node's status. Counterpart:
//! `pkg/controller/volume/attachdetach`.
//!
//! - `desired`: the attachments that pods need. `plan`: the decisions.
//!
//! No CSI driver runs in the cluster. Whoever sets `status.attached` of an attachment acts as the driver's attacher.

mod desired;
mod plan;

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_api::{GroupVersionKind, Object, Resource, Scope};
use labkit_client::volume_matching::claims;
use labkit_client::{Change, Decode, DeleteOptions, Store, WorkQueue};
use parking_lot::Mutex;
use serde_json::json;

use self::desired::{Attachment, desired, is_managed, needs_volumes};
use self::plan::{Observed, State};
use crate::context::Context;
use crate::nodes::{is_out_of_service, is_ready};
use crate::objects::{name, uid};
use crate::worker::{ReconcileError, for_each_change, run_workers};

/// The only key. One reconcile handles all volumes, because they share the status of a node.
const ALL: &str = "volumes";

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("attachdetach-controller");
    let informers = context.informers.clone();
    let volumes = informers.persistent_volumes();
    // Most clusters never have a CSI volume. Until the first one, the controller follows no other kind.
    let mut volume_changes = volumes.subscribe();
    while let Some(change) = volume_changes.recv().await {
        if change.new.is_some_and(|volume| volume.spec.as_ref().is_some_and(|spec| spec.csi.is_some())) {
            break;
        }
    }
    let (pods, nodes, claims) = (informers.pods(), informers.nodes(), informers.persistent_volume_claims());
    let attachments = informers.dynamic(&attachments());
    let drivers = informers.dynamic(&storage_resource("CSIDriver", "csidrivers"));
    let controller = AttachDetach {
        attachments: attachments.store(),
        drivers: drivers.store(),
        state: Mutex::default(),
        queue: context.queue("pvcs"),
        context,
    };
    let queue = &controller.queue;
    queue.add(ALL, None);
    let reconciles = async {
        futures::join!(volumes.synced(), claims.synced(), pods.synced(), nodes.synced());
        futures::join!(attachments.synced(), drivers.synced());
        run_workers(queue, 1, |_| controller.reconcile()).await
    };
    futures::join!(
        for_each_change(volume_changes, |change| queue.add(ALL, change.cause)),
        for_each_change(claims.subscribe(), |change| queue.add(ALL, change.cause)),
        for_each_change(attachments.subscribe(), |change| queue.add(ALL, change.cause)),
        for_each_change(drivers.subscribe(), |change| queue.add(ALL, change.cause)),
        for_each_change(pods.subscribe(), |change| controller.pod_changed(&change)),
        for_each_change(nodes.subscribe(), |change| controller.node_changed(&change)),
        reconciles
    );
}

fn attachments() -> Resource {
    storage_resource("VolumeAttachment", "volumeattachments")
}

/// These kinds have no Rust type here, so that the controller shares the garbage collector's watches.
fn storage_resource(kind: &str, plural: &str) -> Resource {
    let gvk = GroupVersionKind::new("storage.k8s.io", "v1", kind);
    Resource { gvk, plural: plural.to_owned(), scope: Scope::Cluster }
}

struct AttachDetach {
    context: Context,
    attachments: Store<Object>,
    drivers: Store<Object>,
    state: Mutex<State>,
    queue: WorkQueue<&'static str>,
}

impl AttachDetach {
    fn pod_changed(&self, change: &Change<Pod>) {
        let [old, new] = [&change.old, &change.new].map(|pod| {
            pod.as_deref().filter(|pod| claims(pod).next().is_some() && needs_volumes(pod)).map(uid)
        });
        if old != new {
            self.queue.add(ALL, change.cause);
        }
    }

    fn node_changed(&self, change: &Change<Node>) {
        let [old, new] = [&change.old, &change.new].map(|node| {
            let node = node.as_deref()?;
            let volumes =
                node.status.as_ref().map(|status| (&status.volumes_attached, &status.volumes_in_use));
            Some((is_managed(node), is_ready(node), is_out_of_service(node), volumes))
        });
        if old != new {
            self.queue.add(ALL, change.cause);
        }
    }

    /// A failed request does not hold up other volumes.
    async fn reconcile(&self) -> Result<(), ReconcileError> {
        let informers = &self.context.informers;
        let observed = Observed {
            attachments: self.attachments.clone(),
            volumes: informers.persistent_volumes().store(),
            nodes: informers.nodes().store(),
            forces_detach: !self.context.config.disable_force_detach_on_timeout,
        };
        let plan = self.state.lock().plan(&desired(informers, &self.drivers, &self.attachments), &observed);
        if let Some(delay) = plan.next_timeout {
            self.queue.add_after(ALL, delay);
        }
        for (pod, event_type, reason, message) in plan.events {
            self.context.event(pod, event_type, reason, message);
        }
        let (mut outcome, mut outdated_nodes) = (Ok(()), BTreeSet::new());
        for (node, volumes) in plan.node_statuses {
            let patch = json!({"status": {"volumesAttached": volumes}});
            if let Err(error) =
                self.context.client.api::<Node>().patch("", &node, Some("status"), patch).await
            {
                outcome = Err(error.into());
                outdated_nodes.insert(node);
            }
        }
        // A kubelet may mount a volume as long as its node lists it.
        for attachment in plan.detach.iter().filter(|attachment| !outdated_nodes.contains(&attachment.node)) {
            outcome = outcome.and(self.detach(attachment).await);
        }
        for attachment in &plan.attach {
            outcome = outcome.and(self.attach(attachment).await);
        }
        outcome
    }

    async fn attach(&self, attachment: &Attachment) -> Result<(), ReconcileError> {
        let source = json!({"persistentVolumeName": name(&*attachment.volume)});
        let object = <Object as Decode>::from_value(&json!({
            "apiVersion": "storage.k8s.io/v1",
            "kind": "VolumeAttachment",
            "metadata": {"name": attachment.name},
            "spec": {"attacher": attachment.driver, "nodeName": attachment.node, "source": source},
        }))?;
        match self.context.client.create(&attachments(), &object).await {
            Err(error) if !error.is_already_exists() => Err(error.into()),
            _ => Ok(()),
        }
    }

    async fn detach(&self, attachment: &Attachment) -> Result<(), ReconcileError> {
        let options = DeleteOptions::default();
        match self.context.client.delete(&attachments(), "", &attachment.name, &options).await {
            // No watch event follows, and another node may wait for the volume.
            Err(error) if error.is_not_found() => {
                if self.state.lock().forget_unseen(&attachment.name) {
                    self.queue.add(ALL, None);
                }
                Ok(())
            }
            deleted => Ok(deleted.map(drop)?),
        }
    }
}
