//! Slows down work that repeats in a loop: a workload whose pods a kubelet rejects or the garbage collector deletes, or
//! an object that an old and a new leader both change. Upstream limits the rate of all requests. Here only such loops are
//! slowed down to that rate, so that a rollout stays fast.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

/// The time for one request at upstream's `--kube-api-qps` of 20.
pub(crate) const REQUEST_INTERVAL: Duration = Duration::from_millis(50);

/// Counts the rounds of each key. A key has `rounds_max` of them, and gets one back in each `recovery`.
#[derive(Debug)]
pub(crate) struct Pace<K> {
    rounds_max: u32,
    recovery: Duration,
    /// When each key has all its rounds back.
    recovered: BTreeMap<K, Instant>,
    /// Number of keys at which those that have recovered are removed.
    sweep_at: usize,
}

impl<K: Ord> Pace<K> {
    pub fn new(rounds_max: u32, recovery: Duration) -> Pace<K> {
        Pace { rounds_max, recovery, recovered: BTreeMap::new(), sweep_at: 0 }
    }

    /// Takes a round. Returns false if the key has none left.
    pub fn take_round(&mut self, key: K) -> bool {
        let now = Instant::now();
        if self.recovered.len() >= self.sweep_at {
            self.recovered.retain(|_, recovered| *recovered > now);
            self.sweep_at = self.recovered.len() * 2 + 16;
        }
        let recovered = self.recovered.entry(key).or_insert(now);
        let next = now.max(*recovered) + self.recovery;
        let has_round = next <= now + self.recovery * self.rounds_max;
        if has_round {
            *recovered = next;
        }
        has_round
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn each_key_has_its_own_rounds_and_gets_them_back() {
        let mut pace = Pace::new(25, Duration::from_secs(1));
        let mut rounds = |key| (0..100).filter(|_| pace.take_round(key)).count();
        assert_eq!((rounds("a"), rounds("a"), rounds("b")), (25, 0, 25));
        tokio::time::sleep(Duration::from_secs(3)).await;
        assert_eq!(rounds("a"), 3);
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(rounds("a"), 25);
    }
}
