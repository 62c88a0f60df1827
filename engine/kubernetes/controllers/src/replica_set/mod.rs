//! replicaset-controller: keeps the number of pods equal to `spec.replicas`. Counterpart: `pkg/controller/replicaset`.
//!
//! The same code runs the replicationcontroller-controller, so `replica_set` also means a ReplicationController here.

mod kind;
mod ranking;
mod status;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::ObjectKey;
use labkit_client::pods::has_ended;
use labkit_client::{Change, Informer, Store, WorkQueue};

use crate::context::Context;
use crate::expectations::Expectations;
use crate::objects::{is_being_deleted, key, uid};
use crate::owners::{self, claim_all, controller_of, present_controller};
use crate::pod_control::{create_pod, delete_pod, pod_from_template};
use crate::pods::{is_active, is_ready, until_available};
use crate::slow_start;
use crate::worker::{ReconcileError, for_each_change, run_workers};
use crate::write_status::write_status;

pub(crate) use kind::ReplicaKind;

/// Maximum number of pods created or deleted in one reconcile. Counterpart: `BurstReplicas`.
const BURST_REPLICAS: usize = 500;

pub(crate) async fn run(context: Context) {
    let (replica_sets, workers) =
        (context.informers.replica_sets().clone(), context.config.concurrent_replicaset_syncs);
    run_for(context, replica_sets, "replicaset", workers).await;
}

/// Runs the controller for the objects of one kind. `queue` is the name in the metrics. Never returns.
pub(crate) async fn run_for<K: ReplicaKind>(
    context: Context,
    replica_sets: Informer<K>,
    queue: &'static str,
    workers: usize,
) {
    let pods = context.informers.pods().clone();
    let controller = ReplicaSets {
        replica_sets: replica_sets.store(),
        pods: pods.store(),
        expectations: Expectations::default(),
        queue: context.queue(queue),
        context,
    };
    let own_changes =
        for_each_change(replica_sets.subscribe(), |change| controller.replica_set_changed(&change));
    let pod_changes = for_each_change(pods.subscribe(), |change| controller.pod_changed(&change));
    let reconciles = async {
        replica_sets.synced().await;
        pods.synced().await;
        run_workers(&controller.queue, workers, |key| controller.reconcile(key)).await
    };
    futures::join!(own_changes, pod_changes, reconciles);
}

struct ReplicaSets<K> {
    context: Context,
    replica_sets: Store<K>,
    pods: Store<Pod>,
    expectations: Expectations,
    queue: WorkQueue<ObjectKey>,
}

/// The change of the number of pods in one reconcile.
#[derive(Debug, PartialEq)]
enum Plan {
    Create(usize),
    Delete(Vec<Arc<Pod>>),
    Nothing,
}

impl<K: ReplicaKind> ReplicaSets<K> {
    fn replica_set_changed(&self, change: &Change<K>) {
        if change.new.is_none() {
            self.expectations.forget(&change.key);
        }
        self.queue.add(change.key.clone(), change.cause);
    }

    fn pod_changed(&self, change: &Change<Pod>) {
        match (&change.old, &change.new) {
            (None, Some(new)) if !is_being_deleted(&**new) => match self.owner(&new.metadata) {
                Some(owner) => {
                    self.expectations.creation_observed(&owner);
                    self.queue.add(owner, change.cause);
                }
                None => self.orphan_changed(new, change),
            },
            (Some(gone), None) => self.pod_deleted(gone, change),
            (old, Some(new)) if is_being_deleted(&**new) => {
                // A terminating pod no longer counts, although it may take long to disappear.
                self.pod_deleted(new, change);
                if let Some(old) = old.as_ref().filter(|old| old.metadata.labels != new.metadata.labels) {
                    self.pod_deleted(old, change);
                }
            }
            (Some(old), Some(new)) => self.pod_updated(old, new, change),
            (None, _) => {}
        }
    }

    fn pod_updated(&self, old: &Pod, new: &Pod, change: &Change<Pod>) {
        let (old_owner, new_owner) = (controller_of(&old.metadata), controller_of(&new.metadata));
        let owner_changed = old_owner != new_owner;
        if owner_changed && let Some(owner) = self.owner(&old.metadata) {
            self.queue.add(owner, change.cause);
        }
        if let Some(owner) = self.owner(&new.metadata) {
            let min_ready = self.replica_sets.get(&owner).map_or(0, |owner| owner.min_ready_seconds());
            if let (false, true, Ok(seconds @ 1..)) = (is_ready(old), is_ready(new), u64::try_from(min_ready))
            {
                self.queue.add_after(owner.clone(), Duration::from_secs(seconds));
            }
            self.queue.add(owner, change.cause);
        } else if new_owner.is_none() && (owner_changed || old.metadata.labels != new.metadata.labels) {
            self.orphan_changed(new, change);
        }
    }

    fn pod_deleted(&self, pod: &Pod, change: &Change<Pod>) {
        if let Some(owner) = self.owner(&pod.metadata) {
            self.expectations.deletion_observed(&owner, &change.key);
            self.queue.add(owner, change.cause);
        }
    }

