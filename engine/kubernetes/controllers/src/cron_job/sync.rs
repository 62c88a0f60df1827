//! The reconcile of one CronJob. Counterpart: `syncCronJob`.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::batch::v1::{CronJob, CronJobSpec, CronJobStatus, Job};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, Time};
use labkit_api::cron_schedule::load_time_zone;
use labkit_api::{CronSchedule, ObjectKey};
use labkit_client::{DeleteOptions, EventType, reference};

use super::CronJobs;
use super::schedule::Timetable;
use crate::job::conditions::{COMPLETE, FAILED, finished};
use crate::objects::{is_being_deleted, key, name, uid};
use crate::owners::{controller_of, controller_reference};
use crate::worker::{ReconcileError, is_namespace_terminating};

/// Annotation of a job with the time at which it was due.
const SCHEDULED_TIMESTAMP: &str = "batch.kubernetes.io/cronjob-scheduled-timestamp";

/// Parses the schedule and its time zone. The error is the reason and the message of an event.
pub(super) fn timetable(cron_job: &CronJob) -> Result<Timetable, (&'static str, String)> {
    let spec = &cron_job.spec;
    let zone = spec.time_zone.as_deref().unwrap_or_default();
    let invalid_zone = |why| ("UnknownTimeZone", format!("invalid timeZone: {zone:?}: {why}"));
    let invalid_schedule =
        |why| ("UnparseableSchedule", format!("unparseable schedule: {:?} : {why}", spec.schedule));
    let zone = load_time_zone(zone).map_err(invalid_zone)?;
    Ok(Timetable { schedule: CronSchedule::parse(&spec.schedule).map_err(invalid_schedule)?, zone })
}

/// Returns the time of the last scheduled job.
pub(super) fn last_schedule(cron_job: &CronJob) -> Option<Timestamp> {
    Some(cron_job.status.as_ref()?.last_schedule_time.as_ref()?.0)
}

fn is_listed(status: &CronJobStatus, job: &str) -> bool {
    status.active.iter().flatten().any(|active| active.uid.as_deref() == Some(job))
}

fn remove_active(status: &mut CronJobStatus, job: &str) {
    let mut active = status.active.take().unwrap_or_default();
    active.retain(|active| active.uid.as_deref() != Some(job));
    status.active = (!active.is_empty()).then_some(active);
}

