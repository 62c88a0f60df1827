//! A work queue of keys. A key is processed by one worker at a time, is never lost, and is retried with a back-off
//! after a failure. Counterpart: client-go's `workqueue`, with its default rate limiter per item.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use labkit_sim::RecordId;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::metrics::Metrics;
use crate::queue_metrics::QueueMetrics;

/// Back-off of client-go's ItemExponentialFailureRateLimiter: 5 ms, doubling up to 1000 s.
const BACKOFF_FIRST: Duration = Duration::from_millis(5);
const BACKOFF_MAX: Duration = Duration::from_secs(1000);

/// A queue of keys. Clones share it.
#[derive(Debug)]
pub struct WorkQueue<K> {
    shared: Arc<Shared<K>>,
}

impl<K> Clone for WorkQueue<K> {
    fn clone(&self) -> WorkQueue<K> {
        WorkQueue { shared: self.shared.clone() }
    }
}

#[derive(Debug)]
struct Shared<K> {
    state: Mutex<State<K>>,
    changed: Notify,
}

#[derive(Debug)]
struct State<K> {
    ready: VecDeque<K>,
    /// Keys that must be processed: those in `ready`, and those added again during their processing. The times
    /// are for the metrics.
    dirty: BTreeMap<K, Option<Instant>>,
    processing: BTreeMap<K, Option<Instant>>,
    delayed: BTreeSet<(Instant, u64, K)>,
    sequence: u64,
    failures: BTreeMap<K, u32>,
    causes: BTreeMap<K, RecordId>,
    metrics: QueueMetrics,
}

impl<K: Ord + Clone> Default for WorkQueue<K> {
    fn default() -> WorkQueue<K> {
        let state = State {
            ready: VecDeque::new(),
            dirty: BTreeMap::new(),
            processing: BTreeMap::new(),
            delayed: BTreeSet::new(),
            sequence: 0,
            failures: BTreeMap::new(),
            causes: BTreeMap::new(),
            metrics: QueueMetrics::default(),
        };
        WorkQueue { shared: Arc::new(Shared { state: Mutex::new(state), changed: Notify::new() }) }
    }
}

impl<K: Ord + Clone> WorkQueue<K> {
    /// Creates a queue that reports the metrics `workqueue_*` with this name.
    pub fn named(name: &'static str, metrics: &Metrics) -> WorkQueue<K> {
        let queue = WorkQueue::default();
        queue.shared.state.lock().metrics = QueueMetrics::new(metrics, name);
        queue
    }

    /// Adds `key`. `cause` is the trace record that led to it. The latest cause replaces earlier ones.
    pub fn add(&self, key: K, cause: Option<RecordId>) {
        let mut state = self.shared.state.lock();
        if let Some(cause) = cause {
            state.causes.insert(key.clone(), cause);
        }
        state.add(key);
        drop(state);
        self.shared.changed.notify_one();
    }

    /// Adds `key` after `delay`.
    pub fn add_after(&self, key: K, delay: Duration) {
        if delay.is_zero() {
            return self.add(key, None);
        }
        let mut state = self.shared.state.lock();
        state.metrics.delayed();
        state.sequence += 1;
        let at = (Instant::now() + delay, state.sequence, key);
        state.delayed.insert(at);
        drop(state);
        self.shared.changed.notify_one();
    }

    /// Adds `key` after its back-off. Called after a failed reconcile.
    pub fn add_rate_limited(&self, key: K) {
        let mut state = self.shared.state.lock();
        let failures = state.failures.entry(key.clone()).or_insert(0);
        let delay = BACKOFF_FIRST.saturating_mul(1 << (*failures).min(20)).min(BACKOFF_MAX);
        *failures += 1;
        drop(state);
        self.add_after(key, delay);
    }

    /// Resets the back-off of `key`. Called after a successful reconcile.
    pub fn forget(&self, key: &K) {
        self.shared.state.lock().failures.remove(key);
    }

    /// Number of consecutive failures of `key`.
    pub fn failures(&self, key: &K) -> u32 {
        self.shared.state.lock().failures.get(key).copied().unwrap_or_default()
    }

    /// Number of keys that are ready or will be ready when their processing ends.
    pub fn depth(&self) -> usize {
        self.shared.state.lock().dirty.len()
    }

