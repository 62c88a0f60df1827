//! The header `Retry-After` of a priority level. Counterpart: `util/flowcontrol/dropped_requests_tracker.go`.

use std::time::Duration;

const SECONDS_MAX: u64 = 32;

/// Doubles the pause while the level rejects three requests a second or more, and shortens it below one a second.
#[derive(Debug)]
pub(super) struct RetryAfter {
    seconds: u64,
    counted_since: Duration,
    rejections: u64,
}

impl Default for RetryAfter {
    fn default() -> RetryAfter {
        RetryAfter { seconds: 1, counted_since: Duration::ZERO, rejections: 0 }
    }
}

impl RetryAfter {
    /// Counts a rejection, and returns the seconds that its client should wait.
    pub fn reject(&mut self, now: Duration) -> u64 {
        let passed = now.saturating_sub(self.counted_since).as_secs();
        if self.rejections == 0 || passed >= self.seconds {
            if self.rejections >= 3 * passed.max(1) && passed <= 2 * self.seconds {
                self.seconds = (self.seconds * 2).min(SECONDS_MAX);
            } else if self.rejections < passed {
                self.seconds = self.seconds.saturating_sub(passed / self.seconds).max(1);
            }
            (self.counted_since, self.rejections) = (now, 0);
        }
        self.rejections += 1;
        self.seconds
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pause_grows_with_a_lasting_overload_and_shrinks_after_it() {
        let mut advice = RetryAfter::default();
        let mut pauses: Vec<u64> =
            (0..1000).map(|step| advice.reject(Duration::from_millis(100 * step))).collect();
        pauses.dedup();
        assert_eq!(pauses, [1, 2, 4, 8, 16, 32]);
        assert_eq!(advice.reject(Duration::from_secs(3600)), 1);
    }
}
