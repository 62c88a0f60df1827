//! A limit on how often something happens. Counterpart: `k8s.io/client-go/util/flowcontrol/throttle.go`.

use std::time::Duration;

/// A bucket that starts full and is refilled at a steady rate. Times are those of the lab's clock.
#[derive(Debug, Clone)]
pub(crate) struct TokenBucket {
    /// Time for one new token.
    interval: Duration,
    burst: u32,
    /// When the bucket will be full again.
    full_at: Duration,
}

impl TokenBucket {
    /// `rate` is in tokens per second. It and `burst` are positive.
    pub fn new(rate: f64, burst: u32) -> TokenBucket {
        let interval = Duration::from_secs_f64((1.0 / rate).min(f64::from(u32::MAX)));
        TokenBucket { interval, burst, full_at: Duration::ZERO }
    }

    /// Takes a token, or returns the time until there is one.
    pub fn take(&mut self, now: Duration) -> Result<(), Duration> {
        let full_at = self.full_at.max(now).saturating_add(self.interval);
        let wait = (full_at - now).saturating_sub(self.interval.saturating_mul(self.burst));
        if !wait.is_zero() {
            return Err(wait);
        }
        self.full_at = full_at;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_a_burst_tokens_come_at_the_rate() {
        let (mut bucket, ms) = (TokenBucket::new(4.0, 2), Duration::from_millis);
        let taken = [0, 0, 0, 100, 250, 250, 9000, 9000, 9000].map(|now| bucket.take(ms(now)).err());
        let wait = |time| Some(ms(time));
        assert_eq!(taken, [None, None, wait(250), wait(150), None, wait(250), None, None, wait(250)]);
    }
}
