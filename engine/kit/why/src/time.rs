//! The times in objects, which are dates, and those of writes, which count from the start of the simulation.

use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::human_duration;
use serde_json::Value;

use crate::Inquiry;
use crate::objects::Object;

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
    pub(crate) fn age(&self, date: &Value) -> Option<Duration> {
        Some(self.date().duration_since(parse(date)?).try_into().unwrap_or(Duration::ZERO))
    }

    /// Formats the time since a date, as kubectl does.
    pub(crate) fn since(&self, date: &Value) -> String {
        self.age(date).map_or_else(|| "<unknown>".to_owned(), human_duration)
    }

    /// Formats the time until a date, unless that has passed.
    pub(crate) fn until(&self, date: &Value) -> Option<String> {
        // The date has whole seconds.
        let left = parse(date)?.as_second() + 1 - self.date().as_second();
        Some(human_duration(Duration::from_secs(left.try_into().ok()?)))
    }
}

/// Returns the time from one date to a later one.
pub(crate) fn between(start: &Value, end: &Value) -> Option<Duration> {
    parse(end)?.duration_since(parse(start)?).try_into().ok()
}

fn parse(date: &Value) -> Option<Timestamp> {
    date.as_str()?.parse().ok()
}
