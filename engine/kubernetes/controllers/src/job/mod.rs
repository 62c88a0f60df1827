//! job-controller: runs pods until enough of them have succeeded. Counterpart: `pkg/controller/job`.
//!
//! A reconcile reads the job and its pods ([`state`]), decides whether the job ends ([`finish`]) or which pods it needs
//! ([`plan`]), and counts the finished pods ([`tracking`]). `sync` calls them and sends the requests.

mod backoff;
pub(crate) mod conditions;
mod failure_policy;
mod finish;
mod indexes;
mod memory;
mod plan;
mod pods;
mod state;
mod sync;
mod template;
mod tracking;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::batch::v1::{Job, JobSpec};
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use labkit_api::ObjectKey;
use labkit_client::{Change, Store, WorkQueue};
use labkit_sim::{RecordId, caused_by};
use parking_lot::Mutex;

use self::conditions::finished;
use self::memory::Memory;
use self::state::has_finalizer;
use crate::context::Context;
use crate::expectations::Expectations;
use crate::objects::{is_being_deleted, key, uid};
use crate::owners::{affected_controllers, controller_of, present_controller};
use crate::worker::{ReconcileError, for_each_change, run_workers};

/// Finalizer of the pods that a job has not counted yet.
const FINALIZER: &str = "batch.kubernetes.io/job-tracking";
/// Annotation and label with the completion index of a pod.
const COMPLETION_INDEX: &str = "batch.kubernetes.io/job-completion-index";
/// Value of `spec.managedBy` for this controller.
const CONTROLLER_NAME: &str = "kubernetes.io/job-controller";

/// Delay of a reconcile after a change of a pod or of the job's status, so that many changes cause one reconcile.
/// Counterpart: `SyncJobBatchPeriod`.
const BATCH_PERIOD: Duration = Duration::from_secs(1);

pub(crate) async fn run(context: Context) {
    let (jobs, pods) = (context.informers.jobs().clone(), context.informers.pods().clone());
    let workers = context.config.concurrent_job_syncs;
    let controller = Jobs {
        jobs: jobs.store(),
        pods: pods.store(),
        expectations: Expectations::default(),
        memory: Memory::default(),
        queue: context.queue("job"),
        batches: Mutex::default(),
        orphans: context.queue("job_orphan_pod"),
        context,
    };
    let job_changes = for_each_change(jobs.subscribe(), |change| controller.job_changed(&change));
    let pod_changes = for_each_change(pods.subscribe(), |change| controller.pod_changed(&change));
    let reconciles = async {
        jobs.synced().await;
        pods.synced().await;
        futures::future::join(
            run_workers(&controller.queue, workers, |key| controller.reconcile(key)),
            run_workers(&controller.orphans, workers, |key| controller.release_orphan(key)),
        )
        .await
    };
    futures::join!(job_changes, pod_changes, reconciles);
}

struct Jobs {
    context: Context,
    jobs: Store<Job>,
    pods: Store<Pod>,
    expectations: Expectations,
    memory: Memory,
    queue: WorkQueue<ObjectKey>,
    /// Jobs that are queued after [`BATCH_PERIOD`], with the last cause.
    batches: Mutex<BTreeMap<ObjectKey, Option<RecordId>>>,
    /// Pods whose tracking finalizer must be removed, because their job is finished or gone.
    orphans: WorkQueue<ObjectKey>,
}

fn is_suspended(spec: &JobSpec) -> bool {
    spec.suspend == Some(true)
}

fn is_indexed(spec: &JobSpec) -> bool {
    spec.completion_mode.as_deref() == Some("Indexed")
}

fn parallelism(spec: &JobSpec) -> i32 {
    spec.parallelism.unwrap_or(1)
}

fn backoff_limit(spec: &JobSpec) -> i32 {
    spec.backoff_limit.unwrap_or(6)
}

fn is_managed_elsewhere(job: &Job) -> bool {
    let manager = job.spec.as_ref().and_then(|spec| spec.managed_by.as_deref());
    manager.is_some_and(|manager| manager != CONTROLLER_NAME)
}

fn selector(job: &Job) -> Option<&LabelSelector> {
    job.spec.as_ref()?.selector.as_ref()
}

impl Jobs {
    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let cause = self.batches.lock().remove(&key).flatten();
        caused_by(cause, self.sync(&key)).await
    }

    fn queue_batched(&self, key: ObjectKey, cause: Option<RecordId>) {
        let mut batches = self.batches.lock();
        if batches.insert(key.clone(), cause).is_none() {
            self.queue.add_after(key, BATCH_PERIOD);
        }
    }

    fn job_changed(&self, change: &Change<Job>) {
        let generation = |job: &Option<Arc<Job>>| job.as_ref().map(|job| job.metadata.generation);
        if generation(&change.old) == generation(&change.new) {
            self.queue_batched(change.key.clone(), change.cause);
        } else {
            self.queue.add(change.key.clone(), change.cause);
        }
        let over = change.new.as_ref().filter(|job| finished(job).is_some());
        let gone = change.old.as_ref().filter(|_| change.new.is_none());
        if let Some(job) = over.or(gone) {
            self.memory.forget(uid(&**job));
            self.release_pods_of(job, change.cause);
        }
    }

    /// Queues the pods of a finished or deleted job that still have the tracking finalizer.
    fn release_pods_of(&self, job: &Job, cause: Option<RecordId>) {
        let is_owned = |pod: &Pod| controller_of(&pod.metadata).is_some_and(|owner| owner.uid == uid(job));
        let pods = crate::owners::own_and_orphans(job, &self.pods);
        for pod in pods.iter().filter(|pod| has_finalizer(pod) && is_owned(pod)) {
            self.orphans.add(key(&**pod), cause);
        }
    }

    fn pod_changed(&self, change: &Change<Pod>) {
        for job in affected_controllers(&self.jobs, change, selector) {
            self.queue_batched(job, change.cause);
        }
        let Some(pod) = change.new.as_ref().or(change.old.as_ref()) else { return };
        let owner = controller_of(&pod.metadata);
        let job = present_controller(&self.jobs, &pod.metadata);
        // A terminating pod no longer counts, although it may take long to disappear.
        let is_terminating = change.new.is_none() || is_being_deleted(&**pod);
        match &job {
            Some(job) if is_terminating => self.expectations.deletion_observed(job, &change.key),
            Some(job) if change.old.is_none() => self.expectations.creation_observed(job),
            _ => {}
        }
        let is_over = job.and_then(|job| self.jobs.get(&job)).is_none_or(|job| finished(&job).is_some());
        if change.new.is_none() || !has_finalizer(pod) {
            owner.into_iter().for_each(|owner| self.memory.release_observed(&owner.uid, uid(&**pod)));
        } else if is_over && (is_terminating || owner.is_none()) {
            self.orphans.add(change.key.clone(), change.cause);
        }
    }
}
