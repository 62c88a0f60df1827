//! Finds the date of work from the first two editions, which have not recorded one. A CronJob names each Job after its
//! scheduled minute, so a step that names a Job can be repeated only at the date of the live lab.

use std::sync::LazyLock;

use http::Method;
use jiff::{SignedDuration, Timestamp};
use labkit_course::Submission;
use labkit_run::state::Run;
use labkit_steps::Step;
use regex::Regex;
use serde_json::Value;

/// The name of a Job that was scheduled between 2025 and 2065, or of its pod.
static JOB_NAME: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new("([a-z0-9][a-z0-9.-]*)-((?:29|[34][0-9])[0-9]{6})(?:$|[^a-z0-9])")
        .expect("the pattern is valid")
});

/// If recorded work has no date, and has missed its Job in `run`, returns the date at which the Job exists.
pub(crate) async fn implied_date(run: &Run, submission: &Submission) -> Option<Timestamp> {
    if submission.played.as_ref()?.date.is_some() {
        return None;
    }
    let job = ScheduledJob::named_in(&submission.steps, submission.answers.values())?;
    let steps = run.steps();
    let mut errors = steps.iter().filter_map(|step| step.error.as_deref());
    if !errors.any(|error| job.is_named_in(error)) {
        return None;
    }
    job.start_as_oldest(run).await
}

/// A Job of a CronJob. Its name tells the date of work that has not recorded one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScheduledJob {
    cron_job: String,
    scheduled: Timestamp,
}

impl ScheduledJob {
    /// Returns the earliest Job that a step or an answer names.
    pub fn named_in<'a>(
        steps: impl IntoIterator<Item = &'a Step>,
        answers: impl IntoIterator<Item = &'a Value>,
    ) -> Option<ScheduledJob> {
        let texts = steps.into_iter().map(Step::command).chain(answers.into_iter().map(Value::to_string));
        texts.filter_map(|text| ScheduledJob::find(&text)).min_by_key(|job| job.scheduled)
    }

    fn find(text: &str) -> Option<ScheduledJob> {
        let found = JOB_NAME.captures(text)?;
        let scheduled = Timestamp::from_second(found[2].parse::<i64>().ok()? * 60).ok()?;
        Some(ScheduledJob { cron_job: found[1].to_owned(), scheduled })
    }

    /// The start date at which this is the first Job of a CronJob in the lab's setup.
    pub fn start_as_first(&self) -> Timestamp {
        self.scheduled - SignedDuration::from_mins(1)
    }

    /// The start date at which the oldest Job that the CronJob has in `run` gets this name.
    async fn start_as_oldest(&self, run: &Run) -> Option<Timestamp> {
        let (_, jobs) = run.grader().ok()?.raw(Method::GET, "/apis/batch/v1/jobs", None).await.ok()?;
        let jobs: Value = serde_json::from_slice(&jobs).ok()?;
        let names = jobs["items"].as_array()?.iter().filter_map(|job| job["metadata"]["name"].as_str());
        let siblings = names.filter_map(ScheduledJob::find).filter(|job| job.cron_job == self.cron_job);
        let oldest = siblings.map(|job| job.scheduled).min()?;
        Some(run.cluster.world().clock().start_date() + self.scheduled.duration_since(oldest))
    }

    /// Whether an error is about this Job or one of its pods.
    fn is_named_in(&self, error: &str) -> bool {
        ScheduledJob::find(error).as_ref() == Some(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, expected: Option<&str>) {
        let found = ScheduledJob::find(text).map(|job| format!("{} {}", job.cron_job, job.scheduled));
        assert_eq!(found.as_deref(), expected);
    }

    #[test]
    fn the_name_of_a_job_or_of_its_pod_tells_the_date() {
        check("/apis/batch/v1/namespaces/a/jobs/day-end-29453761", Some("day-end 2026-01-01T00:01:00Z"));
        check("kubectl exec sales-29453760-x7k2p -- ls", Some("sales 2026-01-01T00:00:00Z"));
        check("backup-20260101 web-294537601 web-29453760b", None);
    }
}
