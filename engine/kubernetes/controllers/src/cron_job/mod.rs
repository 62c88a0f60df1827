//! cronjob-controller: creates jobs on a schedule. Counterpart: `pkg/controller/cronjob`.

mod schedule;
mod sync;

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::batch::v1::{CronJob, Job};
use labkit_api::ObjectKey;
use labkit_client::{Change, Store, WorkQueue};

use crate::context::Context;
use crate::date_shifts::requeue_after_date_shifts;
use crate::owners::affected_controllers;
use crate::worker::{for_each_change, run_workers};

/// Returns when the controller next looks whether a Job is due. Returns `None` for a schedule that is invalid or never due.
pub fn next_run(cron_job: &CronJob, now: Timestamp) -> Option<Timestamp> {
    sync::timetable(cron_job).ok()?.wake_up(cron_job, sync::last_schedule(cron_job), now)
}

pub(crate) async fn run(context: Context) {
    let (cron_jobs, jobs) = (context.informers.cron_jobs().clone(), context.informers.jobs().clone());
    let workers = context.config.concurrent_cron_job_syncs;
    let controller = CronJobs {
        cron_jobs: cron_jobs.store(),
        jobs: jobs.store(),
        queue: context.queue("cronjob"),
        context,
    };
    let own_changes = for_each_change(cron_jobs.subscribe(), |change| controller.cron_job_changed(&change));
    let job_changes = for_each_change(jobs.subscribe(), |change| controller.job_changed(&change));
    let reconciles = async {
        cron_jobs.synced().await;
        jobs.synced().await;
        run_workers(&controller.queue, workers, |key| controller.reconcile(key)).await
    };
    let shifts = requeue_after_date_shifts(&controller.context, &controller.cron_jobs, &controller.queue);
    futures::join!(own_changes, job_changes, reconciles, shifts);
}

struct CronJobs {
    context: Context,
    cron_jobs: Store<CronJob>,
    jobs: Store<Job>,
    queue: WorkQueue<ObjectKey>,
}

impl CronJobs {
    /// Queues the CronJob. With a new schedule it waits for the next time, and does not catch up on earlier ones.
    fn cron_job_changed(&self, change: &Change<CronJob>) {
        if let (Some(old), Some(new)) = (&change.old, &change.new)
            && schedule_of(old) != schedule_of(new)
            && let Ok(timetable) = sync::timetable(new)
        {
            let now = self.context.now();
            let wait = timetable.wake_up(new, sync::last_schedule(new), now).map(|at| at.duration_since(now));
            let wait = wait.and_then(|wait| Duration::try_from(wait).ok()).unwrap_or_default();
            return self.queue.add_after(change.key.clone(), wait);
        }
        self.queue.add(change.key.clone(), change.cause);
    }

    fn job_changed(&self, change: &Change<Job>) {
        for cron_job in affected_controllers(&self.cron_jobs, change, |_| None) {
            self.queue.add(cron_job, change.cause);
        }
    }
}

fn schedule_of(cron_job: &CronJob) -> (&String, &Option<String>) {
    (&cron_job.spec.schedule, &cron_job.spec.time_zone)
}
