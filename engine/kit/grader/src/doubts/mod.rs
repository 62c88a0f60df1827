//! Finds the questions that keep a grade from being certain. The list of all doubts is
//! [`labkit_reports::report::Doubt`].
//!
//! - [`of_replay`]: those that take another replay, in a worker. [`of_work`]: those that one report shows.
//! - [`of_class`]: those that depend on the class, and the decisions about all. [`rivals`]: submissions of unknown order.
//!
//! The gradebook asks about times and deadlines itself.
//!
//! Invariant: a student's stored report has no decision, so deciding replays nothing.

pub(crate) mod of_class;
pub(crate) mod of_replay;
pub(crate) mod of_work;
pub(crate) mod rivals;

use labkit_reports::report::{CheckReport, Gains, Report};
use labkit_text::Text;

/// Returns what each check gains if it has the points that `points_of` returns.
fn gains<'a>(
    checks: impl Iterator<Item = (&'a str, &'a CheckReport)>,
    points_of: impl Fn(&str, &CheckReport) -> u32,
) -> Gains {
    let gain = |(task, check): (&str, &CheckReport)| {
        (check.qualified_id(task), i64::from(points_of(task, check)) - i64::from(check.points))
    };
    checks.map(gain).filter(|(_, gain)| *gain != 0).collect()
}

/// Returns what each check gains in another replay of the same lab.
fn gains_in(report: &Report, other: &Report) -> Gains {
    gains(report.checks(), |task, check| {
        let mut checks = other.checks();
        checks.find(|(id, same)| *id == task && same.id == check.id).map_or(0, |(_, same)| same.points)
    })
}

/// Names the checks that a reading changes.
fn changed_checks(gains: &Gains) -> Text {
    Text::plain(Vec::from_iter(gains.keys().map(String::as_str)).join(", "))
}
