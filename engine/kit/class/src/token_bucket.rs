//! Limits how often something may happen.

use std::time::Instant;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Rate {
    pub per_second: f64,
    /// How many may happen at once.
    pub burst: f64,
}

#[derive(Debug)]
pub(crate) struct TokenBucket {
    rate: Rate,
    tokens: f64,
    counted_at: Instant,
}

impl TokenBucket {
    pub fn full(rate: Rate, now: Instant) -> TokenBucket {
        TokenBucket { rate, tokens: rate.burst, counted_at: now }
    }

    fn tokens_at(&self, now: Instant) -> f64 {
        let seconds = now.saturating_duration_since(self.counted_at).as_secs_f64();
        (self.tokens + self.rate.per_second * seconds).min(self.rate.burst)
    }

    pub fn is_empty(&self, now: Instant) -> bool {
        self.tokens_at(now) < 1.0
    }

    pub fn is_full(&self, now: Instant) -> bool {
        self.tokens_at(now) >= self.rate.burst
    }

    /// Returns whether there was a token.
    pub fn take(&mut self, now: Instant) -> bool {
        if self.is_empty(now) {
            return false;
        }
        self.tokens = self.tokens_at(now) - 1.0;
        self.counted_at = now;
        true
    }
}