impl CronJobs {
    pub(super) async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(cached) = self.cron_jobs.get(&key) else { return Ok(()) };
        let spec = &cached.spec;
        let mut cron_job = CronJob::clone(&cached);
        let mut jobs = self.jobs.list_in(&key.namespace);
        jobs.retain(|job| controller_of(&job.metadata).is_some_and(|owner| owner.uid == uid(&*cached)));
        let limits =
            [(COMPLETE, spec.successful_jobs_history_limit), (FAILED, spec.failed_jobs_history_limit)];
        for (condition, limit) in limits {
            self.delete_old_jobs(&mut cron_job, &jobs, condition, limit).await;
        }
        let before = cron_job.metadata.resource_version.clone();
        let outcome = match self.update_active(&mut cron_job, &jobs).await {
            Ok(()) if is_being_deleted(&cron_job) || spec.suspend == Some(true) => Ok(()),
            Ok(()) => self.schedule(&mut cron_job, spec).await,
            failed => failed,
        };
        // The status can come from a newer version than the cached one.
        if cron_job.metadata.resource_version != before || cron_job.status != cached.status {
            self.context.client.api::<CronJob>().replace_status(&cron_job).await?;
        }
        outcome
    }

    /// Deletes the oldest finished jobs above the history limit.
    async fn delete_old_jobs(
        &self,
        cron_job: &mut CronJob,
        jobs: &[Arc<Job>],
        condition: &str,
        limit: Option<i32>,
    ) {
        let Some(limit) = limit.and_then(|limit| usize::try_from(limit).ok()) else { return };
        let has_ended = |job: &&Arc<Job>| {
            !is_being_deleted(&***job) && finished(job).is_some_and(|finished| finished.type_ == condition)
        };
        let mut ended: Vec<&Arc<Job>> = jobs.iter().filter(has_ended).collect();
        ended.sort_by_key(|job| {
            let start = job.status.as_ref().and_then(|status| status.start_time.as_ref());
            (start.map_or(Timestamp::MAX, |start| start.0), name(&***job).to_owned())
        });
        let surplus = ended.len().saturating_sub(limit);
        for job in ended.into_iter().take(surplus) {
            // `delete_job` reports a failure as an event. The next reconcile tries again.
            let _ = self.delete_job(cron_job, job).await;
        }
    }

    /// Updates the list of active jobs and the time of the last success.
    async fn update_active(&self, cron_job: &mut CronJob, jobs: &[Arc<Job>]) -> Result<(), ReconcileError> {
        for job in jobs {
            let mut status = cron_job.status.clone().unwrap_or_default();
            let is_active = is_listed(&status, uid(&**job));
            let Some(finished) = finished(job) else {
                if !is_active {
                    self.find_unlisted_job(cron_job, job).await?;
                }
                continue;
            };
            if is_active {
                remove_active(&mut status, uid(&**job));
                let message = format!("Saw completed job: {}, condition: {}", name(&**job), finished.type_);
                self.event(cron_job, EventType::Normal, "SawCompletedJob", message);
            }
            let completion = job.status.as_ref().and_then(|status| status.completion_time.clone());
            if finished.type_ == COMPLETE && completion > status.last_successful_time {
                status.last_successful_time = completion;
            }
            cron_job.status = Some(status);
        }
        self.remove_missing_jobs(cron_job, jobs).await
    }

    /// Handles an unfinished job that the cached status does not list: reads the latest status.
    async fn find_unlisted_job(&self, cron_job: &mut CronJob, job: &Job) -> Result<(), ReconcileError> {
        let key = key(cron_job);
        let fresh = self.context.client.api::<CronJob>().get(&key.namespace, &key.name).await?;
        if fresh.status.as_ref().is_some_and(|status| is_listed(status, uid(job))) {
            *cron_job = fresh;
            return Ok(());
        }
        let message = format!("Saw a job that the controller did not create or forgot: {}", name(job));
        self.event(cron_job, EventType::Warning, "UnexpectedJob", message);
        Ok(())
    }

    async fn remove_missing_jobs(
        &self,
        cron_job: &mut CronJob,
        jobs: &[Arc<Job>],
    ) -> Result<(), ReconcileError> {
        let active = cron_job.status.as_ref().and_then(|status| status.active.clone());
        for active in active.into_iter().flatten() {
            let (job, job_uid) = (active.name.unwrap_or_default(), active.uid.unwrap_or_default());
            if jobs.iter().any(|job| uid(&**job) == job_uid) {
                continue;
            }
            // The cache may not contain a new job yet.
            match self.context.client.api::<Job>().get(&key(cron_job).namespace, &job).await {
                Ok(present) if uid(&present) == job_uid => {}
                Err(error) if !error.is_not_found() => return Err(error.into()),
                // A reconcile with a stale cache can create a deleted job again, with the same name.
                _ => {
                    let message = format!("Active job went missing: {job}");
                    self.event(cron_job, EventType::Normal, "MissingJob", message);
                    remove_active(cron_job.status.get_or_insert_default(), &job_uid);
                }
            }
        }
        Ok(())
    }

    /// Creates a job if one is due, and queues the CronJob for the next time.
    async fn schedule(&self, cron_job: &mut CronJob, spec: &CronJobSpec) -> Result<(), ReconcileError> {
        let timetable = match timetable(cron_job) {
            Ok(timetable) => timetable,
            // Do not retry: the schedule stays invalid until the spec changes.
            Err((reason, message)) => {
                self.event(cron_job, EventType::Warning, reason, message);
                return Ok(());
            }
        };
        match timetable.due(cron_job, last_schedule(cron_job), self.context.now()) {
            Err(why) => {
                let message = format!("invalid schedule: {} : {why}", spec.schedule);
                self.event(cron_job, EventType::Warning, "InvalidSchedule", message);
                return Ok(());
            }
            Ok(None) => {}
            Ok(Some(due)) => {
                if due.has_missed_many {
                    let message = "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew";
                    self.event(cron_job, EventType::Warning, "TooManyMissedTimes", message.to_owned());
                }
                self.start_job(cron_job, spec, &timetable, due.at).await?;
            }
        }
        let now = self.context.now();
        if let Some(wake_up) = timetable.wake_up(cron_job, last_schedule(cron_job), now) {
            let wait = Duration::try_from(wake_up.duration_since(now)).unwrap_or_default();
            self.queue.add_after(key(cron_job), wait);
        }
        Ok(())
    }

    /// Creates the job that is due at `at`, if the concurrency policy allows it.
    async fn start_job(
        &self,
        cron_job: &mut CronJob,
        spec: &CronJobSpec,
        timetable: &Timetable,
        at: Timestamp,
    ) -> Result<(), ReconcileError> {
        let job = new_job(cron_job, spec, timetable, at);
        let active = cron_job.status.as_ref().and_then(|status| status.active.clone()).unwrap_or_default();
        let is_listed = active.iter().any(|active| active.name == job.metadata.name);
        if is_listed || last_schedule(cron_job) == Some(at) {
            return Ok(());
        }
        match spec.concurrency_policy.as_deref() {
            Some("Forbid") if !active.is_empty() => {
                let message =
                    "Not starting job because prior execution is running and concurrency policy is Forbid";
                self.event(cron_job, EventType::Normal, "JobAlreadyActive", message.to_owned());
                return Ok(());
            }
            Some("Replace") => {
                for active in &active {
                    let name = active.name.as_deref().unwrap_or_default();
                    self.replace_job(cron_job, name).await?;
                }
            }
            _ => {}
        }
        let Some(job) = self.create_job(cron_job, &job).await? else { return Ok(()) };
        let status = cron_job.status.get_or_insert_default();
        status.active.get_or_insert_default().push(reference(&job));
        status.last_schedule_time = Some(Time(at));
        Ok(())
    }

    /// Creates a job. Returns `None` if another owner has a job with this name, or if the namespace is terminating.
    async fn create_job(&self, cron_job: &CronJob, job: &Job) -> Result<Option<Job>, ReconcileError> {
        let api = self.context.client.api::<Job>();
        match api.create(job).await {
            Ok(job) => {
                let message = format!("Created job {}", name(&job));
                self.event(cron_job, EventType::Normal, "SuccessfulCreate", message);
                Ok(Some(job))
            }
            Err(error) if is_namespace_terminating(&error) => Ok(None),
            // An earlier reconcile created it, but could not write the status.
            Err(error) if error.is_already_exists() => {
                let present = api.get(&key(job).namespace, name(job)).await?;
                let owner = controller_of(&present.metadata).map(|owner| owner.uid.clone());
                Ok((owner.as_deref() == Some(uid(cron_job))).then_some(present))
            }
            Err(error) => {
                let message = format!("Error creating job: {error}");
                self.event(cron_job, EventType::Warning, "FailedCreate", message);
                Err(error.into())
            }
        }
    }

    async fn replace_job(&self, cron_job: &mut CronJob, job: &str) -> Result<(), ReconcileError> {
        match self.context.client.api::<Job>().get(&key(cron_job).namespace, job).await {
            Ok(job) => self.delete_job(cron_job, &job).await,
            Err(error) => {
                self.event(cron_job, EventType::Warning, "FailedGet", format!("Get job: {error}"));
                Err(error.into())
            }
        }
    }

    /// Deletes a job and removes it from the list of active jobs.
    async fn delete_job(&self, cron_job: &mut CronJob, job: &Job) -> Result<(), ReconcileError> {
        let target = key(job);
        let options =
            DeleteOptions { propagation_policy: Some("Background".to_owned()), ..DeleteOptions::default() };
        let api = self.context.client.api::<Job>();
        if let Err(error) = api.delete(&target.namespace, &target.name, &options).await {
            self.event(cron_job, EventType::Warning, "FailedDelete", format!("Deleted job: {error}"));
            return Err(error.into());
        }
        remove_active(cron_job.status.get_or_insert_default(), uid(job));
        self.event(cron_job, EventType::Normal, "SuccessfulDelete", format!("Deleted job {}", target.name));
        Ok(())
    }

    fn event(&self, cron_job: &CronJob, event_type: EventType, reason: &'static str, message: String) {
        self.context.event(reference(cron_job), event_type, reason, message);
    }
}

