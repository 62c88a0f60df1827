//! persistentvolumeclaim-protection-controller: keeps a deleted claim until no pod uses it. Counterpart:
//! `pkg/controller/volume/pvcprotection`.
//!
//! Upstream's admission plugin StorageObjectInUseProtection adds the finalizer. Here only the controller does.

use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use labkit_api::ObjectKey;
use labkit_client::pods::has_ended;
use labkit_client::volume_matching::claims;
use labkit_client::{Change, Decode, Kind, ListParams, Store, WorkQueue};

use crate::context::Context;
use crate::objects::{is_being_deleted, key, name, uid};
use crate::owners::controller_of;
use crate::persistent_volume_protection::next_finalizers;
use crate::pods::node_name;
use crate::worker::{ReconcileError, for_each_change, run_workers};

const FINALIZER: &str = "kubernetes.io/pvc-protection";

pub(crate) async fn run(context: Context) {
    let (claims, pods) =
        (context.informers.persistent_volume_claims().clone(), context.informers.pods().clone());
    let controller = ClaimProtection {
        claims: claims.store(),
        pods: pods.store(),
        queue: context.queue("pvcprotection"),
        context,
    };
    let claim_changes =
        for_each_change(claims.subscribe(), |change| controller.queue.add(change.key, change.cause));
    let pod_changes = for_each_change(pods.subscribe(), |change| controller.pod_changed(&change));
    let reconciles = async {
        claims.synced().await;
        pods.synced().await;
        run_workers(&controller.queue, 1, |key| controller.reconcile(key)).await
    };
    futures::join!(claim_changes, pod_changes, reconciles);
}

struct ClaimProtection {
    context: Context,
    claims: Store<PersistentVolumeClaim>,
    pods: Store<Pod>,
    queue: WorkQueue<ObjectKey>,
}

impl ClaimProtection {
    /// Queues the claims that the pod may have used before.
    fn pod_changed(&self, change: &Change<Pod>) {
        let replaced = match (&change.old, &change.new) {
            (Some(old), Some(new)) if uid(&**old) == uid(&**new) => None,
            (old, _) => old.as_ref(),
        };
        let new = change
            .new
            .as_ref()
            .filter(|pod| has_ended(pod) || is_being_deleted(&***pod) || node_name(pod).is_empty());
        for pod in replaced.into_iter().chain(new) {
            for claim in claims(pod) {
                self.queue.add(ObjectKey::new(&change.key.namespace, &claim), change.cause);
            }
        }
    }

    async fn reconcile(&self, claim: ObjectKey) -> Result<(), ReconcileError> {
        let Some(claim) = self.claims.get(&claim) else { return Ok(()) };
        let namespace = &key(&*claim).namespace;
        let is_used = || self.pods.list_in(namespace).iter().any(|pod| uses(pod, &claim));
        let Some(next) = next_finalizers(&*claim, FINALIZER, is_used) else { return Ok(()) };
        // The cache may not contain a new pod yet, so ask the API server before the claim is deleted.
        if is_being_deleted(&*claim) && self.is_used_by_live_pod(&claim).await? {
            return Ok(());
        }
        self.context.client.api::<PersistentVolumeClaim>().replace(&next).await?;
        Ok(())
    }

    async fn is_used_by_live_pod(&self, claim: &PersistentVolumeClaim) -> Result<bool, ReconcileError> {
        let params = ListParams { namespace: key(claim).namespace, ..ListParams::default() };
        let pods = self.context.client.list(&Pod::resource(), &params).await?;
        let mut pods = pods.items.iter().filter_map(|pod| Pod::from_value(&pod.to_value()).ok());
        Ok(pods.any(|pod| uses(&pod, claim)))
    }
}

/// Whether the pod uses the claim. A pod without a node does not: its kubelet would not start it with a deleted claim. A
/// terminated pod does until it is deleted.
fn uses(pod: &Pod, claim: &PersistentVolumeClaim) -> bool {
    let volumes = pod.spec.iter().flat_map(|spec| spec.volumes.iter().flatten());
    let is_for_pod = || controller_of(&claim.metadata).is_some_and(|owner| owner.uid == uid(pod));
    // Otherwise the claim would wait for the pod, and the pod for the claim that it owns.
    let is_shut_down = is_being_deleted(pod) && pod.metadata.deletion_grace_period_seconds == Some(0);
    let mut uses = volumes.map(|volume| match &volume.persistent_volume_claim {
        // A pod of a scaled-down StatefulSet owns its claim, too. Upstream lacks this exception, and deadlocks.
        Some(source) => source.claim_name == name(claim) && !(is_shut_down && is_for_pod()),
        None => {
            let own_claim = format!("{}-{}", name(pod), volume.name);
            volume.ephemeral.is_some() && !is_shut_down && own_claim == name(claim) && is_for_pod()
        }
    });
    !node_name(pod).is_empty() && uses.any(|uses| uses)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(pod: Value, expected: bool) {
        let owner = json!({"apiVersion": "v1", "kind": "Pod", "name": "p", "uid": "pod", "controller": true});
        let claim = json!({"metadata": {"name": "p-data", "ownerReferences": [owner]}});
        let claim = serde_json::from_value(claim).unwrap();
        assert_eq!(uses(&serde_json::from_value(pod).unwrap(), &claim), expected);
    }

    #[test]
    fn a_scheduled_pod_uses_the_claims_of_its_volumes() {
        let pod = |node: &str, source: Value| {
            let mut volume = source;
            volume["name"] = json!("data");
            let spec = json!({"nodeName": node, "containers": [], "volumes": [volume]});
            json!({"metadata": {"name": "p", "uid": "pod"}, "spec": spec, "status": {"phase": "Succeeded"}})
        };
        let source = json!({"persistentVolumeClaim": {"claimName": "p-data"}});
        check(pod("worker1", source.clone()), true);
        check(pod("", source), false);
        check(pod("worker1", json!({"persistentVolumeClaim": {"claimName": "other"}})), false);
        let mut ephemeral = pod("worker1", json!({"ephemeral": {}}));
        check(ephemeral.clone(), true);
        ephemeral["metadata"]["deletionTimestamp"] = json!("2026-01-01T00:00:00Z");
        ephemeral["metadata"]["deletionGracePeriodSeconds"] = json!(0);
        check(ephemeral, false);
    }

    #[test]
    fn a_pod_that_has_shut_down_does_not_use_a_claim_that_it_owns() {
        let pod = |uid: &str, grace: i64| {
            let volume = json!({"name": "data", "persistentVolumeClaim": {"claimName": "p-data"}});
            let metadata = json!({"name": "p", "uid": uid, "deletionTimestamp": "2026-01-01T00:00:00Z",
                "deletionGracePeriodSeconds": grace});
            json!({"metadata": metadata, "spec": {"nodeName": "worker1", "containers": [], "volumes": [volume]}})
        };
        check(pod("pod", 30), true);
        check(pod("pod", 0), false);
        check(pod("other", 0), true);
    }
}