    /// Queues the replica sets that may adopt this orphan.
    fn orphan_changed(&self, pod: &Pod, change: &Change<Pod>) {
        if controller_of(&pod.metadata).is_some() {
            return;
        }
        for replica_set in self.replica_sets.list_in(&change.key.namespace) {
            if owners::matches(&replica_set.selector(), &pod.metadata) {
                self.queue.add(key(&*replica_set), change.cause);
            }
        }
    }

    fn owner(&self, metadata: &ObjectMeta) -> Option<ObjectKey> {
        present_controller(&self.replica_sets, metadata)
    }

    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(replica_set) = self.replica_sets.get(&key) else {
            self.expectations.forget(&key);
            return Ok(());
        };
        let may_manage = self.expectations.are_met(&key);
        let all = owners::own_and_orphans(&*replica_set, &self.pods);
        let selector = replica_set.selector();
        let is_terminating = |pod: &&Arc<Pod>| {
            is_being_deleted(&***pod)
                && !has_ended(pod)
                && controller_of(&pod.metadata).is_some_and(|owner| owner.uid == uid(&*replica_set))
                && owners::matches(&selector, &pod.metadata)
        };
        let terminating = all.iter().filter(is_terminating).count();
        let active = all.into_iter().filter(|pod| is_active(pod)).collect();
        let pods = claim_all(&self.context.client, &*replica_set, &selector, active).await?;
        let mut managed = Ok(());
        if may_manage && !is_being_deleted(&*replica_set) {
            managed = self.manage(&replica_set, &pods).await;
        }
        let failure = managed.as_ref().err().map(ToString::to_string);
        let now = self.context.now();
        let status = status::next(&*replica_set, &pods, terminating, failure.as_deref(), now);
        write_status(&self.context.client, &*replica_set, |set: &mut K| set.set_status(status.clone()))
            .await?;
        managed?;
        // Reconciles again when the next pod becomes available.
        let min_ready = replica_set.min_ready_seconds();
        if let Some(wait) = pods.iter().filter_map(|pod| until_available(pod, min_ready, now)).min() {
            self.queue.add_after(key, wait);
        }
        Ok(())
    }

    async fn manage(&self, replica_set: &K, pods: &[Arc<Pod>]) -> Result<(), ReconcileError> {
        match self.plan(replica_set, pods) {
            Plan::Nothing => Ok(()),
            Plan::Create(count) => {
                self.context.wait_to_create(uid(replica_set), count).await;
                let owner = key(replica_set);
                self.expectations.expect(&owner, count, BTreeSet::new());
                let template = replica_set.template().cloned().unwrap_or_default();
                let pod = pod_from_template(replica_set, template);
                let create = || create_pod(&self.context, replica_set, &pod);
                let (created, outcome) = slow_start::create(count, create).await;
                for _ in created..count {
                    self.expectations.creation_observed(&owner);
                }
                outcome
            }
            Plan::Delete(pods_to_delete) => {
                let keys = pods_to_delete.iter().map(|pod| key(&**pod)).collect();
                self.expectations.expect(&key(replica_set), 0, keys);
                let deletions = pods_to_delete
                    .iter()
                    .map(|pod| delete_pod(&self.context, &self.expectations, replica_set, pod));
                join_all(deletions).await.into_iter().collect()
            }
        }
    }

    fn plan(&self, replica_set: &K, pods: &[Arc<Pod>]) -> Plan {
        let desired_replicas = usize::try_from(replica_set.replicas()).unwrap_or_default();
        if pods.len() < desired_replicas {
            return Plan::Create((desired_replicas - pods.len()).min(BURST_REPLICAS));
        }
        if pods.len() == desired_replicas {
            return Plan::Nothing;
        }
        let count = (pods.len() - desired_replicas).min(BURST_REPLICAS);
        if count == pods.len() {
            return Plan::Delete(pods.to_vec());
        }
        let related = self.related_pods(replica_set);
        Plan::Delete(ranking::pods_to_delete(pods, &related, count, self.context.now()))
    }

    /// Returns the pods of all replica sets of the same Deployment.
    fn related_pods(&self, replica_set: &K) -> Vec<Arc<Pod>> {
        let siblings = self.replica_sets.list_in(&key(replica_set).namespace);
        let of = controller_of(replica_set.metadata()).map(|owner| &owner.uid);
        let siblings = siblings.iter().filter(|sibling| match of {
            Some(of) => controller_of(sibling.metadata()).is_some_and(|owner| owner.uid == *of),
            None => uid(&***sibling) == uid(replica_set),
        });
        let owners: BTreeSet<&str> = siblings.map(|sibling| uid(&**sibling)).collect();
        let mut pods = self.pods.list_in(&key(replica_set).namespace);
        pods.retain(|pod| controller_of(&pod.metadata).is_some_and(|owner| owners.contains(&*owner.uid)));
        pods
    }
}