/// Returns the job that is due at `at`. Its name contains the time, so that it cannot be created twice.
fn new_job(cron_job: &CronJob, spec: &CronJobSpec, timetable: &Timetable, at: Timestamp) -> Job {
    let template = spec.job_template.metadata.clone().unwrap_or_default();
    let local = at.to_zoned(timetable.zone.clone());
    let format = if local.offset().is_zero() { "%FT%TZ" } else { "%FT%T%:z" };
    let mut annotations = template.annotations.unwrap_or_default();
    annotations.insert(SCHEDULED_TIMESTAMP.to_owned(), local.strftime(format).to_string());
    Job {
        metadata: ObjectMeta {
            name: Some(format!("{}-{}", name(cron_job), at.as_second() / 60)),
            namespace: cron_job.metadata.namespace.clone(),
            labels: template.labels,
            annotations: Some(annotations),
            owner_references: Some(vec![controller_reference(cron_job)]),
            ..Default::default()
        },
        spec: Some(spec.job_template.spec.clone().unwrap_or_default()),
        status: None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_name_and_annotation_of_a_job_contain_its_time() {
        let cron_job: CronJob = serde_json::from_value(json!({
            "metadata": {"name": "backup", "namespace": "default", "uid": "1"},
            "spec": {"schedule": "0 3 * * *", "timeZone": "Asia/Seoul", "jobTemplate": {
                "metadata": {"labels": {"app": "backup"}, "annotations": {"note": "nightly"}}}},
        }))
        .unwrap();
        let at = "2026-01-01T18:00:00Z".parse().unwrap();
        let job = new_job(&cron_job, &cron_job.spec, &timetable(&cron_job).unwrap(), at);
        assert_eq!(job.metadata.name.as_deref(), Some("backup-29454840"));
        assert_eq!(job.metadata.labels.unwrap()["app"], "backup");
        let annotations = job.metadata.annotations.unwrap();
        assert_eq!(annotations[SCHEDULED_TIMESTAMP], "2026-01-02T03:00:00+09:00");
        assert_eq!(annotations["note"], "nightly");
    }
}
