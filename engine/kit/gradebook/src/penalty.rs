//! Computes a student's deadline, the days after it, and the penalty for them.

use jiff::Timestamp;
use labkit_course::policy::LatePenalty;

const MINUTES_PER_DAY: u64 = 24 * 60;

/// Returns the latest of the deadlines and extensions that apply to a student, so that none of them shortens the time.
pub fn deadline(times: impl IntoIterator<Item = Option<Timestamp>>) -> Option<Timestamp> {
    times.into_iter().flatten().max()
}

/// Returns the days after a deadline, rounded up. A deadline of 23:59 includes that minute.
pub fn days_late(due: Timestamp, submitted: Timestamp, late: LatePenalty) -> u32 {
    let minute = |time: Timestamp| time.as_second().div_euclid(60);
    let minutes = u64::try_from(minute(submitted) - minute(due)).unwrap_or(0);
    if minutes <= u64::from(late.grace_minutes) {
        return 0;
    }
    u32::try_from(minutes.div_ceil(MINUTES_PER_DAY)).unwrap_or(u32::MAX)
}

/// Returns the share of the points that late work loses, up to the policy's maximum.
pub fn penalty_percent(days_late: u32, late: LatePenalty) -> f64 {
    rounded((f64::from(days_late) * late.percent_per_day).min(late.percent_max.unwrap_or(100.0)))
}

/// Rounds to two decimals, the precision of Canvas and Moodle.
pub fn rounded(points: f64) -> f64 {
    (points * 100.0).round() / 100.0
}
