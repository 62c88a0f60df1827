//! Jobs and CronJobs.

use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_text::text;

use super::containers::containers_of;
use crate::Inquiry;
use crate::answer::{Chain, chain, quote};
use crate::objects::Object;

impl Inquiry<'_> {
    pub(super) async fn cron_job(&self, cron_job: &Object) -> Option<Chain> {
        let (id, schedule) = (&cron_job.id, cron_job["spec"]["schedule"].text());
        if cron_job["spec"]["suspend"] == true {
            return Some(vec![id.setting("suspend", text!("The {id} is suspended, so it creates no Jobs."))]);
        }
        let jobs = self.objects.owned("Job", cron_job);
        let has_ended = |job: &Object| job.is("Complete") || job.is("Failed");
        // A Job that has only just started says less than the one before it.
        let latest =
            jobs.iter().rev().filter(|job| !has_ended(job)).chain(jobs.iter().rfind(|job| has_ended(job)));
        for job in latest {
            if let Some(rest) = self.object(job).await {
                let text = match cron_job["spec"]["concurrencyPolicy"] == "Forbid" && !has_ended(job) {
                    true => text!(
                        "The {id} starts no new Job while the {job} is active, because its concurrency policy is Forbid.",
                        job = job.id
                    ),
                    false => text!("The {job} of the {id} has not succeeded.", job = job.id),
                };
                return Some(chain(id.link(text), rest));
            }
        }
        let silent = id.link(text!("The {id} creates no Jobs."));
        if let Some(rest) = self.controller("cronjob-controller") {
            return Some(chain(silent, rest));
        }
        let is_outcome = |reason: &str, _: &str| !matches!(reason, "SuccessfulDelete" | "SawCompletedJob");
        match self.objects.event(cron_job, is_outcome) {
            Some(message) if message.starts_with("Error creating") => {
                Some(chain(silent, self.creation(cron_job).await))
            }
            Some(message)
                if message.contains("Forbid")
                    && let Some(job) = jobs.iter().find(|job| !has_ended(job)) =>
            {
                let text = text!(
                    "The {id} starts no new Job while the {job} is active, because its concurrency policy is Forbid.",
                    job = job.id
                );
                let pod = self.objects.owned("Pod", job).into_iter().rfind(|pod| !pod.has_ended())?;
                let running = text!("The {id} is still running.", id = pod.id);
                Some(chain(id.link(text), self.program(containers_of(pod).last()?, running, &[]).await))
            }
            Some(message) if !message.starts_with("Created job") && !message.contains("Forbid") => {
                Some(vec![id.setting(
                    "spec",
                    text!("The controller reports about the {id}: \"{message}\"", message = quote(message)),
                )])
            }
            _ if let Some(seconds @ ..10) = cron_job["spec"]["startingDeadlineSeconds"].as_i64()
                && jobs.is_empty() =>
            {
                let text = text!(
                    "Its startingDeadlineSeconds is {seconds}, so the controller comes too late to start one."
                );
                Some(vec![silent, id.setting("startingDeadlineSeconds", text)])
            }
            _ if cron_job["status"]["lastScheduleTime"].is_null() && jobs.is_empty() => {
                Some(vec![id.setting(
                    "schedule",
                    text!("The {id} has not run yet. It waits for its schedule, `{schedule}`."),
                )])
            }
            _ => None,
        }
    }

    pub(super) async fn job(&self, job: &Object) -> Option<Chain> {
        let (id, workload) = (&job.id, &self.objects.workload_of(job).id);
        if job.is("Complete") {
            return None;
        }
        if job["spec"]["suspend"] == true {
            return Some(vec![
                workload.setting("suspend", text!("The {id} is suspended, so it starts no pods.")),
            ]);
        }
        if job["spec"]["parallelism"].as_i64() == Some(0) {
            return Some(vec![
                workload
                    .setting("parallelism", text!("The {id} has a parallelism of 0, so it starts no pods.")),
            ]);
        }
        let mut pods = self.objects.owned("Pod", job);
        pods.retain(|pod| !pod.is_terminating());
        pods.reverse();
        let failure =
            ["Failed", "FailureTarget"].into_iter().find(|name| job.is(name)).map(|name| job.condition(name));
        let found = self.first_of(&pods).await;
        let Some(failure) = failure else {
            if pods.is_empty() {
                return Some(chain(id.link(text!("The {id} has no pods.")), self.creation(job).await));
            }
            return found;
        };
        let link =
            id.link(text!("The {id} has failed: \"{message}\"", message = quote(failure["message"].text())));
        Some(match (found, job["spec"]["activeDeadlineSeconds"].as_i64()) {
            (None, Some(seconds)) if failure["reason"] == "DeadlineExceeded" => {
                let text = text!("The {workload} allows it {seconds} s, in activeDeadlineSeconds.");
                vec![link, workload.setting("activeDeadlineSeconds", text)]
            }
            (Some(rest), _) => chain(link, rest),
            (None, _) => vec![
                link,
                id.link(text!("Its pods are gone, so labkit does not know why they failed.")).open(),
            ],
        })
    }
}
