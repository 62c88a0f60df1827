//! The reconcile of one job. Counterpart: `syncJob`.

use std::sync::Arc;

use jiff::Timestamp;
use k8s_openapi::api::batch::v1::{Job, JobCondition, JobSpec, JobStatus};
use k8s_openapi::api::core::v1::Pod;
use labkit_api::ObjectKey;
use labkit_client::EventType;

use super::backoff::Failures;
use super::conditions::{COMPLETE, SUCCESS_CRITERIA_MET, SUSPENDED, condition, time};
use super::plan::{Plan, plan};
use super::state::JobState;
use super::{BATCH_PERIOD, Jobs, conditions, finish, is_managed_elsewhere, is_suspended, tracking};
use crate::objects::{is_being_deleted, key, uid};
use crate::pods::is_ready;
use crate::worker::ReconcileError;

/// Whether enough pods have succeeded. Without `completions` one is enough.
fn has_succeeded(state: &JobState) -> bool {
    state.succeeded >= state.spec.completions.unwrap_or(1)
}

/// Numbers of pods in the status. They include the changes that this reconcile made.
struct Counts {
    active: usize,
    ready: usize,
    terminating: usize,
}

impl Counts {
    fn of(state: &JobState) -> Counts {
        Counts {
            active: state.active.len(),
            ready: state.active.iter().filter(|pod| is_ready(pod)).count(),
            terminating: state.terminating_pods().count(),
        }
    }

    fn deleted(&mut self, pods: &[Arc<Pod>]) {
        self.active -= pods.len();
        self.ready -= pods.iter().filter(|pod| is_ready(pod)).count();
        self.terminating += pods.len();
    }
}

impl Jobs {
    pub(super) async fn sync(&self, key: &ObjectKey) -> Result<(), ReconcileError> {
        let Some(job) = self.jobs.get(key) else {
            self.expectations.forget(key);
            return Ok(());
        };
        let Some(spec) = &job.spec else { return Ok(()) };
        // The change event of a newer version queues the job again.
        if is_managed_elsewhere(&job) || conditions::finished(&job).is_some() || self.memory.is_outdated(&job)
        {
            return Ok(());
        }
        let may_manage = self.expectations.are_met(key);
        let pods = self.claim_pods(&job).await?;
        let state = JobState::new(&job, spec, pods, &self.memory.released_pods(uid(&*job)));
        let now = self.context.now();
        let failures = self.memory.failures(uid(&*job)).after(&state.newly_succeeded, &state.newly_failed);
        let mut status = job.status.clone().unwrap_or_default();
        if !is_suspended(spec) {
            status.start_time = status.start_time.or(Some(time(now)));
        }
        let mut counts = Counts::of(&state);
        let mut finish = finish::decide(&state, &status, now);
        let mut managed = Ok(());
        if finish.is_some() {
            let (deleted, outcome) = self.delete_active_pods(&job, &state.active).await;
            counts.deleted(&deleted);
            managed = outcome;
            if counts.active > 0 || !may_manage {
                // There may be pods that were not deleted or that are not in the cache yet.
                finish = None;
            }
        } else {
            if let Some(wait) = finish::until_deadline(spec, &status, now) {
                self.queue.add_after(key.clone(), wait);
            }
            let manages = may_manage && !is_being_deleted(&*job);
            if manages {
                managed = self.manage(&state, failures, &mut counts, now).await;
            }
            if counts.active == 0 && has_succeeded(&state) {
                let message = "Reached expected number of succeeded pods";
                finish = Some(condition(SUCCESS_CRITERIA_MET, "CompletionsReached", message, now));
            } else if manages {
                self.update_suspension(&job, spec, &mut status, now);
            }
        }
        let some = |count: usize| Some(count as i32);
        status.active = some(counts.active).filter(|active| *active > 0);
        (status.ready, status.terminating) = (some(counts.ready), some(counts.terminating));
        self.track(&state, status, finish, failures, now).await?;
        managed
    }

