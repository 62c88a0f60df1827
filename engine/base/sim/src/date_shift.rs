//! Advances the date without simulating all timers, for long times such as the validity of a certificate. Real machines
//! behave in this way when they are suspended: their timers stop, and their date is correct afterwards.

use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use jiff::SignedDuration;
use parking_lot::Mutex;
use tokio::sync::Notify;

/// Machines are suspended only in a longer time than this.
const DAY: Duration = Duration::from_secs(24 * 3600);
/// Longest suspension, and how long the machines run after it.
const SUSPENDED_MAX: Duration = Duration::from_secs(30 * 24 * 3600);
const AWAKE: Duration = Duration::from_secs(20);
/// How long the machines run at the end, so that leaders are elected and nodes have reported their status.
const AWAKE_AT_END: Duration = Duration::from_secs(120);

/// The shifts of a world's date.
#[derive(Debug, Default)]
pub(crate) struct DateShifts {
    seconds: AtomicI64,
    /// Each shift with its time since the start of the world.
    all: Mutex<Vec<(Duration, SignedDuration)>>,
    added: Notify,
}

/// One part of a fast-forward: the machines are suspended, then they run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    pub suspended: Duration,
    pub awake: Duration,
}

impl DateShifts {
    pub fn add(&self, at: Duration, by: SignedDuration) {
        let by = SignedDuration::from_secs(by.as_secs());
        self.all.lock().push((at, by));
        self.seconds.fetch_add(by.as_secs(), Ordering::Relaxed);
        self.added.notify_waiters();
    }

    /// Waits for the next shift.
    pub async fn next(&self) {
        self.added.notified().await;
    }

    /// Returns the sum of all shifts.
    pub fn total(&self) -> SignedDuration {
        SignedDuration::from_secs(self.seconds.load(Ordering::Relaxed))
    }

    /// Returns the sum of the shifts until this time.
    pub fn until(&self, elapsed: Duration) -> SignedDuration {
        self.all.lock().iter().take_while(|(at, _)| *at <= elapsed).map(|(_, by)| *by).sum()
    }
}

/// Divides a time into parts that can be simulated quickly. Up to a day there is no suspension.
pub fn parts(by: Duration) -> Vec<Part> {
    let mut parts = Vec::new();
    let mut left = by;
    while by > DAY && left > AWAKE_AT_END + AWAKE {
        let suspended = (left - AWAKE_AT_END - AWAKE).min(SUSPENDED_MAX);
        // A date is shifted by whole seconds.
        let suspended = Duration::from_secs(suspended.as_secs().max(1));
        parts.push(Part { suspended, awake: AWAKE });
        left = left.saturating_sub(suspended + AWAKE);
    }
    parts.push(Part { suspended: Duration::ZERO, awake: left });
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(by: Duration, suspensions: usize, awake: Duration) {
        let parts = parts(by);
        let sum = |part: fn(&Part) -> Duration| parts.iter().map(part).sum::<Duration>();
        assert_eq!((parts.len() - 1, sum(|part| part.awake)), (suspensions, awake));
        assert_eq!(sum(|part| part.suspended) + sum(|part| part.awake), by);
    }

    #[test]
    fn machines_are_suspended_only_in_a_long_time() {
        let day = Duration::from_secs(24 * 3600);
        check(day, 0, day);
        check(day * 2, 1, AWAKE_AT_END + AWAKE);
        check(day * 366, 13, AWAKE_AT_END + AWAKE * 13);
        check(
            day * 366 + Duration::from_millis(500),
            13,
            AWAKE_AT_END + AWAKE * 13 + Duration::from_millis(500),
        );
    }
}
