//! Jobs and CronJobs.

use labkit_api::duration::human_duration;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_cluster::controllers::next_run;
use labkit_text::{Text, text};

use super::container::containers_of;
use super::starts::reports;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote};
use crate::objects::Object;

/// The controller looks at a CronJob about this many seconds after it is due, at the latest.
const CONTROLLER_DELAY_MAX: i64 = 10;

impl Inquiry<'_> {
    pub(super) async fn cron_job(&self, cron_job: &Object) -> Option<Chain> {
        let id = &cron_job.id;
        if cron_job["spec"]["suspend"] == true {
            return Some(vec![id.setting("suspend", text!("The {id} is suspended, so it creates no Jobs."))]);
        }
        let jobs = self.objects.owned("Job", cron_job);
        let (ended, active): (Vec<&Object>, Vec<&Object>) =
            jobs.iter().partition(|job| job.is("Complete") || job.is("Failed"));
        let is_exclusive = cron_job["spec"]["concurrencyPolicy"] == "Forbid";
        // A Job that has only just started says less than the one before it.
        for job in active.iter().rev().chain(ended.last()).copied().collect::<Vec<_>>() {
            let Some(rest) = self.object(job).await else { continue };
            if rest.last().is_some_and(|last| last.is_passing) {
                continue;
            }
            let is_blocking = is_exclusive && active.iter().any(|other| other.id == job.id);
            let text = if is_blocking {
                blocked_by(cron_job, job)
            } else {
                text!("The {job} of the {id} has not succeeded.", job = job.id)
            };
            let count = active.len();
            let backlog = (count > 1).then(|| text!("{count} of its Jobs are active."));
            return Some(chain(id.link(text).and_maybe(backlog), rest));
        }
        let silent = id.link(text!("The {id} creates no Jobs."));
        if let Some(rest) = self.controller("cronjob-controller") {
            return Some(chain(silent, rest));
        }
        if let Some(rest) = self.refused_creation(cron_job).await {
            return Some(chain(silent, rest));
        }
        let last_outcome =
            self.objects.event(cron_job, |reason| !matches!(reason, "SuccessfulDelete" | "SawCompletedJob"));
        if last_outcome.is_some_and(|event| event["reason"] == "JobAlreadyActive")
            && let Some(job) = active.first()
        {
            return self.overrunning_job(cron_job, job).await;
        }
        self.schedule(cron_job, last_outcome).map(|link| vec![link])
    }

    async fn overrunning_job(&self, cron_job: &Object, job: &Object) -> Option<Chain> {
        let pod = self.objects.owned("Pod", job).into_iter().rfind(|pod| !pod.has_ended())?;
        let age = self.since(&pod["status"]["startTime"]);
        let running = text!("The {id} is still running after {age}.", id = pod.id);
        let rest = self.program(containers_of(pod).last()?, running, &[]).await;
        Some(chain(cron_job.id.link(blocked_by(cron_job, job)), rest))
    }

    /// Explains a CronJob whose schedule starts no Job.
    fn schedule(&self, cron_job: &Object, last_outcome: Option<&Object>) -> Option<Link> {
        let id = &cron_job.id;
        let schedule = quote(cron_job["spec"]["schedule"].text());
        let has_warning = last_outcome.is_some_and(|event| event["type"] == "Warning");
        if let Some(seconds @ ..CONTROLLER_DELAY_MAX) = cron_job["spec"]["startingDeadlineSeconds"].as_i64()
            && (seconds == 0 || has_warning)
        {
            let text = text!(
                "The startingDeadlineSeconds of the {id} is {seconds}, so the controller comes too late to start a Job."
            );
            return Some(id.setting("startingDeadlineSeconds", text));
        }
        let Some(next) = self.next_run(cron_job) else {
            let link = id.setting("spec", text!("The schedule `{schedule}` of the {id} is never due."));
            return Some(link.and_maybe(last_outcome.filter(|_| has_warning).map(reports)));
        };
        if cron_job["status"]["lastScheduleTime"].is_string() {
            return None;
        }
        let link = id
            .setting("schedule", text!("The {id} has not run yet. It waits for its schedule, `{schedule}`."));
        Some(link.and(next).passing())
    }

    /// Says when a CronJob is due next.
    pub(super) fn next_run(&self, cron_job: &Object) -> Option<Text> {
        let now = self.date();
        let next = next_run(&cron_job.typed()?, now)?;
        let left = human_duration(next.duration_since(now).unsigned_abs());
        Some(text!("It is due next at {time} UTC, in {left}.", time = next.strftime("%F %R")))
    }

    pub(super) async fn job(&self, job: &Object) -> Option<Chain> {
        let id = &job.id;
        let workload = &self.objects.workload_of(job).id;
        if job.is("Complete") {
            return None;
        }
        if job["spec"]["suspend"] == true {
            return Some(vec![
                workload.setting("suspend", text!("The {id} is suspended, so it starts no pods.")),
            ]);
        }
        if job["spec"]["parallelism"] == 0 {
            return Some(vec![
                workload
                    .setting("parallelism", text!("The {id} has a parallelism of 0, so it starts no pods.")),
            ]);
        }
        let mut pods = self.objects.owned("Pod", job);
        pods.retain(|pod| !pod.is_terminating());
        pods.reverse();
        let found = self.first_of(&pods).await;
        let Some(failure) = ["Failed", "FailureTarget"].into_iter().find(|name| job.is(name)) else {
            if pods.is_empty() {
                return Some(chain(id.link(text!("The {id} has no pods.")), self.creation(job).await));
            }
            return found;
        };
        let failure = job.condition(failure);
        let link =
            id.link(text!("The {id} has failed: \"{message}\"", message = quote(failure["message"].text())));
        if let Some(rest) = found {
            return Some(chain(link, rest));
        }
        let seconds = &job["spec"]["activeDeadlineSeconds"];
        let cause = if failure["reason"] == "DeadlineExceeded" {
            workload.setting(
                "activeDeadlineSeconds",
                text!("The {workload} allows it {seconds} s, in activeDeadlineSeconds."),
            )
        } else {
            self.last_failure(job)
        };
        Some(vec![link, cause])
    }

    /// Says how the pods of a Job have failed, which the controller has deleted since.
    fn last_failure(&self, job: &Object) -> Link {
        let id = &job.id;
        let prefix = self.objects.id("Pod", &id.namespace, &format!("{}-", id.name)).key;
        let writes = self.changes.with_prefix(&prefix).filter(|write| !self.is_hidden(write));
        let mut statuses = writes.flat_map(|write| write.object()["status"]["containerStatuses"].items());
        let last =
            statuses.find_map(|status| Some((status["name"].text(), status["lastState"].get("terminated")?)));
        let Some((name, end)) = last else {
            return id.link(text!("Its pods are gone, so labkit does not know why they failed.")).open();
        };
        let text = text!(
            "Its container {name} kept ending with code {code} ({reason}). The pod is gone with its log, because the restart policy is OnFailure.",
            code = end["exitCode"],
            reason = quote(end["reason"].text())
        );
        id.link(text).open()
    }
}

fn blocked_by(cron_job: &Object, job: &Object) -> Text {
    text!(
        "The {id} starts no new Job while the {job} is active, because its concurrency policy is Forbid.",
        id = cron_job.id,
        job = job.id
    )
}