    /// Waits for the next key. The caller must call [`WorkQueue::done`] after processing it.
    pub async fn next(&self) -> (K, Option<RecordId>) {
        loop {
            let wake_at = {
                let mut state = self.shared.state.lock();
                state.promote(Instant::now());
                if let Some(key) = state.ready.pop_front() {
                    let added = state.dirty.remove(&key).flatten();
                    let taken = state.metrics.taken(added);
                    state.processing.insert(key.clone(), taken);
                    let cause = state.causes.remove(&key);
                    return (key, cause);
                }
                state.delayed.first().map(|(at, _, _)| *at)
            };
            match wake_at {
                None => self.shared.changed.notified().await,
                Some(at) => tokio::select! {
                    biased;
                    () = self.shared.changed.notified() => {}
                    () = tokio::time::sleep_until(at) => {}
                },
            }
        }
    }

    /// Marks `key` as processed. If it was added again in the meantime, it becomes ready.
    pub fn done(&self, key: &K) {
        let mut state = self.shared.state.lock();
        let taken = state.processing.remove(key).flatten();
        state.metrics.done(taken);
        if state.dirty.contains_key(key) {
            state.ready.push_back(key.clone());
            drop(state);
            self.shared.changed.notify_one();
        }
    }
}

impl<K: Ord + Clone> State<K> {
    fn add(&mut self, key: K) {
        let Entry::Vacant(entry) = self.dirty.entry(key.clone()) else { return };
        entry.insert(self.metrics.added());
        if !self.processing.contains_key(&key) {
            self.ready.push_back(key);
        }
    }

    fn promote(&mut self, now: Instant) {
        while self.delayed.first().is_some_and(|(at, _, _)| *at <= now) {
            let (_, _, key) = self.delayed.pop_first().expect("seen just above");
            self.add(key);
        }
    }
}

/// The metrics outlive the queue if its process loses the leadership.
impl<K> Drop for State<K> {
    fn drop(&mut self) {
        self.metrics.discarded(self.dirty.len());
        self.processing.values().for_each(|taken| self.metrics.stop_timers(*taken));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_named_queue_reports_its_keys_and_their_times() {
        let metrics = Metrics::enabled();
        let check = |lines: &[(&str, u32)]| {
            for (name, value) in lines {
                let line = format!("workqueue_{name}{{name=\"job\"}} {value}\n");
                assert!(metrics.text().contains(&line), "{line}{}", metrics.text());
            }
        };
        let queue = WorkQueue::named("job", &metrics);
        ["a", "a", "b", "c"].into_iter().for_each(|key| queue.add(key, None));
        for _ in 0..2 {
            tokio::time::sleep(Duration::from_secs(2)).await;
            queue.next().await;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
        check(&[("adds_total", 3), ("depth", 1), ("queue_duration_seconds_sum", 6)]);
        check(&[("unfinished_work_seconds", 4), ("longest_running_processor_seconds", 3)]);
        queue.add_rate_limited("a");
        queue.done(&"a");
        check(&[("retries_total", 1), ("work_duration_seconds_sum", 3), ("unfinished_work_seconds", 1)]);
        drop(queue);
        check(&[("depth", 0), ("unfinished_work_seconds", 0)]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_key_added_twice_is_processed_once() {
        let queue = WorkQueue::default();
        queue.add("a", Some(1));
        queue.add("a", Some(2));
        assert_eq!(queue.next().await, ("a", Some(2)));
        assert_eq!(queue.depth(), 0);
    }

    #[tokio::test(start_paused = true)]
    async fn a_key_added_during_its_processing_is_processed_again() {
        let queue = WorkQueue::default();
        queue.add("a", None);
        let (key, _) = queue.next().await;
        queue.add("a", None);
        queue.add("b", None);
        assert_eq!(queue.next().await.0, "b");
        queue.done(&key);
        assert_eq!(queue.next().await.0, "a");
    }

    #[tokio::test(start_paused = true)]
    async fn the_back_off_doubles_with_each_failure() {
        let queue = WorkQueue::default();
        let mut waits = Vec::new();
        for _ in 0..4 {
            let before = Instant::now();
            queue.add_rate_limited("a");
            let (key, _) = queue.next().await;
            queue.done(&key);
            waits.push(before.elapsed().as_millis());
        }
        assert_eq!(waits, [5, 10, 20, 40]);
        queue.forget(&"a");
        assert_eq!(queue.failures(&"a"), 0);
    }
}
