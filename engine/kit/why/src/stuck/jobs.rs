//! Jobs and CronJobs.

use labkit_api::duration::human_duration;
use labkit_cluster::controllers::next_run;
use labkit_objects::kinds::{CronJob, Event, Job, Pod};
use labkit_objects::{Condition, OrEmpty, date};
use labkit_text::{Text, text};

use super::container::containers_of;
use super::starts::quote_event;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, is_failure, quote};
use crate::changes::Author;
use crate::health::{MARGIN, last_end};
use crate::time::between;

/// The controller looks at a CronJob about this many seconds after it is due, at the latest.
const CONTROLLER_DELAY_MAX: i64 = 10;

impl Inquiry<'_> {
    /// Examines the Jobs of a CronJob, its controller and its schedule.
    pub(super) async fn examine_cron_job(&self, cron_job: &CronJob) -> Option<Chain> {
        let id = &cron_job.id;
        if cron_job.spec().suspend == Some(true) {
            let text = text!("The {id} is suspended, so it creates no Jobs.");
            return Some(vec![id.setting("suspend", text).intended()]);
        }
        let jobs = self.objects.owned::<Job>(cron_job);
        let (ended, active): (Vec<&Job>, Vec<&Job>) = jobs.iter().partition(|job| job.has_ended());
        if let Some(chain) = self.failing_job_of(cron_job, &active, &ended).await {
            return Some(chain);
        }
        let symptom = id.link(text!("The {id} creates no Jobs."));
        if let Some(rest) = self.controller_outage("cronjob-controller") {
            return Some(chain(symptom, rest));
        }
        if let Some(rest) = self.refused_creation(cron_job).await {
            return Some(chain(symptom, rest));
        }
        let last_outcome = self
            .objects
            .event(cron_job, |event| !matches!(event.reason(), "SuccessfulDelete" | "SawCompletedJob"));
        if last_outcome.is_some_and(|event| event.reason() == "JobAlreadyActive")
            && let Some(job) = active.first()
        {
            return self.overrunning_job(cron_job, job).await;
        }
        if let Some(link) = self.discarded_job(cron_job) {
            return Some(vec![link]);
        }
        if let Some(backlog) = backlog(&active) {
            self.notes.lock().add_doubt(backlog);
        }
        self.examine_schedule(cron_job, last_outcome).map(|link| vec![link])
    }

    /// Finds an active Job of a CronJob that fails, or else the last one that has ended if it has failed.
    async fn failing_job_of(&self, cron_job: &CronJob, active: &[&Job], ended: &[&Job]) -> Option<Chain> {
        let id = &cron_job.id;
        let is_exclusive = cron_job.spec().concurrency_policy.or_empty() == "Forbid";
        // A successful Job may be gone, and an earlier failure be kept.
        let last_success = date(cron_job.status().last_successful_time.as_ref());
        let last_ended = ended.last().filter(|job| job.creation_date() >= last_success);
        // A Job that has only just started says less than the one before it.
        let relevant: Vec<&Job> = active.iter().rev().chain(last_ended).copied().collect();
        for job in relevant {
            let Some(rest) = self.examine_object(job).await.filter(|rest| is_failure(rest)) else { continue };
            let text = if is_exclusive && !job.has_ended() {
                blocked_by(cron_job, job)
            } else {
                text!("The {job} of the {id} has not succeeded.", job = job.id)
            };
            return Some(chain(id.link(text).and_maybe(backlog(active)), rest));
        }
        None
    }

    /// Explains a Job that is still running when the next one is due.
    async fn overrunning_job(&self, cron_job: &CronJob, job: &Job) -> Option<Chain> {
        let pod = self.objects.owned::<Pod>(job).into_iter().rfind(|pod| !pod.has_ended())?;
        let age = self.since(date(pod.status().start_time.as_ref()));
        let running = text!("The {id} is still running after {age}.", id = pod.id);
        let rest = self.explain_program(containers_of(pod).last()?, running, &[]).await;
        Some(chain(cron_job.id.link(blocked_by(cron_job, job)), rest))
    }

    /// Finds a Job since the last success that has failed and was not kept, or that was replaced before it had ended.
    fn discarded_job(&self, cron_job: &CronJob) -> Option<Link> {
        let id = &cron_job.id;
        let prefix = self.objects.id("Job", &id.namespace, &id.name).key;
        let mut writes = self.changes.all().filter(|write| write.key.starts_with(&prefix));
        let deletion =
            writes.find(|write| write.is_deletion() && write.object().is_controlled_by(cron_job.uid()))?;
        let job = deletion.object();
        let is_outdated = job.creation_date() < date(cron_job.status().last_successful_time.as_ref());
        if is_outdated || job.is("Complete") || !matches!(deletion.author, Author::Component(_)) {
            return None;
        }
        if let Some(failure) = job.condition("Failed").filter(|failure| failure.is_true()) {
            let text = text!(
                "The {job} of the {id} has failed, and was deleted: \"{message}\"",
                job = job.id,
                message = quote(&failure.message)
            );
            return Some(id.link(text).open());
        }
        let text = text!(
            "The {job} was deleted before it had finished, because the next one was due, and the concurrencyPolicy of the {id} is Replace.",
            job = job.id
        );
        (cron_job.spec().concurrency_policy.or_empty() == "Replace")
            .then(|| id.setting("concurrencyPolicy", text).open())
    }

    /// Explains a CronJob whose schedule starts no Job.
    fn examine_schedule(&self, cron_job: &CronJob, last_outcome: Option<&Event>) -> Option<Link> {
        let id = &cron_job.id;
        let schedule = quote(&cron_job.spec().schedule);
        let warning = last_outcome.filter(|event| event.is_warning());
        if let Some(seconds @ ..CONTROLLER_DELAY_MAX) = cron_job.spec().starting_deadline_seconds
            && (seconds == 0 || warning.is_some())
        {
            let text = text!(
                "The startingDeadlineSeconds of the {id} is {seconds}, so the controller comes too late to start a Job."
            );
            return Some(id.setting("startingDeadlineSeconds", text));
        }
        let Some(next) = self.next_run(cron_job) else {
            let link = id.setting("spec", text!("The schedule `{schedule}` of the {id} is never due."));
            return Some(link.and_maybe(warning.map(quote_event)));
        };
        if cron_job.status().last_schedule_time.is_some() {
            return None;
        }
        let link = id
            .setting("schedule", text!("The {id} has not run yet. It waits for its schedule, `{schedule}`."));
        Some(link.and(next).passing())
    }

    /// Says when a CronJob is due next.
    pub(super) fn next_run(&self, cron_job: &CronJob) -> Option<Text> {
        let now = self.date();
        let next = next_run(&cron_job.resource, now)?;
        let left = human_duration(next.duration_since(now).unsigned_abs());
        Some(text!("It is due next at {time} UTC, in {left}.", time = next.strftime("%F %R")))
    }

    /// Examines a Job that has not succeeded.
    pub(super) async fn examine_job(&self, job: &Job) -> Option<Chain> {
        let id = &job.id;
        let workload = &self.objects.workload_of(job).id;
        if job.is("Complete") || job.is("SuccessCriteriaMet") {
            return None;
        }
        let mut pods = self.objects.owned::<Pod>(job);
        pods.retain(|pod| !pod.is_terminating());
        pods.reverse();
        let mut failures = ["Failed", "FailureTarget"].into_iter().filter_map(|name| job.condition(name));
        if let Some(failure) = failures.find(|condition| condition.is_true()) {
            return Some(self.failed_job(job, failure, &pods).await);
        }
        if job.spec().suspend == Some(true) {
            let text = text!("The {id} is suspended, so it starts no pods.");
            return Some(vec![workload.setting("suspend", text).intended()]);
        }
        if job.spec().parallelism == Some(0) {
            let text = text!("The {id} has a parallelism of 0, so it starts no pods.");
            return Some(vec![workload.setting("parallelism", text).intended()]);
        }
        if pods.iter().all(|pod| pod.has_ended())
            && let Some(rest) = self.refused_creation(job).await
        {
            return Some(chain(id.link(text!("The {id} has not finished, and no pod of it runs.")), rest));
        }
        if pods.is_empty() {
            return Some(chain(id.link(text!("The {id} has no pods.")), self.explain_creation(job).await));
        }
        self.examine_active_job(job, &pods).await
    }

    /// Examines a Job that has pods and has not ended. `pods` are sorted from the newest to the oldest.
    async fn examine_active_job(&self, job: &Job, pods: &[&Pod]) -> Option<Chain> {
        let id = &job.id;
        let mut relevant = pods.to_vec();
        relevant.retain(|pod| pod.phase() != "Failed" || !self.is_overcome(pod, pods));
        let found = self.first_problem(&relevant).await;
        if let Some(rest) = found.clone().filter(|links| is_failure(links)) {
            let count = job.status().failed.unwrap_or(0).unsigned_abs();
            if count == 0 {
                return Some(rest);
            }
            let link = id.link(text!(
                "The {id} has not succeeded yet. {count} pod has failed, and it tries again."
                    | "The {id} has not succeeded yet. {count} pods have failed, and it tries again."
            ));
            return Some(chain(link, rest));
        }
        if let Some(rest) = self.controller_outage("job-controller") {
            return Some(chain(id.link(text!("The {id} has not finished.")), rest));
        }
        let age = self.since(date(job.status().start_time.as_ref()));
        let text = text!(
            "The {id} has run for {age}, and has not finished. labkit does not know how long it should take."
        );
        found.or_else(|| Some(vec![id.link(text).passing()]))
    }

    /// Whether a later pod of a Job has succeeded, or has run clearly longer than one that failed.
    fn is_overcome(&self, failed: &Pod, pods: &[&Pod]) -> bool {
        let end = failed.conditions.iter().filter_map(Condition::transition_date).max();
        let lifetime = between(failed.creation_date(), end).unwrap_or_default();
        let mut later = pods.iter().filter(|pod| pod.creation_date() > failed.creation_date());
        later.any(|pod| {
            pod.phase() == "Succeeded"
                || (pod.is("Ready") && !self.is_within(lifetime + MARGIN, pod.creation_date()))
        })
    }

    /// Explains a Job that has failed, by its pods or by its deadline.
    async fn failed_job(&self, job: &Job, failure: &Condition, pods: &[&Pod]) -> Chain {
        let id = &job.id;
        let workload = &self.objects.workload_of(job).id;
        let link = id.link(text!("The {id} has failed: \"{message}\"", message = quote(&failure.message)));
        if let Some(rest) = self.first_problem(pods).await.filter(|rest| is_failure(rest)) {
            return chain(link, rest);
        }
        let cause = match job.spec().active_deadline_seconds {
            Some(seconds) if failure.reason == "DeadlineExceeded" => workload.setting(
                "activeDeadlineSeconds",
                text!("The {workload} allows it {seconds} s, in activeDeadlineSeconds."),
            ),
            _ => self.last_failure(job),
        };
        vec![link, cause]
    }

    /// Says how the pods of a Job have failed, which the controller has deleted since.
    fn last_failure(&self, job: &Job) -> Link {
        let id = &job.id;
        let prefix = self.objects.id("Pod", &id.namespace, &format!("{}-", id.name)).key;
        let writes =
            self.changes.all().filter(|write| write.key.starts_with(&prefix) && !self.is_hidden(write));
        let pods = writes.filter_map(|write| write.pod()).filter(|pod| pod.is_controlled_by(job.uid()));
        let last =
            pods.flat_map(Pod::container_statuses).find_map(|status| Some((&status.name, last_end(status)?)));
        let Some((name, end)) = last else {
            return id.link(text!("Its pods are gone, so labkit does not know why they failed.")).open();
        };
        let text = text!(
            "Its container {name} kept ending with code {code} ({reason}). The pod is gone with its log, because the restart policy is OnFailure.",
            code = end.exit_code,
            reason = quote(end.reason.or_empty())
        );
        id.link(text).open()
    }
}

fn blocked_by(cron_job: &CronJob, job: &Job) -> Text {
    text!(
        "The {id} starts no new Job while the {job} is active, because its concurrency policy is Forbid.",
        id = cron_job.id,
        job = job.id
    )
}

/// Says how many Jobs are active, if there are several.
fn backlog(active: &[&Job]) -> Option<Text> {
    let count = active.len();
    (count > 1).then(|| text!("{count} of its Jobs are active."))
}
