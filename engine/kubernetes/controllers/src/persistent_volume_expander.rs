//! persistentvolume-expander-controller: expands the volume of a claim that requests more than it has. Counterpart:
//! `pkg/controller/volume/expand`.
//!
//! Upstream leaves all volumes to external resizers. Here the controller manager also expands the hostPath volumes that
//! it has provisioned.

use k8s_openapi::api::core::v1::{PersistentVolume, PersistentVolumeClaim};
use labkit_api::{ObjectKey, Quantity};
use labkit_client::volume_matching::{is_bound_to, requested};
use labkit_client::{EventType, reference};
use serde_json::json;

use crate::context::Context;
use crate::objects::{name, uid};
use crate::persistent_volume_binder::{claim_phase, is_provisioned_here, volume_name};
use crate::worker::{ReconcileError, for_each_change, run_workers};

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("volume_expand");
    let queue = context.queue("volume_expand");
    let changes = for_each_change(context.informers.persistent_volume_claims().subscribe(), |change| {
        let size = change.new.as_deref().and_then(pending_size);
        if size.is_some() && size != change.old.as_deref().and_then(pending_size) {
            queue.add(change.key, change.cause);
        }
    });
    futures::future::join(changes, run_workers(&queue, 1, |key| reconcile(&context, key))).await;
}

/// Returns the size that a bound claim requests, if its capacity is smaller.
fn pending_size(claim: &PersistentVolumeClaim) -> Option<Quantity> {
    let capacity = claim.status.as_ref()?.capacity.as_ref()?.get("storage")?;
    let (capacity, size) = (Quantity::parse(&capacity.0).ok()?, requested(claim));
    (claim_phase(claim) == "Bound" && size > capacity).then_some(size)
}

async fn reconcile(context: &Context, key: ObjectKey) -> Result<(), ReconcileError> {
    let Some(claim) = context.informers.persistent_volume_claims().store().get(&key) else { return Ok(()) };
    let Some(size) = pending_size(&claim) else { return Ok(()) };
    let volumes = context.client.api::<PersistentVolume>();
    let volume = volumes.get("", volume_name(&claim)).await?;
    if !is_bound_to(&volume, &claim) {
        let message = format!("persistent Volume is not bound to PVC being updated : {key}");
        return Err(ReconcileError::Message(message));
    }
    if !context.config.enable_hostpath_provisioner || !is_provisioned_here(&volume) {
        let message = "waiting for an external controller to expand this PVC".to_owned();
        context.event(reference(&*claim), EventType::Normal, "ExternalExpanding", message);
        return Ok(());
    }
    let capacity = json!({"capacity": {"storage": size.to_string()}});
    volumes.patch("", name(&volume), None, json!({"spec": capacity})).await?;
    let patch = json!({"metadata": {"uid": uid(&*claim)}, "status": capacity});
    let claims = context.client.api::<PersistentVolumeClaim>();
    claims.patch(&key.namespace, &key.name, Some("status"), patch).await?;
    let message = format!("ExpandVolume succeeded for volume {key}");
    context.event(reference(&*claim), EventType::Normal, "VolumeResizeSuccessful", message);
    Ok(())
}
