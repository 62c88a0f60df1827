//! An attempt at an exam, and its time limit.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An attempt at an exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ExamAttempt {
    /// The number of the attempt on the student's computer, from 1.
    pub attempt: u32,
    /// The start of the attempt, according to the student's computer.
    #[schemars(with = "String", regex(pattern = "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:]{8}Z$"))]
    pub started: Timestamp,
    /// The time limit, in minutes.
    pub minutes: u32,
}

impl ExamAttempt {
    /// Returns the attempt that a lab belongs to if it starts from the beginning. The latest attempt continues until
    /// its time is up, so that restarting the lab gains no time.
    pub fn current(latest: Option<ExamAttempt>, minutes: u32, now: Timestamp) -> ExamAttempt {
        match latest {
            Some(latest) if !latest.time_left(now).is_zero() => latest,
            _ => ExamAttempt {
                attempt: latest.map_or(1, |latest| latest.attempt.saturating_add(1)),
                started: Timestamp::from_second(now.as_second()).unwrap_or(now),
                minutes,
            },
        }
    }

    pub fn time_left(&self, now: Timestamp) -> Duration {
        let left = SignedDuration::from_mins(self.minutes.into()) - now.duration_since(self.started);
        left.try_into().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_attempt_begins_only_after_the_time_is_up() {
        let at = |minute: i64| Timestamp::from_second(minute * 60).unwrap();
        let first = ExamAttempt::current(None, 30, at(100));
        assert_eq!(first, ExamAttempt { attempt: 1, started: at(100), minutes: 30 });
        assert_eq!(ExamAttempt::current(Some(first), 30, at(129)), first);
        assert_eq!([129, 131].map(|minute| first.time_left(at(minute)).as_secs()), [60, 0]);
        let second = ExamAttempt::current(Some(first), 30, at(130));
        assert_eq!(second, ExamAttempt { attempt: 2, started: at(130), minutes: 30 });
    }
}
