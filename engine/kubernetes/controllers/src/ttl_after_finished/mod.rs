//! ttl-after-finished-controller: deletes finished jobs after `spec.ttlSecondsAfterFinished`. Counterpart:
//! `pkg/controller/ttlafterfinished`.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::batch::v1::Job;
use labkit_api::ObjectKey;
use labkit_client::{DeleteOptions, Store, WorkQueue};

use crate::context::Context;
use crate::date_shifts::requeue_after_date_shifts;
use crate::job::conditions::finished;
use crate::objects::is_being_deleted;
use crate::worker::{ReconcileError, for_each_change, run_workers};

pub(crate) async fn run(context: Context) {
    let jobs = context.informers.jobs().clone();
    let (queue, store) = (context.queue("ttl_jobs_to_delete"), jobs.store());
    let changes = for_each_change(jobs.subscribe(), |change| {
        if change.new.is_some_and(|job| expiry(&job).is_some()) {
            queue.add(change.key, change.cause);
        }
    });
    let reconciles = async {
        jobs.synced().await;
        let workers = context.config.concurrent_ttl_after_finished_syncs;
        run_workers(&queue, workers, |key| reconcile(&context, &queue, &store, key)).await
    };
    futures::join!(changes, reconciles, requeue_after_date_shifts(&context, &store, &queue));
}

/// Returns when a finished job expires. `None` if it is not finished, has no TTL or is being deleted.
fn expiry(job: &Job) -> Option<Timestamp> {
    let ttl = job.spec.as_ref()?.ttl_seconds_after_finished?;
    let finished = finished(job)?.last_transition_time.as_ref()?.0;
    let expiry = finished.checked_add(SignedDuration::from_secs(ttl.into())).ok()?;
    (!is_being_deleted(job)).then_some(expiry)
}

async fn reconcile(
    context: &Context,
    queue: &WorkQueue<ObjectKey>,
    jobs: &Store<Job>,
    key: ObjectKey,
) -> Result<(), ReconcileError> {
    let Some(expiry_in_cache) = jobs.get(&key).and_then(|job| expiry(&job)) else { return Ok(()) };
    if is_waiting(context, queue, &key, expiry_in_cache) {
        return Ok(());
    }
    // The TTL may have changed since, so the latest version of the job decides.
    let api = context.client.api::<Job>();
    let job = match api.get(&key.namespace, &key.name).await {
        Err(error) if error.is_not_found() => return Ok(()),
        job => job?,
    };
    let Some(expiry) = expiry(&job) else { return Ok(()) };
    if is_waiting(context, queue, &key, expiry) {
        return Ok(());
    }
    let options = DeleteOptions {
        propagation_policy: Some("Foreground".to_owned()),
        uid: job.metadata.uid,
        ..DeleteOptions::default()
    };
    api.delete(&key.namespace, &key.name, &options).await?;
    Ok(())
}

/// Queues the job for its expiry, unless it has expired.
fn is_waiting(context: &Context, queue: &WorkQueue<ObjectKey>, key: &ObjectKey, expiry: Timestamp) -> bool {
    let wait = Duration::try_from(expiry.duration_since(context.now())).unwrap_or_default();
    if !wait.is_zero() {
        queue.add_after(key.clone(), wait);
    }
    !wait.is_zero()
}
