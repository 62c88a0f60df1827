//! When a CronJob is due. Counterpart: `mostRecentScheduleTime` and `nextScheduleTimeDuration`.

use std::time::Duration;

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::batch::v1::CronJob;
use labkit_api::CronSchedule;

/// Delay of a reconcile after the scheduled time, so that small differences between clocks do no harm. Counterpart:
/// `nextScheduleDelta`.
const DELAY: Duration = Duration::from_millis(100);

/// Number of missed schedules above which the controller warns.
const MISSED_MAX: i64 = 100;

/// The schedule of a CronJob, with its time zone.
pub(super) struct Timetable {
    pub schedule: CronSchedule,
    pub zone: TimeZone,
}

/// The last time at which a job was due.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Due {
    pub at: Timestamp,
    pub has_missed_many: bool,
}

impl Timetable {
    fn next(&self, after: Timestamp) -> Result<Timestamp, String> {
        let invalid = || "time difference between two schedules is less than 1 second".to_owned();
        self.schedule.next(after, &self.zone).ok_or_else(invalid)
    }

    /// Returns the last time between `since` and `now` at which a job was due. Like upstream, it assumes that the
    /// scheduled times are evenly spaced. If several were missed, it can therefore overlook those before a long gap in
    /// the schedule.
    fn last(&self, since: Timestamp, now: Timestamp) -> Result<Option<Due>, String> {
        let first = self.next(since)?;
        if now < first {
            return Ok(None);
        }
        let second = self.next(first)?;
        if now < second {
            return Ok(Some(Due { at: first, has_missed_many: false }));
        }
        let interval = second.duration_since(first);
        let missed = now.duration_since(first).as_secs() / interval.as_secs() + 1;
        let near = first + SignedDuration::from_secs((missed - 2) * interval.as_secs());
        let (mut last, mut next) = (None, self.next(near)?);
        while next <= now {
            (last, next) = (Some(next), self.next(next)?);
        }
        Ok(last.map(|at| Due { at, has_missed_many: missed > MISSED_MAX }))
    }

    /// Returns the last time at which a job was due, but not earlier than the starting deadline allows.
    pub fn due(
        &self,
        cron_job: &CronJob,
        last: Option<Timestamp>,
        now: Timestamp,
    ) -> Result<Option<Due>, String> {
        let deadline = cron_job.spec.starting_deadline_seconds;
        let earliest = deadline.and_then(|seconds| now.checked_sub(SignedDuration::from_secs(seconds)).ok());
        let since = last.unwrap_or_else(|| created(cron_job));
        self.last(earliest.map_or(since, |earliest| earliest.max(since)), now)
    }

    /// Returns when the CronJob must be reconciled again.
    pub fn wake_up(&self, cron_job: &CronJob, last: Option<Timestamp>, now: Timestamp) -> Option<Timestamp> {
        let since = last.unwrap_or_else(|| created(cron_job));
        let due = self.last(since, now).map_or(now, |due| due.map_or(since, |due| due.at));
        let next = self.next(due).ok().filter(|next| *next > now);
        Some(next.or_else(|| self.next(now).ok())? + DELAY)
    }
}

fn created(cron_job: &CronJob) -> Timestamp {
    cron_job.metadata.creation_timestamp.as_ref().map(|created| created.0).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn at(time: &str) -> Timestamp {
        format!("2026-01-{time}Z").parse().unwrap()
    }

    #[track_caller]
    fn check(schedule: &str, deadline: Option<i64>, now: &str, due: Option<(&str, bool)>, wake_up: &str) {
        let timetable = Timetable { schedule: CronSchedule::parse(schedule).unwrap(), zone: TimeZone::UTC };
        let cron_job: CronJob = serde_json::from_value(json!({
            "metadata": {"creationTimestamp": at("01T00:00:30")},
            "spec": {"schedule": schedule, "jobTemplate": {}, "startingDeadlineSeconds": deadline},
        }))
        .unwrap();
        let due = due.map(|(time, has_missed_many)| Due { at: at(time), has_missed_many });
        assert_eq!(timetable.due(&cron_job, None, at(now)), Ok(due));
        assert_eq!(timetable.wake_up(&cron_job, None, at(now)), Some(at(wake_up)));
    }

    #[test]
    fn only_the_last_missed_time_is_due() {
        check("*/10 * * * *", None, "01T00:09:59", None, "01T00:10:00.1");
        check("*/10 * * * *", None, "01T00:10:00", Some(("01T00:10:00", false)), "01T00:20:00.1");
        check("*/10 * * * *", None, "01T05:34:00", Some(("01T05:30:00", false)), "01T05:40:00.1");
        check("* * * * *", None, "01T05:34:10", Some(("01T05:34:00", true)), "01T05:35:00.1");
        check("0 6-8 * * *", None, "03T08:30:00", Some(("03T08:00:00", false)), "04T06:00:00.1");
        check("0 6-8 * * *", None, "03T12:00:00", None, "04T06:00:00.1");
        check("0 6,18 * * *", None, "03T12:00:00", Some(("03T06:00:00", false)), "03T18:00:00.1");
    }

    #[test]
    fn a_time_before_the_starting_deadline_is_not_due() {
        check("0 * * * *", Some(600), "01T03:09:00", Some(("01T03:00:00", false)), "01T04:00:00.1");
        check("0 * * * *", Some(600), "01T03:11:00", None, "01T04:00:00.1");
    }

    #[test]
    fn an_impossible_day_is_an_error() {
        let timetable =
            Timetable { schedule: CronSchedule::parse("0 0 31 2 *").unwrap(), zone: TimeZone::UTC };
        assert!(timetable.due(&CronJob::default(), Some(at("01T00:00:00")), at("02T00:00:00")).is_err());
    }
}
