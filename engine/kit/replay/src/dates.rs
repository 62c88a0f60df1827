//! The date of a replay. A CronJob names each Job after its scheduled minute, so a step that names a Job can be repeated
//! only at the date of the live lab.

use std::ops::Range;
use std::sync::LazyLock;
use std::time::Duration;

use http::Method;
use jiff::{SignedDuration, Timestamp};
use labkit_cluster::{BootError, Cluster, ClusterSpec};
use labkit_course::Submission;
use labkit_run::state::Run;
use labkit_sim::World;
use labkit_steps::Step;
use regex::Regex;
use serde_json::Value;

/// The start dates that a recording can ask for, in seconds since 1970: the years 1971 to 2199.
const START_SECONDS: Range<i64> = 31_536_000..7_258_118_400;

/// The longest boot that a replay waits for.
const BOOT_MAX: Duration = Duration::from_secs(300);

/// The name of a Job that was scheduled between 2025 and 2065, or of its pod.
static JOB_NAME: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new("([a-z0-9][a-z0-9.-]*)-((?:29|[34][0-9])[0-9]{6})(?:$|[^a-z0-9])")
        .expect("the pattern is valid")
});

/// How a graded run sets its date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dating {
    /// It starts at the recorded date.
    Recorded,
    /// It also sets the date back after each task, by the time that the task's checks have taken longer than live.
    SetBack,
    /// It starts at a date that the name of a Job suggests.
    Inferred(Timestamp),
}

/// Returns the datings with which a submission may earn more than it has in `run`.
pub(crate) async fn other_datings(run: &Run, submission: &Submission) -> Vec<Dating> {
    let mut datings = Vec::new();
    let Some(played) = &submission.played else { return datings };
    let Some(job) = ScheduledJob::named_in(&submission.steps, submission.answers.values()) else {
        return datings;
    };
    if played.date.is_some() && played.tasks.len() > 1 {
        datings.push(Dating::SetBack);
    }
    let is_missing =
        run.steps().iter().filter_map(|step| step.error.as_deref()).any(|error| job.is_named_in(error));
    if is_missing && (played.date.is_none() || run.divergence().is_some()) {
        datings.extend(job.start_as_oldest(run).await.map(Dating::Inferred));
    }
    datings
}

/// Boots a cluster at the date of a live lab. A live lab also opens its ports, so this also waits until `boot` has passed.
pub async fn boot_at(
    world: &World,
    spec: &ClusterSpec,
    date: Option<Timestamp>,
    boot: Option<Duration>,
) -> Result<Cluster, BootError> {
    if let Some(date) = date.filter(|date| START_SECONDS.contains(&date.as_second())) {
        world.clock().set_start_date(date);
    }
    let cluster = Cluster::boot(world, spec).await?;
    let left = boot.map_or(Duration::ZERO, |boot| boot.min(BOOT_MAX).saturating_sub(world.clock().elapsed()));
    if !left.is_zero() {
        tokio::time::sleep(left).await;
    }
    Ok(cluster)
}

/// Sets the date back to what it was at `due`. A date shifts by whole seconds, so this waits for the rest of one.
pub(crate) async fn set_back_to(run: &Run, due: Duration) {
    let late = run.now().saturating_sub(due);
    let seconds = late.as_secs() + u64::from(late.subsec_nanos() > 0);
    tokio::time::sleep(Duration::from_secs(seconds) - late).await;
    run.cluster.world().clock().shift_date(-SignedDuration::from_secs(seconds.cast_signed()));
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
