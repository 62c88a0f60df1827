//! The times in objects, which are dates, and those of writes, which count from the start of the simulation.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::ContainerStateTerminated;
use labkit_api::duration::human_duration;
use labkit_objects::{Object, date};

use crate::Inquiry;

impl Inquiry<'_> {
    pub(crate) fn now(&self) -> Duration {
        self.cluster.world().clock().elapsed()
    }

    pub(crate) fn date(&self) -> Timestamp {
        self.cluster.world().clock().now()
    }

    /// Returns when an object was created, or zero if that was before the log began.
    pub(crate) fn created(&self, object: &Object) -> Duration {
        let creation = self.changes.of(&object.id.key).find(|change| change.is_creation());
        creation.map_or(Duration::ZERO, |change| change.at)
    }

    /// Returns the time since a date in an object.
    pub(crate) fn age(&self, date: Option<Timestamp>) -> Option<Duration> {
        Some(self.date().duration_since(date?).try_into().unwrap_or(Duration::ZERO))
    }

    /// Whether a date lies less than this time back.
    pub(crate) fn is_within(&self, time: Duration, date: Option<Timestamp>) -> bool {
        self.age(date).is_some_and(|age| age < time)
    }

    /// Formats the time since a date, as kubectl does.
    pub(crate) fn since(&self, date: Option<Timestamp>) -> String {
        self.age(date).map_or_else(|| "<unknown>".to_owned(), human_duration)
    }

    /// Formats the time until a date, unless that has passed.
    pub(crate) fn until(&self, date: Option<Timestamp>) -> Option<String> {
        // The date has whole seconds.
        let left = date?.as_second() + 1 - self.date().as_second();
        Some(human_duration(Duration::from_secs(left.try_into().ok()?)))
    }
}

/// Returns the time from one date to a later one.
pub(crate) fn between(start: Option<Timestamp>, end: Option<Timestamp>) -> Option<Duration> {
    end?.duration_since(start?).try_into().ok()
}

/// Returns how long a container has run.
pub(crate) fn lifetime(end: &ContainerStateTerminated) -> Option<Duration> {
    between(date(end.started_at.as_ref()), date(end.finished_at.as_ref()))
}
