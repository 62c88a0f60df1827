//! The back-off before failed pods are deleted. It prevents a hot loop between this controller and a kubelet that rejects
//! its pods. Counterpart: `flowcontrol.Backoff`.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

const FIRST: Duration = Duration::from_secs(1);
const MAX: Duration = Duration::from_secs(15 * 60);

/// Identifies the pods of a DaemonSet on one node: the set's uid and observed generation, and the node.
pub(super) type BackoffKey = (String, i64, String);

#[derive(Debug, Default)]
pub(super) struct Backoff(Mutex<BTreeMap<BackoffKey, Entry>>);

#[derive(Debug)]
struct Entry {
    delay: Duration,
    since: Instant,
}

impl Entry {
    fn is_expired(&self) -> bool {
        self.since.elapsed() > 2 * MAX
    }
}

impl Backoff {
    /// Returns `None` if the next failed pod may be deleted now, and doubles the delay for the one after it. Otherwise
    /// returns the current delay.
    pub fn check(&self, key: BackoffKey) -> Option<Duration> {
        let mut entries = self.0.lock();
        entries.retain(|_, entry| !entry.is_expired());
        let delay = match entries.get(&key) {
            Some(entry) if entry.since.elapsed() < entry.delay => return Some(entry.delay),
            Some(entry) => (2 * entry.delay).min(MAX),
            None => FIRST,
        };
        entries.insert(key, Entry { delay, since: Instant::now() });
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_delay_doubles_with_each_failed_pod() {
        let backoff = Backoff::default();
        let check = || backoff.check(("uid".to_owned(), 1, "n1".to_owned()));
        assert_eq!(check(), None);
        assert_eq!(check(), Some(FIRST));
        for seconds in [1, 2, 4] {
            tokio::time::advance(Duration::from_secs(seconds)).await;
            assert_eq!(check(), None);
            assert_eq!(check(), Some(Duration::from_secs(2 * seconds)));
        }
        tokio::time::advance(3 * MAX).await;
        assert_eq!(check(), None);
        assert_eq!(check(), Some(FIRST), "old failures are forgotten");
    }
}
