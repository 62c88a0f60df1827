//! persistentvolume-binder-controller: binds claims to volumes, starts the provisioning of volumes, and reclaims released
//! ones. Counterpart: `pkg/controller/volume/persistentvolume`.
//!
//! - `latest`: the cache, with the controller's own writes.
//! - `claims`, `volumes`: the reconcile of a claim and of a volume. `binding`: the writes that both need.
//! - `provisioning`, `reclaiming`: creation and deletion of volumes. `local_path`: those of `rancher.io/local-path`.

mod binding;
mod claims;
mod latest;
mod local_path;
mod provisioning;
mod reclaiming;
mod volumes;

use std::time::Duration;

use k8s_openapi::api::core::v1::{PersistentVolume, PersistentVolumeClaim, Pod};
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_api::ObjectKey;
use labkit_client::volume_matching::{self as matching, claim_key};
use labkit_client::{Change, Kind, Store, WorkQueue};

use self::latest::Latest;
use crate::context::Context;
use crate::objects::key;
use crate::worker::{for_each_change, run_workers};

/// Interval between reconciles of all claims and volumes. A claim waits for it if its volume is created later.
/// Counterpart: `--pvclaimbinder-sync-period`.
const SYNC_PERIOD: Duration = Duration::from_secs(15);

/// Annotation of a claim whose binding is complete.
const BIND_COMPLETED: &str = "pv.kubernetes.io/bind-completed";
/// Annotation of a claim or a volume that the controller bound. It is absent if the user set the binding.
const BOUND_BY_CONTROLLER: &str = "pv.kubernetes.io/bound-by-controller";
/// Name of the provisioner that created the volume.
const PROVISIONED_BY: &str = "pv.kubernetes.io/provisioned-by";
/// The scheduler chose this node for the first pod that uses the claim.
const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("persistentvolume-controller");
    let informers = context.informers.clone();
    let (claims, volumes) = (informers.persistent_volume_claims(), informers.persistent_volumes());
    let (classes, pods) = (informers.storage_classes(), informers.pods());
    let controller = Binder {
        claims: Latest::new(claims.store()),
        volumes: Latest::new(volumes.store()),
        classes: classes.store(),
        pods: pods.store(),
        claim_queue: context.queue("claims"),
        volume_queue: context.queue("volumes"),
        context,
    };
    let claim_changes = for_each_change(claims.subscribe(), |change| controller.claim_changed(&change));
    let volume_changes = for_each_change(volumes.subscribe(), |change| controller.volume_changed(&change));
    let reconciles = async {
        claims.synced().await;
        volumes.synced().await;
        classes.synced().await;
        pods.synced().await;
        let claims = run_workers(&controller.claim_queue, 1, |key| controller.reconcile_claim(key));
        let volumes = run_workers(&controller.volume_queue, 1, |key| controller.reconcile_volume(key));
        futures::future::join(claims, volumes).await
    };
    futures::join!(claim_changes, volume_changes, controller.resync(), reconciles);
}

struct Binder {
    context: Context,
    claims: Latest<PersistentVolumeClaim>,
    volumes: Latest<PersistentVolume>,
    classes: Store<StorageClass>,
    pods: Store<Pod>,
    claim_queue: WorkQueue<ObjectKey>,
    volume_queue: WorkQueue<ObjectKey>,
}

impl Binder {
    fn claim_changed(&self, change: &Change<PersistentVolumeClaim>) {
        self.claim_queue.add(change.key.clone(), change.cause);
        // The volume of a deleted claim is released.
        if let (Some(old), None) = (&change.old, &change.new)
            && !volume_name(old).is_empty()
        {
            self.volume_queue.add(ObjectKey::new("", volume_name(old)), change.cause);
        }
    }

    fn volume_changed(&self, change: &Change<PersistentVolume>) {
        self.volume_queue.add(change.key.clone(), change.cause);
        // The claim of a deleted volume is lost.
        if let (Some(old), None) = (&change.old, &change.new)
            && let Some(claim) = claim_key(old)
        {
            self.claim_queue.add(claim, change.cause);
        }
    }

    async fn resync(&self) {
        loop {
            tokio::time::sleep(SYNC_PERIOD).await;
            self.claims.list().iter().for_each(|claim| self.claim_queue.add(key(&**claim), None));
            self.volumes.list().iter().for_each(|volume| self.volume_queue.add(key(&**volume), None));
        }
    }
}

/// Whether the controller's own provisioner created the volume.
pub(crate) fn is_provisioned_here(volume: &PersistentVolume) -> bool {
    annotation(volume, PROVISIONED_BY) == Some(provisioning::HOST_PATH)
}

fn has_annotation<K: Kind>(object: &K, name: &str) -> bool {
    annotation(object, name).is_some()
}

fn annotation<'a, K: Kind>(object: &'a K, name: &str) -> Option<&'a str> {
    object.metadata().annotations.as_ref()?.get(name).map(String::as_str)
}

/// Returns the name of the claim's volume, or an empty string.
pub(crate) fn volume_name(claim: &PersistentVolumeClaim) -> &str {
    claim.spec.as_ref().and_then(|spec| spec.volume_name.as_deref()).unwrap_or_default()
}

pub(crate) fn claim_phase(claim: &PersistentVolumeClaim) -> &str {
    claim.status.as_ref().and_then(|status| status.phase.as_deref()).unwrap_or_default()
}

fn volume_phase(volume: &PersistentVolume) -> &str {
    volume.status.as_ref().and_then(|status| status.phase.as_deref()).unwrap_or_default()
}
