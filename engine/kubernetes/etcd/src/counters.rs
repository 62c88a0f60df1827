//! Counters and histograms of a member, for `/metrics`.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;

#[cfg(feature = "grpc")]
use labkit_sim::prometheus::{Family, Labels};

#[derive(Debug, Default)]
pub(crate) struct Counter(AtomicU64);

impl Counter {
    pub fn add(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    #[cfg_attr(not(feature = "grpc"), expect(dead_code, reason = "metrics are asked for over sockets"))]
    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// Distribution of durations. Each bound is twice the previous one, as in Prometheus' `ExponentialBuckets`.
#[derive(Debug)]
pub(crate) struct Histogram {
    first_bound: Duration,
    /// Number of observations per bucket, not cumulative. The last bucket has no upper bound.
    counts: Vec<AtomicU64>,
    sum_nanos: AtomicU64,
}

impl Histogram {
    pub fn new(first_bound: Duration, bounds: usize) -> Histogram {
        let counts = (0..=bounds).map(|_| AtomicU64::new(0)).collect();
        Histogram { first_bound, counts, sum_nanos: AtomicU64::new(0) }
    }

    pub fn observe(&self, took: Duration) {
        let bounds = self.counts.len() - 1;
        let bucket = (0..bounds).find(|bucket| took <= self.bound(*bucket)).unwrap_or(bounds);
        self.counts[bucket].fetch_add(1, Ordering::Relaxed);
        self.sum_nanos.fetch_add(u64::try_from(took.as_nanos()).unwrap_or(u64::MAX), Ordering::Relaxed);
    }

    fn bound(&self, bucket: usize) -> Duration {
        self.first_bound * (1 << bucket)
    }

    /// Adds the histogram to a metric, as one series.
    #[cfg(feature = "grpc")]
    pub fn add_to(&self, family: Family, labels: Labels<'_>) -> Family {
        let bounds: Vec<f64> =
            (0..self.counts.len() - 1).map(|bucket| self.bound(bucket).as_secs_f64()).collect();
        let counts: Vec<u64> = self.counts.iter().map(|count| count.load(Ordering::Relaxed)).collect();
        let sum = Duration::from_nanos(self.sum_nanos.load(Ordering::Relaxed));
        family.buckets(labels, &bounds, &counts, sum.as_secs_f64())
    }
}

/// Creates the histogram for the syncs of a member's log, with bounds from 1 ms to 8.192 s.
pub(crate) fn sync_histogram() -> Histogram {
    Histogram::new(Duration::from_millis(1), 14)
}

/// Round-trip times of a member's messages to each peer, with bounds from 0.1 ms to 3.2768 s.
#[derive(Debug, Default)]
pub(crate) struct RoundTrips(Mutex<BTreeMap<u64, Histogram>>);

impl RoundTrips {
    pub fn observe(&self, peer: u64, took: Duration) {
        let new = || Histogram::new(Duration::from_micros(100), 16);
        self.locked().entry(peer).or_insert_with(new).observe(took);
    }

    pub fn locked(&self) -> parking_lot::MutexGuard<'_, BTreeMap<u64, Histogram>> {
        self.0.lock()
    }
}

/// Durations of writing snapshots, with the same bounds as syncs.
#[derive(Debug)]
pub(crate) struct SnapshotSaves(pub Histogram);

impl Default for SnapshotSaves {
    fn default() -> SnapshotSaves {
        SnapshotSaves(sync_histogram())
    }
}

/// A counter for each peer.
#[derive(Debug, Default)]
pub(crate) struct PeerCounters(Mutex<BTreeMap<u64, usize>>);

impl PeerCounters {
    pub fn add(&self, peer: u64, amount: usize) {
        if amount > 0 {
            *self.locked().entry(peer).or_default() += amount;
        }
    }

    pub fn locked(&self) -> parking_lot::MutexGuard<'_, BTreeMap<u64, usize>> {
        self.0.lock()
    }
}

/// Counters since the member started.
#[derive(Debug, Default)]
pub(crate) struct Counters {
    pub round_trips: RoundTrips,
    pub leader_changes_seen: Counter,
    pub proposals_failed: Counter,
    pub health_success: Counter,
    pub health_failures: Counter,
    pub ranges: Counter,
    pub puts: Counter,
    pub deletes: Counter,
    pub txns: Counter,
    pub leases_granted: Counter,
    pub leases_revoked: Counter,
    pub late_heartbeats: Counter,
    pub slow_applies: Counter,
    pub slow_reads: Counter,
    pub failed_reads: Counter,
    pub snapshot_saves: SnapshotSaves,
    pub bytes_sent: PeerCounters,
    pub bytes_received: PeerCounters,
    pub send_failures: PeerCounters,
    /// Calls that clients made over gRPC.
    #[cfg(feature = "grpc")]
    pub calls: std::sync::Arc<crate::grpc::calls::Calls>,
}

#[cfg(all(test, feature = "grpc"))]
mod tests {
    use super::*;

    #[test]
    fn a_histogram_is_written_with_cumulative_buckets() {
        let histogram = Histogram::new(Duration::from_millis(1), 3);
        for millis in [0, 1, 2, 3, 1000] {
            histogram.observe(Duration::from_millis(millis));
        }
        let out = String::from_iter([histogram.add_to(Family::histogram("took", ""), &[("To", "a")])]);
        let lines: Vec<&str> = out.lines().skip(2).collect();
        assert_eq!(
            lines,
            [
                "took_bucket{To=\"a\",le=\"0.001\"} 2",
                "took_bucket{To=\"a\",le=\"0.002\"} 3",
                "took_bucket{To=\"a\",le=\"0.004\"} 4",
                "took_bucket{To=\"a\",le=\"+Inf\"} 5",
                "took_sum{To=\"a\"} 1.006",
                "took_count{To=\"a\"} 5",
            ]
        );
    }
}
