//! The writes of a controller that its cache may not contain yet.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_api::ObjectKey;
use parking_lot::Mutex;
use tokio::time::Instant;

/// After this time a write is forgotten. The cache never shows an object that was deleted before the write's response
/// arrived, or while the watch was broken.
const TIMEOUT: Duration = Duration::from_secs(60);

/// What was written to each object, and when.
#[derive(Debug, Default)]
pub(crate) struct Written<T>(Mutex<BTreeMap<ObjectKey, (T, Instant)>>);

impl<T> Written<T> {
    pub fn record(&self, key: ObjectKey, write: T) {
        self.0.lock().insert(key, (write, Instant::now()));
    }

    pub fn forget(&self, key: &ObjectKey) {
        self.0.lock().remove(key);
    }

    /// Returns a selected object whose write is missing in the cache. Forgets the selected writes that have arrived.
    pub fn missing(
        &self,
        is_selected: impl Fn(&ObjectKey) -> bool,
        is_missing: impl Fn(&ObjectKey, &T) -> bool,
    ) -> Option<ObjectKey> {
        let mut writes = self.0.lock();
        writes.retain(|key, (write, at)| {
            at.elapsed() < TIMEOUT && (!is_selected(key) || is_missing(key, write))
        });
        writes.keys().find(|key| is_selected(key)).cloned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_write_is_missing_until_it_arrives_or_times_out() {
        let (written, key) = (Written::default(), ObjectKey::new("default", "web"));
        let missing = |cached: u64| written.missing(|_| true, |_, version| cached < *version).is_some();
        written.record(key.clone(), 7);
        assert_eq!([missing(6), missing(7), missing(6)], [true, false, false]);
        written.record(key, 8);
        tokio::time::sleep(TIMEOUT).await;
        assert!(!missing(0));
    }
}
