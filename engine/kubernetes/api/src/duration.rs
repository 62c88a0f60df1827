//! Ages as kubectl prints them, and durations in Go's format. Counterpart: `k8s.io/apimachinery/pkg/util/duration`.

use std::time::Duration;

pub use labkit_sim::duration::{format_duration, parse_duration};

const MINUTE: u64 = 60;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;
const YEAR: u64 = 365 * DAY;

/// Formats an age as in kubectl's AGE column, with two or three significant digits: `5d3h`.
pub fn human_duration(age: Duration) -> String {
    let seconds = age.as_secs();
    let (unit, name, rest) = match seconds {
        _ if seconds < 2 * MINUTE => return format!("{seconds}s"),
        _ if seconds < 10 * MINUTE => (MINUTE, "m", Some((1, "s"))),
        _ if seconds < 3 * HOUR => (MINUTE, "m", None),
        _ if seconds < 8 * HOUR => (HOUR, "h", Some((MINUTE, "m"))),
        _ if seconds < 2 * DAY => (HOUR, "h", None),
        _ if seconds < 8 * DAY => (DAY, "d", Some((HOUR, "h"))),
        _ if seconds < 2 * YEAR => (DAY, "d", None),
        _ if seconds < 8 * YEAR => (YEAR, "y", Some((DAY, "d"))),
        _ => (YEAR, "y", None),
    };
    let whole = seconds / unit;
    match rest.map(|(small, small_name)| (seconds % unit / small, small_name)) {
        Some((more, small_name)) if more > 0 => format!("{whole}{name}{more}{small_name}"),
        _ => format!("{whole}{name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check_human(seconds: u64, expected: &str) {
        assert_eq!(human_duration(Duration::from_secs(seconds)), expected);
    }

    #[test]
    fn ages_have_kubectls_format() {
        check_human(0, "0s");
        check_human(119, "119s");
        check_human(120, "2m");
        check_human(135, "2m15s");
        check_human(599, "9m59s");
        check_human(600, "10m");
        check_human(179 * 60 + 59, "179m");
        check_human(3 * HOUR, "3h");
        check_human(7 * HOUR + 59 * 60, "7h59m");
        check_human(8 * HOUR + 59 * 60, "8h");
        check_human(47 * HOUR, "47h");
        check_human(2 * DAY, "2d");
        check_human(5 * DAY + 3 * HOUR, "5d3h");
        check_human(8 * DAY + 3 * HOUR, "8d");
        check_human(729 * DAY, "729d");
        check_human(2 * YEAR, "2y");
        check_human(2 * YEAR + DAY, "2y1d");
        check_human(8 * YEAR + DAY, "8y");
    }
}