    /// Creates or deletes pods.
    async fn manage(
        &self,
        state: &JobState<'_>,
        failures: Failures,
        counts: &mut Counts,
        now: Timestamp,
    ) -> Result<(), ReconcileError> {
        match plan(state, failures, now) {
            Plan::Nothing => Ok(()),
            Plan::Wait(wait) => {
                self.queue.add_after(key(state.job), wait.max(BATCH_PERIOD));
                Ok(())
            }
            Plan::Create(indexes) => {
                let (created, outcome) = self.create_pods(state, indexes).await;
                counts.active += created;
                outcome
            }
            Plan::Delete(pods) => {
                let (deleted, outcome) = self.delete_surplus_pods(state.job, pods).await;
                counts.deleted(&deleted);
                outcome
            }
        }
    }

    /// Sets the condition Suspended. The deadline of a resumed job starts again.
    fn update_suspension(&self, job: &Job, spec: &JobSpec, status: &mut JobStatus, now: Timestamp) {
        let (value, reason, event, message) = if is_suspended(spec) {
            ("True", "JobSuspended", "Suspended", "Job suspended")
        } else {
            ("False", "JobResumed", "Resumed", "Job resumed")
        };
        let wanted = JobCondition { status: value.to_owned(), ..condition(SUSPENDED, reason, message, now) };
        if conditions::set(status, wanted) {
            status.start_time = (!is_suspended(spec)).then_some(time(now));
            self.event(job, EventType::Normal, event, message.to_owned());
        }
    }

    /// Counts finished pods: writes their uids to the status, removes their finalizer and writes the new counters. Then
    /// the job gets its final condition, if no pod is left.
    async fn track(
        &self,
        state: &JobState<'_>,
        mut status: JobStatus,
        finish: Option<JobCondition>,
        failures: Failures,
        now: Timestamp,
    ) -> Result<(), ReconcileError> {
        let counted = tracking::count(state, finish.as_ref(), &mut status);
        let finish = finish.map(|finish| conditions::add_interim(finish, &mut status, now));
        let job = self.write_status(state.job.clone(), &status, failures).await?;
        let (released, outcome) = self.release_pods(&job, &counted.pods).await;
        let mut tracked = state.tracked.clone();
        for pod in &released {
            tracked.remove(uid(&**pod));
        }
        tracking::settle(&mut status, &tracked);
        if outcome.is_err() {
            self.write_status(job, &status, failures).await?;
            return outcome;
        }
        let is_over = !counted.is_partial
            && !tracking::has_uncounted_pods(&status)
            && status.terminating.unwrap_or_default() == 0;
        let finish = finish.filter(|_| is_over);
        if let Some(finish) = &finish {
            conditions::set(&mut status, finish.clone());
            status.completion_time = (finish.type_ == COMPLETE).then_some(time(now));
        }
        let job = self.write_status(job, &status, failures).await?;
        if let Some(finish) = finish {
            self.report_finish(&job, finish);
        }
        Ok(())
    }

    /// Writes the status if it has changed. Returns the latest version of the job.
    async fn write_status(
        &self,
        job: Job,
        status: &JobStatus,
        failures: Failures,
    ) -> Result<Job, ReconcileError> {
        if job.status.as_ref() == Some(status) {
            return Ok(job);
        }
        let updated = Job { status: Some(status.clone()), ..job };
        let written = self.context.client.api::<Job>().replace_status(&updated).await?;
        self.memory.status_written(&written, failures);
        Ok(written)
    }

    fn report_finish(&self, job: &Job, finish: JobCondition) {
        if finish.type_ != COMPLETE {
            let reason = finish::REASONS.iter().find(|reason| finish.reason.as_deref() == Some(**reason));
            let message = finish.message.unwrap_or_default();
            return self.event(
                job,
                EventType::Warning,
                reason.copied().unwrap_or(conditions::FAILED),
                message,
            );
        }
        let succeeded = job.status.as_ref().and_then(|status| status.succeeded).unwrap_or_default();
        let wanted = job.spec.as_ref().and_then(|spec| spec.completions);
        if wanted.is_some_and(|wanted| succeeded > wanted) {
            let message = "Too many succeeded pods running after completion count reached";
            self.event(job, EventType::Warning, "TooManySucceededPods", message.to_owned());
        }
        self.event(job, EventType::Normal, "Completed", "Job completed".to_owned());
    }
}
