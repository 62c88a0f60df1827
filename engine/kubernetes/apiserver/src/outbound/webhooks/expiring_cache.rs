//! Answers of webhooks that stay valid for a while. Counterpart: `k8s.io/apimachinery/pkg/util/cache`.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};

/// Maximum number of answers.
const ENTRIES_MAX: usize = 4096;

/// Values that expire. Times are those of the lab's clock.
#[derive(Debug)]
pub(crate) struct ExpiringCache<V>(Mutex<BTreeMap<String, (Duration, V)>>);

impl<V> Default for ExpiringCache<V> {
    fn default() -> ExpiringCache<V> {
        ExpiringCache(Mutex::default())
    }
}

impl<V: Clone> ExpiringCache<V> {
    pub fn get(&self, key: &str, now: Duration) -> Option<V> {
        let entries = self.entries();
        let (expires, value) = entries.get(key)?;
        (now < *expires).then(|| value.clone())
    }

    /// Stores a value until `expires`. A full cache first evicts expired values, then the value that expires next.
    pub fn insert(&self, key: String, value: V, now: Duration, expires: Duration) {
        let mut entries = self.entries();
        if entries.len() >= ENTRIES_MAX {
            entries.retain(|_, (expires, _)| now < *expires);
        }
        if entries.len() >= ENTRIES_MAX {
            let next = entries.iter().min_by_key(|(_, (expires, _))| *expires).map(|(key, _)| key.clone());
            next.and_then(|key| entries.remove(&key));
        }
        entries.insert(key, (expires, value));
    }

    fn entries(&self) -> MutexGuard<'_, BTreeMap<String, (Duration, V)>> {
        self.0.lock()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_expire_and_the_size_is_limited() {
        let (cache, seconds) = (ExpiringCache::default(), Duration::from_secs);
        cache.insert("a".to_owned(), 1, seconds(0), seconds(10));
        assert_eq!((cache.get("a", seconds(9)), cache.get("a", seconds(10))), (Some(1), None));
        for number in 0..ENTRIES_MAX {
            cache.insert(number.to_string(), 2, seconds(1), seconds(20));
        }
        assert_eq!(cache.get("a", seconds(2)), None, "it would have expired next");
        assert_eq!(cache.entries().len(), ENTRIES_MAX);
    }
}
